/** What finders and the parts of the graph know about the network. */
import type { AsOf, NodeStatus } from '@starling/contract';
import type { NodeId } from '@starling/gossip/format';
import type { RecordKind } from '@starling/telemetry/records';

/** The network at one moment, as one node sees it. */
export interface NetworkSnapshot {
  readonly asOf: AsOf;
  readonly nodes: readonly NodeStatus[];
  /**
   * Returns the latest record of the given kind that a node has published, or undefined. This function is not provided
   * when findings are computed for a past moment.
   */
  readonly record?: <Value>(kind: RecordKind<Value>, node: NodeId) => Value | undefined;
}

export interface FinderView extends Required<NetworkSnapshot> {
  /** Returns a name for the node that is safe to show and unique in the network. */
  readonly nameOf: (node: NodeId) => string;
  /**
   * Returns how long ago something happened that a node has dated by its own clock. The result is negative for a time in
   * the future, which only a dishonest node or an unnoticed clock step produces.
   */
  readonly ageMs: (node: NodeId, unixMs: number) => number;
  /** Converts a Unix time from a node's clock to this node's clock. The result lies between 1970 and now. */
  readonly localTime: (node: NodeId, unixMs: number) => number;
  /**
   * Returns true once this node's clock has reached a Unix time. A `derived` finder that asks in this way rests until
   * that time, whereas a finder that reads `asOf.time` or an age runs each time.
   */
  readonly isReached: (unixMs: number) => boolean;
}
