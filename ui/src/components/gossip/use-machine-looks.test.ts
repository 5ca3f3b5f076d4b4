import { afterEach, expect, it, vi } from 'vitest';
import { computed } from 'vue';
import type { SnapshotMessage } from '@starling/contract';
import { meshOf } from '../../domain/mesh.ts';
import { viewOfSnapshot } from '../../domain/network-view.ts';
import { changesOf, idOf, metricOf, nodeOf, snapshotOf } from '../../domain/sample-network.fixture.ts';
import { NetworkRig } from '../../stores/network-rig.fixture.ts';
import { usePage } from '../../stores/page.ts';
import { useMachineLooks } from './use-machine-looks.ts';

let rig: NetworkRig;
afterEach(() => rig.leave());

it.each([
  [10, 8],
  [40, 4],
])('the age of a value among %i machines changes %i times in eight seconds', async (count, changes) => {
  const snapshot = snapshotOf(Array.from({ length: count }, (_, index) => nodeOf(index)));
  const mesh = meshOf({ view: viewOfSnapshot(snapshot, 0), reports: [], gossiped: null, sides: [] });
  const places = computed(() => mesh.places);
  const hinges = computed(() => []);
  let looks: ReturnType<typeof useMachineLooks> | undefined;
  rig = new NetworkRig('', undefined, () => (looks = useMachineLooks(() => mesh, places, hinges)));
  rig.receive(JSON.stringify(snapshot));
  await vi.advanceTimersByTimeAsync(2_000);
  const notes = new Set([looks?.value.get(idOf(1))?.note]);
  for (let second = 0; second < 8; second++) {
    await vi.advanceTimersByTimeAsync(1_000);
    notes.add(looks?.value.get(idOf(1))?.note);
  }
  expect(notes.size - 1).toBe(changes);
  expect(looks?.value.get(idOf(0))?.tags).toEqual(['this view']);
});

it.each([
  ['orders_total', 'orders'],
  ['job_duration_seconds_count', 'job'],
  ['reply_bytes_count', 'reply_bytes_count'],
])('a program shows the rate of %s as "%s", while the machines keep the chosen metric', async (counter, ownMetric) => {
  const labels = { 'starling.mode': 'library' };
  const shopAt = (second: number) => nodeOf(1, { labels, values: {}, sampleTime: `2026-11-24T12:00:0${second}.000Z` });
  const withOrders = <Message extends Pick<SnapshotMessage, 'records'>>(message: Message, orders: number): string => {
    const programs = { [counter]: { node: message.records.node.slice(-1), value: [orders] } };
    return JSON.stringify({ ...message, records: { ...message.records, programs } });
  };
  const cpu = 'system.cpu.utilization';
  const metrics = { [cpu]: metricOf(cpu), [counter]: metricOf(counter, { type: 'counter' }) };
  const snapshot = snapshotOf([nodeOf(0), shopAt(0)], { metrics });
  const mesh = meshOf({ view: viewOfSnapshot(snapshot, 0), reports: [], gossiped: null, sides: [] });
  const places = computed(() => mesh.places);
  const hinges = computed(() => []);
  let looks: ReturnType<typeof useMachineLooks> | undefined;
  rig = new NetworkRig('', undefined, () => (looks = useMachineLooks(() => mesh, places, hinges)));
  rig.receive(withOrders(snapshot, 10));
  rig.receive(withOrders(changesOf({ nodes: [shopAt(2)] }), 16));
  await vi.advanceTimersByTimeAsync(2_000);
  expect(looks?.value.get(idOf(1))).toMatchObject({ ownMetric, note: '3 /s', style: { fill: null } });
  expect(looks?.value.get(idOf(0))).not.toHaveProperty('ownMetric');
  expect(rig.network.metric.value?.id).toBe(cpu);
});

it('a pause holds a value while its age grows, and does not hold the state', async () => {
  const withCpu = (cpu: number) => nodeOf(1, { ageSeconds: 0, values: { 'system.cpu.utilization': cpu } });
  const snapshot = snapshotOf([nodeOf(0), withCpu(0.1)]);
  const mesh = meshOf({ view: viewOfSnapshot(snapshot, 0), reports: [], gossiped: null, sides: [] });
  const places = computed(() => mesh.places);
  const hinges = computed(() => []);
  let looks: ReturnType<typeof useMachineLooks> | undefined;
  rig = new NetworkRig('', undefined, () => (looks = useMachineLooks(() => mesh, places, hinges)));
  rig.receive(JSON.stringify(snapshot));
  usePage().isPaused = true;
  await vi.advanceTimersByTimeAsync(19_000);
  rig.receive(JSON.stringify(changesOf({ nodes: [withCpu(0.9)] })));
  await vi.advanceTimersByTimeAsync(1_000);
  expect(looks?.value.get(idOf(1))).toMatchObject({ note: '10.0 % · 20 s', style: { isStale: true } });
  rig.receive(JSON.stringify(changesOf({ nodes: [{ ...withCpu(0.9), state: 'failed' }] })));
  await vi.advanceTimersByTimeAsync(1_000);
  expect(looks?.value.get(idOf(1))?.style.state).toBe('failed');
});
