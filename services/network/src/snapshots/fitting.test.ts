import {
  decodeSnapshotMetrics,
  encodeSnapshotMetrics,
  flatSeriesOf,
  mayLackMetric,
  metricsOfSeries,
  missingMetricsOf,
  seededRandom,
  sizeOfMetrics,
  snapshotLimits,
  type SnapshotMetric,
  snapshotOfTopics,
  snapshotTopics,
} from '@starling/gossip';
import { collectDefaultMetrics, Registry } from 'prom-client';
import { expect, it } from 'vitest';
import { VirtualTime } from '../../../telemetry/src/feature/virtual-time.fixture.ts';
import { zlibCompression } from '../driver/zlib-compression.ts';
import { OwnMetrics } from '../library/own-metrics.ts';
import { fitSnapshot } from './fitting.ts';
import { addRequestHistogram } from './registry.fixture.ts';

const header = { readAtMs: 1_800_000_000_000, validMs: 18_000, isLast: false, unread: missingMetricsOf([]) };

function send(metrics: readonly SnapshotMetric[], roomBytes: number = snapshotLimits.bytes, before: string[] = []) {
  const { bytes } = fitSnapshot(header, metrics, roomBytes, new Set(before));
  const snapshot = snapshotOfTopics([{ topic: snapshotTopics[0]!, version: 1, value: bytes! }])!;
  return { ...snapshot, size: bytes!.length, metrics: decodeSnapshotMetrics(snapshot.body, zlibCompression) };
}

function gaugeOf(name: string, count: number): SnapshotMetric {
  const random = seededRandom(count);
  const series = Array.from({ length: count }, (_, id) => ({ labels: { id: String(id) }, value: random() }));
  return { name, unit: '1', type: 'gauge', series };
}

it('a busy registry with more than 3,000 series arrives whole', async () => {
  const registry = new Registry();
  collectDefaultMetrics({ register: registry });
  addRequestHistogram(registry, 54, seededRandom(1))(200_000);
  const time = new VirtualTime();
  const ignore = (): void => undefined;
  const own = new OwnMetrics({
    clock: time,
    scheduler: time.scheduler,
    mask: (_, value) => value,
    onError: ignore,
    onChanged: ignore,
  });
  own.addRegistry(registry);
  const { metrics } = (await own.read())!;
  const received = send(metrics);
  expect(sizeOfMetrics(metrics).series).toBeGreaterThan(3_000);
  expect(received.metrics).toEqual(metrics);
  expect(received.size).toBeLessThan(snapshotLimits.bytes / 2);
});

it('odd values, odd labels and irregular histograms arrive as they were written', () => {
  const family = { name: 'wait', type: 'histogram', unit: 's' } as const;
  const untyped = { name: 'odd.name', type: 'untyped', unit: '1' } as const;
  const series = [
    { name: 'wait_bucket', labels: { le: '1.0' }, value: 7, family },
    { name: 'wait_bucket', labels: { le: '2e3' }, value: 6.5, family },
    { name: 'wait_bucket', labels: { le: '+Inf' }, value: 2 ** 53, family },
    { name: 'wait_count', labels: {}, value: 3, family },
    { name: 'wait_sum', labels: { queue: 'a\n"' }, value: -0.1, family },
    ...[Number.NaN, -Infinity, 4.2e-300, -1, 2 ** 52 - 1].map((value, id) => ({
      name: 'odd.name',
      labels: Object.fromEntries([['__proto__', String(id)]]),
      value,
      family: untyped,
    })),
  ];
  const shuffled = [series[2]!, series[0]!, series[1]!, ...series.slice(3)];
  const { metrics } = send(metricsOfSeries(shuffled, () => ''));
  expect(metrics?.flatMap((metric) => [...flatSeriesOf(metric)])).toMatchObject(series);
});

it('the largest metrics are left out as a whole, and the snapshot names them', () => {
  const metrics = [gaugeOf('small', 10), gaugeOf('huge', 20_001), gaugeOf('large', 2_000), gaugeOf('medium', 500)];
  const received = send(metrics);
  expect(received.metrics).toEqual([metrics[0], metrics[3]]);
  expect(received.omitted).toEqual({ count: 2, names: ['huge', 'large'] });
  expect(['large', 'small'].map((name) => mayLackMetric(received, name))).toEqual([true, false]);
});

it('no more metrics are left out than necessary', () => {
  const metrics = Array.from({ length: 300 }, (_, index) => gaugeOf(`metric_${index}`, 10 + index));
  const received = send(metrics);
  expect(received.size).toBeGreaterThan(0.9 * snapshotLimits.bytes);
  expect(received.metrics).toEqual(metrics.slice(0, 300 - received.omitted.count));
});

it('a metric that was left out returns only with room to spare', () => {
  const metrics = [gaugeOf('small', 10), gaugeOf('large', 500)];
  const { size } = send(metrics);
  expect(send(metrics, size + 1, ['large']).omitted.names).toEqual(['large']);
  expect(send(metrics, 1.2 * size, ['large']).omitted.names).toEqual([]);
});

it('a reader refuses a body that is damaged, or that would inflate beyond its limit', () => {
  const body = encodeSnapshotMetrics([gaugeOf('small', 10)], zlibCompression)!;
  const inflated = zlibCompression.inflate(body, 1_000)!;
  const bodies = [
    body.subarray(1),
    zlibCompression.deflate(new Uint8Array(snapshotLimits.inflatedBytes + 1)),
    ...Array.from(inflated.keys(), (length) => zlibCompression.deflate(inflated.subarray(0, length))),
  ];
  expect(new Set(bodies.map((one) => decodeSnapshotMetrics(one, zlibCompression)))).toEqual(new Set([null]));
});
