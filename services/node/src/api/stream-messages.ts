import type { ChangesMessage, NodeSummary, SnapshotMessage, StreamedNode, StreamedRecords } from '@starling/contract';
import { isProgram, mainMetrics, replicaCpuMetric } from '@starling/contract';
import type { NodeId } from '@starling/gossip';
import type { NetworkReader } from '@starling/telemetry/view';
import { apiLimits } from './api-limits.ts';
import type { FindingChanges } from './finding-changes.ts';
import type { Changes, Journal } from './journal.ts';
import { jsonPieces } from './json-body.ts';

const streamedMetrics: ReadonlySet<string> = new Set([...mainMetrics, replicaCpuMetric]);
/** The default metrics of prom-client, which usually precede the program's own metrics in a registry. */
const runtimeMetric = /^(?:process|nodejs)_/;

/** JSON text. A large message comes in pieces, which read each node when its turn comes; later frames repeat what changes meanwhile. */
export type MessageText = string | Iterable<string>;

type Message = SnapshotMessage | ChangesMessage;
type OwnFields<One> = One extends Message ? Omit<One, 'nodes' | 'records'> : never;

/** Builds the messages of streams. Clients that need the same message share one text. */
export class StreamMessages {
  readonly #view: NetworkReader;
  readonly #findings: FindingChanges;
  readonly #journal: Journal;
  readonly #cluster: string;
  readonly #session: string;
  /** The number that stands for each node in this session. */
  readonly #numbers = new Map<NodeId, number>();
  #lastNumber = 0;
  /** The messages that lead to frame `#builtFor`, by the frame that the client has (-1 for the snapshot). */
  readonly #built = new Map<number, string>();
  #builtFor = 0;

  constructor(
    view: NetworkReader,
    findings: FindingChanges,
    journal: Journal,
    names: { readonly cluster: string; readonly session: string },
  ) {
    this.#view = view;
    this.#findings = findings;
    this.#journal = journal;
    this.#cluster = names.cluster;
    this.#session = names.session;
  }

  snapshot(): MessageText {
    return this.#once(-1, () => this.#buildSnapshot());
  }

  /** Updates a client from frame `sequence` to the last one: by changes, or by a snapshot if it lags too far behind. */
  update(sequence: number): MessageText {
    return this.#once(sequence, () => {
      const changes = this.#journal.since(sequence);
      return changes === null ? this.#buildSnapshot() : this.#buildChanges(changes);
    });
  }

  #once(sequence: number, build: () => MessageText): MessageText {
    if (this.#builtFor !== this.#journal.sequence) this.#built.clear();
    this.#builtFor = this.#journal.sequence;
    const message = this.#built.get(sequence) ?? build();
    if (typeof message === 'string') this.#built.set(sequence, message);
    return message;
  }

  /** `ids`: the nodes with a new record. */
  #build(fields: OwnFields<Message>, ids: readonly NodeId[], hasNewState: (id: NodeId) => boolean): MessageText {
    const records = new RecordColumns(Date.parse(fields.asOf.time), (id) => this.#numberOf(id));
    const nodes = this.#eachNode(ids, hasNewState, records);
    const pieces = jsonPieces({ ...fields, nodes, records: records.columns });
    return ids.length > apiLimits.maxNodesInOnePiece ? pieces : [...pieces].join('');
  }

  /** Yields the entries of `nodes`, and undefined for a node that is only in `records`. */
  *#eachNode(
    ids: readonly NodeId[],
    hasNewState: (id: NodeId) => boolean,
    records: RecordColumns,
  ): Generator<StreamedNode | undefined> {
    for (const id of ids) {
      const node = this.#view.node(id, streamedMetrics);
      if (node === null) continue;
      records.add(node);
      if (isProgram(node)) records.addFirstMetric(id, this.#view.node(id)?.values ?? {});
      yield hasNewState(id) ? this.#nodeOf(node) : undefined;
    }
  }

  #buildSnapshot(): MessageText {
    const view = this.#view;
    const fields: OwnFields<SnapshotMessage> = {
      type: 'snapshot',
      ...this.#head(this.#journal.sequence),
      cluster: this.#cluster,
      sampleIntervalSeconds: view.sampleIntervalSeconds(),
      metrics: view.metrics(),
      peers: view.peers(),
      events: [...view.timeline()],
      refused: view.refused(),
      ...this.#findings.fieldsOfSnapshot(),
    };
    return this.#build(fields, view.ids(), () => true);
  }

  #buildChanges(changes: Changes): MessageText {
    const view = this.#view;
    const withNewState = new Set(changes.states);
    const forgotten = changes.forgotten.filter((id) => view.node(id) === null);
    const fields: OwnFields<ChangesMessage> = {
      type: 'changes',
      ...this.#head(changes.sequence),
      metrics: view.metrics(changes.descriptions),
      // A forgotten node may have returned since; then it is in `nodes`.
      forgotten,
      peers: changes.peersChanged ? view.peers() : null,
      events: changes.events,
      refused: changes.rejectionsChanged ? view.refused() : null,
      ...this.#findings.fieldsOfChanges(changes.findings),
    };
    for (const id of forgotten) this.#numbers.delete(id);
    return this.#build(fields, changes.nodes, (id) => withNewState.has(id));
  }

  /** The gateway reads `session` and `sequence` from the first bytes of a message, so they come early. */
  #head(sequence: number) {
    const view = this.#view;
    return { asOf: view.asOf(), session: this.#session, sequence, agreement: view.agreement() };
  }

  #numberOf(id: NodeId): number {
    const number = this.#numbers.get(id) ?? ++this.#lastNumber;
    this.#numbers.set(id, number);
    return number;
  }

  #nodeOf(node: NodeSummary): StreamedNode {
    const { ageSeconds, incarnation, sequence, hops, via, values, sampleTime, slowSampleTime, view, ...settled } = node;
    return { number: this.#numberOf(node.id), ...settled };
  }
}

