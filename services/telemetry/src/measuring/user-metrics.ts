/** Metrics that users add: from text files, and from exporters on this machine. */
import { bucketLabel, formatCount, maxTimeMs } from '@starling/contract';
import { join } from 'node:path';
import type { Files } from '../machine/files.ts';
import { setImmediate } from 'node:timers/promises';
import { jobMetrics, openRunMetric } from './job-metrics.ts';
import {
  chooseExponent,
  fitsSample,
  type MetricDefinition,
  metricIdOf,
  metricsOfSeries,
  unitOfName,
  reservedName,
} from '@starling/gossip';
import type { LabelMask } from '@starling/network';
import { maskLabels } from './masked-labels.ts';
import { NewCounters } from './new-counters.ts';
import type { PrometheusSeries } from './prometheus-text.ts';
import { counter, gauge, type Measurement, type OriginalSeries, type Rank, rounding } from './reading.ts';
import { ScrapeSelection } from './scrape-selection.ts';
import { singleBucketsOf } from './single-buckets.ts';
import { sourceId } from './source-states.ts';
import { type Outcome, Poller, type SourceReport, type TimeLimits } from './source.ts';
import { UntypedCounters } from './untyped-counters.ts';
import { type MetricsText, metricsFileReader, readExporter } from './user-sources.ts';
import { describeOmitted, type SeriesBudget, WholeMetrics } from './whole-metrics.ts';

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

/** The series for which the snapshot has no room. machine-snapshot.ts gives this metric its value. */
export const droppedUserSeries = gauge('starling.user_series.dropped', '{series}', rounding.whole);

/** The deadline is the default of Prometheus. */
const sourceLimits: TimeLimits = { waitMs: 1_500, deadlineMs: 10_000 };
const maxFiles = 256;
/** What all files and exporters may have together. Rules and the node's own `/metrics` have all of these series. */
const wholeBudget: SeriesBudget = { series: 20_000, seriesCharacters: 8_000_000 };
const budgetText = `all files and exporters together may have ${formatCount(wholeBudget.series)} series and ${wholeBudget.seriesCharacters / 1e6} MB of names`;
/** As in Prometheus, a sample is the present value of its series for this long after its timestamp. */
const lookbackMs = 5 * 60_000;
/** `starling job` names its files so. */
const jobFilePrefix = 'starling-job-';
const jobMetricPrefix = 'starling_job_';
/** A file that hangs holds one of the four threads of Node.js. */
const maxWaitingFiles = 2;
/** Each file that loses metrics is parsed in vain, and is a failure of its own. So many of these files spend the budget. */
const maxCutFiles = 2;
/** A large source lets the event loop run after this many series. */
const seriesPerTurn = 2_000;

interface Source {
  readonly kind: 'directory' | 'file' | 'exporter';
  readonly name: string;
  readonly outcome: Outcome<MetricsText>;
  /** True for an exporter if the settings name several exporters. */
  readonly isOneOfSeveral?: boolean;
  /** The directory of a file. */
  readonly parent?: Pick<SourceReport, 'kind' | 'name'>;
}

/** By the id of the metric. */
type Series = ReadonlyMap<string, Measurement>;

/** What one round has left of the budget. A source is read only as far as the rest allows, which bounds the memory. */
class Budget {
  rest: SeriesBudget = wholeBudget;
  #cutFiles = 0;

  get isSpent(): boolean {
    return this.rest.series <= 0 || this.rest.seriesCharacters <= 0 || this.#cutFiles >= maxCutFiles;
  }

  take({ size, omitted }: MetricsText): void {
    if (omitted.length > 0) this.#cutFiles += 1;
    const { series, seriesCharacters } = this.rest;
    this.rest = { series: series - size.series, seriesCharacters: seriesCharacters - size.seriesCharacters };
  }
}

type SourceReader = (budget: Budget, closing: AbortSignal) => Promise<readonly Source[]>;

/** The state of one round of reading. */
interface Round {
  readonly wallMs: number;
  readonly mask: LabelMask;
  /** The name of the source of each series so far. */
  readonly owners: Map<string, string>;
  /** The number of series that were read, and of the series that failed sources keep from earlier rounds. */
  readonly counts: { read: number; kept: number };
}

