/** The members that the engine knows, with their states and their current records. */
import {
  decodeDescriptor,
  type Descriptor,
  type EngineEvent,
  isRetirement,
  kinds,
  type MemberState,
  type NodeId,
  type StoredBundle,
} from '@starling/gossip';

export interface ListedMember extends Pick<Descriptor, 'name' | 'labels'> {
  readonly id: NodeId;
  readonly state: MemberState;
}

export interface CurrentRecord {
  /** The incarnation of the member in which the record was signed. */
  readonly incarnation: number;
  /** A view of the stored bundle, which must not be changed. */
  readonly payload: Uint8Array;
}

export class MemberList {
  readonly #bundlesOf: (id: NodeId) => readonly StoredBundle[];
  readonly #states = new Map<NodeId, MemberState>();
  /** The descriptor of a node lists up to 256 metrics, so its name and labels are decoded only once. */
  readonly #descriptions = new Map<NodeId, Pick<Descriptor, 'name' | 'labels'>>();
  readonly #listeners: { readonly kind: number; readonly listener: (id: NodeId) => void }[] = [];

  /** `bundlesOf` returns the current bundles of a member, newest first. */
  constructor(bundlesOf: (id: NodeId) => readonly StoredBundle[]) {
    this.#bundlesOf = bundlesOf;
  }

  /** Call this method for every event of the engine. */
  onEvent(event: EngineEvent): void {
    if (event.type === 'member-changed') this.#states.set(event.origin, event.state);
    if (event.type === 'member-forgotten') {
      this.#states.delete(event.origin);
      this.#descriptions.delete(event.origin);
    }
    if (event.type !== 'bundle-merged') return;
    if (event.kinds.includes(kinds.descriptor)) this.#descriptions.delete(event.origin);
    for (const { kind, listener } of this.#listeners) if (event.kinds.includes(kind)) listener(event.origin);
  }

  /** Calls the listener whenever any member publishes a new record of this kind. */
  onRecord(kind: number, listener: (id: NodeId) => void): void {
    this.#listeners.push({ kind, listener });
  }

  states(): Pick<ListedMember, 'id' | 'state'>[] {
    return Array.from(this.#states, ([id, state]) => ({ id, state }));
  }

  /** Returns null if the member is unknown, or if its descriptor has not arrived yet. */
  get(id: NodeId): ListedMember | null {
    const state = this.#states.get(id);
    const description = state === undefined ? null : this.#describe(id);
    if (state === undefined || description === null) return null;
    return { id, name: description.name, labels: { ...description.labels }, state };
  }

  /** Returns true if the member has left the network for good. */
  isRetired(id: NodeId): boolean {
    const [newest] = this.#bundlesOf(id);
    return newest !== undefined && isRetirement(newest.bundle);
  }

  recordOf(id: NodeId, kind: number): CurrentRecord | null {
    const bundle = this.#bundlesOf(id).find(({ currentKinds }) => currentKinds.includes(kind))?.bundle;
    const payload = bundle?.payload(kind) ?? null;
    return bundle === undefined || payload === null ? null : { incarnation: bundle.incarnation, payload };
  }

  #describe(id: NodeId): Pick<Descriptor, 'name' | 'labels'> | null {
    const known = this.#descriptions.get(id);
    if (known !== undefined) return known;
    const record = this.recordOf(id, kinds.descriptor);
    const descriptor = record && decodeDescriptor(record.payload);
    if (descriptor === null) return null;
    const description = { name: descriptor.name, labels: descriptor.labels };
    this.#descriptions.set(id, description);
    return description;
  }
}
