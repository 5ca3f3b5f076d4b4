/** Keeps the last 15 minutes of samples of all nodes in their encoded form, within a fixed memory limit. */
import { fromMultiple, type NodeId, pickMultiples } from '@starling/gossip';
import { forEachInSlices } from '@starling/runtime';
import type { MetricList } from '../../view/metric-registry.ts';

/** The samples of one metric, oldest first. */
export interface SampledValues {
  /** When each value was published, on the monotonic clock. */
  readonly timesMs: number[];
  /** How long before its publication each value was measured. */
  readonly waitedMs: number[];
  readonly values: number[];
  /** For how long the node had been alive without a break at each value, up to 255 s. */
  readonly unbrokenMs: number[];
  /** The lowest byte of the node's incarnation at each value. Counters begin anew when it changes. */
  readonly incarnations: number[];
}

/** What this node knew about the origin of a sample when the sample arrived. */
export interface SampleContext {
  /** How long before its publication the sample was measured. */
  readonly waitedMs?: number;
  /** For how long the origin had been alive without a break. */
  readonly unbrokenMs?: number;
  readonly incarnation?: number;
  /** The position of the origin's previous sample of the same kind. */
  readonly previous?: number | undefined;
  /** True if the origin has restarted, or a sample may be missing, since the previous sample. */
  readonly isAfterBreak?: boolean;
}

/** One stored sample, with the link to the previous sample of its origin. */
export interface LinkedSample {
  readonly position: number;
  readonly previous: number | undefined;
  readonly isAfterBreak: boolean;
  readonly atMs: number;
  readonly measuredAtMs: number;
  readonly metrics: MetricList;
  /** Returns the encoded values. */
  values(): Uint8Array;
}

/** A memory block with encoded measurements of many nodes. Old measurements are dropped one whole block at a time. */
interface Chunk {
  /** The position of the block's first byte among all bytes that were ever stored. */
  readonly position: number;
  readonly bytes: DataView;
  length: number;
  readonly startMs: number;
  newestMs: number;
  /**
   * For each measurement in this memory block, `nodes` has the node that published it, and `metrics` has its metric
   * list.
   */
  readonly nodes: NodeId[];
  readonly metrics: MetricList[];
}

/**
 * Gives access to each node's recent values by metric id. They are decoded on demand, since that takes five times the
 * memory.
 */
export interface SamplesByNode {
  get(node: NodeId): ReadonlyMap<string, SampledValues> | undefined;
}

/** The metrics that a query reads from one metric list, each with the arrays that collect its values. */
interface Selection {
  readonly metrics: readonly (SampledValues & { readonly exponent: number })[];
  /** The positions of the queried metrics in the node's metric list, ascending. */
  readonly indexes: readonly number[];
  /**
   * Measurements before this time are skipped. The time advances with each measurement that is returned, which thins
   * out the result to the resolution that the query asked for.
   */
  nextMs: number;
}

interface Query {
  readonly chunks: readonly Chunk[];
  readonly metrics: ReadonlySet<string>;
  readonly fromMs: number;
  readonly intervalMs: number;
  readonly indexesByList: Map<MetricList, readonly number[]>;
}

export const recentSampleLimits = { ageMs: 15 * 60_000, chunkBytes: 65_536, chunks: 256, unbrokenMs: 255_000 } as const;
/**
 * The size of a stored measurement's header: its index in the block, its time offset, the length of its values,
 * `unbrokenMs` in seconds, the incarnation, `isAfterBreak`, the distance to the previous sample or 0, and `waitedMs`.
 */
const headerBytes = 17;
const waitedUnitMs = 10;
const maxDistance = recentSampleLimits.chunks * recentSampleLimits.chunkBytes;

export class RecentSamples {
  #chunks: Chunk[] = [];

