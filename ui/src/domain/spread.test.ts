import { expect, it } from 'vitest';
import { countOthers, describeTrace, hopsAt, mainRoute, type Trace } from './spread.ts';

const members = (length: number, labels = {}) => Array.from({ length }, () => ({ labels }));

const arrivals = [
  { node: 'b', via: 'a', delaySeconds: 0.002, hops: 1 },
  { node: 'c', via: 'b', delaySeconds: 0.102, hops: 2 },
];
const trace: Trace = { id: 1, origin: 'a', time: '', isSampled: false, arrivals, unreported: [] };

it('a hop begins when its sender has the record, and takes its measured time', () => {
  expect(hopsAt(trace, 0.001)).toEqual([{ from: 'a', to: 'b', share: 0.5 }]);
  expect(hopsAt(trace, 0.027).map(({ share }) => share)).toEqual([1, expect.closeTo(0.25)]);
});

it('a record has reached all machines only if all have reported', () => {
  expect(describeTrace(trace, 'a', members(3))).toBe('A record of a reaches all machines in 102 ms.');
  expect(describeTrace(trace, 'a', members(4))).toBe('A record of a reaches 2 of the 3 others in 102 ms.');
  expect(describeTrace(trace, 'a', members(3, { 'starling.replica': 'true' }))).toContain('reaches all pods');
});

it('the curve of arrivals counts the same machines as the sentence', () => {
  const sampled = { ...trace, isSampled: true, unreported: ['d'] };
  expect([countOthers(trace, 4), countOthers(trace, 2), countOthers(sampled, 900)]).toEqual([3, 2, 3]);
});

it('the main route leads to the chosen machine, or else to the last machine and into each place', () => {
  const arrival = (node: string, via: string) => ({ node, via, delaySeconds: 0.2, hops: 1 });
  const wide = { ...trace, arrivals: [...arrivals, arrival('d', 'a'), arrival('e', 'a'), arrival('f', 'a')] };
  const places = new Map(Object.entries({ a: 'west', b: 'west', c: 'east', d: 'east', e: 'west', f: 'west' }));
  expect([...mainRoute(wide, places, null)].sort()).toEqual(['a', 'b', 'c', 'f']);
  expect([...mainRoute(wide, places, 'd')].sort()).toEqual(['a', 'd']);
});
