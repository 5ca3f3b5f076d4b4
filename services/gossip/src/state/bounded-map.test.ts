import { expect, it } from 'vitest';
import { BoundedMap } from './bounded-map.ts';

it('evicts the entry that was set longest ago', () => {
  const evicted: string[] = [];
  const map = new BoundedMap<string, number>(2, (key) => evicted.push(key));
  for (const [i, key] of ['a', 'b', 'a', 'c'].entries()) map.set(key, i);
  expect(evicted).toEqual(['b']);
  expect([...map]).toEqual([
    ['a', 2],
    ['c', 3],
  ]);
});
