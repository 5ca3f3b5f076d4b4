/**
 * Lets a sender deliver the end of a problem that it has never seen. A receipt has only a hash of its problem, so the
 * senders also publish a short description of each problem whose end is still owed (PROTOCOL 4.10).
 *
 * For example, web-1 reports that web-2 is missing. The chat takes the end, the pager fails, and then web-1 dies. web-2
 * has never seen its own absence, and closes the pager's alert with the description from web-1. If no receiver
 * has taken the end yet, there is no receipt, and web-2 announces the end itself.
 *
 * A sender also describes its open alerts about its own machine. Perhaps only that sender has seen such a problem, whose
 * alert must be closed when the sender leaves the network.
 */
import type { Finding } from '@starling/monitor/api';
import { completeFinding } from '../../core/findings/finder.ts';
import type { ProblemEnd } from '../../core/incidents/problem.ts';
import { type WithdrawalReason, withdrawalTexts } from '../../core/rules/withdrawals.ts';
import { type EndedProblem, type OwedReceipt, receiptLimits } from '../common/receipts-record.ts';
import type { SinkIdentity } from './addresses.ts';
import { type MessageItem, readNote } from './message.ts';
import type { Restatement } from './notification-plan.ts';
import { ownNoteOf, receiptKeysOf, type Receipts } from './receipts.ts';
import type { SenderView } from './sender-view.ts';
import { keyOf, type ToldCounts } from './told-counts.ts';

interface End extends Pick<EndedProblem, 'occurrence' | 'note'> {
  readonly finding: Finding;
}

/** The note in the description of a problem that has not ended yet. */
const openNote = 'open';

export class OwedEnds {
  /** The ends by the key of their finding. The most recently added end comes last. */
  readonly #ends = new Map<string, End>();
  readonly #counts: ToldCounts;

  constructor(counts: ToldCounts) {
    this.#counts = counts;
  }

  /** The descriptions that this node publishes. */
  get newest(): EndedProblem[] {
    // The record drops its first items when it is full, and an end matters more than an open problem.
    const sorted = [...this.#ends.values()].sort((a, b) => Number(b.note === openNote) - Number(a.note === openNote));
    return sorted.slice(-receiptLimits.maxEndedProblems).map(describeProblem);
  }

  add(end: MessageItem): void {
    this.#add({ finding: end.finding, occurrence: end.occurrence ?? 0, note: ownNoteOf(end) });
  }

  addOpen({ finding, occurrence = 0 }: MessageItem): void {
    this.#add({ finding, occurrence, note: openNote });
  }

  learn(problems: readonly EndedProblem[]): void {
    for (const problem of problems)
      this.#add({ finding: findingOf(problem), occurrence: problem.occurrence, note: problem.note });
  }

  /** Returns the problems whose end no sender has delivered to any destination. */
  unsent(wallMs: number, { nodeOf }: SenderView): { readonly finding: Finding; readonly end: ProblemEnd }[] {
    const hasLeft = (node: string): boolean => nodeOf(node)?.stopReason === 'retired';
    return [...this.#ends.values()].flatMap((described) => {
      const note = described.note === openNote && hasLeft(described.finding.node) ? 'removed' : described.note;
      const outcome = this.#isUnsent(described) ? outcomeOf(note) : undefined;
      return outcome === undefined ? [] : { finding: described.finding, end: { ...outcome, atMs: wallMs } };
    });
  }

  /** Forgets each problem whose end none of the given destinations is owed. */
  keepOwed(sinks: readonly SinkIdentity[], receipts: Receipts): void {
    for (const [key, end] of this.#ends) {
      const isOwed = sinks.some((sink) => receipts.owed(receiptKeysOf(end.finding, sink))?.status === 'ended');
      if (!isOwed && !this.#isUnsent(end)) this.#ends.delete(key);
    }
  }

  /** Returns the ends that a destination is owed. */
  restate(sink: SinkIdentity, owed: OwedReceipt): Restatement[] {
    return [...this.#ends.values()].flatMap(({ finding }): Restatement | [] => {
      const receipt = owed(receiptKeysOf(finding, sink));
      if (receipt?.status !== 'ended') return [];
      const { status, note, occurrence } = receipt;
      return { announcement: { finding, status, note: readNote(note), occurrence, counts: {} }, receipt };
    });
  }

  #add(end: End): void {
    const rankOf = ({ occurrence, note }: End): number => 2 * occurrence - Number(note === openNote);
    const known = this.#ends.get(end.finding.key);
    if (known === undefined || rankOf(end) >= rankOf(known)) this.#ends.set(end.finding.key, end);
  }

  #isUnsent({ finding, occurrence }: End): boolean {
    return this.#counts.deliveredCount(keyOf(finding)) === 2 * occurrence - 1;
  }
}

/** Returns undefined for an end whose problem lasts, such as a cause that no longer harms anything. */
function outcomeOf(note: string): Omit<ProblemEnd, 'atMs'> | undefined {
  if (note === '') return { outcome: 'resolved' };
  if (note === 'removed') return { outcome: 'removed' };
  return Object.hasOwn(withdrawalTexts, note)
    ? { outcome: 'withdrawn', withdrawal: note as WithdrawalReason }
    : undefined;
}

function describeProblem({ finding, occurrence, note }: End): EndedProblem {
  const { node, id, cause, severity, subject, name, text } = finding;
  return { node, id, cause, severity, subjectType: subject.type, name, text, occurrence, note };
}

function findingOf({ node, id, cause, severity, subjectType, name, text }: EndedProblem): Finding {
  const subject = node === '' ? { type: subjectType, nodes: [], name } : node;
  return completeFinding({ subject, id, cause, severity, text }, { nameOf: () => name });
}
