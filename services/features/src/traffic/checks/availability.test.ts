import { expect, it } from 'vitest';
import type { FinderView } from '../../core/finder.js';
import { Availability } from './availability.js';
import type { CheckVerdict } from './verdicts.js';

it.each([
  [['a'], 0],
  [['a', 'b'], 7_200],
])('totals from the probers %j of three fill %i s of the history', (publishers, filledSeconds) => {
  const totals = { observedSeconds: 7_200, upSeconds: 0, durationMs: 0 };
  const published = [{ check: 1, day: totals, month: totals, year: totals }];
  const record = ((_kind, node) => (publishers.includes(node) ? published : undefined)) as FinderView['record'];
  const places = ['a', 'b', 'c'].map((id) => ({ node: { id }, state: 'up' }));
  const verdicts = [{ check: { id: 1, name: 'shop' }, state: 'up', places }] as unknown as CheckVerdict[];
  const wallMs = Date.UTC(2027, 0, 10, 12, 30);
  const availability = new Availability(null);
  for (const monotonicMs of [0, 1]) availability.update(verdicts, { record }, { monotonicMs, wallMs });

  expect(availability.totalsOf('shop', 'year', wallMs).observedSeconds).toBeCloseTo(filledSeconds);
});

it('an outage that is shorter than a step counts to the second', () => {
  const availability = new Availability(null);
  const wallMs = Date.UTC(2027, 0, 10, 12, 30);
  for (let second = 0; second <= 16; second++) {
    const state = second === 4 || second === 5 ? 'down' : 'up';
    const verdicts = [{ check: { id: 1, name: 'shop' }, state, places: [], affected: [] }] as unknown as CheckVerdict[];
    availability.update(verdicts, { record: () => undefined }, { monotonicMs: 1_000 * second, wallMs });
  }

  expect(availability.totalsOf('shop', 'day', wallMs)).toMatchObject({ observedSeconds: 16, upSeconds: 14 });
});
