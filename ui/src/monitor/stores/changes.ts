/** The changes of all machines in the last week, or in the longer time that a chart shows, newest first. */
import { computed, type ComputedRef } from 'vue';
import { dayMs } from '@starling/contract';
import type { Change } from '@starling/monitor/api';
import { fetchRecentChanges } from '../api/rest.ts';
import { pageTimeMs } from '../../stores/clock.ts';
import type { HistoryWindow } from '../../stores/machine-history.ts';
import { usePage } from '../../stores/page.ts';
import { usePoll } from '../../stores/poll.ts';

export function sinceOf(shown?: HistoryWindow): string {
  const { spanMs = 0, endMs = null } = shown ?? {};
  const ageMs = spanMs + (endMs === null ? 0 : pageTimeMs() - endMs);
  return `${Math.min(366, Math.max(7, Math.ceil(ageMs / dayMs)))}d`;
}

export function useRecentChanges(shown?: () => HistoryWindow): ComputedRef<Change[]> {
  const page = usePage();
  const since = (): string => sinceOf(shown?.());
  const { answer } = usePoll({
    wanted: since,
    intervalMs: () => 30_000,
    request: () => fetchRecentChanges(page.from, since()),
  });
  return computed(() => [...(answer.value?.changes ?? [])].reverse());
}
