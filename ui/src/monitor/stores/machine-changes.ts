/** The journal of one machine, with the marks of the whole network. */
import { printable } from '@starling/contract';
import { fetchChanges } from '../api/rest.ts';
import type { PlotTick } from '../../domain/chart-content.ts';
import { pageTimeOf } from '../../domain/timeline.ts';
import { pageTimeMs } from '../../stores/clock.ts';
import { usePage } from '../../stores/page.ts';
import { type Poll, usePoll } from '../../stores/poll.ts';

/** The answer lists the changes oldest first, on the page clock. A journal is short, so all of it is requested. */
export function useMachineChanges(nodeId: string, isWanted: () => boolean): Poll<readonly PlotTick[]> {
  const page = usePage();
  return usePoll({
    wanted: () => (isWanted() ? nodeId : null),
    intervalMs: () => 10_000,
    request: async () => {
      const answer = await fetchChanges(nodeId, page.from);
      return (answer?.changes ?? []).map(({ time, text }) => ({
        atMs: (answer && pageTimeOf(time, answer.asOf, pageTimeMs())) ?? 0,
        text: printable(text),
      }));
    },
  });
}
