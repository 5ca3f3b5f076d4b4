import { expect, it } from 'vitest';
import { ScrapeIntervals } from './scrape-intervals.ts';

it.each([
  [20, 20],
  [60.4, 60],
  [74.8, 15],
  [930, 30],
  [300, 60],
  [112, 112],
])('a gap of %d s between two scrapes of one node counts as an interval of %d s', (gap, interval) => {
  const intervals = new ScrapeIntervals();
  intervals.onScrape('prometheus', 0);
  expect(intervals.onScrape('prometheus', 1_000 * gap)).toBe(1_000 * interval);
});
