/** What the transport offers to measure the paths to other nodes. */
import type { Address, ConnectionId } from '@starling/gossip';

/** The packets and losses in one direction. */
export interface PacketCount {
  readonly packets: number;
  readonly lost: number;
}

/**
 * `traffic` counts all packets that this node sent, although many of their losses go unnoticed. `sent` and `received`
 * count echoes.
 */
export type LossReading = Readonly<Record<'traffic' | 'sent' | 'received', PacketCount>>;

/** What was measured on a connection since the previous reading. */
export interface LinkReading {
  /** The shortest round trip; null if none was measured. */
  readonly roundTripMs: number | null;
  /** Null for a TCP connection, on which loss is not measured. */
  readonly loss: LossReading | null;
}

/** The types of path probes (PROTOCOL 2.8). */
export type ProbeType = 'connect' | 'packet' | 'large-packet' | 'large-frame';
/** `stalled`: TCP connected, but nothing followed. `unknown`: the probe says nothing about the path. */
export type ProbeResult = 'passed' | 'lost' | 'stalled' | 'unknown';

export interface Links {
  /** Returns the measurements since the previous call, or null if the connection is not open. */
  read(connection: ConnectionId): LinkReading | null;
  /** The peer must have announced the kind `links`: older nodes ban the sender. */
  requestEcho(connection: ConnectionId): void;
  /** Probes the address, which must belong to a present or former peer. Calls `onResult` once, within four seconds. */
  probe(address: Address, type: ProbeType, onResult: (result: ProbeResult) => void): void;
  /** Whether the newest answer of discovery has this address. */
  isDiscovered(address: Address): boolean;
}
