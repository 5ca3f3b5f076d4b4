import { expect, it } from 'vitest';
import { chooseMetric, metricsOf, shownMetric, tellingMetric } from './metric-choice.js';
import { viewOfSnapshot } from './network-view.js';
import { metricOf, nodeOf, snapshotOf } from './sample-network.fixture.js';

const shown = (name: string, type: 'gauge' | 'counter' = 'gauge') => shownMetric(name, metricOf(name, { type }));

it('lists every reported metric once', () => {
  const nodes = [nodeOf(1, { values: { a: 1, b: 2 } }), nodeOf(2, { values: { b: 3, c: null } })];
  expect(metricsOf(viewOfSnapshot(snapshotOf(nodes), 0).metrics).map(({ id }) => id)).toEqual(['a', 'b', 'c']);
});

it('shows a counter as a rate, and adds unit and type to the title where nodes define a metric differently', () => {
  const bytes = metricOf('system.disk.io', {
    type: 'counter',
    unit: 'By',
    attributes: { 'disk.io.direction': 'read' },
  });
  expect(shownMetric('system.disk.io{disk.io.direction="read"}', bytes)).toMatchObject({
    title: 'Disk I/O read',
    unit: 'By/s',
  });
  expect(shownMetric('orders (counter, 1)', metricOf('orders', { type: 'counter' }))).toMatchObject({
    title: 'Orders (counter, 1)',
    unit: '/s',
  });
});

it('selects the wanted metric, else CPU, else the first gauge', () => {
  const metrics = [shown('n', 'counter'), shown('m'), shown('system.cpu.utilization')];
  expect(chooseMetric(metrics, 'm')?.id).toBe('m');
  expect(chooseMetric(metrics, 'gone')?.id).toBe('system.cpu.utilization');
  expect(chooseMetric(metrics.slice(0, 2), null)?.id).toBe('m');
  expect(chooseMetric([], null)).toBeNull();
});

it('prefers a metric that tells the nodes apart: that of a condition, or the first whose values differ', () => {
  const values = (cpu: number, memory: number, io: number) => ({ cpu, memory, 'starling.pressure.io.some': io });
  const nodes = [nodeOf(0, { values: values(0.5, 0.1, 0) }), nodeOf(1, { values: values(0.5, 0.3, 1) })];
  const telling = (...more: typeof nodes) => tellingMetric(viewOfSnapshot(snapshotOf([...nodes, ...more]), 0));
  expect(telling()).toBe('memory');
  const condition = { id: 'io-pressure', severity: 'warning', since: '', value: 1, threshold: 0.5, text: '' } as const;
  const waiting = { ...condition, metric: 'starling.pressure.disk' };
  expect(telling(nodeOf(2, { conditions: [waiting], values: values(0.5, 0.1, 1) }))).toBe('starling.pressure.io.some');
  expect(tellingMetric(viewOfSnapshot(snapshotOf(nodes.slice(0, 1)), 0))).toBeNull();
});
