import { createHash } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import type { MetricInfo } from '@starling/contract';
import { type MetricDefinition, metricId, qualifiedMetricId } from '@starling/gossip';

interface RegisteredMetric {
  readonly id: string;
  readonly info: MetricInfo;
  readonly isQualified: boolean;
  /**
   * The object that stands for this metric in a node's metric list. The lists of all nodes share this object, to save
   * memory.
   */
  readonly entry: MetricList[number];
  /** How many metric lists contain this metric (a reference count). */
  uses: number;
}

/** The metrics that a node publishes, in the order of the values in its measurements. */
export type MetricList = readonly { readonly id: string; readonly exponent: number; readonly isCounter: boolean }[];

/** The definitions of all metrics, by id. Each is stored once, however many nodes report the metric. */
export class MetricRegistry {
  readonly #metrics = new Map<string, RegisteredMetric>();
  /** The distinct metric lists, by hash. Similar machines report the same metrics, so they share one list. */
  readonly #lists = new Map<string, { readonly list: MetricList; uses: number }>();

  /** Registers a node's list of metrics. Equal lists yield the same array, which saves memory. */
  addList(metrics: readonly MetricDefinition[], isSlow: boolean): MetricList {
    const list = metrics.map((metric) => this.#add(metric, isSlow));
    const key = keyOf(list);
    const shared = this.#lists.get(key) ?? { list, uses: 0 };
    shared.uses += 1;
    this.#lists.set(key, shared);
    return shared.list;
  }

  /** Releases a node's list of metrics. Call this method once for each call of `addList`. */
  removeList(list: MetricList): void {
    for (const { id } of list) this.#remove(id);
    const key = keyOf(list);
    const shared = this.#lists.get(key);
    if (shared !== undefined && --shared.uses === 0) this.#lists.delete(key);
  }

  /**
   * Registers a metric, and returns the id under which its values appear. If other nodes define the metric with another
   * unit or type, it gets a distinct id, so that one node cannot change how the values of all others are read.
   */
  #add(metric: MetricDefinition, isSlow: boolean): MetricList[number] {
    const { name, attributes, unit, type, exponent } = metric;
    const info: MetricInfo = { name, attributes: { ...attributes }, unit, type, slow: isSlow };
    const plainId = metricId(metric);
    let registered = this.#metrics.get(plainId);
    if (registered === undefined || !isDeepStrictEqual(registered.info, info)) {
      const id = registered === undefined ? plainId : qualifiedMetricId(metric, isSlow);
      const entry = { id, exponent, isCounter: type === 'counter' };
      registered = this.#metrics.get(id) ?? { id, info, isQualified: id !== plainId, entry, uses: 0 };
      this.#metrics.set(id, registered);
    }
    registered.uses += 1;
    return registered.entry.exponent === exponent ? registered.entry : { ...registered.entry, exponent };
  }

  #remove(id: string): void {
    const metric = this.#metrics.get(id);
    if (metric === undefined) return;
    metric.uses -= 1;
    if (metric.uses === 0) this.#metrics.delete(id);
  }

  isQualified(id: string): boolean {
    return this.#metrics.get(id)?.isQualified === true;
  }

  definition(id: string): MetricInfo | undefined {
    return this.#metrics.get(id)?.info;
  }

  /** Returns the metric definitions with these ids; by default all of them. */
  definitions(ids: Iterable<string> = this.#metrics.keys()): Record<string, MetricInfo> {
    return Object.fromEntries(
      [...ids].flatMap((id) => {
        const info = this.#metrics.get(id)?.info;
        return info === undefined ? [] : [[id, info] as const];
      }),
    );
  }
}

/** Returns a hash of a metric list for use as a map key, since the list itself may take 32 kB. */
function keyOf(list: MetricList): string {
  return createHash('sha256').update(JSON.stringify(list)).digest('base64');
}
