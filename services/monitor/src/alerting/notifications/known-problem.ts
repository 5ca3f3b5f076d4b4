import type { Finding } from '@starling/monitor/api';
import type { SavedProblem } from '../../core/incidents/problem.ts';
import { kindOf } from '../../core/findings/finding-kinds.ts';

/** What a sender saves about an announced problem, so that it can still send the "resolved" message after a restart. */
export interface KnownProblem extends SavedProblem {
  readonly zone?: string | undefined;
  /** The key of the problem's cause, if the problem is a victim. */
  readonly causeKey?: string | undefined;
  /** True if a silence has covered the problem, and people have not been told of the silence's end. */
  readonly wasSilenced?: boolean;
  readonly isFlapping?: boolean;
  /** The title of the last alert. */
  readonly title?: string | undefined;
}

/**
 * Returns the severity that people knew before a restart. Around a restart, a check that is down has no result for a
 * moment, which is shown as a warning. The return of its result must not count as a warning that has become critical.
 */
export function toldSeverityOf({ finding, worst = finding }: SavedProblem): Finding['severity'] {
  return (kindOf(finding.cause).isTransient === true ? worst : finding).severity;
}
