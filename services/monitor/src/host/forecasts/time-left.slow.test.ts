import { describe, expect, it } from 'vitest';
import { formatState, parseState } from '../../../../telemetry/src/feature/state.ts';
import { ConditionMonitor } from '../../core/rules/condition-monitor.ts';
import { defaultRules } from '../../core/rules/rules.ts';
import { MemoryGrowth } from '../consumers/growth.ts';
import type { Reading } from '@starling/telemetry/feature';
import { InterfaceErrors } from './interface-errors.ts';
import { onMonotonicClock, onWallClock, peaksFile } from './stored-peaks.ts';
import { TimeLeft } from './time-left.ts';

const gauge = (name: string, attributes = {}): Reading['metric'] => ({
  name,
  attributes,
  unit: '1',
  type: 'gauge',
  exponent: -3,
});
const memory = gauge('system.memory.utilization');
const disk = gauge('system.filesystem.utilization', { 'system.filesystem.mountpoint': '/var' });
const conntrack = gauge('starling.kernel.limit.utilization', { limit: 'conntrack entries' });
/** Returns repeatable noise between -1 and 1, without a trend. */
const noise = (minute: number): number => (Math.sin(minute * 12_989.8) * 43_758.5) % 1;

/** Returns the messages of a rule, each with its minute. */
function messagesOf(
  metric: Reading['metric'],
  minutes: number,
  shareAt: (minute: number) => number,
  stepSeconds: number,
  uptimeAtStartSeconds = 86_400,
  timeLeft = new TimeLeft(),
  { rule = 'running-out', othersAt = (_minute: number): Reading[] => [] } = {},
) {
  const conditions = new ConditionMonitor({ [rule]: defaultRules[rule]! });
  const messages: { minute: number; text: string }[] = [];
  for (let second = 0; second <= minutes * 60; second += stepSeconds) {
    const minute = second / 60;
    const changes = conditions.update(timeLeft.readings(), true, {
      monotonicMs: second * 1_000,
      wallMs: second * 1_000,
    });
    messages.push(...(changes?.begun ?? []).map(({ text }) => ({ minute, text })));
    messages.push(...(changes?.ended ?? []).map(() => ({ minute, text: 'Resolved' })));
    const uptime = { metric: gauge('system.uptime'), value: uptimeAtStartSeconds + second };
    timeLeft.update([uptime, { metric, value: Math.min(1, shareAt(minute)) }, ...othersAt(minute)], second * 1_000);
  }
  return messages;
}

