/**
 * Decides which values of the other members a node serves to Prometheus (PROTOCOL 8.26). The choice depends only on what the
 * members have published and on the time, so a counter does not fall when a balancer sends the next scrape to another node.
 * The counters of a member outlast the member, so Prometheus gets their end.
 */
import type { NodeStatus, NodeSummary } from '@starling/contract';
import { reservedName } from '@starling/gossip';
import { counterDelayMs } from '../past/copies/delayed-counters.ts';
import type { ReceivedSnapshot, SnapshotMember } from '../snapshots/received-snapshots.ts';
import type { NetworkState } from '../view/network-state.ts';

/** The delayed counters of a node that has left reach their end, and stay there for one more scrape. */
const servedAfterLeaveMs = counterDelayMs + 60_000;

export class ServedValues {
  readonly #view: NetworkState;
  readonly #nowMs: number;
  readonly #withEarlierNodesMs: number | null;

  /** Create one object for each scrape. */
  constructor(view: NetworkState) {
    this.#view = view;
    this.#nowMs = view.now().monotonicMs;
    this.#withEarlierNodesMs = view.withEarlierNodesMs();
  }

  /** Changes a fresh summary of a member, and returns the values of its sample as Prometheus gets them. */
  sampleOf(node: NodeSummary): NodeSummary['values'] {
    if (node.state !== 'alive' && 1_000 * node.ageSeconds > servedAfterLeaveMs) return {};
    const values = this.#view.withDelayedCounters(node);
    const usesSnapshot = this.#usesSnapshot(node.id);
    // The delayed counters would be lower than the totals that the snapshots have just given.
    const followsSnapshots = this.#view.publishesSnapshots(node.id) && (this.#withEarlierNodesMs ?? 0) < counterDelayMs;
    const definitions = followsSnapshots && !usesSnapshot ? this.#view.metrics([node.id]) : {};
    for (const id of Object.keys(values))
      if (!reservedName.test(id) && (usesSnapshot || definitions[id]?.type === 'counter')) values[id] = null;
    return values;
  }

  snapshotOf(member: string): ReceivedSnapshot | undefined {
    return this.#usesSnapshot(member) ? this.#view.snapshots.servedOf(member, this.#nowMs) : undefined;
  }

  /** Returns the members that this node has forgotten, and of which it still serves the last counters. */
  departed(): SnapshotMember[] {
    const snapshots = this.#withEarlierNodesMs === null ? this.#view.snapshots.servedOfDeparted(this.#nowMs) : [];
    return snapshots.flatMap(({ member }) => member() ?? []);
  }

  /** Returns true for a member that has left, and whose last counters Prometheus may still lack. */
  isEnding({ state, ageSeconds }: NodeStatus): boolean {
    return state === 'left' && 1_000 * ageSeconds <= servedAfterLeaveMs;
  }

  #usesSnapshot(member: string): boolean {
    return this.#withEarlierNodesMs === null && this.#view.publishesSnapshots(member);
  }
}
