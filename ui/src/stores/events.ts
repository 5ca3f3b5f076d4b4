/** Reads the past events from the node whose view is shown, for the timeline. */
import { computed, type ComputedRef, type Ref } from 'vue';
import { compileValidator, schemas } from '@starling/contract';
import { refDebounced } from '@vueuse/core';
import { fetchEvents } from '../api/rest.ts';
import type { NetworkView } from '../domain/network-view.ts';
import { type DatedEvent, maxEvents, type Timeline, withEvents } from '../domain/timeline.ts';
import { pageTimeMs } from './clock.ts';
import { usePage } from './page.ts';
import { usePoll } from './poll.ts';

const isEvent = compileValidator(schemas.timelineEvent);
/** A node that has just started learns of the others within seconds. */
const settleMs = 3_000;
/** Nodes publish their past this often. */
const intervalMs = 10 * 60_000;

/** Returns the node's list of past events, followed by the later events of the stream. */
export function useEvents(
  newest: Readonly<Ref<NetworkView | null>>,
  timeline: Readonly<Ref<Timeline>>,
): ComputedRef<readonly DatedEvent[]> {
  const page = usePage();
  const nodeCount = refDebounced(
    computed(() => newest.value?.nodes.size),
    settleMs,
  );
  const { answer } = usePoll({
    wanted: () => (newest.value === null ? null : `${newest.value.session} ${nodeCount.value}`),
    intervalMs: () => intervalMs,
    request: async () => {
      const { asOf, events } = await fetchEvents(page.from);
      // Negative keys differ from the keys of the stream's events.
      const empty = { events: [], nextKey: -maxEvents };
      const readAtMs = pageTimeMs();
      const past = withEvents(empty, events.filter(isEvent).slice(-maxEvents), asOf, readAtMs).events;
      return { past, until: asOf.time, readAtMs };
    },
  });
  return computed(() => {
    const { past = [], until = '', readAtMs = 0 } = answer.value ?? {};
    const streamed = timeline.value.events;
    // The page clock recognizes a later event even if the node's clock was set back.
    return [...past, ...streamed.filter(({ event, atMs }) => event.time > until || atMs > readAtMs)];
  });
}
