/** These tests follow rules from a rules file, through metric readings, to the published alerts. */
import type { MetricDefinition } from '@starling/gossip';
import { describe, expect, it } from 'vitest';
import type { Reading } from '@starling/telemetry/feature';
import { finderViewOf, type NetworkSnapshot } from '../findings/finder.ts';
import { ConditionMonitor, type MonitorOptions } from './condition-monitor.ts';
import { certificateReading } from './certificates.ts';
import type { Condition } from '@starling/telemetry/records';
import { decodeConditions, encodeConditions } from '../../../../telemetry/src/records/conditions.ts';
import { reportOtherRules, reportOwnRules, summarizeRules } from './rule-report.ts';
import { readRules } from './rules-file.ts';
import { rulesKind } from './rules-record.ts';
import { parseState } from '../../../../telemetry/src/feature/state.ts';
import { conditionsFile } from './saved-conditions.ts';
import { unmatchedRuleFindings } from './unmatched-rules.ts';

const startMs = Date.parse('2026-12-22T12:00:00Z');
const day = 86_400;

function reading(
  name: string,
  value: number | undefined,
  attributes = {},
  more: Partial<MetricDefinition> = {},
): Reading {
  const type = name.endsWith('_total') ? 'counter' : 'gauge';
  return { metric: { name, attributes, unit: '1', type, exponent: 0, ...more }, value };
}
const disk = (mountpoint: string, value: number) =>
  reading('system.filesystem.utilization', value, { 'system.filesystem.mountpoint': mountpoint });

function rulesOf(file: object) {
  const read = readRules(JSON.stringify(file));
  if (!read.ok) throw new Error(read.reason);
  return read.value.rules;
}

/** A fake machine whose metrics are read every ten seconds. */
class Machine {
  monitor: ConditionMonitor;
  current: readonly Condition[] = [];
  readonly log: string[] = [];
  seconds = 0;

  readonly file: object;

  constructor(file: object = {}, options?: MonitorOptions) {
    this.file = file;
    this.monitor = new ConditionMonitor(rulesOf(file), options);
  }

  get ids() {
    return this.current.map(({ id }) => id);
  }

  run(seconds: number, readings: readonly Reading[] | ((seconds: number) => readonly Reading[])): this {
    for (let passed = 0; passed < seconds; passed += 10) {
      this.seconds += 10;
      const now = { monotonicMs: this.seconds * 1_000, wallMs: startMs + this.seconds * 1_000 };
      const changes = this.monitor.update(
        typeof readings === 'function' ? readings(this.seconds) : readings,
        true,
        now,
      );
      if (changes === null) continue;
      this.current = decodeConditions(encodeConditions(changes.current)) as Condition[];
      this.log.push(...changes.begun.map(({ text }) => text), ...changes.ended.map(({ id }) => `over: ${id}`));
    }
    return this;
  }

  restart(file = this.file): this {
    const saved = parseState(conditionsFile, JSON.stringify(this.monitor.save()));
    this.monitor = new ConditionMonitor(rulesOf(file), { saved });
    this.current = [];
    return this;
  }
}

