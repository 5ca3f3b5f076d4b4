/** Turns the arguments of `metric` and `metricsFrom` into sources of series. */
import {
  limits,
  type MetricDefinition,
  metricError,
  type MetricType,
  reservedName,
  unitOfName,
} from '@starling/gossip';
import type { MetricOptions, MetricReader, MetricRegistry } from './api.ts';

export type SeriesDefinition = Omit<MetricDefinition, 'exponent'>;

export interface Series {
  readonly definition: SeriesDefinition;
  readonly value: number | undefined;
}

/** One reader of the program. A source that fails or hangs affects only its own series. */
export interface MetricSource {
  /** The name of the metric, for errors. */
  readonly name: string;
  /** The series that exist before the first reading. */
  readonly declared: readonly SeriesDefinition[];
  readonly read: () => Promise<readonly Series[]>;
}

/** Returns the present sources. A source keeps its object for as long as the source exists. */
export type SourceList = () => readonly MetricSource[];

/** Returns why a series can never be published, or null. */
export function seriesError(definition: SeriesDefinition): string | null {
  if (reservedName.test(definition.name)) return "its name is reserved for Starling's own metrics";
  return metricError({ ...definition, exponent: 0 });
}

/** @throws TypeError or RangeError */
export function sourceOfReader(name: string, options: MetricOptions, read: MetricReader): MetricSource {
  const { type, unit, attributes = {} }: Partial<MetricOptions> = options ?? {};
  if (typeof name !== 'string') throw new TypeError('its name must be a string');
  if (type !== 'gauge' && type !== 'counter') throw new TypeError("its type must be 'gauge' or 'counter'");
  if (unit !== undefined && typeof unit !== 'string') throw new TypeError("its unit must be a string, such as 's'");
  if (typeof attributes !== 'object' || attributes === null || Symbol.iterator in attributes)
    throw new TypeError("its attributes must be a plain object, such as { queue: 'mail' }");
  if (typeof read !== 'function') throw new TypeError('its reader must be a function that returns a number');
  const definition = defineSeries(type === 'counter' ? counterName(name) : name, type, attributes, unit);
  const error = seriesError(definition);
  if (error !== null) throw new RangeError(error);
  return { name, declared: [definition], read: async () => [{ definition, value: checkedValue(await read()) }] };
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
  get(): RegistryFamily | Promise<RegistryFamily>;
}

/**
 * Makes each metric of the registry a source of its own. The registry's methods for all metrics fail as a whole if one
 * `collect` function fails.
 * @throws TypeError
 */
export function sourcesOfRegistry(registry: MetricRegistry): SourceList {
  if (typeof registry?.getMetricsAsArray !== 'function')
    throw new TypeError('it must be a Registry of prom-client, such as its export "register"');
  const sources = new WeakMap<RegistryMetric, MetricSource>();
  const sourceOf = (metric: RegistryMetric): MetricSource => {
    const read = async (): Promise<Series[]> => seriesOfFamily(metric.name, await metric.get(), defaultsOf(registry));
    const source = sources.get(metric) ?? { name: metric.name, declared: [], read };
    sources.set(metric, source);
    return source;
  };
  let listError: unknown;
  const failedList: MetricSource = { name: '*', declared: [], read: () => Promise.reject(listError) };
  return () => {
    try {
      return (registry.getMetricsAsArray() as readonly RegistryMetric[]).map(sourceOf);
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

/** Leaves out the buckets of a histogram. A part of the buckets would mislead, and all of them would fill the gossip. */
function seriesOfFamily(name: string, { type, values }: RegistryFamily, defaultLabels: object): Series[] {
  // One series more than the limit is enough to report the excess.
  const wanted = values.filter(({ metricName }) => metricName !== `${name}_bucket`).slice(0, limits.maxMetrics + 1);
  return wanted.map(({ value, labels, metricName = name }) => {
    const seriesType = type === 'counter' || metricName !== name ? 'counter' : 'gauge';
    const seriesName = type === 'counter' ? counterName(name) : metricName;
    return {
      definition: defineSeries(seriesName, seriesType, { ...defaultLabels, ...labels }),
      value: checkedValue(value),
    };
  });
}

/** A name with dots gets its `_total` when a node translates the name for Prometheus. */
function counterName(name: string): string {
  return /^[\w:]+$/.test(name) && !name.endsWith('_total') ? `${name}_total` : name;
}

function defineSeries(name: string, type: MetricType, labels: object, unit = unitOfName(name)): SeriesDefinition {
  const pairs = Object.entries(labels).filter(([, value]) => value !== undefined && value !== null);
  // Two values that differ only in halves of surrogate pairs would arrive as one series, which makes the descriptor unreadable.
  const attributes = Object.fromEntries(pairs.map(([key, value]) => [key, String(value).toWellFormed()]));
  return { name, attributes, unit: unit.toWellFormed(), type };
}

/** @throws TypeError */
function checkedValue(value: unknown): number | undefined {
  if (value === undefined || value === null || Number.isNaN(value)) return undefined;
  if (typeof value !== 'number')
    throw new TypeError(`the value must be a number, but it is of the type ${typeof value}`);
  return value;
}
