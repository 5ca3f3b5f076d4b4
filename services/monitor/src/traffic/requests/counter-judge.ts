/** Applies the rule to the counts of one counter, and remembers what is usual for that counter (platform/learning.ts). */
import { acceptedAfterMs, provisionalMs } from '../../platform/learning.ts';
import { type Alarm, type CountedRequests, type Sign, signs, sumOf } from '../../records/request-counts.ts';
import { addCounts, badAnswersOf, type Counts, noCounts, stepMs } from './counts.ts';
import {
  type EvidenceState,
  type EvidenceStep,
  isDoubtful,
  noEvidence,
  shareOf,
  type Tally,
  withLearned,
  withoutRun,
  withStep,
} from './evidence.ts';
import { probesOfSite } from './own-failures.ts';
import { endShownMs, type RejectionMemory, RejectionWatch } from './rejection-watch.ts';
import { SteadyRate } from './steady-rate.ts';
import { SuccessWatch } from './successes.ts';

/** What a node keeps across a restart. Times are Unix times. */
export interface JudgeMemory extends Readonly<Record<Sign, EvidenceState>> {
  readonly hasLearned: boolean;
  readonly isCritical: boolean;
  /** The usual number of good answers a second. */
  readonly goodRate: number;
  readonly countedAtMs: number;
  /** Absent in the files of releases up to 0.8.0. */
  readonly rejections?: RejectionMemory;
}

export interface JudgedStep {
  readonly counts: Counts;
  /** The counts of preceding steps that have arrived late, oldest first. */
  readonly earlier?: readonly Counts[] | undefined;
  readonly seconds: number;
  readonly nowMs: number;
  /** True while the probe of one of the counter's sites fails. */
  readonly isProbeFailing: boolean;
  /** True while the owner has closed one of the counter's sites on purpose. */
  readonly isClosed?: boolean;
  /** True while none of the counter's sites has a probe that has worked. */
  readonly isUnproven?: boolean;
  /** The failing share from which an alarm is critical. */
  readonly criticalShare: number;
}

type CountedStep = Pick<JudgedStep, 'counts' | 'seconds'>;

/** The lowest usual shares. An alarm then begins at about 1 %, 7 % and 28 %. */
const floors: Readonly<Record<Sign, number>> = { failed: 0.0025, left: 0.02, slow: 0.1 };
/**
 * The shares that count as usual while a counter has no past. An alarm then begins at about 12 % and 28 %. No share of slow answers is
 * plainly bad, because a site may serve only downloads.
 */
const assumedShares: Readonly<Record<Sign, number>> = { failed: 0.035, left: 0.1, slow: 1 };
const learning = { steps: 6, requests: 100 } as const;
/** A provisional share is replaced if it predicts `minExpected` bad answers in the window, and under `share` of them come. */
const relearning = { minExpected: 20, share: 0.25 } as const;
/** The published counts cover this many steps. The last steps of them show whether visitors are served. */
const windowSteps = 10;
const recentSteps = 2;
/** A loss of good answers is measured against these steps, without the steps of the window. */
const earlierSteps = 40;
const stepSeconds = stepMs / 1_000;
const minGoodAnswers = 10;
const missingAfterMs = 4 * stepMs;
/** For this time after a failed probe, one step with nothing but good answers may end an outage. */
const recoveryMs = 4 * stepMs;
const outageShare = 0.5;
/** The usual rate follows the time of day within an hour, but a sudden loss of visitors only within a day. */
const rateWeights = { usual: stepMs / 3_600_000, afterLoss: stepMs / 86_400_000 } as const;

