/** A view that gets the records of one other node. A test file calls `startView` before each test. */
import type { MetricDefinition } from '@starling/gossip';
import { createView, other, type ViewFixture } from '../../../../test/support/network-view.ts';

export const cpu: MetricDefinition = {
  name: 'system.cpu.utilization',
  attributes: {},
  unit: '1',
  type: 'gauge',
  exponent: -2,
};
export const time: MetricDefinition = {
  name: 'process.cpu.time',
  attributes: {},
  unit: 's',
  type: 'counter',
  exponent: -2,
};
export const descriptor = { name: 'plover', version: '1', labels: {}, metrics: [cpu, time], slowMetrics: [] };
/** The other node's clock is an hour behind. */
export const behindMs = 3_600_000;

export let { now, core, view, apply }: ViewFixture = createView();
export let sequence = 0;

export const pass = (ms: number) => {
  now.monotonicMs += ms;
  now.wallMs += ms;
};
export const publish = (records: object, incarnation = 1) => {
  sequence += 1;
  const common = { origin: other, via: other, ageMs: 0, incarnation, sequence, timeMs: now.wallMs - behindMs };
  apply(core.merge({ ...common, ...records }, now.monotonicMs));
};
export const sampleEachSecond = (values: readonly number[], descriptorSequence = 1) => {
  for (const [i, value] of values.entries()) {
    pass(1_000);
    publish({ sample: { descriptorSequence, multiples: [value, 25 * i] } });
  }
};

export function startView(): void {
  ({ now, core, view, apply } = createView());
  sequence = 0;
  publish({ descriptor });
}
