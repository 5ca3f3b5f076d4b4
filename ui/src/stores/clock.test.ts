import { afterEach, expect, it, vi } from 'vitest';
import { pageTimeMs } from './clock.ts';

afterEach(() => void vi.restoreAllMocks());

it('includes the time that the computer slept, but no small change of the system time', () => {
  const awakeMs = performance.timeOrigin + performance.now();
  const aheadBy = (milliseconds: number) => {
    vi.spyOn(Date, 'now').mockReturnValue(awakeMs + milliseconds);
    return pageTimeMs() - awakeMs;
  };
  expect(aheadBy(30_000)).toBeLessThan(30_000);
  expect(aheadBy(8 * 3_600_000)).toBe(8 * 3_600_000);
});
