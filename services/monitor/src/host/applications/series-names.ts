/** Gives the series of an application the names and labels under which every member can read them. */
import { metricError, metricId, type MetricDefinition, reservedName } from '@starling/gossip';
import { type MaskedLabels, writtenLabels } from '../../core/rules/masked-labels.ts';
import { withTag } from '@starling/runtime';
import { quoteLabel, withoutAddresses } from '@starling/runtime/masking';
import { defineMetric, type PrometheusSeries } from '@starling/telemetry/machine';

/** The store of series has this much room for a name with its labels. */
const maxIdBytes = 400;
const maxLabels = 16;

/** The default rules about jobs read metrics that begin with `starling_`, so these names belong to the machine too. */
export function isMachineName(name: string): boolean {
  return reservedName.test(name) || name.startsWith('starling_');
}

export class SeriesNames {
  readonly #service: string;
  readonly #secret: Uint8Array;

  constructor(service: string, secret: Uint8Array) {
    this.#service = service;
    this.#secret = secret;
  }

  /** Returns the series under which a sample is stored, or the reason why the sample is left out. */
  define(series: PrometheusSeries): MetricDefinition | string {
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
    if (pairs.length > maxLabels) return `a series of ${name} has more than ${maxLabels} labels`;
    const hasBadLabel = Object.entries(metric.attributes).some(
      ([key, value]) => metricError({ ...metric, attributes: { [key]: value } }) !== null,
    );
    return hasBadLabel || Buffer.byteLength(metricId(metric)) > maxIdBytes
      ? `a series of ${name} has invalid or long labels`
      : metric;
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
