import { kinds, type MetricDefinition, encodeDescriptor } from '@starling/gossip/format';
import { encodeRecap } from '../../telemetry/src/past/format/recap.ts';
import { incrementKind, type Recap, recapKind } from '@starling/telemetry/kinds';
import { baseOf, makeIncrement } from '../../telemetry/src/past/format/increment.ts';
import { Recorder } from '../../telemetry/src/past/signed/recorder.ts';
import { expect, it } from 'vitest';
import { type Curve, SignedCurves } from './curve-check.ts';
import type { SignedBundle } from './signature-check.ts';
import { readHistory } from './signed-history.ts';

const id = 'system.cpu.utilization';
const metric: MetricDefinition = { name: id, attributes: {}, unit: '1', type: 'gauge', exponent: -4 };
const startMs = Date.parse('2026-11-24T00:00:00Z');
const hourSeconds = 3_600;

/** A load that jumps between levels of random lengths, with one value a second. */
function randomLoad(seed: number, seconds: number): number[] {
  let state = seed;
  const random = (): number => (state = (state * 48_271) % 2_147_483_647) / 2_147_483_647;
  let level = 0;
  const longest = [1, 10, 100, 1_000][seed % 4] ?? 1;
  return Array.from({ length: seconds }, () => (random() < 1 / longest ? (level = random() ** 3) : level));
}

/** Records the values as a node does. With `incrementValues`, the last hour is an increment of that many values. */
function sign(values: readonly number[], change: Partial<Recap> = {}, incrementValues?: number): SignedCurves {
  const at = (second: number) => ({ monotonicMs: 1_000 * second, wallMs: startMs + 1_000 * second });
  const recorder = new Recorder([id], null, at(0));
  let base = recorder.recap(at(0), []);
  values.forEach((value, second) => {
    recorder.update([{ metric, value, seconds: 1 }], at(second));
    if (second === values.length - hourSeconds) base = structuredClone(recorder.recap(at(second), []));
  });
  recorder.update([], at(values.length));
  const recap = { ...recorder.recap(at(values.length), []), ...change };
  const descriptor = encodeDescriptor({ name: 'n', version: '', labels: {}, metrics: [metric], slowMetrics: [] });
  const increment = incrementValues && incrementKind.encode(makeIncrement(baseOf(base), recap, 120, incrementValues));
  const records = [
    { kind: kinds.descriptor, payload: descriptor },
    { kind: recapKind.number, payload: encodeRecap(increment ? base : recap) },
    ...(increment ? [{ kind: incrementKind.number, payload: increment }] : []),
  ];
  const bundles = records.map((record, sequence): SignedBundle => {
    return {
      origin: '',
      incarnation: 1,
      sequence,
      timeMs: 0,
      lifetimeMs: 0,
      bytes: record.payload,
      records: [record],
      ageSeconds: 0,
    };
  });
  const history = readHistory(bundles);
  if (history === null) throw new Error('The history cannot be read.');
  return new SignedCurves(history, 0);
}

function chartOf(values: readonly number[], stepSeconds: number, errorMs = 0): Curve {
  const means = Array.from({ length: Math.ceil(values.length / stepSeconds) }, (_, i) => {
    const step = values.slice(i * stepSeconds, (i + 1) * stepSeconds);
    return step.reduce((sum, value) => sum + value) / step.length;
  });
  return { fromMs: startMs + errorMs, stepMs: 1_000 * stepSeconds, values: means };
}

it('no honest chart is called altered, whatever its step, the load and the resolution of the increment', () => {
  const outcomes = new Set<string | undefined>();
  for (let seed = 1; seed <= 16; seed++) {
    const values = randomLoad(seed, 3 * hourSeconds);
    const curves = sign(values, {}, [undefined, 90, 20, 3, 1][seed % 5]);
    for (const step of [1, 5, 20, 30, 120, 300, 480, 1_800])
      for (const errorMs of [-1_000, 0, 1_000])
        outcomes.add(curves.compare(id, chartOf(values, step, errorMs), 1_000)?.outcome);
  }
  expect(outcomes).not.toContain('altered');
  expect(outcomes).toContain('matches');
});

const steady = Array.from({ length: 2 * hourSeconds }, (_, second) => 0.16 + (second % 7) / 1_000);
const withValue = (value: number, from: number, to: number): number[] =>
  steady.map((one, second) => (second >= from && second < to ? value : one));

it('a chart that agrees is covered as far back as it has values', () => {
  const chart = chartOf(steady, 5);
  const lastMinutes = { ...chart, values: chart.values.map((value, i) => (i < 1_260 ? null : value)) };
  expect(sign(steady).compare(id, lastMinutes, 1_000)).toEqual({
    outcome: 'matches',
    fromMs: startMs + 6_330_000,
    toMs: startMs + 7_170_000,
  });
  expect(sign(steady).compare('another.metric', chart, 1_000)).toBeNull();
});

it.each([
  ['two minutes of the last hour', 5, 6_000, 6_120],
  ['a quarter of an hour before the last hour', 60, 900, 1_800],
])('a chart with %s altered is called altered there', (_, step, from, to) => {
  const verdict = sign(steady).compare(id, chartOf(withValue(0.77, from, to), step), 1_000);
  expect(verdict).toMatchObject({
    outcome: 'altered',
    sent: expect.closeTo(0.77) as number,
    signed: expect.closeTo(0.163) as number,
  });
  expect(((verdict?.toMs ?? 0) - startMs) / 1_000).toSatisfy((second: number) => second > from && second <= to);
});

it('a difference about which a node may keep silent ends the covered period, but is not called altered', () => {
  const verdict = sign(steady).compare(id, chartOf(withValue(0.2, 0, 6_000), 5), 1_000);
  expect(verdict).toMatchObject({ outcome: 'matches', fromMs: startMs + 5_970_000 });
});

it('the time before a restart is not compared, because a restart shifts the signed history', () => {
  const restart = {
    type: 'lost',
    sinceMs: startMs + 5_990_000,
    untilMs: startMs + 6_000_000,
    id: '',
    text: '',
  } as const;
  const verdict = sign(steady, { incidents: [restart] }).compare(id, chartOf(withValue(0.77, 0, 5_990), 5), 1_000);
  expect(verdict).toMatchObject({ outcome: 'matches', fromMs: restart.untilMs });
});
