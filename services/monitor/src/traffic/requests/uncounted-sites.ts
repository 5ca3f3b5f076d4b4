/** Starling's probes pass the router, so a router's metrics must have a counter for each site whose probe gets a page. */
import { listOf } from '@starling/contract';
import { maxListedCounters, type PlacedCounter } from '../../records/request-counts.ts';
import type { Attribution, KnownSites } from './attribution.ts';
import type { RouterReading } from './router-readers.ts';

/** After this many steps, several probes have passed the router, and the other nodes have published their counters. */
const minSteps = 6;

export class UncountedSites {
  #stepsBySite: ReadonlyMap<string, number> = new Map();

  /**
   * Returns the reason of the gap in words, or null if every probed site has a counter.
   * @param others returns the counters of the other machines, because a probe may pass any pod of a cluster's router
   */
  step(
    readings: readonly RouterReading[],
    sites: KnownSites,
    own: readonly Attribution[],
    others: () => readonly PlacedCounter[],
  ): string | null {
    const routers = readings.flatMap(({ router, gap }) => (router.plan.type === 'page' && !gap ? router : []));
    const hasPods = routers.some(({ isPod }) => isPod);
    const counted = new Set([...own, ...(hasPods ? others() : [])].flatMap((counter) => counter.sites));
    // The records of the other nodes may lack a counter only because they are full.
    const probed = hasPods && own.length >= maxListedCounters ? [] : routers.flatMap((one) => sites.pagesAt(one));
    const uncounted = probed.filter((site) => !counted.has(site));
    this.#stepsBySite = new Map(uncounted.map((site) => [site, (this.#stepsBySite.get(site) ?? 0) + 1]));
    const lasting = [...this.#stepsBySite].flatMap(([site, steps]) => (steps >= minSteps ? site : [])).sort();
    return lasting.length === 0 ? null : `no metric counts ${listOf(lasting, 1)}`;
  }
}

/** A counter with a closed site opens no alarm. Returns the gap of its other sites in words, or null if there are none. */
export function describeSitesBesideClosed(counters: readonly Attribution[], known: KnownSites): string | null {
  const shared = counters.flatMap(({ sites }) => (sites.some((site) => known.isClosed(site)) ? sites : []));
  const open = [...new Set(shared)].filter((site) => !known.isClosed(site)).sort();
  return open.length === 0 ? null : `a closed site shares the counter of ${listOf(open, 1)}`;
}
