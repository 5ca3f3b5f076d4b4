import { expect, it } from 'vitest';
import { NewCounters } from './new-counters.js';
import { counter } from './reading.js';

const metric = counter('failed_total', '1', 0);
const file = { kind: 'file', name: 'cron.prom' } as const;

it.each([
  ['a first failure counts from zero', [null, 1, 1], [0, 1]],
  ['a counter that is there at the start has a past', [1, 1], [1, 1]],
  ['a counter that returns has a past', [7, null, 7], [7, 7]],
  ['a counter that appears with a large total has a past', [null, 5e6], [5e6]],
  ['a counter in a file that could not be read has a past', ['failed', 7], [7]],
] as const)('%s', (_, rounds, expected) => {
  const counters = new NewCounters();
  const values = rounds.flatMap((value) => {
    const read =
      typeof value === 'number' ? [{ metric, value, rank: 'user' as const, sources: ['file cron.prom'] }] : [];
    return counters
      .beginAtZero(read, [{ ...file, state: value === 'failed' ? 'failed' : 'ok' }], 0)
      .map((one) => one.value);
  });
  expect(values).toEqual(expected);
});
