/**
 * Follows one problem, and collects what reason.ts compares: the problem's present state, and what people have been told
 * about it. The message counters hold what people know, so every sender comes to the same result.
 */
import { describeIncidentTitle, factsOf, type Finding, muteNameOf } from '@starling/monitor/api';
import { countsSiteOf } from '../common/counted-sites.ts';
import { type Problem, rootOf, type SavedProblem } from '../../core/incidents/problem.ts';
import { isHarm, isOutage, kindOf } from '../../core/findings/finding-kinds.ts';
import { type ExceptionSwitch, holds } from '../../core/findings/exceptions.ts';
import { type OwedReceipt, type Receipt, receiptCounterOf } from '../common/receipts-record.ts';
import { possibleIdsOf } from './addresses.ts';
import { confirmationIsNotWorse, guessedVictimIsNews, movedHarmIsNews, predictedHarmIsNoNews } from './exceptions.ts';
import { Flapping } from './flapping.ts';
import { isUntold } from './missed-faults.ts';
import type { Present, Reason, Recipient, Told } from './reason.ts';
import { changesOf, followUps, isEnd, isUpdate, newsOf, reasonToSend } from './reason.ts';
import type { Addressee } from './recipients.ts';
import type { Routing } from './routing.ts';
import { Spacing } from './spacing.ts';
import { type KeyChange, keyOf, problemIdOf, type ToldCounts } from './told-counts.ts';

/** Another node may see a problem, and notify about it, earlier than this node. This is the largest expected lead. */
export const maxLagMs = 300_000;
/**
 * A probe sees a repair up to this long before the repaired machine does. The message that a cause lasts without harm waits
 * for this time, so that it does not call a repaired service down.
 */
const repairNoticeMs = 60_000;

const comparedCounters = [
  'begun',
  'critical',
  'unsilenced',
  'affected',
  'mild',
  'acknowledged',
  'lasting',
  'muted',
] as const;

/** Each alert and each update about a cause raises at least one of these counters. */
export const alertCounters = ['begun', 'critical', 'unsilenced', 'lasting', 'repeated'] as const;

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

/** All times are on the monotonic clock. */
export class ProblemNews {
  /** The latest occurrence of the problem. */
  problem: Problem;
  zone: string | undefined;
  pending: Pending | null = null;
  /** The worst severity of the problem and its victims. After the end, the last such severity. */
  severity: Finding['severity'];
  /** True if a silence has covered the problem, and people have not been told of the silence's end. */
  wasSilenced: boolean;
  /** True if people have heard of the problem as a victim of its present incident. */
  wasListed = false;
  /** True for a problem from before a restart, until this node sees its fault again. A lacking result is no fault. */
  isRestored: boolean;
  /** The last time at which the first message had a reason to wait. */
  heldAtMs = Number.NEGATIVE_INFINITY;
  readonly flapping: Flapping;
  /** The spacing of the problem's incident, which all its members share. */
  spacing = new Spacing();
  /** True for harm that the spacing has kept from people. The next message names that harm, even if it has ended. */
  wasHeldBack = false;
  /** When any sender has alerted about the problem since the previous call of `observe`; otherwise null. */
  alertedAtMs: number | null = null;
  /** The title of the last alert of any sender; undefined if this node has not seen an alert. */
  toldTitle: string | undefined;
  /** The harm with which that title begins. */
  toldHarm: Finding['harm'];
  readonly #counts: ToldCounts;
  readonly #exceptions: ExceptionSwitch;
  /** The keys of the problem's counters, which are costly to compute. */
  readonly #keys = new Map<string, string>();
  #observed: Pick<Problem, 'state' | 'finding'>;
  #changedAtMs: number;
  #alerts: number;
  /** True if this node has itself sent the alert that the next call of `observe` finds. */
  #hasJustAlerted = false;
  #hasWorsened = false;
  /** The occurrence that has ended before stalling senders could announce it. */
  #missed: Problem | null = null;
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
  #listedUnder: ProblemNews | null = null;
  /** The last such cause that had its message. A restart of a node can bring up another cause for a moment. */
  #lastToldCause: ProblemNews | null = null;
  /**
   * True if this node has seen the problem stand alone before it had a message of its own. Only such a problem causes
   * an update when it becomes a victim, since the message about any other problem may have named its cause.
   */
  #wasToldApart = false;

