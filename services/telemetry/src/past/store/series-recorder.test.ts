import { expect, it } from 'vitest';
import { applicationSource } from '../../measuring/application-source.ts';
import { SeriesRecorder } from './series-recorder.ts';

it('an application with ever new labels takes bounded memory, and a rare counter of the machine keeps its rate', () => {
  const recorder = new SeriesRecorder();
  const rare = { name: 'rare', attributes: {}, unit: '1', type: 'counter' } as const;
  recorder.measure([{ metric: rare, value: 0 }], 0);
  for (let page = 0; page < 32; page++) {
    const readings = Array.from({ length: 500 }, (_, i) => ({
      metric: { name: 'request', attributes: { id: `${page}-${i}` }, unit: '1', type: 'gauge' } as const,
      value: 1,
      source: applicationSource('shop'),
    }));
    recorder.measure(readings, 15_000 * page);
    expect(recorder.size).toBeLessThan(8_000);
  }
  expect(recorder.measure([{ metric: rare, value: 960 }], 480_000)).toMatchObject([{ value: 2 }]);
});

it("a replica's number that is used again has no rate for the time in which no replica had that number", () => {
  const recorder = new SeriesRecorder();
  const metric = { name: 'orders_total', attributes: {}, unit: '1', type: 'counter' } as const;
  const ratesAt = (second: number, value: number): number[] =>
    recorder.measure([{ metric, value, source: applicationSource('web') }], 1_000 * second).map((one) => one.value);
  expect([ratesAt(0, 7_000), ratesAt(15, 7_450), ratesAt(215, 450), ratesAt(230, 900)]).toEqual([[], [30], [], [30]]);
});

it.each([
  ['has passed its old total', { value: 500 }, []],
  ['has a lower total in a new source', { value: 30 }, []],
  ['has begun anew in a known source', { value: 30, beganAtMs: 135_000 }, [2]],
])('a counter that returns and %s has no rate for the time of its absence', (_, reading, rates) => {
  const recorder = new SeriesRecorder();
  const metric = { name: 'jobs_total', attributes: {}, unit: '1', type: 'counter' } as const;
  recorder.measure([{ metric, value: 380 }], 0, true);
  recorder.measure([], 135_000, true);
  expect(recorder.measure([{ metric, ...reading }], 150_000, true).map(({ value }) => value)).toEqual(rates);
  expect(recorder.measure([{ metric, value: reading.value + 600 }], 165_000, true)).toMatchObject([{ value: 40 }]);
});

it('a rate lacks events if its source was interrupted while the total was unknown', () => {
  const recorder = new SeriesRecorder();
  const metric = { name: 'orders_total', attributes: {}, unit: '1', type: 'counter' } as const;
  const isMarkedAt = (second: number, value: number | undefined, isInterrupted: boolean = false): boolean => {
    recorder.measure([{ metric, value, isInterrupted, source: 'app web' }], 1_000 * second, true);
    return recorder.gaps.interruptedSources.has('app web');
  };
  isMarkedAt(0, 300);
  expect([isMarkedAt(30, undefined, true), isMarkedAt(45, 750), isMarkedAt(60, 1_200)]).toEqual([true, true, false]);
  expect([isMarkedAt(75, undefined), isMarkedAt(90, 2_100)]).toEqual([false, false]);
});
