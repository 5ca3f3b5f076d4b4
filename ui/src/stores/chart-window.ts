/** The time that the charts of a page show. The address of the page holds it, so that a link shows the same time. */
import { computed, type ComputedRef } from 'vue';
import { type ChartRange, chartRanges } from '../domain/series.ts';
import type { HistoryWindow } from './machine-history.ts';
import { usePage } from './page.ts';
import { steadyComputed } from './steady.ts';

export interface ChartWindow {
  readonly range: ComputedRef<ChartRange>;
  readonly timeWindow: ComputedRef<HistoryWindow>;
}

/** @param usualRange applies until the user chooses a range */
export function useChartWindow(usualRange: ChartRange): ChartWindow {
  const page = usePage();
  const range = computed(() => page.range ?? usualRange);
  const timeWindow = steadyComputed(() =>
    page.zoom === null
      ? { spanMs: chartRanges[range.value].ms, endMs: page.pastMs }
      : { spanMs: page.zoom.toMs - page.zoom.fromMs, endMs: page.zoom.toMs },
  );
  return { range, timeWindow };
}
