/**
 * Plans the next message about one problem, as a cause or as a victim. It collects what reason.ts compares: the problem's
 * present state, and what people have been told. The counters hold what people know, so all senders plan alike.
 */
import { factsOf, type Finding, muteNameOf } from '@starling/monitor/api';
import { countsSiteOf } from '../../records/counted-sites.ts';
import type { Problem } from '../../core/incidents/problem.ts';
import { isHarm, isOutage, kindOf } from '../../core/findings/finding-kinds.ts';
import { type ExceptionSwitch, holds } from '../../core/findings/exceptions.ts';
import { confirmationIsNotWorse, guessedVictimIsNews, movedHarmIsNews, predictedHarmIsNoNews } from './exceptions.ts';
import type { Present, Reason, Recipient, Told } from './reason.ts';
import { changesOf, followUps, isEnd, isUpdate, newsOf, reasonToSend } from './reason.ts';
import type { Routing } from './routing.ts';
import { type KeyChange, keyOf, problemIdOf, type ToldCounts } from './told-counts.ts';
import type { Flapping } from './flapping.ts';
import type { ProblemCounters } from './problem-counters.ts';

export interface Pending {
  readonly reason: Reason;
  readonly status: 'begun' | 'ended';
  /** The message counters that the announcement changes. */
  readonly keys: readonly KeyChange[];
  readonly isUpdate: boolean;
  /** The names of the receivers that do not get the announcement of a cause. */
  readonly except: readonly string[];
  /** Since when an announcement with this status has been pending. */
  readonly sinceMs: number;
}

/** The part of `ProblemNews` that a plan reads and writes. */
interface PlannedProblem {
  pending: Pending | null;
  severity: Finding['severity'];
  readonly problem: Problem;
  readonly finding: Finding;
  readonly plan: ProblemPlan;
  readonly counters: ProblemCounters;
  readonly flapping: Flapping;
  readonly occurrence: number;
  readonly isTold: boolean;
  readonly isListed: boolean;
  readonly hasOwnMessage: boolean;
  readonly isAlerting: boolean;
  readonly isSilenced: boolean;
  readonly isMissed: boolean;
  readonly wasSilenced: boolean;
  readonly wasHeldBack: boolean;
}

export class ProblemPlan {
  readonly #news: PlannedProblem;
  readonly #counts: ToldCounts;
  readonly #exceptions: ExceptionSwitch;
  #hasWorsened = false;
  /** True if the problem has ended while people knew it as a victim, and no message has said so. */
  #hasEndedUntold = false;
  /** True if the finding was a suspicion while its incident was already critical. */
  #wasSuspected = false;
  /** The checks that the first message names as at risk, and the time at which that message was last planned. */
  #namedAtRisk: { readonly names: readonly string[]; readonly atMs: number } = { names: [], atMs: 0 };
  /** True if the finding itself does not alert, so that people hear of it only while it has victims. */
  #isOnlyCause: boolean;
  /** False once the problem was seen to stand alone. Senders that disagree about its role then do not argue for ever. */
  #mayBeFormerVictim = true;
  /** The cause in whose messages people have last seen the problem. */
  #listedUnder: PlannedProblem | null = null;
  /** The last such cause that had its message. A restart of a node can bring up another cause for a moment. */
  #lastToldCause: PlannedProblem | null = null;
  /**
   * True if this node has seen the problem stand alone before it had a message of its own. Only such a problem causes
   * an update when it becomes a victim, since the message about any other problem may have named its cause.
   */
  #wasToldApart = false;

  constructor(news: PlannedProblem, counts: ToldCounts, exceptions: ExceptionSwitch) {
    this.#news = news;
    this.#counts = counts;
    this.#exceptions = exceptions;
    this.#isOnlyCause = news.finding.isQuiet === true && news.finding.role === 'cause';
  }

  /** The state of the cause in whose messages people have last seen the problem. */
  get formerCauseState(): Problem['state'] | undefined {
    return this.#listedUnder?.problem.state;
  }

  /** Notes the changes of the problem that later messages depend on. */
  observe(): void {
    const {
      problem: { state, finding },
      isTold,
      isListed,
    } = this.#news;
    if (state === 'firing') this.#isOnlyCause = finding.isQuiet === true && (this.#isOnlyCause || !isTold);
    this.#hasEndedUntold = isListed && (this.#hasEndedUntold || state === 'ended');
    if (state === 'ended' && !isTold) this.#hasWorsened = this.#wasSuspected = false;
  }

