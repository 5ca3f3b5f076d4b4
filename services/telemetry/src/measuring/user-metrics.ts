/** Metrics that users add: from text files, and from exporters on this machine. */
import { join } from 'node:path';
import type { Machine } from '../machine/machine.js';
import { setImmediate } from 'node:timers/promises';
import { jobMetrics, openRunMetric } from './job-runs.js';
import { type MetricDefinition, metricId } from '@starling/gossip';
import { NewCounters } from './new-counters.js';
import type { PrometheusSeries } from './prometheus-text.js';
import { gauge, type Measurement, type Rank, rounding } from './reading.js';
import { ScrapeSelection } from './scrape-selection.js';
import { sourceId } from './source-states.js';
import { type Outcome, Poller, type SourceReport, type TimeLimits } from './source.js';
import { UntypedCounters } from './untyped-counters.js';
import { type MetricsText, metricsFileReader, readExporter } from './user-sources.js';

export interface UserMetricSources {
  /** Every *.prom in this directory is read; null for none. */
  readonly directory: string | null;
  /** URLs. */
  readonly exporters: readonly string[];
  /** Names of the metrics to take from the exporters. */
  readonly selected: readonly string[];
}

export interface UserMetrics {
  readonly measurements: readonly Measurement[];
  readonly reports: readonly SourceReport[];
}

/** The sampler gives it its value. */
export const droppedUserSeries = gauge('starling.user_series.dropped', '{series}', rounding.whole);

/** The deadline is the default of Prometheus. */
const sourceLimits: TimeLimits = { waitMs: 1_500, deadlineMs: 10_000 };
const maxFiles = 256;
/** Maximum number of series of all sources together. Rules see all of these series. */
const maxSeries = 20_000;
/** A file that hangs holds one of the four threads of Node.js. */
const maxWaitingFiles = 2;
/** Quoted names may have dots, like the names of the machine's metrics. */
export const reservedName = /^(?:starling|system|hw|container|process|nodejs)\./;

interface Source {
  readonly kind: 'directory' | 'file' | 'exporter';
  readonly name: string;
  readonly outcome: Outcome<MetricsText>;
  /** The exporters before this exporter. */
  readonly earlier?: readonly Pick<SourceReport, 'kind' | 'name'>[];
  /** The directory of a file. */
  readonly parent?: Pick<SourceReport, 'kind' | 'name'>;
}

/** By the id of the metric. */
type Series = ReadonlyMap<string, Measurement>;

/** The returned function reads all sources; `closing` cancels its requests. */
export function userMetricCollector(
  { directory, exporters, selected }: UserMetricSources,
  machine: Machine,
  limits: TimeLimits = sourceLimits,
): (closing: AbortSignal) => Promise<UserMetrics> {
  const selection = new ScrapeSelection(selected);
  const readers = [
    ...(directory === null ? [] : [directoryReader(directory, limits, machine)]),
    exporterReader([...new Set(exporters)], selection, limits, machine),
  ];
  const newCounters = new NewCounters();
  const untyped = new UntypedCounters();
  let previous: ReadonlyMap<string, Series> = new Map();
  return async (closing) => {
    if (directory === null && exporters.length === 0) return { measurements: [], reports: [] };
    const sources = (await Promise.all(readers.map((read) => read(closing)))).flat();
    const owners = new Map<string, string>();
    const current = new Map<string, Series>();
    const reports: SourceReport[] = [];
    for (const source of sources) {
      const { series, report } = addSource(source, previous.get(source.name) ?? new Map(), owners);
      current.set(source.name, series);
      reports.push(report);
      await setImmediate();
    }
    previous = current;
    const scrapes = reports.filter(({ kind }) => kind === 'exporter');
    const haveAllAnswered = scrapes.every(({ state }) => state === 'ok' || state === 'unmeasured');
    reports.push(...selection.reports(scrapes.length > 0 && haveAllAnswered));
    const read = [...current.values()].flatMap((series) => [...series.values()]);
    const measurements = [...newCounters.beginAtZero(read, reports), ...derivedCountersOf(read, untyped)];
    return { measurements: [...measurements, { metric: droppedUserSeries, value: 0 }], reports };
  };
}