describe('the end of a condition', () => {
  it.each([
    [{ below: 1 }, 0, 1],
    [{ below: 0.999 }, 0.9, 1],
    [{ below: 100 }, 50, 100],
    [{ above: 0 }, 1, 0],
    [{ above: -1 }, 0, -1],
    [{ below: -20 }, -25, -19.9],
    [{ above: 0.3, over: '10s' }, 1, 0.3],
  ])('comes within a minute for %j', (threshold, bad, good) => {
    const machine = new Machine({ mine: { metric: 'm', ...threshold } }).run(30, [reading('m', bad)]);
    expect(machine.ids).toEqual(['mine']);
    expect(machine.run(50, [reading('m', good)]).ids).toEqual([]);
  });

  it('of its severity comes too, if the value equals the critical one', () => {
    const machine = new Machine({ few: { metric: 'm', below: 3, critical: 1 } }).run(10, [reading('m', 0)]);
    expect(machine.current[0]?.severity).toBe('critical');
    expect(machine.run(50, [reading('m', 1)]).current[0]?.severity).toBe('warning');
  });

  it.each([
    [10, 3],
    [60, 5],
  ])('waits for a value that changes every %i s to settle', (period, changes) => {
    const machine = new Machine({ down: { metric: 'up', below: 0.5 } });
    machine.run(3_600, (seconds) => [reading('up', Math.floor((seconds - 10) / period) % 2)]);
    expect(machine.log).toHaveLength(changes);
    expect(machine.run(310, [reading('up', 1)]).ids).toEqual([]);
  });

  it('waits for the time in "keep"', () => {
    const machine = new Machine({ down: { metric: 'up', below: 0.5, keep: '2m' } }).run(10, [reading('up', 0)]);
    expect(machine.run(120, [reading('up', 1)]).ids).toEqual(['down']);
    expect(machine.run(10, [reading('up', 1)]).ids).toEqual([]);
  });

  it('needs a whole window of good values after a pause', () => {
    const machine = new Machine().run(80, [reading('system.memory.utilization', 0.96)]);
    machine.seconds += 3_600;
    expect(machine.run(30, [reading('system.memory.utilization', 0.96)]).log).toHaveLength(1);
  });
});

describe('a series without a value', () => {
  const file = { old: { metric: 'age', above: 100 } };

  it.each([
    ['vanishes', []],
    ['has no value', [reading('age', undefined)]],
    ['is not a number', [reading('age', Number.NaN)]],
  ])('keeps its condition and is reported if it %s', (_what, readings) => {
    const machine = new Machine(file).run(10, [reading('age', 200)]).run(2 * day, readings);
    expect(machine.current.map(({ text }) => text)).toEqual([
      'age is 200 (no value since 2026-12-22 12:00 UTC)',
      'The rule old no longer gets a value for age. If that is intended, change the rule, for example with "optional" or "except"',
    ]);
    expect(machine.run(10, [reading('age', 5)]).ids).toEqual([]);
  });

  it('is not reported for a short gap, nor a second time when its source has failed', () => {
    const machine = new Machine(file)
      .run(10, [reading('age', 5)])
      .run(10, [])
      .run(10, [reading('age', 5)]);
    expect(machine.run(600, [{ ...reading('age', undefined), reason: 'timeout' }]).log).toEqual([]);
  });

  it.each([{ above: 100 }, { measure: 'age', above: '25h' }])('is reported until its rule is changed: %j', (rule) => {
    const job = (name: string, seconds: number) =>
      reading('done', 'measure' in rule ? startMs / 1_000 + seconds : 5, { job: name });
    const web = (seconds: number) => [job('web', seconds)];
    const old = { metric: 'done', ...rule };
    const machine = new Machine({ old }).run(10, [job('web', 0), job('db', 0)]).run(2 * day, web);
    expect(machine.restart().run(60, web).ids).toEqual(['no-data:old']);
    expect(machine.log).toEqual([expect.stringContaining('"except"')]);
    machine.monitor.setRules(rulesOf({ old: { ...old, except: { job: 'db' } } }));
    expect(machine.run(60, web).ids).toEqual([]);
  });

  it.each([
    ['unit-failed', { where: { unit: 'nginx*' } }, 'starling.systemd.unit_failed'],
    ['memory-limit', { where: { unit: 'nginx*' } }, 'starling.memory.limit_kills'],
    ['source-failed', { where: { unit: 'nginx*' } }, 'starling.source.failed'],
    ['mine', { metric: 'starling.systemd.unit_failed', above: 0 }, 'starling.systemd.unit_failed'],
  ])('is no problem for %s, whose series exist only during a fault', (name, rule, metric) => {
    const machine = new Machine({ [name]: rule }).run(60, []);
    expect(machine.monitor.rules.filter(({ isUnmatched }) => isUnmatched)).toEqual([]);
    expect(machine.run(10, [reading(metric, 1, { unit: 'nginx' })]).ids).toContain(`${name}:nginx`);
    expect(machine.run(60, []).ids).toEqual([]);
  });

  const unmeasurable = { ...disk('/d', 0), value: undefined, isUnmeasurable: true };

  it('keeps the condition of a default rule over a restart, and says since when, until the rule excludes it', () => {
    const machine = new Machine().run(10, [disk('/d', 0.995)]).run(100, [unmeasurable]);
    expect(
      machine
        .restart()
        .run(day, [unmeasurable])
        .current.map(({ text }) => text),
    ).toEqual(['/d is 99.5 % full (no value since 2026-12-22 12:00 UTC)']);
    machine.monitor.setRules(rulesOf({ 'filesystem-full': { except: { mountpoint: '/d' } } }));
    expect(machine.run(10, [unmeasurable]).ids).toEqual([]);
  });

  it('causes nothing if it has never been measurable', () => {
    const machine = new Machine({ 'filesystem-full': { where: { mountpoint: '/*' } } });
    expect(machine.run(600, [disk('/', 0.5), unmeasurable]).log).toEqual([]);
  });

  it('ends its condition if the rule is optional', () => {
    const machine = new Machine({ old: { ...file.old, optional: true } }).run(10, [reading('age', 200)]).run(60, []);
    expect(machine.log).toEqual(['age is 200', 'over: old']);
  });
});

