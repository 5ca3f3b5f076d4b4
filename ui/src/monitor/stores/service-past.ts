/** The changes and the series that the node has selected for one service. */
import type { ServicePast } from '@starling/monitor/api';
import { fetchServicePast } from '../api/rest.ts';
import { sinceOf } from './changes.ts';
import type { HistoryWindow } from '../../stores/machine-history.ts';
import { usePage } from '../../stores/page.ts';
import { type Poll, usePoll } from '../../stores/poll.ts';

export function useServicePast(subject: () => string | null, shown: () => HistoryWindow): Poll<ServicePast> {
  const page = usePage();
  return usePoll({
    wanted: () => subject() && `${subject()} ${sinceOf(shown())}`,
    intervalMs: () => 30_000,
    request: () => fetchServicePast(subject() ?? '', page.from, sinceOf(shown())),
  });
}
