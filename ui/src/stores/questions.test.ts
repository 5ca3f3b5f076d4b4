import { afterEach, expect, it, vi } from 'vitest';
import { ref } from 'vue';
import { NetworkRig } from './network-rig.fixture.ts';
import { useQuestions } from './questions.ts';

let rig: NetworkRig;
afterEach(() => rig.leave());

/** Opens charts that each ask one question a minute. */
function openCharts(count: number, isOnScreen: () => boolean): { asked: number } {
  const counter = { asked: 0 };
  const request = (): Promise<number> => Promise.resolve(++counter.asked);
  rig = new NetworkRig('', null, () => {
    for (let i = 0; i < count; i++)
      useQuestions({ wanted: () => '', count: () => 1, isOnScreen, intervalMs: () => 60_000, request });
  });
  return counter;
}

it('a chart asks nothing while it is off the screen or its tab is hidden, and catches up at once', async () => {
  const isOnScreen = ref(false);
  const counter = openCharts(1, () => isOnScreen.value);
  const askedAfter = (ms: number): Promise<number> => vi.advanceTimersByTimeAsync(ms).then(() => counter.asked);
  const setHidden = (hidden: boolean): boolean =>
    Object.assign(document, { hidden }).dispatchEvent(new Event('visibilitychange'));
  expect(await askedAfter(120_000)).toBe(0);
  isOnScreen.value = true;
  expect(await askedAfter(0)).toBe(1);
  setHidden(true);
  expect(await askedAfter(120_000)).toBe(1);
  setHidden(false);
  expect(await askedAfter(0)).toBe(2);
});

it('the charts of a page stay below the quota of 32 questions at once and 4 a second', async () => {
  const counter = openCharts(50, () => true);
  expect(counter.asked).toBe(24);
  await vi.advanceTimersByTimeAsync(4_100);
  expect(counter.asked).toBeLessThanOrEqual(36);
  await vi.advanceTimersByTimeAsync(10_000);
  expect(counter.asked).toBe(50);
});
