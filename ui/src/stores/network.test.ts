import { schemas } from '@starling/contract';
import { afterEach, describe, expect, it, vi } from 'vitest';
import type { ShownNode } from '../domain/network-view.ts';
import { changesOf, idOf, metricOf, nodeOf, snapshotOf } from '../domain/sample-network.fixture.ts';
import { pageTimeMs } from './clock.ts';
import { gatewayWithTargets, NetworkRig } from './network-rig.fixture.ts';
import { usePage } from './page.ts';
import { debounceMs } from './request.ts';

let rig: NetworkRig;

afterEach(() => {
  rig.leave();
  expect(rig.warnings).toEqual([]);
});

const snapshot = JSON.stringify(snapshotOf([nodeOf(0)]));
const settled = () => vi.advanceTimersByTimeAsync(0);
const targets = () => rig.network.targets.value.map(({ name }) => name);

it('requests the targets once, and then follows the updates of the gateway', async () => {
  rig = new NetworkRig('?from=node-2');
  await settled();
  rig.receive(snapshot);
  await settled();
  expect([rig.asked, targets()]).toEqual([
    ['/v1/gateway', '/v1/events?target=node-2&from=24h&all=true'],
    ['node-1', 'node-2'],
  ]);
  rig.receive(JSON.stringify({ type: 'targets', targets: [{ name: 'node-1' }, { name: 'node-3' }] }));
  expect(targets()).toEqual(['node-1', 'node-3']);
});

it('the timeline shows the list of the node, and then the later events of the stream', async () => {
  rig = new NetworkRig();
  const message = snapshotOf([nodeOf(0)]);
  const timeOf = (minutesAgo: number) => new Date(Date.parse(message.asOf.time) - minutesAgo * 60_000).toISOString();
  const eventOf = (text: string, minutesAgo: number) => ({
    type: 'joined',
    node: idOf(1),
    name: 'node-1',
    time: timeOf(minutesAgo),
    text,
  });
  const asOf = { ...message.asOf, time: timeOf(10) };
  rig.answers.set('/v1/events?from=24h&all=true', { asOf, events: [eventOf('listed', 60)], hasAll: true });
  rig.receive(JSON.stringify({ ...message, events: [eventOf('earlier', 20), eventOf('later', 0)] }));
  await settled();
  expect(rig.network.entries.value.map(({ text }) => text).reverse()).toEqual(['listed', 'later']);
});

it('reports a node that is no longer a target as unreachable', async () => {
  rig = new NetworkRig('?from=node-4', gatewayWithTargets('node-1', 'node-4'));
  await settled();
  rig.receive(snapshot);
  expect(rig.network.status.value.state).toBe('live');
  rig.gateway = gatewayWithTargets('node-1');
  await rig.refuse(5_000);
  expect(rig.network.status.value).toMatchObject({
    state: 'unreachable',
    detail: expect.stringContaining('no target named node-0') as string,
  });
  expect(targets()).toEqual(['node-1']);
});

it('requests the targets again until the gateway answers', async () => {
  rig = new NetworkRig('?from=node-4', null);
  await rig.refuse(5_000);
  expect(rig.network.status.value).toMatchObject({
    state: 'reconnecting',
    detail: expect.stringContaining('does not answer') as string,
  });
  rig.gateway = gatewayWithTargets('node-1');
  await rig.refuse(20_000);
  expect(rig.network.status.value).toMatchObject({
    state: 'unreachable',
    detail: expect.stringContaining('no target named node-4') as string,
  });
  expect(targets()).toEqual(['node-1']);
});

it('requests the targets again after each lost connection', async () => {
  rig = new NetworkRig();
  await settled();
  for (const [disconnect, name] of [
    [() => rig.receive('no message'), 'node-3'],
    [() => rig.socket().close(), 'node-4'],
  ] as const) {
    rig.receive(snapshot);
    disconnect();
    await settled();
    // The targets change after the first attempt to reconnect.
    rig.gateway = gatewayWithTargets('node-1', name);
    rig.receive(snapshot);
    await settled();
    expect(targets()).toEqual(['node-1', name]);
  }
});

it('rejects more targets than a gateway may have', async () => {
  rig = new NetworkRig();
  await settled();
  const max = schemas.gatewayStatus.properties.targets.maxItems;
  const names = (count: number) =>
    JSON.stringify({ type: 'targets', targets: Array.from({ length: count }, (_, i) => ({ name: `n${i}` })) });
  rig.receive(names(max));
  expect(targets()).toHaveLength(max);
  rig.receive(names(max + 1));
  expect(targets()).toHaveLength(max);
});

it('shows a past view with the ages of its time', async () => {
  rig = new NetworkRig();
  await settled();
  const { network } = rig;
  rig.receive(snapshot);
  const firstMs = network.newest.value?.readAtMs;
  await vi.advanceTimersByTimeAsync(20_000);
  rig.receive(JSON.stringify(changesOf({ nodes: [nodeOf(0, { sequence: 11 })] })));
  expect(network.shownMs.value).toBe(network.nowMs.value);
  usePage().pastMs = network.nowMs.value - 1_000;
  expect([network.shownMs.value, network.view.value?.sequence]).toEqual([firstMs, 5]);
});

it('notices in a hidden tab that the gateway is gone', async () => {
  rig = new NetworkRig();
  await settled();
  rig.receive(snapshot);
  Object.assign(document, { hidden: true });
  document.dispatchEvent(new Event('visibilitychange'));
  await rig.refuse(60_000);
  expect(rig.network.status.value.detail).not.toBeNull();
});

