/** The routes that every node serves with code of the monitor. A node with telemetry only loads this file on demand. */
import { dayMs, ProblemError } from '@starling/contract';
import type { Now } from '@starling/gossip';
import type { MonitorNodesResponse, MonitorRouteHandlers } from '@starling/monitor/api';
import type { LoggedIncident } from '../core/incidents/incident.ts';
import { networkEvents } from '../network-incidents.ts';
import { pastFindings } from '../past-findings.ts';
import { recordKinds } from '../record-kind-list.ts';
import { findId, historyDefinitionsOf, type NetworkReader, readQueryTime } from '@starling/telemetry/view';
import type { PlugInHandlers } from '@starling/telemetry/feature';

/** @param logged returns the incident log of this node */
export function commonHandlers(
  view: NetworkReader,
  logged: () => readonly LoggedIncident[],
  clock: { now(): Now },
): Omit<PlugInHandlers, 'nodesAt'> & { readonly nodesAt: (at: string) => Promise<MonitorNodesResponse> } {
  return {
    nodesAt: (at) => nodesAt(view, logged(), at, clock.now().wallMs),
    listEvents: async ({ query: { from = '7d', node, all } }) => {
      const fromMs = readQueryTime('from', from, { nowMs: clock.now().wallMs, maxAgeMs: 7 * dayMs });
      const only = node === undefined ? undefined : findId(view, node);
      const hasAll = all === 'true';
      const asOf = view.asOf();
      const events = await networkEvents(view, fromMs, { logged: logged(), node: only, hasAll });
      return { asOf, events, ...(hasAll && { hasAll }) };
    },
    getDecodedRecord: ({ params }) => decodedRecord(view, findId(view, params.id), params.kind),
  };
}

/** The network at a past moment. @throws ProblemError */
async function nodesAt(
  view: NetworkReader,
  incidents: readonly LoggedIncident[],
  at: string,
  nowMs: number,
): Promise<MonitorNodesResponse> {
  const atMs = readQueryTime('at', at, { nowMs, maxAgeMs: dayMs });
  const nodes = await view.nodesAt(atMs);
  const counts = { alive: 0, suspect: 0, failed: 0, left: 0 };
  const ids = new Set<string>();
  for (const { state, values } of nodes) {
    counts[state] += 1;
    for (const id of Object.keys(values)) ids.add(id);
  }
  const { node, name, isTelemetryOnly } = view.asOf();
  const asOf = { node, name, time: new Date(atMs).toISOString(), ...(isTelemetryOnly && { isTelemetryOnly }) };
  return {
    asOf,
    counts,
    // Agreement is not recorded for past times.
    agreement: { agreeing: 0, total: 0, views: 0 },
    metrics: historyDefinitionsOf(view, ids),
    nodes,
    findings: pastFindings({ asOf, nodes }, incidents),
  };
}

/** @throws ProblemError */
function decodedRecord(
  view: NetworkReader,
  id: string,
  kindName: string,
): ReturnType<MonitorRouteHandlers['getDecodedRecord']> {
  const kind = recordKinds.find(({ name }) => name === kindName);
  if (kind === undefined)
    throw new ProblemError('unknown-kind', `The kinds are: ${recordKinds.map(({ name }) => name).join(', ')}.`);
  const value = view.record(kind, id);
  const answer = { asOf: view.asOf(), id, kind: kind.name };
  if (value !== undefined) return { ...answer, state: 'readable', value: kind.toJson?.(value) ?? value };
  // The view of a node with telemetry only does not mark an unreadable record of the monitor.
  const isUnreadable = view.node(id)?.unreadable?.includes(kind.name) === true || view.hasRecord(kind.number, id);
  return { ...answer, state: isUnreadable ? 'unreadable' : 'absent', value: null };
}
