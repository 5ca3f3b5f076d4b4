/**
 * Finds the outages in which a host's site turns all visitors away without a server error. The probe then newly gets a status
 * 4xx, or a redirect to HTTPS that the machine does not serve. Neither answer proves harm: a balancer in front may provide
 * HTTPS, and an API may reject its front page in any way. Nor does a lack of successes, since visitors may stay away. So
 * the entrance fails only if its router's successes have ended at the moment when the probe's answer changed.
 */
import type { Entrance } from '../../records/entrances/record.ts';
import { stepMs } from '../../records/request-counts.ts';
import type { VisitResult } from './entrance-request.ts';

/** What the routers of this machine have counted for a site (requests/successes.ts). */
export interface Successes {
  /** The Unix time of the end of the last step with a success. */
  readonly lastAtMs: number;
  /** True if the successes had been steady until that step, and the router has since counted none. */
  readonly haveCeased: boolean;
}

export type SuccessesOf = (site: string) => Successes | undefined;

/** A dead end that has become an outage, as a node keeps it across a restart. */
export interface DeadEndOutage {
  readonly usualStatus: number;
  readonly sinceMs: number;
}

interface Situation {
  readonly nowMs: number;
  readonly successes: () => Successes | undefined;
  /** Tells whether any site of the machine has TLS at a port. */
  readonly hasTlsAt: (port: number) => boolean;
}

/** A new answer must last until the next regular probe, so that the router has counted the time after the change. */
const confirmationMs = 50_000;
/** A new answer becomes the usual answer if the successes have not ceased within this time. */
const acceptanceMs = 150_000;
const uncounted: Successes = { lastAtMs: 0, haveCeased: false };

export class DeadEnds {
  outage: DeadEndOutage | undefined;
  #usual: { readonly status: number; readonly answer: Entrance['usual']; readonly atMs: number } | undefined;
  #changedAtMs: number | undefined;

  constructor(outage?: DeadEndOutage) {
    this.outage = outage;
  }

  /** Turns a visit that the entrance's past lets pass into a failure, if the site turns its visitors away. */
  judge(visit: VisitResult, past: { usual: Entrance['usual'] }, situation: Situation): VisitResult {
    const { status } = visit;
    const { nowMs } = situation;
    const usualStatus = this.outage?.usualStatus ?? this.#usual?.status ?? status;
    if (status === usualStatus || !isDeadEnd(visit, situation)) return this.#accept(visit, past.usual, nowMs);
    const sinceMs = this.outage?.sinceMs ?? (this.#changedAtMs ??= nowMs);
    const { lastAtMs, haveCeased } = situation.successes() ?? uncounted;
    if (lastAtMs > sinceMs + 2 * stepMs) return this.#accept(visit, past.usual, nowMs);
    if (this.outage === undefined) {
      if (this.#usual === undefined || nowMs - sinceMs > acceptanceMs) return this.#accept(visit, past.usual, nowMs);
      const haveCeasedWithChange = haveCeased && lastAtMs >= this.#usual.atMs - stepMs;
      if (!haveCeasedWithChange || nowMs - sinceMs < confirmationMs) return visit;
      this.outage = { usualStatus, sinceMs };
      // The past has already learned the new answer, and could take the return of the former answer for a loss.
      if (this.#usual.answer !== 'none') past.usual = this.#usual.answer;
    }
    return { ...visit, outcome: status < 400 ? 'bad-redirect' : 'wrong-status', turnsVisitorsAway: true };
  }

  #accept(visit: VisitResult, answer: Entrance['usual'], nowMs: number): VisitResult {
    this.#usual = { status: visit.status, answer, atMs: nowMs };
    this.outage = this.#changedAtMs = undefined;
    return visit;
  }
}

/** A login and a redirect to another site lead visitors on. */
function isDeadEnd({ outcome, status, demandedTlsPort }: VisitResult, { hasTlsAt }: Situation): boolean {
  if (demandedTlsPort !== undefined) return !hasTlsAt(demandedTlsPort);
  return outcome === 'bad-redirect' || (status >= 400 && status !== 401);
}