export class CounterJudge {
  /** The totals since the start of the node. */
  readonly totals: Counts = noCounts();
  /** The sum of the steps that have arrived last. */
  latest: CountedStep | undefined;
  readonly successes = new SuccessWatch();
  readonly rejections: RejectionWatch;
  readonly #evidence: Record<Sign, EvidenceState>;
  readonly #steady: Record<Sign, SteadyRate>;
  #hasLearned: boolean;
  #isCritical: boolean;
  #goodRate: number;
  #countedAtMs: number;
  #stepCount = 0;
  /** False if the usual shares are from an earlier run of the node, or from another node. */
  #isSelfTaught: boolean;
  /** True if a visitor has got a good answer since the node started, and since a site of the counter was last closed. */
  #hasServed = false;
  /** The first steps give a plain mean of the good answers, unless an earlier run of the node has left a rate. */
  #rateCount: number;
  #steps: readonly CountedStep[] = [];
  #probeFailedAtMs = Number.NEGATIVE_INFINITY;
  #end = { atMs: Number.NEGATIVE_INFINITY, isAccepted: false, harmUntilMs: 0 };

  constructor(memory?: JudgeMemory) {
    const { failed = noEvidence, left = noEvidence, slow = noEvidence } = memory ?? {};
    this.#evidence = { failed, left, slow };
    this.rejections = new RejectionWatch(memory?.rejections);
    const steadyOf = ({ usual }: EvidenceState): SteadyRate => new SteadyRate(usual.bad);
    this.#steady = { failed: steadyOf(failed), left: steadyOf(left), slow: steadyOf(slow) };
    this.#hasLearned = memory?.hasLearned ?? false;
    this.#isSelfTaught = !this.#hasLearned;
    this.#isCritical = memory?.isCritical ?? false;
    this.#goodRate = memory?.goodRate ?? 0;
    this.#rateCount = this.#goodRate > 0 ? Number.POSITIVE_INFINITY : 0;
    this.#countedAtMs = memory?.countedAtMs ?? 0;
  }

  /** A router that starts on another machine during a fault must not learn that fault as usual. */
  static inheriting(usual: CountedRequests['usual']): CounterJudge {
    const judge = new CounterJudge();
    // The share of an outage would hide nearly every later fault, so the counter learns anew.
    if (Math.max(usual.failed, usual.left) >= outageShare) return judge;
    const requests = 10 * learning.requests;
    for (const sign of signs)
      judge.#evidence[sign] = withLearned(noEvidence, { requests, bad: requests * usual[sign] });
    judge.#hasLearned = true;
    judge.#isSelfTaught = false;
    return judge;
  }

  get memory(): JudgeMemory {
    return {
      ...this.#evidence,
      hasLearned: this.#hasLearned,
      isCritical: this.#isCritical,
      goodRate: this.#goodRate,
      countedAtMs: this.#countedAtMs,
      rejections: this.rejections.memory,
    };
  }

  get countedAtMs(): number {
    return this.#countedAtMs;
  }