/**
 * The returned function reads the files of jobs, then the other files, and then the exporters. `closing` cancels its
 * requests.
 */
export function userMetricCollector(
  { directory, exporters, selected }: UserMetricSources,
  machine: Files,
  mask: LabelMask,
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
    const budget = new Budget();
    const sources: Source[] = [];
    for (const read of readers) sources.push(...(await read(budget, closing)));
    const { wallMs } = machine.clock.now();
    const round: Round = { wallMs, mask, owners: new Map(), counts: { read: 0, kept: 0 } };
    const current = new Map<string, Series>();
    const reports: SourceReport[] = [];
    for (const source of sources) {
      const { series, report } = await addSource(source, previous.get(source.name) ?? new Map(), round);
      current.set(source.name, series);
      reports.push(report);
      await setImmediate();
    }
    previous = current;
    const scrapes = reports.filter(({ kind }) => kind === 'exporter');
    const nowMs = machine.clock.now().monotonicMs;
    const wholeAtMs = new Map(reports.map((report) => [sourceId(report), wasReadWhole(report) ? nowMs : null]));
    reports.push(...selection.reports(scrapes.length > 0 && scrapes.every(wasReadWhole)));
    const read = [...current.values()].flatMap((series) => [...series.values()]);
    // Quantiles get the room in the gossip that the other series leave.
    read.sort((a, b) => Number(isQuantile(a)) - Number(isQuantile(b)));
    const measurements = [...newCounters.beginAtZero(read, wholeAtMs, nowMs), ...derivedCountersOf(read, untyped)];
    return { measurements: [...measurements, { metric: droppedUserSeries, value: 0 }], reports };
  };
}

function wasReadWhole({ state }: SourceReport): boolean {
  return state === 'ok' || state === 'unmeasured';
}

function isQuantile({ original }: Measurement): boolean {
  return original?.family.type === 'summary' && original.type === 'gauge';
}

function derivedCountersOf(measurements: readonly Measurement[], untyped: UntypedCounters): Measurement[] {
  return measurements.flatMap((measurement): Measurement | [] => {
    const { metric, value, isUntyped, sources, formerAttributes } = measurement;
    const derived =
      isUntyped === true && typeof value === 'number' && Number.isFinite(value)
        ? untyped.counterOf(metric, value)
        : null;
    return derived === null ? [] : { metric: derived, value, sources, formerAttributes, rank: 'derived' };
  });
}

function directoryReader(directory: string, limits: TimeLimits, machine: Files): SourceReader {
  const listing = new Poller(() => machine.host.listAsync(directory), limits, machine);
  let pollers = new Map<string, Poller<MetricsText>>();
  let rest = wholeBudget;
  const openPoller = (name: string): Poller<MetricsText> => {
    const read = metricsFileReader(machine.host, join(directory, name));
    return new Poller((cancelled) => read(rest, cancelled), limits, machine);
  };
  return async (budget, closing) => {
    const listed = await listing.poll(closing);
    const whole = { kind: 'directory', name: directory } as const;
    if (listed.state !== 'ok') {
      const outcome = { state: 'pending', reason: listed.reason } as const;
      return [
        { ...whole, outcome: listed },
        ...[...pollers.keys()].map((name) => ({ kind: 'file' as const, name, outcome })),
      ];
    }
    const names = metricsFilesOf(listed.value);
    pollers = new Map(names.slice(0, maxFiles).map((name) => [name, pollers.get(name) ?? openPoller(name)]));
    const sources: Source[] = [];
    for (const [name, poller] of pollers) {
      if (budget.isSpent) {
        // A poller holds the series of its last attempt. A running poller stays, so that its thread is still counted.
        if (!poller.isRunning) pollers.delete(name);
        continue;
      }
      const waiting = [...pollers.values()].filter(({ isRunning }) => isRunning).length;
      const isBlocked = waiting >= maxWaitingFiles && !poller.isRunning;
      const blocked = { state: 'failed', reason: 'it was not read, because other files do not answer' } as const;
      rest = budget.rest;
      const outcome: Outcome<MetricsText> = isBlocked ? blocked : await poller.poll(closing);
      if (outcome.value !== undefined) budget.take(outcome.value);
      sources.push({ kind: 'file', name, parent: whole, outcome });
    }
    // The unread files are one failure, since a condition for each file would displace the conditions of jobs.
    const [firstUnread, ...otherUnread] = names.slice(sources.length);
    if (firstUnread === undefined) return sources;
    const unread = otherUnread.length === 0 ? `${firstUnread} is` : `${firstUnread} and ${otherUnread.length} more are`;
    const cause = budget.isSpent ? budgetText : `a node reads ${maxFiles} files`;
    return [...sources, { ...whole, outcome: { state: 'failed', reason: `${unread} not read: ${cause}` } }];
  };
}

