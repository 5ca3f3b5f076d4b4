import type { NodeSummary } from '@starling/contract';
import { expect, it } from 'vitest';
import { ScrapeRhythm, valuesAt } from './scrape-rhythm.js';

/** A machine counts 10 a second. Its samples, one every 30 s, arrive just before or just after the first scraper asks. */
function scrape(rhythm: ScrapeRhythm, key: string, nowMs: number): number {
  const arrivalOf = (timeMs: number) => timeMs + ((timeMs / 30_000) % 2 === 0 ? 200 : 800);
  const timesMs = Array.from({ length: 100 }, (_, i) => 30_000 * i).filter((timeMs) => arrivalOf(timeMs) <= nowMs);
  const values = timesMs.map((timeMs) => timeMs / 100);
  const node = { id: 'a', values: { bytes: values.at(-1) } } as unknown as NodeSummary;
  const { countersAtMs } = rhythm.onScrape(key, nowMs);
  const counters = { get: () => new Map([['bytes', { timesMs, values, unbrokenMs: [] }]]) };
  return (countersAtMs === null ? node.values : valuesAt(node, counters, countersAtMs))['bytes']!;
}

const increasesOf = (values: number[]) => values.slice(1).map((value, i) => value - values[i]!);

it('two scrapers get even rates, although the samples arrive at the moment of a scrape', () => {
  const rhythm = new ScrapeRhythm();
  const rounds = Array.from({ length: 12 }, (_, i) => 60_500 + 30_000 * i);
  const seen = rounds.map((nowMs) => [scrape(rhythm, 'first', nowMs), scrape(rhythm, 'second', nowMs + 7_000)]);
  for (const scraper of [0, 1]) {
    const increases = increasesOf(seen.map((values) => values[scraper]!));
    expect(Math.min(...increases)).toBeGreaterThanOrEqual(0);
    expect(increases.slice(3)).toEqual(Array(8).fill(300));
  }
});

it('a missed scrape bends no rate', () => {
  const rhythm = new ScrapeRhythm();
  const values = [1, 2, 3, 4, 5, 7, 8, 9].map((round) => scrape(rhythm, 'first', 30_500 + 30_000 * round));
  expect(increasesOf(values).slice(3)).toEqual([300, 600, 300, 300]);
});

it('the interval of each scraper is known from its second scrape, and a fast scraper gets the newest values', () => {
  const rhythm = new ScrapeRhythm();
  const scrapes = [0, 15_000, 30_000].map((nowMs) => {
    rhythm.onScrape('other', nowMs + 1);
    return rhythm.onScrape('fast', nowMs + 2);
  });
  expect(scrapes).toEqual([30_000, 15_000, 15_000].map((intervalMs) => ({ intervalMs, countersAtMs: null })));
});

it('no value is invented across the reset of a counter, nor for a counter that the machine no longer has', () => {
  const samples = { timesMs: [0, 30_000], values: [500, 20], unbrokenMs: [] };
  const counters = { get: () => new Map(Object.entries({ reset: samples, gone: samples })) };
  const node = { id: 'a', values: { reset: 20, gone: null, gauge: 7 } } as unknown as NodeSummary;
  expect(valuesAt(node, counters, 15_000)).toEqual({ reset: 500, gone: null, gauge: 7 });
});
