/** Messages and nodes for tests. */
import type { ChangesMessage, MetricInfo, Peer, SnapshotMessage, StreamedRecords } from '@starling/contract';
import type { ShownNode } from './network-view.ts';

export const sessionName = 'a';

/** 64 hexadecimal digits. As with real ids, the first ones differ. */
export function idOf(number: number): string {
  return ((number * 2_654_435_761) >>> 0).toString(16).padStart(8, '0').repeat(8);
}

export function nodeOf(number: number, fields: Partial<ShownNode> = {}): ShownNode {
  const via = number === 0 ? null : idOf(number);
  return {
    id: idOf(number),
    name: `node-${number}`,
    version: '0.1.0',
    labels: {},
    state: 'alive',
    stateSinceSeconds: 60,
    ageSeconds: 0.5,
    incarnation: 1,
    sequence: 10,
    hops: number === 0 ? 0 : 1,
    via,
    values: { 'system.cpu.utilization': number / 10 },
    sampleTime: '2026-11-24T12:00:00.000Z',
    slowSampleTime: null,
    ...fields,
  };
}

export function peerOf(number: number, fields: Partial<Peer> = {}): Peer {
  return {
    id: idOf(number),
    name: `node-${number}`,
    direction: 'dialled',
    push: 'eager',
    roundTripSeconds: 0.001,
    lossRatio: 0,
    connectedSeconds: 10,
    bytesSent: 1,
    bytesReceived: 1,
    ...fields,
  };
}

const time = '2026-11-24T12:00:00.000Z';
/** The number of a node in a stream. */
const numberOf = (id: string | null) => (id === null ? null : Number.parseInt(id.slice(0, 8), 16));
const agoMs = (iso: string | null) => (iso === null ? null : Date.parse(time) - Date.parse(iso));

/** The nodes as a stream sends them. */
export function streamed(nodes: readonly ShownNode[]): Pick<ChangesMessage, 'nodes' | 'records'> {
  const metrics = [...new Set(nodes.flatMap(({ values }) => Object.keys(values)))];
  return {
    nodes: nodes.map(
      ({ ageSeconds, incarnation, sequence, hops, via, values, sampleTime, slowSampleTime, ...settled }) => ({
        number: numberOf(settled.id) ?? 0,
        ...settled,
      }),
    ),
    records: recordsOf(nodes, metrics),
  };
}

export function recordsOf(nodes: readonly ShownNode[], metrics: readonly string[] = []): StreamedRecords {
  return {
    node: nodes.map(({ id }) => numberOf(id) ?? 0),
    ageMs: nodes.map(({ ageSeconds }) => ageSeconds * 1_000),
    incarnation: nodes.map(({ incarnation }) => incarnation),
    sequence: nodes.map(({ sequence }) => sequence),
    hops: nodes.map(({ hops }) => hops),
    via: nodes.map(({ via }) => numberOf(via)),
    sampleAgoMs: nodes.map(({ sampleTime }) => agoMs(sampleTime)),
    slowSampleAgoMs: nodes.map(({ slowSampleTime }) => agoMs(slowSampleTime)),
    values: Object.fromEntries(metrics.map((id) => [id, nodes.map(({ values }) => values[id] ?? null)])),
  };
}

/** A gauge, unless stated otherwise. */
export function metricOf(name: string, fields: Partial<MetricInfo> = {}): MetricInfo {
  return { name, attributes: {}, unit: '1', type: 'gauge', slow: false, ...fields };
}

/** Gauges for all values of the nodes. */
function metricsIn(nodes: readonly ShownNode[]): Record<string, MetricInfo> {
  const ids = new Set(nodes.flatMap(({ values }) => Object.keys(values)));
  return Object.fromEntries([...ids].map((id) => [id, metricOf(id)]));
}

export function snapshotOf(nodes: readonly ShownNode[], fields: Partial<SnapshotMessage> = {}): SnapshotMessage {
  return {
    type: 'snapshot',
    asOf: { node: idOf(0), name: 'node-0', time },
    session: sessionName,
    sequence: 5,
    cluster: 'test',
    sampleIntervalSeconds: 1,
    agreement: { agreeing: nodes.length, total: nodes.length, views: 1 },
    metrics: metricsIn(nodes),
    ...streamed(nodes),
    peers: [],
    events: [],
    refused: {},
    ...fields,
  };
}

export function changesOf({
  nodes = [],
  ...fields
}: Partial<Omit<ChangesMessage, 'nodes'>> & { readonly nodes?: readonly ShownNode[] }): ChangesMessage {
  const { asOf, agreement } = snapshotOf([]);
  return {
    type: 'changes',
    asOf,
    session: sessionName,
    sequence: 6,
    agreement,
    metrics: {},
    ...streamed(nodes),
    forgotten: [],
    peers: null,
    events: [],
    refused: null,
    ...fields,
  };
}
