/** Reads the past from the node whose view is shown, for the timeline and for the page of a machine. */
import { computed, type ComputedRef, type Ref } from 'vue';
import { compileValidator } from '@starling/contract';
import { type Finding, incidentSchema } from '@starling/monitor/api';
import { refThrottled } from '@vueuse/core';
import { isNotFound } from '../../api/rest.ts';
import { fetchIncidents } from '../api/rest.ts';
import { type DatedIncident, datedIncidents, withPresentFindings } from '../domain/logged-incidents.ts';
import type { NetworkView } from '../../domain/network-view.ts';
import { pageTimeMs } from '../../stores/clock.ts';
import { usePage } from '../../stores/page.ts';
import { usePoll } from '../../stores/poll.ts';

export interface ShownIncidents {
  /** Oldest first. Without a log, these are only the present findings. */
  readonly incidents: ComputedRef<readonly DatedIncident[]>;
  /** True if the node has no incident log, because it runs with telemetry only. */
  readonly isUnsupported: ComputedRef<boolean>;
}

const isIncident = compileValidator(incidentSchema);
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