  /** Plans the message about an incident that has this problem as its cause, with or without victims. */
  asCause(victims: readonly PlannedProblem[], routing: Routing, nowMs: number): void {
    const alerting = [this.#news, ...victims].filter(({ isAlerting }) => isAlerting).map(({ finding }) => finding);
    const state = this.#stateOfIncident(victims, alerting.length > 0);
    if (state === 'alerting') {
      this.#noteSeverity(alerting.some(({ severity }) => severity === 'critical') ? 'critical' : 'warning');
      this.#mayBeFormerVictim &&= this.#news.isListed || this.#news.problem.cause !== null;
      if (!this.#news.isTold) this.#namedAtRisk = { names: this.#news.finding.atRisk ?? [], atMs: nowMs };
    }
    this.#wasToldApart ||= !this.#news.hasOwnMessage;
    const present: Present = {
      ...this.#presentAs('cause', state),
      isMuted: this.#isMuted && victims.every((victim) => victim.plan.#isMuted || victim.problem.state === 'ended'),
      isLasting: this.#news.flapping.hasLasted(this.#news.severity),
      hasUntoldVictim: victims.some((victim) => this.#needsUpdateFor(victim, victims, nowMs)),
      explainsEarlierMessage: victims.some((victim) => this.#explainsMessageAbout(victim)),
      hasRelapsed: this.#hasEndedUntold,
      isMissed: this.#news.isMissed,
      isAcknowledged: this.#news.finding.acknowledged !== undefined,
    };
    const affected = this.#news.isListed && this.#mayBeFormerVictim;
    const told = { ...this.#news.counters.told, affected };
    const repeatMs = routing.select([this.#news.finding, ...alerting], this.#news.severity);
    const reasons = routing.receivers.map((name) =>
      reasonToSend(present, told, this.#recipientOf(name, repeatMs.get(name), victims, nowMs)),
    );
    // News that no receiver gets still changes the counters, which tell the other senders that nothing is left to send.
    const news = newsOf(present, told);
    const reason = news ?? followUps.find((followUp) => reasons.includes(followUp)) ?? null;
    const except = routing.receivers.filter((_, i) => reasons[i] !== reason);
    const keys = routing.receivers.flatMap((name, i): KeyChange[] => {
      const isSent = reasons[i] === reason;
      if (isSent && reason === 'reminder') return [[this.#news.counters.keyOf(`reminded ${name}`), 'next']];
      if (isSent || isEnd(reason)) return [[this.#news.counters.keyOf(`not ${name}`), 'even']];
      return news === null ? [] : [[this.#news.counters.keyOf(`not ${name}`), 'odd']];
    });
    const movedHarm = (news === null ? [] : victims).filter(
      (victim) =>
        victim.isAlerting &&
        victim.isListed &&
        isHarm(victim.finding) &&
        (!this.#news.hasOwnMessage || victim.plan.#isListedElsewhere(this.#news)),
    );
    keys.push(...movedHarm.map((victim): KeyChange => [victim.plan.#keyUnder(this.#news), 'odd']));
    this.#plan(reason, present, told, nowMs, { except, keys });
  }

  /** Plans the announcement of a victim. Only programs get it, since the message about the cause lists the victim. */
  asVictim(cause: PlannedProblem, nowMs: number): void {
    const { state, finding } = this.#news.problem;
    const isCauseKnown = cause.isTold || cause.pending?.status === 'begun';
    const isDue = this.#news.isAlerting && isCauseKnown;
    this.#mayBeFormerVictim = true;
    if (!this.#isListedElsewhere(cause)) this.#listedUnder = cause;
    if (this.#listedUnder?.hasOwnMessage === true) this.#lastToldCause = this.#listedUnder;
    if (isDue) this.#noteSeverity(finding.severity);
    const isLinked = state !== 'firing' || finding.causeKey !== undefined;
    const isExplained = isCauseKnown && cause.problem.state === 'firing' && isLinked;
    const idleState = state === 'ended' ? state : state === 'inhibited' && isExplained ? 'replaced' : 'held';
    const present = { ...this.#presentAs('victim', isDue ? 'alerting' : idleState), isExplained };
    this.#plan(newsOf(present, this.#news.counters.told), present, this.#news.counters.told, nowMs);
  }

  /** Returns true if people know a victim from a message that has not named this cause, and should hear of the link. */
  #explainsMessageAbout(victim: PlannedProblem): boolean {
    if (!this.#news.hasOwnMessage) return victim.hasOwnMessage && victim.problem.state === 'firing';
    // The tracker keeps a victim for a while after its link has ended, which is no reason for an update.
    if (!victim.isAlerting || victim.finding.causeKey !== this.#news.finding.key) return false;
    if (victim.hasOwnMessage && victim.plan.#wasToldApart) return true;
    const moved = { victim: victim.finding, isListedElsewhere: victim.plan.#isListedElsewhere(this.#news) };
    return holds(movedHarmIsNews, moved, this.#exceptions);
  }

  /** Returns true if people know the given cause, and know this problem only as the victim of another cause. */
  #isListedElsewhere(cause: PlannedProblem): boolean {
    const isOtherCause = [this.#listedUnder, this.#lastToldCause].every((known) => known !== null && known !== cause);
    return isOtherCause && this.#news.isListed && cause.hasOwnMessage && !this.#counts.isTold(this.#keyUnder(cause));
  }

  /** Returns the key of the counter that is odd once a message has said that this problem has moved to a cause. */
  #keyUnder(cause: PlannedProblem): string {
    return keyOf(this.#news.finding, `under ${problemIdOf(cause.finding)} ${this.#news.occurrence}`);
  }

  #stateOfIncident(victims: readonly PlannedProblem[], isAlerting: boolean): Present['state'] {
    const { state } = this.#news.problem;
    if (state === 'firing' && isAlerting && !this.#news.isSilenced) return this.#isFlappingVictim ? 'held' : 'alerting';
    if (victims.some((victim) => victim.isListed && victim.problem.state !== 'ended')) return 'held';
    if (state === 'ended') return state;
    // Another sender may see the finding alert, so only the end of its victims ends a non-alerting finding's incident.
    return this.#isOnlyCause && !isAlerting && victims.length > 0 ? 'harmless' : 'held';
  }

  /** True for a victim that has returned before its flapping cause. People were promised no message until it lasts. */
  get #isFlappingVictim(): boolean {
    return (
      this.#hasEndedUntold &&
      this.#news.flapping.isActive &&
      !this.#news.flapping.hasLasted(this.#news.finding.severity)
    );
  }

  #presentAs(role: Present['role'], state: Present['state']): Present {
    const { finding } = this.#news;
    // Slow requests that begin to fail are news, although they stay one finding and a warning.
    const isGrave = isOutage(finding) || finding.cause === 'requests-failing';
    const harm = isGrave ? 'outage' : kindOf(finding.cause).isSymptom === true ? 'mild' : undefined;
    return { role, state, harm, hasWorsened: this.#hasWorsened, isUnsilenced: this.#news.wasSilenced };
  }

  get #isMuted(): boolean {
    return this.#news.problem.state !== 'ended' && muteNameOf(this.#news.finding) !== null;
  }

  /** @param repeatMs the time between the receiver's reminders; undefined if no route selects the receiver */
  #recipientOf(
    name: string,
    repeatMs: number | undefined,
    victims: readonly PlannedProblem[],
    nowMs: number,
  ): Recipient {
    const isOld = (counter: string): boolean =>
      repeatMs !== undefined && nowMs - this.#news.counters.changedAtMs(counter) >= repeatMs;
    return {
      isSelected: repeatMs !== undefined,
      isLeftOut: this.#news.counters.isOdd(`not ${name}`),
      knowsVictim: victims.some((victim) => victim.hasOwnMessage && !victim.counters.isOdd(`not ${name}`)),
      isReminderDue: ['begun', 'critical', 'unsilenced', `not ${name}`, `reminded ${name}`].every(isOld),
    };
  }

  /** Returns true for harm that has been in no message, and for an untold victim behind a guess. */
  #needsUpdateFor(victim: PlannedProblem, victims: readonly PlannedProblem[], nowMs: number): boolean {
    const { finding, isTold } = victim;
    if (!victim.isAlerting) return victim.wasHeldBack && victim.problem.state === 'ended';
    // The failing requests of a site are no new harm for people who know that this site is down.
    const isKnownOutage = (other: PlannedProblem): boolean =>
      other.isTold &&
      other.isAlerting &&
      (other.finding.about === finding.about || countsSiteOf(finding, other.finding)) &&
      isOutage(other.finding);
    const isUntoldCount = !isTold && factsOf(finding).counted !== undefined;
    if (isUntoldCount && (isKnownOutage(this.#news) || victims.some(isKnownOutage))) return false;
    if (!isTold && holds(guessedVictimIsNews, finding, this.#exceptions)) return true;
    if (isTold ? !isOutage(finding) || !victim.counters.isOdd('mild') : !isHarm(finding)) return false;
    const { names: atRisk, atMs } = this.#namedAtRisk;
    const harm = { victim: finding, cause: this.#news.finding, atRisk, messageAgeMs: nowMs - atMs };
    return !holds(predictedHarmIsNoNews, harm, this.#exceptions);
  }

  #noteSeverity(severity: Finding['severity']): void {
    const { finding } = this.#news;
    // Notify again when a warning becomes critical. All senders must count alike: a finding that is no condition and is
    // critical from its start does not use the counter `critical`.
    if (severity === 'warning') this.#wasSuspected = false;
    else this.#wasSuspected ||= finding.suspicion !== undefined;
    const isRaised =
      finding.severity === 'warning' ||
      (this.#news.severity === 'warning' && this.#news.isTold) ||
      (finding.isCondition && !holds(confirmationIsNotWorse, { wasSuspected: this.#wasSuspected }, this.#exceptions));
    this.#hasWorsened = severity === 'critical' && (this.#hasWorsened || isRaised);
    this.#news.severity = severity;
  }

  #plan(
    reason: Reason | null,
    present: Present,
    told: Told,
    nowMs: number,
    { except, keys }: Pick<Pending, 'except' | 'keys'> = { except: [], keys: [] },
  ): void {
    if (reason === null) return void (this.#news.pending = null);
    const status = isEnd(reason) ? 'ended' : 'begun';
    const changes = Object.entries(changesOf(reason, present, told));
    this.#news.pending = {
      reason,
      status,
      except,
      keys: [...keys, ...changes.map(([counter, change]): KeyChange => [this.#news.counters.keyOf(counter), change])],
      isUpdate: status === 'begun' && reason !== 'selected' && isUpdate(present, told),
      sinceMs: this.#news.pending?.status === status ? this.#news.pending.sinceMs : nowMs,
    };
  }
}
