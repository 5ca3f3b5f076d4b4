/**
 * Decodes descriptors, the records in which a node states its name, labels and list of metrics. Similar machines have
 * identical metric lists, so each list is decoded once and shared.
 */
import { createHash } from 'node:crypto';
import { decodeDescriptor, type Descriptor, limits, Reader } from '@starling/gossip';
import type { MetricList, MetricRegistry } from './metric-registry.ts';

export interface MetricLists {
  readonly metrics: MetricList;
  readonly slowMetrics: MetricList;
}

export interface ReadDescriptor extends Pick<Descriptor, 'name' | 'version' | 'labels'> {
  readonly lists: MetricLists;
}

/**
 * The wire encoding of two empty metric lists. If a node's lists are already cached, these bytes are decoded in their
 * place, to save work.
 */
const noMetrics = Uint8Array.of(0, 0);

export class DescriptorReader {
  readonly #registry: MetricRegistry;
  /** The decoded metric lists, by the hash of their bytes. Nodes with identical lists use the same object. */
  readonly #shared = new Map<string, MetricLists>();
  readonly #uses = new Map<MetricLists, { readonly key: string; count: number }>();

  constructor(registry: MetricRegistry) {
    this.#registry = registry;
  }

  /**
   * Decodes a node's name, labels and metric lists, or returns null for an invalid payload. The metrics stay registered
   * until `release` is called.
   */
  read(payload: Uint8Array): ReadDescriptor | null {
    if (payload.length > limits.maxDescriptorBytes) return null;
    const offset = offsetOfMetrics(payload);
    const key = createHash('sha256').update(payload.subarray(offset)).digest('base64');
    const shared = this.#shared.get(key);
    const decoded = decodeDescriptor(
      shared === undefined ? payload : Buffer.concat([payload.subarray(0, offset), noMetrics]),
    );
    if (decoded === null) return null;
    const lists = shared ?? this.#register(key, decoded);
    const uses = this.#uses.get(lists) ?? { key, count: 0 };
    uses.count += 1;
    this.#uses.set(lists, uses);
    return { name: decoded.name, version: decoded.version, labels: decoded.labels, lists };
  }

  /**
   * Releases a node's metric lists, which are shared and reference-counted. Call this method once for each result of
   * `read`.
   */
  release(lists: MetricLists): void {
    const uses = this.#uses.get(lists);
    if (uses === undefined || --uses.count > 0) return;
    this.#uses.delete(lists);
    if (this.#shared.get(uses.key) === lists) this.#shared.delete(uses.key);
    this.#registry.removeList(lists.metrics);
    this.#registry.removeList(lists.slowMetrics);
  }

  #register(key: string, { metrics, slowMetrics }: Descriptor): MetricLists {
    const registry = this.#registry;
    const lists = { metrics: registry.addList(metrics, false), slowMetrics: registry.addList(slowMetrics, true) };
    // If two nodes define the same metric with different units or types, one definition gets a special id. Do not cache
    // a metric list that contains such an id, because the metric must get its normal id back when the conflict ends.
    if (![...lists.metrics, ...lists.slowMetrics].some(({ id }) => registry.isQualified(id)))
      this.#shared.set(key, lists);
    return lists;
  }
}

/**
 * Returns where the metric lists begin in a node's encoded description, after its name, version and labels (PROTOCOL
 * 4.6).
 */
function offsetOfMetrics(payload: Uint8Array): number {
  const reader = new Reader(payload);
  const skipTexts = (count: number): void => {
    for (let i = 0; i < count; i++) reader.skip(reader.varint());
  };
  skipTexts(2);
  skipTexts(2 * reader.varintUpTo(limits.maxLabels));
  return reader.offset;
}
