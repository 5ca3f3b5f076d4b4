/** The changes and the series that the node has selected for one service. */
import type { ServicePast } from '@starling/contract';
import { fetchServicePast } from '../api/rest.js';
import { sinceOf } from './changes.js';
import type { HistoryWindow } from './machine-history.js';
import { usePage } from './page.js';
import { type Poll, usePoll } from './poll.js';

export function useServicePast(subject: () => string | null, shown: () => HistoryWindow): Poll<ServicePast> {
  const page = usePage();
  return usePoll({
    wanted: () => subject() && `${subject()} ${sinceOf(shown())}`,
    intervalMs: () => 30_000,
    request: () => fetchServicePast(subject() ?? '', page.from, sinceOf(shown())),
  });
}
