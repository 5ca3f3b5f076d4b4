/** The numbers above a live chart, taken from the member's newest signed record instead of the gateway's history. */
import { contentOf } from './chart-content.ts';
import type { Chart } from './machine-charts.ts';

/**
 * Returns one number for each line of the chart, in the unit of the chart. A line without a signed value gets null.
 * @param readings the signed values by metric id, with counters as rates
 */
export function signedNumbersOf(
  chart: Chart,
  readings: ReadonlyMap<string, number | null>,
  nowMs: number,
): (number | null)[] {
  // The record is drawn as a chart of one step, so that CPU time and timestamps are converted as they are in the curve.
  const step = { fromMs: nowMs - 1, stepMs: 2 };
  const series = new Map(readings.entries().map(([id, value]) => [id, { ...step, values: [value] }]));
  const { lines } = contentOf(chart, { period: { fromMs: step.fromMs, toMs: nowMs }, series, median: undefined });
  return lines.map(({ values }) => values[0] ?? null);
}
