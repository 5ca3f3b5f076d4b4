import { describe, expect, it } from 'vitest';
import { isEmptyFileSystem, legendOf, type PlotContent } from './chart-content.ts';
import { formatQuantity } from './format.ts';
import { type Chart, chartsOf } from './machine-charts.ts';
import { capacityOf, factsOf } from './machine-facts.ts';
import { diskId, metrics } from './sample-metrics.fixture.ts';
import { metricOf, nodeOf } from './sample-network.fixture.ts';
import { hasVital, vitalNames, vitalsOf } from './vitals.ts';

const drawn = () => chartsOf(metrics).filter(({ lines }) => lines.length > 0);
it('has a chart for each file system, and for every series of an own metric', () => {
  expect(drawn().map(({ title, isShare, lines }) => [title, isShare, lines.length])).toEqual([
    ['Jobs', false, 5],
    ['Jobs', false, 1],
    ['CPU', true, 1],
    ['Disk /', true, 1],
    ['Disk /srv', true, 1],
  ]);
});

it('puts more than three charts of own metrics after the charts of the machine', () => {
  const titlesWith = (...names: string[]) =>
    chartsOf(new Map([...metrics, ...names.map((name) => [name, metricOf(name)] as const)]))
      .filter(({ lines }) => lines.length > 0)
      .map(({ title }) => title);
  expect(titlesWith('queue')).toEqual(['Jobs', 'Jobs', 'Queue', 'CPU', 'Disk /', 'Disk /srv']);
  expect(titlesWith('queue', 'users')).toEqual(['CPU', 'Disk /', 'Disk /srv', 'Jobs', 'Jobs', 'Queue', 'Users']);
});

it('says what a machine is, and leaves out what it does not report', () => {
  const values = {
    'starling.system.info{}': 1,
    'system.cpu.logical.count': 1,
    'system.filesystem.usage{srv}': 2 ** 30,
  };
  const node = nodeOf(1, { values, labels: { zone: 'b' } });
  expect(factsOf(node, metrics)).toEqual(['Debian 12', 'kernel 6.1', '1 CPU', 'zone b']);
  expect(
    drawn()
      .slice(-3)
      .map((chart) => capacityOf(chart, node, metrics)),
  ).toEqual(['', '', '1.00 GiB free']);
});

it('takes the fullest disk as a vital value', () => {
  const known = { node: nodeOf(1), readAtMs: 0, readings: new Map([[diskId('/'), 0.3]]) };
  const all = new Map([[diskId('/srv'), 0.9]]);
  expect(vitalsOf(known, all)).toEqual({ cpu: null, memory: null, disk: 0.9, mountpoint: '/srv' });
  expect(vitalsOf(known)).toMatchObject({ disk: 0.3 });
});

it('draws the modes of the CPU without idle time, swap beside memory, and the limits of the kernel', () => {
  const entry = (name: string, attributes: Record<string, string> = {}) =>
    [`${name}${JSON.stringify(attributes)}`, metricOf(name, { attributes })] as const;
  const definitions = new Map([
    ...['user', 'idle', 'steal'].map((mode) => entry('system.cpu.time', { 'cpu.mode': mode })),
    entry('system.memory.utilization'),
    entry('system.paging.utilization'),
    entry('starling.kernel.limit.utilization', { limit: 'conntrack' }),
  ]);
  const charts = chartsOf(definitions).filter(({ lines }) => lines.length > 0);
  expect(charts.map(({ title, lines }) => [title, ...lines.map(({ label }) => label)])).toEqual([
    ['Memory', 'used', 'swap'],
    ['CPU by mode', 'user', 'steal'],
    ['Limits of the kernel', 'conntrack'],
  ]);
});

describe('the chart of a file system', () => {
  const contentWith = (values: number[], thresholds: number[] = []): PlotContent => ({
    chart: drawn().find(({ title }) => title === 'Disk /srv') as Chart,
    period: { fromMs: 0, toMs: 2 },
    timesMs: [0, 1],
    lines: [{ label: 'used', colour: '', isComparison: false, values }],
    bands: [],
    thresholds,
    ticks: [],
    forecasts: [],
    isAge: false,
  });

  it('is left out only if the file system was empty all the time and has no finding', () => {
    const contents = [contentWith([0, 0.001]), contentWith([0.4, 0]), contentWith([0, 0], [0]), contentWith([])];
    expect(contents.map(isEmptyFileSystem)).toEqual([true, false, false, false]);
  });

  it('names each limit once, and gives no two limits the same label', () => {
    const legend = legendOf(contentWith([0.001, 0.001], [1, 0.9, 0.9]), null);
    expect(legend.map(({ label, value }) => `${label} ${formatQuantity(value, '1', 'utilization')}`)).toEqual([
      'used 0.1 %',
      'threshold 90.0 %',
      'higher threshold 100 %',
    ]);
  });
});

it.each([
  ['machine', {}, ['cpu', 'memory', 'disk']],
  ['pod', { 'starling.replica': 'true' }, ['cpu', 'memory']],
  ['program', { 'starling.mode': 'library' }, []],
])('the row of a %s has only the columns that it can fill', (_, labels, columns) => {
  expect(vitalNames.filter((vital) => hasVital(nodeOf(1, { labels }), vital))).toEqual(columns);
});

it('the page of a replica has no empty chart of a machine', () => {
  expect(chartsOf(new Map([['jobs', metricOf('jobs')]]), true).map(({ title }) => title)).toEqual(['Jobs']);
});
