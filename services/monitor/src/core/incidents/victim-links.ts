/**
 * The part of the tracker that remembers which incident a problem belongs to. It links victims to their causes, keeps a
 * link while the victim recovers, and passes the id of an incident to a new cause.
 */
import type { Now } from '@starling/gossip';
import { factsOf, incidentIdOf } from '@starling/monitor/api';
import { type ExceptionSwitch, findException, holds } from '../findings/exceptions.ts';
import { kindOf } from '../findings/finding-kinds.ts';
import { idExceptions, refutedLinkEndsAtOnce, restartContinuesIncident } from './exceptions.ts';
import { isRelocated } from './outcome.ts';
import { type Problem, problemLimits, rootOf, type Tracked } from './problem.ts';

export class VictimLinks {
  readonly #open: ReadonlyMap<string, Tracked>;
  readonly #now: () => Now;
  readonly #exceptions: ExceptionSwitch;

  /**
   * @param open the tracker's problems that have not ended, by the key of their finding
   * @param now returns the time of the tracker's last update
   */
  constructor(open: ReadonlyMap<string, Tracked>, now: () => Now, exceptions: ExceptionSwitch) {
    this.#open = open;
    this.#now = now;
    this.#exceptions = exceptions;
  }

  /** An inhibited problem joins the incident of the finding that inhibits it. */
  succeed(problem: Tracked, successor: Tracked | undefined): void {
    const hasCause = problem.cause !== null && rootOf(problem).state !== 'ended';
    if (successor === undefined || !problem.wasSeen || hasCause) return;
    // A fault of the network that returns to its earlier location leads its incident again.
    if (rootOf(successor) === problem && isRelocated(successor.finding, problem.finding))
      this.#passId(this.release(successor), successor);
    if (rootOf(successor) !== problem) this.#absorb(problem, rootOf(successor));
  }

  /** Follows the causes that the findings name now, and releases the victims that have outlasted their cause. */
  groupUnderCauses(problems: readonly Tracked[]): void {
    const nowMs = this.#now().monotonicMs;
    const causeOf = (problem: Tracked): Tracked | undefined => {
      const cause = problem.state === 'firing' ? this.#open.get(problem.finding.causeKey ?? '') : undefined;
      return cause === undefined || isGuessDuringRecovery(problem, cause) ? undefined : cause;
    };
    const formerRoots = new Set<Tracked>();
    for (const problem of problems) {
      if (problem.cause === null || problem.state === 'ended') continue;
      const root = rootOf(problem);
      const isLinked = problem.state === 'firing' ? causeOf(problem) !== undefined : root.state !== 'ended';
      const causeAgeMs = this.#now().wallMs - root.startMs;
      if (isLinked) problem.linkedAtMs = nowMs;
      else if (nowMs - problem.linkedAtMs >= recoveryMsOf(problem)) formerRoots.add(this.#outlast(problem));
      else if (holds(refutedLinkEndsAtOnce, { victim: problem, causeAgeMs }, this.#exceptions)) this.release(problem);
    }
    for (const victim of problems) {
      const cause = causeOf(victim);
      if (cause === undefined || cause === victim) continue;
      // In a cycle of services, the cause and its victim can change places.
      if (cause.cause !== null && rootOf(cause) === victim) {
        this.release(cause);
        this.#passId(victim, cause);
      }
      const before = rootOf(victim);
      if (this.#isAftermath(cause, before)) this.link(cause, before);
      const root = rootOf(cause);
      const isHidden = before.state === 'inhibited' || before.state === 'unknown';
      if (before !== root && (before === victim || (isHidden && !formerRoots.has(before)))) this.#absorb(before, root);
      this.link(victim, root);
    }
  }

  /** Returns true if a new cause belongs to the recovery of the former cause of its victim. */
  #isAftermath(cause: Tracked, former: Tracked): boolean {
    if (former.end === null || cause.cause !== null || cause.hasVictims || cause.hasOutlastedCause) return false;
    const isRecent = this.#now().wallMs - former.end.atMs < problemLimits.recoveryMs;
    return (
      isRecent && holds(restartContinuesIncident, { former: former.finding, next: cause.finding }, this.#exceptions)
    );
  }

  /** Makes one incident part of another. A new cause takes the id of the older incident, which people already have. */
  #absorb(former: Tracked, root: Tracked): void {
    const isOlder = isIncident(former) && former.openedAtMs < root.openedAtMs;
    const causeAgeMs = isIncident(root) ? this.#now().monotonicMs - root.addedAtMs : null;
    if (isOlder && !findException(idExceptions, { former, causeAgeMs }, this.#exceptions)) this.#passId(former, root);
    this.link(former, root);
    former.wasAbsorbedUnseen = former.state === 'unknown';
  }

  #passId(former: Tracked, root: Tracked): void {
    root.incidentId = former.incidentId;
    root.openedAtMs = former.openedAtMs;
  }

  /** Makes a problem the victim of a root cause. */
  link(victim: Tracked, root: Tracked): void {
    if (victim.cause !== null && victim.incidentId !== root.incidentId) this.#leaveIdBehind(victim);
    victim.cause = root;
    victim.linkedAtMs = this.#now().monotonicMs;
    victim.hasOutlastedCause = false;
    root.hasVictims = true;
  }

  /** A node that was only late has explained nothing, so its victims are again the incidents that they were before. */
  dissolve(late: Tracked, problems: readonly Tracked[]): void {
    for (const problem of problems) if (problem.cause === late) problem.cause = null;
    late.incidentId = incidentIdOf(late.finding.key, late.startMs);
    late.hasVictims = false;
  }

  /** Releases a victim. If its root was only a lead and has vanished, the victim continues the incident as its new root. */
  #outlast(victim: Tracked): Tracked {
    const root = this.release(victim);
    if (root.state !== 'unknown' || !isLeadOf(root, victim)) return root;
    root.state = 'inhibited';
    this.#passId(root, victim);
    this.link(root, victim);
    return root;
  }

  /** Makes a victim an incident of its own, and returns its former root. */
  release(victim: Tracked): Tracked {
    const root = rootOf(victim);
    this.#leaveIdBehind(victim);
    victim.cause = null;
    victim.formerRoot = root;
    victim.hasOutlastedCause = true;
    return root;
  }

  /** A victim that leaves the incident to which it has given its id gets a new id, so that no id names two incidents. */
  #leaveIdBehind(victim: Tracked): void {
    if (victim.incidentId === rootOf(victim).incidentId)
      victim.incidentId = incidentIdOf(victim.finding.key, this.#now().wallMs);
  }
}

/** A victim whose cause has just ended is probably recovering, so an older fault that is merely possible does not take over. */
function isGuessDuringRecovery(victim: Tracked, cause: Tracked): boolean {
  const { end } = rootOf(victim);
  return victim.finding.certainty === 'possible' && end !== null && cause.addedAtMs < victim.linkedAtMs;
}

function isLeadOf({ finding }: Problem, { state, finding: harm }: Problem): boolean {
  return state === 'firing' && harm.about !== undefined && factsOf(finding).symptom === harm.about;
}

/** A mute that outlasts its cause has a stated limit, so only a finding that alerts gets the longer time. */
function recoveryMsOf({ finding }: Problem): number {
  const ownMs = finding.isQuiet === true ? undefined : kindOf(finding.cause).recoveryMs;
  return ownMs ?? problemLimits.recoveryMs;
}

function isIncident({ hasVictims, finding }: Problem): boolean {
  return hasVictims || finding.isQuiet !== true;
}
