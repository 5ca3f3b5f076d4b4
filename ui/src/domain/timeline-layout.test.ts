import { expect, it } from 'vitest';
import type { TimelineEntry } from './timeline-entries.ts';
import { layOutTimeline, maxLanes } from './timeline-layout.ts';

const entry = (key: string, fromMs: number, untilMs: number | null, change: Partial<TimelineEntry> = {}) => ({
  ...{ key, severity: 'warning' as const, text: key, fromMs, untilMs, isProblem: true, isRoutine: false, items: [] },
  ...change,
});
const layOut = (...entries: TimelineEntry[]) => {
  const { bars, marks } = layOutTimeline(entries, 0, 100, 0.2);
  return {
    bars: bars.map(({ entry: { key }, lane, start, end, label }) => [key, lane, start, end, label]),
    marks: marks.map(({ entry: { key }, at }) => [key, at]),
  };
};

it('draws problems as bars that do not cover each other, the worst on top', () => {
  expect(
    layOut(entry('late', 90, null), entry('long', 30, null), entry('missing', 50, 60, { severity: 'critical' })).bars,
  ).toEqual([
    ['missing', 0, 0.5, 0.6, 'after'],
    ['long', 1, 0.3, 1, 'inside'],
    ['late', 2, 0.9, 1, 'before'],
  ]);
});

it('draws all else as marks, and also the problems for which there is no lane', () => {
  const many = Array.from({ length: maxLanes + 1 }, (_, i) => entry(`problem ${i}`, 10 + i, null));
  const { bars, marks } = layOut(
    entry('joined', 70, 70, { isProblem: false, severity: 'good' }),
    entry('connections', 70, 70, { isProblem: false, isRoutine: true }),
    ...many,
  );
  expect(bars).toHaveLength(maxLanes);
  expect(marks).toEqual([
    ['joined', 0.7],
    ['problem 0', 0.1],
  ]);
});

it('leaves out what was over before', () => {
  expect(layOut(entry('over', -20, -10), entry('lasting', -20, null))).toEqual({
    bars: [['lasting', 0, 0, 1, 'inside']],
    marks: [],
  });
});
