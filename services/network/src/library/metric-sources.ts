/** Turns the arguments of `metric` and `metricsFrom` into sources of series. */
import {
  type FlatSeries,
  type MetricDefinition,
  metricError,
  type MetricType,
  reservedName,
  snapshotLimits,
  unitOfName,
} from '@starling/gossip';
import type { MetricOptions, MetricReader, MetricRegistry } from './api.ts';
import type { LabelMask } from './label-mask.ts';

export type SeriesDefinition = Omit<MetricDefinition, 'exponent'>;

export interface Series {
  readonly definition: SeriesDefinition;
  readonly family: FlatSeries['family'];
  readonly value: number | undefined;
}

/** One reader of the program. A source that fails or hangs affects only its own series. */
export interface MetricSource {
  /** The name of the metric, as a snapshot has it. */
  readonly name: string;
  /** True for a reader of `metric`, which each sample calls. A registry is read at the pace of a scrape. */
  readonly isLive: boolean;
  /** The series that exist before the first reading, without values. */
  readonly declared: readonly Series[];
  /** Returns no promise for a reader that answers at once, since a sample may call hundreds of readers. */
  readonly read: () => readonly Series[] | Promise<readonly Series[]>;
}

/** Returns the present sources. A source keeps its object for as long as the source exists. */
export type SourceList = () => readonly MetricSource[];

const reservedNameText = "its name is reserved for Starling's own metrics";
/** Each reading of these default metrics of prom-client resets them, and so takes their values from the program's own page. */
const resetByReading = /nodejs_eventloop_lag_(?:\w+_)?seconds$/;

/** Returns why a sample cannot have a series, or null. */
export function seriesError(definition: SeriesDefinition): string | null {
  if (reservedName.test(definition.name)) return reservedNameText;
  return metricError({ ...definition, exponent: 0 });
}

/** @throws TypeError or RangeError */
export function sourceOfReader(
  name: string,
  options: MetricOptions,
  read: MetricReader,
  mask: LabelMask,
): MetricSource {
  const { type, unit, attributes = {} }: Partial<MetricOptions> = options ?? {};
  if (typeof name !== 'string') throw new TypeError('its name must be a string');
  if (type !== 'gauge' && type !== 'counter') throw new TypeError("its type must be 'gauge' or 'counter'");
  if (unit !== undefined && typeof unit !== 'string') throw new TypeError("its unit must be a string, such as 's'");
  if (typeof attributes !== 'object' || attributes === null || Symbol.iterator in attributes)
    throw new TypeError("its attributes must be a plain object, such as { queue: 'mail' }");
  if (typeof read !== 'function') throw new TypeError('its reader must be a function that returns a number');
  const metricName = type === 'counter' ? counterName(name) : name;
  const error = seriesError(defineSeries(metricName, type, attributes, (_, value) => value, unit));
  if (error !== null) throw new RangeError(error);
  const definition = defineSeries(metricName, type, attributes, mask, unit);
  const family = { name: metricName, type, unit: definition.unit };
  const seriesOf = (value: unknown): Series[] => [
    { definition, family, value: Number.isNaN(value) ? undefined : checkedValue(value) },
  ];
  return {
    name: metricName,
    isLive: true,
    declared: seriesOf(undefined),
    read: () => {
      const answer = read();
      return typeof answer === 'number' ? seriesOf(answer) : Promise.resolve(answer).then(seriesOf);
    },
  };
}

/** What the method `get` of a metric of prom-client returns. */
interface RegistryFamily {
  readonly type: string;
  readonly values: readonly {
    readonly value: unknown;
    readonly labels?: Readonly<Record<string, unknown>>;
    /** Set for the parts of a histogram or a summary, such as `NAME_sum`. */
    readonly metricName?: string;
  }[];
}

interface RegistryMetric {
  readonly name: string;
  readonly type?: string;
  get(): RegistryFamily | Promise<RegistryFamily>;
}

/**
 * Makes each metric of the registry a source of its own. The registry's methods for all metrics fail as a whole if one
 * `collect` function fails.
 * @throws TypeError
 */
