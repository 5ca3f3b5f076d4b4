import { type Input, limits } from '@starling/gossip';
import { expect, it, onTestFinished, vi } from 'vitest';
import { VirtualTime } from '../feature/virtual-time.fixture.ts';
import { Sampler } from './sampler.ts';
import { readerAt } from './machine.fixture.ts';
import type { RankedReading as Reading } from './reading.ts';

const reading = (name: string, value: number | undefined, attributes = {}): Reading => ({
  metric: { name, attributes, unit: '1', type: 'gauge', exponent: 0 },
  value,
});

class Rig {
  fast: Reading[] = [reading('fast', 1)];
  slow: Reading[] = [reading('slow', 2)];
  judged: readonly Reading[] = [];
  conditions: string[] = [];
  readonly omitted: Readonly<Record<string, string>>[] = [];
  readonly sampler = new Sampler({
    intervalMs: 1_000,
    nowMs: () => Date.now(),
    scheduler: readerAt().scheduler,
    read: () => this.fast,
    readSlow: async () => this.slow,
    judge: (readings) => (this.judged = readings),
    idsWithCondition: () => this.conditions,
    identity: { name: 'n', version: '1', labels: {} },
    onOmitted: (metrics) => this.omitted.push(metrics),
  });

  /** The inputs of the next samples, in which metrics are shown by name. */
  async samples(count: number): Promise<unknown[]> {
    const inputs: Input[] = [];
    for (let i = 0; i < count; i++) {
      inputs.push(...this.sampler.sample());
      await Promise.resolve();
    }
    return inputs.map((input) => {
      if (input.type !== 'descriptor-changed') return input;
      const { metrics, slowMetrics } = input.descriptor;
      return [metrics, slowMetrics].map((group) => group.map(({ name }) => name));
    });
  }
}

it('publishes slow values with every tenth sample from the first, and the descriptor once', async () => {
  const rig = new Rig();
  await rig.sampler.readSlow();
  const inputs = await rig.samples(21);
  const sampled = { type: 'sampled', values: [1] };
  expect(inputs.slice(0, 3)).toEqual([[['fast'], ['slow']], { ...sampled, slowValues: [2] }, sampled]);
  expect(inputs.slice(1).flatMap((input, i) => ('slowValues' in (input as object) ? [i] : []))).toEqual([0, 10, 20]);
  expect(inputs).toHaveLength(22);
});

it('reads the slow metrics just before each sample when samples are rare', async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const rig = new Rig();
  await rig.sampler.readSlow();
  rig.sampler.sample(15_000);
  for (const value of [3, 4]) {
    await vi.advanceTimersByTimeAsync(11_000);
    rig.slow = [reading('slow', value)];
    await vi.advanceTimersByTimeAsync(4_000);
    expect(rig.sampler.sample(15_000)).toEqual([{ type: 'sampled', values: [1], slowValues: [value] }]);
  }
});

it.each([
  [1_000, limits.idleIntervalMs],
  ...[1_000, 5_000, 6_000, 10_000, 20_000, 60_000].map((intervalMs) => [intervalMs, limits.maxMeasurementIntervalMs]),
])(
  'gives rules slow values every 100 s or sooner, with an interval of %i ms and measurements every %i ms',
  async (intervalMs, measurementMs) => {
    vi.useFakeTimers();
    onTestFinished(() => void vi.useRealTimers());
    const judgedAtMs: number[] = [];
    const sampler = new Sampler({
      intervalMs,
      nowMs: () => Date.now(),
      scheduler: readerAt().scheduler,
      read: () => [],
      readSlow: () => [],
      judge: (_, isComplete) => void (isComplete && judgedAtMs.push(Date.now())),
      identity: { name: 'n', version: '1', labels: {} },
      onOmitted: () => undefined,
    });
    await sampler.readSlow();
    for (let i = 0; i < 50; i++) {
      sampler.sample(measurementMs);
      await vi.advanceTimersByTimeAsync(measurementMs);
    }
    const gapsMs = [...judgedAtMs.slice(1), Date.now()].map((atMs, i) => atMs - (judgedAtMs[i] ?? 0));
    expect(Math.max(...gapsMs)).toBeLessThanOrEqual(100_000);
  },
);

it('publishes nothing before the slow metrics were read, so that the first descriptor is complete', async () => {
  const rig = new Rig();
  expect(await rig.samples(2)).toEqual([]);
  await rig.sampler.readSlow();
  expect(await rig.samples(1)).toEqual([[['fast'], ['slow']], { type: 'sampled', values: [1], slowValues: [2] }]);
});

it('publishes slow values early when one has changed, but not with every sample', async () => {
  const rig = new Rig();
  await rig.sampler.readSlow();
  await rig.samples(3);
  const slowOnes: number[] = [];
  for (let i = 0; i < 6; i++) {
    rig.sampler.requestSlowReading();
    if ((await rig.samples(1)).some((input) => 'slowValues' in (input as object))) slowOnes.push(i);
  }
  expect(slowOnes).toEqual([1, 3, 5]);
});

