/** What a chart asks the machines, and how the address of the page "Metrics" states that question. */
import type { ListedSeriesMetric, MetricInfo } from '@starling/contract';
import { eachSeries, filterOf, groupBy } from '@starling/contract';
import type { Chart } from './machine-charts.ts';
import type { PageState } from './page-url.ts';

/** The fields of `/v1/series/values`, without the time. An empty field leaves the choice to the node. */
export interface SeriesQuestion {
  readonly metric: string;
  readonly by: string;
  readonly filter: string;
  readonly node: string;
  readonly statistic: 'mean' | 'max';
  readonly combine: 'sum' | 'mean' | '';
  /** A quantile of a histogram, such as `0.99`, or `usualQuantiles`. */
  readonly quantile: string;
  /** The labels of the events whose share is drawn, such as `status=5*`. */
  readonly share: string;
}

export type ChartAddress = Pick<
  PageState,
  'metric' | 'by' | 'filter' | 'on' | 'statistic' | 'combine' | 'quantile' | 'share'
>;

/** Each of these quantiles gets a line, so their chart has no other grouping. */
export const usualQuantiles = '0.5,0.9,0.99';
/** The quantile of a chart that has a line for each value of a label. */
export const tailQuantile = '0.99';

export const serviceCpu = 'starling.service.cpu.time';
export const serviceMemory = 'starling.service.memory.usage';
export const checkDuration = 'starling.check.duration';
export const checkUp = 'starling.check.up';

const labelsByPrefix = { 'starling.service.': 'service', 'starling.check.': 'check', 'starling.site.': 'site' };

export function isBuiltIn(metric: string): boolean {
  return /^(?:starling|system)\./.test(metric);
}

/** The metrics of services and sites get a line for each of these. Other metrics get a line for each machine. */
export function usualGroupingOf(metric: string): string {
  return Object.entries(labelsByPrefix).find(([prefix]) => metric.startsWith(prefix))?.[1] ?? 'machine';
}

/** The metric of an application opens with a line for each service. A gauge of a user opens with no line of several series. */
function firstGroupingOf({ name, labels, isMeaningUnknown, series, machines }: ListedSeriesMetric): string {
  if (isBuiltIn(name)) return usualGroupingOf(name);
  const hasServices = labels.some((label) => label.name === 'service');
  if (isMeaningUnknown === true && series > (hasServices ? 1 : machines)) return eachSeries;
  return hasServices ? 'service' : usualGroupingOf(name);
}

export function questionOf(metric: string, fields: Partial<SeriesQuestion> = {}): SeriesQuestion {
  return {
    metric,
    by: usualGroupingOf(metric),
    filter: '',
    node: '',
    statistic: 'mean',
    combine: '',
    quantile: '',
    share: '',
    ...fields,
  };
}

/** Returns the chart with which a metric opens. A histogram opens with its percentiles, but mixes no two services. */
export function firstQuestionOf(metric: ListedSeriesMetric, fields: Partial<SeriesQuestion> = {}): SeriesQuestion {
  if (metric.isHistogram !== true) return questionOf(metric.name, { by: firstGroupingOf(metric), ...fields });
  const hasSeveralServices = metric.labels.some(({ name, values }) => name === 'service' && values.length > 1);
  const lines = hasSeveralServices
    ? { by: 'service', quantile: tailQuantile }
    : { by: 'none', quantile: usualQuantiles };
  return questionOf(metric.name, { ...lines, ...fields });
}

/** Returns one question for each quantile of a chart, because a request has only one quantile. */
export function singleQuestionsOf(question: SeriesQuestion): SeriesQuestion[] {
  return question.quantile.split(',').map((quantile) => ({ ...question, quantile }));
}

/** Leaves out the fields that do not go together, which a node would reject. */
export function consistentQuestion(question: SeriesQuestion): SeriesQuestion {
  const { by, quantile, share } = question;
  if (quantile + share === '') return question;
  const drawn = quantile.includes(',') && (by !== 'none' || quantile !== usualQuantiles) ? tailQuantile : quantile;
  return { ...question, statistic: 'mean', combine: '', quantile: share === '' ? drawn : '' };
}

