import { expect, it } from 'vitest';
import { Timers } from './timers.ts';

it('lets periodic work wait for the tolerance, and nothing else', () => {
  const timers = new Timers();
  timers.set('announce', 10);
  timers.set('flush', 50);
  expect(timers.next()).toEqual({ atMs: 10, timer: 'announce' });
  expect(timers.next(100)).toEqual({ atMs: 50, timer: 'flush' });
  expect(timers.takeDue(10)).toBe('announce');
});
