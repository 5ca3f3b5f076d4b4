/** The nodes that this node knows, their timeline, and the listeners for their changes. */
import type { Absence } from '@starling/contract';
import { limits, type NodeId, type Now, type StoredBundle } from '@starling/gossip';
import type { ChangeListener, NodeChange } from './network-reader.ts';
import { EventTimeline } from './event-timeline.ts';
import type { MetricRegistry } from './metric-registry.ts';
import { NodeRecord } from './node-record.ts';
import { NodeSources } from './node-sources.ts';
import type { NetworkStateOptions } from './view-options.ts';

/**
 * The label with a node's pod uid, which the Helm chart sets. The pod's name would not do, since its successor may have
 * the same name.
 */
export const podUidLabel = 'k8s.pod.uid';

export class NodeTable {
  readonly options: NetworkStateOptions;
  readonly nodes = new Map<NodeId, NodeRecord>();
  readonly sources: NodeSources;
  readonly metrics: MetricRegistry;
  readonly timeline = new EventTimeline(
    (id) => this.nameOf(id),
    (event) => this.notify((listener) => listener.onTimelineEvent?.(event)),
  );
  readonly #listeners = new Set<Partial<ChangeListener>>();
  /** The bundles of each absent node, because the engine drops the bundles before it reports that node as forgotten. */
  readonly #lastBundles = new Map<NodeId, readonly StoredBundle[]>();

  constructor(options: NetworkStateOptions) {
    this.options = options;
    this.sources = new NodeSources((id) => {
      const bundles = options.bundlesOf(id);
      return bundles.length > 0 ? bundles : (this.#lastBundles.get(id) ?? bundles);
    }, options.kinds);
    this.metrics = this.sources.metrics;
  }

  /** Creates the state object for a node, without adding it to the table of known nodes. */
  create(id: NodeId, now: Now): NodeRecord {
    return new NodeRecord(id, now.monotonicMs, this.sources);
  }

  /**
   * Returns a node's state, adding the node if it is new. Returns undefined if the table is full, which the gossip
   * engine's own limit should prevent.
   */
  getOrCreate(id: NodeId, now: Now): NodeRecord | undefined {
    const known = this.nodes.get(id);
    if (known !== undefined || this.nodes.size >= limits.maxOrigins) return known;
    const node = this.create(id, now);
    this.nodes.set(id, node);
    return node;
  }

  delete(node: NodeRecord): void {
    node.metrics.release();
    this.sources.records.forget(node.id);
    this.nodes.delete(node.id);
    this.#lastBundles.delete(node.id);
  }

  /**
   * Returns the reason that Kubernetes gives for a node's absence, such as an eviction. Always returns null for a live
   * node.
   */
  absenceOf(node: NodeRecord): Absence | null {
    const podUid = node.state === 'alive' ? undefined : node.labels[podUidLabel];
    const known = podUid === undefined ? null : (this.options.absenceOf?.(podUid) ?? null);
    return known && { reason: known.reason, since: new Date(known.sinceMs).toISOString() };
  }

  nameOf(id: NodeId): string | null {
    return this.nodes.get(id)?.name ?? null;
  }

  subscribe(listener: Partial<ChangeListener>): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  notify(call: (listener: Partial<ChangeListener>) => void): void {
    for (const listener of this.#listeners) call(listener);
  }

  notifyChanged(id: NodeId, change: NodeChange = 'state'): void {
    const node = this.nodes.get(id);
    if (node !== undefined) node.cachedStatus = null;
    if (node === undefined || node.state === 'alive') this.#lastBundles.delete(id);
    else this.#lastBundles.set(id, node.bundles());
    this.notify((listener) => listener.onNodeChanged?.(id, change));
  }
}
