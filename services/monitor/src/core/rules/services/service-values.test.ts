import { bucketLabel } from '@starling/contract';
import type { Reading } from '@starling/telemetry/feature';
import { expect, it } from 'vitest';
import type { Rule } from '../rule.ts';
import { ServiceValues } from './service-values.ts';

const reading = (name: string, type: 'gauge' | 'counter', value: number, labels = {}): Reading => ({
  metric: { name, attributes: { service: 'shop', ...labels }, unit: '1', type, exponent: 0 },
  value,
});
const bucket = (name: string, bounds: string, total: number): Reading =>
  reading(`${name}_bucket`, 'counter', total, { [bucketLabel]: bounds });

/** Returns a function that reads all replicas every 10 s, and returns the last reading of the service. */
function watch(fields: Omit<Rule, 'text'>) {
  const values = new ServiceValues();
  let nowMs = 0;
  return (seconds: number, read: (second: number) => Record<string, Reading[]>): Reading | undefined => {
    let last: Reading | undefined;
    for (const endMs = nowMs + 1_000 * seconds; nowMs < endMs; nowMs += 10_000) {
      const replicas = read(nowMs / 1_000);
      const origin = { presentIds: new Set(Object.keys(replicas)), service: 'shop', reportedUntilMs: nowMs };
      for (const [id, readings] of Object.entries(replicas))
        [last] = values.update({ ...fields, text: '' }, readings, { ...origin, id }, nowMs);
    }
    return last;
  };
}

it.each([{ above: 100 }, { below: 10 }])('a gauge that only the leader has is the whole sum for %j', (threshold) => {
  const run = watch({ metric: 'queue', sum: true, ...threshold });
  const queue = [reading('queue', 'gauge', 5)];
  expect(run(60, () => ({ a: queue, b: [] }))?.value).toBe(5);
});

it('the handover of a gauge between two replicas is no fall of their sum', () => {
  const run = watch({ metric: 'workers', sum: true, below: 10 });
  const workers = (count: number): Reading[] => [reading('workers', 'gauge', count)];
  expect(run(60, () => ({ a: workers(8), b: [], c: workers(4) }))?.value).toBe(12);
  expect(run(10, () => ({ a: [], b: [], c: workers(4) }))?.value).toBeUndefined();
  expect(run(60, () => ({ a: [], b: workers(8), c: workers(4) }))?.value).toBe(12);
});

it("a quantile of OpenTelemetry's earlier histogram is in milliseconds", () => {
  const metric = 'http_server_duration';
  const run = watch({ metric, quantile: 0.5, above: 500, overSeconds: 30 });
  const last = run(60, (second) => ({ a: [bucket(metric, '500:1000', second)] }));
  expect(last).toMatchObject({ value: 750, metric: { unit: 'ms' } });
});

it('a program that keeps changing its buckets loses its quantile, which is reported, until it stops doing so', () => {
  const run = watch({ metric: 'wait', quantile: 0.5, above: 1e9, overSeconds: 300 });
  // Each bucket appears at zero, has one event, and vanishes.
  const buckets = (second: number, total: number): Reading[] =>
    Array.from({ length: 100 }, (_, index) => bucket('wait', `${second}:${second + index + 1}`, total));
  const changing = run(400, (second) => ({ a: [...buckets(second, 0), ...buckets(second - 10, 1)] }));
  expect(changing).toMatchObject({ value: undefined, reason: undefined });
  expect(run(700, (second) => ({ a: [bucket('wait', '0:1', second)] }))?.value).toBe(0.5);
});