  get #window(): readonly CountedStep[] {
    return this.#steps.slice(-windowSteps);
  }

  get alarm(): Alarm | null {
    const sign = signs.find((candidate) => this.#evidence[candidate].isOpen);
    if (sign === undefined) return null;
    const { sinceMs, run, harm } = this.#evidence[sign];
    const { requests, bad } = harm ?? run;
    return { sign, isCritical: this.#isCritical, sinceMs, requests, bad };
  }

  /** True while an alarm or a rise of this counter is a finding. */
  get hasFinding(): boolean {
    return this.alarm !== null || this.rejections.openRise !== undefined;
  }

  /** The end of the last bad step of the open alarm, or else of the latest alarm; 0 if there is none. */
  get #harmUntilMs(): number {
    const { alarm } = this;
    return alarm === null ? this.#end.harmUntilMs : (this.#evidence[alarm.sign].harm?.untilMs ?? 0);
  }

  hasJustEnded(nowMs: number): boolean {
    return nowMs - this.#end.atMs < endShownMs;
  }

  step({ earlier = [], ...step }: JudgedStep): void {
    const lateSteps = earlier.map((counts, index) => {
      return { ...step, counts, seconds: stepSeconds, nowMs: step.nowMs - (earlier.length - index) * stepMs };
    });
    const steps = [...lateSteps, step];
    for (const each of steps) this.#applyStep(each);
    this.latest = { counts: sumOfSteps(steps), seconds: secondsOf(steps) };
  }

  #applyStep(step: JudgedStep): void {
    const { counts, seconds, nowMs } = step;
    const hadAlarm = this.alarm !== null;
    this.#countedAtMs = Math.round(nowMs);
    this.#steps = [...this.#steps.slice(1 - earlierSteps), { counts, seconds }];
    addCounts(this.totals, counts);
    this.successes.step(counts, nowMs);
    this.#hasServed = step.isClosed !== true && (this.#hasServed || goodAnswersOf(counts) > 0);
    // The probe forgets a removed backend after half an hour. Its site stays closed until a visitor gets a good answer.
    const isClosed = step.isClosed === true || (step.isUnproven === true && !this.#hasServed);
    // The answers of a closed site neither open an alarm nor teach what is usual. An earlier alarm still needs good answers.
    if (isClosed && !hadAlarm) {
      for (const sign of signs) this.#evidence[sign] = withoutRun(this.#evidence[sign]);
    } else this.#evaluate({ ...step, isClosed }, hadAlarm);
    // A probe that has never worked sends no message, so only a rise can tell that a new route rejects a site's visitors.
    const needsRise = step.isUnproven === true && step.isClosed !== true && this.rejections.usualShares !== undefined;
    const isFailing = (!needsRise && (step.isProbeFailing || isClosed)) || this.#evidence.failed.isOpen;
    this.rejections.step(counts, this.#countedAtMs, isFailing, needsRise ? probesOfSite : 1);
  }

  #evaluate(step: JudgedStep, hadAlarm: boolean): void {
    const { nowMs, isProbeFailing } = step;
    const harmUntilMs = this.#harmUntilMs;
    // The rule would need minutes to see a recovery on a quiet site, and would outlast the incident of the probe.
    const hasProbeRecovered = !isProbeFailing && nowMs - this.#probeFailedAtMs <= recoveryMs;
    if (isProbeFailing) this.#probeFailedAtMs = nowMs;
    const wasSlow = this.#evidence.slow.isOpen;
    const isAccepted = signs.map((sign) => this.#evaluateSign(sign, step, hasProbeRecovered)).includes(true);
    if (!wasSlow && this.#evidence.slow.isOpen) this.#requireLostFastAnswers(nowMs);
    this.#stepCount++;
    const hasPast = this.#stepCount >= learning.steps && this.#evidence.failed.usual.requests >= learning.requests;
    this.#hasLearned ||= isAccepted || (hasPast && !this.#hasDoubt);
    if (this.#isSelfTaught && this.#stepCount * stepMs < provisionalMs) this.#forgetEarlyFault(nowMs);
    this.#isCritical = this.alarm !== null && (this.#isCritical || (step.isClosed !== true && this.#isGrave(step)));
    if (hadAlarm && this.alarm === null) this.#end = { atMs: nowMs, isAccepted, harmUntilMs };
    if (!isProbeFailing && step.isClosed !== true) this.#learnRates(step);
  }

  /** Returns true if the alarm of the sign has lasted for so long that its share has become the usual share. */
  #evaluateSign(sign: Sign, step: JudgedStep, hasProbeRecovered: boolean): boolean {
    const before = this.#evidence[sign];
    if (before.isOpen && step.nowMs - before.sinceMs >= acceptedAfterMs) {
      // The failures of a closed site would hide every fault after the site has opened again.
      this.#evidence[sign] = { ...noEvidence, usual: step.isClosed === true ? before.usual : before.run };
      this.#steady[sign] = new SteadyRate();
      return true;
    }
    // The probe already reports this outage, and a counter without a past has nothing to add.
    if (!this.#hasLearned && step.isProbeFailing && !before.isOpen) return false;
    const tally = tallyOf(sign, step);
    const steadyShare = this.#steady[sign].shareAmong(tally.requests);
    const learnedShare = Math.max(floors[sign], steadyShare, shareOf(before.usual));
    const usualShare = this.#hasLearned ? learnedShare : assumedShares[sign];
    const isOver = hasProbeRecovered && shareOf(before.run) >= outageShare && tally.requests > 0 && tally.bad === 0;
    this.#evidence[sign] = isOver ? withoutRun(before) : withStep(before, tally, usualShare);
    if (!this.#hasLearned && this.#evidence[sign].isOpen) this.#steady[sign] = new SteadyRate();
    return false;
  }

  /**
   * Holds back a new alarm about slow answers unless they have taken the place of fast answers. Uploads and long polls come on
   * top of the fast answers, and become the steady rate of slow answers after 20 minutes.
   */
  #requireLostFastAnswers(nowMs: number): void {
    const evidence = this.#evidence.slow;
    const { requests, bad } = evidence.run;
    const steps = 1 + (nowMs - evidence.sinceMs) / stepMs;
    const expected = this.#goodRate * stepSeconds * steps;
    const lost = expected - (requests - bad);
    const areAdded = lost < Math.min(bad, expected) / 2;
    // Visitors come in bursts, so a loss within the standard deviation of this site's steps may be a pause.
    if (!areAdded && lost >= deviationOf(this.#steps) * Math.sqrt(steps)) return;
    this.#evidence.slow = { ...evidence, isOpen: false };
    if (!areAdded || steps < earlierSteps) return;
    this.#evidence.slow = withoutRun(evidence);
    this.#steady.slow = new SteadyRate((bad / steps) * (86_400_000 / stepMs));
  }

  /** Replaces each usual share that the last five minutes show to be the share of a fault. */
  #forgetEarlyFault(nowMs: number): void {
    if (this.#window.length < windowSteps || this.#hasDoubt) return;
    const counts = sumOfSteps(this.#window);
    for (const sign of signs) {
      const recent: Tally = tallyOf(sign, { counts, nowMs, isProbeFailing: false });
      const expected = shareOf(this.#evidence[sign].usual) * recent.requests;
      if (expected < relearning.minExpected || recent.bad >= relearning.share * expected) continue;
      this.#evidence[sign] = withLearned(noEvidence, recent);
      this.#steady[sign] = new SteadyRate();
    }
  }

  describe(nowMs: number): Omit<CountedRequests, 'name' | 'sites' | 'unit' | 'slowAfterMs'> {
    const counts = sumOfSteps(this.#window);
    const { requests, timed, slow, durationMs } = counts;
    const rise = this.rejections.riseAt(nowMs);
    const usualOfRises = this.rejections.usualShares;
    const usualOf = (sign: Sign): number => shareOf(this.#evidence[sign].usual);
    return {
      state: this.#stateAt(nowMs),
      seconds: Math.round(secondsOf(this.#window)),
      requests,
      failed: badAnswersOf(counts),
      timed,
      slow,
      meanMs: timed === 0 ? 0 : Math.round(durationMs / timed),
      usual: { failed: usualOf('failed'), left: usualOf('left'), slow: usualOf('slow') },
      alarm: this.alarm,
      ...(rise && { rise }),
      ...(usualOfRises && { usualOfRises }),
      ...((this.alarm !== null || this.hasJustEnded(nowMs)) && { harmUntilMs: this.#harmUntilMs }),
    };
  }

  get #hasDoubt(): boolean {
    return signs.some((sign) => this.#evidence[sign].isOpen || isDoubtful(this.#evidence[sign]));
  }

  #stateAt(nowMs: number): CountedRequests['state'] {
    if (this.#window.length === 0 || nowMs - this.#countedAtMs >= missingAfterMs) return 'missing';
    // Other nodes take the end of an alarm for a recovery only if the counter is no longer learning.
    if (!this.#hasLearned && (this.alarm !== null || !this.hasJustEnded(nowMs))) return 'learning';
    if (this.#hasDoubt) return 'doubtful';
    if (this.#end.isAccepted && this.hasJustEnded(nowMs)) return 'accepted';
    const steps = this.#window.slice(-recentSteps);
    const recent = sumOfSteps(steps);
    const good = goodAnswersOf(recent);
    const expected = this.#goodRate * secondsOf(steps);
    // A front page that rejects every visitor leaves the other pages their good answers.
    const isServing = good >= Math.max(minGoodAnswers, expected / 2) && recent.rejected <= recent.requests / 10;
    return isServing ? 'usual' : 'calm';
  }

  /**
   * An alarm is critical if failures have taken the place of good answers. A stranger only adds failures, a pause only takes good
   * answers away, and a drained host loses far more good answers than its balancer's health checks add failures.
   */
  #isGrave({ criticalShare }: JudgedStep): boolean {
    if (!this.#evidence.failed.isOpen && !this.#evidence.left.isOpen) return false;
    const recent = this.#steps.slice(-2 * recentSteps);
    const earlier = this.#steps.slice(0, -windowSteps);
    const seconds = secondsOf(recent);
    // The usual rate stands still during an alarm and after a sudden loss, so the night would look like lost visitors.
    const expected = seconds * Math.min(this.#goodRate, rateOf(earlier, goodAnswersOf) ?? this.#goodRate);
    const lost = expected - goodAnswersOf(sumOfSteps(recent));
    const added = badAnswersOf(sumOfSteps(recent)) - seconds * (rateOf(earlier, badAnswersOf) ?? 0);
    // A change within three standard deviations is chance.
    return Math.min(lost, added) >= Math.max(0.9 * criticalShare * expected, 3 * Math.sqrt(expected), 1);
  }

  #learnRates(step: JudgedStep): void {
    for (const sign of signs) {
      const { bad, excused } = tallyOf(sign, step);
      const evidence = this.#evidence[sign];
      if (!evidence.isOpen && !isDoubtful(evidence)) this.#steady[sign].learn(Math.max(0, bad - excused));
    }
    const rate = goodAnswersOf(step.counts) / step.seconds;
    if (this.#hasDoubt) return;
    const weight = rate < this.#goodRate / 2 && this.#goodRate > 1 ? rateWeights.afterLoss : rateWeights.usual;
    this.#goodRate += (rate - this.#goodRate) * (++this.#rateCount <= 2 * windowSteps ? 1 / this.#rateCount : weight);
  }
}

function tallyOf(
  sign: Sign,
  { counts, nowMs, isProbeFailing }: Pick<JudgedStep, 'counts' | 'nowMs' | 'isProbeFailing'>,
): EvidenceStep {
  const endMs = Math.round(nowMs);
  // Metrics include Starling's own probes, whose failures are no second witness.
  const probes = Number(isProbeFailing);
  if (sign === 'slow')
    return { requests: counts.timed, bad: counts.slow, excused: (counts.slowAgain ?? 0) + probes, endMs };
  if (sign === 'left')
    return { requests: counts.requests, bad: counts.left, excused: counts.leftAgain + probes, endMs };
  // Metrics know no clients, but the failures that a scanner causes come with many rejections.
  const excused = Math.max(counts.failedAgain, Math.floor((counts.rejected - counts.scanned) / 10)) + probes;
  // The rejections of a known scanner must neither excuse the failures of visitors, nor lower their share.
  return { requests: counts.requests - counts.scanned, bad: counts.failed, excused, endMs };
}

/** Returns the standard deviation of the good answers in a step. */
function deviationOf(steps: readonly CountedStep[]): number {
  const mean = goodAnswersOf(sumOfSteps(steps)) / steps.length;
  return Math.sqrt(sumOf(steps, ({ counts }) => (goodAnswersOf(counts) - mean) ** 2) / steps.length);
}

/** Returns the answers a second, or undefined if there are no steps. */
function rateOf(steps: readonly CountedStep[], answersOf: (counts: Counts) => number): number | undefined {
  return steps.length === 0 ? undefined : answersOf(sumOfSteps(steps)) / secondsOf(steps);
}

function secondsOf(steps: readonly CountedStep[]): number {
  return sumOf(steps, ({ seconds }) => seconds);
}

function goodAnswersOf({ requests, failed, rejected, left }: Counts): number {
  return requests - failed - rejected - left;
}

function sumOfSteps(steps: readonly Pick<JudgedStep, 'counts'>[]): Counts {
  return steps.reduce((sum, { counts }) => addCounts(sum, counts), noCounts());
}