describe('a restart', () => {
  const readOnly = (value: number) =>
    reading('starling.filesystem.forced_read_only', value, { 'system.filesystem.mountpoint': '/d' });
  const kills = (value: number) => reading('starling.memory.machine_oom_kills', value, {}, { type: 'counter' });

  it('keeps conditions and their start, also while their windows fill or their series are late', () => {
    const bad = [readOnly(1), kills(1), reading('system.cpu.utilization', 1), disk('/d', 0.99)];
    const machine = new Machine().run(10, [readOnly(0), kills(0)]).run(700, bad);
    const starts = () => new Map(machine.current.map(({ id, sinceMs, severity }) => [id, [sinceMs, severity]]));
    const before = starts();
    expect(before.size).toBe(4);
    machine.restart().run(20, []);
    expect(starts()).toEqual(before);
    machine.run(700, bad);
    expect(starts()).toEqual(before);
    expect(machine.log).toHaveLength(4);
    machine.run(3_600, [readOnly(0), kills(1), reading('system.cpu.utilization', 0), disk('/d', 0.1)]);
    expect(machine.ids).toEqual([]);
  });

  it('notices a series that vanished meanwhile, until its rule is changed', () => {
    const machine = new Machine({ old: { metric: 'age', above: 100 } }).run(10, [reading('age', 5)]);
    const [missing] = machine.restart().run(70, []).current;
    expect(missing?.id).toBe('no-data:old');
    expect(machine.restart().run(10, []).current).toEqual([missing]);
    expect(machine.restart({ old: { metric: 'age', above: 99 } }).run(70, []).ids).toEqual([]);
  });

  const failed = (kind: string, source: string) => reading('starling.source.failed', 1, { kind, source });
  const backup = { ...reading('age', 5), sources: ['file backup.prom'] };

  it.each([
    ['known', backup, 70],
    ['unknown', reading('age', 5), 340],
  ])('notices a vanished series whose source is %s, although another source has failed', (_what, before, seconds) => {
    const machine = new Machine({ old: { metric: 'age', above: 100 } }).run(10, [before]).restart();
    expect(machine.run(seconds, [failed('mount', '/mnt/nas')]).ids).toContain('no-data:old');
  });

  it('does not report a series a second time while its own source has failed', () => {
    const machine = new Machine({ old: { metric: 'age', above: 100 } }).run(10, [backup]).restart();
    expect(machine.run(3_600, [failed('file', 'backup.prom')]).ids).toEqual(['source-failed:file:backup.prom']);
    expect(machine.run(30, []).ids).toEqual(['no-data:old']);
  });

  it('does not let the same series of another exporter end a condition', () => {
    const up = (value: number, exporter: string) => ({ ...reading('pg_up', value), sources: [`exporter ${exporter}`] });
    const machine = new Machine({ down: { metric: 'pg_up', below: 1 } }).run(10, [up(0, 'a')]).restart();
    expect(machine.run(600, [up(1, 'b'), failed('exporter', 'a')]).ids).toContain('down');
    expect(machine.run(60, [up(1, 'a')]).ids).toEqual([]);
  });

  it('keeps the condition of a default rule while its collector fails', () => {
    const machine = new Machine().run(10, [{ ...disk('/d', 0.99), sources: ['collector filesystem'] }]).restart();
    expect(machine.run(3_600, [failed('collector', 'filesystem')]).ids).toContain('filesystem-full:/d');
    expect(machine.run(10, []).ids).toEqual([]);
  });

  it('keeps reporting a rule that matches nothing', () => {
    const { monitor } = new Machine({ typo: { metric: 'agee', above: 1 } }).run(40, []).restart();
    expect(monitor.rules.filter(({ isUnmatched }) => isUnmatched).map(({ name }) => name)).toEqual(['typo']);
  });

  it('rejects a file with other content', () => {
    expect(() => parseState(conditionsFile, '{"rules":[{}],"current":[]}')).toThrow('unknown format');
  });
});

