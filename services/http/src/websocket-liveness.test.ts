import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { FakeSocket } from '../../../test/support/web-socket.ts';
import { WebSocketLiveness } from './websocket-liveness.ts';
import type { WebSocket } from './index.ts';

const options = { pingIntervalMs: 1_000, maxSilenceMs: 2_000, minBytesPerSecond: 1_000 };
let socket: FakeSocket;
let liveness: WebSocketLiveness;

/** Whether the client is still connected after this time. */
function survives(ms: number): boolean {
  vi.advanceTimersByTime(ms);
  liveness.check();
  return !socket.terminated;
}

beforeEach(() => {
  vi.useFakeTimers();
  socket = new FakeSocket();
  liveness = new WebSocketLiveness(socket as unknown as WebSocket, options);
});

afterEach(() => void vi.useRealTimers());

it('pings a client at the interval, and terminates one that is silent for too long', () => {
  expect([survives(999), socket.pings]).toEqual([true, 0]);
  expect([survives(1), socket.pings]).toEqual([true, 1]);
  expect(survives(1_000)).toBe(true);
  expect(survives(1)).toBe(false);
});

it('gives a client time for the bytes that its pongs do not confirm, whatever else it sends', () => {
  liveness.send('x'.repeat(3_000));
  expect(survives(1_000)).toBe(true);
  liveness.send('x'.repeat(1_000));
  for (const forged of ['', '4001', '-1', '1e3', 'x'.repeat(125)]) socket.emit('pong', Buffer.from(forged));
  expect(survives(6_000)).toBe(true);
  socket.emit('pong', Buffer.from('3000'));
  socket.emit('pong', Buffer.from('5'));
  expect(survives(3_000)).toBe(true);
  expect(survives(1)).toBe(false);
});

it('counts a flushed message as progress', () => {
  liveness.send('');
  vi.advanceTimersByTime(2_000);
  socket.flush();
  expect(survives(2_000)).toBe(true);
  expect(survives(1)).toBe(false);
});
