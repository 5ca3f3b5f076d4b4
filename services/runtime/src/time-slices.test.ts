import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { chunksInSlices, flatMapInSlices, forEachInSlices, separateTurns } from './time-slices.ts';

let nowMs = 0;
let log: string[] = [];

beforeEach(() => {
  log = [];
  vi.spyOn(performance, 'now').mockImplementation(() => nowMs);
  setImmediate(() => log.push('event loop'));
});
afterEach(() => void vi.restoreAllMocks());

function work(item: string): string {
  nowMs += 6;
  log.push(item);
  return item;
}

it('lets the event loop run when a slice has used its time', async () => {
  const results = await flatMapInSlices(['a', 'b', 'c'], (item) => [work(item), item]);
  expect(results.join('')).toBe('aabbcc');
  expect(log).toEqual(['a', 'b', 'event loop', 'c']);
});

it('counts asynchronous work towards its slice', async () => {
  await forEachInSlices(['a', 'b', 'c'], (item) => Promise.resolve(item).then(work));
  expect(log).toEqual(['a', 'b', 'event loop', 'c']);
});

it('lets the event loop run while a producer yields only empty pieces', async () => {
  function* pieces() {
    for (const item of ['a', 'b', 'c']) yield work(item) === 'c' ? 'text' : '';
  }
  const chunks = [];
  for await (const chunk of chunksInSlices(pieces(), 100)) chunks.push(chunk);
  expect(chunks).toEqual(['text']);
  expect(log).toEqual(['a', 'b', 'event loop', 'c']);
});

it('callers that ask together get separate turns, in their order', async () => {
  const nextTurn = separateTurns();
  const steps: string[] = [];
  await Promise.all(
    ['a', 'b', 'c'].map(async (name) => {
      await nextTurn();
      steps.push(name);
      setImmediate(() => steps.push('other work'));
    }),
  );
  expect(steps).toEqual(['a', 'other work', 'b', 'other work', 'c']);
});
