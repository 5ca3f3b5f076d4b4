import { expect, it } from 'vitest';
import { ConditionMonitor } from '../../core/rules/condition-monitor.ts';
import { defaultRules } from '../../core/rules/rules.ts';
import type { Reading } from '@starling/telemetry/feature';
import { contextOf } from '../../core/feature/context.fixture.ts';
import { MemoryHost } from '../../machine/memory-host.fixture.ts';
import { jobsFeature } from './node.ts';
import { identifyProcess } from '../../machine/job-runs.ts';
import { jobMetrics, openRunMetric } from '@starling/telemetry/records';

const stat = (state: string, startTicks: number): string => `7 (a) b) ${state} ${'0 '.repeat(18)}${startTicks} 0`;
const killed = 'The job backup did not finish: its run from 2026-01-01 00:00 UTC was killed';

/** Starts a machine on which the wrapper of the job `backup` has just started as process 7. */
async function startRun(limit = '') {
  const host = new MemoryHost();
  const { time } = host;
  host.files.set('/proc/sys/kernel/random/boot_id', 'boot-1\n');
  host.files.set('/proc/1/stat', stat('S', 1)).set('/proc/7/stat', stat('S', 500));
  host.links.set('/proc/self/ns/pid', 'pid:[4026531836]');
  const process = identifyProcess(7, host.open());
  const feature = await jobsFeature.start(contextOf({ clock: time, machine: host.open() }));
  const series = (name: string, labels: object, value: number): Reading => ({
    metric: { name, attributes: { job_name: 'backup', ...labels }, unit: 's', type: 'gauge', exponent: 0 },
    value,
  });
  const startSeconds = time.now().wallMs / 1_000;
  const file = [
    series(jobMetrics.due, {}, startSeconds + 3_600),
    series(openRunMetric, { process, limit }, startSeconds),
  ];
  const monitor = new ConditionMonitor(defaultRules, {
    explain: (rule, metric) => [feature.explainCondition?.(rule, metric) ?? []].flat(),
  });
  const textsAfter = (seconds: number): string[] => {
    for (let passed = 0; passed < seconds; passed += 10) {
      time.advanceSync(10_000);
      const readings = [...file, ...(feature.readings?.() ?? [])];
      feature.onReadings?.(readings, true);
      monitor.update(readings, true, time.now());
    }
    return monitor.save().current.map(({ text }) => text);
  };
  return { host, textsAfter, recordEnd: () => void file.pop() };
}

it.each<[string, (host: MemoryHost) => unknown, string[]]>([
  ['is alive', () => undefined, []],
  ['is gone', ({ files }) => files.delete('/proc/7/stat'), [killed]],
  ['is a zombie', ({ files }) => files.set('/proc/7/stat', stat('Z', 500)), [killed]],
  ['has left its id to another process', ({ files }) => files.set('/proc/7/stat', stat('S', 900)), [killed]],
  ['ran before a power cut', ({ files }) => files.set('/proc/sys/kernel/random/boot_id', 'boot-2'), [killed]],
  ['cannot be read', ({ failures }) => failures.set('/proc/7/stat', 'EMFILE'), []],
  ['is hidden by hidepid', ({ files }) => files.delete('/proc/7/stat') && files.delete('/proc/1/stat'), []],
  [
    'is in another container',
    ({ files, links }) => files.delete('/proc/7/stat') && links.set('/proc/self/ns/pid', 'pid:[1]'),
    [],
  ],
])('a run whose wrapper %s gets the right finding until a run ends', async (_, change, texts) => {
  const { host, textsAfter, recordEnd } = await startRun();
  change(host);
  expect(textsAfter(30)).toEqual(texts);
  recordEnd();
  expect(textsAfter(20)).toEqual([]);
});

it('a run that ends just after its file was read is not taken for killed', async () => {
  const { host, textsAfter, recordEnd } = await startRun();
  host.files.delete('/proc/7/stat');
  textsAfter(10);
  recordEnd();
  expect(textsAfter(10)).toEqual([]);
});

it('a run that exceeds its limit is reported while it runs', async () => {
  const { host, textsAfter } = await startRun('600');
  expect(textsAfter(600)).toEqual([]);
  expect(textsAfter(20)).toEqual(['The job backup takes too long: it has been running since 2026-01-01 00:00 UTC']);
  host.files.delete('/proc/7/stat');
  expect(textsAfter(30)).toEqual([killed]);
});

it('an overdue job that still runs says since when', async () => {
  const { textsAfter } = await startRun();
  expect(textsAfter(3_620)).toEqual([expect.stringMatching(/is overdue: .*; it has been running since .* 00:00 UTC$/)]);
});
