/**
 * The addresses of recent peers, which outlast the process and do not expire (PROTOCOL 6.11). With these addresses, a
 * network stays together after its seeds have gone. Their number is limited, and they are never sent to other nodes.
 */
import type { NodeId } from '../format/bytes.ts';
import type { Address } from '../format/message.ts';
import type { RememberedPeer } from '../input.ts';
import { limits } from '../limits.ts';
import type { Context } from '../state/context.ts';

export class RememberedPeers {
  readonly #context: Context;
  /** The peer that was seen last comes last. */
  #peers: readonly RememberedPeer[] = [];

  constructor(context: Context) {
    this.#context = context;
  }

  all(): readonly RememberedPeer[] {
    return this.#peers;
  }

  /** Replaces the former address of this node, and the former node at this address. */
  add(peer: RememberedPeer): void {
    const isReplaced = ({ address, nodeId }: RememberedPeer): boolean =>
      address === peer.address || (nodeId !== null && nodeId === peer.nodeId);
    const others = this.#peers.filter((other) => !isReplaced(other));
    const evicted = others.length < limits.maxRememberedPeers ? undefined : this.#leastUsefulOf(others);
    this.#peers = [...others.filter((other) => other !== evicted), peer];
  }

  removeNode(id: NodeId): void {
    this.#peers = this.#peers.filter(({ nodeId }) => nodeId !== id);
  }

  /** Drops the addresses that belong to no known member. A long absence or a stored address without a node leaves them. */
  removeUnknown(): void {
    const { origins, peers } = this.#context;
    this.#peers = this.#peers.filter(
      ({ nodeId }) => nodeId !== null && (origins.get(nodeId) ?? peers.findConnected(nodeId)) !== undefined,
    );
  }

  removeAddress(removed: Address): void {
    this.#peers = this.#peers.filter(({ address }) => address !== removed);
  }

  /**
   * Absent nodes may keep half of the places, because they may be running on the other side of a partition. The other
   * half stays free for running nodes, however many machines have died.
   */
  #leastUsefulOf(peers: readonly RememberedPeer[]): RememberedPeer | undefined {
    const { origins, peers: connections } = this.#context;
    const unconnected = peers.filter(({ nodeId }) => connections.findConnected(nodeId ?? '') === undefined);
    const absent = unconnected.filter(({ nodeId }) => origins.get(nodeId ?? '')?.state !== 'alive');
    if (absent.length > limits.maxRememberedPeers / 2) return absent[0];
    return unconnected.find((peer) => !absent.includes(peer)) ?? peers.find((peer) => !absent.includes(peer));
  }
}