  /**
   * Stores one published measurement of a node, and returns its position for `at`.
   * @param metrics the node's metric list; pass the same array as long as the list is unchanged
   * @param values the encoded values
   * @param atMs when the values were published, on the monotonic clock
   */
  add(
    node: NodeId,
    metrics: MetricList,
    values: Uint8Array,
    atMs: number,
    context: SampleContext = {},
  ): number | undefined {
    const { waitedMs = 0, unbrokenMs = 0, incarnation = 0, previous, isAfterBreak = false } = context;
    const bytes = headerBytes + values.length;
    let chunk = this.#chunks.at(-1);
    if (chunk === undefined || chunk.length + bytes > recentSampleLimits.chunkBytes) {
      if (bytes > recentSampleLimits.chunkBytes) return undefined;
      chunk = {
        position: chunk === undefined ? 0 : chunk.position + recentSampleLimits.chunkBytes,
        bytes: new DataView(new ArrayBuffer(recentSampleLimits.chunkBytes)),
        length: 0,
        startMs: atMs,
        newestMs: atMs,
        nodes: [],
        metrics: [],
      };
      this.#chunks = [...this.#chunks, chunk]
        .slice(-recentSampleLimits.chunks)
        .filter(({ newestMs }) => newestMs >= atMs - recentSampleLimits.ageMs);
    }
    chunk.bytes.setUint16(chunk.length, chunk.nodes.length);
    chunk.nodes.push(node);
    chunk.metrics.push(metrics);
    // A measurement's time is stored relative to the start time of its memory block. The number is signed, because a
    // measurement that arrived late can be older than the block.
    chunk.bytes.setInt32(chunk.length + 2, Math.round(atMs - chunk.startMs));
    chunk.bytes.setUint16(chunk.length + 6, values.length);
    chunk.bytes.setUint8(chunk.length + 8, Math.min(recentSampleLimits.unbrokenMs, unbrokenMs) / 1_000);
    chunk.bytes.setUint8(chunk.length + 9, incarnation % 256);
    chunk.bytes.setUint8(chunk.length + 10, isAfterBreak ? 1 : 0);
    const position = chunk.position + chunk.length;
    const distance = position - (previous ?? position);
    chunk.bytes.setUint32(chunk.length + 11, distance > maxDistance ? 0 : distance);
    chunk.bytes.setUint16(chunk.length + 15, Math.min(0xff_ff, waitedMs / waitedUnitMs));
    new Uint8Array(chunk.bytes.buffer).set(values, chunk.length + headerBytes);
    chunk.length += bytes;
    chunk.newestMs = Math.max(chunk.newestMs, atMs);
    return position;
  }

