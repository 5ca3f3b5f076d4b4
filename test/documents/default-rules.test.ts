/** A rule whose metric nothing measures never reports anything, and nobody notices. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import { certificateMetric, gatewayCertificateMetric } from '../../services/monitor/src/core/rules/certificates.ts';
import { defaultRules, type Rules } from '../../services/monitor/src/core/rules/rules.ts';
import { FailedUnits } from '../../services/monitor/src/host/consumers/failed-units.ts';
import { KillLog } from '../../services/monitor/src/host/consumers/kill-log.ts';
import { expectationKinds } from '../../services/monitor/src/host/expectations/kinds.ts';
import type { Reading } from '../../services/telemetry/src/feature/feature.ts';
import { kubeletDiskReadings } from '../../services/monitor/src/kubernetes/machines/kubelet-disk.ts';
import { sharedNameReadings } from '../../services/monitor/src/members/presence/shared-name.ts';
import { thresholdsOf } from '../../services/monitor/src/members/links/node.ts';
import { readingOfSink } from '../../services/monitor/src/alerting/notifications/node.ts';
import { resourceKinds } from '../../services/monitor/src/host/forecasts/kinds.ts';
import { Machine, telemetryAt } from '../../services/telemetry/src/measuring/machine.fixture.ts';

const rules = Object.entries(defaultRules as Rules);
const linkRules = rules.filter(([, { metric }]) => metric.startsWith('starling.link.'));
/** The tests of these features evaluate their default rules on made-up machines. */
const testedElsewhere = new Set([
  ...Object.keys({ ...expectationKinds, ...resourceKinds }),
  'disk-stalled',
  'restart-blocked',
  'state-unsaved',
  'unit-throttled',
]);
const machine = new Machine();
const measured: Reading[] = [];

/** Everything that the collectors and features of a node measure on a machine with every kind of trouble. */
beforeAll(async () => {
  const pressure = 'some avg10=0.00 avg60=0.00 avg300=0.00 total=5\nfull avg10=0.00 avg60=0.00 avg300=0.00 total=1\n';
  const files = {
    'proc/stat': 'cpu  100 0 0 100 0 0 0 0 0 0\n',
    'proc/meminfo': 'MemTotal: 1000 kB\nMemAvailable: 100 kB\n',
    'proc/pressure/memory': pressure,
    'proc/pressure/io': pressure,
    'proc/filesystems': '\text4\n',
    'proc/self/mountinfo': '1 1 8:1 / / rw - ext4 /dev/sda1 rw\n',
    'sys/fs/ext4/sda1/errors_count': '3\n',
    'sys/block/md0/md/array_state': 'broken\n',
    'sys/block/md1/md/array_state': 'inactive\n',
    'sys/class/hwmon/hwmon0/name': 'coretemp\n',
    'sys/class/hwmon/hwmon0/temp1_input': '41000\n',
  };
  for (const [path, text] of Object.entries(files)) machine.write(path, text);
  machine.writeDisks({ sda: 1 });
  machine.addInterface('eth0', 'pci0');
  machine.writeInterfaces({ eth0: 1 });
  const reports = [{ kind: 'file', name: 'backup.prom', state: 'failed', reason: 'line 1' }] as const;
  const telemetry = telemetryAt(machine.root, { readUserMetrics: async () => ({ measurements: [], reports }) });
  machine.write('proc/stat', 'cpu  200 0 0 200 0 0 0 0 0 0\n');
  // A source counts as failed after several readings.
  for (let i = 0; i < 3; i++) measured.push(...telemetry.read(), ...(await telemetry.readSlow()));
  telemetry.close();

  const kills = new KillLog();
  kills.add([{ victim: null, count: 1, isAtLimit: true, isCertain: false }], 1);
  const units = new FailedUnits({ error: '', isTimeout: false, lacksBus: false });
  units.update(new Map(['backup.service', 'apt-daily.service'].map((unit) => [unit, { ActiveState: 'failed' }])));
  measured.push(
    ...kills.readings(0, () => false),
    ...units.readings(),
    readingOfSink({ name: 'chat', failureReason: 'timeout' }),
  );
  measured.push(
    { metric: certificateMetric, value: 1 },
    { metric: gatewayCertificateMetric, value: 1 },
    ...kubeletDiskReadings(measured),
  );
  measured.push(...sharedNameReadings({ id: 'a', name: 'db' }, [{ id: 'b', name: 'db', state: 'alive' } as never]));
});
afterAll(() => machine.remove());

// The tests of `starling job` compare the rules about jobs with the file that the command writes.
it.each(
  rules.filter((rule) => !linkRules.includes(rule) && !testedElsewhere.has(rule[0]) && !rule[0].startsWith('job-')),
)(
  'the default rule %s judges a series that a node measures, with the attributes of its text',
  (_, { metric, text }) => {
    const reading = measured.find((one) => one.metric.name === metric && one.value !== undefined);
    expect(reading, metric).toBeDefined();
    const known = ['value', 'over', 'metric', 'time', 'reason', ...Object.keys(reading?.metric.attributes ?? {})];
    expect(known).toEqual(expect.arrayContaining([...text.matchAll(/\{(.*?)\}/g)].map(([, name]) => name)));
  },
);

it('the default rules about links are those that the monitor of links reads', () => {
  const read = new Set<string>();
  thresholdsOf({ rule: (name) => void read.add(name) });
  expect(read).toEqual(new Set(linkRules.map(([name]) => name)));
});
