/** What the driver and the application can ask of the engine. */
import type { EngineStatistics } from './engine-statistics.ts';
import type { NodeId } from './format/bytes.ts';
import type { Input, Now, RememberedPeer } from './input.ts';
import type { Output } from './output.ts';
import type { Capability } from './state/capabilities.ts';
import type { StoredBundle } from './state/stored-bundle.ts';
import type { EngineTimer } from './state/timers.ts';

export interface Wakeup {
  /** On the monotonic clock. */
  readonly atMs: number;
  readonly timer: EngineTimer;
}

/** The events and values of this program for which no other member has given a receipt (PROTOCOL 7.21). */
export interface Unconfirmed {
  readonly events: number;
  readonly hasValues: boolean;
  /** Whether this member had no peer when it published some of these events or values. */
  readonly wasAlone: boolean;
  /** The total of the events that have left this member's log without a receipt. They are not among `events`. */
  readonly expiredEvents: number;
}

export interface Engine {
  /** Handles one input and returns its outputs in order. Never throws, whatever bytes a peer sends. */
  step(input: Input, now: Now): Output[];
  /**
   * When to call `step` with `wake-up`; null when no timer is started. Periodic work may wait for `toleranceMs` longer, so that
   * it can be done together with something else.
   */
  nextWakeup(toleranceMs?: number): Wakeup | null;
  /** Between two samples of a node, unless it is watched or idle (PROTOCOL 8.1). */
  sampleIntervalMs(): number;
  /** Whether this node is watched, or publishes as often as if it were. */
  isWatched(): boolean;
  /** Whether the live records that other members submit now will reach this node (PROTOCOL 8.17). */
  getsLiveRecords(): boolean;
  /** Whether this node is idle (PROTOCOL 8.15), or rests in a large network (PROTOCOL 8.20). */
  isIdle(): boolean;
  /** The time until the next measurement. Not every measurement is published. */
  measurementIntervalMs(): number;
  /** The pace at which Prometheus scrapes the network (PROTOCOL 8.21): 0 for the fastest pace, and null without a scrape. */
  scrapePaceMs(): number | null;
  /** The current bundles of an origin, newest first; empty when it is unknown. A live view, valid until the next step. */
  bundlesOf(origin: NodeId): readonly StoredBundle[];
  /** The bundles to show to people: the result of `bundlesOf`, and the origin's live sample if it has one (PROTOCOL 8.17). */
  shownBundlesOf(origin: NodeId): readonly StoredBundle[];
  /**
   * The other present members, and the peers, that have not announced this kind of record or capability (PROTOCOL 4.14). Empty
   * when the whole network has, as far as this node knows it.
   */
  nodesWithout(capability: Capability): NodeId[];
  /** Whether the id of another node is revoked, or the key that it had last, also if it is forgotten (PROTOCOL 5.14). */
  isRevoked(node: NodeId): boolean;
  /** The addresses to keep for the next start, which gets them as `peers-restored` (PROTOCOL 6.11). */
  rememberedPeers(): readonly RememberedPeer[];
  /** Whether an address from discovery leads to a member that is alive, or to this node itself. */
  hasRunningSeed(): boolean;
  /** Whether this node has compared its store with all its peers, and has reported every member that runs (PROTOCOL 8.22). */
  knowsAllMembers(): boolean;
  unconfirmed(): Unconfirmed;
  statistics(): EngineStatistics;
}
