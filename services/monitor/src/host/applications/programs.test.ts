import type { NodeStatus } from '@starling/contract';
import { beforeEach, expect, it } from 'vitest';
import { startMs, VirtualStore } from '../../../../telemetry/src/past/series.fixture.ts';
import { SeriesRecorder } from '../../../../telemetry/src/past/store/series-recorder.ts';
import type { ProgramSources } from '../../core/rules/programs/program-reader.ts';
import { Programs } from './programs.ts';

let snapshots: Map<string, object>;
let programs: Programs;
let recorder: SeriesRecorder;

beforeEach(() => {
  snapshots = new Map();
  const network = { node: () => null, snapshotOf: (id: string) => snapshots.get(id), publishesSnapshots: () => true };
  programs = new Programs(network as unknown as ProgramSources);
  recorder = new SeriesRecorder();
});

function publish(id: string, second: number, totals: Record<string, number>, omitted: string[] = []): void {
  const metrics = Object.entries(totals).map(([name, value]) => ({
    name,
    unit: '1',
    type: 'counter',
    series: [{ labels: {}, value }],
  }));
  snapshots.set(id, {
    incarnation: 1,
    readAtMs: 1_000 * second,
    omitted: { count: omitted.length, names: omitted },
    unread: { count: 0, names: [] },
    metrics: () => metrics,
  });
}

/** Returns each new rate with the time that it covers, and with the number of its replica. */
function measure(second: number, ...ids: string[]): string[] {
  const adopted = ids.map((id) => ({ id, name: id, incarnation: 1, state: 'alive', labels: { service: 'shop' } }));
  return recorder
    .measure(programs.series(adopted as unknown as NodeStatus[], 1_000 * second), 1_000 * second, true)
    .map(
      ({ metric, value, seconds }) =>
        `${metric.name} #${metric.attributes['starling.replica_number'] ?? 1}: ${value}/s for ${seconds} s`,
    );
}

it('a counter has its exact rate at any pace of the snapshots, up to the crash of its program', () => {
  publish('a', 0, { orders: 5_000 });
  expect([measure(7, 'a'), measure(22, 'a')]).toEqual([[], []]);
  publish('a', 60, { orders: 5_600 });
  expect([measure(67, 'a'), measure(82, 'a')]).toEqual([['orders #1: 10/s for 60 s'], []]);
  publish('a', 90, { orders: 6_200 });
  expect([measure(97), measure(112), measure(127)]).toEqual([['orders #1: 20/s for 30 s'], [], []]);
  expect(recorder.gaps.interruptedSources).toEqual(new Set(['app shop']));
});

it('the events of a program that has stopped are spread over all rounds in which its series exists', () => {
  publish('a', 5, { orders: 0 });
  measure(7, 'a');
  publish('a', 15, { orders: 170 });
  snapshots.set('a', { ...snapshots.get('a'), isLast: true });
  expect([measure(22), measure(37)]).toEqual([['orders #1: 10/s for 17 s'], ['orders #1: 0/s for 15 s']]);
  expect([measure(52), recorder.gaps.unknown]).toEqual([[], []]);
});

it('a counter that appears in the last snapshot counts from zero, unless the snapshot before had left its metric out', () => {
  publish('a', 0, {}, ['large']);
  measure(7, 'a');
  publish('a', 20, { failures: 2_000, large: 9e6 });
  expect([measure(22), measure(37), measure(52)].flat()).toEqual(['failures #1: 100/s for 20 s']);
});

it('a replica that takes over a number continues with its own rate', () => {
  publish('a', 0, { orders: 0 });
  publish('b', 5, { orders: 0 });
  measure(7, 'a', 'b');
  publish('a', 20, { orders: 200 });
  const rates = [measure(22, 'b'), measure(37, 'b'), measure(52, 'b')];
  publish('b', 65, { orders: 1_800 });
  expect([...rates, measure(67, 'b')].flat()).toEqual(['orders #1: 10/s for 20 s', 'orders #1: 30/s for 45 s']);
});

