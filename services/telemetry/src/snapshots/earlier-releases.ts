/**
 * Tracks the members of releases without snapshots. Such a node serves users' counters 75 s late, and a balancer would mix
 * its totals with the newer totals of a snapshot. So all nodes serve samples while such a node is present (PROTOCOL 8.26).
 */
import {
  decodeCapabilities,
  type EngineEvent,
  isProgram,
  kinds,
  type NodeId,
  snapshotsCapability,
} from '@starling/gossip';
import type { NodeTable } from '../view/node-table.ts';

export class EarlierReleases {
  readonly #table: Pick<NodeTable, 'nodes'>;
  readonly #members = new Set<NodeId>();
  /** The members that are nodes, and are alive or suspect. */
  readonly #presentNodes = new Set<NodeId>();
  #presentSinceMs = 0;

  constructor(table: Pick<NodeTable, 'nodes'>) {
    this.#table = table;
  }

  /** Call this method for every event, after the table has applied the event. */
  onEvent(event: EngineEvent, nowMs: number): void {
    if (event.type === 'bundle-merged' && event.kinds.includes(kinds.capabilities)) {
      const record = event.bundle.records.find(({ kind }) => kind === kinds.capabilities);
      if (record && decodeCapabilities(record.payload)?.names.includes(snapshotsCapability))
        this.#members.delete(event.origin);
      else this.#members.add(event.origin);
    }
    if (event.type === 'member-forgotten') this.#members.delete(event.origin);
    if (event.type === 'bundle-merged' || event.type === 'member-changed' || event.type === 'member-forgotten')
      this.#review(event.origin, nowMs);
  }

  has(member: NodeId): boolean {
    return this.#members.has(member);
  }

  /** The present nodes that keep all nodes from serving snapshots. A program serves no page, and is never among them. */
  get presentNodes(): NodeId[] {
    return [...this.#presentNodes];
  }

  /** Returns null while no node of such a release is present. */
  presentForMs(nowMs: number): number | null {
    return this.#presentNodes.size === 0 ? null : nowMs - this.#presentSinceMs;
  }

  #review(id: NodeId, nowMs: number): void {
    const node = this.#members.has(id) ? this.#table.nodes.get(id) : undefined;
    const isNode = Boolean(node?.metrics.description) && node !== undefined && !isProgram(node);
    if (this.#presentNodes.size === 0) this.#presentSinceMs = nowMs;
    if (isNode && (node.state === 'alive' || node.state === 'suspect')) this.#presentNodes.add(id);
    else this.#presentNodes.delete(id);
  }
}
