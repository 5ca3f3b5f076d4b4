/** The past of the network: values, states and events. */
import {
  dayMs,
  type HistoryResponse,
  type HistorySeries,
  mainMetrics,
  type MetricInfo,
  type NodesResponse,
  ProblemError,
  type RouteHandlers,
  selectMetrics,
} from '@starling/contract';
import type { LoggedIncident } from '@starling/monitor/core/incidents/incident';
import { pastFindings } from '@starling/monitor/past-findings';
import { limits, type Now } from '@starling/gossip';
import type { FindingsReader, NetworkReader } from '../network-reader.js';
import type { LazyBody } from './json-body.js';
import { findId } from './route-parts.js';
import { readRange, readQueryTime } from './time-query.js';

/** The fast and the slow metrics. */
const maxSeriesOfNode = 2 * limits.maxMetrics;

/** The past of more nodes is written while it is read. */
const maxNodesReadAtOnce = 100;

interface HistoryQuery {
  readonly from?: string;
  readonly to?: string;
  readonly step?: string;
  readonly metric?: string;
}

type HistoryHandlers = Pick<RouteHandlers, 'listEvents'> & {
  readonly [Id in 'getHistory' | 'getNodeHistory']: (
    ...request: Parameters<RouteHandlers[Id]>
  ) => Promise<LazyBody<HistoryResponse>>;
};

export function historyHandlers(view: NetworkReader, findings: FindingsReader, clock: { now(): Now }): HistoryHandlers {
  return {
    getNodeHistory: ({ params: { id }, query }) => historyOf(view, query, clock.now().wallMs, findId(view, id)),
    getHistory: ({ query }) => historyOf(view, query, clock.now().wallMs),
    listEvents: async ({ query: { from = '7d', node, all } }) => {
      const fromMs = readQueryTime('from', from, { nowMs: clock.now().wallMs, maxAgeMs: 7 * dayMs });
      const only = node === undefined ? undefined : findId(view, node);
      const hasAll = all === 'true';
      const asOf = view.asOf();
      const events = await view.events(fromMs, { logged: findings.incidents(), node: only, hasAll });
      return { asOf, events, ...(hasAll && { hasAll }) };
    },
  };
}

/** @throws ProblemError */
async function historyOf(
  view: NetworkReader,
  { metric, ...times }: HistoryQuery,
  nowMs: number,
  node?: string,
): Promise<LazyBody<HistoryResponse>> {
  const nodeCount = node === undefined ? Object.values(view.counts()).reduce((sum, count) => sum + count) : 1;
  if (metric === '*' && node === undefined)
    throw new ProblemError('malformed-request', 'metric=* needs one node: use /v1/nodes/{id}/history.');
  const selected = metric === undefined ? mainMetrics : selectMetrics(metric, Object.keys(view.metrics()));
  const range = readRange(times, nodeCount * Math.min(Math.max(1, selected.length), maxSeriesOfNode), nowMs);
  // The past of one metric must be read before the answer begins, since there may be none.
  const isLazy = metric === undefined && nodeCount > maxNodesReadAtOnce;
  const selection = isLazy ? null : await view.history(range, { node, metric });
  if (metric !== undefined && selection?.length === 0)
    throw new ProblemError(
      'unknown-metric',
      `There is no history of ${metric}${node === undefined ? '' : ' for the requested node'}. History is kept for: ${mainMetrics.join(', ')}.`,
    );
  const groups = selection === null ? await view.historyByNode(range) : [selection];
  const ids = new Set<string>();
  function* series(): Generator<HistorySeries | undefined> {
    // A node takes a millisecond, so even the first chunk is too much for one turn of the event loop.
    if (isLazy) yield undefined;
    for (const group of groups)
      for (const one of group) {
        ids.add(one.metric);
        yield one;
      }
  }
  return {
    asOf: view.asOf(),
    from: new Date(range.fromMs).toISOString(),
    stepSeconds: range.stepMs / 1_000,
    series: series(),
    metrics: () => historyDefinitionsOf(view, ids),
  };
}

/** The network at a past moment. @throws ProblemError */
export async function nodesAt(
  view: NetworkReader,
  incidents: readonly LoggedIncident[],
  at: string,
  nowMs: number,
): Promise<NodesResponse> {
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

/** The definitions of these metrics in history responses: a counter becomes a gauge of its rate per second. */
function historyDefinitionsOf(view: NetworkReader, ids: ReadonlySet<string>): Record<string, MetricInfo> {
  const known = Object.entries(view.metrics()).filter(([id]) => ids.has(id));
  return Object.fromEntries(
    [...[...ids].flatMap(definitionOfCheck), ...known].map(([id, metric]) => [
      id,
      metric.type === 'gauge' ? metric : { ...metric, type: 'gauge', unit: `${metric.unit}/s` },
    ]),
  );
}

/** The results of checks are only in the long history, so no descriptor defines them. Returns nothing for another metric. */
function definitionOfCheck(id: string): [string, MetricInfo][] {
  const [, name, check] = /^(starling\.check\.(?:up|duration))\{check="([^"\\]*)"\}$/.exec(id) ?? [];
  if (name === undefined || check === undefined) return [];
  return [[id, { name, attributes: { check }, unit: name.endsWith('.up') ? '1' : 's', type: 'gauge', slow: true }]];
}
