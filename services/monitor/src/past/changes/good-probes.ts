/**
 * Tells whether the failing sites of an incident have worked during a span of time. The last good probe alone cannot tell:
 * that probe often falls into a rollout, while both the old and the new release answer.
 */
import type { Finding } from '@starling/monitor/api';
import type { Graph } from '../../core/causes/graph.ts';
import type { PassSeries } from '../../core/causes/subject.ts';

/** Two nodes can date one moment this far apart. */
const marginMs = 1_000;
const maxSites = 200;

export class GoodProbes {
  /** For each failing site, the series of passes of each prober. */
  readonly #sites: readonly (readonly PassSeries[])[];

  constructor(sites: readonly (readonly PassSeries[])[]) {
    this.#sites = sites.filter((series) => series.length > 0);
  }

  /** @param members the findings of an incident */
  static before(members: readonly Finding[], graph: Graph | undefined): GoodProbes {
    const checks = members.flatMap(({ about = '' }) => (about.startsWith('check/') ? about : [])).slice(0, maxSites);
    return new GoodProbes(checks.map((check) => graph?.passesOf(check) ?? []));
  }

  /** The Unix time of the last good probe of the site that has failed first; undefined if no probe is known. */
  get lastMs(): number | undefined {
    const timesMs = this.#sites.map((series) => Math.max(...series.map(({ lastMs }) => lastMs)));
    return timesMs.length === 0 ? undefined : Math.min(...timesMs);
  }

  /** True if only the counts of real requests show when the sites have worked. */
  get areOfRequests(): boolean {
    return this.#sites.flat().every(({ isOfRequests }) => isOfRequests);
  }

  /** Returns true if a probe of every failing site has passed between two Unix times. */
  passedBetween(sinceMs: number, untilMs: number): boolean {
    const fromMs = sinceMs + marginMs;
    const toMs = untilMs - marginMs;
    const holdsPass = ({ firstMs, lastMs, maxPauseMs }: PassSeries): boolean =>
      (lastMs >= fromMs && Math.max(firstMs, lastMs) <= toMs) ||
      Math.min(lastMs, toMs) - Math.max(firstMs, fromMs) >= maxPauseMs;
    return this.#sites.length > 0 && this.#sites.every((series) => series.some(holdsPass));
  }
}
