import { mainMetrics } from '@starling/contract';
import { describe, expect, it } from 'vitest';
import { parseHistory, serializeHistory } from './history-store.ts';
import { gaugeNamed, startMs, VirtualNode } from './history.fixture.ts';
import type { Predecessor } from './history.ts';
import { encodeRecap, type Recap, type RecapValues } from '../format/recap.ts';
import { chooseSeries } from './series-choice.ts';

const metric = 'system.cpu.utilization';
const nodeId = 'ab'.repeat(32);
const series = [{ metric, hour: [0.25, 0.25], day: [], dayMaxima: [] }];
/** The history of a replaced node, which ends a minute before the present node started. */
const old: Predecessor = { nodeId, recap: { endMs: startMs - 60_000, lag: 2, series } };
const steady = () => [{ metric: gaugeNamed(metric), value: 0.5 }];
const rising = (second: number) => [{ metric: gaugeNamed(metric), value: Math.floor(second / 30) }];
const rounded = (values: RecapValues = []) => values.map((value) => value && Math.round(value));
const condition = {
  id: 'busy',
  severity: 'warning',
  sinceMs: startMs,
  metric,
  value: 1,
  threshold: 0,
  text: 'busy',
} as const;

/** Builds the largest possible history: a full day of 16 series, and as many incidents as fit. */
function withFullDay(nodeCount: number) {
  const recorded = Array.from({ length: 16 }, (_, i) => `a.series.with.a.name.of.the.usual.length.${i}`);
  const ids = chooseSeries({ judged: [], recorded, fileSystems: [] });
  const noise = (length: number) => Array.from({ length }, (_, i) => Math.sin(i));
  const incident = {
    type: 'warning',
    sinceMs: startMs - 2,
    untilMs: startMs - 1,
    id: 'a',
    text: 'b'.repeat(40),
  } as const;
  const recap: Recap = {
    endMs: startMs,
    lag: 0,
    series: ids.map((id) => ({ metric: id, hour: noise(120), day: noise(288), dayMaxima: noise(288) })),
    incidents: Array.from({ length: 40 }, () => incident),
  };
  const node = new VirtualNode();
  node.nodeCount = nodeCount;
  node.files.whole.text = serializeHistory(encodeRecap(recap));
  const metrics = ids.map((id) => {
    const [name = '', key, value = ''] = id.split(/\{|="|"\}/);
    return gaugeNamed(name, key === undefined ? {} : { [key]: value });
  });
  return { node, readingsAt: (second: number) => metrics.map((one) => ({ metric: one, value: Math.sin(second) })) };
}

describe('a predecessor', () => {
  it('is continued, and the node tells which part is its own', async () => {
    const node = new VirtualNode();
    node.runUntil(await node.start({ predecessor: () => (node.second < 15 ? null : old) }), 75, steady);
    expect(node.shown?.predecessor).toEqual({ nodeId, ownSteps: 2 });
    const hour = node.shown?.series[0]?.hour.map((value) => value?.toFixed(2));
    expect(hour).toEqual(['0.25', '0.25', undefined, undefined, '0.50', '0.50']);
    // A node has inherited the history of a node that it replaced. After a restart, the history must still name that
    // earlier node.
    node.runUntil(await node.start(), 120, steady);
    expect(node.shown?.predecessor).toMatchObject({ nodeId });
  });

  it.each([
    [0, true],
    [300, true],
    [900, false],
  ])('is continued at the second start if the first run took %i s: %s', async (seconds, isContinued) => {
    const node = new VirtualNode();
    const first = await node.start();
    node.runUntil(first, seconds, steady);
    await first.close();
    node.runUntil(await node.start({ predecessor: () => old }), seconds + 60, steady);
    expect(node.shown?.predecessor?.nodeId).toBe(isContinued ? nodeId : undefined);
  });

  it('is not named by a node that begins anew', async () => {
    const node = new VirtualNode();
    node.runUntil(await node.start(), 90, steady);
    expect(node.shown?.series[0]?.hour).toHaveLength(3);
    expect(node.shown).not.toHaveProperty('predecessor');
  });

  it('is no longer named when all values are those of the node', async () => {
    const node = new VirtualNode();
    node.files.whole.text = serializeHistory(encodeRecap({ ...old.recap, predecessor: { nodeId, ownSteps: 2_880 } }));
    const history = await node.start();
    node.runUntil(history, 0, steady);
    expect(node.shown).toHaveProperty('predecessor');
    node.runUntil(history, 240, steady);
    expect(node.shown).not.toHaveProperty('predecessor');
  });
});

