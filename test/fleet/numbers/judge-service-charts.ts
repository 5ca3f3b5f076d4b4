/**
 * Compares the quantiles and shares of a service story with its true requests. A step may show the requests of a slightly
 * earlier time, so each kind of requests has a lowest and a highest number in a step. A quantile must lie in a true bucket,
 * and a share between the true shares, for some of these numbers.
 */
import { includesTime, type SeriesResponse } from '@starling/contract';
import type { ServiceChart } from './service-charts.ts';
import { queuesBeyondSnapshot, type Requests, type ServiceStory, type Source } from './service-story.ts';
import type { Period } from './story.ts';
import { type Bounds, overlaps } from './truth.ts';

/** The seconds between two measurements of a node, and for a new program's first snapshot. */
const delays = { measurement: 18, joining: 10, recovery: 75 } as const;
/** The allowed errors of the number of steady requests in a step, of a rank, and of the four digits of a value. */
const tolerance = { count: 0.15, rank: 0.02, digits: 0.001 } as const;

/** The requests of one source with one status, and how many of them a step may show. */
interface Stream extends Bounds {
  readonly source: Source;
  readonly requests: Requests;
}

interface Counted extends Pick<Stream, 'source' | 'requests'> {
  readonly count: number;
}

export function judgeServiceCharts(story: ServiceStory, charts: readonly ServiceChart[]): string[] {
  return charts.flatMap((chart) => {
    const { answer } = chart;
    const all = story.sources.flatMap((source) => source.requests.map((requests) => ({ source, requests })));
    const byLine = Map.groupBy(all, (one) => lineOf(answer.by, one));
    const unknown = answer.lines.filter(({ name }) => !byLine.has(name)).map(({ name }) => `has the line "${name}"`);
    const faults = [...byLine].flatMap(([name, ofLine]) => judgeLine(story, chart, name, ofLine));
    return [...unknown, ...faults].map((fault) => `${answer.metric.title} by ${answer.by} ${fault}`);
  });
}

function lineOf(by: string, { source: { place }, requests }: Omit<Counted, 'count'>): string {
  if (by === 'status') return requests.status;
  return by === 'service' && 'service' in place ? place.service : '';
}

function judgeLine(
  story: ServiceStory,
  { answer, startSecond }: ServiceChart,
  name: string,
  ofLine: readonly Omit<Counted, 'count'>[],
): string[] {
  const values = answer.lines.find((line) => line.name === name)?.values ?? [];
  const seconds = (Date.parse(answer.to ?? '') - Date.parse(answer.from)) / 1_000;
  return Array.from({ length: Math.ceil(seconds / answer.stepSeconds) }).flatMap((_, index) => {
    const offset = index * answer.stepSeconds;
    const step = { from: startSecond + offset, to: startSecond + Math.min(seconds, offset + answer.stepSeconds) };
    const value = values[index] ?? null;
    const marks = answer.incomplete.filter((span) => includesTime(span, Date.parse(answer.from) + 1_000 * offset));
    const isRefused = fillsStore(story) && marks.some(({ reason }) => reason === 'limit');
    // A mark excuses a part only if a node was away or its store is full. A rollout is marked too, but must keep its true bucket.
    const mayLack = isRefused || (isDisturbed(story, step) && (marks.length > 0 || value === null));
    const streams = ofLine.map((one) => ({ ...one, ...countsIn(story, one, step), ...(mayLack && { low: 0 }) }));
    const fault = findFault(answer, streams, value);
    return fault === undefined ? [] : `in the line "${name}" from ${step.from} s to ${step.to} s ${fault}`;
  });
}

function fillsStore({ sources }: ServiceStory): boolean {
  return sources.some(({ queues }) => queues === queuesBeyondSnapshot);
}

/** A machine that stops for good takes its whole past with it. */
function isDisturbed({ disturbances }: ServiceStory, step: Period): boolean {
  return disturbances.some(({ from, to }) => to === Infinity || overlaps({ from, to: to + delays.recovery }, step));
}