  /** Returns the sample at a position, or undefined if the sample has been dropped. */
  at(position: number | undefined): LinkedSample | undefined {
    if (position === undefined) return undefined;
    const at = position % recentSampleLimits.chunkBytes;
    const chunksAgo = ((this.#chunks.at(-1)?.position ?? 0) - (position - at)) / recentSampleLimits.chunkBytes;
    const chunk = this.#chunks.at(-1 - chunksAgo);
    if (chunk?.position !== position - at) return undefined;
    const { bytes } = chunk;
    const distance = bytes.getUint32(at + 11);
    const atMs = chunk.startMs + bytes.getInt32(at + 2);
    return {
      position,
      previous: distance === 0 ? undefined : position - distance,
      isAfterBreak: bytes.getUint8(at + 10) === 1,
      atMs,
      measuredAtMs: atMs - waitedUnitMs * bytes.getUint16(at + 15),
      metrics: chunk.metrics[bytes.getUint16(at)] as MetricList,
      values: () => new Uint8Array(bytes.buffer, at + headerBytes, bytes.getUint16(at + 6)),
    };
  }

  /**
   * Reads these metrics since `fromMs`, for all nodes or for `node`. Samples closer together than `intervalMs` are
   * skipped.
   */
  async read(
    fromMs: number,
    metrics: ReadonlySet<string>,
    { node, intervalMs = 0 }: { readonly node?: NodeId | undefined; readonly intervalMs?: number } = {},
  ): Promise<SamplesByNode> {
    const index = new SampleIndex({ chunks: this.#chunksSince(fromMs), metrics, fromMs, intervalMs }, node);
    await forEachInSlices(index.chunkNumbers(), (number) => index.addChunk(number));
    return index;
  }

  #chunksSince(fromMs: number): Chunk[] {
    return this.#chunks.filter(({ newestMs }) => newestMs >= fromMs);
  }
}

class SampleIndex implements SamplesByNode {
  readonly #query: Query;
  readonly #node: NodeId | undefined;
  /**
   * The positions of each node's stored measurements. A position is a single number: the index of the memory block times
   * the block size, plus the offset within the block.
   */
  readonly #positions = new Map<NodeId, number[]>();

  constructor(query: Omit<Query, 'indexesByList'>, node: NodeId | undefined) {
    this.#query = { ...query, indexesByList: new Map() };
    this.#node = node;
  }

  chunkNumbers(): IterableIterator<number> {
    return this.#query.chunks.keys();
  }

  addChunk(number: number): void {
    const { bytes, length, nodes } = this.#query.chunks[number] as Chunk;
    for (let at = 0; at < length; at += headerBytes + bytes.getUint16(at + 6)) {
      const id = nodes[bytes.getUint16(at)] as NodeId;
      if (this.#node !== undefined && id !== this.#node) continue;
      const position = number * recentSampleLimits.chunkBytes + at;
      if (this.#positions.get(id)?.push(position) === undefined) this.#positions.set(id, [position]);
    }
  }

  get(node: NodeId): ReadonlyMap<string, SampledValues> | undefined {
    const positions = this.#positions.get(node);
    return positions && readSamples(positions, this.#query);
  }
}

function readSamples(positions: readonly number[], query: Query): Map<string, SampledValues> {
  const series = new Map<string, SampledValues>();
  const selections = new Map<MetricList, Selection>();
  for (const position of positions) {
    const { bytes, startMs, metrics } = query.chunks[Math.floor(position / recentSampleLimits.chunkBytes)] as Chunk;
    const at = position % recentSampleLimits.chunkBytes;
    const list = metrics[bytes.getUint16(at)] as MetricList;
    const selection = selections.get(list) ?? select(list, series, query);
    selections.set(list, selection);
    const atMs = startMs + bytes.getInt32(at + 2);
    if (selection.indexes.length === 0 || atMs < selection.nextMs) continue;
    selection.nextMs = atMs + query.intervalMs;
    const values = new Uint8Array(bytes.buffer, at + headerBytes, bytes.getUint16(at + 6));
    for (const [i, multiple] of pickMultiples(values, selection.indexes).entries()) {
      const metric = selection.metrics[i];
      if (multiple === undefined || metric === undefined) continue;
      metric.timesMs.push(atMs);
      metric.waitedMs.push(waitedUnitMs * bytes.getUint16(at + 15));
      metric.unbrokenMs.push(1_000 * bytes.getUint8(at + 8));
      metric.incarnations.push(bytes.getUint8(at + 9));
      metric.values.push(fromMultiple(multiple, metric));
    }
  }
  return series;
}

/** Finds the queried metrics in a node's metric list, and creates their result arrays in `series`. */
function select(list: MetricList, series: Map<string, SampledValues>, query: Query): Selection {
  const indexes =
    query.indexesByList.get(list) ?? list.flatMap(({ id }, index) => (query.metrics.has(id) ? index : []));
  query.indexesByList.set(list, indexes);
  const metrics = indexes.map((index) => {
    const { id, exponent } = list[index] as MetricList[number];
    const sampled = series.get(id) ?? { timesMs: [], waitedMs: [], values: [], unbrokenMs: [], incarnations: [] };
    series.set(id, sampled);
    return { exponent, ...sampled };
  });
  return { metrics, indexes, nextMs: query.fromMs };
}