/** Collects the `records` of a message. */
class RecordColumns {
  /** The object has no prototype, because a program may call its metric `constructor`. */
  readonly #programs = Object.create(null) as NonNullable<StreamedRecords['programs']>;
  readonly columns: StreamedRecords = {
    ...{ node: [], ageMs: [], incarnation: [], sequence: [], hops: [], via: [], sampleAgoMs: [], slowSampleAgoMs: [] },
    values: Object.fromEntries(streamedMetrics.values().map((id) => [id, []])),
    programs: this.#programs,
  };
  readonly #nowMs: number;
  readonly #numberOf: (id: NodeId) => number;

  /** `nowMs`: Unix time. */
  constructor(nowMs: number, numberOf: (id: NodeId) => number) {
    this.#nowMs = nowMs;
    this.#numberOf = numberOf;
  }

  add(node: NodeSummary): void {
    const { columns } = this;
    columns.node.push(this.#numberOf(node.id));
    columns.ageMs.push(Math.round(node.ageSeconds * 1_000));
    columns.incarnation.push(node.incarnation);
    columns.sequence.push(node.sequence);
    columns.hops.push(node.hops);
    columns.via.push(node.via === null ? null : this.#numberOf(node.via));
    columns.sampleAgoMs.push(this.#agoMs(node.sampleTime));
    columns.slowSampleAgoMs.push(this.#agoMs(node.slowSampleTime));
    for (const id of streamedMetrics) columns.values[id]?.push(node.values[id] ?? null);
  }

  /**
   * Adds one value of a program. A program may have 128 series, and all of them would make the stream large. A histogram or
   * a summary gives its `_count`, because the rate of its `_sum` tells a reader nothing.
   */
  addFirstMetric(program: NodeId, values: NodeSummary['values']): void {
    const ids = Object.keys(values);
    const first = ids.find((metric) => !runtimeMetric.test(metric)) ?? ids[0];
    if (first === undefined) return;
    const countId = first.replace(/^([^{]*)_sum\b/, '$1_count');
    const id = Object.hasOwn(values, countId) ? countId : first;
    const column = (this.#programs[id] ??= { node: [], value: [] });
    column.node.push(this.#numberOf(program));
    column.value.push(values[id] ?? null);
  }

  #agoMs(time: string | null): number | null {
    return time === null ? null : this.#nowMs - Date.parse(time);
  }
}