describe('a rule', () => {
  it.each([
    [{ except: { mountpoint: '/mnt/*' } }, ['/', '/data']],
    [{ except: { mistyped: '*' } }, ['/', '/data', '/mnt/a', '/mnt/b']],
    [{ where: { system_filesystem_mountpoint: ['/', '*/b'] } }, ['/', '/mnt/b']],
    [{ where: { 'system.filesystem.mountpoint': '/m*/*' }, except: { mountpoint: '/mnt/a' } }, ['/mnt/b']],
  ])('selects by attribute: %j', (filter, expected) => {
    const disks = ['/', '/data', '/mnt/a', '/mnt/b'].map((mountpoint) => disk(mountpoint, 0.95));
    expect(new Machine({ 'filesystem-full': filter }).run(10, disks).ids).toEqual(
      expected.map((mountpoint) => `filesystem-full:${mountpoint}`),
    );
  });

  it.each([1, 1_000])('notices a job whose timestamp, in 1/%i s, no longer changes', (scale) => {
    const machine = new Machine({ old: { metric: 'done', measure: 'age', above: '25h' } });
    const done = [reading('done', (startMs / 1_000) * scale)];
    expect(machine.run(25 * 3_600, done).log).toEqual([]);
    expect(machine.run(10, done).log).toEqual(['done is 1 d 1 h old']);
  });

  it('warns before a time in the future', () => {
    const machine = new Machine({ soon: { metric: 'end', measure: 'age', above: '-7d' } });
    expect(machine.run(10, [reading('end', startMs / 1_000 + 8 * day)]).log).toEqual([]);
    expect(machine.run(10, [reading('end', startMs / 1_000 + 6 * day)]).log).toEqual(['end is 2026-12-28 12:00 UTC']);
    expect(machine.monitor.save().current[0]?.facts?.['thresholdText']).toMatch(/^above -7 d/);
  });

  it('shows a duration as no share, although its name contains "ratio"', () => {
    const machine = new Machine({ slow: { metric: 'job_duration', above: 1 } }).run(10, [reading('job_duration', 5)]);
    expect(machine.log).toEqual(['job_duration is 5']);
  });

  it('shows a timestamp as a time', () => {
    const machine = new Machine({ set: { metric: 'run_timestamp_seconds', above: 0 } });
    machine.run(10, [reading('run_timestamp_seconds', startMs / 1_000, {}, { unit: 's' })]);
    expect(machine.log).toEqual(['run_timestamp_seconds is 2026-12-22 12:00 UTC']);
  });

  it.each([{ below: 1 }, { measure: 'increase', below: 100, over: '5m' }])(
    'takes a decrease for a reset: %j',
    (rule) => {
      const machine = new Machine({ idle: { metric: 'orders_total', ...rule } });
      machine.run(900, (seconds) => [reading('orders_total', seconds < 400 ? 1e6 + 5 * seconds : 5 * (seconds - 395))]);
      expect(machine.log).toEqual([]);
      expect(machine.run(320, [reading('orders_total', 2_525)]).ids).toEqual(['idle']);
    },
  );

  it('sees the increase of a gauge without "over"', () => {
    const machine = new Machine({ grows: { metric: 'm', measure: 'increase', above: 0 } });
    expect(machine.run(20, (seconds) => [reading('m', seconds)]).ids).toEqual(['grows']);
  });

  it.each([10, 1_800])('predicts no full disk from one step that takes %i s', (length) => {
    const used = (seconds: number) => 0.3 + 0.3 * Math.max(0, Math.min(1, (seconds - 7 * 3_600) / length));
    expect(new Machine().run(15 * 3_600, (seconds) => [disk('/d', used(seconds))]).log).toEqual([]);
  });

  it('predicts a full disk from a step every hour', () => {
    const machine = new Machine().run(7 * 3_600, (seconds) => [disk('/d', 0.3 + 0.03 * Math.floor(seconds / 3_600))]);
    expect(machine.ids).toEqual(['filesystem-filling:/d']);
  });

  it('leaves the default in force while its own metric does not exist', () => {
    const machine = new Machine({ 'filesystem-full': { metric: 'disk_used', above: 5 } }).run(10, [disk('/d', 0.95)]);
    expect(machine.ids).toEqual(['filesystem-full:/d']);
    expect(machine.run(10, [disk('/d', 0.95), reading('disk_used', 1)]).ids).toEqual([]);
  });

  it('keeps its condition when the rules are reloaded, unless it no longer applies', () => {
    const disks = [disk('/a', 0.92), disk('/b', 0.96), disk('/c', 0.96)];
    const machine = new Machine().run(10, disks);
    machine.monitor.setRules(rulesOf({ 'filesystem-full': { above: 0.95, except: { mountpoint: '/c' } } }));
    expect(machine.run(10, disks).current).toMatchObject([{ id: 'filesystem-full:/b', sinceMs: startMs + 10_000 }]);
  });

  it('gets the words of other features', () => {
    const machine = new Machine({}, { explain: (rule, { name }) => [`${rule} of ${name}`] }).run(10, [
      disk('/d', 0.95),
    ]);
    expect(machine.current[0]?.text).toBe('/d is 95.0 % full; filesystem-full of system.filesystem.utilization');
  });

  it.each([
    [91, []],
    [89, ['certificate-expiring']],
  ])('about a certificate for ten years with %i days left gives %j', (days, ids) => {
    const validity = { notBeforeMs: startMs - 3_650_000 * day, notAfterMs: startMs + days * day * 1_000 };
    expect(
      new Machine().run(10, [certificateReading(validity, null, { monotonicMs: 0, wallMs: startMs })]).ids,
    ).toEqual(ids);
  });
});

