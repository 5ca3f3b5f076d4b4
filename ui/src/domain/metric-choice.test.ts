import { expect, it } from 'vitest';
import { chooseMetric, metricsOf, shownMetric } from './metric-choice.ts';
import { offeredMetrics } from './metric-menu.ts';
import { viewOfSnapshot } from './network-view.ts';
import { metricOf, nodeOf, snapshotOf } from './sample-network.fixture.ts';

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

it('has the same default in whatever order the metrics arrive', () => {
  const metrics = [shown('b'), shown('a'), shown('c')];
  expect([metrics, metrics.toReversed()].map((one) => chooseMetric(one, null)?.id)).toEqual(['a', 'a']);
});

it('offers a few useful metrics with the chosen one, and finds the others by their words', () => {
  const names = [
    'starling.system.info',
    'system.memory.utilization',
    'shop.memory',
    'system.cpu.utilization',
    'orders',
  ];
  const offered = (search: string): string[] =>
    offeredMetrics(
      names.map((name) => shown(name)),
      'orders',
      search,
    ).map(({ id }) => id);
  expect(offered('')).toEqual(['system.cpu.utilization', 'system.memory.utilization', 'orders']);
  expect(offered('MEMORY')).toEqual(['system.memory.utilization', 'shop.memory']);
  expect(offered('info')).toEqual([]);
});
