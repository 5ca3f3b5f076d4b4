import { expect, it } from 'vitest';
import { Heartbeat } from './heartbeat.ts';

it('calls once a minute although it is checked only every 14 s', () => {
  let calls = 0;
  const heartbeat = new Heartbeat('a', () => Promise.resolve(void calls++), 0);
  for (let nowMs = 0; nowMs < 3_600_000; nowMs += 14_000) heartbeat.update(new Map(), nowMs);
  expect(calls).toBe(60);
});
