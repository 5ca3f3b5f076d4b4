/** What one delivered bundle costs, in processor time against one signature check, and in bytes against its own; and what a record costs where many share a bundle. */
import { runFleet } from './fleet.mjs';
import { checkMs } from './signature-check.mjs';

const seconds = 15;

export async function measure({ quick }) {
  const small = await runFleet({ seconds, intervalMs: 50, reports: 1, reportBytes: 130, quick });
  const bundleBytes = Math.round(small.signedBytes / small.bundles);
  const check = checkMs(bundleBytes, quick ? 100 : 10_000);
  // With the sample 64 records, the most that a bundle holds.
  const full = await runFleet({ seconds, intervalMs: 500, reports: 63, reportBytes: 200, quick });
  const costOfBundle = small.cpuMs / small.bundles;
  const costOfRecord = full.cpuMs / full.records;
  return [
    {
      name: 'processor time of a delivered bundle of two records against one signature check',
      value: costOfBundle / check,
      unit: 'x',
      atMost: 1.3,
      from: `${micros(costOfBundle)} us against ${micros(check)} us; 16 nodes, 2 processes, ${Math.round(small.bundles / seconds)} bundles/s of ${perBundle(small)} records`,
    },
    {
      name: 'that of a delivered record in bundles of 64',
      value: costOfRecord / check,
      unit: 'x',
      atMost: 0.25,
      from: `${micros(costOfRecord)} us a record, ${Math.round(full.records / seconds)} records/s in bundles of ${perBundle(full)}`,
    },
    {
      name: 'bytes on the wire of a delivered bundle of two records against the signed bundle',
      value: small.wireBytes / small.signedBytes,
      unit: 'x',
      atMost: 1.3,
      from: `UDP payload of everything, ${bundleBytes} bytes signed`,
    },
  ];
}

/** Records, on average. */
function perBundle({ records, bundles }) {
  return (records / bundles).toFixed(1);
}

function micros(ms) {
  return (ms * 1_000).toFixed(1);
}
