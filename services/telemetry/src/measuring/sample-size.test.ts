import {
  appendSignature,
  type BundleRecord,
  encodeBundle,
  encodeSample,
  encodeSlowSample,
  kinds,
  type MetricDefinition,
  toMultiple,
} from '@starling/gossip';
import { expect, it, onTestFinished } from 'vitest';
import { Machine, publishedOf, telemetryAt } from './machine.fixture.ts';
import type { Reading } from '../feature/feature.ts';

/** A machine with one disk and one network card that has been busy for a year. */
function createBusyMachine(): Machine {
  const machine = new Machine();
  machine.write('proc/stat', 'cpu  900000000 0 300000000 9000000000 40000000 0 9000000 8000000 0 0\ncpu0 1\ncpu1 1\n');
  machine.write(
    'proc/meminfo',
    'MemTotal: 67108864 kB\nMemAvailable: 9437184 kB\nSwapTotal: 8388608 kB\nSwapFree: 4194304 kB\n',
  );
  machine.writeDisks({ sda: 400_000_000_000 });
  machine.writeInterfaces({ eth0: 900_000_000_000_000 });
  for (const resource of ['cpu', 'memory', 'io'])
    machine.write(
      `proc/pressure/${resource}`,
      'some avg10=0.00 avg60=0.00 avg300=0.00 total=3000000000000\nfull avg10=0.00 avg60=0.00 avg300=0.00 total=2000000000000\n',
    );
  machine.write('proc/self/cgroup', '0::/\n');
  machine.write('sys/fs/cgroup/memory.current', '900000000\n');
  machine.write('sys/fs/cgroup/memory.max', '1000000000\n');
  machine.write('sys/fs/cgroup/memory.stat', 'inactive_file 7\n');
  machine.write('sys/fs/cgroup/cpu.max', '50000 100000\n');
  machine.write('sys/fs/cgroup/cpu.stat', 'usage_usec 9000000000000\nthrottled_usec 9000000000000\n');
  machine.write('proc/loadavg', '20.00 30.00 40.00 2/5000 99\n');
  machine.write('proc/vmstat', 'pswpin 100000000\npswpout 100000000\noom_kill 100\n');
  machine.write('proc/net/snmp', 'Tcp: RetransSegs\nTcp: 100000000\n');
  machine.write('proc/uptime', '31536000.00 0.00\n');
  machine.write('proc/1/comm', 'init\n');
  machine.write('sys/class/hwmon/hwmon0/name', 'coretemp\n');
  machine.write('sys/class/hwmon/hwmon0/temp1_input', '60000\n');
  return machine;
}

it('ten samples of a machine take less than 3,000 signed bytes', async () => {
  const machine = createBusyMachine();
  onTestFinished(() => machine.remove());
  const telemetry = telemetryAt(machine.root);
  const [fast, slow] = [telemetry.read(), publishedOf(await telemetry.readSlow())];
  expect(fast.length + slow.length).toBeGreaterThan(45);
  expect(fast.length + slow.length).toBeLessThanOrEqual(60);
  const multiplesOf = (readings: readonly Reading[]) =>
    readings.map(({ metric, value }: { metric: MetricDefinition; value: number | undefined }) =>
      toMultiple(value, metric),
    );
  const descriptorSequence = 31_536_000;
  const sample = {
    kind: kinds.sample,
    payload: encodeSample({ descriptorSequence, viewDigest: new Uint8Array(8), multiples: multiplesOf(fast) }),
  };
  const slowSample = {
    kind: kinds.slowSample,
    payload: encodeSlowSample({ descriptorSequence, multiples: multiplesOf(slow) }),
  };
  const signedBytes = (...records: BundleRecord[]) => {
    const bundle = { origin: 'ab'.repeat(32), incarnation: 300, sequence: descriptorSequence, timeMs: 1.8e12 };
    const unsigned = encodeBundle({ ...bundle, clusterTag: new Uint8Array(8), lifetimeMs: 60, records });
    return appendSignature(unsigned, new Uint8Array(64)).length;
  };
  expect(9 * signedBytes(sample) + signedBytes(sample, slowSample)).toBeLessThan(3_000);
});
