/**
 * Keeps what each receiver was told (PROTOCOL 4.10). The message counters say that a message has reached its first
 * receiver. With these counters, the sender publishes a receipt for every receiver that is meant to get the message.
 * Until a receipt is marked as taken, any sender that has the receiver may deliver the message (debts.ts).
 */
import type { Finding } from '@starling/contract';
import { type Receipt, receiptCounterOf, receiptLimits } from '../../records/receipts.js';
import { isFirstNews, isFollowUp } from './delivery-queue.js';
import type { MessageItem } from './message.js';
import { keyOf, maxProblems } from './told-counts.js';

/**
 * The serial numbers of an alert and of an end each begin at a multiple of this number. So a sender that has never seen
 * the receipts of a problem still numbers its message higher than the messages about earlier occurrences.
 */
const serialStep = 64;

export function receiptKeyOf(finding: Finding, sink: string): string {
  return keyOf(finding, receiptCounterOf(sink));
}

/** Returns true if the receiver has got no message about this occurrence of the problem, and should have. */
export function lacksAlert(receipt: Receipt | undefined, occurrence: number | undefined): boolean {
  if (receipt === undefined || receipt.occurrence !== occurrence) return false;
  return receipt.status === 'begun' && !receipt.isUpdate && !receipt.isTaken;
}

export class Receipts {
  /** The most recently changed receipt comes last. */
  readonly #byKey = new Map<string, Receipt>();
  /** Increases whenever a receipt changes. */
  version = 0;

  /** The receipts that this node publishes and saves. */
  get newest(): Receipt[] {
    return [...this.#byKey.values()].slice(-receiptLimits.maxReceipts);
  }

  get(key: string): Receipt | undefined {
    return this.#byKey.get(key);
  }

  /** Returns the receipt only if its message is still owed. */
  owed(key: string): Receipt | undefined {
    const receipt = this.#byKey.get(key);
    return receipt?.isTaken === false ? receipt : undefined;
  }

  /** Merges receipts. The higher serial number wins, and of two equal numbers the receipt that is taken. */
  learn(receipts: readonly Receipt[]): void {
    for (const receipt of receipts) {
      const known = this.#byKey.get(receipt.key);
      if (known !== undefined && (receipt.serial - known.serial || +receipt.isTaken - +known.isTaken) <= 0) continue;
      this.#byKey.delete(receipt.key);
      this.#byKey.set(receipt.key, receipt);
      if (this.#byKey.size > maxProblems) this.#byKey.delete(this.#byKey.keys().next().value ?? '');
      this.version++;
    }
  }

  /**
   * Records that a receiver is owed a message, in place of any earlier message about the problem. Returns null for a
   * reminder or an acknowledgement that would replace news.
   */
  owe(sink: string, item: MessageItem): Receipt | null {
    const { finding, status, note = '', occurrence = 0 } = item;
    const key = receiptKeyOf(finding, sink);
    const owed = this.owed(key);
    if (owed?.occurrence === occurrence && isFollowUp(item) && isFirstNews(owed)) return null;
    const firstSerial = serialStep * (2 * occurrence - Number(status === 'begun'));
    const serial = Math.max(firstSerial, (this.get(key)?.serial ?? 0) + 1);
    const isUpdate = item.isUpdate === true && !lacksAlert(owed, occurrence);
    const receipt = { key, serial, occurrence, status, note, isUpdate, isTaken: false };
    this.learn([receipt]);
    return receipt;
  }
}
