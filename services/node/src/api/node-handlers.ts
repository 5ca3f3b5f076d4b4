/** The present state of the network. */
import { findNodes, type NodesResponse, type NodeSummary, ProblemError, type RouteHandlers } from '@starling/contract';
import type { NodeId, Now } from '@starling/gossip';
import type { FindingsReader } from '@starling/telemetry/feature';
import { findId, type NetworkReader, throwUnknownNode } from '@starling/telemetry/view';
import type { LazyBody } from './json-body.ts';

export interface NodeHandlerOptions {
  readonly view: NetworkReader;
  /** Absent if nothing looks for faults. */
  readonly findings?: FindingsReader | undefined;
  /** Tells every node to forget these absent nodes. */
  readonly dismiss: (ids: readonly NodeId[], areRunning: boolean) => void;
  /** Somebody looks at this node. */
  readonly onViewed: (id: NodeId) => void;
  readonly cluster: string;
  readonly version: string;
  readonly clock: { now(): Now };
  /** The monotonic time at which the API began to listen. The handlers are created only for the first request. */
  readonly startedAtMs?: number;
}

type ListNodes = (
  ...request: Parameters<RouteHandlers['listNodes']>
) => LazyBody<NodesResponse> | Promise<NodesResponse>;

export function nodeHandlers(
  options: NodeHandlerOptions,
  nodesAt: (at: string) => Promise<NodesResponse>,
): Partial<Omit<RouteHandlers, 'listNodes'>> & { listNodes: ListNodes } {
  const { view, findings, dismiss, onViewed, cluster, version, clock } = options;
  const startedAtMs = options.startedAtMs ?? clock.now().monotonicMs;
  return {
    getSelf: () => ({
      asOf: view.asOf(),
      cluster,
      version,
      uptimeSeconds: (clock.now().monotonicMs - startedAtMs) / 1_000,
      sampleIntervalSeconds: view.sampleIntervalSeconds(),
      counts: view.counts(),
      agreement: view.agreement(),
      metrics: view.metrics([view.self().id]),
      node: view.self(),
      refused: view.refused(),
    }),
    listNodes: ({ query: { at } }) => (at === undefined ? presentNodes(view, findings) : nodesAt(at)),
    getNode: ({ params }) => {
      const id = findId(view, params.id);
      onViewed(id);
      return { asOf: view.asOf(), metrics: view.metrics([id]), node: view.detail(id) ?? throwUnknownNode(id) };
    },
    getNodeRecord: ({ params }) => {
      const id = findId(view, params.id);
      return { asOf: view.asOf(), id, cluster, ...(view.proof(id) ?? throwUnknownNode(id)) };
    },
    getMetric: ({ params: { id } }) => {
      const found = view.metric(id);
      if (found === null)
        throw new ProblemError('unknown-metric', `No node reports ${id}. GET /v1/nodes lists the ids in "metrics".`);
      return { asOf: view.asOf(), id, ...found };
    },
    forgetNode: ({ params, query }) => {
      const takesRunning = query.running === 'true';
      // A node without peers considers nobody failed.
      const isAlone = view.peers().length === 0;
      // An alive node may have replaced an absent one, and have its name.
      const absent = findNodes(
        view.statuses().filter(({ state }) => takesRunning || (state !== 'alive' && (state !== 'suspect' || isAlone))),
        params.id,
      );
      if (absent.length === 0) {
        const { name, state } = view.node(findId(view, params.id)) ?? throwUnknownNode(params.id);
        throw new ProblemError(
          'not-failed',
          `${name} has not failed: its state is ${state}. Only a node that is missing or has shut down can be forgotten.`,
        );
      }
      const forgotten = absent.map(({ id }) => id);
      dismiss(forgotten, takesRunning);
      return { asOf: view.asOf(), forgotten };
    },
    listPeers: () => ({ asOf: view.asOf(), peers: view.peers() }),
  };
}

/** The view may change while the nodes are written, so what describes them follows them. */
function presentNodes(view: NetworkReader, findings: FindingsReader | undefined): LazyBody<NodesResponse> {
  const counts = { alive: 0, suspect: 0, failed: 0, left: 0 };
  const metricsBefore = view.metrics();
  function* nodes(): Generator<NodeSummary> {
    for (const node of view.eachNode()) {
      counts[node.state] += 1;
      yield node;
    }
  }
  return {
    asOf: view.asOf(),
    agreement: view.agreement(),
    // An empty list would say that all is well. Without the list, a client derives the absences from the nodes.
    ...(findings && { findings: findings.recent() }),
    nodes: nodes(),
    counts: () => counts,
    keys: () => view.ownKeys(),
    metrics: () => ({ ...metricsBefore, ...view.metrics() }),
  };
}
