/** Events in the queue of the world, and inputs that a node has yet to receive. */
import type { Channel, Input } from '@starling/gossip';
import type { SimulatedLink, SimulatedNode } from './simulated-node.ts';

export interface DeliveryEvent {
  readonly index: number;
  readonly type: 'delivery';
  readonly link: SimulatedLink;
  readonly end: 0 | 1;
  readonly channel: Channel;
  readonly bytes: Uint8Array;
}

export interface WakeupEvent {
  readonly index: number;
  readonly type: 'wake';
  readonly node: SimulatedNode;
  readonly life: number;
  readonly atMs: number;
}

export interface CallEvent {
  readonly index: number;
  readonly type: 'call';
  readonly call: () => void;
}

export interface PendingInput {
  readonly node: SimulatedNode;
  readonly life: number;
  readonly input: Input;
}