describe('a rule that matches nothing', () => {
  const readings = [reading('backup_age_seconds', 1, { job: 'home' }), reading('system.memory.utilization', 0.5)];
  const summaryOf = (rule: object, given = readings, seconds = 40) => {
    const { monitor } = new Machine({ mine: { ...rule, above: 1e6 } }).run(seconds, given);
    const metrics = given.map(({ metric }) => metric);
    return rulesKind.decode(rulesKind.encode(summarizeRules(monitor.rules, metrics)));
  };
  const textsOf = (...summaries: unknown[]) => {
    const nodes = summaries.map((_, i) => ({ id: String(i), state: 'alive' }));
    const record = (_: unknown, id: string) => summaries[Number(id)];
    const snapshot = { asOf: {}, nodes, record } as unknown as NetworkSnapshot;
    return unmatchedRuleFindings(finderViewOf(snapshot)).map(({ text }) => text);
  };

  it.each([
    [{ metric: 'backup_age_second' }, 'there is no metric backup_age_second; did you mean backup_age_seconds?'],
    [{ metric: 'BACKUP_AGE' }, 'did you mean backup_age_seconds?'],
    [{ metric: 'system_memory_utilization_ratio' }, 'did you mean system.memory.utilization?'],
    [{ metric: 'backup_age_seconds{job="home"}' }, 'Select attributes with "where"'],
    [{ metric: 'backup_age_seconds', where: { name: 'home' } }, 'there is no attribute name'],
    [{ metric: 'backup_age_seconds', where: { job: 'Home' } }, 'one series is backup_age_seconds{job="home"}'],
  ])('is a finding with the likely correction: %j', (rule, text) => {
    expect(textsOf(summaryOf(rule))).toEqual([expect.stringContaining(text)]);
  });

  it('is one finding, however many machines have the rule', () => {
    const summary = summaryOf({ metric: 'nothing' });
    expect(textsOf(summary, summary, summary)).toEqual(['The rule mine matches nothing: there is no metric nothing']);
  });

  it('is no finding while its service rests, but is one if the running application has dropped the metric', () => {
    const { rules } = new Machine({ mine: { metric: 'queue', where: { service: 'shop' }, above: 1 } }).run(
      40,
      [],
    ).monitor;
    const stored = () => [reading('queue', 0, { service: 'shop' }).metric];
    expect(textsOf(summarizeRules(rules, [], stored))).toEqual([]);
    expect(textsOf(summarizeRules(rules, [reading('other', 0, { service: 'shop' }).metric], stored))).toHaveLength(1);
  });

  it('is no finding just after the start, or if it matches on another node', () => {
    const rule = { metric: 'backup_age_seconds' };
    expect(textsOf(summaryOf(rule, [], 20))).toEqual([]);
    expect(textsOf(summaryOf(rule, []), summaryOf(rule))).toEqual([]);
  });
});

