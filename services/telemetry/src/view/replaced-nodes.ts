/**
 * Finds earlier nodes that this node has replaced, as after a reinstallation. Such a node has the same name as this
 * node, and has been silent since this node first started.
 */
import { type Absence, kubernetesClusterOf } from '@starling/contract';
import type { NodeId } from '@starling/gossip';
import type { Recap } from '../history/format/recap.js';
import type { NodeRecord } from './node-record.js';
import type { NodeTable } from './node-table.js';
import { NodeHistory } from './past/node-history.js';

/** Kubernetes' reasons for a pod's absence which mean that this pod will never return. */
const removalReasons: ReadonlySet<Absence['reason'] | undefined> = new Set(['scaled-down', 'updated', 'deleted']);

/**
 * A replaced node is kept for this many publishing intervals after it stopped, so that its successor can take over its
 * history.
 */
const takeoverIntervals = 3;

export class ReplacedNodes {
  readonly #table: NodeTable;
  /**
   * When this node started for the first time, on the monotonic clock. This node can have replaced another node of the
   * same name only if that node was silent from this time on.
   */
  readonly #startedAtMs: number;

  constructor(table: NodeTable) {
    this.#table = table;
    const { monotonicMs, wallMs } = table.options.clock.now();
    this.#startedAtMs = monotonicMs - Math.max(0, wallMs - (table.options.firstStartedAtMs ?? wallMs));
  }

  /**
   * Returns the absent nodes that will not return, because this node replaces them or Kubernetes removed them on
   * purpose.
   */
  obsolete(absenceOf: (node: NodeRecord) => Absence | null): NodeId[] {
    const { clock, sampleIntervalMs } = this.#table.options;
    const untilMs = clock.now().monotonicMs - takeoverIntervals * sampleIntervalMs();
    const replaced = new Set(this.#list().filter(({ stateSinceMs }) => stateSinceMs <= untilMs));
    const isObsolete = (node: NodeRecord): boolean => {
      if (node.state === 'failed') return replaced.has(node) || removalReasons.has(absenceOf(node)?.reason);
      // When Kubernetes deletes or updates a pod, forget the pod's Starling node only after a new node has replaced it.
      // If the new pod never starts, the old node must still be reported as missing.
      return (
        node.state === 'left' && !node.isRetired && (replaced.has(node) || absenceOf(node)?.reason === 'scaled-down')
      );
    };
    return [...this.#table.nodes.values()].filter(isObsolete).map(({ id }) => id);
  }

  /**
   * Returns the history of the earlier node that this node has replaced. If there are several such nodes, the most
   * recently active node with a history is used. Returns null if none has a history.
   */
  past(): { readonly nodeId: NodeId; readonly recap: Recap } | null {
    const now = this.#table.options.clock.now();
    for (const node of this.#list().sort((a, b) => b.createdAtMs - a.createdAtMs)) {
      const recap = new NodeHistory(node, this.#table.metrics).recap(now);
      if (recap !== null) return { nodeId: node.id, recap };
    }
    return null;
  }

  #list(): NodeRecord[] {
    const { self, name } = this.#table.options;
    const { name: ownName = name, labels = {} } = this.#table.nodes.get(self) ?? {};
    // A machine of another Kubernetes cluster is no predecessor. A predecessor may be older than the name of its cluster.
    const isSameMachine = (node: NodeRecord): boolean =>
      node.name === ownName && [null, kubernetesClusterOf(labels)].includes(kubernetesClusterOf(node.labels));
    return [...this.#table.nodes.values()].filter(
      (node) =>
        isSameMachine(node) && node.id !== self && node.state !== 'alive' && node.createdAtMs < this.#startedAtMs,
    );
  }
}
