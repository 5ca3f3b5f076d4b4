/**
 * Lets the network publish no faster than Prometheus scrapes (PROTOCOL 8.21). A scraped node withdraws the capabilities
 * `sparse` and `rests`, so that the other nodes publish every sample. If it announces a pace instead, such as
 * `scraped-30`, they publish one sample in that many seconds.
 */
import { protocolCapabilities } from '../format/capabilities.ts';
import { limits } from '../limits.ts';
import type { AnnouncedCapabilities } from './capabilities.ts';
import type { OriginTable } from './origins.ts';

/** The multiples of the interval at which an idle node measures, from the second one up to a minute. */
const pacesMs = [30_000, 45_000, 60_000] as const;

const nameOf = (paceMs: number): string => `scraped-${paceMs / 1_000}`;

/** Returns the longest pace that gives each scrape a new sample, or 0 if the scrapes need every sample. */
export function paceOfScrapes(scrapeIntervalMs: number): number {
  return pacesMs.filter((paceMs) => paceMs <= scrapeIntervalMs + limits.tickMs).at(-1) ?? 0;
}

export class ScrapePace {
  readonly #origins: OriginTable;
  readonly #capabilities: AnnouncedCapabilities;
  /** When this node last served a scrape of each pace. */
  readonly #scrapedAtMs = new Map<number, number>();
  /** The shortest pace of the scrapes that this node has lately served; null without such a scrape. */
  ownMs: number | null = null;

  constructor(origins: OriginTable, capabilities: AnnouncedCapabilities) {
    this.#origins = origins;
    this.#capabilities = capabilities;
  }

  /** The names that this node announces in place of `sparse` and `rests`; null if it announces these two. */
  get names(): readonly string[] | null {
    if (this.ownMs === null) return null;
    return this.ownMs === 0 ? [] : [nameOf(this.ownMs)];
  }

  get isNetworkScraped(): boolean {
    return this.ownMs !== null || this.#capabilities.nodesWithout(protocolCapabilities.sparse).length > 0;
  }

  onScraped(nowMs: number, scrapeIntervalMs: number): void {
    this.#scrapedAtMs.set(paceOfScrapes(scrapeIntervalMs), nowMs);
  }

  /** Returns true if the pace of this node has changed, and must be published. */
  update(nowMs: number): boolean {
    for (const [paceMs, atMs] of this.#scrapedAtMs)
      if (nowMs > atMs + limits.scrapeMemoryMs) this.#scrapedAtMs.delete(paceMs);
    const previousMs = this.ownMs;
    this.ownMs = this.#scrapedAtMs.size === 0 ? null : Math.min(...this.#scrapedAtMs.keys());
    return this.ownMs !== previousMs;
  }

  /**
   * Returns the longest time between two samples that satisfies all members, or 0 if a member needs every sample.
   * @param capability the name by which a member says that one sample a minute is enough
   */
  ofNetwork(capability: string): number {
    let paceMs: number = this.ownMs ?? limits.calmIntervalMs;
    for (const id of paceMs === 0 ? [] : this.#capabilities.nodesWithout(capability)) {
      const origin = this.#origins.get(id);
      const announcedMs = origin && pacesMs.find((one) => this.#capabilities.originHas(origin, nameOf(one)));
      paceMs = Math.min(paceMs, announcedMs ?? 0);
    }
    return paceMs;
  }
}
