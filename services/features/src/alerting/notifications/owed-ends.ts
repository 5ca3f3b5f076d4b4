/**
 * Lets a sender deliver the end of a problem that it has never seen. A receipt has only a hash of its problem, so the
 * senders also publish a short description of each problem whose end is still owed (PROTOCOL 4.10).
 *
 * For example, web-1 reports that web-2 is missing. The chat takes the end, the pager fails, and then web-1 dies. web-2
 * has never seen its own absence, and closes the pager's alert with the description from web-1.
 */
import type { Finding } from '@starling/contract';
import { completeFinding } from '../../core/finder.js';
import { type EndedProblem, type Receipt, receiptLimits } from '../../records/receipts.js';
import { readNote } from './message.js';
import type { Restatement } from './notification-plan.js';
import { receiptKeyOf, type Receipts } from './receipts.js';

export class OwedEnds {
  /** The findings of the ended problems, by their key. The most recently added finding comes last. */
  readonly #findings = new Map<string, Finding>();

  /** The descriptions that this node publishes. */
  get newest(): EndedProblem[] {
    return [...this.#findings.values()].slice(-receiptLimits.maxEndedProblems).map(describeProblem);
  }

  add(finding: Finding): void {
    this.#findings.set(finding.key, finding);
  }

  learn(problems: readonly EndedProblem[]): void {
    for (const problem of problems) this.add(findingOf(problem));
  }

  /** Forgets each problem whose end none of the given destinations is owed. */
  keepOwed(sinks: readonly string[], receipts: Receipts): void {
    for (const [key, finding] of this.#findings)
      if (!sinks.some((sink) => receipts.owed(receiptKeyOf(finding, sink))?.status === 'ended'))
        this.#findings.delete(key);
  }

  /** Returns the ends that a destination is owed. */
  restate(sink: string, owed: (key: string) => Receipt | undefined): Restatement[] {
    return [...this.#findings.values()].flatMap((finding): Restatement | [] => {
      const receipt = owed(receiptKeyOf(finding, sink));
      if (receipt?.status !== 'ended') return [];
      const { status, note, occurrence } = receipt;
      return { announcement: { finding, status, note: readNote(note), occurrence, counts: {} }, receipt };
    });
  }
}

function describeProblem({ node, id, cause, severity, subject, name, text }: Finding): EndedProblem {
  return { node, id, cause, severity, subjectType: subject.type, name, text };
}

function findingOf({ node, id, cause, severity, subjectType, name, text }: EndedProblem): Finding {
  const subject = node === '' ? { type: subjectType, nodes: [], name } : node;
  return completeFinding({ subject, id, cause, severity, text }, { nameOf: () => name });
}
