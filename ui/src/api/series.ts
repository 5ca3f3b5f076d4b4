/** Requests for the series that the machines keep. Each request makes the shown node ask other machines. */
import {
  earlyAnswerHeader,
  ignoredParameterOf,
  type SeriesListResponse,
  type SeriesResponse,
} from '@starling/contract';
import { GatewayApiError, isNotFound, request, urlOf } from './rest.ts';

type Fields = Readonly<Record<string, string>>;

export function awaitsMachines({ machines }: SeriesResponse | SeriesListResponse): boolean {
  return machines.unanswered.some(({ reason }) => reason === 'pending');
}

/**
 * Resolves to null if the node runs with telemetry only. An empty field is left out.
 * @param onEarly gets the answers of the quick machines, if other machines are still awaited
 */
async function ask<Answer extends SeriesResponse | SeriesListResponse>(
  path: string,
  from: string | null,
  fields: Fields,
  onEarly?: (answer: Answer) => void,
): Promise<Answer | null> {
  const url = urlOf(path, from, Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== '')));
  if (onEarly === undefined) return send(url, {});
  const early = await send<Answer>(url, { [earlyAnswerHeader]: 'true' });
  if (early === null || !awaitsMachines(early)) return early;
  onEarly(early);
  return send(url, {});
}

function send<Answer>(url: string, headers: Fields): Promise<Answer | null> {
  return request<Answer>(url, 'GET', headers).catch((error: unknown) => {
    // An unknown machine is also answered with 404.
    const isOfMachine = (error as GatewayApiError).problemType === 'urn:starling:problem:unknown-node';
    return isNotFound(error) && !isOfMachine ? null : Promise.reject(error as Error);
  });
}

/** Rejects if a node of an earlier release has answered with a rate in place of a quantile or a share. */
export async function fetchSeries(
  from: string | null,
  fields: Fields,
  onEarly?: (answer: SeriesResponse) => void,
): Promise<SeriesResponse | null> {
  const checked = (answer: SeriesResponse): SeriesResponse => {
    const query = { quantile: fields['quantile'] || undefined, share: fields['share'] || undefined };
    const reason = ignoredParameterOf(query, answer);
    if (reason !== undefined) throw new GatewayApiError(reason);
    return answer;
  };
  const answer = await ask<SeriesResponse>(
    '/v1/series/values',
    from,
    fields,
    onEarly && ((early) => onEarly(checked(early))),
  );
  return answer && checked(answer);
}

export const fetchSeriesList = (
  from: string | null,
  fields: { search: string; filter: string },
  onEarly?: (answer: SeriesListResponse) => void,
): Promise<SeriesListResponse | null> => ask('/v1/series', from, fields, onEarly);
