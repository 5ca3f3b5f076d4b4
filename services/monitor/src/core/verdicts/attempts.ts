/**
 * Evaluates the attempts that one place makes to use one service. The result is the place's vote: whether the service
 * is down from here, and whether it is slow or unreliable. verdict.ts combines the votes of all places.
 *
 * One attempt a minute is too few for a share or a median, so a failed or slow attempt raises the rate:
 *
 *     attempts.add({ hasFailed, durationMs }, clock.now());
 *     publish(kind, { isDown: attempts.isDown, quality: attempts.quality });
 *     scheduler.after(attempts.takeExtraAttempt(clock.now()) ? raisedIntervalMs : intervalMs, probe);
 */
import { dayMs, hourMs } from '@starling/contract';
import type { Now } from '@starling/gossip';
import { acceptedAfterMs, provisionalMs } from '../../platform/learning.ts';
import { medianOf } from '../../platform/statistics.ts';
import { goodQuality, type Quality } from './quality.ts';

export interface Attempt {
  readonly hasFailed: boolean;
  /** Null if the duration says nothing about the service, as on an overloaded machine. */
  readonly durationMs: number | null;
  /** True if a stall of this process may have lengthened the attempt. A further attempt then measures the duration. */
  readonly wasStalled?: boolean;
  /** How many such failures in a row mean "down" for a service that was reliable so far. The default is 2. */
  readonly failuresForDown?: number;
  /** How many attempts were due since the first failure. The omitted attempts count as failed. */
  readonly dueAttempts?: number;
}

/** A limit of `Infinity` switches its verdict off. */
export interface QualityLimits {
  /** The duration from which an attempt is slow. The default follows from the usual duration. */
  readonly slowMs?: number | null;
  /** Replaces the default rule by which the limit follows from the usual duration. */
  readonly slowMsFor?: (usualMs: number) => number;
  /** The duration from which an attempt is slow while the usual duration is unknown. The default is 5 s. */
  readonly plainlySlowMs?: number;
  /** The fraction of failed attempts from which a service is unreliable. The default is a tenth. */
  readonly unreliableShare?: number | null;
  /** How long the attempts must be slow. The default is 3 minutes. */
  readonly slowForMs?: number;
  /** The time over which the failures must be scattered. The default is 2 minutes. */
  readonly unreliableForMs?: number;
}

/** The time between two attempts while a place has a suspicion. */
export const raisedIntervalMs = 5_000;
/** A place makes at most this many extra attempts in a row, and earns as many again in an hour. */
export const maxExtraAttempts = 120;

export class Attempts {
  limits: QualityLimits;
  readonly #failures: FailureShare;
  readonly #durations: Durations;
  #extraAttempts = maxExtraAttempts;
  #earnedAtMs: number | null = null;

  /** @param earlier what this place, or the place that it replaces, published last */
  constructor(limits: QualityLimits = {}, earlier: Quality = goodQuality) {
    this.limits = limits;
    this.#failures = new FailureShare(earlier.unreliable);
    this.#durations = new Durations(earlier);
  }

  /** True if so many attempts in a row have failed that chance does not explain them. */
  get isDown(): boolean {
    return this.#failures.isDown;
  }

  /** The Unix time of the first of the present failures in a row; null if the last attempt passed. */
  get failingSinceMs(): number | null {
    return this.#failures.run?.sinceMs ?? null;
  }

