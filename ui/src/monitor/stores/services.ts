/** The node's list of everything that runs in the network. */
import { computed, type ComputedRef } from 'vue';
import type { monitorRoutes, ServicesResponse } from '@starling/monitor/api';
import { isNotFound, request, urlOf } from '../../api/rest.ts';
import { type ServiceRow, serviceRowOf } from '../domain/service-rows.ts';
import { pageTimeOf } from '../../domain/timeline.ts';
import { maxOverviewNodes } from '../../domain/vitals.ts';
import { pageTimeMs } from '../../stores/clock.ts';
import { useMonitorNetwork } from './network.ts';
import { usePage } from '../../stores/page.ts';
import { usePoll } from '../../stores/poll.ts';

export interface Services {
  /** Empty for the past. */
  readonly rows: ComputedRef<readonly ServiceRow[]>;
  /** Sentences about what the rows lack. */
  readonly caveats: ComputedRef<readonly string[]>;
  /** True if a selection by name can find further services. */
  readonly isTruncated: ComputedRef<boolean>;
  /** True if the last request has failed. */
  readonly isStale: ComputedRef<boolean>;
}

type Selection = { readonly name: string } | { readonly subject: string } | Record<string, never>;
type List = Pick<ServicesResponse, 'caveats' | 'isTruncated'> & { readonly rows: readonly ServiceRow[] };

/** Importing the route itself would add the schemas of all routes to the first load. */
const path: (typeof monitorRoutes)['listServices']['path'] = '/v1/services/status';

/** @param selection returns null while no list is wanted */
export function useServices(selection: () => Selection | null = () => ({})): Services {
  const network = useMonitorNetwork();
  const page = usePage();
  const isSmall = (): boolean => (network.newest.value?.nodes.size ?? 0) <= maxOverviewNodes;
  // A new finding repeats the request at once, so that the list does not contradict the headline.
  const faults = (): string =>
    network.presentFindings.value
      .flatMap(({ key, role, severity }) => (isSmall() || role === 'cause' ? key + severity : []))
      .join();
  const hasList = (): boolean => page.pastMs === null && network.newest.value?.asOf.isTelemetryOnly !== true;
  const { answer, error } = usePoll<List>({
    wanted: () => (hasList() && selection() !== null ? JSON.stringify(selection()) + faults() : null),
    intervalMs: () => (isSmall() ? 5_000 : 15_000),
    request: () => fetchList(selection() ?? {}, page.from),
  });
  return {
    rows: computed(() => answer.value?.rows ?? []),
    caveats: computed(() => [
      ...(error.value === null ? [] : [`Not up to date: ${error.value}`]),
      ...(answer.value?.caveats ?? []),
    ]),
    isTruncated: computed(() => answer.value?.isTruncated === true),
    isStale: computed(() => error.value !== null),
  };
}

async function fetchList(selection: Selection, from: string | null): Promise<List> {
  try {
    const { asOf, services, caveats, isTruncated } = await request<ServicesResponse>(urlOf(path, from, selection));
    const readAtMs = pageTimeMs();
    const pageMsOf = (time: string): number => pageTimeOf(time, asOf, readAtMs) ?? readAtMs;
    return { rows: services.map((service) => serviceRowOf(service, pageMsOf, readAtMs)), caveats, isTruncated };
  } catch (error) {
    if (!isNotFound(error)) throw error;
    const caveat = 'This view has telemetry only, and lists no services.';
    return { rows: [], caveats: [caveat], isTruncated: false };
  }
}
