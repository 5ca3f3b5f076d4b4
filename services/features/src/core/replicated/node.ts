/**
 * Keeps data such as silences, revocations and the policy available after the node that created it has gone.
 *
 * An ordinary record disappears with its node. This data is stored as "entries" instead, each with its own signature,
 * so that any node can pass it on (entries.ts). Every node saves all entries, and keeps the newest version of each
 * (entry-set.ts). To save traffic, only about three nodes publish the entries; if they disappear, other nodes take over
 * (repeaters.ts).
 *
 * For example, a silence that was created on web-1 still applies after web-1 has been shut down for repair.
 */
import { createPublicKey, verify } from 'node:crypto';
import { fromHex, isSignatureWellFormed, type NodeId, toHex } from '@starling/gossip/format';
import type { FeatureContext } from '../feature.js';
import type { Scheduler } from '../../platform/scheduler.js';
import { decodeStored, type State, type StateDeclaration, stored } from '../state.js';
import { type EntryDraft, type EntrySigner, type ReplicatedEntry, type ReplicatedKind, signEntry } from './entries.js';
import { type EntryRejection, type EntryRules, EntrySet } from './entry-set.js';
import { repeatRoundMs, roundsBeforeRepeating } from './repeaters.js';

export interface ReplicaOptions extends Pick<EntryRules, 'kind' | 'maySign'> {
  /**
   * Called when an entry was added, replaced or removed. Not called for the entries that are loaded from disk at
   * startup.
   */
  readonly onChange?: (entries: readonly ReplicatedEntry[]) => void;
}

/** The node services that the replication of entries needs: a subset of `FeatureContext`. */
export interface ReplicaContext {
  readonly self: { readonly id: NodeId; readonly cluster: string };
  readonly network: {
    statuses(): readonly { readonly id: NodeId; readonly state: string }[];
    record(kind: ReplicatedKind, node: NodeId): readonly ReplicatedEntry[] | undefined;
    onRecord(kind: ReplicatedKind, listener: (node: NodeId, entries: readonly ReplicatedEntry[]) => void): void;
  };
  readonly publish: (kind: ReplicatedKind, entries: readonly ReplicatedEntry[], options: { isUrgent: boolean }) => void;
  readonly state: FeatureContext['state'];
  readonly scheduler: Scheduler;
  readonly guard: (work: () => unknown) => void;
  readonly clock: { now(): { readonly wallMs: number } };
  readonly log: { warn(fields: object, message: string): void };
}

type Entries = readonly ReplicatedEntry[];

/** Declares the file of one type of entries, which are stored in their wire format. */
export function entriesFileOf(kind: ReplicatedKind): StateDeclaration<Entries, { readonly entries: string }> {
  return {
    name: `${kind.name}.json`,
    maxBytes: 65_536,
    content: kind.name,
    reservedBytes: 2 * kind.maxBytes + 32,
    schema: stored.object({ entries: stored.text }),
    fromStored: ({ entries }) => decodeStored(kind, entries),
    toStored: (entries) => ({ entries: toHex(kind.encode(entries)) }),
  };
}

/** Starts replicating one type of entries, and resolves once the saved entries are loaded. */
export async function replicate(context: ReplicaContext, options: ReplicaOptions): Promise<Replica> {
  return new Replica(context, options, await context.state(entriesFileOf(options.kind)));
}

export class Replica {
  readonly #context: ReplicaContext;
  readonly #options: ReplicaOptions;
  readonly #set: EntrySet;
  readonly #state: State<Entries>;
  #saved: readonly ReplicatedEntry[];
  #published: readonly ReplicatedEntry[] = [];
  #writing: Promise<void> = Promise.resolve();
  #roundsWaited = 0;
  #wasFull = false;
  #hasReceivedEntries = false;