describe('what other nodes see', () => {
  it('has every value, at most a minute late, when a node of a small network measures every 15 s', async () => {
    const node = new VirtualNode();
    const history = await node.start();
    for (let step = 3; step <= 100; step++) {
      node.runUntil(history, 30 * step, rising);
      const hour = rounded(node.shown?.series[0]?.hour);
      expect(step - hour.length).toBeLessThan(2);
      expect(hour).toEqual(hour.map((_, i) => i));
      expect(node.shown).toMatchObject({ endMs: startMs + 30_000 * hour.length, lag: hour.length % 10 });
    }
    expect(rounded(node.shown?.series[0]?.dayMaxima).slice(0, 9)).toEqual([9, 19, 29, 39, 49, 59, 69, 79, 89]);
    expect(node.secondsOf('recap')).toEqual([30, 930, 2_730]);
  });

  it.each([
    [10, 150, 16],
    [400, 6_000, 16],
    [2_000, 6_000, 16],
    [10_000, 6_000, mainMetrics.length],
  ])('costs a network of %i at most %i B/s, has %i series, and no gap', async (nodeCount, bytesPerSecond, count) => {
    const { node, readingsAt } = withFullDay(nodeCount);
    const history = await node.start({ phase: 0 });
    while (node.secondsOf('recap').length < 3) node.runUntil(history, node.second, readingsAt);
    const [, from = 0, to = 0] = node.secondsOf('recap');
    const cycle = node.published.filter(({ second }) => second >= from && second < to);
    const bytes = cycle.reduce((sum, { payload }) => sum + 4 + payload.length, 0);
    expect((nodeCount * bytes) / (to - from)).toBeLessThanOrEqual(bytesPerSecond);
    const seconds = node.published.map(({ second }) => second);
    expect(Math.max(...seconds.map((second, i) => second - (seconds[i - 1] ?? 0)))).toBeLessThanOrEqual(600);
    node.published.pop();
    expect(node.shown?.series).toHaveLength(count);
    for (const { hour, day } of node.shown?.series ?? []) {
      expect([hour.length, day.length]).toEqual([120, 288]);
      expect([...hour, ...day]).not.toContain(undefined);
    }
  });

  it('arrives at different times from nodes that started together', async () => {
    const times = [];
    for (const phase of [0.25, 0.75]) {
      const { node, readingsAt } = withFullDay(10);
      node.runUntil(await node.start({ phase }), 2_400, readingsAt);
      times.push(node.secondsOf('recap')[1] ?? 0);
    }
    expect((times[1] ?? 0) - (times[0] ?? 0)).toBeGreaterThan(900);
  });

  it('has the newest values at once when a condition begins, and its incident soon', async () => {
    const { node, readingsAt } = withFullDay(10_000);
    const history = await node.start();
    node.runUntil(history, 1_500, readingsAt);
    expect(node.shown?.endMs).toBeLessThan(startMs + 1_500_000);
    history.onConditions([condition]);
    expect(node.published.at(-1)).toMatchObject({ kind: 'increment', isUrgent: true });
    expect(node.shown?.endMs).toBe(startMs + 1_500_000);
    node.runUntil(history, 1_845, readingsAt);
    expect(node.shown?.incidents?.at(-1)).toMatchObject({ id: 'busy', untilMs: null });
    history.onConditions([]);
    node.runUntil(history, 2_460, readingsAt);
    expect(node.shown?.incidents?.at(-1)).toMatchObject({ id: 'busy', untilMs: startMs + 1_860_000 });
  });
});

describe('the files', () => {
  it('tell a crashed node its values, its incidents and its end, to the minute', async () => {
    const node = new VirtualNode();
    const history = await node.start();
    node.runUntil(history, 600, rising);
    history.onConditions([condition]);
    node.runUntil(history, 780, rising);
    expect(parseHistory(node.files.whole.text ?? '').endMs).toBe(startMs + 30_000);
    node.runUntil(await node.start(), node.second, rising);
    expect(rounded(node.shown?.series[0]?.hour)).toEqual([...Array.from({ length: 25 }, (_, i) => i), undefined]);
    expect(node.shown?.incidents?.slice(1)).toMatchObject([
      { id: 'busy', untilMs: startMs + 750_000 },
      { type: 'lost', sinceMs: startMs + 750_000 },
    ]);
  });

  it('do not turn a regular stop into a crash', async () => {
    const node = new VirtualNode();
    const history = await node.start();
    node.runUntil(history, 300, rising);
    await history.close();
    node.runUntil(await node.start(), node.second, rising);
    expect(node.shown?.incidents?.map(({ type }) => type)).toEqual(['stopped', 'stopped']);
  });

  it('take at most 8 MB of writes a day', async () => {
    const { node, readingsAt } = withFullDay(10);
    const history = await node.start();
    node.runUntil(history, 3_599, readingsAt);
    expect(24 * (node.files.whole.writtenBytes + node.files.recent.writtenBytes)).toBeLessThanOrEqual(8e6);
  });

  it('are not read if any byte has changed', () => {
    const text = serializeHistory(encodeRecap(old.recap));
    expect(parseHistory(text).endMs).toBe(old.recap.endMs);
    for (let i = 0; i < text.length; i += 7)
      expect(() => parseHistory(`${text.slice(0, i)}${text[i] === 'B' ? 'C' : 'B'}${text.slice(i + 1)}`)).toThrow(
        'damaged',
      );
  });
});
