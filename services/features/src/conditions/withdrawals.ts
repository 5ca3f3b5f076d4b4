/** Conditions that ended without a good value. No output may call such a condition resolved (PROTOCOL 4.8). */
import { encodeUtf8, Reader, Writer } from '@starling/gossip/format';
import type { RecordKind } from '../record-kind.js';
import { publishedId } from './record.js';

const reasons = ['rule-changed', 'unmeasured', 'check-removed'] as const;

export type WithdrawalReason = (typeof reasons)[number];

export interface Withdrawal {
  /** The id of the condition. */
  readonly id: string;
  readonly reason: WithdrawalReason;
}

/** These words take the place of "Resolved". */
export const withdrawalTexts: Readonly<Record<WithdrawalReason, string>> = {
  'rule-changed': 'No longer reported, because its rule was changed',
  unmeasured: 'No longer measured',
  'check-removed': 'No longer watched, because the check was removed',
};

const maxWithdrawals = 64;
/** A sender may wait ten minutes before it announces the end of a problem. */
const keepMs = 20 * 60_000;

/**
 * A withdrawal in a record. A hash stands for the id, since the records of one node share a limited number of bytes.
 */
export interface PublishedWithdrawal {
  readonly idHash: number;
  readonly reason: WithdrawalReason;
}

/** Returns the 32-bit FNV-1a hash of the condition's published id. */
export function hashOfId(id: string): number {
  return encodeUtf8(publishedId(id)).reduce((hash, byte) => Math.imul(hash ^ byte, 0x01000193) >>> 0, 0x811c9dc5);
}

export const withdrawalsKind: RecordKind<readonly PublishedWithdrawal[]> = {
  name: 'withdrawals',
  number: 85,
  summary: 'The conditions that have recently ended without a good value: their rule changed, or their series is gone.',
  maxBytes: 1 + maxWithdrawals * 6,
  examples: [
    [],
    [
      { idHash: 1, reason: 'rule-changed' },
      { idHash: 0xffffffff, reason: 'unmeasured' },
    ],
  ],
  encode: (withdrawals) => {
    const kept = withdrawals.slice(0, maxWithdrawals);
    const writer = new Writer().u8(kept.length);
    for (const { idHash, reason } of kept) writer.varint(idHash).u8(reasons.indexOf(reason));
    return writer.finish();
  },
  decode: (payload) => {
    const reader = new Reader(payload);
    const withdrawals = Array.from({ length: reader.varintUpTo(maxWithdrawals) }, () => ({
      idHash: reader.varintUpTo(0xffffffff),
      reason: reasons[reader.u8()] ?? 'unmeasured',
    }));
    return reader.failed ? null : withdrawals;
  },
};

/**
 * Returns why an ended condition was withdrawn, or undefined if it is resolved. `record` is its node's withdrawals
 * record.
 */
export function withdrawalOf(id: string, record: readonly PublishedWithdrawal[] = []): WithdrawalReason | undefined {
  const wanted = hashOfId(id);
  return record.find(({ idHash }) => idHash === wanted)?.reason;
}

/** The withdrawals that this node publishes. */
export class RecentWithdrawals {
  /** The newest comes first. `atMs` is on the monotonic clock. */
  #entries: readonly (Withdrawal & { readonly atMs: number })[] = [];

  /** Returns the new record, or null if it is unchanged. A condition that has begun again is no longer withdrawn. */
  update(
    withdrawn: readonly Withdrawal[],
    begun: readonly { readonly id: string }[],
    nowMs: number,
  ): readonly PublishedWithdrawal[] | null {
    if (this.#entries.length + withdrawn.length === 0) return null;
    const kept = this.#entries.filter(
      ({ id, atMs }) => nowMs - atMs < keepMs && !begun.some((other) => other.id === id),
    );
    if (withdrawn.length === 0 && kept.length === this.#entries.length) return null;
    this.#entries = [...withdrawn.map((withdrawal) => ({ ...withdrawal, atMs: nowMs })), ...kept].slice(
      0,
      maxWithdrawals,
    );
    return this.#entries.map(({ id, reason }) => ({ idHash: hashOfId(id), reason }));
  }
}
