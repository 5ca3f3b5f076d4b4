import type { ListedSeriesMetric, SeriesResponse } from '@starling/contract';
import { expect, it } from 'vitest';
import { formatPeriod } from './format.ts';
import { chartsOf } from './machine-charts.ts';
import { metricOf } from './sample-network.fixture.ts';
import {
  changeOf,
  croppedSeries,
  datedSeries,
  describeEmptyPeriod,
  describeLastStep,
  linkPeriodOf,
  perMinute,
  plotOfSeries,
  seriesOfChart,
  stackedValues,
} from './series-plot.ts';
import {
  addressOfQuestion,
  questionOf,
  questionOfAddress,
  questionsOfChart,
  serviceMemory,
  valuesInFilter,
  withLabel,
} from './series-question.ts';

const fromMs = Date.UTC(2027, 0, 1);
const period = { fromMs, toMs: fromMs + 180_000 };
const response: SeriesResponse = {
  asOf: { node: 'a', time: new Date(period.toMs).toISOString() } as SeriesResponse['asOf'],
  metric: { name: serviceMemory, title: 'Memory', unit: 'By', combine: 'sum' },
  by: 'service',
  statistic: 'mean',
  from: new Date(fromMs).toISOString(),
  stepSeconds: 60,
  lines: [
    { name: 'shop/db', series: 1, values: [5, null, 5] },
    { name: 'blog/app', series: 1, values: [1, 2, null] },
  ],
  rest: null,
  machines: { answered: 1, unanswered: [], notAsked: 0 },
  incomplete: [],
};
const plotOf = (changed: Partial<SeriesResponse>, threshold: number | null = null): ReturnType<typeof plotOfSeries> =>
  plotOfSeries(datedSeries({ ...response, ...changed }, period, period.toMs), '', { threshold, bands: [], ticks: [] });

it('an empty chart says how long a first value takes, unless the chart shows the past', () => {
  expect(describeEmptyPeriod('pod', true)).toMatch(/The first value of a new metric takes up to two minutes\.$/);
  expect(describeEmptyPeriod('pod', false)).toBe('No pod has values for this period.');
});

it('an unknown value is a gap in its layer of a stack, and never zero', () => {
  expect(stackedValues(plotOf({}).lines)).toEqual([
    [5, null, 5],
    [6, 2, null],
  ]);
});

it('only the parts of a sum are stacked, and not while the chart has a threshold', () => {
  const averaged = { metric: { ...response.metric, combine: 'mean' } } as const;
  const plots = [plotOf({}), plotOf({ by: 'machine' }), plotOf(averaged), plotOf({}, 4)];
  expect(plots.map(({ isStacked }) => isStacked)).toEqual([true, false, false, false]);
});

it('a time that lacks a machine is shaded, and no change is computed across it', () => {
  const lackingUntil = (minutes: number) => ({
    incomplete: [
      { name: 'web-2', reason: 'removed', from: response.from, to: new Date(fromMs + minutes * 60_000).toISOString() },
    ],
  });
  expect(plotOf(lackingUntil(2)).bands).toMatchObject([{ fromMs, toMs: fromMs + 120_000, label: 'Incomplete' }]);
  expect(changeOf([113, 113, 231], { ...response, ...lackingUntil(2) })).toBeNull();
  // A machine that is lacking at both ends does not distort the change of the other machines.
  expect([plotOf(lackingUntil(3)).bands, changeOf([1, 2, 4], { ...response, ...lackingUntil(3) })]).toEqual([[], 3]);
});

it('a value with quotes and commas stays one value of a filter', () => {
  const filter = withLabel('service=shop/*,queue=old', 'queue', 'a,b="c"');
  expect([valuesInFilter(filter, 'service'), valuesInFilter(filter, 'queue')]).toEqual([['shop/*'], ['a,b="c"']]);
});

