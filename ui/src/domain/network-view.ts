/** The network as one node sees it, built from the messages of the stream. Views are immutable. */
import {
  type ChangesMessage,
  distinctName,
  type NodesResponse,
  qualifiedNameOf,
  type SnapshotMessage,
} from '@starling/contract';
import type { Agreement, AsOf, MetricInfo, NodeSummary, Peer, StreamedNode } from '@starling/contract';
import { updateRejectionTimes, type RejectionTimes } from './rejections.ts';
import { type SteadyReadings, withSteadyRates } from './steady-rates.ts';

/** A node with its newest record. `values` has the main metrics only. */
export type ShownNode = Omit<NodeSummary, 'view'>;

/** Values of one node, with the rates of its counters. */
export interface Measured extends SteadyReadings {
  readonly node: Pick<ShownNode, 'values' | 'sampleTime' | 'slowSampleTime'>;
  /** By metric id: gauges as reported, counters as their increase per second, null while that is unknown. */
  readonly readings: ReadonlyMap<string, number | null>;
}

export interface KnownNode extends Measured {
  readonly node: ShownNode;
  /** When `node` was received, page clock, milliseconds. Its ages are relative to this time. */
  readonly readAtMs: number;
  /** The first metric of a program. It stays out of `readings`, which has the same metrics for all nodes. */
  readonly firstMetric?: Measured | undefined;
}

export interface NetworkView {
  readonly session: string;
  readonly sequence: number;
  readonly asOf: AsOf;
  readonly readAtMs: number;
  readonly cluster: string;
  readonly sampleIntervalSeconds: number;
  readonly agreement: Agreement;
  /** Definitions by id; at least the definitions of the metrics in `readings`. */
  readonly metrics: ReadonlyMap<string, MetricInfo>;
  readonly nodes: ReadonlyMap<string, KnownNode>;
  /** Ids of the nodes by their numbers in the stream. */
  readonly ids: ReadonlyMap<number, string>;
  readonly peers: readonly Peer[];
  /** Number of records that the node has refused since it started, by reason. */
  readonly refused: Readonly<Record<string, number>>;
  readonly lastRejectedMs: RejectionTimes;
}

/** More than any node tracks (spec/PROTOCOL.md section 11, limits.maxOrigins): a larger view is invalid. */
export const maxNodes = 25_000;
/** Definitions above which unused ones are dropped. */
const maxMetrics = 2_000;
/** As many as a node can have (limits.maxConnections). */
export const maxPeers = 256;

/** @param before the previous view, perhaps of another node; null for the first one */
export function viewOfSnapshot(
  message: SnapshotMessage,
  readAtMs: number,
  before: NetworkView | null = null,
): NetworkView {
  const { session, sequence, asOf, cluster, sampleIntervalSeconds, agreement, refused } = message;
  const metrics = new Map(Object.entries(message.metrics));
  const ids = new Map(message.nodes.map(({ number, id }) => [number, id]));
  return {
    session,
    sequence,
    asOf,
    readAtMs,
    cluster,
    sampleIntervalSeconds,
    agreement,
    metrics,
    nodes: new Map(nodesOf(message, { metrics, ids, nodes: before?.nodes ?? new Map(), readAtMs })),
    ids,
    peers: distinct(message.peers),
    refused,
    lastRejectedMs:
      before?.asOf.node !== asOf.node
        ? new Map()
        : updateRejectionTimes(before.lastRejectedMs, before.refused, refused, readAtMs),
  };
}

/** The network at a past moment (page clock). Of connections, routes and refused records, nodes remember nothing. */
export function viewOfPast(
  { asOf, agreement, nodes, ...answer }: NodesResponse,
  atMs: number,
  newest: NetworkView,
): NetworkView {
  const metrics = new Map(Object.entries(answer.metrics));
  const known = nodes.map((node) => ({ node, readings: readingsOf(node, metrics, undefined), readAtMs: atMs }));
  return {
    ...newest,
    ...{ asOf, agreement, metrics, readAtMs: atMs },
    nodes: new Map(known.slice(0, maxNodes).map((one) => [one.node.id, one])),
    ...{ ids: new Map(), peers: [], refused: {}, lastRejectedMs: new Map() },
  };
}

type KnownBefore = Pick<NetworkView, 'metrics' | 'ids' | 'nodes' | 'readAtMs'>;

