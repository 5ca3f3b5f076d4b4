/** What the driver configures. Values that nobody needs to change are in limits.ts. */
import type { Allocator } from './format/allocator.ts';
import type { NodeId } from './format/bytes.ts';
import type { Compression } from './format/compression.ts';
import type { Descriptor } from './format/descriptor.ts';
import type { Address } from './format/message.ts';

/** Uniform in [0, 1). */
export type Random = () => number;

/**
 * How the publisher treats a kind of the application (PROTOCOL 8.8).
 * - `report`: an ordinary record, which is repeated with the credential.
 * - `faults`: what is wrong on this node. A change brings the next sample forward, and makes the node measure often.
 * - `steady`: a large report with its own schedule. Only a renewed credential or a fragmented origin repeats it.
 * - `archive`: history that stays current for days, and therefore never shares a bundle with the credential.
 */
export type KindRole = 'report' | 'faults' | 'steady' | 'archive';

export interface EngineConfig {
  /** Identifies the network, 8 bytes (PROTOCOL 1.2). */
  readonly clusterTag: Uint8Array;
  readonly self: NodeId;
  /** Greater than in every earlier life of this node. */
  readonly incarnation: number;
  /** The credential of this node (PROTOCOL 3.2). */
  readonly credential: Uint8Array;
  readonly descriptor: Descriptor;
  /** The address of this node for joins, until an input `address-changed` names another; null when it cannot be dialled. */
  readonly advertise: Address | null;
  /** Interval of samples while the network is small. Must be the same on all nodes. */
  readonly sampleIntervalMs: number;
  /** Whether this node publishes more rarely while nobody looks (PROTOCOL 8.15). */
  readonly isIdleEnabled?: boolean;
  /**
   * How many connections to seek: `ratio` of the other nodes (0 < ratio <= 1), or `logarithmic`, log2 N + 1. A higher
   * ratio survives more simultaneous failures and costs bandwidth for announcements; above about 30 nodes, use
   * `logarithmic`.
   */
  readonly connections: { readonly type: 'ratio'; readonly ratio: number } | { readonly type: 'logarithmic' };
  /**
   * Kinds of records that the application reads. The node announces them with the protocol's own kinds (PROTOCOL 4.14).
   */
  readonly understoodKinds?: readonly number[];
  /** The roles of the application's kinds. A kind from `kinds.firstReport` on needs no entry if it is a `report`. */
  readonly kindRoles?: ReadonlyMap<number, KindRole>;
  /** Names of behaviours of the application that the node announces, each of at most 64 bytes. */
  readonly capabilities?: readonly string[];
  /** Without this function pair, the node neither sends nor reads compressed messages (PROTOCOL 7.1). */
  readonly compression?: Compression | undefined;
  /** Compares two bundles. A native function recognizes a duplicate far sooner than the default does. */
  readonly equalBytes?: (a: Uint8Array, b: Uint8Array) => boolean;
  /** With the same seed and the same inputs, an engine gives the same outputs. */
  readonly random: Random;
  /** By default each engine has its own. */
  readonly allocator?: Allocator;
}
