import { expect, it } from 'vitest';
import { type Measured, steadyReadingsOf } from './network-view.ts';
import { metricOf } from './sample-network.fixture.ts';

const metrics = new Map([['orders_total', metricOf('orders_total', { type: 'counter', slow: false })]]);

/** Returns the shown rate after each of 200 samples, which are 0.4 s apart. */
function ratesOf(totalAt: (seconds: number) => number): (number | null | undefined)[] {
  let known: Measured | undefined;
  return Array.from({ length: 200 }, (_, i) => {
    const sampleTime = new Date(400 * i).toISOString();
    const node = { values: { orders_total: totalAt(0.4 * i) }, sampleTime, slowSampleTime: null };
    known = { node, ...steadyReadingsOf(node, metrics, known) };
    return known.readings.get('orders_total');
  });
}

it.each([1, 15])('one order a second has a steady rate if its counter rises every %i s', (stepSeconds) => {
  const rates = ratesOf((seconds) => stepSeconds * Math.floor(seconds / stepSeconds));
  for (const rate of rates.slice(40)) expect(rate).toBeCloseTo(1, 0.7);
});

it('a counter that stands still gets the rate zero, and a reset gives no negative rate', () => {
  expect(ratesOf((seconds) => Math.min(seconds, 30)).at(-1)).toBe(0);
  expect(ratesOf((seconds) => seconds % 30).filter((rate) => (rate ?? 0) < 0)).toEqual([]);
});
