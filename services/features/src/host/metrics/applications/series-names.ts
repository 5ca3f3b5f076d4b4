/** Gives the series of an application the names and labels under which every member can read them. */
import { BoundedMap, metricError, metricId, type MetricDefinition } from '@starling/gossip';
import { quoteLabel, withoutAddresses } from '../../../platform/foreign-text.js';
import type { PrometheusSeries } from '../prometheus-text.js';
import { defineMetric, reservedName } from '../user-metrics.js';

/** The store of series has this much room for a name with its labels. */
const maxIdBytes = 400;
const maxLabels = 16;
const maxMaskedLabels = 4_000;

export class SeriesNames {
  readonly #service: string;
  /** The published text of each label that has a masked part, by the text that the application wrote. */
  readonly #aliases = new BoundedMap<string, string>(maxMaskedLabels);
  /** How many different labels have been masked to each text. */
  readonly #counts = new BoundedMap<string, number>(maxMaskedLabels);

  constructor(service: string) {
    this.#service = service;
  }

  /** Returns the series under which a sample is stored, or the reason why the sample is left out. */
  define(series: PrometheusSeries): MetricDefinition | string {
    const { name, labels } = series;
    // The default rules about jobs read metrics that begin with `starling_`.
    if (reservedName.test(name) || name.startsWith('starling_'))
      return 'the name is reserved for metrics of the machine';
    const names = [name, ...Object.keys(labels)].join(' ');
    if (withoutAddresses(names) !== names) return 'a name contains an IP address';
    if (metricError(defineMetric({ ...series, labels: {} }, 0)) !== null) return 'the name is invalid or too long';
    // The time for masking grows faster than the length of a label.
    if (Object.values(labels).some(({ length }) => length > maxIdBytes)) return `a series of ${name} has a long label`;
    // OpenTelemetry describes the measuring library in each series. Only the library's name keeps two series apart.
    const pairs = Object.entries(labels)
      .filter(([key]) => key === 'otel_scope_name' || !key.startsWith('otel_scope_'))
      // As in Prometheus, the application's own label gets a prefix, so that no application can pose as another service.
      .map(
        ([key, value]) =>
          [/^(?:service$|starling\.)/.test(key) ? `exported_${key}` : key, this.#publish(key, value)] as const,
      );
    const metric = defineMetric({ ...series, labels: { ...Object.fromEntries(pairs), service: this.#service } }, 0);
    if (pairs.length > maxLabels) return `a series of ${name} has more than ${maxLabels} labels`;
    const hasBadLabel = Object.entries(metric.attributes).some(
      ([key, value]) => metricError({ ...metric, attributes: { [key]: value } }) !== null,
    );
    return hasBadLabel || Buffer.byteLength(metricId(metric)) > maxIdBytes
      ? `a series of ${name} has invalid or long labels`
      : metric;
  }

  /** Labels that differ only in their masked parts get numbers, as in `ADDRESS (2)`, so that their series stay apart. */
  #publish(key: string, value: string): string {
    const masked = quoteLabel(key, value);
    if (masked === value) return value;
    let alias = this.#aliases.get(value);
    if (alias === undefined) {
      const count = (this.#counts.get(masked) ?? 0) + 1;
      this.#counts.set(masked, count);
      alias = count === 1 ? masked : `${masked} (${count})`;
    }
    this.#aliases.set(value, alias);
    return alias;
  }
}