it('publishes a new device with the next slow sample, and no value for one that is gone', async () => {
  const rig = new Rig();
  await rig.sampler.readSlow();
  await rig.samples(1);
  rig.fast = [reading('new', 3)];
  expect(await rig.samples(10)).toEqual([
    ...Array.from({ length: 9 }, () => ({ type: 'sampled', values: [undefined] })),
    [['new'], ['slow']],
    { type: 'sampled', values: [3], slowValues: [2] },
  ]);
});

it('omits metrics that do not fit in a descriptor, and reports them once', async () => {
  const rig = new Rig();
  const large = Array.from({ length: limits.maxMetrics + 1 }, (_, i) =>
    reading('large', i, { key: `${i}`.padEnd(100, 'x') }),
  );
  rig.slow = [reading('slow', 2), reading('not valid', 3), reading('slow', 4), ...large];
  await rig.sampler.readSlow();
  const [descriptor, sampled] = (await rig.samples(11)) as [string[][], { slowValues: number[] }];
  const { length } = descriptor[1] as string[];
  expect(length).toBeGreaterThan(50);
  const omitted = 1 + large.length - (length - 2);
  expect(descriptor[1]?.at(-1)).toBe('starling.series.omitted');
  expect(sampled.slowValues).toEqual([4, ...Array.from({ length: length - 2 }, (_, i) => i), omitted]);
  expect(rig.omitted).toHaveLength(1);
  expect(Object.keys(rig.omitted[0] ?? {})).toHaveLength(omitted);
});

it('judges all series, and publishes 64 of users: first those with a condition', async () => {
  const rig = new Rig();
  const ofUser = Array.from({ length: 329 }, (_, i) => ({ ...reading(`smart${i}`, i), rank: 'user' as const }));
  rig.slow = ofUser;
  rig.conditions = ['smart300'];
  await rig.sampler.readSlow();
  const [[, names]] = (await rig.samples(1)) as [string[][]];
  expect(names?.slice(62)).toEqual(['smart62', 'smart300']);
  expect(rig.omitted).toEqual([]);
  expect(rig.judged.filter(({ rank }) => rank === 'user')).toHaveLength(329);
});

it('publishes the series of the machine even if long labels of users fill the descriptor', async () => {
  const rig = new Rig();
  const folder = (i: number) => reading('folder', i, { path: `${i}`.padEnd(190, 'x') });
  rig.slow = [...Array.from({ length: 60 }, (_, i) => ({ ...folder(i), rank: 'user' as const })), reading('disk', 1)];
  await rig.sampler.readSlow();
  const [[, names]] = (await rig.samples(1)) as [string[][]];
  expect(names?.slice(-2)).toEqual(['folder', 'disk']);
});

it('publishes a local series only while it has a condition, and does not count it as omitted', async () => {
  const rig = new Rig();
  rig.slow = [{ ...reading('local', 1), rank: 'local' }];
  await rig.sampler.readSlow();
  expect((await rig.samples(1))[0]).toEqual([['fast'], []]);
  rig.conditions = ['local'];
  await rig.sampler.readSlow();
  expect((await rig.samples(1))[0]).toEqual([['fast'], ['local']]);
  expect(rig.omitted).toEqual([]);
});

/** Samples at the given seconds, each with the seconds until the next planned sample. */
async function slowSecondsOf(samples: readonly (readonly [second: number, nextInSeconds: number])[]) {
  const time = new VirtualTime();
  const seconds = { measured: [] as number[], published: [] as number[] };
  const sampler = new Sampler({
    read: () => [],
    readSlow: () => [],
    judge: (_, isComplete) => isComplete && seconds.measured.push(time.monotonicMs / 1_000),
    intervalMs: 1_000,
    nowMs: () => time.monotonicMs,
    scheduler: time.scheduler,
    identity: { name: 'a', version: '1', labels: {} },
    onOmitted: () => undefined,
  });
  await sampler.readSlow();
  for (const [second, nextInSeconds] of samples) {
    await time.advance(1_000 * second - time.monotonicMs);
    if (sampler.sample(1_000 * nextInSeconds).some((input) => 'slowValues' in input)) seconds.published.push(second);
  }
  return seconds;
}

it('samples that keep coming early do not postpone the slow metrics', async () => {
  expect(await slowSecondsOf(Array.from({ length: 10 }, (_, i) => [7 * i, 15]))).toEqual({
    measured: [0, 15, 30, 45, 60],
    published: [0, 35],
  });
});

it('the start of idle mode does not postpone the slow metrics', async () => {
  const awake = Array.from({ length: 8 }, (_, second) => [second, 1] as const);
  expect(await slowSecondsOf([...awake, [8, 15], [23, 15]])).toEqual({ measured: [0, 15, 23], published: [0, 23] });
});

it('a node that wakes publishes no slow metrics that it has read long before', async () => {
  const { published } = await slowSecondsOf([
    [0, 15],
    [10, 15],
    [21, 1],
  ]);
  expect(published).toEqual([0]);
});
