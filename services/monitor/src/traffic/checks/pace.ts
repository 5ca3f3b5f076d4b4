/**
 * Decides when one node probes one check again, so that the prober never causes the outage that it reports.
 *
 * A failed or slow probe raises the rate (core/verdicts/attempts.ts), and a service with a rate limit may then begin to
 * reject probes. So a kind of failure that no regular probe has shown is not counted at first, and the prober returns to
 * the regular rate. A failure that outlasts the time window of a rate limit is real. If the failure ends instead, the
 * rate is not raised again for an hour.
 */
import type { Now } from '@starling/gossip';
import type { ServiceCheck } from '../../core/policy/check-definition.ts';
import { isConclusive, isFailure } from '../../platform/probes/outcomes.ts';
import { type Attempts, raisedIntervalMs } from '../../core/verdicts/attempts.ts';
import type { ProbeFailure, Vote } from './record.ts';
import { mayEndPartly, Recovery, relapseMs } from './recovery.ts';

/** The shortest delay between two probes. */
export const minDelayMs = 100;
/** Users set `every` to stay within a quota, so extra probes raise such a rate at most by this factor. */
const maxRateFactor = 3;
/** Most rate limits count the requests of one minute. */
const rateLimitWindowMs = 60_000;
const restraintMs = 3_600_000;
/** Another prober's suspicion is repeated with each measurement, and counts for this time. */
const followMs = 60_000;

/** A check that is down is probed after this share of the outage so far, which bounds the error of the outage's duration. */
const outagePrecision = 0.1;

/** Says whether this prober has a suspicion itself, or follows another prober. */
export type Suspicion = 'own' | 'followed';

type Timing = Pick<ServiceCheck, 'intervalMs' | 'hasOwnInterval' | 'allowedOutageMs' | 'timeoutMs'>;

/** Returns the shortest time between a probe and an extra probe. */
export function shortestIntervalMsOf({ intervalMs, hasOwnInterval }: Timing): number {
  return Math.min(intervalMs, Math.max(raisedIntervalMs, hasOwnInterval ? intervalMs / maxRateFactor : 0));
}

/** Returns for how long after its start a failed probe has seen the outage. */
export function unansweredMsOf({ timeoutMs }: Timing, { outcome }: Pick<ProbeFailure, 'outcome'>): number {
  return outcome === 'response-timeout' ? timeoutMs : 0;
}

export class Pace {
  /** Why the pending or running probe is made. A `confirmation` repeats a failed probe. */
  #purpose: 'regular' | 'confirmation' | 'extra' = 'regular';
  /** The kinds of failures that the service has shown without a raised rate, since it was last healthy. */
  readonly #realFailures = new Set<string>();
  /** The failure that the raised rate may have provoked, and when the first such probe began. */
  #doubted: { readonly kind: string; readonly atMs: number } | null = null;
  /** The start of the first of the present failures in a row, including the doubted failures. */
  #firstFailure: Now | null = null;
  #restrainedUntilMs = Number.NEGATIVE_INFINITY;
  #followsUntilMs = Number.NEGATIVE_INFINITY;
  #recovery: Recovery | undefined;
  readonly #mayRaiseRate: (suspicion: Suspicion) => boolean;

  constructor(mayRaiseRate: (suspicion: Suspicion) => boolean) {
    this.#mayRaiseRate = mayRaiseRate;
  }

  limitsOf({ limits }: Pick<ServiceCheck, 'limits'>): ServiceCheck['limits'] {
    return this.#recovery === undefined ? limits : { ...limits, unreliableForMs: relapseMs };
  }