it('the chart of a machine asks once for each metric, and finds each of its lines in the answer', () => {
  const definitions = new Map(
    ['read', 'write'].map((way) => [
      way,
      { name: 'system.disk.io', attributes: { way }, unit: 'By', type: 'counter', slow: false } as const,
    ]),
  );
  const chart = chartsOf(definitions).find(({ title }) => title === 'Disk I/O')!;
  expect(questionsOfChart(chart, definitions, 'db-1')).toMatchObject([
    { filter: 'way="read",way="write"', node: 'db-1' },
  ]);
  const answer = {
    ...response,
    metric: { ...response.metric, name: 'system.disk.io' },
    lines: [{ name: 'way=write', series: 1, values: [7] }],
  };
  expect(seriesOfChart(chart, definitions, [datedSeries(answer, period, period.toMs)])).toEqual([
    ['write', { fromMs, stepMs: 60_000, values: [7] }],
  ]);
});

it("a program's chart finds its line, although the storing node has added the service, but a replica takes no line", () => {
  const definitions = new Map([['jobs', metricOf('jobs', { attributes: { queue: 'mail' } })]]);
  const chart = chartsOf(definitions).find(({ title }) => title === 'Jobs')!;
  const lines = [{ name: 'queue=mail, service=shop', series: 1, values: [7] }];
  const answer = datedSeries({ ...response, metric: { ...response.metric, name: 'jobs' }, lines }, period, period.toMs);
  const shop = { name: 'shop', labels: { 'starling.mode': 'library' } };
  expect(seriesOfChart(chart, definitions, [answer], shop)).toEqual([
    ['jobs', { fromMs, stepMs: 60_000, values: [7] }],
  ]);
  const replica = { name: 'shop-1', labels: { ...shop.labels, service: 'shop' } };
  expect(seriesOfChart(chart, definitions, [answer], replica)).toEqual([]);
});

it('a chart that would be mostly empty begins at its first value', () => {
  const startOf = (values: (number | null)[]): number =>
    croppedSeries(datedSeries({ ...response, lines: [{ name: '', series: 1, values }] }, period, period.toMs)).period
      .fromMs - fromMs;
  expect([startOf([null, null, 1]), startOf([1, null, 1]), startOf([null, null, null])]).toEqual([120_000, 0, 0]);
});

it('requests by the minute keep their gaps', () => {
  expect(perMinute(plotOf({})).lines[0]?.values).toEqual([300, null, 300]);
});

it('the metric of an application opens by service, unless its address chooses the machines', () => {
  const listed = [{ name: 'queue_length', labels: [{ name: 'service' }] }] as ListedSeriesMetric[];
  const addresses = [{}, addressOfQuestion(questionOf('queue_length', { by: 'machine' }))];
  expect(addresses.map((address) => questionOfAddress('queue_length', address, listed).by)).toEqual([
    'service',
    'machine',
  ]);
});

it('a gauge of a user opens with a line for each series if a service or a machine has several', () => {
  const groupingOf = (label: string, series: number, machines: number): string => {
    const listed = { name: 'queue', labels: [{ name: label }], isMeaningUnknown: true, series, machines };
    return questionOfAddress('queue', {}, [listed as ListedSeriesMetric]).by;
  };
  expect([groupingOf('service', 1, 1), groupingOf('service', 3, 3)]).toEqual(['service', 'machine,labels']);
  expect([groupingOf('queue', 3, 3), groupingOf('queue', 4, 3)]).toEqual(['machine', 'machine,labels']);
});

it('the newest values name their period, and a link ends within the last minute of that period', () => {
  const toMs = fromMs + 250 * 60_000;
  const cut = { ...response, stepSeconds: 7_200, to: new Date(toMs).toISOString() };
  const dated = datedSeries(cut, { fromMs: fromMs + 1_000, toMs: toMs - 1_000 }, period.toMs);
  expect(describeLastStep(dated, toMs)).toBe(`Mean ${formatPeriod(fromMs + 240 * 60_000, toMs, toMs)}`);
  expect(linkPeriodOf(dated)).toEqual({ fromMs: fromMs + 30_000, toMs: toMs - 30_000 });
});

it('a period of a week has a date at both ends', () => {
  expect(formatPeriod(fromMs - 7 * 86_400_000, fromMs, fromMs)).toMatch(/^2026-12-\d\d \S+ to 202\d-\d\d-\d\d \S+$/);
});
