/**
 * Adds what programs written against commit 4f608e4 expect to responses, stream messages and `/metrics/network`
 * (docs/operate/upgrade.md). Nothing else in the node reads it, and `STARLING_DEPRECATED_FIELDS=false` turns it off.
 */
import type { IncomingHttpHeaders } from 'node:http';
import type { MetricInfo, NodeDetail, NodeResponse, NodesResponse, NodeSummary } from '@starling/contract';
import type { NodeId, Now } from '@starling/gossip';
import type { NetworkReader } from '../network-reader.js';
import {
  counterIds,
  deprecatedMetrics,
  keepTotal,
  KeptTotals,
  rateSince,
  totalSpanMs,
  type Value,
} from './deprecated-values.js';
import { type LazyBody, LazyObject } from './json-body.js';

type View = Pick<NetworkReader, 'subscribe' | 'timedValues' | 'detail' | 'definition' | 'counts'>;

interface Counters {
  readonly incarnation: number;
  /** Monotonic clock. */
  readonly readAtMs: number;
  readonly totals: KeptTotals;
}

interface DerivedValue {
  readonly name: string;
  readonly unit: string;
  readonly value: number | null;
}

export interface ApiRequest {
  readonly operationId: string;
  readonly query: unknown;
  readonly headers: IncomingHttpHeaders;
}

export interface MessageExtension {
  /** Returns the entry of `nodes`. */
  readonly node: (node: NodeSummary, number: number, hasNewState: boolean) => object;
  /** As in a `LazyBody`, functions are evaluated when they are written. */
  readonly fields: object;
}

const maxArrivals = 100;
const counters: ReadonlySet<string> = new Set(counterIds);

/** A client declines the deprecated fields with `?deprecated=false`, as the page does. The gateway turns that into a header. */
export function declinesDeprecated({ query, headers }: Pick<ApiRequest, 'query' | 'headers'>): boolean {
  return (query as { readonly deprecated?: unknown }).deprecated === 'false' || headers['prefer'] === 'return=minimal';
}

export class DeprecatedFields {
  readonly close: () => void;
  readonly #view: View;
  readonly #counters = new Map<NodeId, Counters>();

  constructor(view: View, clock: { now(): Now }) {
    this.#view = view;
    this.close = view.subscribe({
      onNodeChanged: (id) => this.#keepTotals(id, clock.now().monotonicMs),
      onNodeForgotten: (id) => void this.#counters.delete(id),
    });
  }

  response({ operationId, query, headers }: ApiRequest, body: object): object {
    if (declinesDeprecated({ query, headers })) return body;
    if (operationId === 'listNodes') {
      // Commit 4f608e4 had no parameter `at`, and only current rates are known.
      if ((query as { readonly at?: string }).at !== undefined) return body;
      return this.#extendList(body as LazyBody<NodesResponse>);
    }
    if (operationId !== 'getSelf' && operationId !== 'getNode') return body;
    // The page of commit abbc974 reports every value of this route that is not signed as forged.
    if (operationId === 'getNode' && isReleasedGateway(headers)) return body;
    const { node, metrics } = body as NodeResponse;
    const extended = { ...this.#extend(node), metrics: this.#definitionsOf(node) };
    return { ...body, node: extended, metrics: withDefinitions(metrics, new Set(Object.keys(extended.values))) };
  }

  #extendList({ nodes, counts, metrics, ...head }: LazyBody<NodesResponse>): object {
    const used = new Set<string>();
    const extend = (node: NodeSummary): NodeSummary => this.#extend(node, used);
    function* extended(): Generator<NodeSummary> {
      for (const node of nodes) if (node !== undefined) yield extend(node);
    }
    const definitions = (): object => withDefinitions(typeof metrics === 'function' ? metrics() : metrics, used);
    return { ...head, nodes: extended(), counts, metrics: definitions };
  }