/** Joins each record of the message with the node that it belongs to. */
function* nodesOf(
  { asOf, nodes, records }: SnapshotMessage | ChangesMessage,
  known: KnownBefore,
): Generator<[string, KnownNode]> {
  const changed = new Map(nodes.map(({ number, ...node }) => [number, node]));
  const asOfMs = Date.parse(asOf.time);
  const { readAtMs } = known;
  const values = Object.entries(records.values);
  const programValues = new Map(
    Object.entries(records.programs ?? {}).flatMap(([metric, { node, value }]) =>
      node.map((number, i) => [number, { [metric]: value[i] ?? null }] as const),
    ),
  );
  for (const [i, number] of records.node.entries()) {
    const id = known.ids.get(number);
    const before = id === undefined ? undefined : known.nodes.get(id);
    const state = changed.get(number) ?? (before === undefined ? null : stateAt(before, readAtMs));
    if (id === undefined || state === null) continue;
    const node = {
      ...state,
      ageSeconds: (records.ageMs[i] ?? 0) / 1_000,
      incarnation: records.incarnation[i] ?? 0,
      sequence: records.sequence[i] ?? 0,
      hops: records.hops[i] ?? 0,
      via: known.ids.get(records.via[i] ?? Number.NaN) ?? null,
      sampleTime: timeBefore(asOfMs, records.sampleAgoMs[i]),
      slowSampleTime: timeBefore(asOfMs, records.slowSampleAgoMs[i]),
      values: Object.fromEntries(values.map(([metric, column]) => [metric, column[i] ?? null])),
    };
    const ownValues = programValues.get(number);
    const sample = ownValues && { ...node, values: ownValues };
    const firstMetric = sample && { node: sample, ...steadyReadingsOf(sample, known.metrics, before?.firstMetric) };
    yield [id, { node, readings: readingsOf(node, known.metrics, before), readAtMs, firstMetric }];
  }
}

/** The part of a node that its next record does not change. */
function stateAt(known: KnownNode, nowMs: number): Omit<StreamedNode, 'number'> {
  return { ...known.node, stateSinceSeconds: stateSeconds(known, nowMs) };
}

/** ISO 8601; null if either time is unknown or out of range. */
function timeBefore(atMs: number, agoMs: number | null | undefined): string | null {
  const time = new Date(atMs - (agoMs ?? Number.NaN));
  return Number.isNaN(time.getTime()) ? null : time.toISOString();
}

/** How new records go to a peer, in the words of an operator; `push` has the terms of the protocol. */
export function sendingText({ push }: Peer): string {
  return push === 'eager' ? 'at once' : 'on request';
}

/** Since when the node of this view has been cut off, page clock; null if it is not. */
export function cutOffSinceMs({ asOf, readAtMs }: NetworkView): number | null {
  const agoMs = Date.parse(asOf.time) - Date.parse(asOf.cutOffSince ?? '');
  return Number.isNaN(agoMs) ? null : Math.max(0, readAtMs - Math.max(0, agoMs));
}

/** Null when the changes do not apply to this view: another session, an old sequence number, or too many nodes. */
export function viewWithChanges(view: NetworkView, message: ChangesMessage, readAtMs: number): NetworkView | null {
  if (message.session !== view.session || message.sequence < view.sequence) return null;
  const nodes = new Map(view.nodes);
  for (const id of message.forgotten) nodes.delete(id);
  const metrics = withMetrics(view, Object.entries(message.metrics));
  const added = message.nodes.map(({ number, id }) => [number, id] as const);
  const ids = added.length === 0 ? view.ids : new Map([...[...view.ids].filter(([, id]) => nodes.has(id)), ...added]);
  for (const [id, known] of nodesOf(message, { metrics, ids, nodes, readAtMs })) nodes.set(id, known);
  if (nodes.size > maxNodes) return null;
  const { sequence, asOf, agreement } = message;
  const refused = message.refused ?? view.refused;
  return {
    ...view,
    sequence,
    asOf,
    readAtMs,
    agreement,
    metrics,
    nodes,
    ids,
    peers: message.peers === null ? view.peers : distinct(message.peers),
    refused,
    lastRejectedMs: updateRejectionTimes(view.lastRejectedMs, view.refused, refused, readAtMs),
  };
}

/** Adds definitions. When there are too many, the definitions that no node uses any more are dropped. */
function withMetrics(
  { metrics, nodes }: NetworkView,
  added: readonly [string, MetricInfo][],
): ReadonlyMap<string, MetricInfo> {
  if (added.length === 0) return metrics;
  const used = new Set(
    metrics.size < maxMetrics
      ? []
      : [...nodes.values()].flatMap(({ readings, firstMetric }) => [
          ...readings.keys(),
          ...(firstMetric?.readings.keys() ?? []),
        ]),
  );
  const kept = metrics.size < maxMetrics ? metrics : [...metrics].filter(([id]) => used.has(id));
  return new Map([...kept, ...added]);
}