  /** Returns false for a failure that the raised rate may have provoked. Call this method with each result. */
  counts(result: ProbeFailure, start: Now): boolean {
    const kind = failureKindOf(result);
    const doubted = this.#doubted;
    this.#firstFailure = isFailure(result.outcome) ? (this.#firstFailure ?? start) : null;
    if (doubted?.kind === kind && start.monotonicMs - doubted.atMs < rateLimitWindowMs) return false;
    this.#doubted = null;
    if (doubted !== null && result.outcome === 'passed') this.#restrainedUntilMs = start.monotonicMs + restraintMs;
    if (!isFailure(result.outcome)) return true;
    // A dying service fails in changing ways, so a confirmation is doubted only if the server blames the client.
    const isClientError = result.outcome === 'wrong-status' && result.status >= 400 && result.status < 500;
    // A rate limit neither closes the port nor answers with the status of a broken server.
    const isBroken = result.outcome === 'refused' || [500, 502, 504].includes(result.status);
    const mayBeProvoked =
      (this.#purpose === 'extra' && !isBroken) || (this.#purpose === 'confirmation' && isClientError);
    if (mayBeProvoked && !this.#realFailures.has(kind)) this.#doubted = { kind, atMs: start.monotonicMs };
    else this.#realFailures.add(kind);
    return this.#doubted === null;
  }

  /**
   * Returns true for a passing probe that does not end an outage yet (recovery.ts). Call this method with each counted result.
   * @param vote the result that this prober has published last
   */
  doubtsRecovery(check: Timing, attempts: Attempts, vote: Vote, { outcome }: ProbeFailure, start: Now): boolean {
    const { monotonicMs } = start;
    const hasPassed = outcome === 'passed';
    const mayRepeat = !check.hasOwnInterval && monotonicMs >= this.#restrainedUntilMs;
    const isDownAgain = attempts.isDown && !attempts.quality.unreliable;
    if (!mayRepeat || isDownAgain || !mayEndPartly(vote, start.wallMs)) this.#recovery = undefined;
    else if (hasPassed) this.#recovery ??= new Recovery(monotonicMs);
    const isInDoubt = this.#recovery?.staysInDoubt(!hasPassed, attempts.quality, monotonicMs) === true;
    if (hasPassed && !isInDoubt) this.#recovery = undefined;
    return hasPassed && isInDoubt;
  }

  /**
   * Returns how many probes at the raised rate fit between the first of the present failures and `start`. Fewer probes were
   * made if this node has stalled, or has waited for the end of a rate limit.
   */
  probesSinceFailure({ timeoutMs }: Timing, start: Now): number {
    const failingForMs = start.monotonicMs - (this.#firstFailure ?? start).monotonicMs;
    return 1 + Math.floor(failingForMs / (raisedIntervalMs + timeoutMs));
  }

  /**
   * Returns the delay of the next probe, after a probe that began at `start` and has been added to `attempts`.
   * @param regularDelayMs the delay of the next probe unless the rate is raised
   */
  nextDelayMs(
    check: Timing,
    attempts: Attempts,
    { outcome }: ProbeFailure,
    start: Now,
    now: Now,
    regularDelayMs: number,
  ): number {
    this.#purpose = 'regular';
    if (!isConclusive(outcome)) return regularDelayMs;
    if (this.#doubted !== null) {
      // A failure within the time window would decide nothing, so the last probe of the window moves to its end.
      const remainingMs = this.#doubted.atMs + rateLimitWindowMs - now.monotonicMs;
      return remainingMs < regularDelayMs + check.intervalMs ? Math.max(remainingMs, regularDelayMs) : regularDelayMs;
    }
    if (outcome === 'passed' && this.#recovery !== undefined) return this.#hasten('extra', check, minDelayMs);
    const { failingSinceMs, isDown } = attempts;
    if (failingSinceMs !== null && !isDown)
      return this.#hasten('confirmation', check, Math.min(check.intervalMs, raisedIntervalMs));
    const isRaised = this.#takeExtraProbe(attempts, now);
    if (!isRaised && outcome === 'passed') this.#realFailures.clear();
    const delayMs = isRaised ? this.#hasten('extra', check, shortestIntervalMsOf(check)) : regularDelayMs;
    // Probe when the allowed outage ends, so that a long interval does not lengthen the allowed outage.
    const decisiveAtMs =
      (failingSinceMs ?? Number.NEGATIVE_INFINITY) + check.allowedOutageMs - unansweredMsOf(check, { outcome });
    if (decisiveAtMs > start.wallMs) return Math.min(delayMs, Math.max(minDelayMs, decisiveAtMs - now.wallMs));
    return failingSinceMs === null ? delayMs : this.#delayInOutage(check, now.wallMs - failingSinceMs, delayMs);
  }

  #delayInOutage({ hasOwnInterval }: Timing, outageMs: number, delayMs: number): number {
    const preciseMs = Math.max(2 * raisedIntervalMs, outagePrecision * outageMs);
    return preciseMs < delayMs && !hasOwnInterval && this.#mayRaiseRate('own') ? preciseMs : delayMs;
  }

  /**
   * Returns true if the next probe may be made at once, and counts it as an extra probe.
   * @param failure what another prober has seen
   */
  followSuspicion(attempts: Attempts, failure: ProbeFailure | null, now: Now): boolean {
    if (failure !== null) this.#realFailures.add(failureKindOf(failure));
    this.#followsUntilMs = now.monotonicMs + followMs;
    if (!attempts.suspect() || !this.#takeExtraProbe(attempts, now)) return false;
    this.#purpose = 'extra';
    return true;
  }

  #takeExtraProbe(attempts: Attempts, now: Now): boolean {
    if (this.#doubted !== null || now.monotonicMs < this.#restrainedUntilMs) return false;
    const suspicion = now.monotonicMs < this.#followsUntilMs ? 'followed' : 'own';
    return attempts.takeExtraAttempt(now) && this.#mayRaiseRate(suspicion);
  }

  #hasten(purpose: 'confirmation' | 'extra', { intervalMs }: Timing, delayMs: number): number {
    if (delayMs < intervalMs) this.#purpose = purpose;
    return delayMs;
  }
}

/** Packet loss makes a probe time out in any phase, so all timeouts are one kind of failure. */
function failureKindOf({ outcome, status }: ProbeFailure): string {
  return outcome.endsWith('-timeout') ? 'timeout' : `${outcome} ${status}`;
}
