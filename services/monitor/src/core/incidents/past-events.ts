/**
 * Some findings count the events of the last hour, such as kills for lack of memory. If another incident has covered these events,
 * as the incident of the killed unit does, their finding is a note from the end of that incident until the next event.
 */
import type { Finding } from '@starling/monitor/api';
import { kindOf } from '../findings/finding-kinds.ts';
import { withQuietIf } from '../findings/quiet.ts';
import { measuredValueOf } from './incident.ts';
import type { Problem } from './problem.ts';

export class PastEvents {
  /** The number of events that each problem had counted when it was last part of another incident. */
  readonly #toldCounts = new WeakMap<Problem, number>();

  /** Call this method with each new finding of a problem. */
  review(problem: Problem, finding: Finding): Finding {
    const count = kindOf(finding.cause).countsEvents === true ? measuredValueOf(finding) : null;
    if (count === null) return finding;
    const isTold = finding.causeKey !== undefined || count <= (this.#toldCounts.get(problem) ?? 0);
    if (isTold) this.#toldCounts.set(problem, count);
    else this.#toldCounts.delete(problem);
    return withQuietIf(finding, { 'told-with-cause': isTold && finding.causeKey === undefined });
  }
}
