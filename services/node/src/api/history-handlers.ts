/** The past values of the network. */
import {
  type HistoryResponse,
  type HistorySeries,
  isProgram,
  mainMetrics,
  ProblemError,
  type RouteHandlers,
  selectMetrics,
} from '@starling/contract';
import { limits, type Now } from '@starling/gossip';
import { findId, historyDefinitionsOf, type NetworkReader } from '@starling/telemetry/view';
import type { LazyBody } from './json-body.ts';
import { readRange } from './time-query.ts';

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

type HistoryHandlers = {
  readonly [Id in 'getHistory' | 'getNodeHistory']: (
    ...request: Parameters<RouteHandlers[Id]>
  ) => Promise<LazyBody<HistoryResponse>>;
};

export function historyHandlers(view: NetworkReader, clock: { now(): Now }): HistoryHandlers {
  return {
    getNodeHistory: ({ params, query }) => {
      const id = findId(view, params.id);
      // A program has none of the main metrics, so its history has all its own metrics by default.
      const hasOwnMetrics = isProgram(view.node(id) ?? {}) && Object.keys(view.metrics([id])).length > 0;
      return historyOf(view, hasOwnMetrics ? { ...query, metric: query.metric ?? '*' } : query, clock.now().wallMs, id);
    },
    getHistory: ({ query }) => historyOf(view, query, clock.now().wallMs),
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
      `There is no history of ${metric}${node === undefined ? '' : ' for the requested node'}. A new series needs about a minute. Every machine has: ${mainMetrics.join(', ')}.`,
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
