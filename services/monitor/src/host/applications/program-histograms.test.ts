import type { NodeStatus } from '@starling/contract';
import { programLabel } from '@starling/telemetry/records';
import type { ReceivedSnapshot } from '@starling/telemetry/feature';
import { expect, it } from 'vitest';
import { ProgramHistograms } from './program-histograms.ts';

const nothing = { count: 0, names: [] };

function snapshotOf(service: string, second: number) {
  const series = [{ labels: {}, bounds: ['1', '+Inf'], values: [second, second] }];
  return {
    incarnation: 1,
    readAtMs: 1_000 * second,
    validUntilMs: 1_000 * (second + 63),
    omitted: nothing,
    unread: nothing,
    member: () => ({ id: service, name: service, labels: { 'starling.mode': 'library' } }),
    metrics: () => [{ name: 'wait', unit: 's', type: 'histogram', series }],
  } as unknown as ReceivedSnapshot;
}

/** Each of 30 services counts one event a second, and publishes once a minute. Returns the events that each node stores. */
function play(statusAt: (id: string, second: number) => object = () => ({})): Map<string, number>[] {
  const ids = ['a', 'b', 'c', 'released'];
  let second = 0;
  const statuses = () => ids.map((id) => ({ id, state: 'alive', labels: {}, ...statusAt(id, second) }) as NodeStatus);
  const nodes = ids.map(
    (id) => new ProgramHistograms(id, { statuses, publishesSnapshots: (one) => one !== 'released' }),
  );
  const events = ids.map(() => new Map<string, number>());
  for (; second <= 400; second += 10)
    for (const [index, node] of nodes.entries()) {
      for (let service = 0; service < 30 && second % 60 === 0 && second <= 300; service++)
        node.onSnapshot(snapshotOf(`service-${service}`, second));
      for (const { metric, value = 0 } of node.series({ wallMs: 1_000 * second, monotonicMs: 1_000 * second }))
        events[index]?.set(metric.attributes[programLabel] ?? '', value);
    }
  return events;
}

const sumOf = (events: Map<string, number>[]) => events.flatMap((one) => [...one.values()]).reduce((a, b) => a + b);

it('one node keeps the buckets of each service, and the services spread over the nodes of this release', () => {
  const events = play();
  expect(events.map(({ size }) => size > 4)).toEqual([true, true, true, false]);
  expect([events.reduce((sum, { size }) => sum + size, 0), sumOf(events)]).toEqual([30, expect.closeTo(30 * 300)]);
});

it('the services of a failed node move without a lost event, and a restart moves no service', () => {
  const afterFailure = play((id, second) => (id === 'a' && second >= 150 ? { state: 'failed' } : {}));
  expect(afterFailure.reduce((sum, { size }) => sum + size, 0)).toBeGreaterThan(30);
  expect(sumOf(afterFailure)).toBeCloseTo(30 * 300);
  const left = { state: 'left', leftSince: new Date(150_000).toISOString() };
  expect(play((id, second) => (id === 'a' && second >= 150 && second < 200 ? left : {}))).toEqual(play());
});
