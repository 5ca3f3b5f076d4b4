/**
 * Finds the critical faults that have ended before a message could be sent, because the senders stalled or were
 * behind a cut (unheard-faults.ts). People hear of such a fault afterwards, as "Began and ended". While no sender stalls,
 * a fault that is that brief causes no message.
 */
import { type Finding, raisesAlert } from '@starling/monitor/api';
import { kindOf } from '../../core/findings/finding-kinds.ts';
import { type Problem, rootOf } from '../../core/incidents/problem.ts';
import { keyOf, type ToldCounts } from './told-counts.ts';

/** Senders that do not stall announce a fault within this time. */
export const minDurationMs = 30_000;
/** A stall or a cut alone can cause the findings of these classes. */
const doubtfulClasses: readonly string[] = ['absence', 'network', 'monitoring'];

export interface MissedProblem extends Problem {
  /** True if another node has seen the fault behind a cut, and has found that the fault deserves a message. */
  readonly isHandedIn?: boolean;
}

export class MissedFaults {
  readonly #examined = new WeakSet<Problem>();

  /** Returns each missed fault once. A victim is left to its cause if people hear of that cause. */
  take(ended: Iterable<MissedProblem>, hasStalledSince: (sinceMs: number) => boolean, counts: ToldCounts): Problem[] {
    const fresh = [...ended].filter((problem) => !this.#examined.has(problem));
    for (const problem of fresh) this.#examined.add(problem);
    return fresh.filter((problem) => {
      if (problem.isHandedIn === true) return isUntold(problem, counts);
      const root = rootOf(problem);
      const isLeftToCause = root !== problem && (deservesMessage(root) || !isUntold(root, counts));
      return (
        deservesMessage(problem) && hasStalledSince(problem.start.atMs) && isUntold(problem, counts) && !isLeftToCause
      );
    });
  }
}

/** Returns true if no sender has sent a message about the problem since its start. */
export function isUntold({ finding, start }: Problem, counts: ToldCounts): boolean {
  const key = keyOf(finding);
  return !counts.isTold(key) && counts.changedAtMs(key) < start.atMs;
}

export function isDoubtful({ cause }: Finding): boolean {
  return doubtfulClasses.includes(kindOf(cause).class);
}

export function deservesMessage({ finding, worst, durationMs }: Problem): boolean {
  const isCertain = finding.suspicion === undefined && !isDoubtful(finding);
  return worst.severity === 'critical' && raisesAlert(finding) && isCertain && (durationMs ?? 0) >= minDurationMs;
}
