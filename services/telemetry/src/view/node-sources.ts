/**
 * The registries and caches that all `NodeRecord` objects share. Sharing saves memory, since there may be 10,000 nodes.
 */
import type { NodeId, StoredBundle } from '@starling/gossip';
import type { KnownKind } from '../records/record-kind.ts';
import { DecodedRecords } from './decoded-records.ts';
import { DescriptorReader } from './descriptor-reader.ts';
import { MetricRegistry } from './metric-registry.ts';

export class NodeSources {
  readonly metrics = new MetricRegistry();
  readonly descriptors = new DescriptorReader(this.metrics);
  readonly records = new DecodedRecords((id, kind) => this.storedWith(id, kind)?.bundle.payload(kind) ?? null);
  /** Returns a node's current signed messages (bundles) from the gossip engine, newest first. */
  readonly bundlesOf: (id: NodeId) => readonly StoredBundle[];
  /** The kinds of records that features publish, by number. */
  readonly kinds: ReadonlyMap<number, KnownKind>;

  constructor(bundlesOf: NodeSources['bundlesOf'], kinds: readonly KnownKind[]) {
    this.bundlesOf = bundlesOf;
    this.kinds = new Map(kinds.map((kind) => [kind.number, kind]));
  }

  /** Returns the signed message that holds a node's current record of the given type. */
  storedWith(id: NodeId, kind: number): StoredBundle | undefined {
    return this.bundlesOf(id).find(({ currentKinds }) => currentKinds.includes(kind));
  }
}
