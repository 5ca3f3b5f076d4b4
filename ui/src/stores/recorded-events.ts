import { computed, type ComputedRef, type Ref } from 'vue';
import { compileValidator, schemas } from '@starling/contract';
import { refDebounced } from '@vueuse/core';
import { fetchEvents } from '../api/rest.js';
import type { NetworkView } from '../domain/network-view.js';
import { type RecordedEvents, withRecorded } from '../domain/recorded-events.js';
import { type DatedEvent, maxEvents, type Timeline, withEvents } from '../domain/timeline.js';
import { pageTimeMs } from './clock.js';
import { usePage } from './page.js';
import { usePoll } from './poll.js';

const isEvent = compileValidator(schemas.timelineEvent);
/** A node that has just started learns of the others within seconds. */
const settleMs = 3_000;
/** As often as nodes publish their past. */
const intervalMs = 10 * 60_000;

/** The events of the stream together with the events that the nodes recorded, oldest first. */
export function useEvents(
  newest: Readonly<Ref<NetworkView | null>>,
  timeline: Readonly<Ref<Timeline>>,
): ComputedRef<readonly DatedEvent[]> {
  const page = usePage();
  const nodeCount = computed(() => newest.value?.nodes.size ?? 0);
  const settledCount = refDebounced(nodeCount, settleMs);
  const { answer } = usePoll<RecordedEvents>({
    wanted: () => (newest.value === null ? null : `${newest.value.session} ${settledCount.value}`),
    intervalMs: () => intervalMs,
    request: async () => {
      const { asOf, events } = await fetchEvents(page.from);
      const untilMs = pageTimeMs();
      // Negative keys differ from the keys of the stream's events.
      const known = events.filter(isEvent).slice(-maxEvents);
      return { events: withEvents({ events: [], nextKey: -maxEvents }, known, asOf, untilMs).events, untilMs };
    },
  });
  const listed = computed<ReadonlyMap<string, unknown> | undefined>((before) =>
    before?.size === nodeCount.value ? before : newest.value?.nodes,
  );
  return computed(() => withRecorded(timeline.value.events, answer.value, (id) => listed.value?.has(id) ?? false));
}