  constructor(context: ReplicaContext, options: ReplicaOptions, state: State<Entries>) {
    const { kind, maySign } = options;
    this.#context = context;
    this.#options = options;
    this.#set = new EntrySet({ cluster: context.self.cluster, kind, maySign, verify: isEntrySignature });
    this.#state = state;
    this.#set.merge(state.loaded ?? [], this.#nowMs);
    this.#saved = this.entries();
    context.network.onRecord(kind, (_, entries) => context.guard(() => this.#merge(entries)));
    context.scheduler.every(repeatRoundMs, () => this.#round());
  }

  /** Returns the valid, unexpired entries, sorted by key. */
  entries(): readonly ReplicatedEntry[] {
    return this.#set.current(this.#nowMs);
  }

  /** Signs and publishes a new entry, which replaces any entry with the same key. */
  put(draft: EntryDraft, signer: EntrySigner): Promise<EntryRejection | null> {
    const previous = this.entries().find(({ key }) => key === draft.key);
    const scope = { cluster: this.#context.self.cluster, kind: this.#options.kind };
    return this.add(signEntry(scope, draft, signer, { previous, nowMs: this.#nowMs }));
  }

  /**
   * Stores and publishes an entry that was signed elsewhere. Resolves to null, or to the reason why nothing changed.
   */
  async add(entry: ReplicatedEntry): Promise<EntryRejection | null> {
    const rejection = this.#set.add(entry, this.#nowMs);
    if (rejection !== null) return rejection;
    this.#publish(this.entries());
    this.#saveIfChanged();
    await this.#writing;
    return null;
  }

  get #nowMs(): number {
    return this.#context.clock.now().wallMs;
  }

  #merge(entries: readonly ReplicatedEntry[]): void {
    this.#hasReceivedEntries ||= entries.length > 0;
    const { isFull } = this.#set.merge(entries, this.#nowMs);
    const { name, maxBytes } = this.#options.kind;
    if (isFull && !this.#wasFull)
      this.#context.log.warn({ kind: name, maxBytes }, 'Too many entries; some are dropped');
    this.#wasFull ||= isFull;
    this.#saveIfChanged();
  }

  #round(): void {
    // The code below reads the records of every node. Skip that work if no entry of this kind exists, as in most
    // networks.
    if (!this.#hasReceivedEntries && this.#saved.length + this.#published.length === 0) return;
    const { network, self } = this.#context;
    const { kind } = this.#options;
    const alive = network.statuses().filter(({ state }) => state === 'alive');
    // Merge the entries that other nodes publish once more. An entry that was rejected earlier may be valid now,
    // because its date is no longer in the future or its signer is now allowed.
    const publishers = alive.filter(({ id }) => network.record(kind, id) !== undefined);
    this.#merge(publishers.flatMap(({ id }) => network.record(kind, id) ?? []));
    const entries = this.entries();
    const others = entries.length === 0 ? [] : alive.map(({ id }) => ({ id, published: network.record(kind, id) }));
    const rounds = roundsBeforeRepeating(self.id, entries, others);
    if (rounds === null) this.#publish([]);
    else if (this.#roundsWaited >= rounds || this.#published.length > 0) this.#publish(entries);
    this.#roundsWaited = rounds === null ? 0 : this.#roundsWaited + 1;
  }

  #publish(entries: readonly ReplicatedEntry[]): void {
    this.#published = entries;
    this.#context.publish(this.#options.kind, entries, { isUrgent: entries.length > 0 });
  }

  #saveIfChanged(): void {
    const entries = this.entries();
    if (entries === this.#saved) return;
    this.#saved = entries;
    // The state is tracked only from the first change on, so that a network without entries has no file.
    this.#state.track(() => this.#saved);
    this.#writing = this.#writing.then(() => this.#state.save());
    this.#options.onChange?.(entries);
  }
}

/** Verifies an entry's Ed25519 signature, with the same strict rules as for gossip messages (PROTOCOL 4.4). */
export function isEntrySignature(signer: string, message: Uint8Array, signature: Uint8Array): boolean {
  const publicKey = fromHex(signer);
  if (publicKey === null || !isSignatureWellFormed(publicKey, signature)) return false;
  const x = Buffer.from(publicKey).toString('base64url');
  return verify(null, message, createPublicKey({ key: { kty: 'OKP', crv: 'Ed25519', x }, format: 'jwk' }), signature);
}