it('shows no current values in the past', async () => {
  rig = new NetworkRig('?metric=queue');
  const [queue, time] = [metricOf('queue'), '2026-11-24T12:00:00.000Z'];
  rig.answers.set('/v1/metrics/queue', { metric: queue, nodes: [{ id: idOf(0), name: 'node-0', value: 7, time }] });
  const metrics = { 'system.cpu.utilization': metricOf('system.cpu.utilization'), queue };
  rig.receive(JSON.stringify(snapshotOf([nodeOf(0)], { metrics })));
  await vi.advanceTimersByTimeAsync(20_000);
  expect(rig.network.readings.value.get(idOf(0))).toBe(7);
  rig.receive(JSON.stringify(changesOf({ nodes: [nodeOf(0, { sequence: 11 })] })));
  usePage().pastMs = rig.network.nowMs.value - 10_000;
  expect(rig.network.readings.value.get(idOf(0)) ?? null).toBeNull();
});

describe('a moment that the page has not seen', () => {
  const hourMs = 3_600_000;
  const pastRequests = () => rig.asked.filter((address) => address.startsWith('/v1/nodes?'));
  const answerOf = (...nodes: ShownNode[]) => {
    const { asOf, agreement, metrics } = snapshotOf(nodes);
    return { asOf, agreement, metrics, nodes: nodes.map((node) => ({ ...node, view: null })) };
  };
  const wait = () => vi.advanceTimersByTimeAsync(debounceMs);
  const states = () => [...(rig.network.view.value?.nodes.values() ?? [])].map(({ node }) => node.state);

  /** Answers to all requests for the past. */
  function answerWith(answer: unknown): void {
    for (let seconds = 0; seconds < 4 * 3_600; seconds++) rig.answers.set(`/v1/nodes?at=${seconds}s`, answer);
  }

  async function openLink(ageMs: number): Promise<void> {
    rig = new NetworkRig(`?at=${new Date(pageTimeMs() - ageMs).toISOString()}`);
    await settled();
  }

  it('is requested once when a link opens it', async () => {
    await openLink(hourMs);
    answerWith(answerOf(nodeOf(0, { state: 'failed', values: { 'system.cpu.utilization': 0.7 } })));
    rig.receive(snapshot);
    const { network } = rig;
    expect([network.view.value, network.isLoading.value]).toEqual([null, true]);
    await wait();
    expect([states(), network.isLoading.value]).toEqual([['failed'], false]);
    expect(network.view.value?.nodes.get(idOf(0))?.readings.get('system.cpu.utilization')).toBe(0.7);
    expect(network.shownMs.value).toBe(usePage().pastMs);
    rig.receive(JSON.stringify(changesOf({ nodes: [nodeOf(0, { sequence: 11 })] })));
    await wait();
    expect([states(), pastRequests()]).toEqual([['failed'], [expect.stringMatching(/at=360[01]s$/)]]);
    usePage().pastMs = null;
    expect(network.view.value).toBe(network.newest.value);
  });

  it('is requested when the user stops dragging, and the newest one wins', async () => {
    rig = new NetworkRig();
    await settled();
    rig.receive(snapshot);
    await settled();
    const page = usePage();
    const answers: ((answer: unknown) => void)[] = [];
    answerWith({ then: (resolve: (answer: unknown) => void) => answers.push(resolve) });
    for (let i = 0; i < 10; i++) {
      page.pastMs = pageTimeMs() - hourMs - i * 60_000;
      await vi.advanceTimersByTimeAsync(debounceMs / 2);
    }
    expect(pastRequests()).toEqual([]);
    await wait();
    page.pastMs = pageTimeMs() - 2 * hourMs;
    await wait();
    expect(pastRequests()).toHaveLength(2);
    // Until the answer, the view before remains.
    expect([states(), rig.network.isLoading.value]).toEqual([['alive'], true]);
    answers[1]?.(answerOf(nodeOf(0, { state: 'failed' })));
    await settled();
    answers[0]?.(answerOf(nodeOf(0, { state: 'left' })));
    await settled();
    expect([states(), rig.network.isLoading.value]).toEqual([['failed'], false]);
  });

  it('has no view if the nodes know nothing of it, nor has any earlier one', async () => {
    await openLink(hourMs);
    answerWith(answerOf());
    rig.receive(snapshot);
    await wait();
    const { network } = rig;
    expect([network.view.value, network.isLoading.value, network.pastError.value]).toEqual([null, false, null]);
    usePage().pastMs = pageTimeMs() - 2 * hourMs;
    await wait();
    expect([network.view.value, pastRequests()]).toEqual([null, [expect.any(String)]]);
  });

  it('is requested again when the connection is back', async () => {
    await openLink(hourMs);
    answerWith(Promise.resolve(null));
    rig.receive(snapshot);
    await wait();
    const { network } = rig;
    expect([network.view.value, network.pastError.value]).toEqual([null, 'The gateway does not answer.']);
    rig.socket().close();
    answerWith(answerOf(nodeOf(0, { state: 'failed' })));
    await settled();
    rig.socket().onopen?.();
    rig.receive(snapshot);
    await wait();
    expect([states(), network.pastError.value, pastRequests().length]).toEqual([['failed'], null, 2]);
  });
});

it('keeps the states of the targets while it connects to another one', async () => {
  rig = new NetworkRig('', gatewayWithTargets('node-0', 'node-1', 'node-2'));
  await settled();
  rig.receive(JSON.stringify(snapshotOf([nodeOf(0), nodeOf(1, { state: 'failed' }), nodeOf(2)])));
  usePage().from = 'node-1';
  await settled();
  expect(rig.network.newest.value).toBeNull();
  expect(rig.network.targets.value.map(({ state }) => state)).toEqual(['alive', 'failed', 'alive']);
});