function derivedCountersOf(measurements: readonly Measurement[], untyped: UntypedCounters): Measurement[] {
  return measurements.flatMap((measurement): Measurement | [] => {
    const { metric, value, isUntyped } = measurement;
    const counter = isUntyped === true && typeof value === 'number' ? untyped.counterOf(metric, value) : null;
    return counter === null ? [] : { ...measurement, metric: counter, rank: 'derived' };
  });
}

function directoryReader(
  directory: string,
  limits: TimeLimits,
  machine: Machine,
): (closing: AbortSignal) => Promise<readonly Source[]> {
  const listing = new Poller(() => machine.host.listAsync(directory), limits, machine);
  let pollers = new Map<string, Poller<MetricsText>>();
  return async (closing) => {
    const listed = await listing.poll(closing);
    const whole = { kind: 'directory', name: directory } as const;
    if (listed.state !== 'ok') {
      const outcome = { state: 'pending', reason: listed.reason } as const;
      return [
        { ...whole, outcome: listed },
        ...[...pollers.keys()].map((name) => ({ kind: 'file' as const, name, outcome })),
      ];
    }
    // Emacs puts a lock beside a file that is being edited, and macOS its attributes.
    const names = listed.value.filter((name) => name.endsWith('.prom') && !/^\.[#_]/.test(name)).sort();
    const pollerOf = (name: string) =>
      pollers.get(name) ?? new Poller(metricsFileReader(machine.host, join(directory, name)), limits, machine);
    pollers = new Map(names.slice(0, maxFiles).map((name) => [name, pollerOf(name)]));
    const sources: Source[] = [];
    for (const [name, poller] of pollers) {
      const waiting = [...pollers.values()].filter(({ isRunning }) => isRunning).length;
      const isBlocked = waiting >= maxWaitingFiles && !poller.isRunning;
      const blocked = { state: 'failed', reason: 'it was not read, because other files do not answer' } as const;
      sources.push({ kind: 'file', name, parent: whole, outcome: isBlocked ? blocked : await poller.poll(closing) });
    }
    const reason = `only the first ${maxFiles} of its ${names.length} files are read`;
    return names.length > maxFiles ? [...sources, { ...whole, outcome: { state: 'failed', reason } }] : sources;
  };
}

function exporterReader(
  urls: readonly string[],
  selected: ScrapeSelection,
  limits: TimeLimits,
  machine: Machine,
): (closing: AbortSignal) => Promise<readonly Source[]> {
  // The query may contain a secret.
  const places = urls.map((url) => new URL(url)).map(({ host, pathname }) => host + pathname);
  const exporters = urls.map((url, i) => ({
    name: places.filter((place) => place === places[i]).length > 1 ? `${places[i]} (${i + 1})` : `${places[i]}`,
    poller: new Poller((cancelled) => readExporter(url, (name) => selected.has(name), cancelled), limits, machine),
  }));
  return (closing) =>
    Promise.all(
      exporters.map(async ({ name, poller }, i) => ({
        kind: 'exporter',
        name,
        earlier: exporters.slice(0, i).map((one) => ({ kind: 'exporter', name: one.name })),
        outcome: await poller.poll(closing),
      })),
    );
}

/** `owners` has the name of the source for each series so far, and gains the series of this source. */
function addSource(
  { kind, name, outcome, parent, earlier = [] }: Source,
  previous: Series,
  owners: Map<string, string>,
): { readonly series: Series; readonly report: SourceReport } {
  const series = new Map<string, Measurement>();
  const sources = [{ kind, name }, ...(parent === undefined ? [] : [parent])].map(sourceId);
  // After a restart, a series gets its label back only when the exporter with which it collides answers.
  const ofLabelled = [...sources, ...earlier.map(sourceId)];
  let reason = outcome.reason ?? outcome.value?.error;
  for (const given of outcome.value?.series ?? []) {
    const one = kind === 'exporter' ? distinguish(given, name, previous, owners) : given;
    const id = idOf(one);
    const error = errorOfSeries(one, owners.get(id), name, owners.size);
    if (error !== null) {
      reason ??= `line ${one.line}: ${error}`;
      continue;
    }
    const metric = redefineMetric(one, previous.get(id)?.metric);
    series.set(id, {
      metric,
      value: Number.isFinite(one.value) ? one.value : null,
      rank: rankOf(one),
      isUntyped: one.isUntyped,
      sources: one === given ? sources : ofLabelled,
    });
    owners.set(id, name);
  }
  // While a source has an error, a missing series is unknown and not gone.
  for (const [id, measurement] of reason === undefined && outcome.state === 'ok' ? [] : previous) {
    if (owners.has(id) || owners.size >= maxSeries) continue;
    series.set(id, { ...measurement, value: null, reason });
    owners.set(id, name);
  }
  const report = { kind, name, durationMs: outcome.durationMs, modifiedAtMs: outcome.value?.modifiedAtMs };
  if (outcome.state === 'pending') return { series, report: { ...report, state: 'pending' } };
  if (reason !== undefined)
    return { series, report: { ...report, state: 'failed', reason, isTimeout: outcome.isTimeout } };
  // A program may create a metric only with its first event, so this is no failure.
  if (kind === 'exporter' && series.size === 0)
    return { series, report: { ...report, state: 'unmeasured', reason: 'it has none of the selected metrics' } };
  return { series, report: { ...report, state: 'ok' } };
}

/** An unchanged file gives the same objects in each round. */
const idsBySeries = new WeakMap<PrometheusSeries, string>();

function idOf(series: PrometheusSeries): string {
  const id = idsBySeries.get(series) ?? metricId({ name: series.name, attributes: series.labels });
  idsBySeries.set(series, id);
  return id;
}

/** Returns the previous definition if it still fits, because `metricId` caches the id of each object. */
function redefineMetric(series: PrometheusSeries, previous: MetricDefinition | undefined): MetricDefinition {
  const exponent = chooseExponent(series, previous?.exponent);
  return previous?.exponent === exponent && previous.type === series.type ? previous : defineMetric(series, exponent);
}

/**
 * Many programs have the same metrics, so a later exporter is told apart as in Prometheus. The later exporter keeps its
 * label, or it would take over a series that the earlier exporter omits.
 */
function distinguish(
  series: PrometheusSeries,
  exporter: string,
  previous: Series,
  owners: ReadonlyMap<string, string>,
): PrometheusSeries {
  const label = Object.hasOwn(series.labels, 'instance') ? 'exporter' : 'instance';
  const labelled = { ...series, labels: { ...series.labels, [label]: exporter } };
  return (owners.get(idOf(series)) ?? exporter) !== exporter || previous.has(idOf(labelled)) ? labelled : series;
}

/** The series of `starling job` do not count among the series of users. A run's series would change the descriptor twice. */
function rankOf({ name }: PrometheusSeries): Rank {
  if (name === openRunMetric) return 'local';
  return Object.values<string>(jobMetrics).includes(name) ? 'job' : 'user';
}

function errorOfSeries(
  { name }: PrometheusSeries,
  owner: string | undefined,
  source: string,
  count: number,
): string | null {
  if (reservedName.test(name)) return `the name ${name} is reserved for metrics of the machine`;
  if (owner !== undefined) return owner === source ? 'the series appears twice' : `the series is also in ${owner}`;
  return count < maxSeries ? null : `all files and exporters together may have ${maxSeries} series`;
}

/** By the last word of the name, before `_total` or `_sum`. */
const units: Readonly<Record<string, string>> = { seconds: 's', bytes: 'By', celsius: 'Cel', percent: '%' };

export function defineMetric({ name, labels, type }: PrometheusSeries, exponent: number): MetricDefinition {
  const word = /_([a-z]+)(?:_total|_sum)?$/.exec(name)?.[1] ?? '';
  return { name, attributes: labels, unit: Object.hasOwn(units, word) ? (units[word] as string) : '1', type, exponent };
}

/** The largest value that a sample can contain, before it is multiplied by its power of ten. */
const maxMultiple = 2 ** 52 - 1;

/**
 * The exponent of the last reading, unless that would round the value too much: a new one needs a new descriptor. The rate of
 * a counter is the difference of large values, so it needs more digits.
 */
export function chooseExponent({ value, type }: Pick<PrometheusSeries, 'value' | 'type'>, previous = 0): number {
  if (!Number.isFinite(value)) return previous;
  const tolerance = Math.abs(value) * (type === 'counter' ? 1e-9 : 1e-5);
  let exponent = previous;
  const error = () => Math.abs(Math.round(value / 10 ** exponent) * 10 ** exponent - value);
  while (exponent > -9 && error() > tolerance) exponent -= 1;
  while (exponent < 9 && Math.abs(value) / 10 ** exponent > maxMultiple) exponent += 1;
  return exponent;
}
