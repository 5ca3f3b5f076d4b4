import { descriptorError, flatSeriesOf, metricId } from '@starling/gossip';
import * as successor from '@prometheus-io/client';
import { AggregatorRegistry, collectDefaultMetrics, Counter, Gauge, Histogram, Registry, Summary } from 'prom-client';
import { setImmediate } from 'node:timers/promises';
import { expect, it, onTestFinished, vi } from 'vitest';
import { VirtualTime } from '../../../telemetry/src/feature/virtual-time.fixture.ts';
import { labelMaskOf } from './label-mask.ts';
import { OwnMetrics } from './own-metrics.ts';

const identity = { name: 'shop', version: '1', labels: {} };
const gauge = { type: 'gauge' } as const;

function openMetrics() {
  const time = new VirtualTime();
  const errors: string[] = [];
  const onError = (error: Error): void => void errors.push(error.message);
  const mask = labelMaskOf({ sign: () => new Uint8Array(64) });
  const metrics = new OwnMetrics({ clock: time, scheduler: time.scheduler, mask, onError, onChanged: () => undefined });
  /** Lets time pass, and returns the values of the next sample by the ids of their series. */
  const sample = async (afterMs = 1_000): Promise<Record<string, number | undefined>> => {
    await time.advance(afterMs);
    const reading = metrics.readLive();
    await setImmediate();
    await time.advance(50);
    await reading;
    const { metrics: definitions, values } = metrics.measure(identity);
    expect(descriptorError({ ...identity, metrics: definitions, slowMetrics: [] })).toBeNull();
    return Object.fromEntries(definitions.map((metric, i) => [metricId(metric), values[i]]));
  };
  /** Returns the values of a snapshot by the ids of their series, and the metrics that it could not read. */
  const snapshot = async () => {
    const reading = metrics.read();
    await setImmediate();
    await time.advance(1_000);
    const { metrics: all = [], unread = [] } = (await reading) ?? {};
    const series = all.flatMap((metric) => [...flatSeriesOf(metric)]);
    const values = series.map(({ name, labels, value }) => [metricId({ name, attributes: labels }), value] as const);
    return { values: Object.fromEntries(values), unread };
  };
  return { metrics, errors, sample, snapshot };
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
  [
    ['queue', gauge, (): unknown => JSON.parse('')],
    '"queue" has no value, because its reader has failed: Unexpected end',
  ],
  [['queue', gauge, (): unknown => Promise.reject(Object.create(null))], 'its reader has failed'],
  [['good', gauge, () => 2], 'The series good cannot be published: it was added twice.'],
])('a bad metric is reported once, and harms no other metric (%#)', async (args, message) => {
  const { metrics, errors, sample, snapshot } = openMetrics();
  metrics.add('good', gauge, () => 1);
  metrics.add(...(args as Parameters<OwnMetrics['add']>));
  await sample();
  expect((await snapshot()).values).toEqual({ good: 1 });
  expect(await sample(20_000)).toEqual({ good: 1 });
  await snapshot();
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

it.each([
  ['prom-client', { Registry, Counter, Histogram, Summary }],
  ['@prometheus-io/client', successor as never],
])('a snapshot has every series of a registry of %s, and a sample has no bucket', async (_, client) => {
  const { metrics, errors, sample, snapshot } = openMetrics();
  const register = new client.Registry();
  const common = { help: 'Help', registers: [register] };
  register.setDefaultLabels({ app: 'shop' });
  metrics.addRegistry(register);
  new client.Counter({ ...common, name: 'requests_total', labelNames: ['status'] }).inc({ status: 200 }, 1e30);
  new client.Histogram({ ...common, name: 'request_seconds', buckets: [0.1, 1] }).observe(0.25);
  new client.Summary({ ...common, name: 'size_bytes', percentiles: [0.5] }).observe(9);
  expect((await snapshot()).values).toEqual({
    'requests_total{app="shop",status="200"}': 1e30,
    'request_seconds_bucket{app="shop",le="0.1"}': 0,
    'request_seconds_bucket{app="shop",le="1"}': 1,
    'request_seconds_bucket{app="shop",le="+Inf"}': 1,
    'request_seconds_sum{app="shop"}': 0.25,
    'request_seconds_count{app="shop"}': 1,
    'size_bytes{app="shop",quantile="0.5"}': 9,
    'size_bytes_sum{app="shop"}': 9,
    'size_bytes_count{app="shop"}': 1,
  });
  const excerpt = await sample();
  expect(excerpt).toMatchObject({ 'request_seconds_count{app="shop"}': 1 });
  expect([Object.keys(excerpt).filter((id) => id.includes('_bucket')), errors]).toEqual([[], []]);
});

it('the default metrics that a reading resets are not read', async () => {
  const { metrics, errors, snapshot } = openMetrics();
  const register = new Registry();
  collectDefaultMetrics({ register, prefix: 'shop_' });
  const collect = vi.spyOn(register.getSingleMetric('shop_nodejs_eventloop_lag_seconds')!, 'get');
  metrics.addRegistry(register);
  const ids = Object.keys((await snapshot()).values);
  expect(ids).toContain('shop_process_resident_memory_bytes');
  expect([ids.filter((id) => id.includes('eventloop_lag')), collect.mock.calls, errors]).toEqual([[], [], []]);
});

it('a registry is read at the pace of a scrape, while each sample calls the reader of a metric', async () => {
  const { metrics, sample } = openMetrics();
  const registry = new Registry();
  const calls = { collect: 0, read: 0 };
  void new Gauge({ name: 'rows', help: 'Help', registers: [registry], collect: () => void calls.collect++ });
  metrics.addRegistry(registry);
  metrics.add('queue', gauge, () => ++calls.read);
  for (let second = 0; second < 60; second++) await sample(950);
  expect(calls).toEqual({ collect: 4, read: 60 });
});

it('a failing metric is named as unread, and many series are no fault', async () => {
  const { metrics, errors, sample, snapshot } = openMetrics();
  const registry = new Registry();
  const common = { help: 'Help', labelNames: ['id'], registers: [registry] };
  const sessions = new Gauge({ ...common, name: 'sessions' });
  new Gauge({ ...common, name: 'queue' }).set({ id: 'mail' }, 4);
  void new Counter({ ...common, name: 'broken', collect: () => JSON.parse('') });
  for (let id = 0; id < 1_000; id++) sessions.set({ id }, 1);
  metrics.addRegistry(registry);
  const { values, unread } = await snapshot();
  expect([Object.keys(values).length, unread]).toEqual([1_001, ['broken_total']]);
  const excerpt = await sample();
  expect([Object.keys(excerpt).length, excerpt['queue{id="mail"}']]).toEqual([128, 4]);
  expect(errors).toEqual([expect.stringContaining('"broken_total" has no value')]);
});

it('secrets and mail addresses in labels are masked, and different labels stay different series', async () => {
  const { metrics, sample, snapshot } = openMetrics();
  const registry = new Registry();
  const logins = new Counter({ name: 'logins_total', help: 'Help', labelNames: ['user'], registers: [registry] });
  for (const user of ['greta@example.com', 'hugo@example.com']) logins.inc({ user });
  metrics.addRegistry(registry);
  metrics.add('pool', { ...gauge, attributes: { url: 'postgres://app:hunter2@db/shop' } }, () => 1);
  for (const values of [(await snapshot()).values, await sample()])
    expect(Object.keys(values).map((id) => id.replace(/\([\da-f]{8}\)/, '(TAG)'))).toEqual([
      'logins_total{user="*** (TAG)"}',
      'logins_total{user="*** (TAG)"}',
      'pool{url="postgres://***@db/shop (TAG)"}',
    ]);
});

it('the registry that aggregates the workers of a cluster is refused with the reason', () => {
  const { metrics, errors } = openMetrics();
  metrics.addRegistry(new AggregatorRegistry());
  expect([metrics.hasSources, errors]).toEqual([
    false,
    [expect.stringContaining('aggregates the registries of workers')],
  ]);
});

it('an argument that is no registry is reported', () => {
  const { metrics, errors } = openMetrics();
  metrics.addRegistry({} as never);
  expect(errors).toEqual([expect.stringContaining('it must be a Registry of prom-client')]);
});

it('a series is defined once, and again only when its labels change', async () => {
  const time = new VirtualTime();
  const mask = vi.fn((_key: string, value: string) => value);
  const metrics = new OwnMetrics({
    clock: time,
    scheduler: time.scheduler,
    mask,
    onError: vi.fn(),
    onChanged: vi.fn(),
  });
  const registry = new Registry();
  const lengths = new Gauge({ name: 'length', help: 'h', labelNames: ['queue'], registers: [registry] });
  lengths.set({ queue: 'mail' }, 1);
  metrics.addRegistry(registry);
  await metrics.readAfresh();
  const [definition] = metrics.measure(identity).metrics;

  lengths.set({ queue: 'mail' }, 2);
  await metrics.readAfresh();
  const listed = vi.spyOn(registry, 'getMetricsAsArray');
  const second = metrics.measure(identity);
  expect(second.metrics[0]).toBe(definition);
  expect([second.values, mask.mock.calls.length, metrics.hasLiveSources, listed.mock.calls]).toEqual([
    [2],
    1,
    false,
    [],
  ]);

  lengths.reset();
  lengths.set({ queue: 'print' }, 3);
  expect(await metrics.readAfresh()).toEqual({ 'length{queue="print"}': 3 });
  expect(metrics.measure(identity).values).toEqual([undefined]);
});

it('a registry is read in a program that has replaced the global Promise, as with Bluebird or zone.js', async () => {
  const { metrics, errors, snapshot } = openMetrics();
  const registry = new Registry();
  new Gauge({ name: 'queue', help: 'Waiting jobs', registers: [registry] }).set(3);
  metrics.addRegistry(registry);
  vi.stubGlobal('Promise', class extends Promise<unknown> {});
  onTestFinished(() => void vi.unstubAllGlobals());
  expect([await snapshot(), errors]).toEqual([{ values: { queue: 3 }, unread: [] }, []]);
});