export function sourcesOfRegistry(registry: MetricRegistry, mask: LabelMask): SourceList {
  if (typeof registry?.getMetricsAsArray !== 'function')
    throw new TypeError('it must be a Registry of prom-client, such as its export "register"');
  if ('clusterMetrics' in registry || 'workerMetrics' in registry)
    throw new TypeError(
      "it aggregates the registries of workers, which only its own page can read. Pass a worker's registry to a member in that worker, or let a node scrape the page",
    );
  const sources = new WeakMap<RegistryMetric, MetricSource>();
  const openSource = (metric: RegistryMetric): MetricSource => {
    const name = metric.type === 'counter' ? counterName(metric.name) : metric.name;
    const definitions = new KeptDefinitions(mask);
    const read = async (): Promise<Series[]> =>
      seriesOfFamily(name, await metric.get(), defaultsOf(registry), definitions);
    return { name, isLive: false, declared: [], read };
  };
  let listError: unknown;
  const failedList: MetricSource = { name: '*', isLive: false, declared: [], read: () => Promise.reject(listError) };
  return () => {
    try {
      return (registry.getMetricsAsArray() as readonly RegistryMetric[])
        .filter(({ name }) => !resetByReading.test(name))
        .map((metric) => sources.getOrInsertComputed(metric, openSource));
    } catch (error) {
      listError = error;
      return [failedList];
    }
  };
}

/** Returns the labels of `setDefaultLabels`, for which prom-client has no getter. */
function defaultsOf(registry: MetricRegistry): object {
  return (registry as { readonly _defaultLabels?: object })._defaultLabels ?? {};
}

const familyTypes = ['counter', 'gauge', 'histogram', 'summary'] as const;

type GivenLabels = Readonly<Record<string, unknown>>;

/**
 * Keeps the definitions of one metric's series between its readings. A registry lists the series in the same order each time,
 * and `metricId` remembers the id of each definition, so a reading of known series only compares their labels.
 */
class KeptDefinitions {
  readonly #mask: LabelMask;
  readonly #kept: { readonly labels: GivenLabels; readonly definition: SeriesDefinition }[] = [];

  constructor(mask: LabelMask) {
    this.#mask = mask;
  }

  /** Call this method for each series of a reading, in order. `labels` must not change afterwards. */
  at(index: number, name: string, type: MetricType, labels: GivenLabels): SeriesDefinition {
    const kept = this.#kept[index];
    if (kept?.definition.name === name && kept.definition.type === type && areSameLabels(kept.labels, labels))
      return kept.definition;
    const definition = defineSeries(name, type, labels, this.#mask);
    this.#kept[index] = { labels, definition };
    return definition;
  }

  keepAtMost(count: number): void {
    this.#kept.splice(count);
  }
}

function areSameLabels(first: GivenLabels, second: GivenLabels): boolean {
  const keys = Object.keys(first);
  return keys.length === Object.keys(second).length && keys.every((key) => key in second && first[key] === second[key]);
}

/** @throws TypeError or RangeError */
function seriesOfFamily(
  name: string,
  given: RegistryFamily,
  defaultLabels: object,
  definitions: KeptDefinitions,
): Series[] {
  if (reservedName.test(name)) throw new RangeError(reservedNameText);
  const family = { name, type: familyTypes.find((type) => type === given.type) ?? 'gauge' };
  definitions.keepAtMost(given.values.length);
  // With one series more than the limit, the snapshot leaves the whole metric out, and names it.
  return given.values.slice(0, snapshotLimits.series + 1).map(({ value, labels, metricName = name }, index) => {
    const type = family.type === 'counter' || metricName !== name ? 'counter' : 'gauge';
    const seriesName = family.type === 'counter' ? name : metricName;
    const definition = definitions.at(index, seriesName, type, { ...defaultLabels, ...labels });
    return { definition, family, value: checkedValue(value) };
  });
}

/** A name with dots gets its `_total` when a node translates the name for Prometheus. */
function counterName(name: string): string {
  return /^[\w:]+$/.test(name) && !name.endsWith('_total') ? `${name}_total` : name;
}

function defineSeries(
  name: string,
  type: MetricType,
  labels: object,
  mask: LabelMask,
  unit = unitOfName(name),
): SeriesDefinition {
  const pairs = Object.entries(labels).filter(([, value]) => value !== undefined && value !== null);
  // Two values that differ only in halves of surrogate pairs would arrive as one series, which makes the descriptor unreadable.
  const attributes = Object.fromEntries(pairs.map(([key, value]) => [key, mask(key, String(value).toWellFormed())]));
  return { name, attributes, unit: unit.toWellFormed(), type };
}

/** @throws TypeError */
function checkedValue(value: unknown): number | undefined {
  if (value === undefined || value === null) return undefined;
  if (typeof value !== 'number')
    throw new TypeError(`the value must be a number, but it is of the type ${typeof value}`);
  return value;
}