  /** The fields of one message of a stream. `node` is called for each node with a new record, before the others are read. */
  message(type: 'snapshot' | 'changes'): MessageExtension {
    const arrivals: { origin: NodeId; via: NodeId; hops: number }[] = [];
    const described: NodeId[] = [];
    return {
      node: (node, number, hasNewState) => {
        if (node.via !== null) arrivals.push({ origin: node.id, via: node.via, hops: node.hops });
        if (hasNewState) described.push(node.id);
        return { number, ...this.#extend(node) };
      },
      fields: {
        counts: this.#view.counts(),
        details: new LazyObject(this.#eachDetail(described)),
        ...(type === 'changes' && {
          arrivals: () => arrivals.slice(0, maxArrivals),
          recordsMerged: () => arrivals.length,
        }),
      },
    };
  }

  *#eachDetail(ids: readonly NodeId[]): Generator<[NodeId, object]> {
    for (const id of ids) {
      const detail = this.#view.detail(id);
      if (detail !== null) yield [id, this.#detailsOf(detail)];
    }
  }

  /** All metrics of that commit that the node has. */
  valuesOf(node: NodeSummary): DerivedValue[] {
    return this.#derive(node);
  }

  /** A key that the node publishes itself keeps its value. Adds the derived keys to `used`. */
  #extend<Node extends NodeSummary>(node: Node, used?: Set<string>): Node & { readonly verified: true } {
    const derived = this.#derive(node).map(({ name, value }) => [name, value] as const);
    for (const [name] of derived) used?.add(name);
    return { ...node, values: Object.fromEntries([...derived, ...Object.entries(node.values)]), verified: true };
  }

  #definitionsOf(node: NodeSummary): { name: string; unit: string; type: 'gauge' }[] {
    return this.#derive(node).map(({ name, unit }) => ({ name, unit, type: 'gauge' }));
  }

  #detailsOf(detail: NodeDetail): object {
    const { version, labels, certificate, equivocated } = detail;
    return { version, labels, metrics: this.#definitionsOf(detail), certificate, equivocated };
  }

  #derive(node: NodeSummary): DerivedValue[] {
    const known = this.#counters.get(node.id);
    const kept = known?.incarnation === node.incarnation ? known.totals : undefined;
    const [fastAtMs, slowAtMs] = [Date.parse(node.sampleTime ?? ''), Date.parse(node.slowSampleTime ?? '')];
    const rate = (id: string): number | null | undefined => {
      const value = node.values[id];
      if (typeof value !== 'number') return value;
      const atMs = this.#view.definition(id)?.slow === true ? slowAtMs : fastAtMs;
      if (Number.isNaN(atMs)) return null;
      return rateSince(kept?.get(id) ?? [], { value, atMs });
    };
    const source = { value: (id: string): Value => node.values[id], rate };
    return deprecatedMetrics
      .map(({ name, unit, read }) => ({ name, unit, value: read(source) }))
      .filter((derived): derived is DerivedValue => derived.value !== undefined);
  }

  /** Reads the values of a node only once in a span, since decoding every sample would cost CPU time all day. */
  #keepTotals(id: NodeId, nowMs: number): void {
    const known = this.#counters.get(id);
    if (known !== undefined && nowMs - known.readAtMs < totalSpanMs) return;
    const read = this.#view.timedValues(id, counters);
    if (read === null) return;
    const { incarnation, values } = read;
    const totals = known?.incarnation === incarnation ? known.totals : new KeptTotals();
    this.#counters.set(id, { incarnation, readAtMs: nowMs, totals });
    for (const total of values) totals.set(total.metric, keepTotal(totals.get(total.metric), total));
  }
}

/** Programs of commit abbc974 expect a definition for every key of `values`. */
function withDefinitions(metrics: NodesResponse['metrics'], keys: ReadonlySet<string>): Record<string, MetricInfo> {
  const used = deprecatedMetrics.filter(({ name }) => keys.has(name));
  const added = used.map(({ name, unit }): [string, MetricInfo] => [
    name,
    { name, attributes: {}, unit, type: 'gauge', slow: false, deprecated: true },
  ]);
  return { ...Object.fromEntries(added), ...metrics };
}

/** The gateway of commit abbc974 sends exactly this `Accept`, and unlike later ones no `User-Agent`. */
function isReleasedGateway(headers: IncomingHttpHeaders): boolean {
  return headers.accept === 'application/json' && headers['user-agent'] === undefined;
}
