import { beforeEach, describe, expect, it } from 'vitest';
import { gaugeNamed } from '../history.fixture.ts';
import { dayMs, hourMs, VirtualMachine, type VirtualReading as Reading } from './long-history.fixture.ts';
import { sourceOfRecap } from './excerpt.ts';
import { parseLongHistory } from './long-file.ts';
import type { LongHistory } from './long-history.ts';
import { fitLongRecap, type LongRecap, monthKind } from '../../format/long-recap.ts';
import { encodeWithin } from '../../../records/shrinking.ts';

const startMs = Date.UTC(2026, 0, 1);
const cpu = (value: number): Reading[] => [{ metric: gaugeNamed('system.cpu.utilization'), value }];
const disk = (path: string): Reading => ({
  metric: gaugeNamed('system.filesystem.utilization', { 'system.filesystem.mountpoint': path }),
  value: 0.5,
});

const monthOfPredecessor: LongRecap = {
  endMs: startMs,
  stepMs: 2 * hourMs,
  series: [{ metric: 'system.cpu.utilization', means: [0.25], maxima: [0.5] }],
};

let machine: VirtualMachine;
let history: LongHistory;
const meansOf = (recap: LongRecap | null): unknown =>
  recap?.series[0]?.means.map((mean) => mean && Number(mean.toFixed(2)));
const metricsOf = (): string[] => history.recap('month').series.map(({ metric }) => metric.replace(/.*="|"\}/g, ''));

beforeEach(async () => {
  machine = new VirtualMachine(startMs);
  history = await machine.start();
});

describe('the file', () => {
  it('lets a restarted node continue the mean of the open day', async () => {
    await machine.run(18 * hourMs, hourMs / 4, () => cpu(0.2));
    await history.save();
    history = await machine.start();
    await machine.run(6 * hourMs + hourMs / 4, hourMs / 4, () => cpu(0.6));
    expect(history.recap('year').series[0]?.means[0]).toBeCloseTo(0.297, 2);
  });

  it('is rejected if it is cut off or altered', async () => {
    await machine.run(hourMs, hourMs, () => cpu(0.5));
    await history.save();
    const text = machine.file.text ?? '';
    for (const damaged of ['', text.slice(0, -200), `${text.slice(0, 100)}AAAA${text.slice(100)}`])
      expect(() => parseLongHistory(damaged)).toThrow('The file is damaged');
  });

  it.each([-56 * 365, 10 * 365])('keeps the past while the clock is wrong by %i days', async (days) => {
    await machine.run(6 * hourMs, hourMs, () => cpu(0.25));
    machine.wallMs += days * dayMs;
    await machine.run(hourMs, hourMs, () => cpu(1));
    history = await machine.start();
    machine.wallMs -= days * dayMs;
    await machine.run(1_000, 1_000, () => cpu(0.25));
    expect(meansOf(history.recap('month'))).toEqual([0.25, 0.25, 0.25]);
  });

  it.each([-400, 400])(
    'keeps the values that the store lacks across a stop with a clock off by %i days',
    async (days) => {
      machine.predecessor = { month: monthOfPredecessor };
      await machine.run(2 * hourMs, hourMs, () => cpu(0.5));
      machine.predecessor = {};
      machine.wallMs += days * dayMs;
      await machine.run(4 * hourMs, hourMs, () => cpu(1));
      machine.wallMs -= days * dayMs + 4 * hourMs;
      history = await machine.start();
      await machine.run(1_000, 1_000, () => cpu(0.5));
      expect(meansOf(history.recap('month'))).toEqual([0.25, 0.5]);
    },
  );

  it('keeps inherited values across a run with an unset clock', async () => {
    machine.predecessor = { month: monthOfPredecessor };
    await machine.run(hourMs, hourMs, () => []);
    machine.predecessor = {};
    await machine.start();
    machine.wallMs = 0;
    await machine.run(hourMs, hourMs, () => cpu(1));
    history = await machine.start();
    machine.wallMs = startMs;
    await machine.run(1_000, 1_000, () => []);
    expect(meansOf(history.recap('month'))).toEqual([0.25]);
  });
});

