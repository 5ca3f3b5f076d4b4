/**
 * A node's store of replicated entries, such as silences: which entries it accepts, and which version wins (PROTOCOL
 * 4.15).
 */
import {
  compareBytes,
  type EntryScope,
  fittingEntries,
  hasValidKey,
  type ReplicatedEntry,
  signingInputOfEntry,
} from '@starling/gossip/format';

export interface EntryRules extends EntryScope {
  /**
   * Returns true if entries signed with this key are accepted. The result can change over time, for example when a node
   * is revoked.
   */
  readonly maySign: (signer: string) => boolean;
  readonly verify: (signer: string, message: Uint8Array, signature: Uint8Array) => boolean;
}

export type EntryRejection =
  'invalid-key' | 'signer-not-allowed' | 'expired' | 'lasts-too-long' | 'superseded' | 'bad-signature' | 'full';

/** How far in the future an entry's signing time may be, to allow for a wrong clock. */
const clockToleranceMs = 300_000;

/**
 * Orders two entries with the same key. The signature breaks a tie between versions, so that all nodes keep the same
 * entry.
 */
export function compareEntries(a: ReplicatedEntry, b: ReplicatedEntry): number {
  return a.version - b.version || compareBytes(a.signature, b.signature);
}

export class EntrySet {
  readonly #rules: EntryRules;
  /** The entries, sorted by key. The array is replaced on each change and never modified. */
  #entries: readonly ReplicatedEntry[] = [];

  constructor(rules: EntryRules) {
    this.#rules = rules;
  }

  /**
   * Returns the entries that have not expired and whose signer is still allowed. The array stays the same until they
   * change.
   */
  current(nowMs: number): readonly ReplicatedEntry[] {
    const kept = this.#entries.filter((entry) => this.#rules.maySign(entry.signer) && !isExpired(entry, nowMs));
    if (kept.length < this.#entries.length) this.#entries = kept;
    return this.#entries;
  }

  /**
   * Adds a new entry. Returns null on success, and otherwise the reason for the rejection. If the store is full, the
   * entry is rejected, unless `isSharedFairly` is set and another signer uses more space.
   */
  add(entry: ReplicatedEntry, nowMs: number): EntryRejection | null {
    return this.#insert(entry, nowMs, false);
  }

  /**
   * Adds the replicated entries, such as silences, that another node publishes. If there are too many, the entries with
   * the lowest keys are kept, so that all nodes keep the same entries.
   */
  merge(entries: readonly ReplicatedEntry[], nowMs: number): { readonly isFull: boolean } {
    return { isFull: entries.map((entry) => this.#insert(entry, nowMs, true)).includes('full') };
  }

  /**
   * Adds an entry that this node has accepted earlier. The entry may be dated in the future, because this machine's clock
   * may have fallen behind since.
   */
  restore(entry: ReplicatedEntry, nowMs: number): EntryRejection | null {
    return this.#insert(entry, nowMs, true, true);
  }

  remove(entry: ReplicatedEntry): void {
    this.#entries = this.#entries.filter((other) => other !== entry);
  }

  hasValidSignature(entry: ReplicatedEntry): boolean {
    return this.#rules.verify(entry.signer, signingInputOfEntry(this.#rules, entry), entry.signature);
  }

  #insert(entry: ReplicatedEntry, nowMs: number, mayDisplace: boolean, isRestored = false): EntryRejection | null {
    const current = this.current(nowMs);
    const stored = current.find(({ key }) => key === entry.key);
    const order = stored === undefined ? 1 : compareEntries(entry, stored);
    if (order <= 0) return order === 0 ? null : 'superseded';
    const rejection = this.#check(entry, nowMs, isRestored);
    if (rejection !== null) return rejection;
    const all = [...current.filter((other) => other !== stored), entry].sort((a, b) => (a.key < b.key ? -1 : 1));
    const fitting = fittingEntries(this.#rules.kind, all);
    const fits = new Set(fitting);
    const lost = all.filter((one) => !fits.has(one) && this.#rules.kind.isCancellation?.(one) !== true);
    const isFull = lost.length > 0;
    const isWithinShare = this.#rules.kind.isSharedFairly === true && lost.every((one) => one.signer !== entry.signer);
    const isStored = !isFull || isWithinShare || (mayDisplace && fitting.includes(entry));
    // An old cancellation that does not fit is offered again in every round, and must not count as a change.
    if (isStored && (stored !== undefined || fits.has(entry))) this.#entries = fitting;
    // Return `full` also if the new entry was stored but displaced another entry, so that the caller logs the loss.
    return isFull && (mayDisplace || !isStored) ? 'full' : null;
  }

  #check(entry: ReplicatedEntry, nowMs: number, isRestored: boolean): EntryRejection | null {
    const { kind, maySign } = this.#rules;
    if (!hasValidKey(entry)) return 'invalid-key';
    if (!maySign(entry.signer)) return 'signer-not-allowed';
    if (isExpired(entry, nowMs)) return 'expired';
    if (kind.maxLifetimeMs !== null) {
      // Reject an entry that is dated in the future. It would live longer than allowed, and no honest update could
      // replace it, since the later date wins.
      const lifetimeMs = (entry.expiresAtMs ?? Number.POSITIVE_INFINITY) - entry.version;
      if (lifetimeMs > kind.maxLifetimeMs || (!isRestored && isDatedAhead(entry, nowMs))) return 'lasts-too-long';
    }
    return this.hasValidSignature(entry) ? null : 'bad-signature';
  }
}

export function isDatedAhead({ version }: ReplicatedEntry, nowMs: number): boolean {
  return version > nowMs + clockToleranceMs;
}

export function isExpired({ expiresAtMs }: ReplicatedEntry, nowMs: number): boolean {
  return expiresAtMs !== null && expiresAtMs <= nowMs;
}
