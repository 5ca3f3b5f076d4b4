/** Requests to the monitor's routes. */
import { idempotencyKeyHeader } from '@starling/contract';
import {
  type AcknowledgeResponse,
  type ChangesResponse,
  type CheckResponse,
  type ChecksResponse,
  type GraphResponse,
  type IncidentReportResponse,
  type IncidentResponse,
  type IncidentsResponse,
  monitorPaths,
  type monitorRoutes,
  type NetworkResponse,
  type NotificationTestResponse,
  type PodsResponse,
  type SchedulingResponse,
  type ServicePast,
  type SilencesResponse,
  type TrialResponse,
  type WholeIncidentsResponse,
  type WorkloadsResponse,
} from '@starling/monitor/api';
import { isNotFound, urlOf, request } from '../../api/rest.ts';

/** Resolves to null if the node refuses the route, as with telemetry only. @throws GatewayApiError */
function requestIfServed<T>(url: string): Promise<T | null> {
  return request<T>(url).catch((error: unknown) => (isNotFound(error) ? null : Promise.reject(error as Error)));
}

/** Importing the route itself would add the schemas of all routes to the first load. */
const changesPath: (typeof monitorRoutes)['listChanges']['path'] = '/v1/changes';
export const fetchChanges = (id: string, from: string | null): Promise<ChangesResponse | null> =>
  requestIfServed(urlOf(changesPath, from, { node: id, from: '366d' }));
export const fetchRecentChanges = (from: string | null, since: string): Promise<ChangesResponse | null> =>
  requestIfServed(urlOf(changesPath, from, { from: since }));
export const fetchServicePast = (subject: string, from: string | null, since: string): Promise<ServicePast> =>
  request(urlOf('/v1/services/past', from, { subject, from: since }));
export const fetchLinks = (from: string | null) => request<NetworkResponse>(urlOf(monitorPaths.network, from));
export const fetchChecks = (from: string | null): Promise<ChecksResponse | null> =>
  requestIfServed(urlOf(monitorPaths.checks, from));
export const fetchCheck = (name: string, from: string | null): Promise<CheckResponse | null> =>
  requestIfServed(urlOf(`${monitorPaths.checks}/${encodeURIComponent(name)}`, from));
export const fetchGraph = (from: string | null, node?: string): Promise<GraphResponse | null> =>
  requestIfServed(urlOf('/v1/graph', from, node === undefined ? {} : { node }));
export const fetchWorkloads = (from: string | null): Promise<WorkloadsResponse | null> =>
  requestIfServed(urlOf('/v1/workloads', from));
export const tryCheck = (url: string, from: string | null): Promise<TrialResponse> =>
  request(urlOf('/v1/check-trials', from, { url }), 'POST');
export const sendTestMessage = (from: string | null): Promise<NotificationTestResponse> =>
  request(urlOf(monitorPaths.notificationTest, from), 'POST');
export const fetchPods = (workload: string, from: string | null): Promise<PodsResponse | null> =>
  requestIfServed(urlOf('/v1/pods', from, { workload }));
export const fetchScheduling = (node: string, from: string | null): Promise<SchedulingResponse | null> =>
  requestIfServed(urlOf('/v1/scheduling', from, { node }));
export const fetchSilences = (from: string | null, query: { readonly at?: string } = {}) =>
  request<SilencesResponse>(urlOf(monitorPaths.silences, from, query));
export const addSilence = (fields: Readonly<Record<string, string>>, from: string | null) =>
  request<SilencesResponse>(urlOf(monitorPaths.silences, from, fields), 'POST');
export const acknowledge = (fields: Readonly<Record<string, string>>, from: string | null) =>
  request<AcknowledgeResponse>(urlOf('/v1/acknowledgements', from, fields), 'POST');
export const withdrawAcknowledgement = (name: string, from: string | null): Promise<AcknowledgeResponse> =>
  request(urlOf('/v1/acknowledgements/withdraw', from, { name }), 'POST');
export const cancelSilence = (id: string, from: string | null) =>
  request<SilencesResponse>(urlOf(monitorPaths.cancelSilence(encodeURIComponent(id)), from), 'POST');
export const fetchIncidents = (from: string | null, query: Readonly<Record<string, string>> = {}) =>
  request<IncidentsResponse>(urlOf('/v1/incidents', from, query));
export const fetchWholeIncidents = (from: string | null): Promise<WholeIncidentsResponse> =>
  request(urlOf('/v1/whole-incidents', from));
export const fetchIncident = (id: string, from: string | null) =>
  request<IncidentResponse>(urlOf(`/v1/incidents/${encodeURIComponent(id)}`, from));
export const fetchIncidentReport = (id: string, from: string | null): Promise<IncidentReportResponse> =>
  request(urlOf(`/v1/incidents/${encodeURIComponent(id)}/report`, from));
export const addIncidentNote = (
  id: string,
  { text, key }: { readonly text: string; readonly key: string },
  from: string | null,
): Promise<unknown> =>
  request(urlOf(`/v1/incidents/${encodeURIComponent(id)}/notes`, from, { text }), 'POST', {
    [idempotencyKeyHeader]: key,
  });
export const withdrawIncidentNote = (id: string, note: string, from: string | null): Promise<unknown> =>
  request(urlOf(`/v1/incidents/${encodeURIComponent(id)}/notes/withdraw`, from, { note }), 'POST');
