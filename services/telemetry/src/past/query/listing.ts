/** Lists metrics with their labels, for the search: on one machine, and for the answers of many machines. */
import { bucketLabel, bucketSuffix, groupBy, type ListedSeriesMetric, replicaNumberLabel } from '@starling/contract';
import { limits, unitOfHistogram } from '@starling/gossip';
import { describeMetric, titleOfMetric } from './metric-traits.ts';
import {
  encodeListAnswer,
  type ListAnswer,
  type ListedLabel,
  type ListedMetric,
  type ListQuestion,
  questionLimits,
} from './payloads.ts';
import type { SeriesMetric } from '../series.ts';

type NamedSeries = Pick<SeriesMetric, 'name' | 'unit' | 'attributes'>;

/** If an answer is too large, it first lists fewer values of each label. */
const valueCounts = [questionLimits.labelValues, 30, 10, 3, 0] as const;

const byName = (a: { readonly name: string }, b: { readonly name: string }): number => (a.name < b.name ? -1 : 1);

function mergeLabels(labels: readonly ListedLabel[]): ListedLabel[] {
  return [...groupBy(labels, ({ name }) => name)]
    .map(([name, parts]) => ({
      name,
      values: [...new Set(parts.flatMap(({ values }) => values))].sort(),
      hasMore: parts.some(({ hasMore }) => hasMore),
    }))
    .sort(byName)
    .slice(0, questionLimits.conditions);
}

function withFewValues({ name, values, hasMore }: ListedLabel, count: number): ListedLabel & { values: string[] } {
  return { name, values: values.slice(0, count), hasMore: hasMore || values.length > count };
}

/** Returns the payload that lists the series in which each word of the search occurs. */
export function encodeListing(all: readonly NamedSeries[], { search, maxBytes }: ListQuestion): Uint8Array {
  const words = [...new Set(search.toLowerCase().split(/\s+/))];
  const isFound = ({ name, attributes }: NamedSeries): boolean => {
    const text = [name, titleOfMetric(name), ...Object.entries(attributes).flat()].join(' ').toLowerCase();
    return words.every((word) => text.includes(word));
  };
  const labelsOf = ({ attributes }: NamedSeries): ListedLabel[] =>
    Object.entries(attributes).map(([name, value]) => ({ name, values: [value], hasMore: false }));
  const found = [...groupBy(all.filter(isFound), ({ name }) => name)]
    .map(([name, series]): ListedMetric => {
      return { name, unit: series[0].unit, series: series.length, labels: mergeLabels(series.flatMap(labelsOf)) };
    })
    .sort(byName);
  const encode = (metrics: number, values: number): Uint8Array =>
    encodeListAnswer({
      metrics: found
        .slice(0, metrics)
        .map((metric) => ({ ...metric, labels: metric.labels.map((label) => withFewValues(label, values)) })),
      hasMore: found.length > metrics,
    });
  const room = Math.min(maxBytes, limits.maxAnswerBytes);
  let count = Math.min(found.length, questionLimits.listedMetrics);
  for (const values of valueCounts) {
    const payload = encode(count, values);
    if (payload.length <= room) return payload;
  }
  for (;;) {
    count = Math.floor(0.75 * count);
    const payload = encode(count, 0);
    if (payload.length <= room || count === 0) return payload;
  }
}

/** Returns the name of the histogram whose buckets are listed, or undefined for any other metric. */
function histogramOf({ name, labels }: ListedMetric): string | undefined {
  const hasBuckets = name.endsWith(bucketSuffix) && labels.some((label) => label.name === bucketLabel);
  return hasBuckets ? name.slice(0, -bucketSuffix.length) : undefined;
}

/** The buckets, the count and the sum of a histogram may lie on different machines, so only the asker can join them. */
export function mergeListings(answers: readonly ListAnswer[]): { metrics: ListedSeriesMetric[]; hasMore: boolean } {
  const all = answers.flatMap(({ metrics }, machine) => metrics.map((metric) => ({ ...metric, machine })));
  const histograms = new Set(all.flatMap((metric) => histogramOf(metric) ?? []));
  const groups = groupBy(all, ({ name }) => {
    const family = name.replace(/_(?:bucket|count|sum)$/, '');
    return histograms.has(family) ? family : name;
  });
  const metrics = [...groups].map(([name, parts]) => {
    const isHistogram = histograms.has(name);
    const hidden = isHistogram ? [bucketLabel, replicaNumberLabel] : [];
    const labels = parts.flatMap((part) => part.labels).filter((label) => !hidden.includes(label.name));
    return {
      ...(isHistogram
        ? { ...describeMetric(name, unitOfHistogram(name), 'mean'), isHistogram }
        : describeMetric(name, parts[0].unit)),
      labels: mergeLabels(labels).map((label) => withFewValues(label, questionLimits.labelValues)),
      machines: new Set(parts.map(({ machine }) => machine)).size,
      series: parts.reduce((sum, { series }) => sum + series, 0),
    };
  });
  return {
    metrics: metrics.sort(byName).slice(0, questionLimits.listedMetrics),
    hasMore: metrics.length > questionLimits.listedMetrics || answers.some(({ hasMore }) => hasMore),
  };
}