describe('the excerpt', () => {
  it.each(['month', 'year'] as const)('of the %s has the means and the peaks of the store', async (span) => {
    await machine.run(2 * dayMs, hourMs / 3, () => cpu(0.55 + 0.45 * Math.sin(machine.monotonicMs / 1e6)));
    const { endMs, stepMs, series } = history.recap(span);
    const range = { fromMs: startMs, stepMs, steps: (endMs - startMs) / stepMs };
    expect(series[0]?.means).toHaveLength((2 * dayMs) / stepMs);
    for (const [statistic, signed] of [
      ['mean', series[0]?.means],
      ['max', series[0]?.maxima],
    ] as const)
      await machine.store.read([...machine.store.series], range, statistic, (_, { values }) =>
        expect(signed).toEqual(Array.from(values, (value): unknown => expect.closeTo(value, 2))),
      );
  });

  it('has its series with the limit 0, and the store then keeps no other series', async () => {
    history = await machine.start(0);
    await machine.run(4 * hourMs, hourMs, () => [{ metric: gaugeNamed('other'), value: 1 }, ...cpu(0.5)]);
    expect(meansOf(history.recap('month'))).toEqual([0.5, 0.5]);
    expect([machine.store.series.size, machine.store.capacity]).toEqual([1, 0]);
  });

  it('has its series across a restart although the disk has no room for a file of series', async () => {
    machine = new VirtualMachine(startMs);
    machine.disk.diskBytes = 1e6;
    for (const value of [0.25, 0.5]) {
      history = await machine.start();
      await machine.run(4 * hourMs, hourMs / 4, () => cpu(value));
    }
    expect(machine.disk.files.size).toBe(0);
    expect(meansOf(history.recap('month'))).toEqual([0.25, 0.25, expect.closeTo(0.5, 1), 0.5]);
  });

  it.each(['stop', 'crash'] as const)('keeps the open steps across a %s without a file of series', async (end) => {
    machine = new VirtualMachine(startMs);
    machine.disk.diskBytes = 1e6;
    await machine.start();
    await machine.run(17.5 * hourMs, hourMs / 12, () => cpu(0.2));
    await machine[end]();
    history = await machine.start();
    await machine.run(6.5 * hourMs, hourMs / 12, () => cpu(0.6));
    expect(meansOf(history.recap('month'))).toEqual([...Array(8).fill(0.2), expect.closeTo(0.3, 1), 0.6, 0.6, 0.6]);
    expect(meansOf(history.recap('year'))).toEqual([0.31]);
  });

  it('takes the days after the last published year of a predecessor from its month', async () => {
    const means = [...Array(6).fill(0.2), ...Array(6).fill(0.4)];
    const series = [{ metric: 'system.cpu.utilization', means, maxima: means }];
    machine.predecessor = { month: { ...monthOfPredecessor, series } };
    await machine.run(1_000, 1_000, () => cpu(1));
    expect(meansOf(history.recap('year'))).toEqual([0.3]);
  });

  it('gets room in a full store, and keeps that room against a new source', async () => {
    history = await machine.start(200);
    machine.custom = ['queue'];
    const many = (source: string): Reading[] =>
      Array.from({ length: 300 }, (_, i) => ({ metric: gaugeNamed(`${source}${i}`), value: 1, source }));
    const queue = { metric: gaugeNamed('queue'), value: 1, source: 'a' };
    await machine.run(hourMs, hourMs, () => many('a'));
    await machine.run(hourMs / 2, hourMs / 2, () => [...many('a'), queue]);
    const [stored] = [...machine.store.series].filter(({ id }) => id === 'queue');
    await machine.run(hourMs, hourMs / 2, () => [...many('a'), ...many('b'), queue]);
    expect(machine.store.series).toContain(stored);
    expect(metricsOf()).toEqual(['queue']);
  });

  it('has a Unix time, of which the store has the age', async () => {
    machine.custom = ['backup_timestamp_seconds'];
    const value = startMs / 1_000 - 86_400;
    await machine.run(4 * hourMs, hourMs / 12, () => [{ metric: gaugeNamed('backup_timestamp_seconds'), value }]);
    expect(history.recap('month').series[0]?.means.at(-1)).toBeCloseTo(value, -3);
  });
});

