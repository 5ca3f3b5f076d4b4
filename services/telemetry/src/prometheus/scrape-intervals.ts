/** Measures how often each scraper asks, so that the machines publish no faster than they are scraped (PROTOCOL 8.21). */
import { BoundedMap } from '@starling/gossip';

/** Prometheus can scrape each machine as a target of its own, and each such target counts as a scraper. */
const maxScrapers = 8_192;
/** A first scrape counts as a scrape at the default interval of kube-prometheus-stack. */
const assumedIntervalMs = 30_000;

export class ScrapeIntervals {
  readonly #scrapedAtMs = new BoundedMap<string, number>(maxScrapers);

  /**
   * Returns the time since the scraper's last request for the same page.
   * @param key the scraper's address and the requested page
   */
  onScrape(key: string, nowMs: number): number {
    const lastMs = this.#scrapedAtMs.get(key);
    this.#scrapedAtMs.set(key, nowMs);
    return lastMs === undefined ? assumedIntervalMs : nowMs - lastMs;
  }
}
