/**
 * Keeps data such as silences, revocations and the policy available after the node that created it has gone.
 *
 * An ordinary record disappears with its node. This data is stored as "entries" instead, each with its own signature,
 * so that any node can pass it on (PROTOCOL 4.15). Every node saves all entries, and keeps the newest version of each
 * (entry-set.ts). To save traffic, only about three nodes publish the entries; if they disappear, other nodes take over
 * (repeaters.ts).
 *
 * For example, a silence that was created on web-1 still applies after web-1 has been shut down for repair.
 *
 * An entry that stops counting stays in the file (entries-file.ts). So a silence returns when a wrong clock is corrected,
 * and people can be told of a setting whose operator key was removed.
 */
import { createPublicKey, verify } from 'node:crypto';
import {
  type EntryDraft,
  type EntrySigner,
  fromHex,
  isSignatureWellFormed,
  type NodeId,
  type ReplicatedEntry,
  signEntry,
} from '@starling/gossip/format';
import type { Scheduler, State, StateDeclaration } from '@starling/runtime';
import type { Clock } from '../clock.ts';
import { entriesFileOf, fittingKept, type KeptEntry, type SavedEntries } from './entries-file.ts';
import { type EntryRejection, type EntryRules, EntrySet, isDatedAhead, isExpired } from './entry-set.ts';
import { repeatRoundMs, roundsBeforeRepeating } from './repeaters.ts';

export interface ReplicaOptions extends Pick<EntryRules, 'kind' | 'maySign'> {
  /**
   * Called when an entry was added, replaced or removed. Not called for the entries that are loaded from disk at
   * startup.
   */
  readonly onChange?: (entries: readonly ReplicatedEntry[]) => void;
  /**
   * Keeps the stored entries whose signer is no longer allowed. Without this option, such entries are dropped, as the
   * silences of a revoked node are.
   */
  readonly keepsLapsed?: boolean;
  /** Returns true if an entry that a full list has displaced should be kept, because somebody will miss the entry. */
  readonly isMissed?: (entry: ReplicatedEntry) => boolean;
  /** Called at the start, and whenever the entries that have stopped counting may have changed. */
  readonly onKept?: (kept: readonly KeptEntry[]) => void;
  /** True if nobody may sign. The node then sets no room aside for the file. */
  readonly expectsNoEntry?: boolean;
  /**
   * Holds the entries from the file back until `confirm` is called, and ignores the last records of absent members. Such
   * entries may have been cancelled meanwhile.
   */
  readonly confirmsStored?: boolean;
  /** Returns true if the author of `next` cannot have known the entry that `next` replaces. */
  readonly hasCrossed?: (replaced: ReplicatedEntry, next: ReplicatedEntry) => boolean;
}

/** What the replica of one kind needs from its member. */
export interface ReplicaHost {
  readonly self: { readonly id: NodeId; readonly cluster: string };
  readonly members: () => readonly { readonly id: NodeId; readonly state: string }[];
  /** Returns the entries that a member publishes; undefined if the member has no readable record of the kind. */
  readonly entriesOf: (node: NodeId) => readonly ReplicatedEntry[] | undefined;
  /** Calls the listener whenever any member publishes a new record of the kind. */
  readonly onEntries: (listener: (entries: readonly ReplicatedEntry[], publisher?: NodeId) => void) => void;
  readonly publish: (entries: readonly ReplicatedEntry[], options: { isUrgent: boolean }) => void;
  readonly state: <Value, Stored>(declaration: StateDeclaration<Value, Stored>) => Promise<State<Value>>;
  readonly scheduler: Scheduler;
  readonly clock: Clock;
  readonly log: { warn(fields: object, message: string): void };
}

/** Starts replicating one type of entries, and resolves once the saved entries are loaded. */
export async function openReplica(host: ReplicaHost, options: ReplicaOptions): Promise<Replica> {
  const { reservedBytes: _, ...withoutReserve } = entriesFileOf(options.kind);
  const file = options.expectsNoEntry === true ? withoutReserve : entriesFileOf(options.kind);
  return new Replica(host, options, await host.state(file));
}

export class Replica {
  readonly #host: ReplicaHost;
  readonly #options: ReplicaOptions;
  readonly #set: EntrySet;
  readonly #state: State<SavedEntries>;
  /** When this process first had each entry, on the monotonic clock. */
  readonly #seenAtMs = new WeakMap<ReplicatedEntry, number>();
  #saved: readonly ReplicatedEntry[];
  #kept: readonly KeptEntry[] = [];
  #published: readonly ReplicatedEntry[] = [];
  /** The entries from the file that count on this node, and that this node does not publish yet. */
  #unconfirmed: readonly ReplicatedEntry[] = [];
  #roundsWaited = 0;
  #wasFull = false;
  #hasReceivedEntries = false;
  #hasSaved = false;

