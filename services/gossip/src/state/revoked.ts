/** The nodes and leaf keys that an operator has revoked (PROTOCOL 5.14). This node never counts as one of them. */
import type { NodeId } from '../format/bytes.ts';
import type { CredentialFacts } from '../format/credential.ts';
import type { RevokedIds } from '../input.ts';

export class RevokedSet {
  readonly #self: NodeId;
  #nodes: ReadonlySet<NodeId> = new Set();
  #keys: ReadonlySet<string> = new Set();

  constructor(self: NodeId) {
    this.#self = self;
  }

  replace({ nodes, keys }: RevokedIds): void {
    this.#nodes = new Set(nodes);
    this.#keys = new Set(keys);
  }

  /** `facts` is null while the credential of the node is not verified. */
  has(node: NodeId, facts: CredentialFacts | null): boolean {
    return node !== this.#self && (this.#nodes.has(node) || this.#keys.has(facts?.leafKeyId ?? ''));
  }
}
