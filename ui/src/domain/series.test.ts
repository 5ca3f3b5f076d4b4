import { expect, it } from 'vitest';
import { fittingRange, medianOfOthers, roundCeiling, seriesOf, stepValueAt, withoutPauses } from './series.ts';

/** The clock of the node is far from the page's clock, on which the answer arrives at 100 s. */
const answerOf = (byNode: Record<string, (number | null)[]>) => ({
  asOf: { node: 'a', name: 'a', time: '2026-11-24T12:00:30.000Z' },
  ...{ from: '2026-11-24T12:00:00.000Z', stepSeconds: 10, metrics: {} },
  series: Object.entries(byNode).map(([node, means]) => ({ node, name: node, metric: 'm', means, maxima: means })),
});

it('puts values on the page clock, and keeps gaps', () => {
  const series = seriesOf(answerOf({ a: [1, null, 3] }), 100_000).get('m');
  expect([69, 75, 85, 95, 101].map((seconds) => stepValueAt(series, 1_000 * seconds))).toEqual([
    null,
    1,
    null,
    3,
    null,
  ]);
});

it('fills only the gaps in which no sample was due', () => {
  const series = { fromMs: 0, stepMs: 5_000, values: [null, 1, null, 2, null, null, null, 3, null] };
  expect(withoutPauses(series, 10_000).values).toEqual([null, 1, 2, 2, null, null, null, 3, null]);
  expect(withoutPauses(series, 1_000)).toEqual(series);
});

it('computes the median of the other nodes that have a value', () => {
  const answer = answerOf({ a: [99, 99, 99], b: [1, 2, null], c: [20, null, null], d: [3, 4, null] });
  expect(medianOfOthers(answer, 'a', 0).values).toEqual([3, 3, null]);
});

it.each([
  [[], '15m'],
  [[5, 30], '1h'],
  [[60], '6h'],
  [[1_400], '24h'],
  [[9_000], '7d'],
])('shows problems that began %j minutes ago in the range %s', (minutes, range) =>
  expect(
    fittingRange(
      minutes.map((ago) => -60_000 * ago),
      0,
    ),
  ).toBe(range),
);

it.each([
  [0, false, 0],
  [0.07, false, 0.08],
  [81, false, 100],
  [70 * 1_024, true, 80 * 1_024],
  [900 * 1_024, true, 2 ** 20],
])('ends the axis for %d (bytes: %s) at %d', (value, isBytes, top) =>
  expect(roundCeiling(value, isBytes)).toBeCloseTo(top),
);
