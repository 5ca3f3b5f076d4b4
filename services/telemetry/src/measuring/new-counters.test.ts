import { expect, it } from 'vitest';
import { SeriesRecorder } from '../past/store/series-recorder.ts';
import { NewCounters } from './new-counters.ts';
import { counter } from './reading.ts';

const metric = counter('failed_total', '1', 0);
const file = 'file cron.prom';

it.each([
  ['a first failure counts from zero', [null, 1, 1], [0, 1]],
  ['a counter that is there at the start has a past', [1, 1], [1, 1]],
  ['a counter that returns has a past', [7, null, 7], [7, 7]],
  ['a large first total counts from zero too', [null, 5e6, 5e6], [0, 5e6]],
  ['a counter in a new file has a past', ['no file', 12], [12]],
  ['a counter in a file that was removed and written again has a past', [null, 'no file', 12], [12]],
  ['a failed reading does not undo a whole reading', [null, 'failed', 3, 3], [0, 3]],
  ['a counter in a file that could not be read has a past', ['failed', 7], [7]],
] as const)('%s', (_, rounds, expected) => {
  const counters = new NewCounters();
  const values = rounds.flatMap((value) => {
    const read = typeof value === 'number' ? [{ metric, value, rank: 'user' as const, sources: [file] }] : [];
    const sources = new Map(value === 'no file' ? [] : [[file, value === 'failed' ? null : 0]]);
    return counters.beginAtZero(read, sources, 0).map((one) => one.value);
  });
  expect(values).toEqual(expected);
});

it.each([
  ['a steady counter that began just before its first read has its true rate', [40, 440], 40, 11],
  ['a single event is spread over the time since the counter was last absent', [1, 1], 0.05, 20],
])('%s', (_, totals, value, seconds) => {
  const counters = new NewCounters();
  const recorder = new SeriesRecorder();
  const rates = [undefined, ...totals].flatMap((total, round) => {
    const read = total === undefined ? [] : [{ metric, value: total, rank: 'user' as const, sources: [file] }];
    const readings = counters
      .beginAtZero(read, new Map([[file, 10_000 * round]]), 10_000 * round)
      .map((one) => ({ ...one, value: Number(one.value) }));
    return recorder.measure(readings, 10_000 * round);
  });
  expect(rates).toMatchObject([{ value, seconds }]);
});
