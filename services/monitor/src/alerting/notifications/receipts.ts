/**
 * Keeps what each receiver was told (PROTOCOL 4.10). The message counters say that a message has reached its first
 * receiver. With these counters, the sender publishes a receipt for every receiver that is meant to get the message.
 * Until a receipt is marked as taken, any sender that has the receiver may deliver the message (debts.ts).
 */
import { maxTimeMs } from '@starling/contract';
import { BoundedMap } from '@starling/gossip';
import type { Finding } from '@starling/monitor/api';
import { type Receipt, receiptCounterOf, receiptLimits } from '../common/receipts-record.ts';
import { possibleIdsOf, type SinkIdentity } from './addresses.ts';
import { isFirstNews, isFollowUp } from './delivery-queue.ts';
import type { MessageItem } from './message.ts';
import { keyOf, maxProblems } from './told-counts.ts';

/**
 * The serial numbers of an alert and of an end each begin at a multiple of this number. So a sender that has never seen
 * the receipts of a problem still numbers its message higher than the messages about earlier occurrences.
 */
const serialStep = 64;

export function receiptKeyOf(finding: Finding, sink: string): string {
  return keyOf(finding, receiptCounterOf(sink));
}

/** Returns the keys under which the receipts of one problem and one receiver may stand. */
export function receiptKeysOf(finding: Finding, sink: SinkIdentity): string[] {
  return possibleIdsOf(sink).map((id) => receiptKeyOf(finding, id));
}

/** Returns true if the receiver has got no message about this occurrence of the problem, and should have. */
export function lacksAlert(receipt: Receipt | undefined, occurrence: number | undefined): boolean {
  if (receipt === undefined || receipt.occurrence !== occurrence) return false;
  return receipt.status === 'begun' && !receipt.isUpdate && !receipt.isTaken;
}

/** Returns the remark of a message without `missed`, which describes the receiver and not the problem. */
export function ownNoteOf({ note, endNote }: MessageItem): string {
  return (note === 'missed' ? endNote : note) ?? '';
}

export class Receipts {
  /** The most recently changed receipt comes last. */
  readonly #byKey = new BoundedMap<string, Receipt>(maxProblems);
  /** Increases whenever a receipt changes. */
  version = 0;

  /** The receipts that this node publishes and saves. */
  get newest(): Receipt[] {
    return [...this.#byKey.values()].slice(-receiptLimits.maxReceipts);
  }

  /** Returns the receipt of the latest message under any of the keys. */
  get(keys: readonly string[]): Receipt | undefined {
    return keys
      .flatMap((key) => this.#byKey.get(key) ?? [])
      .sort(compareReceipts)
      .at(-1);
  }

  /** Returns the receipt only if its message is still owed. */
  owed(keys: readonly string[]): Receipt | undefined {
    const receipt = this.get(keys);
    return receipt?.isTaken === false ? receipt : undefined;
  }

  learn(receipts: readonly Receipt[]): void {
    for (const receipt of receipts) {
      const known = this.#byKey.get(receipt.key);
      const merged = known === undefined ? receipt : merge(known, receipt);
      if (merged === known) continue;
      this.#byKey.set(receipt.key, merged);
      this.version++;
    }
  }

  /**
   * Records that a receiver has just taken a message.
   * @param settled the receipt of the message; undefined if another sender has overtaken the message on its way
   */
  onTaken(sink: SinkIdentity, { finding, status }: MessageItem, settled: Receipt | undefined, wallMs: number): void {
    const known = this.get(receiptKeysOf(finding, sink));
    const receipt = settled === undefined ? known : { ...settled, isTaken: true };
    const heardAtMs = Math.min(maxTimeMs, Math.max(Math.floor(wallMs), (known?.heardAtMs ?? 0) + 1));
    if (receipt !== undefined) this.learn([{ ...receipt, heardAtMs, isOpen: status === 'begun' }]);
  }

  /**
   * Records that a receiver is owed a message, in place of any earlier message about the problem. Returns null for a
   * reminder or an acknowledgement that would replace news.
   * @param id the present id of the receiver
   */
  owe(sink: SinkIdentity, id: string, item: MessageItem): Receipt | null {
    const { finding, status, occurrence = 0 } = item;
    const keys = receiptKeysOf(finding, sink);
    const owed = this.owed(keys);
    if (owed?.occurrence === occurrence && isFollowUp(item) && isFirstNews(owed)) return null;
    const { serial: lastSerial = 0, heardAtMs = 0, isOpen = false } = this.get(keys) ?? {};
    const serial = Math.max(serialStep * (2 * occurrence - Number(status === 'begun')), lastSerial + 1);
    const isUpdate =
      status === 'ended' ? item.note !== 'missed' : item.isUpdate === true && !lacksAlert(owed, occurrence);
    const note = ownNoteOf(item);
    const key = receiptKeyOf(finding, id);
    const receipt = { key, serial, occurrence, status, note, isUpdate, isTaken: false, heardAtMs, isOpen };
    this.learn([receipt]);
    return receipt;
  }
}

/** The receipt with the higher serial number is the later receipt, and of two equal numbers the receipt that is taken. */
function compareReceipts(a: Receipt, b: Receipt): number {
  return a.serial - b.serial || Number(a.isTaken) - Number(b.isTaken);
}

/**
 * The later receipt wins. Returns `known` if nothing changes.
 *
 * During a partition, one sender can deliver an old alert after another sender has delivered the end, or the reverse. The
 * receiver then believes the older message, so the newer message is owed again.
 */
function merge(known: Receipt, other: Receipt): Receipt {
  const newest = compareReceipts(other, known) > 0 ? other : known;
  const heard = (other.heardAtMs - known.heardAtMs || +other.isOpen - +known.isOpen) > 0 ? other : known;
  if (newest === known && heard === known) return known;
  const { heardAtMs, isOpen } = heard;
  const merged = { ...newest, heardAtMs, isOpen };
  if (!newest.isTaken || heardAtMs === 0 || isOpen === (newest.status === 'begun')) return merged;
  // A receiver that has closed the alert needs a first alert again, and no reminder or other update.
  const note = isOpen || newest.note === 'superseded' ? newest.note : '';
  return { ...merged, serial: newest.serial + 1, note, isUpdate: isOpen, isTaken: false };
}
