import type { Reading } from '@starling/telemetry/feature';
import { gauge } from '@starling/telemetry/records';
import { expect, it } from 'vitest';
import { ConditionMonitor } from './condition-monitor.ts';
import { reportOwnRules } from './rule-report.ts';
import type { Rule } from './rules.ts';

const metrics = Array.from({ length: 2_000 }, (_, i) => gauge('depth', { queue: `q${i}` }));
const depths = (valueOf: (i: number) => number): Reading[] =>
  metrics.map((metric, i) => ({ metric, value: valueOf(i) }));
const at = (seconds: number) => ({ monotonicMs: seconds * 1_000, wallMs: seconds * 1_000 });
const deep: Rule = { metric: 'depth', above: 1, text: '{queue} is deep', expectsValues: true };
const windowed: Rule = { ...deep, overSeconds: 60 };
const copies = (count: number, rule: Rule) =>
  Object.fromEntries(Array.from({ length: count }, (_, i) => [`deep-${i}`, rule]));
const trackedBy = ({ rules }: ConditionMonitor) => rules.flatMap((rule) => rule.listSeries(0)).length;

it('500 rules evaluate 2,000 series, and keep a state only for the series that fires', () => {
  const monitor = new ConditionMonitor(copies(500, deep));
  const changes = monitor.update(
    depths((i) => (i === 1_999 ? 9 : 0)),
    true,
    at(0),
  );
  expect(changes?.begun.map(({ text }) => text)).toEqual(Array.from({ length: 500 }, () => 'q1999 is deep'));
  expect(trackedBy(monitor)).toBe(500);
  const report = reportOwnRules(monitor.rules, new Map(), metrics);
  expect(report.flatMap(({ matches }) => matches)).toHaveLength(20_000);
  expect(report.at(-1)).toMatchObject({ series: 2_000, doubts: [] });
  expect(report.at(-1)?.matches.slice(0, 2)).toMatchObject([{ state: 'warning' }, { state: 'ok', value: '0' }]);
});

it('a series loses its state half an hour after its last bad value', () => {
  const monitor = new ConditionMonitor({ deep });
  const tracked = [0, 10, 1_800, 1_810].map((seconds) => {
    monitor.update(
      depths((i) => (i + seconds === 0 ? 9 : 0)),
      true,
      at(seconds),
    );
    return trackedBy(monitor);
  });
  expect(tracked).toEqual([1, 1, 1, 0]);
});

it('rules beyond the budget are refused whole with one warning, until they fit again', () => {
  const monitor = new ConditionMonitor({ ...copies(14, windowed), last: { ...deep, where: { queue: ['q0'] } } });
  const readings = depths((i) => (i === 0 ? 9 : 0));
  expect(monitor.update(readings, true, at(0))?.current.map(({ text }) => text)).toEqual([
    'The rule deep-12 is doubtful: it is not evaluated, since the budget of 1,250,000 pairs of a rule and a series is used up. Select fewer series with "where". Further such rules: 1',
    'q0 is deep',
  ]);
  expect(reportOwnRules(monitor.rules, new Map(), metrics)[13]?.doubts).toEqual([expect.stringContaining('budget')]);
  expect(monitor.update([], false, at(1))).toBeNull();
  monitor.setRules({ 'deep-12': windowed });
  expect(monitor.update(readings, true, at(10))?.current).toEqual([]);
  expect(trackedBy(monitor)).toBe(2_000);
});

it('the alert of a rule that no longer fits is withdrawn, and not resolved', () => {
  const last = { ...windowed, measure: 'age' } as const;
  const monitor = new ConditionMonitor({ ...copies(12, windowed), last });
  monitor.update(depths(() => 0).slice(0, 1), true, at(10));
  expect(
    monitor.update(
      depths(() => 0),
      true,
      at(20),
    )?.withdrawn,
  ).toEqual([{ id: 'last:q0', reason: 'unmeasured' }]);
});

it('when more series fire than the budget can track, every rule still alerts, and a warning counts the others', () => {
  const monitor = new ConditionMonitor(copies(14, deep));
  const { begun = [] } =
    monitor.update(
      depths(() => 9),
      true,
      at(0),
    ) ?? {};
  expect(begun.filter(({ id }) => id.startsWith('deep-13:'))).toHaveLength(16);
  expect(begun.find(({ id }) => id.startsWith('rule-doubtful:'))?.text).toContain(
    'deep-12 is doubtful: it leaves out 1062 series',
  );
  const tracked = trackedBy(monitor);
  monitor.update(
    depths(() => 9),
    true,
    at(10),
  );
  expect(trackedBy(monitor)).toBe(tracked);
});

it('an untracked series follows only its first reading, and is missed when it vanishes', () => {
  const monitor = new ConditionMonitor({ deep });
  const readings = depths(() => 0).slice(0, 2);
  const begunAt = (seconds: number, given: Reading[]) => monitor.update(given, true, at(seconds))?.begun ?? [];
  begunAt(0, readings);
  expect(begunAt(10, [...readings, ...depths(() => 9).slice(0, 1)])).toEqual([]);
  begunAt(20, readings.slice(1));
  expect(begunAt(40, readings.slice(1))).toMatchObject([{ id: 'no-data:deep', metric: 'depth{queue="q0"}' }]);
});
