/** The series that the machines keep, and the list of their metrics. */
import type { SeriesListResponse, SeriesResponse } from '@starling/contract';
import { GatewayApiError } from '../api/rest.ts';
import { awaitsMachines, fetchSeries, fetchSeriesList } from '../api/series.ts';
import { type DatedSeries, datedSeries } from '../domain/series-plot.ts';
import type { SeriesQuestion } from '../domain/series-question.ts';
import { chartRanges } from '../domain/series.ts';
import { pageTimeMs } from './clock.ts';
import { agesOf, type HistoryWindow } from './machine-history.ts';
import { usePage } from './page.ts';
import type { Poll } from './poll.ts';
import { useQuestions } from './questions.ts';

export interface SeriesOptions {
  readonly questions: () => readonly SeriesQuestion[];
  readonly window: () => HistoryWindow;
  /** The number of lines beside the rest. */
  readonly limit: () => number;
  readonly isOnScreen: () => boolean;
}

const maxLines = 20;
/** The machines answer by the minute for ten minutes more than a day, so a fresh link to 24 hours keeps its first steps. */
const fineMs = chartRanges['24h'].ms + 9 * 60_000;
const intervalsMs = { busy: 5_000, min: 20_000, max: 120_000, complete: 3_600_000 } as const;

/** The answer has one entry for each question, and none if the shown node runs with telemetry only. */
export function useSeries({ questions, window, limit, isOnScreen }: SeriesOptions): Poll<readonly DatedSeries[]> {
  const page = usePage();
  return useQuestions<readonly DatedSeries[]>({
    wanted: () => JSON.stringify([questions(), window(), limit()]),
    count: () => questions().length,
    isOnScreen,
    intervalMs: (answers) => {
      const reasons = answers.flatMap(({ response }) => response.machines.unanswered.map(({ reason }) => reason));
      if (reasons.includes('busy')) return intervalsMs.busy;
      const { spanMs, endMs } = window();
      const mayImprove = reasons.includes('silent') || reasons.includes('partial');
      if (answers.length === 0 || (endMs !== null && !mayImprove)) return intervalsMs.complete;
      return Math.min(intervalsMs.max, Math.max(intervalsMs.min, spanMs / 180));
    },
    request: async (showEarly) => {
      const [startAgeMs, endAgeMs] = agesOf(window(), fineMs);
      if (startAgeMs <= endAgeMs) throw new GatewayApiError('Values are kept for a year.');
      const ago = (ageMs: number): string => `${Math.round(ageMs / 1_000)}s`;
      const fields = { from: ago(startAgeMs), to: ago(endAgeMs), limit: String(limit()) };
      const askedAtMs = pageTimeMs();
      const period = { fromMs: askedAtMs - startAgeMs, toMs: askedAtMs - endAgeMs };
      const asked = questions();
      const newest: (DatedSeries | undefined)[] = asked.map(() => undefined);
      const answers = asked.map(async (question, index) => {
        const note = (response: SeriesResponse): void => {
          newest[index] = datedSeries(response, period, pageTimeMs());
          if (newest.every((series) => series !== undefined) && newest.some(({ response }) => awaitsMachines(response)))
            showEarly?.([...newest]);
        };
        let response = await fetchSeries(page.from, { ...question, ...fields }, showEarly && note);
        if (response !== null) note(response);
        // A rest of one series takes the room of a line, so that series gets its name.
        if (response?.rest?.series === 1 && limit() < maxLines)
          response = await fetchSeries(page.from, { ...question, ...fields, limit: String(limit() + 1) });
        return response === null ? [] : datedSeries(response, period, pageTimeMs());
      });
      return (await Promise.all(answers)).flat();
    },
  });
}

/** @param search returns the words that the metrics must match, or null if no list is wanted */
export function useMetricList(
  search: () => string | null,
  filter: () => string = () => '',
): Poll<Pick<SeriesListResponse, 'metrics' | 'hasMore'>> {
  const page = usePage();
  return useQuestions<Pick<SeriesListResponse, 'metrics' | 'hasMore'>>({
    wanted: () => JSON.stringify([search(), filter()]),
    count: () => Number(search() !== null),
    isOnScreen: () => true,
    intervalMs: ({ metrics }) => (metrics.length === 0 ? intervalsMs.min : intervalsMs.max),
    request: async (showEarly) =>
      (await fetchSeriesList(page.from, { search: search() ?? '', filter: filter() }, showEarly)) ?? {
        metrics: [],
        hasMore: false,
      },
  });
}
