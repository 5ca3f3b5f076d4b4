import { type MetricDefinition, type Now, seededRandom } from '@starling/gossip';
import { expect, it } from 'vitest';
import { repetitions } from '../../../../../test/support/repetitions.ts';
import { ConditionMonitor } from './condition-monitor.ts';
import type { Reading } from '@starling/telemetry/feature';
import { readRules } from './rules-file.ts';
import { defaultRules, type Rules } from './rules.ts';

const gauge = (name: string, attributes = {}): MetricDefinition => ({
  name,
  attributes,
  unit: '1',
  type: 'gauge',
  exponent: 0,
});
const counter = (name: string, unit = 's'): MetricDefinition => ({ ...gauge(name), unit, type: 'counter' });
const data = gauge('system.filesystem.utilization', { 'system.filesystem.mountpoint': '/data' });
const cpu = gauge('system.cpu.utilization');

/** A fake machine whose metric values the test sets, one second at a time. */
class Rig {
  readonly monitor: ConditionMonitor;
  readonly log: string[] = [];
  nowMs = 0;
  wallOffsetMs = 1_000_000;

  constructor(rules: Rules = defaultRules) {
    this.monitor = new ConditionMonitor(rules);
  }

  get now(): Now {
    return { monotonicMs: this.nowMs, wallMs: this.nowMs + this.wallOffsetMs };
  }

  read(readings: readonly Reading[], isComplete = false): void {
    this.nowMs += 1_000;
    const changes = this.monitor.update(readings, isComplete, this.now);
    for (const { severity, text } of changes?.begun ?? []) this.log.push(`${severity}: ${text}`);
    for (const { text } of changes?.ended ?? []) this.log.push(`over: ${text}`);
  }

  /** Feeds a constant metric value to the rules for the given number of seconds. */
  hold(metric: MetricDefinition, value: number, seconds: number): void {
    for (let i = 0; i < seconds; i++) this.read([{ metric, value }]);
  }

