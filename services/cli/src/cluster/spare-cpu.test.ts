import { expect, it } from 'vitest';
import { waitForSpareCpu } from './spare-cpu.ts';

/** Returns the wait in virtual time, on a computer that is busy until `busyMs`. */
async function simulateWait(nodes: number, busyMs: number, signal = new AbortController().signal): Promise<number> {
  let nowMs = 0;
  await waitForSpareCpu(nodes, signal, (spanMs) => {
    nowMs += spanMs;
    return Promise.resolve(nowMs > busyMs ? 0.2 : 0.1);
  });
  return nowMs;
}

it('the demo starts its next node as soon as a fifth of a core is idle', async () => {
  expect(await simulateWait(50, 0)).toBe(250);
  expect(await simulateWait(50, 2_000)).toBe(2_250);
});

it('the wait for idle CPU has a timeout that grows with the number of nodes', async () => {
  expect(await simulateWait(0, Infinity)).toBe(750);
  expect(await simulateWait(50, Infinity)).toBe(10_750);
});

it('an interrupted demo does not wait', async () => {
  expect(await simulateWait(50, Infinity, AbortSignal.abort())).toBe(0);
});