describe('the choice of series', () => {
  it('never displaces a live series, and gives the place of an ended series to a new one', async () => {
    const paths = Array.from({ length: 9 }, (_, i) => `/disk${i}`);
    await machine.run(4 * hourMs, hourMs, () => paths.slice(0, 8).map(disk));
    await machine.run(2 * dayMs, 2 * hourMs, () => [...paths].reverse().map(disk));
    expect(metricsOf()).toEqual(paths.slice(0, 8));
    await machine.run(dayMs + 3 * hourMs, 60_000, () => paths.slice(1).map(disk));
    expect(metricsOf()).toEqual(paths.slice(1));
    // When all have ended, the series that lost its place does not take that place back.
    await machine.run(dayMs + 3 * hourMs, 60_000, () => []);
    expect(metricsOf()).toEqual(paths.slice(1));
  });

  it.each([true, false])(
    'keeps the past of a metric that leaves the policy, and adds nothing (restart: %s)',
    async (restarts) => {
      const queue = (): Reading[] => [{ metric: gaugeNamed('queue'), value: 1 }];
      machine.custom = ['queue'];
      await machine.run(2 * hourMs, hourMs, queue);
      machine.custom = [];
      if (restarts) history = await machine.start();
      await machine.run(4 * hourMs, hourMs, queue);
      expect(meansOf(history.recap('month'))).toEqual([1, undefined, undefined]);
    },
  );

  it('signs no stored name that the node now hides', async () => {
    const usage = (service: string): Reading => ({ metric: gaugeNamed('usage', { service }), value: 1 });
    await machine.run(2 * hourMs, hourMs, () => ['secret', 'open'].map(usage));
    Object.assign(machine, { hidesNames: true, custom: ['usage'] });
    history = await machine.start();
    await machine.run(4 * hourMs, hourMs, () => [usage('open')]);
    expect(metricsOf()).toEqual(['open']);
  });

  it('has checks and the custom metrics that the policy names', async () => {
    machine.custom = ['queue'];
    const metrics = [
      gaugeNamed('starling.check.up', { check: 'shop' }),
      gaugeNamed('queue', { name: 'mail' }),
      gaugeNamed('other'),
    ];
    await machine.run(4 * hourMs, hourMs, () => metrics.map((metric) => ({ metric, value: 1 })));
    expect(metricsOf()).toEqual(['mail', 'shop']);
  });

  it.each([
    [16, 2],
    [30, 4],
    [62, 12],
  ])('a record has %i series with a value for every %i hours', (count, hours) => {
    const values = Array.from({ length: 360 }, (_, i) => 1 + (i % 2));
    const series = Array.from({ length: count }, (_, i) => ({
      metric: `${'m'.repeat(45)}${i}`,
      means: values,
      maxima: values,
    }));
    const payload = monthKind.encode(fitLongRecap({ endMs: startMs, stepMs: 2 * hourMs, series }));
    const read = monthKind.decode(payload);
    expect(payload.length).toBeLessThanOrEqual(monthKind.maxBytes);
    expect([read?.series.length, read?.stepMs]).toEqual([count, hours * hourMs]);
    expect([read?.series[0]?.means.at(-1), read?.series[0]?.maxima.at(-1)]).toEqual([
      expect.closeTo(hours === 2 ? 2 : 1.5),
      2,
    ]);
  });
});

describe('publishing', () => {
  it('stops when the network grows beyond about 200 members, while the node keeps its own history', async () => {
    await machine.run(8 * hourMs, hourMs, () => cpu(0.5));
    machine.nodeCount = 210;
    await machine.run(hourMs, hourMs, () => cpu(0.5));
    expect(machine.shown('month')?.series).toHaveLength(1);
    machine.nodeCount = 221;
    await machine.run(hourMs, hourMs, () => cpu(0.5));
    expect(machine.shown('month')?.series).toEqual([]);
    expect(meansOf(history.recap('month'))).toHaveLength(5);
  });

  it.each([
    [10, true],
    [1_000, false],
  ])('after a restart in a network of %i, the first sample carries the month: %s', async (nodeCount, isPublished) => {
    machine.nodeCount = nodeCount;
    await machine.run(8 * hourMs, hourMs, () => cpu(0.5));
    await machine.start();
    // At its start, the node knows only itself, so the network looks small.
    machine.nodeCount = 1;
    await machine.run(1_000, 1_000, () => cpu(0.5));
    expect(machine.records.has('month')).toBe(isPublished);
  });

  it('a predecessor that appears during a read of the store is in the published month', async () => {
    await machine.run(4 * hourMs, hourMs, () => cpu(0.5));
    history = await machine.start();
    history.update([], false, machine);
    machine.predecessor = { month: monthOfPredecessor };
    await machine.run(1_000, 1_000, () => cpu(0.5));
    expect(meansOf(machine.shown('month'))).toEqual([0.25, 0.5, 0.5]);
  });

  it('a month that has little room keeps its first series', async () => {
    await machine.run(dayMs, 2 * hourMs, () => ['/', '/a', '/b'].map(disk));
    expect(monthKind.decode(encodeWithin(monthKind, history.recap('month'), 152))?.series).toHaveLength(1);
  });

  it.each([
    [0, 0.25],
    [1, 0.25],
    [3, undefined],
  ])("after a first run of %i days without peers, a node signs its predecessor's mean as %s", async (days, mean) => {
    await machine.run(days * dayMs, 2 * hourMs, () => cpu(0.5));
    await machine.start();
    machine.predecessor = { month: monthOfPredecessor };
    await machine.run(1_000, 1_000, () => cpu(0.5));
    const month = sourceOfRecap(machine.shown('month') as LongRecap);
    expect(month('system.cpu.utilization')?.(startMs - 2 * hourMs)?.mean).toBe(mean);
  });
});
