import type { MetricInfo } from '@starling/contract';
import type { Finding } from '@starling/monitor/api';
import { describe, expect, it } from 'vitest';
import { findingOf } from '../../../test/support/findings.ts';
import { isEmptyFileSystem, legendOf, type PlotContent } from './chart-content.ts';
import { formatQuantity } from './format.ts';
import { type Chart, chartsOf, explains } from './machine-charts.ts';
import { capacityOf, factsOf } from './machine-facts.ts';
import { idOf, metricOf, nodeOf } from './sample-network.fixture.ts';
import { hasVital, vitalNames, vitalsOf } from './vitals.ts';

const diskId = (path: string) => `system.filesystem.utilization{system.filesystem.mountpoint="${path}"}`;
const at = (path: string) => ({ attributes: { 'system.filesystem.mountpoint': path } });
const metrics = new Map<string, MetricInfo>([
  ['system.cpu.utilization', metricOf('system.cpu.utilization')],
  [diskId('/'), metricOf('system.filesystem.utilization', at('/'))],
  [diskId('/srv'), metricOf('system.filesystem.utilization', at('/srv'))],
  ['system.filesystem.usage{srv}', metricOf('system.filesystem.usage', { unit: 'By', ...at('/srv') })],
  ['starling.raid.degraded', metricOf('starling.raid.degraded', { unit: '' })],
  [
    'starling.system.info{}',
    metricOf('starling.system.info', { attributes: { 'os.name': 'Debian 12', kernel: '6.1' } }),
  ],
  ...[1, 2, 3, 4, 5, 6].map(
    (i) => [`jobs{${i}}`, metricOf('jobs', { type: 'counter', attributes: { queue: `q${i}` } })] as const,
  ),
]);
const drawn = (findings: Finding[] = []) => chartsOf(metrics, findings).filter(({ lines }) => lines.length > 0);
const about = (cause: string, metric: string) => findingOf(idOf(1), cause, { evidence: { metric } });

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
    chartsOf(new Map([...metrics, ...names.map((name) => [name, metricOf(name)] as const)]), [])
      .filter(({ lines }) => lines.length > 0)
      .map(({ title }) => title);
  expect(titlesWith('queue')).toEqual(['Jobs', 'Jobs', 'Queue', 'CPU', 'Disk /', 'Disk /srv']);
  expect(titlesWith('queue', 'users')).toEqual(['CPU', 'Disk /', 'Disk /srv', 'Jobs', 'Jobs', 'Queue', 'Users']);
});

it('puts the charts that explain findings first, also for a metric that has none otherwise', () => {
  const findings = [about('raid-degraded', 'starling.raid.degraded'), about('filesystem-full', diskId('/srv'))];
  expect(
    drawn(findings)
      .slice(0, 3)
      .map(({ title }) => title),
  ).toEqual(['Raid degraded', 'Disk /srv', 'Jobs']);
});

it('explains a forecast with the chart of the resource that runs out, and draws no chart of the time left', () => {
  const timeLeft = 'starling.time_left{resource="space on /srv"}';
  const withForecast = new Map([...metrics, [timeLeft, metricOf('starling.time_left')]]);
  const titles = chartsOf(withForecast, [about('running-out', timeLeft)]).map(({ title }) => title);
  expect([titles[0], titles.length]).toEqual(['Disk /srv', chartsOf(metrics, []).length]);
});

it('finds the chart of a problem that has ended by its id', () => {
  expect(
    drawn()
      .filter((chart) => explains(chart, { id: 'filesystem-full:/', cause: 'filesystem-full', evidence: {} }))
      .map(({ title }) => title),
  ).toEqual(['Disk /']);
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
  const charts = chartsOf(definitions, []).filter(({ lines }) => lines.length > 0);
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
  expect(chartsOf(new Map([['jobs', metricOf('jobs')]]), [], true).map(({ title }) => title)).toEqual(['Jobs']);
});
