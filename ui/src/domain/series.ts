/** The past values of metrics, on the page clock, and the ranges and scales in which charts show them. */
import type { HistoryResponse } from '@starling/contract';
import { pageTimeOf } from './timeline.ts';
import type { Period } from './view-history.ts';

export interface Series {
  /** The start of the first step. */
  readonly fromMs: number;
  readonly stepMs: number;
  /** Null where nothing is known. */
  readonly values: readonly (number | null)[];
}

/** By metric, from the history of one node. */
export function seriesOf(answer: HistoryResponse, readAtMs: number): Map<string, Series> {
  const axis = axisOf(answer, readAtMs);
  return new Map(answer.series.map(({ metric, means }) => [metric, { ...axis, values: means }]));
}

/** The median of all nodes but one, from the history of one metric. */
export function medianOfOthers(answer: HistoryResponse, nodeId: string, readAtMs: number): Series {
  const others = answer.series.filter(({ node }) => node !== nodeId);
  const values = (others[0]?.means ?? []).map((_, step) => {
    const known = Float64Array.from(others.flatMap(({ means }) => means[step] ?? [])).sort();
    const [low, high] = [known[(known.length - 1) >> 1], known[known.length >> 1]];
    return low === undefined || high === undefined ? null : (low + high) / 2;
  });
  return { ...axisOf(answer, readAtMs), values };
}

function axisOf({ asOf, from, stepSeconds }: HistoryResponse, readAtMs: number): Omit<Series, 'values'> {
  return { fromMs: pageTimeOf(from, asOf, readAtMs) ?? readAtMs, stepMs: 1_000 * stepSeconds };
}

/** The middle of each step. */
export function timesOf({ fromMs, stepMs, values }: Series): number[] {
  return values.map((_, i) => fromMs + stepMs * (i + 0.5));
}

export function stepValueAt(series: Series | undefined, atMs: number): number | null {
  return series?.values[Math.floor((atMs - series.fromMs) / series.stepMs)] ?? null;
}

/**
 * Fills gaps in which no sample was due with the value after them. A node publishes more often while somebody watches it, and
 * history then takes its usual pauses for gaps.
 */
export function withoutPauses(series: Series, intervalMs: number): Series {
  const values = [...series.values];
  let known = -1;
  values.forEach((value, i) => {
    if (value === null) return;
    if (known >= 0 && (i - known - 1) * series.stepMs <= intervalMs) values.fill(value, known + 1, i);
    known = i;
  });
  return { ...series, values };
}

const minute = 60_000;
const day = 1_440 * minute;
export const chartRanges = {
  '15m': { text: '15 min', ms: 15 * minute },
  '1h': { text: '1 h', ms: 60 * minute },
  '6h': { text: '6 h', ms: 360 * minute },
  '24h': { text: '24 h', ms: day },
  '7d': { text: '7 d', ms: 7 * day },
  '30d': { text: '30 d', ms: 30 * day },
  '1y': { text: '1 y', ms: 365 * day },
} as const;
export type ChartRange = keyof typeof chartRanges;
export const chartRangeNames = Object.keys(chartRanges) as ChartRange[];

/** The shortest range that shows how the machine was before the oldest of these times. */
export function fittingRange(timesMs: readonly number[], nowMs: number): ChartRange {
  const ageMs = nowMs - Math.min(nowMs, ...timesMs);
  // Only the last day has fine values, so it is kept for as long as it shows the time at all.
  if (ageMs > day) return '7d';
  return chartRangeNames.find((name) => chartRanges[name].ms <= day && 0.8 * chartRanges[name].ms >= ageMs) ?? '24h';
}

/** A zoom that is long enough to hold some values. */
export function zoomedPeriod(fromMs: number, toMs: number): Period {
  return { fromMs: Math.min(fromMs, toMs - minute / 2), toMs };
}

/** A round number at or above `value`, whose half is round too. Bytes count in powers of 1,024. */
export function roundCeiling(value: number, isBytes: boolean): number {
  if (!(value > 0)) return 0;
  const base = isBytes && value >= 1 ? 1_024 ** Math.floor(Math.log(value) / Math.log(1_024)) : 1;
  const power = 10 ** Math.floor(Math.log10(value / base));
  const ceiling = power * ([1, 2, 3, 4, 6, 8].find((factor) => factor * power * base >= value) ?? 10);
  return base * (isBytes && ceiling >= 1_000 ? 1_024 : ceiling);
}
