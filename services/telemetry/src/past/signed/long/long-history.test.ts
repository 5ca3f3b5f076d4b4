import { beforeEach, describe, expect, it } from 'vitest';
import type { Reading } from '../../../feature/feature.ts';
import { gaugeNamed } from '../history.fixture.ts';
import { dayMs, hourMs, VirtualMachine } from './long-history.fixture.ts';
import { type LongHistory, parseLongHistory } from './long-history.ts';
import { fitLongRecap, type LongRecap, monthKind } from '../../format/long-recap.ts';
import { encodeWithin } from '../../../records/shrinking.ts';

const startMs = Date.UTC(2026, 0, 1);
const cpu = (value: number): Reading[] => [{ metric: gaugeNamed('system.cpu.utilization'), value }];
const disk = (path: string): Reading => ({
  metric: gaugeNamed('system.filesystem.utilization', { 'system.filesystem.mountpoint': path }),
  value: 0.5,
});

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
    machine.run(18 * hourMs, hourMs / 4, () => cpu(0.2));
    await history.save();
    history = await machine.start();
    machine.run(6 * hourMs + hourMs / 4, hourMs / 4, () => cpu(0.6));
    expect(history.recap('year').series[0]?.means[0]).toBeCloseTo(0.297, 2);
  });

  it('is rejected if it is cut off or altered', async () => {
    machine.run(hourMs, hourMs, () => cpu(0.5));
    await history.save();
    const text = machine.file.text ?? '';
    for (const damaged of ['', text.slice(0, -200), `${text.slice(0, 100)}AAAA${text.slice(100)}`])
      expect(() => parseLongHistory(damaged)).toThrow('The file is damaged');
  });

  it.each([-56 * 365, 10 * 365])('keeps the past while the clock is wrong by %i days', async (days) => {
    machine.run(6 * hourMs, hourMs, () => cpu(0.25));
    machine.wallMs += days * dayMs;
    machine.run(hourMs, hourMs, () => cpu(1));
    history = await machine.start();
    machine.wallMs -= days * dayMs;
    expect(meansOf(history.recap('month'))).toEqual([0.25, 0.25, 0.25]);
  });
});

describe('the choice of series', () => {
  it('never displaces a live series, and gives the place of an ended series to a new one', () => {
    const paths = Array.from({ length: 9 }, (_, i) => `/disk${i}`);
    machine.run(4 * hourMs, hourMs, () => paths.slice(0, 8).map(disk));
    machine.run(2 * dayMs, 2 * hourMs, () => [...paths].reverse().map(disk));
    expect(metricsOf()).toEqual(paths.slice(0, 8));
    machine.run(2 * dayMs, 2 * hourMs, () => paths.slice(1).map(disk));
    expect(metricsOf()).toEqual(paths.slice(1));
  });

  it('has checks and the custom metrics that the policy names', () => {
    machine.custom = ['queue'];
    const metrics = [
      gaugeNamed('starling.check.up', { check: 'shop' }),
      gaugeNamed('queue', { name: 'mail' }),
      gaugeNamed('other'),
    ];
    machine.run(4 * hourMs, hourMs, () => metrics.map((metric) => ({ metric, value: 1 })));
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
  it('stops when the network grows beyond about 200 members, while the node keeps its own history', () => {
    machine.run(8 * hourMs, hourMs, () => cpu(0.5));
    machine.nodeCount = 210;
    machine.run(hourMs, hourMs, () => cpu(0.5));
    expect(machine.shown('month')?.series).toHaveLength(1);
    machine.nodeCount = 221;
    machine.run(hourMs, hourMs, () => cpu(0.5));
    expect(machine.shown('month')?.series).toEqual([]);
    expect(meansOf(history.recap('month'))).toHaveLength(5);
  });

  it.each([
    [10, true],
    [1_000, false],
  ])('after a restart in a network of %i, the first sample carries the month: %s', async (nodeCount, isPublished) => {
    machine.nodeCount = nodeCount;
    machine.run(8 * hourMs, hourMs, () => cpu(0.5));
    await machine.start();
    // At its start, the node knows only itself, so the network looks small.
    machine.nodeCount = 1;
    machine.run(1_000, 1_000, () => cpu(0.5));
    expect(machine.records.has('month')).toBe(isPublished);
  });

  it('a month that has little room keeps its first series', () => {
    machine.run(dayMs, 2 * hourMs, () => ['/', '/a', '/b'].map(disk));
    expect(monthKind.decode(encodeWithin(monthKind, history.recap('month'), 152))?.series).toHaveLength(1);
  });

  it('a node that replaces another continues its month', async () => {
    machine.run(12 * hourMs, hourMs, () => cpu(0.25));
    const successor = new VirtualMachine(machine.wallMs);
    (await successor.start()).adopt('month', history.recap('month'));
    successor.run(4 * hourMs, hourMs, () => cpu(0.5));
    expect(meansOf(successor.shown('month'))).toEqual([0.25, 0.25, 0.25, 0.25, 0.25, 0.25, 0.5]);
  });
});
