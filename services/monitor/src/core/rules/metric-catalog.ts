/** Answers the questions that hundreds of rules ask about one measurement, and computes each answer once. */
import { groupBy } from '@starling/contract';
import type { MetricDefinition } from '@starling/gossip';
import { attributeOf } from './selection.ts';

export class MetricCatalog {
  static readonly #known = new WeakMap<readonly MetricDefinition[], MetricCatalog>();
  readonly byName: ReadonlyMap<string, readonly MetricDefinition[]>;
  readonly #values = new Map<string, ReadonlySet<string>>();
  readonly #metrics: readonly MetricDefinition[];
  #applications: ReadonlySet<string> | undefined;

  private constructor(metrics: readonly MetricDefinition[]) {
    this.#metrics = metrics;
    this.byName = groupBy(metrics, ({ name }) => name);
  }

  /** Returns the same catalog for the same array. */
  static of(metrics: readonly MetricDefinition[]): MetricCatalog {
    const catalog = MetricCatalog.#known.get(metrics) ?? new MetricCatalog(metrics);
    MetricCatalog.#known.set(metrics, catalog);
    return catalog;
  }

  /** The services that have metrics of their own. */
  get applications(): ReadonlySet<string> {
    return (this.#applications ??= new Set(
      this.#metrics.flatMap(({ name, attributes }) =>
        name.startsWith('starling.') ? [] : (attributes['service'] ?? []),
      ),
    ));
  }

  /** Returns the values of an attribute in the series of a metric, in lower case. An unknown attribute has none. */
  valuesOf(name: string, key: string): ReadonlySet<string> {
    const id = JSON.stringify([name, key]);
    const values =
      this.#values.get(id) ??
      new Set(this.byName.get(name)?.flatMap(({ attributes }) => attributeOf(attributes, key)?.toLowerCase() ?? []));
    this.#values.set(id, values);
    return values;
  }
}