  constructor(host: ReplicaHost, options: ReplicaOptions, state: State<SavedEntries>) {
    const { kind, maySign } = options;
    this.#host = host;
    this.#options = options;
    this.#set = new EntrySet({ cluster: host.self.cluster, kind, maySign, verify: isEntrySignature });
    this.#state = state;
    const { entries = [], kept = [] } = state.loaded ?? {};
    const stillKept = [
      ...entries.flatMap((entry) => this.#load(entry)),
      ...kept.flatMap((item) => this.#load(item.entry, item)),
    ];
    this.#saved = this.entries();
    if (options.confirmsStored === true)
      this.#unconfirmed = this.#saved.filter((entry) => kind.isCancellation?.(entry) !== true);
    this.#keep(stillKept);
    // The time of a lapse is saved at once, so that a restart does not announce the lapse again.
    if (this.#kept.length + kept.length > 0) this.#save();
    host.onEntries((entries, publisher) => this.#onRecord(entries, publisher));
    host.scheduler.every(repeatRoundMs, () => this.#round());
  }

  /** Returns the valid, unexpired entries, sorted by key. */
  entries(): readonly ReplicatedEntry[] {
    return this.#set.current(this.#nowMs);
  }

  /** Returns the entries that have stopped counting, the newest first. */
  kept(): readonly KeptEntry[] {
    return this.#kept;
  }

  /** True if this node holds back entries from its file. */
  get awaitsConfirmation(): boolean {
    return this.#unconfirmed.length > 0;
  }

  /** True if this node has ever had an entry, in this run or an earlier run. */
  get hasHadEntries(): boolean {
    return this.#state.loaded !== null || this.#hasSaved;
  }

  /** Drops the held-back entries that are no longer in force, and lets this node publish the others. */
  confirm(isInForce: (entry: ReplicatedEntry) => boolean): void {
    const dropped = this.#unconfirmed.filter((entry) => !isInForce(entry));
    this.#unconfirmed = [];
    if (dropped.length === 0) return;
    for (const entry of dropped) this.#set.remove(entry);
    // An entry that vanishes from the saved entries would otherwise count as displaced.
    this.#saved = this.#saved.filter((entry) => !dropped.includes(entry));
    this.#saveIfChanged();
  }

  /** Deletes kept entries that nobody needs any more. */
  discard(items: readonly KeptEntry[]): void {
    if (items.length === 0) return;
    this.#keep(this.#kept.filter((item) => !items.includes(item)));
    this.#save();
  }

  /** Signs and publishes a new entry, which replaces any entry with the same key. */
  put(draft: EntryDraft, signer: EntrySigner): EntryRejection | null {
    const previous = this.entries().find(({ key }) => key === draft.key);
    const scope = { cluster: this.#host.self.cluster, kind: this.#options.kind };
    return this.add(signEntry(scope, draft, signer, { previous, nowMs: this.#nowMs }));
  }

  /**
   * Publishes an entry that was signed elsewhere, and begins to save it. Returns null, or the reason why nothing changed.
   */
  add(entry: ReplicatedEntry): EntryRejection | null {
    const rejection = this.#set.add(entry, this.#nowMs);
    if (rejection !== null) return rejection;
    this.#publish(this.#publishable);
    this.#saveIfChanged();
    return null;
  }

  get #publishable(): readonly ReplicatedEntry[] {
    return this.awaitsConfirmation
      ? this.entries().filter((entry) => !this.#unconfirmed.includes(entry))
      : this.entries();
  }

  get #nowMs(): number {
    return this.#host.clock.now().wallMs;
  }

  /** Lets a stored entry count again, or returns the entry as it is kept. */
  #load(entry: ReplicatedEntry, before?: KeptEntry): KeptEntry[] {
    if (before?.reason === 'crossed' || before?.reason === 'displaced') return [before];
    this.#noteSeen(entry);
    const rejection = this.#set.restore(entry, this.#nowMs);
    if (rejection === 'expired') return [before ?? this.#keptNow('expired', entry)];
    const hasLapsed = rejection === 'signer-not-allowed' && this.#options.keepsLapsed === true;
    return hasLapsed && this.#set.hasValidSignature(entry) ? [before ?? this.#keptNow('lapsed', entry)] : [];
  }

  #keptNow(reason: KeptEntry['reason'], entry: ReplicatedEntry): KeptEntry {
    return { reason, sinceMs: Math.max(0, Math.floor(this.#nowMs)), entry };
  }

  #keep(kept: readonly KeptEntry[]): void {
    const { kind, onKept } = this.#options;
    const isReplaced = ({ reason, entry }: KeptEntry): boolean =>
      (reason === 'lapsed' || reason === 'displaced') && this.#saved.some(({ key }) => key === entry.key);
    this.#kept = fittingKept(
      kind,
      kept.filter((item) => !isReplaced(item)),
    );
    onKept?.(this.#kept);
  }

  #noteSeen(entry: ReplicatedEntry): void {
    if (!this.#seenAtMs.has(entry)) this.#seenAtMs.set(entry, this.#host.clock.now().monotonicMs);
  }

  /** Returns true if this process has had the entry for the entry's whole lifetime. No wall clock can be wrong about that. */
  #hasRunOut(entry: ReplicatedEntry): boolean {
    const ageMs = this.#host.clock.now().monotonicMs - (this.#seenAtMs.get(entry) ?? Number.POSITIVE_INFINITY);
    return entry.expiresAtMs !== null && ageMs >= entry.expiresAtMs - entry.version;
  }

  /** Restores the entries that a clock had ended early, and ends the entries that a clock would keep for too long. */
  #followClock(): void {
    for (const entry of this.entries())
      if (isDatedAhead(entry, this.#nowMs) && this.#hasRunOut(entry)) this.#set.remove(entry);
    const kept = this.#kept.flatMap((item) => {
      if (item.reason === 'displaced' && isExpired(item.entry, this.#nowMs)) return [];
      if (item.reason !== 'expired') return item;
      return this.#hasRunOut(item.entry) ? [] : this.#load(item.entry, item);
    });
    if (kept.length === this.#kept.length) return;
    this.#keep(kept);
    this.#saveIfChanged();
    this.#save();
  }

  #onRecord(entries: readonly ReplicatedEntry[], publisher: NodeId | undefined): void {
    const isAbsent = (): boolean => this.#host.members().some(({ id, state }) => id === publisher && state !== 'alive');
    // The next round merges the record if its publisher has returned by then.
    if (this.#options.confirmsStored === true && entries.length > 0 && isAbsent()) this.#hasReceivedEntries = true;
    else this.#merge(entries);
  }

  #merge(entries: readonly ReplicatedEntry[]): void {
    this.#hasReceivedEntries ||= entries.length > 0;
    const { isFull } = this.#set.merge(entries, this.#nowMs);
    const { name, maxBytes } = this.#options.kind;
    if (isFull && !this.#wasFull) this.#host.log.warn({ kind: name, maxBytes }, 'Too many entries; some are dropped');
    this.#wasFull ||= isFull;
    this.#saveIfChanged();
  }

  #round(): void {
    this.#followClock();
    // The code below reads the records of every node. Skip that work if no entry of this kind exists, as in most
    // networks.
    if (!this.#hasReceivedEntries && this.#saved.length + this.#published.length === 0) return;
    const { members, entriesOf, self } = this.#host;
    const alive = members().filter(({ state }) => state === 'alive');
    // Merge the entries that other nodes publish once more. An entry that was rejected earlier may be valid now,
    // because its date is no longer in the future or its signer is now allowed.
    const publishers = alive.filter(({ id }) => entriesOf(id) !== undefined);
    this.#merge(publishers.flatMap(({ id }) => entriesOf(id) ?? []));
    const entries = this.#publishable;
    const others = entries.length === 0 ? [] : alive.map(({ id }) => ({ id, published: entriesOf(id) }));
    const rounds = roundsBeforeRepeating(self.id, entries, others);
    if (rounds === null) this.#publish([]);
    else if (this.#roundsWaited >= rounds || this.#published.length > 0) this.#publish(entries);
    this.#roundsWaited = rounds === null ? 0 : this.#roundsWaited + 1;
  }

  #publish(entries: readonly ReplicatedEntry[]): void {
    this.#published = entries;
    this.#host.publish(entries, { isUrgent: entries.length > 0 });
  }

  #saveIfChanged(): void {
    const entries = this.entries();
    if (entries === this.#saved) return;
    const lapsed = this.#kept.flatMap(({ reason, entry }) => (reason === 'lapsed' ? entry : []));
    const gone = [...this.#saved, ...lapsed].filter((entry) => !entries.includes(entry));
    for (const entry of entries) this.#noteSeen(entry);
    this.#saved = entries;
    this.#keep([...gone.flatMap((entry) => this.#keptOfGone(entry)), ...this.#kept]);
    this.#save();
    this.#options.onChange?.(entries);
  }

  #keptOfGone(entry: ReplicatedEntry): KeptEntry[] {
    const next = this.#saved.find(({ key }) => key === entry.key);
    if (next !== undefined)
      return this.#options.hasCrossed?.(entry, next) === true ? [this.#keptNow('crossed', entry)] : [];
    if (this.#hasRunOut(entry)) return [];
    if (isExpired(entry, this.#nowMs)) return [this.#keptNow('expired', entry)];
    const { maySign, isMissed } = this.#options;
    return isMissed?.(entry) === true && maySign(entry.signer) ? [this.#keptNow('displaced', entry)] : [];
  }

  #save(): void {
    // The state is tracked only from the first change on, so that a network without entries has no file.
    this.#state.track(() => ({ entries: this.#saved, kept: this.#kept }));
    this.#hasSaved = true;
    void this.#state.save();
  }
}

/** Verifies an entry's Ed25519 signature, with the same strict rules as for gossip messages (PROTOCOL 4.4). */
export function isEntrySignature(signer: string, message: Uint8Array, signature: Uint8Array): boolean {
  const publicKey = fromHex(signer);
  if (publicKey === null || !isSignatureWellFormed(publicKey, signature)) return false;
  const x = Buffer.from(publicKey).toString('base64url');
  return verify(null, message, createPublicKey({ key: { kty: 'OKP', crv: 'Ed25519', x }, format: 'jwk' }), signature);
}