  get quality(): Quality {
    return { ...this.#durations.quality, unreliable: this.#failures.degradation };
  }

  add(attempt: Attempt, now: Now): void {
    this.#failures.add(attempt, now, this.limits);
    if (attempt.hasFailed) return;
    if (attempt.wasStalled === true) this.#durations.addStalled();
    else this.#durations.add(attempt.durationMs, now, this.limits);
  }

  /** Raises the rate because another place finds the service unreliable. Returns true if this place had no suspicion. */
  suspect(): boolean {
    return this.#failures.suspect();
  }

  /** Returns true if the next attempt should follow after `raisedIntervalMs`, and counts it against the limit. */
  takeExtraAttempt({ monotonicMs }: Now): boolean {
    const earned = (maxExtraAttempts * (monotonicMs - (this.#earnedAtMs ?? monotonicMs))) / hourMs;
    this.#extraAttempts = Math.min(maxExtraAttempts, this.#extraAttempts + earned);
    this.#earnedAtMs = monotonicMs;
    // A failure is always repeated until it is confirmed, so that the limit never delays an outage.
    if (this.#failures.run !== null && !this.isDown) return true;
    const needsDurations = this.#failures.run === null && this.#durations.isUndecided;
    if (this.#extraAttempts < 1 || !(needsDurations || this.#failures.isSuspicious)) return false;
    this.#extraAttempts -= 1;
    return true;
  }
}

const defaultUnreliableShare = 0.1;
/** A service is unreliable after this many separate runs of failures. A restart of the service causes only one run. */
const runsForUnreliable = { suspected: 2, confirmed: 5 } as const;
const minUnreliableMs = 120_000;
/** A run of failures that outlasts its confirmation by this many attempts is an outage, and no part of a share. */
const outageAttempts = 3;

/** Counts scattered failures, from the first failure until many attempts in a row have passed. */
class FailureShare {
  /** The present failures in a row, and how many of them mean "down". */
  run: { count: number; readonly needed: number; readonly sinceMs: number } | null = null;
  degradation: Quality['unreliable'];
  /** For each of the latest attempts, true if it failed. Null while there is no suspicion. */
  #window: boolean[] | null;
  #start: Now | null = null;

  constructor(earlier: Quality['unreliable']) {
    this.degradation = earlier;
    this.#window = earlier && [];
  }

  get isDown(): boolean {
    return this.run !== null && this.run.count >= this.run.needed;
  }

  get isSuspicious(): boolean {
    return this.#window !== null;
  }

  suspect(): boolean {
    if (this.#window !== null || this.run !== null) return false;
    this.#window = [];
    return true;
  }

  // oxlint-disable-next-line complexity
  add({ hasFailed, failuresForDown = 2, dueAttempts = 0 }: Attempt, now: Now, limits: QualityLimits): void {
    const limit = limits.unreliableShare ?? defaultUnreliableShare;
    if (hasFailed) {
      this.run ??= { count: 0, needed: Math.max(failuresForDown, this.#unlikelyRunLength()), sinceMs: now.wallMs };
      // A further attempt must confirm the failure, because the service may have worked during the omitted attempts.
      this.run.count = Math.max(this.run.count + 1, Math.min(this.run.needed - 1, dueAttempts));
      if (this.run.count >= this.run.needed + outageAttempts) return this.#forget();
      this.#window ??= [];
      this.#start ??= now;
    } else {
      this.run = null;
    }
    if (this.#window === null) return;
    // A service at the limit would have failed three times in this many attempts.
    const passesForEnd = Math.max(30, Math.ceil(3 / limit));
    const window = (this.#window = [...this.#window, hasFailed].slice(-4 * passesForEnd));
    if (window.length - 1 - window.lastIndexOf(true) >= passesForEnd) return this.#forget();
    const start = this.#start;
    // Evaluate a run of failures only when it has ended, since it may still become an outage.
    if (start === null || hasFailed) return;
    const share = window.filter(Boolean).length / window.length;
    const runs = countRuns(window);
    if (this.degradation === null && (runs < runsForUnreliable.suspected || share < limit / 2)) return;
    const hasLasted = now.monotonicMs - start.monotonicMs >= (limits.unreliableForMs ?? minUnreliableMs);
    const isProven = hasLasted && runs >= runsForUnreliable.confirmed && share >= limit;
    const isConfirmed = this.degradation?.isConfirmed === true || isProven;
    this.degradation = { isConfirmed, sinceMs: this.degradation?.sinceMs ?? start.wallMs, share };
  }

  /** Returns the length of a run that the scattered failures so far produce by chance once in 1,000 attempts. */
  #unlikelyRunLength(): number {
    if (this.#window === null) return 0;
    // A single run was a short outage, and must not delay the verdict on the next outage.
    const failures = countRuns(this.#window) > 1 ? this.#window.filter(Boolean).length : 0;
    const share = failures / (this.#window.length + 4);
    return Math.ceil(Math.log(0.001) / Math.log(Math.min(0.6, Math.max(0.25, share))));
  }

  #forget(): void {
    this.#window = null;
    this.#start = null;
    this.degradation = null;
  }
}

function countRuns(window: readonly boolean[]): number {
  return window.filter((isFailure, index) => isFailure && window[index - 1] !== true).length;
}

/** By default an attempt is slow if it takes `slowFactor` times as long as usual, plus a time that a person notices. */
const slowFactor = 5;
const noticeableMs = 250;
/** While the usual duration is unknown, an attempt is slow from this duration on. Healthy pages can take 3 or 4 s. */
const defaultPlainlySlowMs = 5_000;
const medianAttempts = 9;
/** A measured duration also stands for up to this many stalled attempts before it, so that a starved place votes in time. */
const maxStalledAttempts = 2;
const minSlowMs = 180_000;
/** The usual duration at most doubles or halves in these times, so that it does not follow a fault upwards. */
const adaptation = { doublingMs: dayMs, halvingMs: 3 * hourMs } as const;

function defaultSlowMsFor(usualMs: number): number {
  return slowFactor * usualMs + noticeableMs;
}

/** Compares the median duration of the latest passing attempts with the usual duration (platform/learning.ts). */
class Durations {
  /** True while the latest attempt contradicts the vote, or the vote is only a suspicion. */
  isUndecided = false;
  #usualMs: number;
  #slow: Quality['slow'];
  #latest: number[] = [];
  #stalledAttempts = 0;
  #previous: Now | null = null;
  #slowStart: Now | null = null;
  /** Until this time on the monotonic clock, the usual duration rests on the first attempts alone. */
  #provisionalUntilMs = Number.NEGATIVE_INFINITY;

  constructor({ usualMs, slow }: Quality) {
    this.#usualMs = usualMs;
    this.#slow = slow;
  }

  get quality(): Pick<Quality, 'usualMs' | 'slow'> {
    return { usualMs: Math.round(this.#usualMs), slow: this.#slow };
  }

  addStalled(): void {
    this.isUndecided = true;
    this.#stalledAttempts = Math.min(maxStalledAttempts, this.#stalledAttempts + 1);
  }

  add(durationMs: number | null, now: Now, limits: QualityLimits): void {
    const { slowMsFor = defaultSlowMsFor, slowForMs = minSlowMs } = limits;
    const elapsedMs = Math.min(hourMs, now.monotonicMs - (this.#previous ?? now).monotonicMs);
    this.#previous = now;
    this.isUndecided = false;
    if (durationMs === null) {
      // An overloaded machine keeps a confirmed vote, since it cannot see a recovery either.
      if (this.#slow?.isConfirmed !== true) this.#endSlowness();
      return;
    }
    const durationsMs = Array<number>(1 + this.#stalledAttempts).fill(durationMs);
    this.#stalledAttempts = 0;
    this.#latest = [...this.#latest, ...durationsMs].slice(-medianAttempts);
    const typicalMs = Math.max(1, median(this.#latest));
    const hasMedian = this.#latest.length > medianAttempts / 2;
    const limitMs = this.#limitMs(limits);
    if (hasMedian && typicalMs >= limitMs) {
      this.#continueSlowness(typicalMs, now, slowForMs);
    } else if (hasMedian) {
      this.#endSlowness();
      this.#learn(typicalMs, slowMsFor(typicalMs), elapsedMs, now);
    }
    this.isUndecided = this.#slow?.isConfirmed === false || durationMs >= limitMs !== (this.#slow !== null);
  }

  #limitMs(limits: QualityLimits): number {
    const { slowMs: fixedLimitMs, slowMsFor = defaultSlowMsFor, plainlySlowMs = defaultPlainlySlowMs } = limits;
    const learnedLimitMs = this.#usualMs === 0 ? plainlySlowMs : slowMsFor(this.#usualMs);
    // A slow service must fall clearly below the limit to recover, so that its verdict does not flap.
    return (fixedLimitMs ?? learnedLimitMs) * (this.#slow?.isConfirmed === true ? 0.75 : 1);
  }

  /** @param slowMs the duration that would be slow if `typicalMs` were the usual duration */
  #learn(typicalMs: number, slowMs: number, elapsedMs: number, { monotonicMs }: Now): void {
    if (this.#usualMs === 0) this.#provisionalUntilMs = monotonicMs + provisionalMs;
    const hasLearnedFault = monotonicMs < this.#provisionalUntilMs && this.#usualMs >= slowMs;
    if (this.#usualMs === 0 || hasLearnedFault) this.#usualMs = typicalMs;
    const lowestMs = this.#usualMs / 2 ** (elapsedMs / adaptation.halvingMs);
    const highestMs = this.#usualMs * 2 ** (elapsedMs / adaptation.doublingMs);
    this.#usualMs = Math.min(highestMs, Math.max(lowestMs, typicalMs));
  }

  #continueSlowness(typicalMs: number, now: Now, slowForMs: number): void {
    this.#slowStart ??= now;
    const sinceMs = this.#slow?.sinceMs ?? now.wallMs;
    const hasLasted = now.monotonicMs - this.#slowStart.monotonicMs >= slowForMs;
    this.#slow = { isConfirmed: this.#slow?.isConfirmed === true || hasLasted, sinceMs, typicalMs };
    // After a day, the new duration is the usual one.
    if (now.wallMs - sinceMs > acceptedAfterMs) this.#usualMs = typicalMs;
  }

  #endSlowness(): void {
    this.#slow = null;
    this.#slowStart = null;
  }
}

/** Returns the lower median, or 0 for an empty list. */
export function median(values: readonly number[]): number {
  return medianOf(values) ?? 0;
}