describe.each([10, 15])('with a reading every %i s', (step) => {
  it('a leak of 20 minutes is one message at least 9 minutes before its end, with the right time', () => {
    const leak = (minute: number) => 0.2 + 0.04 * Math.max(0, minute - 30) + 0.005 * noise(minute);
    const [message, ...others] = messagesOf(memory, 50, leak, step);
    const stated = Number(/^memory will run out in about (\d+) minutes$/.exec(message?.text ?? '')?.[1]);
    expect(message?.minute).toBeLessThanOrEqual(41);
    expect(Math.abs(50 - (message?.minute ?? 0) - stated)).toBeLessThanOrEqual(2);
    expect(others).toEqual([]);
  });

  it('a database that fills its memory after a boot predicts nothing, unless the growth continues', () => {
    const growth = (minute: number) => 0.1 + 0.07 * minute;
    expect(messagesOf(memory, 40, (minute) => Math.min(0.82, growth(minute)), step, 30)).toEqual([]);
    expect(messagesOf(memory, 12, growth, step, 30)).toHaveLength(1);
  });

  it('a leak of two hours is one message about 20 minutes before its end', () => {
    expect(messagesOf(memory, 118, (minute) => 0.4 + minute / 200, step)).toMatchObject([
      { text: 'memory will run out in about 20 minutes' },
    ]);
  });

  it('a leak in steps is found, and resolves when its service is restarted', () => {
    const leak = (minute: number) => (minute < 25 ? 0.3 + 0.025 * Math.floor(minute) : 0.3);
    expect(messagesOf(memory, 60, leak, step).map(({ text }) => text)).toEqual([
      expect.stringMatching(/^memory will/),
      'Resolved',
    ]);
  });

  it('a disk that fills in 20 hours is one message hours before its end', () => {
    expect(messagesOf(disk, 1_190, (minute) => 0.4 + minute / 2_000 + 0.001 * noise(minute), step)).toEqual([
      { minute: expect.any(Number), text: 'space on /var will run out in about 10 hours' },
    ]);
  });

  it('a limit of the kernel has a time left too', () => {
    expect(messagesOf(conntrack, 8, (minute) => 0.5 + 0.05 * minute, step)[0]?.text).toMatch(
      /^conntrack entries will run out in about \d minutes$/,
    );
  });

  it('a leak that ended in a crash is found again', () => {
    const texts = messagesOf(memory, 39, (minute) => 0.2 + 0.04 * (minute % 20), step).map(({ text }) => text);
    expect(texts).toEqual([expect.stringMatching(/^memory will/), 'Resolved', expect.stringMatching(/^memory will/)]);
  });

  it('a sawtooth that reaches high is reported at most on its first rise', () => {
    const messages = messagesOf(disk, 1_440, (minute) => 0.5 + 0.35 * ((minute % 60) / 60), step);
    expect(messages.filter(({ minute }) => minute > 65)).toEqual([]);
  });

  it.each<[string, Reading['metric'], (minute: number) => number]>([
    ['one large file', disk, (minute) => (minute < 30 ? 0.4 : 0.88)],
    ['one large file that takes 90 s', disk, (minute) => 0.4 + 0.48 * Math.min(1, Math.max(0, minute - 30) / 1.5)],
    ['a backup that takes a fifth of the free space', disk, (minute) => 0.7 + 0.06 * Math.min(1, minute / 20)],
    ['a first backup that takes five minutes', disk, (minute) => 0.3 + 0.54 * Math.min(1, minute / 5)],
    ['a first backup that takes an hour', disk, (minute) => 0.5 + 0.35 * Math.min(1, minute / 60)],
    ['a first backup that takes two hours', disk, (minute) => 0.4 + 0.49 * Math.min(1, minute / 120)],
    ['a buffer pool that fills at a constant rate', memory, (minute) => Math.min(0.78, 0.2 + 0.01 * minute)],
    ['a cache that levels off in minutes', memory, (minute) => 0.9 - 0.7 * Math.exp(-minute / 5)],
    ['a cache that levels off in hours', memory, (minute) => 0.9 - 0.7 * Math.exp(-minute / 120)],
    ['hourly log rotation', disk, (minute) => 0.7 + 0.08 * ((minute % 60) / 60)],
    ['daily log rotation', disk, (minute) => 0.6 + 0.25 * ((minute % 1_440) / 1_440)],
    ['garbage collection', memory, (minute) => 0.6 + 0.25 * (minute % 1)],
    ['noise', memory, (minute) => 0.85 + 0.05 * noise(minute)],
    ['the load of a day', memory, (minute) => 0.65 + 0.1 * Math.sin((2 * Math.PI * minute) / 1_440)],
  ])('%s predicts nothing', (name, metric, shareAt) => {
    expect(messagesOf(metric, /daily|day|hours/.test(name) ? 1_500 : 150, shareAt, step)).toEqual([]);
  });
});

it('a leak that moves from the memory into the swap space is one message, until the leak is ended', () => {
  const leak = (minute: number) => (minute < 60 ? Math.min(0.93, 0.3 + 0.03 * minute) : 0.3);
  const othersAt = (minute: number): Reading[] =>
    ['system.paging.utilization', 'starling.swap.shortage_ratio'].map((name) => ({
      metric: gauge(name),
      value: minute < 60 ? Math.max(0, (minute - 21) / 40) : 0,
    }));
  const messages = messagesOf(memory, 70, leak, 15, 86_400, new TimeLeft(), { othersAt });
  expect(messages.map(({ minute, text }) => [minute < 60, text.slice(0, 11)])).toEqual([
    [true, 'memory will'],
    [false, 'Resolved'],
  ]);
});

it.for([
  [0.9, []],
  [0.8, ['Resolved']],
] as const)('growth that ends at %d with half of the swap space taken resolves only below 0.85', ([level, ends]) => {
  const othersAt = (minute: number): Reading[] => [
    { metric: gauge('system.paging.utilization'), value: minute < 16 ? 0 : 0.5 },
  ];
  const growth = (minute: number) => Math.min(level, 0.3 + 0.03 * minute);
  const messages = messagesOf(memory, 40, growth, 10, 86_400, new TimeLeft(), { othersAt });
  expect(messages.slice(1).map(({ text }) => text)).toEqual(ends);
});

