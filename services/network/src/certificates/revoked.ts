/** What is revoked, for the parts of the node outside the engine: transport, API and features (PROTOCOL 5.14). */
import { decodeCertificate, type NodeId, type RevokedIds } from '@starling/gossip';
import { keyIdOf } from '@starling/runtime/certificates';

export class RevocationFilter {
  #nodes: ReadonlySet<NodeId> = new Set();
  #keys: ReadonlySet<string> = new Set();
  readonly #listeners: ((revoked: RevokedIds) => void)[] = [];

  replace(revoked: RevokedIds): void {
    this.#nodes = new Set(revoked.nodes);
    this.#keys = new Set(revoked.keys);
    for (const listener of this.#listeners) listener(revoked);
  }

  onChange(listener: (revoked: RevokedIds) => void): void {
    this.#listeners.push(listener);
  }

  hasNode(id: NodeId): boolean {
    return this.#nodes.has(id);
  }

  hasKey(keyId: string): boolean {
    return this.#keys.has(keyId);
  }

  /** `leaf` is DER. */
  hasLeaf(leaf: Uint8Array | undefined): boolean {
    const decoded = leaf === undefined || this.#keys.size === 0 ? null : decodeCertificate(leaf);
    return decoded !== null && this.#keys.has(keyIdOf(decoded));
  }
}
