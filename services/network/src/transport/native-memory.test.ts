import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { limitCollections } from './native-memory.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => {
  vi.restoreAllMocks();
  vi.useRealTimers();
});

it('merges requests for a collection, and waits between two for four times their duration', () => {
  let [nowMs, count] = [0, 0];
  vi.spyOn(performance, 'now').mockImplementation(() => nowMs);
  const request = limitCollections(() => {
    nowMs += 20;
    count += 1;
  });
  const countAfter = (ms: number, requests: number) => {
    for (let i = 0; i < requests; i++) request();
    vi.advanceTimersByTime(ms);
    return count;
  };
  expect(countAfter(0, 100)).toBe(1);
  expect(countAfter(79, 100)).toBe(1);
  expect(countAfter(1, 0)).toBe(2);
  expect(countAfter(1_000, 0)).toBe(2);
  expect(countAfter(0, 1)).toBe(3);
});
