/** The interface through which the transport lets this feature measure the network paths to other nodes. */
import type { Address, ConnectionId } from '@starling/gossip';
import type { LinkReading, ProbeResult, ProbeType } from '@starling/runtime';

export interface Links {
  /** Returns the measurements since the previous call, or null if the connection is not open. */
  read(connection: ConnectionId): LinkReading | null;
  /** Asks a peer for an echo. Call this only for peers that have announced link measurements. */
  requestEcho(connection: ConnectionId): void;
  /** Probes the address, which must belong to a present or former peer. Calls `onResult` once, within four seconds. */
  probe(address: Address, type: ProbeType, onResult: (result: ProbeResult) => void): void;
  /** Returns true if the latest result of peer discovery contains this address. */
  isDiscovered(address: Address): boolean;
  /** Returns the total time for which the event loop has been busy. A busy process delays the packets that it measures. */
  busyMs(): number;
}
