/**
 * Chooses the title that an entry of the incident log keeps. The title of a finding changes while its victims recover one
 * after another, so "shop is down" would otherwise end as "app-1 is down".
 */
import { describeIncidentTitle, type Finding } from '@starling/monitor/api';
import type { LoggedIncident } from './incident.ts';
import { type Problem, rootOf } from './problem.ts';

/** The news of a message can reach a node this long before the votes on which the title of that message rests. */
const voteLagMs = 5_000;

export class KeptTitles {
  /** For each problem, the key of the harm that its kept title names. */
  readonly #harmKeys = new WeakMap<Problem, string | undefined>();
  /** For each problem, the Unix time at which this node has learned of its last message. */
  readonly #toldAtMs = new WeakMap<Problem, number>();

  /**
   * Returns the title of the last message. Without a message, it returns the last title whose harm had not begun to recede.
   * @param findFiring returns the problem with the given key if its finding is listed now
   */
  titleOf(
    entry: LoggedIncident,
    problem: Problem,
    findFiring: (key: string) => Problem | undefined,
    nowMs: number,
  ): string | undefined {
    const { finding } = problem;
    const { toldTitle } = entry;
    const before = entry.finding.notified;
    const harmKey = this.#harmKeys.get(problem);
    const hasReceded = harmKey !== undefined && isOverOrRecovering(findFiring(harmKey), problem);
    if (finding.notified !== undefined && (toldTitle === undefined || isNewMessage(finding, before))) {
      this.#toldAtMs.set(problem, nowMs);
      // After a quick repair, the news of the first message can arrive when the outermost harm is already over.
      return before === undefined && hasReceded ? toldTitle : this.#take(problem);
    }
    if (finding.harm === undefined || hasReceded) return toldTitle;
    const isWider = harmKey !== undefined && harmKey !== finding.harm.key;
    const isCatchingUp = isWider && nowMs - (this.#toldAtMs.get(problem) ?? 0) <= voteLagMs;
    return before === undefined || isCatchingUp ? this.#take(problem) : toldTitle;
  }

  #take(problem: Problem): string {
    this.#harmKeys.set(problem, problem.finding.harm?.key);
    return describeIncidentTitle(problem.finding);
  }
}

/**
 * The first good probe of a site ends the link from its finding to the cause, while most probers still vote "down". The
 * tracker keeps such a site in the incident, whereas a site with another cause leaves the incident.
 * @param harm undefined if the harm does not fire
 */
function isOverOrRecovering(harm: Problem | undefined, cause: Problem): boolean {
  return harm === undefined || (harm.finding.causeKey !== cause.finding.key && rootOf(harm) === rootOf(cause));
}

/** An entry in the incident log of release 0.6.0 lacks the revision, and keeps its title. */
function isNewMessage({ notified }: Finding, before: Finding['notified']): boolean {
  return before === undefined || (notified?.revision ?? 0) > (before.revision ?? Number.POSITIVE_INFINITY);
}
