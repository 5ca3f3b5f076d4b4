/**
 * The snapshots of all members, as this node has received them (PROTOCOL 8.26).
 *
 * A snapshot stays compressed until somebody serves, stores or judges it. It is kept for as long as it is valid, also after
 * its member is forgotten, so the last counts of a replica outlast the replica. The times of a snapshot follow from the age
 * of its bundle. So all nodes begin and cease to serve a snapshot at the same moments, whatever their clocks say.
 */
import type { NodeStatus } from '@starling/contract';
import {
  currentTopics,
  decodeSnapshotMetrics,
  type EngineEvent,
  type NodeId,
  type SnapshotHeader,
  type SnapshotMetric,
  snapshotOfTopics,
  snapshotTopics,
  type StoredBundle,
  topicChangesKind,
  topicsKind,
  type TopicValue,
} from '@starling/gossip';
import { zlibCompression } from '@starling/network';

export type SnapshotMember = Pick<NodeStatus, 'id' | 'name' | 'labels' | 'pod'>;

export interface ReceivedSnapshot extends Pick<SnapshotHeader, 'isLast' | 'omitted' | 'unread'> {
  readonly origin: NodeId;
  readonly incarnation: number;
  /** When the origin read its metrics, on this node's monotonic clock. */
  readonly readAtMs: number;
  /** After this time of the monotonic clock, a newer snapshot may exist. */
  readonly validUntilMs: number;
  /** Returns null while the descriptor of the origin has not arrived. */
  readonly member: () => SnapshotMember | null;
  /** Decodes the snapshot at each call. An invalid snapshot has no metrics. */
  readonly metrics: () => readonly SnapshotMetric[];
}

export interface SnapshotSources {
  /** Returns the current bundles of a member, newest first. */
  readonly bundlesOf: (id: NodeId) => readonly StoredBundle[];
  /** Returns null for a member that is unknown, or whose descriptor has not arrived. */
  readonly memberOf: (id: NodeId) => SnapshotMember | null;
}

interface Entry {
  readonly newest: ReceivedSnapshot;
  /** Served until the newest snapshot has reached every node. */
  readonly previous: ReceivedSnapshot | undefined;
  /** The `readAtMs` of the newest snapshot on the origin's clock, which tells a repetition from a new snapshot. */
  readonly stamp: number;
  /** The version of the newest snapshot's first topic. */
  readonly version: number;
}

/** The time in which a member reads its metrics, and the snapshot reaches every node. */
const arrivalMs = 2_000;

export class ReceivedSnapshots {
  readonly #sources: SnapshotSources;
  readonly #entries = new Map<NodeId, Entry>();
  /** The forgotten members that still have an entry. */
  readonly #departed = new Map<NodeId, SnapshotMember | null>();
  readonly #listeners: ((snapshot: ReceivedSnapshot) => void)[] = [];

  constructor(sources: SnapshotSources) {
    this.#sources = sources;
  }

  /** Call this method for a member that is about to be forgotten. */
  beforeForgetting({ origin, isRevoked }: Extract<EngineEvent, { type: 'member-forgotten' }>, nowMs: number): void {
    if (this.#entries.has(origin)) this.#departed.set(origin, this.#memberOf(origin));
    for (const id of this.#departed.keys()) {
      if (this.newestOf(id, nowMs) !== undefined && !(id === origin && isRevoked)) continue;
      this.#departed.delete(id);
      this.#entries.delete(id);
    }
  }

  onMerged({ origin, kinds, path }: Extract<EngineEvent, { type: 'bundle-merged' }>): void {
    // The age of a restored bundle is only an estimate.
    if (path === 'restored' || !(kinds.includes(topicsKind) || kinds.includes(topicChangesKind))) return;
    const [whole, changes] = [topicsKind, topicChangesKind].map((kind) =>
      this.#sources.bundlesOf(origin).find(({ currentKinds }) => currentKinds.includes(kind)),
    );
    const topics = currentTopics(
      whole?.bundle.payload(topicsKind) ?? undefined,
      changes?.bundle.payload(topicChangesKind) ?? undefined,
    );
    const snapshot = topics && snapshotOfTopics(topics);
    const newer = changes ?? whole;
    const known = this.#entries.get(origin);
    if (snapshot === null || newer === undefined) return;
    const { readAtMs: stamp, validMs, isLast, omitted, unread, body } = snapshot;
    const { incarnation, timeMs } = newer.bundle;
    const version = versionOfSnapshot(topics ?? []);
    if (known !== undefined && !isNews(known, { incarnation, version, stamp, isLast })) return;
    const readAtMs = newer.createdAtMs - Math.max(0, timeMs - stamp);
    const newest: ReceivedSnapshot = {
      origin,
      incarnation,
      readAtMs,
      validUntilMs: readAtMs + validMs,
      isLast,
      omitted,
      unread,
      member: () => this.#memberOf(origin),
      metrics: () => decodeSnapshotMetrics(body, zlibCompression) ?? [],
    };
    this.#departed.delete(origin);
    this.#entries.set(origin, { newest, previous: known?.newest, stamp, version });
    for (const listener of this.#listeners) listener(newest);
  }

  onSnapshot(listener: (snapshot: ReceivedSnapshot) => void): void {
    this.#listeners.push(listener);
  }

  /** Returns undefined if the member has no valid snapshot. */
  newestOf(id: NodeId, nowMs: number): ReceivedSnapshot | undefined {
    const newest = this.#entries.get(id)?.newest;
    return newest !== undefined && nowMs < newest.validUntilMs ? newest : undefined;
  }

  /** Returns the snapshot that every node serves at this moment, or undefined if this node may lack that snapshot. */
  servedOf(id: NodeId, nowMs: number): ReceivedSnapshot | undefined {
    const { newest, previous } = this.#entries.get(id) ?? {};
    const served = newest !== undefined && nowMs >= newest.readAtMs + arrivalMs ? newest : previous;
    return served !== undefined && nowMs < served.validUntilMs ? served : undefined;
  }

  /** Returns the served snapshots of the members that this node has forgotten. */
  servedOfDeparted(nowMs: number): ReceivedSnapshot[] {
    return [...this.#departed.keys()].flatMap((id) => this.servedOf(id, nowMs) ?? []);
  }

  #memberOf(id: NodeId): SnapshotMember | null {
    return this.#sources.memberOf(id) ?? this.#departed.get(id) ?? null;
  }
}

function versionOfSnapshot(topics: readonly TopicValue[]): number {
  return topics.find(({ topic }) => topic === snapshotTopics[0])?.version ?? 0;
}

/** Two whole records with a second list can have the same base, so a node that has missed one may see an older snapshot. */
function isNews(
  known: Entry,
  seen: Pick<Entry, 'stamp' | 'version'> & Pick<ReceivedSnapshot, 'incarnation' | 'isLast'>,
): boolean {
  if (seen.incarnation === known.newest.incarnation && seen.version < known.version) return false;
  return seen.stamp !== known.stamp || seen.isLast !== known.newest.isLast;
}