/** The address may have the id of a metric, such as `system.disk.io{disk.io.direction="read"}`. */
export function questionOfAddress(
  metricId: string,
  { by, filter, on, statistic, combine, quantile, share }: Partial<ChartAddress>,
  metrics: readonly ListedSeriesMetric[] = [],
): SeriesQuestion {
  const [, metric = '', labels = ''] = /^([^{(\s]*)(?:\{(.*)\})?/s.exec(metricId) ?? [];
  const listed = metrics.find(({ name }) => name === metric);
  const first = listed === undefined || by ? questionOf(metric) : firstQuestionOf(listed);
  return consistentQuestion({
    metric,
    by: by ?? first.by,
    filter: [labels, filter].filter(Boolean).join(','),
    node: on ?? '',
    statistic: statistic ?? 'mean',
    combine: combine ?? '',
    quantile: quantile ?? first.quantile,
    share: share ?? '',
  });
}

export function addressOfQuestion(question: SeriesQuestion): ChartAddress {
  const { metric, by, filter, node, statistic, combine, quantile, share } = question;
  return {
    metric,
    by: isBuiltIn(metric) && by === usualGroupingOf(metric) ? null : by,
    filter: filter || null,
    on: node || null,
    statistic: statistic === 'max' ? statistic : null,
    combine: combine || null,
    quantile: quantile || null,
    share: share || null,
  };
}

function conditionsOf(filter: string): { label: string; written: string; text: string }[] {
  return [...filter.matchAll(/([\w.:/-]+)\s*=\s*("(?:[^"\\]|\\.)*"|[^,]*)/g)].map(
    ([text, label = '', written = '']) => ({ label, written, text }),
  );
}

export function valuesInFilter(filter: string, label: string): string[] {
  return conditionsOf(filter)
    .filter((condition) => condition.label === label)
    .map(({ written }) => written.replace(/^"(.*)"$/s, '$1').replaceAll(/\\(["\\])/g, '$1'));
}

/** Returns the filter with one value for the label, or with all values of the label if `value` is null. */
export function withLabel(filter: string, label: string, value: string | null): string {
  const others = conditionsOf(filter).flatMap((condition) => (condition.label === label ? [] : condition.text));
  return [...others, ...(value === null ? [] : [filterOf(label, [value])])].join(',');
}

/** A label called `machine`, `labels` or `none` needs a prefix, because these words mean other groupings. */
export function groupingOfLabel(label: string): string {
  return ['machine', 'labels', 'none'].includes(label) ? `label:${label}` : label;
}

/** Returns the chart of a metric that a search has found. If the search has matched values of a label, only these are drawn. */
export function questionOfMatch(metric: ListedSeriesMetric, search: string): SeriesQuestion {
  const { name, labels } = metric;
  const words = search.toLowerCase().split(/\s+/).filter(Boolean);
  const isMatched = (value: string): boolean =>
    words.some((word) => value.toLowerCase().includes(word) && !name.toLowerCase().includes(word));
  const label = labels.find(({ values }) => values.length > 0 && values.length <= 8 && values.every(isMatched));
  return firstQuestionOf(metric, { filter: label === undefined ? '' : filterOf(label.name, label.values) });
}

/** Returns one question for each metric in a chart of a machine. Each series of the answer is a line of its own. */
export function questionsOfChart(
  { lines }: Chart,
  definitions: ReadonlyMap<string, MetricInfo>,
  node: string,
): SeriesQuestion[] {
  const drawn = lines.flatMap(({ metric }) => definitions.get(metric) ?? []);
  return [...groupBy(drawn, ({ name }) => name)].map(([metric, members]) => {
    const labels = Object.keys(members[0].attributes).slice(0, 4);
    const valuesOf = (label: string): string[] => members.map(({ attributes }) => attributes[label] ?? '');
    const filter = labels.map((label) => filterOf(label, valuesOf(label))).join(',');
    return questionOf(metric, { by: 'labels', filter, node });
  });
}
