import { expect, it } from 'vitest';
import { NetworkClock } from './network-clock.ts';

const minuteMs = 60_000;

it.each([
  { title: 'two other clocks outvote a clock that is ahead', others: [-20, -20], error: 20 },
  { title: 'two other clocks outvote a clock that is behind', others: [20, 20], error: -20 },
  { title: 'one wrong clock among the others changes nothing', others: [20, 20, 9_000], error: -20 },
  { title: 'one other clock is no majority', others: [20], error: 0 },
  { title: 'half of all clocks are no majority', others: [0, 20, 20], error: 0 },
  { title: 'a difference of seconds is not corrected', others: [0.5, 0.5], error: 0 },
])('$title', ({ others, error }) => {
  const clock = new NetworkClock(() => true);
  const now = { monotonicMs: 5, wallMs: 1e12 };
  for (const [i, minutes] of others.entries()) clock.measure(`node-${i}`, now.wallMs + minutes * minuteMs, now);
  expect(clock.errorMs(now)).toBe(error * minuteMs);
});

it('a step of the own clock is known before any other node has published again', () => {
  const clock = new NetworkClock(() => true);
  for (const id of ['a', 'b']) clock.measure(id, 1e12, { monotonicMs: 0, wallMs: 1e12 });
  expect(clock.errorMs({ monotonicMs: 1_000, wallMs: 1e12 + 1_000 + 20 * minuteMs })).toBe(20 * minuteMs);
});

it('the majority outlasts the loss of all peers for an hour, unless a single peer contradicts it', () => {
  const alive = new Set(['a', 'b']);
  const start = (): NetworkClock => {
    const clock = new NetworkClock((id) => alive.has(id));
    for (const id of alive) clock.measure(id, 1e12, { monotonicMs: 0, wallMs: 1e12 });
    clock.errorMs({ monotonicMs: 0, wallMs: 1e12 });
    return clock;
  };
  const ahead = (minutes: number) => ({ monotonicMs: minutes * minuteMs, wallMs: 1e12 + (minutes + 20) * minuteMs });
  const [alone, contradicted] = [start(), start()];
  alive.clear();
  expect([alone.errorMs(ahead(59)), alone.errorMs(ahead(61))]).toEqual([20 * minuteMs, 0]);
  alive.add('a');
  contradicted.measure('a', ahead(1).wallMs, ahead(1));
  expect(contradicted.errorMs(ahead(1))).toBe(0);
});
