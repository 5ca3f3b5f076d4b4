/** Follows one problem, and what people have been told about it. problem-plan.ts plans its next message. */
import { describeIncidentTitle, type Finding, muteNameOf } from '@starling/monitor/api';
import { type Problem, rootOf } from '../../core/incidents/problem.ts';
import { kindOf } from '../../core/findings/finding-kinds.ts';
import type { ExceptionSwitch } from '../../core/findings/exceptions.ts';
import { type OwedReceipt, type Receipt, receiptCounterOf } from '../common/receipts-record.ts';
import { possibleIdsOf } from './addresses.ts';
import { Flapping } from './flapping.ts';
import { isUntold } from './missed-faults.ts';
import type { Addressee } from './recipients.ts';
import { Spacing } from './spacing.ts';
import type { ToldCounts } from './told-counts.ts';
import { type KnownProblem, toldSeverityOf } from './known-problem.ts';
import { ProblemCounters } from './problem-counters.ts';
import { type Pending, ProblemPlan } from './problem-plan.ts';

/** Another node may see a problem, and notify about it, earlier than this node. This is the largest expected lead. */
export const maxLagMs = 300_000;
/**
 * A probe sees a repair up to this long before the repaired machine does. The message that a cause lasts without harm waits
 * for this time, so that it does not call a repaired service down.
 */
const repairNoticeMs = 60_000;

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
  readonly counters: ProblemCounters;
  readonly plan: ProblemPlan;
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
  #observed: Pick<Problem, 'state' | 'finding'>;
  #changedAtMs: number;
  #alerts: number;
  /** True if this node has itself sent the alert that the next call of `observe` finds. */
  #hasJustAlerted = false;
  /** The occurrence that has ended before stalling senders could announce it. */
  #missed: Problem | null = null;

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
    this.counters = new ProblemCounters(counts, () => this.finding);
    this.plan = new ProblemPlan(this, counts, exceptions);
    this.#observed = { state, finding };
    this.#changedAtMs = nowMs;
    this.#alerts = this.counters.alerts;
    this.flapping = new Flapping(saved?.isFlapping === true, nowMs);
    if (saved !== undefined) return;
    // If no node was running when this problem last ended, the problem is still marked as "already notified". Clear
    // that mark, or the new occurrence would never cause a notification.
    for (const counter of ['begun', 'critical']) counts.reset(this.counters.keyOf(counter), nowMs, nowMs - maxLagMs);
    if (this.isSilenced) counts.reset(this.counters.keyOf('unsilenced'), nowMs);
  }

  get finding(): Finding {
    return this.problem.finding;
  }

  /** True if the last message about the problem said "firing". */
  get isTold(): boolean {
    return this.counters.isOdd('begun');
  }

  /** True if people know the problem only as a victim in the message about its cause. */
  get isListed(): boolean {
    return this.isTold && this.counters.isOdd('affected');
  }

  get hasOwnMessage(): boolean {
    return this.isTold && !this.isListed;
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
    return this.counters.occurrences('begun');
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
    const receipt = owed(possibleIdsOf(sink).map((id) => this.counters.keyOf(receiptCounterOf(id))));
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
    return receivers.filter((receiver) => this.counters.isOdd(`not ${receiver}`));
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
  observe(nowMs: number): void {
    const { state, finding } = this.problem;
    const before = this.#observed;
    const { isTold } = this;
    this.#observed = { state, finding };
    if (state !== before.state) {
      this.#changedAtMs = nowMs;
      this.#counts.reset(this.counters.keyOf('lasting'), nowMs);
    }
    if (state === 'firing') this.flapping.firedForMs = nowMs - this.#changedAtMs;
    this.plan.observe();
    this.isRestored &&= state !== 'firing' || kindOf(finding.cause).isTransient === true;
    // A problem that returns must not bring the spacing of its former incident to another incident.
    if (state === 'firing' && before.state === 'ended' && !isTold) this.spacing = new Spacing();
    if (this.isSilenced && before.finding.silence === undefined)
      this.#counts.reset(this.counters.keyOf('unsilenced'), nowMs);
    const isEndKnown = this.counters.isOdd('unsilenced') || (isTold && finding.acknowledged !== undefined);
    this.wasSilenced = state !== 'ended' && (this.isSilenced || (this.wasSilenced && !isEndKnown));
    this.wasListed = this.problem.cause !== null && (this.wasListed || (this.isListed && state !== 'inhibited'));
    this.flapping.observe(isTold, nowMs);
    this.#observeAlerts();
  }

  #observeAlerts(): void {
    const { alerts } = this.counters;
    this.alertedAtMs = alerts > this.#alerts ? this.counters.lastAlertAtMs : null;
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
}
