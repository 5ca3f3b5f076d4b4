/** The past values of one machine, and the median of the others for some of its metrics. */
import type { HistoryResponse, MetricInfo } from '@starling/contract';
import { fetchHistory, isNotFound } from '../api/rest.ts';
import { chartRanges, medianOfOthers, type Series, seriesOf, withoutPauses } from '../domain/series.ts';
import { maxAgeMs, type Period } from '../domain/view-history.ts';
import { pageTimeMs } from './clock.ts';
import { type Network, useNetwork } from './network.ts';
import { usePage } from './page.ts';
import { type Poll, usePoll } from './poll.ts';

/** `endMs`: null for now. */
export interface HistoryWindow {
  readonly spanMs: number;
  readonly endMs: number | null;
}

export interface MachineHistory {
  readonly period: Period;
  /** By metric id. */
  readonly series: ReadonlyMap<string, Series>;
  readonly metrics: ReadonlyMap<string, MetricInfo>;
}

/** An answer about the past does not change. */
const pastIntervalMs = 3_600_000;

/** @param fineMs for how long the asked store has its finest values */
export function agesOf(
  { spanMs, endMs }: HistoryWindow,
  fineMs: number = maxAgeMs,
): [startAgeMs: number, endAgeMs: number] {
  const endAgeMs = endMs === null ? 0 : Math.max(0, pageTimeMs() - endMs);
  // A short range stays within the last day if it can, since older values are much coarser.
  const isWithinDay = spanMs <= fineMs && endAgeMs < maxAgeMs;
  return [Math.min(endAgeMs + spanMs, isWithinDay ? fineMs : chartRanges['1y'].ms), endAgeMs];
}

/** Returns true if the window begins before the last 15 minutes, of which every node has each sample. */
export function isBeyondSamples(window: HistoryWindow): boolean {
  return agesOf(window)[0] > chartRanges['15m'].ms;
}

/** The time between two values of a metric, milliseconds. A slow one is in every tenth sample. */
function intervalOf({ newest }: Network, { metrics }: HistoryResponse, id: string): number {
  return 1_000 * (newest.value?.sampleIntervalSeconds ?? 1) * (metrics[id]?.slow === true ? 10 : 1);
}

export function useMachineHistory(nodeId: string, window: () => HistoryWindow): Poll<MachineHistory> {
  const network = useNetwork();
  const page = usePage();
  return usePoll({
    wanted: () => JSON.stringify(window()),
    intervalMs: () =>
      window().endMs === null ? Math.min(60_000, Math.max(5_000, window().spanMs / 180)) : pastIntervalMs,
    request: async () => {
      const ages = agesOf(window());
      // The answer is 404 while the machine has no history.
      const answer = await fetchHistory(nodeId, page.from, '*', ...ages).catch((error: unknown) =>
        isNotFound(error) ? null : Promise.reject(error as Error),
      );
      const nowMs = pageTimeMs();
      const period = { fromMs: nowMs - ages[0], toMs: nowMs - ages[1] };
      if (answer === null) return { period, series: new Map(), metrics: new Map() };
      return {
        period,
        series: new Map(
          [...seriesOf(answer, nowMs)].map(([id, one]) => [id, withoutPauses(one, intervalOf(network, answer, id))]),
        ),
        metrics: new Map(Object.entries(answer.metrics)),
      };
    },
  });
}

/** By metric id. */
export function useMedians(
  nodeId: string,
  window: () => HistoryWindow,
  metrics: () => readonly string[],
): Poll<ReadonlyMap<string, Series>> {
  const network = useNetwork();
  const page = usePage();
  return usePoll({
    wanted: () => (metrics().length === 0 ? null : JSON.stringify([window(), metrics()])),
    // The answer has the values of all nodes.
    intervalMs: () => (window().endMs === null ? 30_000 : pastIntervalMs),
    request: async () => {
      const medians = metrics().map(async (metric) => {
        const answer = await fetchHistory(null, page.from, metric, ...agesOf(window()));
        return [
          metric,
          withoutPauses(medianOfOthers(answer, nodeId, pageTimeMs()), intervalOf(network, answer, metric)),
        ] as const;
      });
      return new Map(await Promise.all(medians));
    },
  });
}
