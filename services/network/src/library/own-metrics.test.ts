import { descriptorError, metricId } from '@starling/gossip';
import * as successor from '@prometheus-io/client';
import { collectDefaultMetrics, Counter, Gauge, Histogram, Registry, Summary } from 'prom-client';
import { setImmediate } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { VirtualTime } from '../../../telemetry/src/feature/virtual-time.fixture.ts';
import { OwnMetrics } from './own-metrics.ts';

const identity = { name: 'shop', version: '1', labels: {} };
const gauge = { type: 'gauge' } as const;

function openMetrics() {
  const time = new VirtualTime();
  const errors: string[] = [];
  const onError = (error: Error): void => void errors.push(error.message);
  const metrics = new OwnMetrics({ clock: time, scheduler: time.scheduler, onError, onChanged: () => undefined });
  /** Lets time pass, and returns the values of the next sample by the ids of their series. */
  const sample = async (afterMs = 1_000): Promise<Record<string, number | undefined>> => {
    await time.advance(afterMs);
    const reading = metrics.read();
    await setImmediate();
    await time.advance(50);
    await reading;
    const { metrics: definitions, values } = metrics.measure(identity);
    expect(descriptorError({ ...identity, metrics: definitions, slowMetrics: [] })).toBeNull();
    return Object.fromEntries(definitions.map((metric, i) => [metricId(metric), values[i]]));
  };
  return { metrics, errors, sample };
}

it('a metric gets its usual name, its unit and the precision of its value, until it is removed', async () => {
  const { metrics, errors, sample } = openMetrics();
  let delay = 2;
  metrics.add('delay_seconds', gauge, async () => delay);
  const remove = metrics.add('orders', { type: 'counter', unit: '{order}', attributes: { shop: 'eu' } }, () => 7);
  expect(await sample()).toEqual({ delay_seconds: 2, 'orders_total{shop="eu"}': 7 });
  delay = 0.004;
  await sample();
  expect(metrics.measure(identity).metrics).toMatchObject([{ unit: 's', exponent: -3 }, { unit: '{order}' }]);
  remove();
  expect([await sample(), errors]).toEqual([{ delay_seconds: 0.004 }, []]);
});

it.each<[unknown[], string]>([
  [['queue length', gauge, () => 1], '"queue length" must be a letter, followed by'],
  [['system.cpu.utilization', gauge, () => 1], 'its name is reserved'],
  [['queue', { type: 'histogram' }, () => 1], "its type must be 'gauge' or 'counter'"],
  [['queue', () => 1], "its type must be 'gauge' or 'counter'"],
  [['queue', gauge, 1], 'its reader must be a function'],
  [['queue', { ...gauge, attributes: { name: 'a\n' } }, () => 1], 'contains a control character'],
  [['queue', gauge, () => '1'], 'the value must be a number, but it is of the type string'],
  [['queue', gauge, () => 1e30], '1e+30 is too large'],
  [
    ['queue', gauge, (): unknown => JSON.parse('')],
    '"queue" has no value, because its reader has failed: Unexpected end',
  ],
  [['queue', gauge, (): unknown => Promise.reject(Object.create(null))], 'its reader has failed'],
  [['good', gauge, () => 2], 'The series good cannot be published: it was added twice.'],
])('a bad metric is reported once, and harms no other metric (%#)', async (args, message) => {
  const { metrics, errors, sample } = openMetrics();
  metrics.add('good', gauge, () => 1);
  metrics.add(...(args as Parameters<OwnMetrics['add']>));
  await sample();
  expect(await sample(20_000)).toEqual({ good: 1 });
  expect(errors).toEqual([expect.stringContaining(message)]);
});

it('a hanging reader delays no sample, loses its value after 10 s, and is then called again', async () => {
  const { metrics, errors, sample } = openMetrics();
  let calls = 0;
  metrics.add('stuck', gauge, () => (++calls === 2 ? new Promise<number>(() => undefined) : calls));
  metrics.add('never', gauge, () => new Promise<number>(() => undefined));
  metrics.add('good', gauge, () => 1);
  for (let i = 0; i < 3; i++) expect(await sample()).toEqual({ stuck: 1, good: 1 });
  expect(await sample(10_000)).toEqual({ good: 1 });
  expect(await sample()).toEqual({ stuck: 3, good: 1 });
  expect(errors).toEqual(
    ['stuck', 'never'].map(
      (name) => `The metric "${name}" has no value, because its reader has not answered within 10 s.`,
    ),
  );
});