  /** Feeds the rules a counter that grows by `perSecond`, for the given number of seconds. */
  count(metric: MetricDefinition, perSecond: number, seconds: number): void {
    for (let i = 0; i < seconds; i++) this.read([{ metric, value: (this.#count += perSecond) }]);
  }
  #count = 0;
}

it.each([true, false])('a condition is a timeout if its reading says so (%s), whatever its words are', (isTimeout) => {
  const rig = new Rig();
  const metric = gauge('starling.source.failed', { kind: 'exporter', source: 'db' });
  const reading = { metric, value: 1, reason: isTimeout ? 'it is late' : 'it does not answer in English', isTimeout };
  const changes = Array.from({ length: 300 }, () => {
    rig.nowMs += 1_000;
    return rig.monitor.update([reading], false, rig.now);
  });
  expect(changes.flatMap((change) => change?.begun ?? []).map((begun) => begun.isTimeout === true)).toEqual([
    isTimeout,
  ]);
});

it('judges the slow readings of a large network, which are up to 100 s apart', () => {
  const rig = new Rig();
  const metric = gauge('hw.temperature', { 'hw.name': 'coretemp' });
  for (let i = 0; i < 10; i++) {
    rig.nowMs += 99_000;
    rig.read([{ metric, value: 99 }]);
  }
  expect(rig.log).toHaveLength(1);
});

it('reports a file system that is almost full, its change of severity, and its end', () => {
  const rig = new Rig();
  for (const value of [0.5, 0.91, 0.975, 0.96, 0.89, 0.87]) rig.hold(data, value, 1);
  expect(rig.log).toEqual([
    'warning: /data is 91.0 % full',
    'critical: /data is 97.5 % full',
    'over: /data is 97.5 % full',
  ]);
});

it('keeps the time at which a condition began, by the wall clock', () => {
  const rig = new Rig();
  rig.hold(data, 0.95, 1);
  rig.nowMs += 60_000;
  const changes = rig.monitor.update([{ metric: data, value: 0.96 }], false, rig.now);
  expect(changes).toMatchObject({
    current: [{ sinceMs: 1_001_000, value: 0.96, threshold: 0.9 }],
    begun: [],
    ended: [],
  });
});

it('ends the conditions of a metric that the machine no longer has, but not while it cannot be measured', () => {
  const rig = new Rig();
  rig.hold(data, 0.95, 1);
  rig.read([{ metric: data, value: undefined }], true);
  expect(rig.log).toHaveLength(1);
  rig.read([], false);
  expect(rig.log).toHaveLength(1);
  rig.read([], true);
  expect(rig.log.at(-1)).toBe('over: /data is 95.0 % full');
});

it('judges a mean over its whole length of time, so a burst is no condition', () => {
  const rig = new Rig();
  rig.hold(cpu, 1, 599);
  expect(rig.log).toEqual([]);
  rig.hold(cpu, 1, 2);
  expect(rig.log).toEqual(['warning: The CPUs were 100 % busy in the last 10 min']);
  rig.hold(cpu, 0.2, 60);
  expect(rig.log.at(-1)).toMatch(/^over/);
});

it('does not count the time in which the process was stopped', () => {
  const rig = new Rig();
  rig.hold(cpu, 1, 300);
  rig.nowMs += 3_600_000;
  rig.hold(cpu, 1, 599);
  expect(rig.log).toEqual([]);
});

it('judges the rate of a counter', () => {
  const rig = new Rig();
  const pressure = counter('starling.pressure.memory.some');
  rig.count(pressure, 0.1, 300);
  expect(rig.log).toEqual([]);
  rig.count(pressure, 0.6, 300);
  expect(rig.log).toEqual([
    expect.stringMatching(/^warning: Processes waited for memory 20\.\d % of the time in the last 2 min$/),
    expect.stringMatching(/^critical: Processes waited for memory 5\d\.\d % of the time in the last 2 min$/),
  ]);
});

it.each([[[2 ** 64]], [[Number.MAX_VALUE, -Number.MAX_VALUE, Number.MAX_VALUE]]])(
  'judges a mean correctly after the values %j',
  (values) => {
    const rig = new Rig({ long: { metric: 'queue', above: 100, overSeconds: 300, text: '{value}' } });
    rig.hold(gauge('queue'), 500, 600);
    for (const value of values) rig.hold(gauge('queue'), value, 1);
    rig.hold(gauge('queue'), 500, 900);
    expect(rig.log).toEqual(['warning: 500']);
    expect(rig.monitor.rules[0]?.conditions()).toMatchObject([{ value: 500 }]);
  },
);

it('judges a rate correctly after one reading of 2^64', () => {
  const rig = new Rig({ many: { metric: 'errors', above: 1, text: 'Many errors' } });
  rig.count(counter('errors'), 5, 100);
  rig.hold(counter('errors'), 2 ** 64, 1);
  rig.count(counter('errors'), 5, 300);
  expect(rig.log).toEqual(['warning: Many errors']);
  expect(rig.monitor.rules[0]?.conditions()).toMatchObject([{ value: 5 }]);
});

it('reports each increase of a counter for an hour', () => {
  const rig = new Rig();
  const kills = counter('starling.memory.machine_oom_kills', '{process}');
  rig.count(kills, 0, 10);
  rig.count(kills, 1, 1);
  rig.count(kills, 0, 3_500);
  expect(rig.log).toEqual(['warning: Processes killed because memory ran out in the last 1 h: 1']);
  rig.count(kills, 0, 200);
  expect(rig.log).toHaveLength(2);
});

it('reports a file system that becomes read-only while it runs, until it is writable again', () => {
  const readOnly = (value: number) =>
    gauge(`starling.filesystem.forced_read_only`, { 'system.filesystem.mountpoint': `/${value}` });
  const rig = new Rig();
  const change = (value: number) =>
    rig.read([0, 1].map((before) => ({ metric: readOnly(before), value: rig.nowMs === 0 ? before : value })));
  for (const value of [0, 1, 1, 0]) change(value);
  expect(rig.log).toEqual(['critical: /0 has become read-only', 'over: /0 has become read-only']);
  change(1);
  expect(rig.log.slice(2)).toEqual(['critical: /0 has become read-only', 'critical: /1 has become read-only']);
});

it('reports a file system that will be full within a day', () => {
  const rig = new Rig();
  for (let used = 0.5; used < 0.7; used += 0.18 / 21_600) rig.hold(data, used, 1);
  expect(rig.log).toEqual(['warning: /data will be full within a day at the rate of the last 6 h']);
});

it('applies the changes of a rules file', () => {
  const rules = readRules(
    '{ "backup-old": { "metric": "backup_age_seconds", "above": 90000 }, "filesystem-full": { "above": 0.8 }, "cpu-busy": false }',
  );
  if (!rules.ok) throw new Error(rules.reason);
  const rig = new Rig(rules.value.rules);
  rig.hold({ ...gauge('backup_age_seconds'), unit: 's' }, 100_000, 1);
  rig.hold(data, 0.85, 1);
  rig.hold(cpu, 1, 700);
  expect(rig.log).toEqual(['warning: backup_age_seconds is 1 d 3 h', 'warning: /data is 85.0 % full']);
});

it.each([
  ['[1]', /must be a JSON object/],
  ['{', /JSON/],
  ['{"a": {"above": 1}}', /^a: "metric" is missing/],
  ['{"a": {"metric": "m"}}', /^a: it needs either "above" or "below"/],
  ['{"a": {"metric": "m", "above": "1"}}', /^a: "above" must be a number/],
  ['{"a": {"metric": "m", "over": "5 months", "above": 1}}', /^a: "over" must be a duration/],
  [
    '{"cpu-busy": {"abvoe": 1}, "b": 3, "c": false}',
    /^cpu-busy: "abvoe" is not one of .*; b: .*; c: it is not a default rule/,
  ],
])('refuses the rules %s, and says why', (text, reason) => {
  expect(readRules(text)).toEqual({ ok: false, reason: expect.stringMatching(reason) as string });
});

it('finds nothing wrong in 100 hours of each of several machines with bursts of load, pauses and clock steps', () => {
  const random = seededRandom(1);
  const waits = ['starling.pressure.memory.some', 'starling.pressure.disk'].map((name) => counter(name));
  for (let machine = 0; machine < repetitions(10); machine++) {
    const rig = new Rig();
    const totals = [0, 0];
    let load = 0.3;
    // One reading in 30 seconds is enough for rules with windows of minutes.
    for (let i = 0; i < 100 * 120; i++) {
      if (i % 14 === 0) load = i % 28 === 0 ? random() : 0.3;
      if (random() < 0.001) rig.nowMs += 3_600_000 * random();
      if (random() < 0.001) rig.wallOffsetMs += 7_200_000 * (random() - 0.5);
      rig.nowMs += 29_000;
      const values = waits.map((metric, j) => ({ metric, value: (totals[j] = (totals[j] ?? 0) + load * load * 1.5) }));
      rig.read([
        { metric: cpu, value: Math.min(1, load + 0.3 * random()) },
        { metric: data, value: 0.6 + 0.1 * load },
        ...values,
      ]);
    }
    expect(rig.log).toEqual([]);
  }
});

it('publishes a clearly changed value within seconds, and a slightly changed value within a minute', () => {
  const rig = new Rig({ memory: { metric: cpu.name, above: 0.18, text: '{value}' } });
  const textAfter = (value: number, seconds: number) => {
    rig.hold(cpu, value, seconds);
    return rig.monitor.save().current[0]?.text;
  };
  expect([textAfter(0.183, 1), textAfter(0.319, 5), textAfter(0.32, 50), textAfter(0.32, 10)]).toEqual([
    '18.3 %',
    '31.9 %',
    '31.9 %',
    '32.0 %',
  ]);
});

it('publishes the start of a condition by the new clock after the clock was set, without waking the network', () => {
  const rig = new Rig();
  rig.hold(data, 0.95, 10);
  rig.wallOffsetMs += 3_600_000;
  const changes = rig.monitor.update([{ metric: data, value: 0.95 }], false, rig.now);
  expect(changes).toMatchObject({ isOnlyText: true, current: [{ sinceMs: rig.now.wallMs - 9_000 }] });
});

it('keeps the explanation of a condition across a restart, until the condition changes', () => {
  const kills = counter('starling.memory.machine_oom_kills', '{process}');
  const read = (monitor: ConditionMonitor, value: number, minute: number) =>
    monitor
      .update([{ metric: kills, value }], false, { monotonicMs: minute * 60_000, wallMs: minute * 60_000 })
      ?.current.map(({ culprit }) => culprit);
  const first = new ConditionMonitor(defaultRules, { explain: () => [{ text: 'killed: redis', culprit: 'redis' }] });
  read(first, 0, 1);
  expect(read(first, 1, 2)).toEqual(['redis']);
  const restarted = new ConditionMonitor(defaultRules, { saved: first.save() });
  expect(read(restarted, 0, 3)).toEqual(['redis']);
  expect(read(restarted, 3, 4)).toEqual([undefined]);
});
