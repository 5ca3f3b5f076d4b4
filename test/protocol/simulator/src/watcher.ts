import type { Address, Channel, EngineEvent, Input } from '@starling/gossip';
import type { SimulatedLink, SimulatedNode } from './simulated-node.ts';

/** Observes the world for statistics and checks, and changes nothing. */
export interface Watcher {
  onEvent?(node: SimulatedNode, event: EngineEvent): void;
  onDial?(node: SimulatedNode, address: Address): void;
  onSend?(node: SimulatedNode, link: SimulatedLink, channel: Channel, bytes: Uint8Array): void;
  /** Called before the node receives the input. */
  onInput?(node: SimulatedNode, input: Input): void;
  onSigned?(node: SimulatedNode, message: Uint8Array, signature: Uint8Array): void;
  onLifecycle?(node: SimulatedNode, change: 'started' | 'crashed' | 'leaving' | 'departed'): void;
}
