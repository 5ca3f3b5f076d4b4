/**
 * Learns the interval of each scraper, and gives a slow scraper even counters. The machines publish once for each scrape
 * (PROTOCOL 8.21), so a sample that arrives just before or just after a scrape would make one rate zero and the next one
 * double. Such a scraper therefore gets each counter as it stood one interval ago, interpolated between two samples.
 */
import type { NodeSummary } from '@starling/contract';
import { BoundedMap, limits, paceOfScrapes } from '@starling/gossip';

/** The samples of one counter, oldest first, with their times on the monotonic clock. */
interface CounterSamples {
  readonly timesMs: readonly number[];
  readonly values: readonly number[];
}

interface CountersByNode {
  get(node: string): ReadonlyMap<string, CounterSamples> | undefined;
}

export interface Scrape {
  /** The time since the scraper's last request for the same page. */
  readonly intervalMs: number;
  /** The moment whose counters the scrape gets, on the monotonic clock; null for the newest values. */
  readonly countersAtMs: number | null;
}

interface Scraper {
  readonly atMs: number;
  readonly paceMs: number | null;
  readonly delayMs: number;
  readonly countersAtMs: number;
}

/** Prometheus can scrape each machine as a target of its own, and each such target counts as a scraper. */
const maxScrapers = 8_192;
/** A first scrape counts as a scrape at the default interval of kube-prometheus-stack. */
const assumedIntervalMs = 30_000;
/** Allows for a sample that is published one tick late, and for its way through the network. */
const arrivalMarginMs = limits.tickMs + 1_000;

export class ScrapeRhythm {
  readonly #scrapers = new BoundedMap<string, Scraper>(maxScrapers);

  /** @param key the scraper's address and the requested page */
  onScrape(key: string, nowMs: number): Scrape {
    const last = this.#scrapers.get(key);
    const intervalMs = last === undefined ? assumedIntervalMs : nowMs - last.atMs;
    const paceMs = last === undefined ? null : paceOfScrapes(intervalMs);
    // One missed scrape must not change the delay, since each change bends one rate.
    const isSteady = paceMs !== null && paceMs > 0 && paceMs === last?.paceMs;
    const delayMs = isSteady ? paceMs + arrivalMarginMs : paceMs === 0 ? 0 : (last?.delayMs ?? 0);
    // A counter must never run backwards, because Prometheus would take that for a restart.
    const countersAtMs = Math.max(nowMs - delayMs, last?.countersAtMs ?? Number.NEGATIVE_INFINITY);
    this.#scrapers.set(key, { atMs: nowMs, paceMs, delayMs, countersAtMs });
    return { intervalMs, countersAtMs: delayMs === 0 ? null : countersAtMs };
  }
}

/** Returns the node's values, with the counters as they stood at this time. `counters` has the samples around that time. */
export function valuesAt(node: NodeSummary, counters: CountersByNode, atMs: number): NodeSummary['values'] {
  const values = { ...node.values };
  for (const [id, samples] of counters.get(node.id) ?? [])
    if (typeof values[id] === 'number') values[id] = interpolate(samples, atMs) ?? values[id];
  return values;
}

function interpolate({ timesMs, values }: CounterSamples, atMs: number): number | undefined {
  const next = timesMs.findIndex((timeMs) => timeMs > atMs);
  const [before, after] = next === -1 ? [values.at(-1)] : [values[next - 1], values[next]];
  // A counter that has fallen was reset, and no value between the two samples is known.
  if (before === undefined || after === undefined || after < before) return before ?? after;
  const [fromMs = atMs, toMs = atMs] = timesMs.slice(next - 1);
  const value = before + ((after - before) * (atMs - fromMs)) / (toMs - fromMs);
  return Number.isInteger(before) && Number.isInteger(after) ? Math.floor(value) : value;
}
