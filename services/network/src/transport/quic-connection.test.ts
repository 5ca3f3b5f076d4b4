import { expect, it } from 'vitest';
import { untilDiallerPingMs } from './quic-connection.ts';
import { transportLimits } from './transport-limits.ts';

it.each([
  ['on the next tick after a sample', 15_400, false, 2_100],
  ['a whole interval after a packet between the ticks', 17_000, false, 2_500],
  ['on the next tick after a PING between the ticks', 17_000, true, 500],
])('the dialler sends its PING %s', (_, wallMs, isAfterPing, expectedMs) => {
  expect(untilDiallerPingMs(wallMs, isAfterPing)).toBe(expectedMs);
});

it('the dialler sends its PING before its peer would', () => {
  const waitsMs = Array.from({ length: 2_500 }, (_, wallMs) => untilDiallerPingMs(wallMs, true));
  expect(Math.max(...waitsMs)).toBeLessThan(transportLimits.keepAliveMs);
});