function countsIn({ scrapeSeconds }: ServiceStory, { source, requests }: Omit<Counted, 'count'>, step: Period): Bounds {
  const pace = 'machine' in source.place ? delays.measurement : scrapeSeconds;
  const late = pace + 2 * delays.measurement;
  const secondsIn = (period: Period, { from, to }: Period): number =>
    Math.max(0, Math.min(to, period.to) - Math.max(from, period.from));
  // The first reading of a source counts nothing, and only an orderly stop has a last reading.
  const counted = {
    from: Math.max(requests.from, source.from + pace + delays.joining),
    to: source.end === 'stop' && 'service' in source.place ? source.to : source.to - pace,
  };
  // A measurement belongs to the step of its middle, so a step may also end up to half a measurement late.
  const sure = Math.min(
    ...[-delays.measurement / 2, late].map((delay) =>
      secondsIn(counted, { from: step.from - delay, to: step.to - delay }),
    ),
  );
  const possible = secondsIn(
    { from: requests.from, to: source.to },
    { from: step.from - late, to: step.to + delays.measurement },
  );
  // A store knows the start and the end of a series only to half a measurement.
  const edges = [requests.from, source.to].filter((edge) => step.from - late < edge && edge < step.to);
  const longest = Math.min(possible + (edges.length * delays.measurement) / 2, step.to - step.from);
  return {
    low: (1 - tolerance.count) * requests.perSecond * sure,
    high: (1 + tolerance.count) * requests.perSecond * longest,
  };
}

function findFault({ quantile }: SeriesResponse, streams: readonly Stream[], value: number | null): string | undefined {
  if (value === null) return streams.some(({ low }) => low > 0) ? 'has no value' : undefined;
  const allowed = extremesOf(streams).map((counts) =>
    quantile === undefined ? shareOf(counts) : bucketOf(quantile, counts),
  );
  if (allowed.length === 0) return `is ${value} without any request`;
  const low = Math.min(...allowed.map((bounds) => bounds.low));
  const high = Math.max(...allowed.map((bounds) => bounds.high));
  const isTrue = value >= low - tolerance.digits && value <= high + tolerance.digits;
  return isTrue ? undefined : `is ${value}, for a true ${low} to ${high}`;
}

/** Returns each combination of the lowest and highest numbers that has requests. The lowest number above zero is one. */
function extremesOf(streams: readonly Stream[]): Counted[][] {
  let combinations: Counted[][] = [[]];
  for (const stream of streams) {
    const { low, high } = stream;
    const counts = [...new Set([low, low || Math.min(1, high), high])];
    combinations = combinations.flatMap((others) => counts.map((count) => [...others, { ...stream, count }]));
  }
  return combinations.filter((counts) => sumOf(counts) > 0);
}

function sumOf(counts: readonly { readonly count: number }[]): number {
  return counts.reduce((sum, { count }) => sum + count, 0);
}

function shareOf(counts: readonly Counted[]): Bounds {
  const share = sumOf(counts.filter(({ requests }) => requests.status.startsWith('5'))) / sumOf(counts);
  return { low: share, high: share };
}

/** Returns the quantile if each request took the lower bound of its bucket, and if each request took the upper bound. */
function bucketOf(quantile: number, counts: readonly Counted[]): Bounds {
  const buckets = counts
    .filter(({ count }) => count > 0)
    .flatMap(({ source: { bounds }, requests: { durations }, count }) =>
      durations.map((duration) => {
        const low = bounds.findLast((bound) => bound < duration) ?? 0;
        // As in Prometheus, nothing lies beyond the highest bound.
        return { low, high: bounds.find((bound) => bound >= duration) ?? low, count: count / durations.length };
      }),
    );
  const at = (end: keyof Bounds, share: number): number => {
    const reaches = (value: number): boolean =>
      sumOf(buckets.filter((one) => one[end] <= value)) >= share * sumOf(buckets);
    return Math.min(...buckets.map((bucket) => bucket[end]).filter(reaches));
  };
  // A step has whole requests, so each kind may have one request more or less of any duration.
  const error = tolerance.rank + counts.filter(({ count }) => count > 0).length / sumOf(counts);
  return { low: at('low', quantile - error), high: at('high', Math.min(1 - 1e-9, quantile + error)) };
}
