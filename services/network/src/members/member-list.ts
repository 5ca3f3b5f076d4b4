/** The membership list that nodes and programs share. It has each known member's state and current records. */
import {
  decodeDescriptor,
  type Descriptor,
  type EngineEvent,
  isReplica,
  isRetirement,
  kinds,
  type MemberState,
  type NodeId,
  type Now,
  type StoredBundle,
} from '@starling/gossip';

export interface ListedMember extends Pick<Descriptor, 'name' | 'labels'> {
  readonly id: NodeId;
  readonly state: MemberState;
}

export interface KnownState extends Pick<ListedMember, 'id' | 'state'> {
  /** When the member entered this state, on the monotonic clock. */
  readonly sinceMs: number;
}

export interface CurrentRecord {
  /** The incarnation of the member in which the record was signed. */
  readonly incarnation: number;
  /** A view of the stored bundle, which must not be changed. */
  readonly payload: Uint8Array;
}

export class MemberList {
  readonly #bundlesOf: (id: NodeId) => readonly StoredBundle[];
  /** The state is null until the engine has heard the member or has failed it (PROTOCOL 8.14, 8.22). */
  readonly #states = new Map<NodeId, KnownState | null>();
  /** The descriptor of a node lists up to 256 metrics, so its name and labels are decoded only once. */
  readonly #descriptions = new Map<NodeId, Pick<Descriptor, 'name' | 'labels'>>();
  readonly #recordListeners: { readonly kind: number; readonly listener: (id: NodeId) => void }[] = [];
  readonly #changeListeners: ((id: NodeId) => void)[] = [];
  #hasSaidFarewell = false;

  /** `bundlesOf` returns the current bundles of a member, newest first. */
  constructor(bundlesOf: (id: NodeId) => readonly StoredBundle[]) {
    this.#bundlesOf = bundlesOf;
  }

  /** Call this method for every event of the engine. */
  onEvent(event: EngineEvent, now: Now): void {
    if (event.type === 'bundle-merged') return this.#onMerged(event);
    if (event.type === 'member-changed') {
      this.#states.set(event.origin, { id: event.origin, state: event.state, sinceMs: now.monotonicMs });
      this.#notify(event.origin);
    } else if (event.type === 'member-forgotten') {
      this.#states.delete(event.origin);
      this.#descriptions.delete(event.origin);
      this.#notify(event.origin);
    }
  }

  /** Calls the listener whenever any member publishes a new record of this kind. */
  onRecord(kind: number, listener: (id: NodeId) => void): void {
    this.#recordListeners.push({ kind, listener });
  }

  /** Calls the listener when a member has a new state or descriptor, as after each restart, and when it is forgotten. */
  onChange(listener: (id: NodeId) => void): void {
    this.#changeListeners.push(listener);
  }

  /** Returns the members that have a state. */
  states(): KnownState[] {
    return [...this.#states.values()].filter((known) => known !== null);
  }

  /**
   * Returns every member of which a record is stored and that has not retired. A member without a state is suspect.
   * After its own farewell, this member expects a replica only if the replica has failed. A running replica may
   * stop next, and then nobody is left to repeat their farewells.
   */
  expected(): Pick<ListedMember, 'id' | 'state'>[] {
    const all = Array.from(this.#states, ([id, known]) => ({ id, state: known?.state ?? 'suspect' }));
    const mayLeaveUnseen = ({ id, state }: Pick<ListedMember, 'id' | 'state'>): boolean =>
      this.#hasSaidFarewell && state !== 'failed' && isReplica(this.#describe(id) ?? { labels: {} });
    return all.filter((member) => !this.isRetired(member.id) && !mayLeaveUnseen(member));
  }

  /** Returns null if the member is unknown, has no state yet, or its descriptor has not arrived yet. */
  get(id: NodeId): ListedMember | null {
    const state = this.#states.get(id)?.state;
    const description = state === undefined ? null : this.#describe(id);
    if (state === undefined || description === null) return null;
    return { id, name: description.name, labels: { ...description.labels }, state };
  }

  /** Describes the origin of a signed record, even if the member is not listed yet. A member without a state is suspect. */
  originOf(id: NodeId): ListedMember {
    const { name = '', labels = {} } = this.#describe(id) ?? {};
    return { id, name, labels, state: this.#states.get(id)?.state ?? 'suspect' };
  }

  /**
   * Returns true if the member has started again, and the descriptor of its new run has not arrived yet. Until then, `get`
   * returns the name and the labels of the previous run.
   */
  awaitsDescriptor(id: NodeId): boolean {
    return this.recordOf(id, kinds.descriptor)?.incarnation !== this.newestOf(id)?.bundle.incarnation;
  }

  /** Returns true if the member has left the network for good. */
  isRetired(id: NodeId): boolean {
    const newest = this.newestOf(id);
    return newest !== undefined && isRetirement(newest.bundle);
  }

  newestOf(id: NodeId): StoredBundle | undefined {
    return this.#bundlesOf(id)[0];
  }

  recordOf(id: NodeId, kind: number): CurrentRecord | null {
    const bundle = this.#bundlesOf(id).find(({ currentKinds }) => currentKinds.includes(kind))?.bundle;
    const payload = bundle?.payload(kind) ?? null;
    return bundle === undefined || payload === null ? null : { incarnation: bundle.incarnation, payload };
  }

  #onMerged({ origin, kinds: merged, path }: Extract<EngineEvent, { type: 'bundle-merged' }>): void {
    if (path === 'own' && merged.includes(kinds.farewell)) this.#hasSaidFarewell = true;
    if (!this.#states.has(origin)) this.#states.set(origin, null);
    if (merged.includes(kinds.descriptor)) {
      this.#descriptions.delete(origin);
      this.#notify(origin);
    }
    for (const { kind, listener } of this.#recordListeners) if (merged.includes(kind)) listener(origin);
  }

  #notify(id: NodeId): void {
    for (const listener of this.#changeListeners) listener(id);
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
