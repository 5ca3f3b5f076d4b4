/**
 * Tells who was notified of a finding. Every node reads the notifications records of the senders, and the incident log keeps
 * the answer after the finding has ended.
 */
import { type Finding, printable } from '@starling/contract';
import { type NodeId, toHex } from '@starling/gossip';
import type { FinderView } from '../finder.js';
import type { Notified } from './record.js';
import { keysOf, maxProblems } from './told-counts.js';

/** A finding names at most this many receivers. */
const maxReceivers = 8;

export class Deliveries {
  /** The highest count of each key, with the first sender that published the count. Other senders only repeat it. */
  readonly #newest = new Map<string, { readonly count: number; readonly sender: NodeId }>();
  readonly #receiversOf: (sender: NodeId) => readonly string[];

  constructor(receiversOf: (sender: NodeId) => readonly string[]) {
    this.#receiversOf = receiversOf;
  }

  onRecord(sender: NodeId, notified: readonly Notified[]): void {
    for (const { key: bytes, count } of notified) {
      const key = toHex(bytes);
      if (count <= (this.#newest.get(key)?.count ?? 0)) continue;
      this.#newest.delete(key);
      this.#newest.set(key, { count, sender });
      if (this.#newest.size > maxProblems) this.#newest.delete(this.#newest.keys().next().value ?? '');
    }
  }

  /** Returns the findings with their field `notified`. An odd count means that a problem was notified as firing. */
  annotate(findings: readonly Finding[], { nameOf }: Pick<FinderView, 'nameOf'>): readonly Finding[] {
    if (this.#newest.size === 0) return findings;
    const bySender = new Map<NodeId, NonNullable<Finding['notified']>>();
    return findings.map((finding) => {
      const newest = this.#newest.get(keysOf(finding).begun);
      if (newest === undefined || newest.count % 2 === 0) return finding;
      const { sender } = newest;
      const notified = bySender.get(sender) ?? {
        by: nameOf(sender),
        receivers: this.#receiversOf(sender).slice(0, maxReceivers).map(printable),
      };
      bySender.set(sender, notified);
      return { ...finding, notified };
    });
  }
}
