/** Measures how often each scraper asks, so that the machines publish no faster than they are scraped (PROTOCOL 8.21). */
import { BoundedMap, limits } from '@starling/gossip';

/** Prometheus can scrape each machine as a target of its own, and each such target counts as a scraper. */
const maxScrapers = 8_192;
/** A first scrape counts as a scrape at the default interval of kube-prometheus-stack. */
const assumedIntervalMs = 30_000;

/** The paces of PROTOCOL 8.21, the longest first. */
const pacesMs = [60_000, 45_000, 30_000, 15_000] as const;

export class ScrapeIntervals {
  readonly #scrapedAtMs = new BoundedMap<string, number>(maxScrapers);

  /**
   * Returns the time since the scraper's last request for the same page. Behind a balancer, a node sees only some scrapes.
   * So a long gap counts as the longest pace that divides it, and the shortest result of all nodes is the true interval.
   * @param key the scraper's address and the requested page
   */
  onScrape(key: string, nowMs: number): number {
    const lastMs = this.#scrapedAtMs.get(key);
    this.#scrapedAtMs.set(key, nowMs);
    if (lastMs === undefined) return assumedIntervalMs;
    const gapMs = nowMs - lastMs;
    const dividesGap = (paceMs: number): boolean => (gapMs + limits.tickMs) % paceMs <= 2 * limits.tickMs;
    return gapMs <= pacesMs[0] ? gapMs : (pacesMs.find(dividesGap) ?? gapMs);
  }
}
