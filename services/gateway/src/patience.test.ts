import { type AddressInfo, createServer } from 'node:net';
import { afterEach, expect, it, vi } from 'vitest';
import { acceptsConnections, waitWhileMachineRuns } from './patience.ts';

afterEach(() => void vi.useRealTimers());

const after = (delayMs: number, value: boolean) => new Promise<boolean>((done) => setTimeout(done, delayMs, value));

it.each([
  ['a quick node answers', 100, false, [true, 100]],
  ['a node on a busy machine answers after 6 s', 6_000, true, [true, 6_000]],
  ['a machine that accepts no connection has failed after 1.25 s', 6_000, false, [false, 1_250]],
])('%s', async (_name, answerMs, isMachineUp, expected) => {
  vi.useFakeTimers({ now: 0 });
  const accepts = (timeoutMs: number) => after(isMachineUp ? 1 : timeoutMs, isMachineUp);
  const result = waitWhileMachineRuns(after(answerMs, true), accepts).then((isUp) => [isUp, Date.now()]);
  await vi.runAllTimersAsync();
  expect(await result).toEqual(expected);
});

it('a port accepts connections while a server listens there, although the server never answers', async () => {
  const server = createServer();
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const url = new URL(`https://127.0.0.1:${(server.address() as AddressInfo).port}`);
  expect(await acceptsConnections(url, 30_000)).toBe(true);
  await new Promise((resolve) => server.close(resolve));
  expect(await acceptsConnections(url, 30_000)).toBe(false);
});
