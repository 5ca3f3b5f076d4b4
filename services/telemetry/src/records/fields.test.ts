import { expect, it } from 'vitest';
import { codecOf, field } from './fields.js';

const itemOf = (states: readonly string[]) => field.object({ state: field.oneOf(states), name: field.text(4) });
const codec = codecOf(field.list(itemOf(['up', 'down']), 2));

it('the largest value fills exactly the stated size, and longer values are shortened', () => {
  const payload = codec.encode(Array(3).fill({ state: 'down', name: 'too long' }));
  expect(payload.length).toBe(codec.maxBytes);
  expect(codec.decode(payload)).toEqual(Array(2).fill({ state: 'down', name: 'too ' }));
});

it('the decoder skips an item of a later release, and rejects a truncated payload', () => {
  const later = codecOf(field.list(itemOf(['up', 'down', 'slow']), 2));
  const payload = later.encode([
    { state: 'slow', name: 'a' },
    { state: 'up', name: 'b' },
  ]);
  expect(codec.decode(payload)).toEqual([{ state: 'up', name: 'b' }]);
  expect(codec.decode(payload.subarray(0, -1))).toBeNull();
});

it('an appended field has its fallback in the payload of an earlier release', () => {
  const earlier = codecOf(field.object({ atMs: field.time }));
  const later = codecOf(field.object({ atMs: field.time, count: field.appended(field.integer(9), 0) }));
  expect(later.decode(earlier.encode({ atMs: 5 }))).toEqual({ atMs: 5, count: 0 });
  expect(later.decode(later.encode({ atMs: -1, count: 12 }))).toEqual({ atMs: 0, count: 9 });
});
