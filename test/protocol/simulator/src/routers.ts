/** Private networks behind routers that admit nothing from outside, and counts of what crosses these routers. */
import type { Address } from '@starling/gossip';
import type { SimulatedLink, SimulatedNode } from './simulated-node.ts';

/** The hosts that reach each other without the internet. */
export class Branch {
  readonly hosts = new Map<Address, SimulatedNode>();
  /** The identifier that the hosts derive from their router. Null if they cannot, as with Calico. */
  readonly lanId: Uint8Array | null;
  /** The payload that has crossed the uplink, in both directions. */
  uplinkBytes = 0;

  constructor(lanId: Uint8Array | null) {
    this.lanId = lanId;
  }
}

/** The simulator's own list, so that a mistake in the list of the engine shows. */
export function isPrivate(address: Address): boolean {
  return /^(?:10\.|192\.168\.|172\.(?:1[6-9]|2\d|3[01])\.|\[fd)/.test(address);
}

/** The address from which the packets of a node arrive at another node. */
export function sourceAddressOf(node: SimulatedNode, receiver: SimulatedNode): Address {
  return node.branch === receiver.branch ? node.address : (node.outsideAddress ?? node.address);
}

export function countUplinkBytes({ ends: [a, b] }: SimulatedLink, bytes: number): void {
  if (a.branch === b.branch) return;
  if (a.branch !== null) a.branch.uplinkBytes += bytes;
  if (b.branch !== null) b.branch.uplinkBytes += bytes;
}
