/** Reads the reports in the states `ran` and `replaced`, of which one pair describes a former revision of a workload. */
import type { ChangeFacts } from './declared-change.js';
import type { Report } from './reports.js';

export interface FormerRevision {
  /** All pods had this revision between these Unix times. */
  readonly sinceMs: number;
  readonly untilMs: number;
  /**
   * How to return from the present revision. `undo` is empty if that cannot help. For `rollout`, `argument` is the number
   * of the revision while Kubernetes keeps it. Otherwise, `fields` has the images if nothing else differs.
   */
  readonly difference: ChangeFacts;
}

/** Returns the former revisions, oldest first, given the reports about one workload. */
export function formerRevisionsOf(reports: readonly Report[]): (FormerRevision & { readonly id: string })[] {
  return reports
    .flatMap(({ state, reason, sinceMs: untilMs, facts }) => {
      if (state !== 'replaced' || facts?.change === undefined) return [];
      const start = reports.find((other) => other.state === 'ran' && other.reason === reason);
      return { id: reason, sinceMs: start?.sinceMs ?? untilMs, untilMs, difference: facts.change };
    })
    .sort((a, b) => a.untilMs - b.untilMs);
}
