import { decodeRecap, encodeRecap } from '../format/recap.ts';
import { expect, it } from 'vitest';
import { counter, gauge } from '../../measuring/reading.ts';
import { SeriesRecorder } from '../store/series-recorder.ts';
import { Recorder } from './recorder.ts';

const cpu = gauge('cpu', '1', -3);
const io = counter('io', 'By', 0);
const meters = new WeakMap<Recorder, SeriesRecorder>();
const wallMs = Date.UTC(2026, 11, 22);

/**
 * Feeds the recorder one reading per second from `fromS` to `toS`, and returns its history. `startMs` is the Unix time
 * of second 0.
 */
function run(
  recorder: Recorder,
  [fromS, toS]: readonly [number, number],
  cpuAt: (second: number) => number,
  startMs = wallMs,
) {
  const meter = meters.get(recorder) ?? new SeriesRecorder();
  meters.set(recorder, meter);
  for (let second = fromS; second <= toS; second++) {
    const readings = [
      { metric: cpu, value: cpuAt(second) },
      { metric: io, value: 50 * second },
      { metric: gauge('other', '1', 0), value: 1 },
    ];
    const now = { monotonicMs: 1_000 * second, wallMs: startMs + 1_000 * second };
    recorder.update(meter.measure(readings, now.monotonicMs), now);
  }
  return encodeRecap(recorder.recap({ monotonicMs: 1_000 * toS, wallMs: startMs + 1_000 * toS }, []));
}

it('records means and maxima of the main metrics, and rates of counters', () => {
  const recorder = new Recorder(['cpu', 'io'], null, { monotonicMs: 0, wallMs });
  const recap = decodeRecap(run(recorder, [0, 975], (second) => (second === 400 ? 1 : second < 600 ? 0.25 : 0.5)));
  expect(recap).toMatchObject({ endMs: wallMs + 960_000, lag: 2 });
  const [first, second, ...others] = recap?.series ?? [];
  expect(others).toEqual([]);
  expect(first?.hour).toHaveLength(32);
  expect(first?.day.map((value) => value?.toFixed(2))).toEqual(['0.25', '0.25', '0.50']);
  expect(first?.dayMaxima.map((value) => value?.toFixed(2))).toEqual(['0.25', '1.00', '0.50']);
  expect(second?.day.map((value) => value?.toFixed())).toEqual(['50', '50', '50']);
});

it('continues after a restart, with a gap for the time in between', () => {
  const saved = run(new Recorder(['cpu'], null, { monotonicMs: 0, wallMs }), [0, 240], () => 0.25);
  const restarted = new Recorder(['cpu'], decodeRecap(saved), { monotonicMs: 900_000, wallMs: wallMs + 900_000 });
  const recap = decodeRecap(run(restarted, [900, 1_140], () => 0.25));
  const known = recap?.series[0]?.hour.map((value) => value !== undefined);
  expect(known).toEqual([...Array(8).fill(true), ...Array(22).fill(false), ...Array(8).fill(true)]);
  expect(recap?.series[0]?.day).toEqual(
    [expect.closeTo(0.25), undefined, undefined].slice(0, recap?.series[0]?.day.length),
  );
});

it.each([-1, 1])('keeps its past in order and without a gap when the clock jumps by %i day', (days) => {
  const recorder = new Recorder(['cpu'], null, { monotonicMs: 0, wallMs });
  run(recorder, [0, 239], (second) => second / 1_000);
  const jumped = wallMs + days * 86_400_000;
  const recap = decodeRecap(run(recorder, [240, 480], (second) => second / 1_000, jumped));
  expect(recap?.endMs).toBe(jumped + 480_000);
  const hour = recap?.series[0]?.hour ?? [];
  expect(hour).toHaveLength(16);
  expect([...hour].sort((a, b) => Number(a) - Number(b))).toEqual(hour);
});

it.each([
  [-1, 0],
  [1, 2_880],
])('keeps its past in order when the clock has jumped by %i day at a restart', (days, gap) => {
  const saved = run(new Recorder(['cpu'], null, { monotonicMs: 0, wallMs }), [0, 480], () => 0.25);
  const jumped = wallMs + days * 86_400_000;
  const restarted = new Recorder(['cpu'], decodeRecap(saved), { monotonicMs: 0, wallMs: jumped + 480_000 });
  const recap = decodeRecap(run(restarted, [0, 240], () => 0.5, jumped + 480_000));
  expect(recap?.endMs).toBe(jumped + 720_000);
  const hour = recap?.series[0]?.hour.map((value) => value?.toFixed(2));
  const expected = [...Array(16).fill('0.25'), ...Array(gap).fill(undefined), ...Array(8).fill('0.50')];
  expect(hour).toEqual(expected.slice(-120));
});

it('weights each value by its time, since a node measures more often while somebody looks', () => {
  const recorder = new Recorder(['cpu'], null, { monotonicMs: 0, wallMs });
  for (let second = 0; second <= 240; second += 15) run(recorder, [second, second], () => 0);
  const recap = decodeRecap(run(recorder, [241, 300], () => 1));
  expect(recap?.series[0]?.day[0]).toBeCloseTo(0.2, 1);
});

it('keeps each value at its time across a restart in the middle of an interval', () => {
  const saved = run(new Recorder(['cpu'], null, { monotonicMs: 0, wallMs }), [0, 60], () => 0.25);
  const restarted = new Recorder(['cpu'], decodeRecap(saved), { monotonicMs: 115_000, wallMs: wallMs + 115_000 });
  expect(decodeRecap(run(restarted, [115, 150], () => 0.5))).toMatchObject({
    endMs: wallMs + 150_000,
    series: [{ hour: [0.25, 0.25, undefined, 0.5, 0.5] }],
  });
});

it('ends its means of five minutes at round times, and has none that begins before the first start', () => {
  const recorder = new Recorder(['cpu'], null, { monotonicMs: 0, wallMs: wallMs + 120_000 });
  const recap = decodeRecap(run(recorder, [0, 480], (second) => (second < 180 ? 0 : 1), wallMs + 120_000));
  expect(recap).toMatchObject({ lag: 0, series: [{ day: [undefined, 1] }] });
});

it.each([
  { savedLag: 3, roundLag: 5, day: [1, 2] },
  { savedLag: 8, roundLag: 1, day: [1, 2, 3] },
  { savedLag: 1, roundLag: 8, day: [1] },
])('moves saved means from the lag $savedLag to the nearest round times', ({ savedLag, roundLag, day }) => {
  const now = { monotonicMs: 0, wallMs: wallMs + 30_000 * roundLag };
  const series = [{ metric: 'cpu', hour: Array<number>(30).fill(3), day: [1, 2], dayMaxima: [1, 2] }];
  const recorder = new Recorder(['cpu'], { endMs: now.wallMs, lag: savedLag, series }, now);
  expect(recorder.recap(now, [])).toMatchObject({ lag: roundLag, series: [{ day }] });
});