it('a service with too many series stores no part of its largest metric, and its charts are marked', () => {
  const labelSets = (count: number) => Array.from({ length: count }, (_, i) => ({ route: `${i}` }));
  const histogram = labelSets(200).map((labels) => ({ labels, bounds: ['+Inf'], values: [1], sum: 1, count: 1 }));
  const metrics = [
    { name: 'wait', unit: 's', type: 'histogram', series: histogram },
    { name: 'queue_length', unit: '1', type: 'gauge', series: labelSets(300).map((labels) => ({ labels, value: 1 })) },
  ];
  publish('a', 0, {});
  snapshots.set('a', { ...snapshots.get('a'), metrics: () => metrics });
  expect(measure(7, 'a')).toEqual(Array.from({ length: 300 }, () => 'queue_length #1: 1/s for 1 s'));
  expect(recorder.gaps.cutMetrics).toEqual(new Set(['wait_sum', 'wait_count']));
  expect(programs.obstacles.get('shop')?.text).toBe('only 500 of its series are kept, which leaves out wait');
});

it('the newest step is empty once a program has stated no total for minutes', async () => {
  const machine = await new VirtualStore().start();
  const adopted = [{ id: 'a', name: 'a', incarnation: 1, state: 'alive', labels: {} }] as unknown as NodeStatus[];
  await machine.run(5.5, () => {
    const second = machine.monotonicMs / 1_000;
    if (second <= 90) publish('a', second, { ticks: 100 * second });
    return programs.series(adopted, machine.monotonicMs);
  });
  expect(Object.values(await machine.values(1, 6))).toEqual([[100, 100, null, null, null, null]]);
});

it.each([15, 40, 60, 120])(
  'the newest step of two steady replicas is whole, empty or marked, with a snapshot every %i s',
  async (pace) => {
    const machine = await new VirtualStore().start();
    const adopted = ['a', 'b'].map((id) => ({
      id,
      name: id,
      incarnation: 1,
      state: 'alive',
      labels: { service: 'shop' },
    }));
    const wrong: string[] = [];
    for (let second = 5; second <= 600; second += 5) {
      if (second % pace === 5) publish('a', second, { ticks: 100 * second });
      if ((second + 30) % pace === 0) publish('b', second, { ticks: 100 * second });
      if (second % 15 !== 10) machine.wait(5);
      else await machine.run(1 / 12, () => programs.series(adopted as unknown as NodeStatus[], 1_000 * second), 5_000);
      if (second < 300) continue;
      const range = { fromMs: startMs + 60_000 * Math.floor(second / 60), stepMs: 60_000, steps: 1 };
      const marks = new Uint8Array(1);
      let sum = 0;
      await machine.store.read(
        [...machine.store.series],
        range,
        'mean',
        (_, { values }) => (sum += values[0] || 0),
        marks,
      );
      if (sum > 0 && Math.abs(sum - 200) > 1 && marks[0] === 0) wrong.push(`${sum} at ${second} s`);
    }
    expect([machine.store.series.size, wrong]).toEqual([2, []]);
  },
);

it('a dishonest program stores no name of the machine, and no invalid name or label', () => {
  const gauge = (name: string, labels = {}) => ({ name, unit: '1', type: 'gauge', series: [{ labels, value: 1 }] });
  const metrics = [
    gauge('system.cpu.utilization'),
    gauge('red\u001b[31m'),
    gauge('queue_length', { queue: 'a\nb' }),
    gauge('workers', { 'starling.bucket': '0:1' }),
  ];
  publish('a', 0, {});
  snapshots.set('a', { ...snapshots.get('a'), metrics: () => metrics });
  expect(measure(7, 'a')).toEqual(['workers #1: 1/s for 1 s']);
  expect(recorder.gaps.cutMetrics).toEqual(new Set(['queue_length']));
  expect(programs.obstacles.get('shop')?.text).toBe('a name is invalid, or reserved for metrics of the machine');
});