it('a registry gives its default metrics, its counters and the sums of its histograms', async () => {
  const { metrics, errors, sample } = openMetrics();
  const register = new Registry();
  const common = { help: 'Help', registers: [register] };
  register.setDefaultLabels({ app: 'shop' });
  collectDefaultMetrics({ register });
  metrics.addRegistry(register);
  new Counter({ ...common, name: 'requests_total', labelNames: ['status'] }).inc({ status: 200 }, 3);
  new Histogram({ ...common, name: 'request_seconds' }).observe(0.25);
  new Summary({ ...common, name: 'size_bytes', percentiles: [0.5] }).observe(9);
  const values = await sample();
  expect(values).toMatchObject({
    'process_resident_memory_bytes{app="shop"}': expect.any(Number),
    'requests_total{app="shop",status="200"}': 3,
    'request_seconds_sum{app="shop"}': 0.25,
    'request_seconds_count{app="shop"}': 1,
    'size_bytes{app="shop",quantile="0.5"}': 9,
  });
  expect([Object.keys(values).filter((id) => id.includes('_bucket')), errors]).toEqual([[], []]);
});

it('a registry of @prometheus-io/client, the successor of prom-client, is published with its default labels', async () => {
  const { metrics, errors, sample } = openMetrics();
  const register = new successor.Registry();
  const common = { help: 'Help', registers: [register] };
  register.setDefaultLabels({ app: 'shop' });
  metrics.addRegistry(register);
  new successor.Counter({ ...common, name: 'requests_total', labelNames: ['status'] }).inc({ status: 200 }, 3);
  new successor.Histogram({ ...common, name: 'request_seconds' }).observe(0.25);
  expect(await sample()).toEqual({
    'requests_total{app="shop",status="200"}': 3,
    'request_seconds_sum{app="shop"}': 0.25,
    'request_seconds_count{app="shop"}': 1,
  });
  expect(errors).toEqual([]);
});

it('a metric of a registry that fails or has too many series harms no other metric', async () => {
  const { metrics, errors, sample } = openMetrics();
  const registry = new Registry();
  const common = { help: 'Help', labelNames: ['id'], registers: [registry] };
  const sessions = new Gauge({ ...common, name: 'sessions' });
  const queues = new Gauge({ ...common, name: 'queue' });
  void new Gauge({ ...common, name: 'broken', collect: () => JSON.parse('') });
  for (let id = 0; id < 1_000; id++) sessions.set({ id }, 1);
  queues.set({ id: 'mail' }, 4);
  metrics.addRegistry(registry);
  expect(Object.keys(await sample())).toHaveLength(128);
  queues.reset();
  queues.set({ id: 'print' }, 5);
  expect(Object.entries(await sample()).at(-1)).toEqual(['queue{id="mail"}', undefined]);
  expect(Object.entries(await sample(10_000)).at(-1)).toEqual(['queue{id="print"}', 5]);
  expect(errors).toEqual([
    expect.stringContaining('"broken" has no value'),
    'The series sessions{id="127"} and any later series of that metric are left out, because a member publishes at most 128 series.',
  ]);
});

it('series with long labels are left out when the descriptor is full', async () => {
  const { metrics, errors, sample } = openMetrics();
  for (let i = 0; i < 60; i++) metrics.add('pages', { ...gauge, attributes: { url: String(i).padEnd(190) } }, () => i);
  expect(Object.keys(await sample()).length).toBeGreaterThan(35);
  expect(errors).toEqual([expect.stringContaining('must fit into 8192 bytes')]);
});

it('an argument that is no registry is reported', () => {
  const { metrics, errors } = openMetrics();
  metrics.addRegistry({} as never);
  expect(errors).toEqual([expect.stringContaining('it must be a Registry of prom-client')]);
});
