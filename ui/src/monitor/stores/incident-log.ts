/** Reads the past from the node whose view is shown, for the timeline and for the page of a machine. */
import { computed, type ComputedRef, type Ref } from 'vue';
import { compileValidator, schemas } from '@starling/contract';
import { type Finding, monitorSchemas } from '@starling/monitor/api';
import { refDebounced, refThrottled } from '@vueuse/core';
import { fetchEvents, fetchIncidents, isNotFound } from '../../api/rest.ts';
import { type DatedIncident, datedIncidents, withPresentFindings } from '../domain/logged-incidents.ts';
import type { NetworkView } from '../../domain/network-view.ts';
import { type DatedEvent, maxEvents, type Timeline, withEvents } from '../../domain/timeline.ts';
import { pageTimeMs } from '../../stores/clock.ts';
import { usePage } from '../../stores/page.ts';
import { usePoll } from '../../stores/poll.ts';

export interface ShownIncidents {
  /** Oldest first. Without a log, these are only the present findings. */
  readonly incidents: ComputedRef<readonly DatedIncident[]>;
  /** True if the node has no incident log, because it runs with telemetry only. */
  readonly isUnsupported: ComputedRef<boolean>;
}

const isIncident = compileValidator(monitorSchemas.incident);
const isEvent = compileValidator(schemas.timelineEvent);
/** A node that has just started learns of the others within seconds. */
const settleMs = 3_000;
/** A request makes the node read the history of every node, so changing findings repeat the request at most this often. */
const minIntervalMs = 10_000;
/** Nodes publish their past this often, and that past may contain incidents that the answering node did not see. */
const intervalMs = 10 * 60_000;

/** @param query the fields `from` and `node` of `/v1/incidents` */
export function useIncidentLog(
  newest: Readonly<Ref<NetworkView | null>>,
  findings: Readonly<Ref<readonly Finding[]>>,
  query: Readonly<Record<string, string>>,
): ShownIncidents {
  const page = usePage();
  const keys = refThrottled(
    computed(() => findings.value.map(({ key }) => key).join()),
    minIntervalMs,
  );
  const { answer } = usePoll<readonly DatedIncident[] | 'unsupported'>({
    wanted: () => (newest.value === null ? null : `${newest.value.session} ${keys.value}`),
    intervalMs: () => intervalMs,
    request: () =>
      fetchIncidents(page.from, query).then(
        ({ asOf, incidents }) => datedIncidents({ asOf, incidents: incidents.filter(isIncident) }, pageTimeMs()),
        (error: unknown) => (isNotFound(error) ? 'unsupported' : Promise.reject(error as Error)),
      ),
  });
  return {
    incidents: computed(() => {
      const logged = answer.value === 'unsupported' ? [] : (answer.value ?? []);
      return newest.value === null ? [] : withPresentFindings(logged, findings.value, newest.value);
    }),
    isUnsupported: computed(() => answer.value === 'unsupported'),
  };
}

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
