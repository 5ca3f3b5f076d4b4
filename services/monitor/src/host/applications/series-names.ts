/** Gives the series of an application the names and labels under which every member can read them. */
import { metricError, metricId, type MetricDefinition, reservedName } from '@starling/gossip';
import { withTag } from '@starling/runtime';
import { quoteLabel, withoutAddresses } from '@starling/runtime/masking';
import { defineMetric, type PrometheusSeries } from '@starling/telemetry/machine';
import { type MaskedLabels, programLabel, type SeriesReading, writtenLabels } from '@starling/telemetry/records';

/** The store of series has this much room for a name with its labels. */
const maxIdBytes = 400;
const maxLabels = 16;

/** The default rules about jobs read metrics that begin with `starling_`, so these names belong to the machine too. */
export function isMachineName(name: string): boolean {
  return reservedName.test(name) || name.startsWith('starling_');
}

/** Returns false for a name that no application may store, and that no text may quote. */
export function isStorableName(name: string): boolean {
  const isValid = metricError({ name, attributes: {}, unit: '', type: 'gauge', exponent: 0 }) === null;
  return isValid && !reservedName.test(name) && withoutAddresses(name) === name;
}

/** Returns a reading without a value for a metric that is left out. A chart then says that it lacks this machine's part. */
export function cutMarkOf(name: string, source: string): SeriesReading {
  const metric = { name, attributes: { 'starling.cut': source }, unit: '1', type: 'gauge' } as const;
  return { metric, value: undefined, source, isCut: true };
}

/** Returns why the labels of a series cannot be stored, or undefined. One of the labels names the service. */
function errorOfLabels(metric: MetricDefinition): string | undefined {
  const pairs = Object.entries(metric.attributes);
  if (pairs.length > maxLabels + 1) return `a series of ${metric.name} has more than ${maxLabels} labels`;
  const hasBadLabel = pairs.some(([key, value]) => metricError({ ...metric, attributes: { [key]: value } }) !== null);
  return hasBadLabel || Buffer.byteLength(metricId(metric)) > maxIdBytes
    ? `a series of ${metric.name} has invalid or long labels`
    : undefined;
}

/**
 * Returns the series under which a value of a program is stored, or the reason why the value is left out. The library checks
 * names and labels too, but a dishonest program signs whatever it likes.
 */
export function defineProgramSeries(given: MetricDefinition, service: string): MetricDefinition | string {
  if (!isStorableName(given.name)) return 'a name is invalid, or reserved for metrics of the machine';
  // A program's own labels must not pose as the labels of Starling.
  const own = Object.entries(given.attributes).map(
    ([key, value]) => [key.replace(/^(?=starling\.)/, 'exported_'), value] as const,
  );
  const metric = { ...given, attributes: { ...Object.fromEntries(own), [programLabel]: service } };
  return errorOfLabels(metric) ?? metric;
}

export class SeriesNames {
  readonly #service: string;
  readonly #secret: Uint8Array;

  constructor(service: string, secret: Uint8Array) {
    this.#service = service;
    this.#secret = secret;
  }

  /** Returns the series under which a sample is stored, or the reason why the sample is left out. */
  define(series: Pick<PrometheusSeries, 'name' | 'labels' | 'type'>): MetricDefinition | string {
    const { name, labels } = series;
    if (isMachineName(name)) return 'the name is reserved for metrics of the machine';
    const names = [name, ...Object.keys(labels)].join(' ');
    if (withoutAddresses(names) !== names) return 'a name contains an IP address';
    if (metricError(defineMetric({ ...series, labels: {} }, 0)) !== null) return 'the name is invalid or too long';
    // The time for masking grows faster than the length of a label.
    if (Object.values(labels).some(({ length }) => length > maxIdBytes)) return `a series of ${name} has a long label`;
    // OpenTelemetry describes the measuring library in each series. Only the library's name keeps two series apart.
    const pairs = Object.entries(labels)
      .filter(([key]) => key === 'otel_scope_name' || !key.startsWith('otel_scope_'))
      // As in Prometheus, the application's own label gets a prefix, so that no application can pose as another service.
      .map(([key, value]) => [/^(?:service$|starling\.)/.test(key) ? `exported_${key}` : key, value] as const);
    const metric = defineMetric({ ...series, labels: this.#mask(pairs) }, 0);
    return errorOfLabels(metric) ?? metric;
  }

  #mask(pairs: readonly (readonly [string, string])[]): MaskedLabels {
    const labelsOf = (textOf: (key: string, value: string) => string): MaskedLabels => ({
      ...Object.fromEntries(pairs.map(([key, value]) => [key, textOf(key, value)])),
      service: this.#service,
    });
    const published = labelsOf((key, value) => {
      const masked = quoteLabel(key, value);
      return masked === value ? value : withTag(masked, value, this.#secret);
    });
    if (pairs.every(([key, value]) => published[key] === value)) return published;
    return { ...published, [writtenLabels]: labelsOf((_, value) => withoutAddresses(value)) };
  }
}
