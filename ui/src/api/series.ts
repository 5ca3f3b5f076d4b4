/** Requests for the series that the machines keep. Each request makes the shown node ask other machines. */
import type { SeriesListResponse, SeriesResponse } from '@starling/contract';
import { type GatewayApiError, isNotFound, request, urlOf } from './rest.js';

/** Resolves to null if the node runs with telemetry only. An empty field is left out. */
function ask<Answer>(path: string, from: string | null, fields: Record<string, string>): Promise<Answer | null> {
  const given = Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== ''));
  return request<Answer>(urlOf(path, from, given)).catch((error: unknown) => {
    // An unknown machine is also answered with 404.
    const isOfMachine = (error as GatewayApiError).problemType === 'urn:starling:problem:unknown-node';
    return isNotFound(error) && !isOfMachine ? null : Promise.reject(error as Error);
  });
}

export const fetchSeries = (from: string | null, fields: Record<string, string>): Promise<SeriesResponse | null> =>
  ask('/v1/series/values', from, fields);

export const fetchSeriesList = (
  from: string | null,
  search: string,
  filter: string,
): Promise<SeriesListResponse | null> => ask('/v1/series', from, { search, filter });
