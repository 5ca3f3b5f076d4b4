/**
 * Decides when passing probes end an outage. Behind a balancer, one passing probe shows only that one replica works. So the prober
 * repeats that probe quickly, and its vote stays "down" until enough probes in a row have passed, or the check is found unreliable.
 */
import type { Quality } from '../../core/verdicts/quality.ts';
import type { Vote } from './record.ts';

/** After a relapse, as many passes are needed as end a suspicion of scattered failures (core/verdicts/attempts.ts). */
const neededPasses = { atFirst: 5, afterRelapse: 30 } as const;
/** Scattered failures are confirmed within this time, unless the check tolerates them. */
const maxDoubtMs = 150_000;
/** A shorter run of failures may be the chance of an unreliable check, and must not be prolonged into an outage. */
const minOutageMs = 60_000;
/** Scattered failures that continue an outage make a check unreliable after this time. */
export const relapseMs = 45_000;

/** Returns true for an outage whose failures a balancer may have passed on from its replicas. */
export function mayEndPartly({ outcome, status, sinceMs }: Vote, nowMs: number): boolean {
  const isOfReplica = (outcome === 'wrong-status' && status >= 500) || outcome === 'response-timeout';
  return isOfReplica && nowMs - sinceMs >= minOutageMs;
}

export class Recovery {
  readonly #startMs: number;
  #missingPasses: number = neededPasses.atFirst;

  /** @param startMs the time of the first passing probe, on the monotonic clock */
  constructor(startMs: number) {
    this.#startMs = startMs;
  }

  /** Takes the result of a probe, and returns true while a passing probe must not end the outage. */
  staysInDoubt(hasFailed: boolean, { unreliable }: Quality, monotonicMs: number): boolean {
    this.#missingPasses = hasFailed ? neededPasses.afterRelapse : this.#missingPasses - 1;
    return this.#missingPasses > 0 && unreliable?.isConfirmed !== true && monotonicMs - this.#startMs < maxDoubtMs;
  }
}
