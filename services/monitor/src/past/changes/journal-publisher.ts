/**
 * Limits how often a node publishes its change journal, so that the total traffic stays bounded (PROTOCOL 4.19).
 *
 * @clause 4.19 Schedule of the journal
 * With P members, an origin publishes a changed journal at a mean rate of at most 1,000 / P bytes per second. It
 * publishes at once when it takes a mark, has scanned its files for a fault, or one of its conditions begins. Above 200
 * members, the journal has at most 12 changes.
 */
import { TokenBucket } from '@starling/gossip';
import type { FeatureContext } from '../../core/feature/feature.ts';
import { withDropped } from './dropped-changes.ts';
import { fitChanges, withoutNames } from './journal.ts';
import {
  type JournalEntry,
  type JournalLedger,
  type JournalRecord,
  journalKind,
  maxChanges,
  maxJournalBytes,
} from './record.ts';

/**
 * Traffic budget: the change journals of all machines together may cost each node this many bytes per second on
 * average.
 */
const networkBytesPerSecond = 1_000;
/** In a network with more nodes than this, each node publishes only a part of its change journal. */
const maxNodesForWholeJournal = 200;
const maxChangesInLargeNetwork = 12;
/**
 * Burst size of the rate limit: after a period without changes, a node may publish this many full journals in a row.
 */
const burstRecords = 3;

export interface JournalPublisherOptions extends Pick<FeatureContext, 'publish'> {
  readonly header: Omit<JournalRecord, 'changes'>;
  readonly showsNames: boolean;
  readonly nodeCount: () => number;
  readonly isPinned?: (change: JournalEntry) => boolean;
  readonly ledger?: () => JournalLedger;
}

/**
 * How soon to publish the list of this machine's changes:
 * - `in-budget`: when the rate limit allows it.
 * - `next-bundle`: with the next outgoing message, whatever the rate limit says.
 * - `at-once`: immediately, whatever the rate limit says.
 */
export type Timing = 'in-budget' | 'next-bundle' | 'at-once';

export class JournalPublisher {
  readonly #options: JournalPublisherOptions;
  /**
   * A token bucket that limits publishing. Publishing a full change journal costs one token. In a larger network,
   * tokens are added more slowly.
   */
  readonly #budget = new TokenBucket(networkBytesPerSecond / maxJournalBytes, burstRecords, 0);
  #budgetClockMs = 0;
  #updatedAtMs: number | null = null;
  #published: readonly JournalEntry[] | null = null;

  constructor(options: JournalPublisherOptions) {
    this.#options = options;
  }

  /** Publishes the change journal, unless it is unchanged or the rate limit forbids it. */
  update(changes: readonly JournalEntry[], monotonicMs: number, timing: Timing = 'in-budget'): void {
    const { header, showsNames, nodeCount, isPinned, publish } = this.#options;
    this.#budgetClockMs += (monotonicMs - (this.#updatedAtMs ?? monotonicMs)) / Math.max(1, nodeCount());
    this.#updatedAtMs = monotonicMs;
    if (changes === this.#published || (!header.isObserving && changes.length === 0)) return;
    if (timing === 'in-budget' && this.#budget.available(this.#budgetClockMs) <= 0) return;
    const maxCount = nodeCount() > maxNodesForWholeJournal ? maxChangesInLargeNetwork : maxChanges;
    let ledger = this.#options.ledger?.() ?? {};
    const fitting = fitChanges(showsNames ? changes : changes.map(withoutNames), maxCount, isPinned, ({ atMs }) => {
      ledger = { ...ledger, dropped: withDropped(ledger.dropped ?? [], atMs) };
    });
    const journal = { ...header, ...ledger, changes: fitting };
    this.#budget.spend(journalKind.encode(journal).length / maxJournalBytes, this.#budgetClockMs);
    this.#published = changes;
    publish(journalKind, journal, { isUrgent: timing === 'at-once' });
  }
}
