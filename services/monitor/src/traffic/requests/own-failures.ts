/**
 * A router does not say which site got the errors that the router has answered by itself. Such errors are no news if they go
 * to a site that a probe already reports, that is closed, or that the owner has left out. So these sites excuse twice as many
 * errors as they have had requests in their busiest step, and only further errors can open an alarm.
 */
import { sumOf } from '../../records/request-counts.ts';
import type { KnownSites } from './attribution.ts';
import { type Counter, stepMs } from './counts.ts';
import type { Router } from './router.ts';

interface Backend {
  /** Null for a backend that is left out. */
  readonly sites: readonly string[] | null;
  readonly peakRequests: number;
}

const margin = 2;
/** The most probes that a failing site gets in one step. */
export const probesOfSite = 5;
/** A site may have been closed before this node's start, so the errors of the first steps stand for that site's visitors. */
const firstSteps = 10;
const peakDecay = 1 - stepMs / 86_400_000;
const maxBackends = 5_000;

export class OwnFailures {
  readonly #backends = new Map<string, Backend>();
  #stepCount = 0;
  #peakAtStart = 0;

  /** Takes one step of a router's counters, and returns how many of the router's own failures are excused. */
  step(router: Router, counters: readonly Counter[], sites: KnownSites): number {
    const serving = counters.filter(({ isOfRouter, counts }) => isOfRouter !== true && counts.requests > 0);
    for (const counter of serving) this.#note(counter, sites.attribute(router, counter)?.sites ?? null);
    const { unserved, leavesSitesOut } = sites;
    const failed = sumOf(counters, ({ isOfRouter, counts }) => (isOfRouter === true ? counts.failed : 0));
    if (++this.#stepCount <= firstSteps) this.#peakAtStart = Math.max(this.#peakAtStart, failed);
    if (unserved.size === 0 && !leavesSitesOut) return (this.#peakAtStart = 0);
    const servingKeys = new Set(serving.map(({ key }) => key));
    const excusing = [...this.#backends].filter(
      ([key, backend]) => backend.sites?.some((site) => unserved.has(site)) ?? !servingKeys.has(key),
    );
    const requests = this.#peakAtStart + sumOf(excusing, ([, { peakRequests }]) => peakRequests);
    return Math.ceil(margin * requests) + probesOfSite * unserved.size;
  }

  #note({ key, counts }: Counter, sites: Backend['sites']): void {
    const known = this.#backends.get(key);
    if (known === undefined && this.#backends.size >= maxBackends) return;
    this.#backends.set(key, {
      // A site that has just been scaled to zero is no entrance any more, although its backend has still counted requests.
      sites: sites?.length === 0 ? (known?.sites ?? sites) : sites,
      peakRequests: Math.max(counts.requests, peakDecay * (known?.peakRequests ?? 0)),
    });
  }
}
