/** Works out who was notified about each finding, from what the notifying nodes publish about their sent messages. */
import { printable } from '@starling/contract';
import { BoundedMap, type NodeId, toHex } from '@starling/gossip';
import type { Finding } from '@starling/monitor/api';
import type { FinderView } from '../../core/findings/finder.ts';
import type { Notified } from '../../records/notification-records.ts';
import type { ReceiptsRecord } from '../common/receipts-record.ts';
import { channelIdOf, receiverNameOf } from './addresses.ts';
import { alertCounters } from './problem-counters.ts';
import { lacksAlert, receiptKeysOf, Receipts } from './receipts.ts';
import { accepts, type Addressee, addresseesOf } from './recipients.ts';
import { keyOf, leftOutKeyOf, maxProblems } from './told-counts.ts';

/** Maximum number of notification destinations that are listed on one finding. */
const maxReceivers = 8;
const maxKnownSinks = 64;

export class Deliveries {
  /**
   * For each problem, the number of notifications sent so far, and the node that sent the latest. All notifying nodes
   * copy the count from each other, so the sender is the node that published the count first.
   */
  readonly #newest = new BoundedMap<string, { readonly count: number; readonly sender: NodeId }>(maxProblems);
  readonly #receiversOf: (sender: NodeId) => readonly string[];
  readonly #receipts = new Receipts();
  /** The destinations of all senders that publish receipts. The most recently published destination comes last. */
  #sinks: readonly Addressee[] = [];

  constructor(receiversOf: (sender: NodeId) => readonly string[]) {
    this.#receiversOf = receiversOf;
  }

  onRecord(sender: NodeId, notified: readonly Notified[]): void {
    for (const { key: bytes, count } of notified) {
      const key = toHex(bytes);
      if (count <= (this.#newest.get(key)?.count ?? 0)) continue;
      this.#newest.set(key, { count, sender });
    }
  }

  onReceipts(record: ReceiptsRecord): void {
    const published = addresseesOf(record);
    const ids = new Set(published.map(channelIdOf));
    const others = this.#sinks.filter((known) => !ids.has(channelIdOf(known)));
    this.#sinks = [...others, ...published].slice(-maxKnownSinks);
    this.#receipts.learn(record.receipts);
  }

  /** Returns true if the last notification about the finding said "firing". */
  isAnnounced(finding: Finding): boolean {
    return (this.#newest.get(keyOf(finding))?.count ?? 0) % 2 === 1;
  }

  /**
   * Adds delivery details to each finding: which node sent the notification, and to which destinations. A finding gets
   * these details only if its last notification said "firing".
   */
  annotate(findings: readonly Finding[], { nameOf }: Pick<FinderView, 'nameOf'>): readonly Finding[] {
    if (this.#newest.size === 0) return findings;
    const byKey = new Map(findings.map((finding) => [finding.key, finding]));
    const sinksBySender = new Map<NodeId, readonly string[]>();
    return findings.map((finding) => {
      const newest = this.#newest.get(keyOf(finding));
      if (newest === undefined || newest.count % 2 === 0) return finding;
      const { sender } = newest;
      const cause = byKey.get(finding.causeKey ?? '') ?? finding;
      const sinks = sinksBySender.get(sender) ?? this.#receiversOf(sender);
      sinksBySender.set(sender, sinks);
      const isLeftOut = (sink: string): boolean =>
        (this.#newest.get(leftOutKeyOf(cause, receiverNameOf(sink)))?.count ?? 0) % 2 === 1;
      // Only the newest receipts are published. Without a receipt, assume that the sender has reached all its destinations.
      const receivers =
        this.#takersOf(new Set([finding, cause])) ??
        sinks.filter((name) => !isLeftOut(name) && accepts({ name }, finding));
      // A finding that the routes send to nobody has caused no notification.
      if (receivers.length === 0 && sinks.length > 0) return finding;
      const counts = alertCounters.map((counter) => this.#newest.get(keyOf(finding, counter))?.count ?? 0);
      const revision = counts.reduce((sum, count) => sum + Math.ceil(count / 2), 0);
      return {
        ...finding,
        notified: { by: nameOf(sender), revision, receivers: receivers.slice(0, maxReceivers).map(printable) },
      };
    });
  }

  /** Returns the destinations that have taken an alert about one of the findings, or null if there is no receipt. */
  #takersOf(findings: ReadonlySet<Finding>): string[] | null {
    const results = [...findings].flatMap((finding) => {
      const occurrence = Math.ceil((this.#newest.get(keyOf(finding))?.count ?? 0) / 2);
      return this.#sinks.flatMap((sink) => {
        const receipt = this.#receipts.get(receiptKeysOf(finding, sink));
        const isPresent = receipt?.occurrence === occurrence && receipt.status === 'begun';
        return isPresent ? { sink, hasTaken: !lacksAlert(receipt, occurrence) } : [];
      });
    });
    if (results.length === 0) return null;
    const takers = this.#sinks.filter((known) => results.some(({ sink, hasTaken }) => sink === known && hasTaken));
    return [...new Set(takers.map(({ name }) => name))];
  }
}
