/**
 * A condition is "withdrawn" if it ended although its value never recovered, for example because its rule was edited. No
 * message may call such a condition resolved (PROTOCOL 4.8).
 */
import { encodeUtf8 } from '@starling/gossip/format';
import { codecOf, field, publishedId, type RecordKind } from '@starling/telemetry/records';
import { kindNumbers } from '../../manifest.ts';

const reasons = ['rule-changed', 'unmeasured', 'check-removed', 'unwatched', 'became-usual'] as const;

export type WithdrawalReason = (typeof reasons)[number];

export interface Withdrawal {
  readonly id: string;
  readonly reason: WithdrawalReason;
}

/** What notifications and the log say instead of "Resolved" when a condition has ended without a recovery. */
export const withdrawalTexts: Readonly<Record<WithdrawalReason, string>> = {
  'rule-changed': 'No longer reported, because its rule was changed',
  unmeasured: 'No longer measured',
  'check-removed': 'No longer watched, because the check was removed',
  unwatched: 'No longer watched',
  'became-usual': 'No longer reported, because it has lasted long enough to count as usual',
};

const maxWithdrawals = 64;

/** Tells other nodes why a condition ended although its value did not recover. The condition's id is hashed to save space. */
export interface PublishedWithdrawal {
  /** The 32-bit FNV-1a hash of the condition's id. */
  readonly idHash: number;
  /** `unmeasured`: the series is gone. `became-usual`: the problem has lasted long enough to count as usual. */
  readonly reason: WithdrawalReason;
}

/** Returns the 32-bit FNV-1a hash of a condition's published id. */
export function hashOfId(id: string): number {
  return encodeUtf8(publishedId(id)).reduce((hash, byte) => Math.imul(hash ^ byte, 0x01000193) >>> 0, 0x811c9dc5);
}

const withdrawalField = field.object<PublishedWithdrawal>({
  idHash: field.integer(0xffffffff),
  reason: field.oneOf(reasons, 'unmeasured'),
});

/**
 * @clause 4.8
 * The record lists the conditions whose last end in this incarnation was without a good value.
 * @see PublishedWithdrawal
 */
export const withdrawalsKind: RecordKind<readonly PublishedWithdrawal[]> = {
  name: 'withdrawals',
  number: kindNumbers.withdrawals,
  priority: 'essential',
  summary: 'The conditions that have recently ended without a good value: their rule changed, or their series is gone.',
  examples: [
    [],
    [
      { idHash: 1, reason: 'rule-changed' },
      { idHash: 0xffffffff, reason: 'unmeasured' },
    ],
  ],
  ...codecOf(field.list(withdrawalField, maxWithdrawals)),
};

/**
 * Returns why a condition ended although its value did not recover, according to the list that the condition's node has
 * published. Returns undefined if the condition is not in that list, which means that the value did recover.
 */
export function withdrawalOf(id: string, record: readonly PublishedWithdrawal[] = []): WithdrawalReason | undefined {
  const wanted = hashOfId(id);
  return record.find(({ idHash }) => idHash === wanted)?.reason;
}

/**
 * Tracks this node's conditions that ended without a recovery, for example because their rule was removed. The list is
 * published, so that other nodes do not announce these conditions as resolved.
 */
export class RecentWithdrawals {
  #entries: readonly PublishedWithdrawal[] = [];

  /**
   * Updates the list of conditions that ended without a recovery: adds the `withdrawn` conditions, and removes the conditions that
   * have `begun` to fire again. Returns the list to publish, or null if it is unchanged.
   */
  update(
    withdrawn: readonly Withdrawal[],
    begun: readonly { readonly id: string }[],
  ): readonly PublishedWithdrawal[] | null {
    if (withdrawn.length + begun.length === 0) return null;
    const entries = withdrawalsAfter(this.#entries, withdrawn, begun);
    if (withdrawn.length === 0 && entries.length === this.#entries.length) return null;
    this.#entries = entries;
    return entries;
  }
}

/** Returns the list with the `withdrawn` conditions first, and without the conditions that have `begun` to fire again. */
export function withdrawalsAfter(
  entries: readonly PublishedWithdrawal[],
  withdrawn: readonly Withdrawal[],
  begun: readonly { readonly id: string }[],
): PublishedWithdrawal[] {
  const firing = new Set(entries.length === 0 ? [] : begun.map(({ id }) => hashOfId(id)));
  const added = withdrawn.slice(0, maxWithdrawals).map(({ id, reason }) => ({ idHash: hashOfId(id), reason }));
  return [...added, ...entries.filter(({ idHash }) => !firing.has(idHash))].slice(0, maxWithdrawals);
}