  /** `saved` is given for a problem that was announced before a restart. */
  constructor(problem: Problem, counts: ToldCounts, exceptions: ExceptionSwitch, nowMs: number, saved?: KnownProblem) {
    const { state, finding } = problem;
    this.problem = problem;
    this.zone = saved?.zone;
    this.toldTitle = saved?.title;
    this.toldHarm = saved && finding.harm;
    this.severity = saved === undefined ? finding.severity : toldSeverityOf(saved);
    this.wasSilenced = saved?.wasSilenced === true;
    this.isRestored = saved !== undefined;
    this.#counts = counts;
    this.#exceptions = exceptions;
    this.#observed = { state, finding };
    this.#changedAtMs = nowMs;
    this.#alerts = this.#countAlerts();
    this.#isOnlyCause = finding.isQuiet === true && finding.role === 'cause';
    this.flapping = new Flapping(saved?.isFlapping === true, nowMs);
    if (saved !== undefined) return;
    // If no node was running when this problem last ended, the problem is still marked as "already notified". Clear
    // that mark, or the new occurrence would never cause a notification.
    for (const counter of ['begun', 'critical']) counts.reset(this.#keyOf(counter), nowMs, nowMs - maxLagMs);
    if (this.isSilenced) counts.reset(this.#keyOf('unsilenced'), nowMs);
  }

  get finding(): Finding {
    return this.problem.finding;
  }

  /** True if the last message about the problem said "firing". */
  get isTold(): boolean {
    return this.#isOdd('begun');
  }

  /** True if people know the problem only as a victim in the message about its cause. */
  get isListed(): boolean {
    return this.isTold && this.#isOdd('affected');
  }

  get hasOwnMessage(): boolean {
    return this.isTold && !this.isListed;
  }

  /** The state of the cause in whose messages people have last seen the problem. */
  get formerCauseState(): Problem['state'] | undefined {
    return this.#listedUnder?.problem.state;
  }

  /** A mute of the policy does not count: its finding is a note, which the message about its victims must name. */
  get isSilenced(): boolean {
    return this.finding.silence !== undefined && muteNameOf(this.finding) === null;
  }

  get isAlerting(): boolean {
    return this.problem.state === 'firing' && this.finding.isQuiet !== true && !this.isSilenced;
  }

  get endDelayMs(): number {
    const { state, end } = this.problem;
    if (this.pending?.reason === 'harmless') return repairNoticeMs;
    return state === 'inhibited' || end?.outcome === 'resolved' ? this.flapping.endDelayMs : 0;
  }

  /** Which occurrence of the problem the last message was about, counted from 1. */
  get occurrence(): number {
    return this.#counts.occurrences(this.#keyOf('begun'));
  }

  /** True if the problem is over, and no sender has said a word about it although one should have. */
  get isMissed(): boolean {
    return this.#missed === this.problem && isUntold(this.problem, this.#counts);
  }

  onMissed(problem: Problem): void {
    this.#missed = this.problem = problem;
    this.severity = 'critical';
  }

  /** Returns the receipt of a message that a destination is owed, if this node's knowledge agrees with that message. */
  debtTo(sink: Addressee, owed: OwedReceipt): Receipt[] {
    const receipt = owed(possibleIdsOf(sink).map((id) => this.#keyOf(receiptCounterOf(id))));
    if (receipt === undefined || receipt.occurrence !== this.occurrence) return [];
    const { status, note } = receipt;
    if (status === 'ended')
      return !this.isTold && (this.problem.state !== 'firing' || note === 'harmless') ? [receipt] : [];
    // The message about a cause now speaks for a victim that was first announced by itself.
    const isCovered = this.isListed && sink.receiver.getsEveryFinding !== true && note !== 'superseded';
    return this.isTold && !isCovered ? [receipt] : [];
  }

  /** Returns the receivers that did not get the messages about the problem. */
  leftOut(receivers: readonly string[]): string[] {
    return receivers.filter((receiver) => this.#isOdd(`not ${receiver}`));
  }

  /**
   * Returns true if the problem can be forgotten. The problem is kept for a few minutes, because a slower node may
   * still send "firing" for it. A victim is kept until the message about the end of its incident has listed it.
   */
  isObsolete(nowMs: number): boolean {
    const isAwaited = this.wasListed && rootOf(this.problem).state !== 'ended';
    const isIdle = this.problem.state !== 'firing' && !this.isTold && !this.flapping.hasMemory;
    return isIdle && !isAwaited && nowMs - this.#changedAtMs > maxLagMs;
  }

  /** Notes the changes of the problem and of its message counters. Call this method before planning. */
  // oxlint-disable-next-line complexity
  observe(nowMs: number): void {
    const { state, finding } = this.problem;
    const before = this.#observed;
    const { isTold } = this;
    this.#observed = { state, finding };
    if (state !== before.state) {
      this.#changedAtMs = nowMs;
      this.#counts.reset(this.#keyOf('lasting'), nowMs);
    }
    if (state === 'firing') this.flapping.firedForMs = nowMs - this.#changedAtMs;
    if (state === 'firing') this.#isOnlyCause = finding.isQuiet === true && (this.#isOnlyCause || !isTold);
    this.isRestored &&= state !== 'firing' || kindOf(finding.cause).isTransient === true;
    this.#hasEndedUntold = this.isListed && (this.#hasEndedUntold || state === 'ended');
    // A problem that returns must not bring the spacing of its former incident to another incident.
    if (state === 'firing' && before.state === 'ended' && !isTold) this.spacing = new Spacing();
    if (state === 'ended' && !isTold) this.#hasWorsened = this.#wasSuspected = false;
    if (this.isSilenced && before.finding.silence === undefined) this.#counts.reset(this.#keyOf('unsilenced'), nowMs);
    const isEndKnown = this.#isOdd('unsilenced') || (isTold && finding.acknowledged !== undefined);
    this.wasSilenced = state !== 'ended' && (this.isSilenced || (this.wasSilenced && !isEndKnown));
    this.wasListed = this.problem.cause !== null && (this.wasListed || (this.isListed && state !== 'inhibited'));
    this.flapping.observe(isTold, nowMs);
    const alerts = this.#countAlerts();
    const timesMs = alertCounters.map((counter) => this.#counts.changedAtMs(this.#keyOf(counter)));
    this.alertedAtMs = alerts > this.#alerts ? Math.max(...timesMs) : null;
    this.#alerts = alerts;
    if (this.alertedAtMs !== null && !this.#hasJustAlerted) this.#noteTitle();
    this.#hasJustAlerted = false;
  }

  /** Notes the title of an alert that this node sends. The finding may have changed when the counters show that alert. */
  onAlert(): void {
    this.#noteTitle();
    this.#hasJustAlerted = true;
  }

  #noteTitle(): void {
    this.toldTitle = describeIncidentTitle(this.finding);
    this.toldHarm = this.finding.harm;
  }

  /** Plans the message about an incident that has this problem as its cause, with or without victims. */
  planAsCause(victims: readonly ProblemNews[], routing: Routing, nowMs: number): void {
    const alerting = [this, ...victims].filter(({ isAlerting }) => isAlerting).map(({ finding }) => finding);
    const state = this.#stateOfIncident(victims, alerting.length > 0);
    if (state === 'alerting') {
      this.#noteSeverity(alerting.some(({ severity }) => severity === 'critical') ? 'critical' : 'warning');
      this.#mayBeFormerVictim &&= this.isListed || this.problem.cause !== null;
      if (!this.isTold) this.#namedAtRisk = { names: this.finding.atRisk ?? [], atMs: nowMs };
    }
    this.#wasToldApart ||= !this.hasOwnMessage;
    const present: Present = {
      ...this.#presentAs('cause', state),
      isMuted: this.#isMuted && victims.every((victim) => victim.#isMuted || victim.problem.state === 'ended'),
      isLasting: this.flapping.hasLasted(this.severity),
      hasUntoldVictim: victims.some((victim) => this.#needsUpdateFor(victim, victims, nowMs)),
      explainsEarlierMessage: victims.some((victim) => this.#explainsMessageAbout(victim)),
      hasRelapsed: this.#hasEndedUntold,
      isMissed: this.isMissed,
      isAcknowledged: this.finding.acknowledged !== undefined,
    };
    const affected = this.isListed && this.#mayBeFormerVictim;
    const told = { ...this.#told, affected };
    const repeatMs = routing.select([this.finding, ...alerting], this.severity);
    const reasons = routing.receivers.map((name) =>
      reasonToSend(present, told, this.#recipientOf(name, repeatMs.get(name), victims, nowMs)),
    );
    // News that no receiver gets still changes the counters, which tell the other senders that nothing is left to send.
    const news = newsOf(present, told);
    const reason = news ?? followUps.find((followUp) => reasons.includes(followUp)) ?? null;
    const except = routing.receivers.filter((_, i) => reasons[i] !== reason);
    const keys = routing.receivers.flatMap((name, i): KeyChange[] => {
      const isSent = reasons[i] === reason;
      if (isSent && reason === 'reminder') return [[this.#keyOf(`reminded ${name}`), 'next']];
      if (isSent || isEnd(reason)) return [[this.#keyOf(`not ${name}`), 'even']];
      return news === null ? [] : [[this.#keyOf(`not ${name}`), 'odd']];
    });
    const movedHarm = (news === null ? [] : victims).filter(
      (victim) =>
        victim.isAlerting &&
        victim.isListed &&
        isHarm(victim.finding) &&
        (!this.hasOwnMessage || victim.#isListedElsewhere(this)),
    );
    keys.push(...movedHarm.map((victim): KeyChange => [victim.#keyUnder(this), 'odd']));
    this.#plan(reason, present, told, nowMs, { except, keys });
  }

  /** Plans the announcement of a victim. Only programs get it, since the message about the cause lists the victim. */
  planAsVictim(cause: ProblemNews, nowMs: number): void {
    const { state, finding } = this.problem;
    const isCauseKnown = cause.isTold || cause.pending?.status === 'begun';
    const isDue = this.isAlerting && isCauseKnown;
    this.#mayBeFormerVictim = true;
    if (!this.#isListedElsewhere(cause)) this.#listedUnder = cause;
    if (this.#listedUnder?.hasOwnMessage === true) this.#lastToldCause = this.#listedUnder;
    if (isDue) this.#noteSeverity(finding.severity);
    const isLinked = state !== 'firing' || finding.causeKey !== undefined;
    const isExplained = isCauseKnown && cause.problem.state === 'firing' && isLinked;
    const idleState = state === 'ended' ? state : state === 'inhibited' && isExplained ? 'replaced' : 'held';
    const present = { ...this.#presentAs('victim', isDue ? 'alerting' : idleState), isExplained };
    this.#plan(newsOf(present, this.#told), present, this.#told, nowMs);
  }

  /** Returns true if people know a victim from a message that has not named this cause, and should hear of the link. */
  #explainsMessageAbout(victim: ProblemNews): boolean {
    if (!this.hasOwnMessage) return victim.hasOwnMessage && victim.problem.state === 'firing';
    // The tracker keeps a victim for a while after its link has ended, which is no reason for an update.
    if (!victim.isAlerting || victim.finding.causeKey !== this.finding.key) return false;
    if (victim.hasOwnMessage && victim.#wasToldApart) return true;
    const moved = { victim: victim.finding, isListedElsewhere: victim.#isListedElsewhere(this) };
    return holds(movedHarmIsNews, moved, this.#exceptions);
  }

  /** Returns true if people know the given cause, and know this problem only as the victim of another cause. */
  #isListedElsewhere(cause: ProblemNews): boolean {
    const isOtherCause = [this.#listedUnder, this.#lastToldCause].every((known) => known !== null && known !== cause);
    return isOtherCause && this.isListed && cause.hasOwnMessage && !this.#counts.isTold(this.#keyUnder(cause));
  }

  /** Returns the key of the counter that is odd once a message has said that this problem has moved to a cause. */
  #keyUnder(cause: ProblemNews): string {
    return keyOf(this.finding, `under ${problemIdOf(cause.finding)} ${this.occurrence}`);
  }

  #stateOfIncident(victims: readonly ProblemNews[], isAlerting: boolean): Present['state'] {
    const { state } = this.problem;
    if (state === 'firing' && isAlerting && !this.isSilenced) return this.#isFlappingVictim ? 'held' : 'alerting';
    if (victims.some((victim) => victim.isListed && victim.problem.state !== 'ended')) return 'held';
    if (state === 'ended') return state;
    // Another sender may see the finding alert, so only the end of its victims ends a non-alerting finding's incident.
    return this.#isOnlyCause && !isAlerting && victims.length > 0 ? 'harmless' : 'held';
  }

  /** True for a victim that has returned before its flapping cause. People were promised no message until it lasts. */
  get #isFlappingVictim(): boolean {
    return this.#hasEndedUntold && this.flapping.isActive && !this.flapping.hasLasted(this.finding.severity);
  }

  #presentAs(role: Present['role'], state: Present['state']): Present {
    const { finding } = this;
    // Slow requests that begin to fail are news, although they stay one finding and a warning.
    const isGrave = isOutage(finding) || finding.cause === 'requests-failing';
    const harm = isGrave ? 'outage' : kindOf(finding.cause).isSymptom === true ? 'mild' : undefined;
    return { role, state, harm, hasWorsened: this.#hasWorsened, isUnsilenced: this.wasSilenced };
  }

  get #isMuted(): boolean {
    return this.problem.state !== 'ended' && muteNameOf(this.finding) !== null;
  }

  get #told(): Told {
    const told: Record<string, boolean> = {};
    for (const counter of comparedCounters) told[counter] = this.#isOdd(counter);
    told['acknowledgement'] = this.finding.acknowledged !== undefined && this.#isOdd('acknowledgement');
    return told;
  }

  /** @param repeatMs the time between the receiver's reminders; undefined if no route selects the receiver */
  #recipientOf(name: string, repeatMs: number | undefined, victims: readonly ProblemNews[], nowMs: number): Recipient {
    const isOld = (counter: string): boolean =>
      repeatMs !== undefined && nowMs - this.#counts.changedAtMs(this.#keyOf(counter)) >= repeatMs;
    return {
      isSelected: repeatMs !== undefined,
      isLeftOut: this.#isOdd(`not ${name}`),
      knowsVictim: victims.some((victim) => victim.hasOwnMessage && !victim.#isOdd(`not ${name}`)),
      isReminderDue: ['begun', 'critical', 'unsilenced', `not ${name}`, `reminded ${name}`].every(isOld),
    };
  }

  /** Returns true for harm that has been in no message, and for an untold victim behind a guess. */
  #needsUpdateFor(victim: ProblemNews, victims: readonly ProblemNews[], nowMs: number): boolean {
    const { finding, isTold } = victim;
    if (!victim.isAlerting) return victim.wasHeldBack && victim.problem.state === 'ended';
    // The failing requests of a site are no new harm for people who know that this site is down.
    const isKnownOutage = (other: ProblemNews): boolean =>
      other.isTold &&
      other.isAlerting &&
      (other.finding.about === finding.about || countsSiteOf(finding, other.finding)) &&
      isOutage(other.finding);
    const isUntoldCount = !isTold && factsOf(finding).counted !== undefined;
    if (isUntoldCount && (isKnownOutage(this) || victims.some(isKnownOutage))) return false;
    if (!isTold && holds(guessedVictimIsNews, finding, this.#exceptions)) return true;
    if (isTold ? !isOutage(finding) || !victim.#isOdd('mild') : !isHarm(finding)) return false;
    const { names: atRisk, atMs } = this.#namedAtRisk;
    const harm = { victim: finding, cause: this.finding, atRisk, messageAgeMs: nowMs - atMs };
    return !holds(predictedHarmIsNoNews, harm, this.#exceptions);
  }

  #noteSeverity(severity: Finding['severity']): void {
    const { finding } = this;
    // Notify again when a warning becomes critical. All senders must count alike: a finding that is no condition and is
    // critical from its start does not use the counter `critical`.
    if (severity === 'warning') this.#wasSuspected = false;
    else this.#wasSuspected ||= finding.suspicion !== undefined;
    const isRaised =
      finding.severity === 'warning' ||
      (this.severity === 'warning' && this.isTold) ||
      (finding.isCondition && !holds(confirmationIsNotWorse, { wasSuspected: this.#wasSuspected }, this.#exceptions));
    this.#hasWorsened = severity === 'critical' && (this.#hasWorsened || isRaised);
    this.severity = severity;
  }

  #plan(
    reason: Reason | null,
    present: Present,
    told: Told,
    nowMs: number,
    { except, keys }: Pick<Pending, 'except' | 'keys'> = { except: [], keys: [] },
  ): void {
    if (reason === null) return void (this.pending = null);
    const status = isEnd(reason) ? 'ended' : 'begun';
    const changes = Object.entries(changesOf(reason, present, told));
    this.pending = {
      reason,
      status,
      except,
      keys: [...keys, ...changes.map(([counter, change]): KeyChange => [this.#keyOf(counter), change])],
      isUpdate: status === 'begun' && reason !== 'selected' && isUpdate(present, told),
      sinceMs: this.pending?.status === status ? this.pending.sinceMs : nowMs,
    };
  }

  #countAlerts(): number {
    return alertCounters.reduce((sum, counter) => sum + this.#counts.occurrences(this.#keyOf(counter)), 0);
  }

  #isOdd(counter: string): boolean {
    return this.#counts.isTold(this.#keyOf(counter));
  }

  #keyOf(counter: string): string {
    const { finding } = this;
    if (counter === 'acknowledgement') return keyOf(finding, `acknowledged ${finding.acknowledged?.time}`);
    let key = this.#keys.get(counter);
    if (key === undefined) this.#keys.set(counter, (key = keyOf(finding, counter)));
    return key;
  }
}

/**
 * Returns the causes that people know, if a lead has replaced them and has vanished before its own message. The victim stays
 * with such a cause while it recovers, and so gets neither an update nor a second end.
 */
export function replacedCausesOf(victim: ProblemNews, all: Iterable<ProblemNews>): ProblemNews[] {
  const root = rootOf(victim.problem);
  if (root.state !== 'unknown' || !victim.isListed) return [];
  return [...all].filter(
    (other) => other.problem.state === 'inhibited' && rootOf(other.problem) === root && other.hasOwnMessage,
  );
}

/** Returns the announced harm of a replaced lead. That harm speaks for the lead if people hear nothing of the new cause. */
export function announcedHarmOf({ problem, finding }: ProblemNews, all: Iterable<ProblemNews>): ProblemNews[] {
  const { symptom } = factsOf(finding);
  if (problem.state !== 'inhibited' || symptom === undefined) return [];
  return [...all].filter((harm) => harm.finding.about === symptom && harm.hasOwnMessage && harm.isAlerting);
}

/**
 * Returns the severity that people knew before a restart. Around a restart, a check that is down has no result for a
 * moment, which is shown as a warning. The return of its result must not count as a warning that has become critical.
 */
function toldSeverityOf({ finding, worst = finding }: SavedProblem): Finding['severity'] {
  return (kindOf(finding.cause).isTransient === true ? worst : finding).severity;
}