/** Returns the files to read, with the files of jobs first. */
function metricsFilesOf(names: readonly string[]): string[] {
  const isOfJob = (name: string): number => Number(name.startsWith(jobFilePrefix));
  // Emacs puts a lock beside a file that is being edited, and macOS its attributes.
  const files = names.filter((name) => name.endsWith('.prom') && !/^\.[#_]/.test(name));
  return files.sort().sort((a, b) => isOfJob(b) - isOfJob(a));
}

/** The exporters are read at the same time, each within the rest of the budget. `addSource` limits their total. */
function exporterReader(
  urls: readonly string[],
  selected: ScrapeSelection,
  limits: TimeLimits,
  machine: Files,
): SourceReader {
  let rest = wholeBudget;
  // The query may contain a secret.
  const places = urls.map((url) => new URL(url)).map(({ host, pathname }) => host + pathname);
  const exporters = urls.map((url, i) => ({
    name: places.filter((place) => place === places[i]).length > 1 ? `${places[i]} (${i + 1})` : `${places[i]}`,
    poller: new Poller(
      (cancelled) => readExporter(url, (name) => selected.has(name), rest, cancelled),
      limits,
      machine,
    ),
  }));
  return (budget, closing) => {
    rest = budget.rest;
    return Promise.all(
      exporters.map(async ({ name, poller }) => ({
        kind: 'exporter',
        name,
        isOneOfSeveral: urls.length > 1,
        outcome: await poller.poll(closing),
      })),
    );
  };
}

async function addSource(
  source: Source,
  previous: Series,
  round: Round,
): Promise<{ readonly series: Series; readonly report: SourceReport }> {
  const { name, outcome } = source;
  const { owners, counts } = round;
  const text = outcome.value && withinRest(outcome.value, wholeBudget.series - counts.read);
  const { series, error } =
    text === undefined ? { series: new Map() } : await readSeries(source, text, previous, round);
  const omitted = describeOmitted(text?.omitted ?? []);
  const reason = outcome.reason ?? (omitted === undefined ? (text?.error ?? error) : `${omitted}: ${budgetText}`);
  // While a source has an error, a missing series is unknown and not gone.
  for (const [id, measurement] of reason === undefined && outcome.state === 'ok' ? [] : previous) {
    if (owners.has(id) || series.has(id) || counts.kept >= wholeBudget.series) continue;
    series.set(id, { ...measurement, value: null, reason, original: undefined });
    owners.set(id, name);
    counts.kept += 1;
  }
  return { series, report: reportOf(source, reason, series.size) };
}

/** Leaves out the metrics of a text for which the earlier sources have left no room. */
function withinRest(text: MetricsText, series: number): MetricsText {
  if (text.series.length <= series) return text;
  const metrics = new WholeMetrics({ ...wholeBudget, series });
  for (const one of text.series) metrics.add(one);
  return { ...text, series: metrics.series, omitted: [...text.omitted, ...metrics.omitted] };
}

/** Returns the series of a text, and the error of the first line that gives no value. */
async function readSeries(
  source: Source,
  text: MetricsText,
  previous: Series,
  { wallMs, mask, owners, counts }: Round,
): Promise<{ readonly series: Map<string, Measurement>; readonly error?: string | undefined }> {
  const { kind, name, parent } = source;
  const series = new Map<string, Measurement>();
  const sources = [{ kind, name }, ...(parent === undefined ? [] : [parent])].map(sourceId);
  const cut = new Set([...text.cut, ...familiesWithoutDate(text)]);
  let firstError: string | undefined;
  for (const [index, given] of newestSamplesOf(text).entries()) {
    if (index % seriesPerTurn === seriesPerTurn - 1) await setImmediate();
    const { one, formerAttributes } = labelSeries(given, source, mask);
    const id = idOf(one);
    const original = withTimestampMs(one, text.timestampUnitMs);
    const error = errorOfSeries(original, owners.get(id), name);
    if (error !== null) {
      firstError ??= `line ${one.line}: ${error}`;
      continue;
    }
    const metric = redefineMetric(one, previous.get(id)?.metric);
    // The answer of an exporter is its present state, even if the exporter has measured earlier.
    const outdated = kind === 'file' ? describeOutdated(original, wallMs) : undefined;
    if (outdated !== undefined) firstError ??= `line ${one.line}: ${outdated}`;
    series.set(id, {
      metric,
      value: Number.isNaN(one.value) || outdated !== undefined ? null : one.value,
      reason: outdated,
      rank: rankOf(one),
      exceedsSample: exceedsSample(one, metric, previous.get(id)),
      isUntyped: one.isUntyped,
      sources,
      formerAttributes,
      ...(cut.has(one.family.name) ? { isCut: true } : { original }),
    });
    owners.set(id, name);
    counts.read += 1;
  }
  await addSingleBuckets(series, previous, sources);
  return { series, error: firstError };
}

/** Adds the single buckets of a source's histograms, from which the charts and the rules compute quantiles. */
async function addSingleBuckets(
  series: Map<string, Measurement>,
  previous: Series,
  sources: readonly string[],
): Promise<void> {
  const lines = [...series.values()].flatMap(({ original, value }) =>
    original?.family.type === 'histogram' && value !== null ? original : [],
  );
  for (const { name, labels, totals } of singleBucketsOf(metricsOfSeries(lines, unitOfName)))
    for (const [bucket, value] of totals) {
      if (series.size % seriesPerTurn === 0) await setImmediate();
      const attributes = { ...labels, [bucketLabel]: bucket };
      const id = metricIdOf(name, attributes);
      const metric = previous.get(id)?.metric ?? counter(name, '1', rounding.whole, attributes);
      series.set(id, { metric, value, sources, rank: 'derived' });
    }
}

function reportOf({ kind, name, outcome }: Source, reason: string | undefined, seriesCount: number): SourceReport {
  const report = { kind, name, durationMs: outcome.durationMs, modifiedAtMs: outcome.value?.modifiedAtMs };
  if (outcome.state === 'pending') return { ...report, state: 'pending' };
  if (reason !== undefined) return { ...report, state: 'failed', reason, isTimeout: outcome.isTimeout };
  // A program may create a metric only with its first event, so this is no failure.
  if (kind === 'exporter' && seriesCount === 0)
    return { ...report, state: 'unmeasured', reason: 'it has none of the selected metrics' };
  return { ...report, state: 'ok' };
}

/** A series may have several samples with timestamps. As in Prometheus, the first sample of a millisecond counts. */
function newestSamplesOf({ series: samples, timestampUnitMs }: MetricsText): readonly PrometheusSeries[] {
  const timeOf = (sample: PrometheusSeries): number => withTimestampMs(sample, timestampUnitMs).timestampMs ?? 0;
  const newest = new Map<string, PrometheusSeries>();
  for (const sample of samples.filter(({ timestamp }) => timestamp !== undefined)) {
    const other = newest.get(idOf(sample));
    if (other === undefined || timeOf(sample) > timeOf(other)) newest.set(idOf(sample), sample);
  }
  return samples.filter((sample) => sample.timestamp === undefined || newest.get(idOf(sample)) === sample);
}

function withTimestampMs(series: PrometheusSeries, unitMs = 1): OriginalSeries {
  return series.timestamp === undefined ? series : { ...series, timestampMs: Math.round(series.timestamp * unitMs) };
}

/** Returns why a sample is not the present value of its series, or undefined if it is. */
function describeOutdated({ timestampMs }: OriginalSeries, wallMs: number): string | undefined {
  if (timestampMs === undefined || Math.abs(wallMs - timestampMs) <= lookbackMs) return undefined;
  const time = new Date(timestampMs).toISOString();
  return `the timestamp after the value means ${time}, which is more than ${lookbackMs / 60_000} minutes from now; remove it`;
}

/** An unchanged file gives the same objects in each round. */
const idsBySeries = new WeakMap<PrometheusSeries, string>();

function idOf(series: PrometheusSeries): string {
  const id = idsBySeries.get(series) ?? metricIdOf(series.name, series.labels);
  idsBySeries.set(series, id);
  return id;
}

/** Returns the previous definition if it still fits, because `metricId` caches the id of each object. */
function redefineMetric(series: PrometheusSeries, previous: MetricDefinition | undefined): MetricDefinition {
  const exponent = chooseExponent(series.value, previous?.exponent);
  return previous?.exponent === exponent && previous.type === series.type ? previous : defineMetric(series, exponent);
}

type LabelledSeries = { readonly one: PrometheusSeries } & Pick<Measurement, 'formerAttributes'>;

/** Gives a series the labels under which every member can read it. */
function labelSeries(given: PrometheusSeries, source: Source, mask: LabelMask): LabelledSeries {
  // The policy and the commands in messages name a job, so the series of `starling job` keep that name.
  const labels = given.name.startsWith(jobMetricPrefix) ? given.labels : maskLabels(given.labels, mask);
  if (labels === given.labels) return labelByExporter(given, source);
  // A series that 0.10.0 has stored continues under the masked labels, so that the store no longer serves the written
  // labels. That release gave the exporter's name only to a series that an earlier source had too.
  const { one, formerAttributes: masked = [] } = labelByExporter({ ...given, labels }, source);
  const { one: written, formerAttributes: otherWritten = [] } = labelByExporter(given, source);
  return { one, formerAttributes: [...masked, written.labels, ...otherWritten] };
}

/**
 * Many programs have the same metrics, so with several exporters each series names its exporter, as in Prometheus. Only the
 * settings decide that, or one exporter would take over the series of another exporter that is down.
 */
function labelByExporter(series: PrometheusSeries, { kind, name, isOneOfSeveral }: Source): LabelledSeries {
  if (kind !== 'exporter') return { one: series };
  const { labels } = series;
  const withExporter = { ...labels, [Object.hasOwn(labels, 'instance') ? 'exporter' : 'instance']: name };
  if (isOneOfSeveral === true) return { one: { ...series, labels: withExporter }, formerAttributes: [labels] };
  return { one: series, formerAttributes: [withExporter] };
}

/** A part of a histogram's buckets would mislead, and all of them would fill the sample. The store gets single buckets. */
function isLocalDetail({ detail }: PrometheusSeries): boolean {
  return detail === 'bucket' || detail === 'creation';
}

function exceedsSample(
  series: PrometheusSeries,
  { exponent }: MetricDefinition,
  previous: Measurement | undefined,
): boolean {
  // A quantile is NaN whenever its program is idle. The series keeps its place, since each change costs a new descriptor.
  if (Number.isNaN(series.value) && previous !== undefined) return previous.exceedsSample === true;
  return !fitsSample(series.value, exponent);
}

/** The series of `starling job` do not count among the series of users. A run's series would change the descriptor twice. */
function rankOf(series: PrometheusSeries): Rank {
  const { name } = series;
  if (name === openRunMetric || isLocalDetail(series)) return 'local';
  return Object.values<string>(jobMetrics).includes(name) ? 'job' : 'user';
}

function errorOfSeries(series: OriginalSeries, owner: string | undefined, source: string): string | null {
  const { name } = series;
  if (reservedName.test(name)) return `the name ${name} is reserved for metrics of the machine`;
  if (owner !== undefined) return owner === source ? 'the series appears twice' : `the series is also in ${owner}`;
  return lacksDate(series) ? 'the timestamp after the value is no date' : null;
}

function lacksDate({ timestampMs = 0 }: OriginalSeries): boolean {
  return Math.abs(timestampMs) > maxTimeMs;
}

/** Only the end of a text gives the unit of its timestamps, so the parser cannot find these invalid lines. */
function familiesWithoutDate({ series, timestampUnitMs }: MetricsText): string[] {
  return series.filter((one) => lacksDate(withTimestampMs(one, timestampUnitMs))).map(({ family }) => family.name);
}

export function defineMetric(
  { name, labels, type }: Pick<PrometheusSeries, 'name' | 'labels' | 'type'>,
  exponent: number,
): MetricDefinition {
  return { name, attributes: labels, unit: unitOfName(name), type, exponent };
}
