import { expect, it } from 'vitest';
import type { MetricType } from '../format/descriptor.ts';
import { SampleChanges } from './notable-change.ts';

/** Measures the values 15 s apart, and publishes the second one. */
function isNotable(type: MetricType, unit: string, values: (number | undefined)[]): boolean {
  const slowMetrics = [{ name: 'm', attributes: {}, unit, type, exponent: 0 }];
  const changes = new SampleChanges({ name: 'n', version: '', labels: {}, metrics: [], slowMetrics });
  for (const [i, value] of values.entries()) {
    changes.onMeasured({ viewDigest: Uint8Array.of(1), values: [], slowValues: [value] }, 15_000 * i);
    if (i === 1) changes.onPublished();
  }
  return changes.isNotable;
}

it.each([
  ['a utilization that wavers', 'gauge', '1', [0.02, 0.02, 0.09], false],
  ['a utilization that creeps', 'gauge', '1', [0.8, 0.8, 0.86, 0.92], true],
  ['an uptime after a start', 'gauge', 's', [10, 25, 40, 55, 70], false],
  ['a flag', 'gauge', '', [0, 0, 1], true],
  ['a value that vanishes', 'gauge', 'By', [1, 1, undefined], true],
  ['a queue that doubles', 'gauge', '{job}', [100, 100, 200], true],
  ['steady traffic', 'counter', 'By', [0, 1e9, 2e9, 3.1e9], false],
  ['traffic that stops', 'counter', 'By', [0, 1e9, 1e9], true],
  ['the traffic of an idle machine', 'counter', 'By', [0, 1e3, 1e6], false],
] as const)('%s (%s in "%s": %j) is notable: %s', (_, type, unit, values, expected) => {
  expect(isNotable(type, unit, [...values])).toBe(expected);
});