it('a forecast does not resolve while its resource stays exhausted', () => {
  expect(messagesOf(memory, 60, (minute) => Math.min(0.96, 0.3 + 0.03 * minute), 15)).toHaveLength(1);
});

it.for([
  ['stays under memory pressure', 0.3, []],
  ['resolves although processes wait for memory in a short burst every minute', 0.02, ['Resolved']],
] as const)('the forecast of a leak that levels off below the limit %s', ([, pressure, ends]) => {
  const leak = (minute: number) => Math.min(0.85, 0.3 + 0.03 * minute);
  const othersAt = (minute: number): Reading[] => [
    { metric: gauge('starling.pressure.memory.some'), value: 60 * pressure * Math.floor(minute) },
  ];
  const messages = messagesOf(memory, 60, leak, 10, 86_400, new TimeLeft(), { othersAt });
  expect(messages.slice(1).map(({ text }) => text)).toEqual(ends);
});

it('a disk that the kubelet will clean is shown, and sends no message', () => {
  const images = (minute: number) => 0.4 + minute / 2_000;
  const metric = { ...disk, name: 'starling.kubernetes.disk.utilization' };
  const othersAt = (minute: number): Reading[] => [{ metric, value: images(minute) }];
  const countOf = (rule: string) =>
    messagesOf(disk, 900, images, 60, 86_400, new TimeLeft(), { rule, othersAt }).length;
  expect([countOf('disk-growing'), countOf('running-out')]).toEqual([1, 0]);
});

it('the growing consumer is named, and not the largest one or one that explains little', () => {
  const describeGrowth = (shopBytes: (step: number) => number): string | undefined => {
    const growth = new MemoryGrowth();
    for (let step = 0; step < 30; step++)
      growth.add(
        [
          { name: 'postgresql.service', value: 400 },
          { name: 'shop.service', value: shopBytes(step) },
        ],
        500 + 10 * step,
        1_000,
      );
    return growth.describe()?.text;
  };
  expect(describeGrowth((step) => 20 + 9 * step)).toBe('growing: shop.service');
  expect(describeGrowth((step) => 20 + step)).toBeUndefined();
});

it('network errors name the interface that has them now', () => {
  let table = '';
  const errors = new InterfaceErrors(() => table);
  const metric = gauge('system.network.errors', { 'network.io.direction': 'receive' });
  for (const count of [0, 50, 100]) {
    table = `  eth0: 1 1 9000 0 0 0 0 0 1 1 0\n  eth1:1 1 ${count} 0 0 0 0 0 1 1 0\n`;
    errors.update([{ metric, value: 9_000 + count }]);
  }
  expect([errors.describe('receive'), errors.describe('transmit')]).toEqual(['on eth1', undefined]);
});

it('a weekly backup is shown only in its first week', () => {
  const week = 7 * 1_440;
  const backup = (minute: number) => (minute % week < 40 ? 0.5 + (0.38 * (minute % week)) / 40 : 0.5);
  const messages = messagesOf(disk, week + 200, backup, 60, 86_400, new TimeLeft(), { rule: 'disk-growing' });
  expect(messages.map(({ minute }) => minute < week)).toEqual([true, true]);
});

it.each([
  [1, 0],
  [9, 2],
])('a warm-up to a level that the node stored %i days ago gives %i messages', (days, count) => {
  const before = new TimeLeft();
  messagesOf(memory, 10, () => 0.85, 15, 86_400, before);
  const text = formatState(peaksFile, onWallClock(before.peaks(), { monotonicMs: 600_000, wallMs: 1.8e12 }));
  const peaks = onMonotonicClock(parseState(peaksFile, text), { monotonicMs: 0, wallMs: 1.8e12 + days * 86_400_000 });
  const warmUp = (minute: number) => Math.min(0.85, 0.1 + 0.02 * minute);
  expect(messagesOf(memory, 60, warmUp, 15, 30, new TimeLeft(peaks))).toHaveLength(count);
});
