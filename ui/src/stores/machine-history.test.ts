import { afterEach, expect, it, vi } from 'vitest';
import { idOf, nodeOf, snapshotOf } from '../domain/sample-network.fixture.ts';
import { useMachineHistory } from './machine-history.ts';
import { NetworkRig } from './network-rig.fixture.ts';

const snapshot = snapshotOf([nodeOf(0)]);
const addressOf = (metric: string) => `/v1/nodes/${idOf(0)}/history?metric=${metric}&from=900s&to=0s`;
const answerOf = (metric: string) => ({
  ...{ asOf: snapshot.asOf, from: snapshot.asOf.time, stepSeconds: 5, metrics: {} },
  series: [{ node: idOf(0), name: 'node-0', metric, means: [0.5], maxima: [0.5] }],
});
const unknown = () => Response.json({ title: 'Metric not found' }, { status: 404 });
let rig: NetworkRig;
let history: ReturnType<typeof useMachineHistory>;

/** The first request fails, because the gateway does not answer yet. */
async function open(): Promise<void> {
  const window = () => ({ spanMs: 900_000, endMs: null });
  rig = new NetworkRig('', null, () => (history = useMachineHistory(idOf(0), window)));
  rig.receive(JSON.stringify(snapshot));
  await vi.advanceTimersByTimeAsync(0);
  rig.asked.length = 0;
}
const requests = () => rig.asked.filter((address) => address.includes('/history'));
const metrics = () => [...(history.answer.value?.series.keys() ?? [])];

afterEach(() => rig.leave());

it('says why it has no history, tries again, and gets all metrics with one request', async () => {
  await open();
  expect(history.error.value).toBe('The gateway does not answer.');
  rig.answers.set(addressOf('*'), answerOf('a'));
  await vi.advanceTimersByTimeAsync(5_000);
  await expect.poll(() => [requests(), metrics(), history.error.value]).toEqual([[addressOf('*')], ['a'], null]);
});

it('a machine without a history has empty charts, and gets its first values with the next request', async () => {
  await open();
  rig.answers.set(addressOf('*'), unknown());
  await vi.advanceTimersByTimeAsync(5_000);
  await expect.poll(() => [metrics(), history.error.value]).toEqual([[], null]);
  rig.answers.set(addressOf('*'), answerOf('a'));
  await vi.advanceTimersByTimeAsync(5_000);
  await expect.poll(() => [requests(), metrics()]).toEqual([['*', '*'].map(addressOf), ['a']]);
});

it('requests nothing while the page is hidden', async () => {
  await open();
  Object.assign(document, { hidden: true });
  await vi.advanceTimersByTimeAsync(60_000);
  expect(requests()).toEqual([]);
});
