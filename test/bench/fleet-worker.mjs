/** One process of fleet.mjs. */
import { openBenchNode } from './bench-node.mjs';

const pollMs = 100;
const nodes = [];
let expected = 0;
let counts = emptyCounts();

function emptyCounts() {
  return { bundles: 0, records: 0, signedBytes: 0, samplesMs: [], cpu: process.cpuUsage(), wireBytes: wireBytes() };
}

function wireBytes() {
  return nodes.reduce((total, node) => total + node.wireBytes(), 0);
}

/** Published with each sample. The first report contains the time of publication, by a clock that all processes of the machine share. */
function reportOf(reports, reportBytes) {
  const payloads = Array.from({ length: reports }, () => Buffer.alloc(reportBytes, 7));
  return () => {
    payloads[0].writeBigUInt64BE(process.hrtime.bigint());
    return payloads.map((payload, i) => ({ kind: 16 + i, payload: new Uint8Array(payload) }));
  };
}

async function begin({ identities, nodes: nodeCount, seeds, intervalMs, reports, reportBytes }) {
  expected = nodeCount - 1;
  const addresses = [];
  for (const identity of identities) {
    const node = await openBenchNode({
      identity,
      seeds: () => [...seeds, ...addresses],
      intervalMs,
      report: reportOf(reports, reportBytes),
      onMerged: ({ bundle }) => {
        const timed = bundle.records.find(({ kind }) => kind === 16);
        if (timed === undefined) return;
        counts.bundles += 1;
        counts.records += bundle.records.length;
        counts.signedBytes += bundle.bytes.length;
        const publishedAtNs = new DataView(timed.payload.buffer, timed.payload.byteOffset).getBigUint64(0);
        counts.samplesMs.push(Number(process.hrtime.bigint() - publishedAtNs) / 1e6);
      },
    });
    nodes.push(node);
    addresses.push(node.address);
  }
  process.send({ addresses });
}

function answer(question) {
  switch (question) {
    case 'complete':
      if (nodes.every(({ known }) => known.size === expected)) return process.send({});
      return setTimeout(() => answer(question), pollMs);
    case 'begin':
      counts = emptyCounts();
      return process.send({});
    case 'delivered':
      if (counts.bundles > 0) return process.send({});
      return setTimeout(() => answer(question), pollMs);
    case 'count': {
      const cpu = process.cpuUsage(counts.cpu);
      const { bundles, records, signedBytes, samplesMs } = counts;
      return process.send({
        bundles,
        records,
        signedBytes,
        samplesMs,
        cpuMs: (cpu.user + cpu.system) / 1_000,
        wireBytes: wireBytes() - counts.wireBytes,
      });
    }
  }
}

process.on('message', (message) => (message.question === undefined ? begin(message) : answer(message.question)));
process.on('disconnect', () => process.exit(0));