it('publishes the worst 15 of too many conditions, of every rule, and counts the others', () => {
  const queues = Array.from({ length: 40 }, (_, i) => reading('queue', 2 + i, { name: `q${i}` }));
  const machine = new Machine({ long: { metric: 'queue', above: 1 } }).run(10, queues);
  machine.run(10, [...queues, disk('/a', 0.91), disk('/b', 0.99)]);
  expect(machine.ids.slice(0, 4)).toEqual(['filesystem-full:/b', 'long:q39', 'filesystem-full:/a', 'long:q38']);
  expect(machine.current).toHaveLength(16);
  expect(machine.current.at(-1)).toMatchObject({ id: 'more-conditions', text: '27 more conditions: 27 of long' });
});

it('reports the state of each own series, and the counts and conditions of another node', () => {
  const queues = [reading('queue', 0, { name: 'a' }), reading('queue', 5, { name: 'b' })];
  const machine = new Machine({ long: { metric: 'queue', above: 1 } }).run(10, [
    ...queues,
    reading('queue', 0, { name: 'c' }),
  ]);
  const { rules } = machine.run(10, queues).monitor;
  const own = reportOwnRules(rules, new Map(), []).find(({ name }) => name === 'long');
  expect(own?.matches.map(({ state, value }) => [state, value])).toEqual([
    ['warning', '5'],
    ['no-value', null],
    ['ok', '0'],
  ]);
  const conditions = machine.current.map((condition) => ({ ...condition, since: '' }));
  const reports = reportOtherRules(summarizeRules(rules, []), conditions);
  expect([reports[0], reports.find(({ name }) => name === 'filesystem-full')]).toMatchObject([
    { definition: 'queue above 1', series: 3, matches: [{ text: 'queue{name="b"} is 5' }] },
    { definition: 'system.filesystem.utilization above 0.9, critical 0.97', isDefault: true, series: 0 },
  ]);
});

it('keeps the rules record within its size, and counts the rules that do not fit', () => {
  const rules = Array.from({ length: 500 }, (_, i) => ({
    name: `r${i}`,
    definition: 'x'.repeat(50),
    series: 1,
    mismatch: '',
  }));
  const payload = rulesKind.encode({ rules, omitted: 0 });
  const decoded = rulesKind.decode(payload);
  expect(payload.length).toBeLessThanOrEqual(rulesKind.maxBytes);
  expect(decoded?.omitted).toBe(500 - (decoded?.rules.length ?? 0));
});
