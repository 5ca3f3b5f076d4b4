/** The incidents of the node whose view is shown. */
import { apiRoutes, compileValidator, type IncidentResponse, type IncidentsResponse } from '@starling/contract';
import { fetchIncident, fetchIncidents, GatewayApiError } from '../api/rest.js';
import { pageTimeOf } from '../domain/timeline.js';
import { pageTimeMs } from './clock.js';
import { useNetwork } from './network.js';
import { usePage } from './page.js';
import { type Poll, usePoll } from './poll.js';

/** An answer with a function that converts its times to the page clock. */
export type Dated<Answer> = Answer & { readonly pageMsOf: (time: string) => number };

/** A list makes the node read the history of every node, so the list is requested less often than one incident. */
const listIntervalMs = 60_000;
const incidentIntervalMs = 10_000;

const isList = compileValidator(apiRoutes.listIncidents.response);
const isIncident = compileValidator(apiRoutes.getIncident.response);

export function useIncidentList(): Poll<Dated<IncidentsResponse>> {
  const network = useNetwork();
  const page = usePage();
  return usePoll({
    // A finding that begins or ends changes the list.
    wanted: () => String(Math.min(network.presentFindings.value.length, 20)),
    intervalMs: () => listIntervalMs,
    request: async () => dated(await fetchIncidents(page.from), isList),
  });
}

export function useIncident(id: string): Poll<Dated<IncidentResponse>> {
  const page = usePage();
  return usePoll({
    wanted: () => id,
    intervalMs: () => incidentIntervalMs,
    request: async () => dated(await fetchIncident(id, page.from), isIncident),
  });
}

/** @throws GatewayApiError */
function dated<Answer extends Pick<IncidentsResponse, 'asOf'>>(
  answer: Answer,
  isValid: (answer: unknown) => boolean,
): Dated<Answer> {
  if (!isValid(answer)) throw new GatewayApiError('The answer of the node has an unknown format. Reload the page.');
  const readAtMs = pageTimeMs();
  return { ...answer, pageMsOf: (time) => pageTimeOf(time, answer.asOf, readAtMs) ?? readAtMs };
}