/** Rates are computed over the time between two samples by the clock of the node. A counter that decreased was reset. */
export function readingsOf(
  node: Measured['node'],
  metrics: ReadonlyMap<string, MetricInfo>,
  before: Measured | undefined,
): ReadonlyMap<string, number | null> {
  const secondsBetween = (now: string | null, then: string | null | undefined) =>
    (Date.parse(now ?? '') - Date.parse(then ?? '')) / 1_000;
  const seconds = secondsBetween(node.sampleTime, before?.node.sampleTime);
  const slowSeconds = secondsBetween(node.slowSampleTime, before?.node.slowSampleTime);
  const readings = new Map<string, number | null>();
  for (const [id, value] of Object.entries(node.values)) {
    const metric = metrics.get(id);
    if (metric === undefined) continue;
    const elapsed = metric.slow ? slowSeconds : seconds;
    const rate = ((value ?? Number.NaN) - (before?.node.values[id] ?? Number.NaN)) / elapsed;
    if (metric.type === 'gauge') readings.set(id, value);
    else if (elapsed === 0) readings.set(id, before?.readings.get(id) ?? null);
    else readings.set(id, elapsed > 0 && rate >= 0 && Number.isFinite(rate) ? rate : null);
  }
  return readings;
}

/** Returns the readings for a number that follows each sample, such as the label of a program in the graph. */
export function steadyReadingsOf(
  node: Measured['node'],
  metrics: ReadonlyMap<string, MetricInfo>,
  before: Measured | undefined,
): SteadyReadings {
  return withSteadyRates(node, readingsOf(node, metrics, before), metrics, before);
}

/** Components use the id of a peer as key, so it must be unique. */
function distinct(peers: readonly Peer[]): Peer[] {
  return [...new Map(peers.map((peer) => [peer.id, peer])).values()].slice(0, maxPeers);
}

/** Returns what selects a node in a silence: its name, which also matches a reinstalled machine, or its id if the name is not unique. */
export function selectorOfNode(view: NetworkView | null, id: string): string {
  const name = view?.nodes.get(id)?.node.name;
  return view !== null && name === nameOf(view, id) ? name : id;
}

/** A node begins to fade when its newest record is older than this many sample intervals. */
export const freshIntervals = 3;

/** Age of a node's newest record at `nowMs`, seconds. */
export function ageSeconds(known: KnownNode, nowMs: number): number {
  return known.node.ageSeconds + Math.max(0, nowMs - known.readAtMs) / 1_000;
}

/** How long a node has been in its state at `nowMs`, seconds. */
export function stateSeconds(known: KnownNode, nowMs: number): number {
  return known.node.stateSinceSeconds + Math.max(0, nowMs - known.readAtMs) / 1_000;
}

/** Returns the age of the newest record of any alive or suspect node, or null if there is no such node. */
export function newestAgeSeconds(view: NetworkView, nowMs: number): number | null {
  const present = [...view.nodes.values()].filter(({ node }) => node.state === 'alive' || node.state === 'suspect');
  return present.length === 0 ? null : Math.min(...present.map((known) => ageSeconds(known, nowMs)));
}

const repeatedNames = new WeakMap<NetworkView['nodes'], ReadonlySet<string>>();

/** The plain and the qualified names that several nodes have, in lower case. */
function repeatedNamesOf({ nodes }: NetworkView): ReadonlySet<string> {
  const known = repeatedNames.get(nodes);
  if (known !== undefined) return known;
  const seen = new Set<string>();
  const repeated = new Set<string>();
  for (const { node } of nodes.values())
    for (const name of new Set([node.name.toLowerCase(), qualifiedNameOf(node).toLowerCase()]))
      if (seen.has(name)) repeated.add(name);
      else seen.add(name);
  repeatedNames.set(nodes, repeated);
  return repeated;
}

/** The name of a node as `distinctName` shows it, or the start of its id while only its connection is known. */
export function nameOf(view: NetworkView, id: string): string {
  const own = id === view.asOf.node ? view.asOf.name : null;
  const name = view.nodes.get(id)?.node.name ?? view.peers.find((peer) => peer.id === id)?.name ?? own;
  if (name === null) return id.slice(0, 8);
  const isRepeated = (text: string): boolean => repeatedNamesOf(view).has(text.toLowerCase());
  const shown = isRepeated(name) ? qualifiedNameOf(view.nodes.get(id)?.node ?? { name }) : name;
  return distinctName(shown, id, !isRepeated(shown));
}

/** The neighbour through which the newest record of `node` arrived. */
export function routeLabel(view: NetworkView, node: ShownNode): string {
  if (node.via === null) return '–';
  return node.via === node.id ? 'directly' : nameOf(view, node.via);
}
