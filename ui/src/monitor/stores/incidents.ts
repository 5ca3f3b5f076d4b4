/** The incidents of the node whose view is shown. */
import { compileValidator } from '@starling/contract';
import { type IncidentsResponse, listWholeIncidents, type WholeIncidentsResponse } from '@starling/monitor/api';
import { GatewayApiError } from '../../api/rest.ts';
import { fetchWholeIncidents } from '../api/rest.ts';
import { pageTimeOf } from '../../domain/timeline.ts';
import { pageTimeMs } from '../../stores/clock.ts';
import { useMonitorNetwork } from './network.ts';
import { usePage } from '../../stores/page.ts';
import { type Poll, usePoll } from '../../stores/poll.ts';

/** An answer with a function that converts its times to the page clock. */
export type Dated<Answer> = Answer & { readonly pageMsOf: (time: string) => number };

/** A list makes the node read the history of every node, so the list is requested less often than one incident. */
const listIntervalMs = 60_000;

const isList = compileValidator(listWholeIncidents.response);

export function useIncidentList(intervalMs = listIntervalMs): Poll<Dated<WholeIncidentsResponse>> {
  const network = useMonitorNetwork();
  const page = usePage();
  return usePoll({
    // A finding that begins or ends changes the list.
    wanted: () => String(Math.min(network.presentFindings.value.length, 20)),
    intervalMs: () => intervalMs,
    request: async () => dated(await fetchWholeIncidents(page.from), isList),
  });
}

/** @throws GatewayApiError */
export function dated<Answer extends Pick<IncidentsResponse, 'asOf'>>(
  answer: Answer,
  isValid: (answer: unknown) => boolean,
): Dated<Answer> {
  if (!isValid(answer)) throw new GatewayApiError('The answer of the node has an unknown format. Reload the page.');
  const readAtMs = pageTimeMs();
  return { ...answer, pageMsOf: (time) => pageTimeOf(time, answer.asOf, readAtMs) ?? readAtMs };
}
