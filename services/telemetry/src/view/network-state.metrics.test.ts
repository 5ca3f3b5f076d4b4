import type { Descriptor, MetricDefinition, NodeId } from '@starling/gossip';
import { beforeEach, describe, expect, it } from 'vitest';
import type { NodeChange } from './network-reader.ts';
import type { MergedRecords } from '../../../../test/support/fake-core.ts';
import {
  createView,
  other as first,
  third as second,
  type ViewFixture,
} from '../../../../test/support/network-view.ts';

const usage = (device: string): MetricDefinition => ({
  name: 'usage',
  attributes: { device },
  unit: '1',
  type: 'gauge',
  exponent: -2,
});
const orders: MetricDefinition = { name: 'orders', attributes: {}, unit: '1', type: 'counter', exponent: 0 };
const describedBy = (metrics: MetricDefinition[], slowMetrics: MetricDefinition[]): Descriptor => ({
  name: 'plover',
  version: '1',
  labels: {},
  metrics,
  slowMetrics,
});

let { now, core, view, apply }: ViewFixture = createView();
let changes: NodeChange[];
const merge = (records: Omit<MergedRecords, 'via'>) =>
  apply(core.merge({ ...records, via: records.origin }, now.monotonicMs));

beforeEach(() => {
  ({ now, core, view, apply } = createView());
  changes = [];
  view.subscribe({
    onNodeChanged: (_, change) => changes.push(change),
    onNodeForgotten: () => {},
    onPeersChanged: () => {},
    onTimelineEvent: () => {},
    onStatisticsChanged: () => {},
  });
});

it('keeps the status of a node current, although it builds it only after a change', () => {
  const expectCurrent = () => {
    const { values, view: digest, sampleTime, slowSampleTime, ...status } = view.node(first) ?? {};
    expect(view.statuses()).toEqual([status]);
  };
  merge({ origin: first, sequence: 1, descriptor: describedBy([orders], []) });
  expectCurrent();
  now.monotonicMs += 2_500;
  expect(view.statuses()[0]?.ageSeconds).toBeGreaterThanOrEqual(2.5);
  expectCurrent();
  merge({ origin: first, sequence: 2, descriptor: { ...describedBy([orders], []), name: 'dunlin' } });
  expectCurrent();
  apply({ type: 'member-changed', origin: first, state: 'suspect', previous: 'alive', incarnation: 1 });
  expectCurrent();
});

describe('the values of a node', () => {
  it('come from both groups, and a new sample replaces those of its own group only', () => {
    const descriptor = describedBy([orders], [usage('a'), usage('b')]);
    const slowSample = { descriptorSequence: 1, multiples: [50, undefined] };
    merge({ origin: first, sequence: 1, descriptor, sample: { descriptorSequence: 1, multiples: [1] }, slowSample });
    merge({ origin: first, sequence: 2, sample: { descriptorSequence: 1, multiples: [2] } });
    expect(view.node(first)?.values).toEqual({ orders: 2, 'usage{device="a"}': 0.5, 'usage{device="b"}': null });
    expect(view.metrics([first])['usage{device="a"}']).toEqual({
      name: 'usage',
      attributes: { device: 'a' },
      unit: '1',
      type: 'gauge',
      slow: true,
    });
  });

  it('do not include slow ones until their descriptor arrives', () => {
    const slowSample = { descriptorSequence: 9, multiples: [50] };
    const descriptor = describedBy([orders], [usage('a')]);
    merge({ origin: first, sequence: 1, descriptor, sample: { descriptorSequence: 1, multiples: [1] }, slowSample });
    expect(view.node(first)?.values).toEqual({ orders: 1 });
  });
});

describe('the definition of a metric', () => {
  const publish = (origin: NodeId, sequence: number, metric: MetricDefinition) =>
    merge({
      origin,
      sequence,
      descriptor: describedBy([metric], []),
      sample: { descriptorSequence: sequence, multiples: [7] },
    });

  it('cannot be changed by another node: values with another unit get another id', () => {
    publish(first, 1, orders);
    publish(second, 1, { ...orders, unit: 'By' });
    expect([view.node(first)?.values, view.node(second)?.values]).toEqual([
      { orders: 7 },
      { 'orders (counter, By)': 7 },
    ]);
    expect(view.metrics()).toMatchObject({ orders: { unit: '1' }, 'orders (counter, By)': { unit: 'By' } });
  });

  it('is forgotten with the last node that reports it', () => {
    publish(first, 1, orders);
    publish(second, 1, orders);
    const forget = (origin: NodeId) => apply({ type: 'member-forgotten', origin });
    forget(first);
    expect(Object.keys(view.metrics())).toEqual(['orders']);
    for (const sequence of [2, 3]) publish(second, sequence, usage('a'));
    expect(Object.keys(view.metrics())).toEqual(['usage{device="a"}']);
    forget(second);
    expect(view.metrics()).toEqual({});
  });

  it('is not sent again when a node republishes its descriptor unchanged', () => {
    for (const sequence of [1, 2]) publish(first, sequence, orders);
    publish(first, 3, usage('a'));
    expect(changes).toEqual(['description', 'record', 'description']);
  });
});
