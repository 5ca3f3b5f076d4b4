/** The answers about the past and about single records. A plug-in adds its kinds of records, events and findings to them. */
import { dayMs, type NodesResponse, ProblemError, type RouteHandlers } from '@starling/contract';
import type { Now } from '@starling/gossip';
import type { PlugInHandlers } from '../feature/plug-in.ts';
import { readQueryTime } from '../past/query/query-time.ts';
import type { RecordKind } from '../records/record-kind.ts';
import type { NetworkReader } from './network-reader.ts';
import { findId, historyDefinitionsOf } from './route-parts.ts';

export function viewHandlers(
  view: NetworkReader,
  clock: { now(): Now },
  kinds: readonly RecordKind<unknown>[],
  readEvents: NetworkReader['events'] = (fromMs, selection) => view.events(fromMs, selection),
): PlugInHandlers {
  return {
    nodesAt: (at) => nodesAt(view, at, clock.now().wallMs),
    listEvents: async ({ query: { from = '7d', node, all } }) => {
      const fromMs = readQueryTime('from', from, { nowMs: clock.now().wallMs, maxAgeMs: 7 * dayMs });
      const only = node === undefined ? undefined : findId(view, node);
      const hasAll = all === 'true';
      const asOf = view.asOf();
      const events = await readEvents(fromMs, { node: only, hasAll });
      return { asOf, events, ...(hasAll && { hasAll }) };
    },
    getDecodedRecord: ({ params }) => decodedRecord(view, kinds, findId(view, params.id), params.kind),
  };
}

/** The network at a past moment. @throws ProblemError */
async function nodesAt(view: NetworkReader, at: string, nowMs: number): Promise<NodesResponse> {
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
  };
}

/** @throws ProblemError */
function decodedRecord(
  view: NetworkReader,
  kinds: readonly RecordKind<unknown>[],
  id: string,
  kindName: string,
): ReturnType<RouteHandlers['getDecodedRecord']> {
  const kind = kinds.find(({ name }) => name === kindName);
  if (kind === undefined)
    throw new ProblemError('unknown-kind', `The kinds are: ${kinds.map(({ name }) => name).join(', ')}.`);
  const value = view.record(kind, id);
  const answer = { asOf: view.asOf(), id, kind: kind.name };
  if (value !== undefined) return { ...answer, state: 'readable', value: kind.toJson?.(value) ?? value };
  // The view of a node with telemetry only does not mark an unreadable record of a plug-in.
  const isUnreadable = view.node(id)?.unreadable?.includes(kind.name) === true || view.hasRecord(kind.number, id);
  return { ...answer, state: isUnreadable ? 'unreadable' : 'absent', value: null };
}
