import type {
  Absence,
  Agreement,
  AsOf,
  Counts,
  HistorySeries,
  NodeStatus,
  NodeSummary,
  MetricInfo,
  MetricResponse,
  NodeDetail,
  Peer,
  TimelineEvent,
} from '@starling/contract';
import { findNodes, ProblemError } from '@starling/contract';
import type { Recap } from '../past/format/recap.ts';
import type { Condition } from '../records/conditions.ts';
import type { RecordKind } from '../records/record-kind.ts';
import type { EngineEvent, NodeId, Now } from '@starling/gossip';
import { type BundleReference, decodeBundleReferences, kinds } from '@starling/gossip/format';
import type {
  ChangeListener,
  EventSelection,
  HistorySelection,
  IncidentMapper,
  NetworkReader,
  NodeProof,
  TimeRange,
} from './network-reader.ts';
import { proofOf } from './node-proof.ts';
import type { NodeRecord } from './node-record.ts';
import { NodeTable } from './node-table.ts';
import type { LongRecapReader } from '../past/copies/long-past.ts';
import { NetworkPast, type SharedPast } from '../past/copies/network-past.ts';
import { NodeHistory } from '../past/copies/node-history.ts';
import { nodesOfRemovedPods } from './removed-pods.ts';
import { EarlierReleases } from '../snapshots/earlier-releases.ts';
import { type ReceivedSnapshot, ReceivedSnapshots } from '../snapshots/received-snapshots.ts';
import type { NetworkStateOptions } from './view-options.ts';
import { ViewUpdater } from './view-updater.ts';

export type { NetworkStateOptions };

/** Answers questions about the network as this node sees it. Durations use the monotonic clock only. */
export class NetworkState implements NetworkReader {
  readonly snapshots: ReceivedSnapshots;
  readonly #earlierReleases: EarlierReleases;
  readonly #table: NodeTable;
  readonly #past: NetworkPast;
  readonly #updater: ViewUpdater;
  #waitingSince: () => Now | null = () => null;

  constructor(options: NetworkStateOptions) {
    this.#table = new NodeTable(options);
    this.#past = new NetworkPast(this.#table);
    this.#updater = new ViewUpdater(this.#table, this.#past);
    this.#earlierReleases = new EarlierReleases(this.#table);
    this.snapshots = new ReceivedSnapshots({
      bundlesOf: options.bundlesOf,
      memberOf: (id) => {
        const node = this.#table.nodes.get(id);
        return node?.metrics.description ? this.#statusOf(node, this.now()) : null;
      },
    });
  }

  /** Updates this node's picture of the network. Call this method for every event of the gossip engine, in order. */
  onEvent(event: EngineEvent, now: Now): void {
    if (event.type === 'member-forgotten') this.snapshots.beforeForgetting(event, now.monotonicMs);
    this.#updater.onEvent(event, now);
    this.#earlierReleases.onEvent(event, now.monotonicMs);
    if (event.type === 'bundle-merged') this.snapshots.onMerged(event);
  }

  snapshotOf(member: NodeId): ReceivedSnapshot | undefined {
    return this.snapshots.newestOf(member, this.now().monotonicMs);
  }

  onSnapshot(listener: (snapshot: ReceivedSnapshot) => void): void {
    this.snapshots.onSnapshot(listener);
  }

  publishesSnapshots(member: NodeId): boolean {
    return !this.#earlierReleases.has(member);
  }

  nodesWithoutSnapshots(): NodeId[] {
    return this.#earlierReleases.presentNodes;
  }

  /** Returns for how long a node that cannot serve snapshots has been present; null if there is no such node. */
  withEarlierNodesMs(): number | null {
    return this.#earlierReleases.presentForMs(this.now().monotonicMs);
  }

  /**
   * Call this method when Kubernetes gives a new reason why a pod is gone. Returns the Starling nodes that ran in the
   * pod and are now absent, each with that reason.
   */
  onAbsence(podUid: string): { readonly node: NodeId; readonly reason: Absence['reason'] }[] {
    return this.#updater.onAbsence(podUid);
  }

  /** Returns the absent nodes that will not return, because Kubernetes has removed their pods on purpose. */
  removedWithPods(): NodeId[] {
    return nodesOfRemovedPods(this.#table);
  }

  /** Returns the history of the most recently active node that this node replaces and that has a history, or null. */
  predecessor(): { readonly nodeId: NodeId; readonly recap: Recap } | null {
    for (const nodeId of this.#table.options.predecessors?.() ?? []) {
      const node = this.#table.nodes.get(nodeId);
      const recap = node && new NodeHistory(node, this.#table.metrics).recap(this.now());
      if (recap) return { nodeId, recap };
    }
    return null;
  }

  provideOwnLongHistory(read: LongRecapReader): void {
    this.#past.ownLongRecap = read;
  }

  /** Lets this node count as catching up while the function returns a time, unless this node is cut off. */
  provideWait(waitingSince: () => Now | null): void {
    this.#waitingSince = waitingSince;
  }

  /** The parts of the past that nodes hand to each other. */
  get sharedPast(): SharedPast {
    return this.#past;
  }

  subscribe(listener: Partial<ChangeListener>): () => void {
    return this.#table.subscribe(listener);
  }

  asOf(): AsOf {
    const { self, name, clock, isTelemetryOnly } = this.#table.options;
    const { cutOffSince, waitingSince, noSeedSince } = this.#updater.isolation;
    const { isFetchingHistories } = this.#updater;
    const catchingUpSince = this.#updater.catchingUpSince ?? (cutOffSince === null ? this.#waitingSince() : null);
    return {
      node: self,
      name: this.#table.nameOf(self) ?? name,
      time: new Date(clock.now().wallMs).toISOString(),
      ...(cutOffSince !== null && { cutOffSince: new Date(cutOffSince.wallMs).toISOString() }),
      ...(waitingSince !== null && { waitingSince: new Date(waitingSince.wallMs).toISOString() }),
      ...(noSeedSince !== null && { noSeedSince: new Date(noSeedSince.wallMs).toISOString() }),
      ...(catchingUpSince !== null && { catchingUpSince: new Date(catchingUpSince.wallMs).toISOString() }),
      ...(isFetchingHistories && { isFetchingHistories }),
      ...(isTelemetryOnly === true && { isTelemetryOnly }),
    };
  }

  /** Returns how far the clock of this machine is ahead of most other clocks; 0 if that is less than a minute. */
  clockErrorMs(): number {
    return this.#updater.anomalies.networkClock.errorMs(this.now());
  }

  sampleIntervalSeconds(): number {
    return this.#table.options.sampleIntervalMs() / 1_000;
  }

  counts(): Counts {
    const counts = { alive: 0, suspect: 0, failed: 0, left: 0 };
    for (const node of this.#table.nodes.values()) counts[node.state] += 1;
    return counts;
  }

  agreement(): Agreement {
    return { ...this.#updater.agreement };
  }

  refused(): Readonly<Record<string, number>> {
    return { ...this.#updater.rejected };
  }

  nodes(): NodeSummary[] {
    return [...this.eachNode()];
  }

  *eachNode(): Generator<NodeSummary> {
    for (const id of this.ids()) {
      const node = this.node(id);
      if (node !== null) yield node;
    }
  }

  ids(): NodeId[] {
    return [...this.#table.nodes.keys()];
  }

  nodeCount(): number {
    return this.#table.nodes.size;
  }

  statuses(): NodeStatus[] {
    const now = this.#table.options.clock.now();
    const statuses = new Array<NodeStatus>(this.#table.nodes.size);
    let index = 0;
    for (const node of this.#table.nodes.values()) statuses[index++] = this.#statusOf(node, now);
    return statuses;
  }

  /** Returns a node's status. Several features ask every second, so a live node's status is cached until it changes. */
  #statusOf(node: NodeRecord, now: Now): NodeStatus {
    const cached = node.cachedStatus;
    if (cached !== null && cached.certificateExpiredAt === node.certificateExpiredAt(now)) {
      node.updateAges(cached, now);
      return cached;
    }
    const status = this.#updater.anomalies.addTo(node.status(now, this.#table.absenceOf(node)));
    node.cachedStatus = node.state === 'alive' && node.incarnation > 0 ? status : null;
    return status;
  }

  metric(id: string): Pick<MetricResponse, 'metric' | 'nodes'> | null {
    const metric = this.#table.metrics.definitions([id])[id];
    if (metric === undefined) return null;
    const nodes = [...this.#table.nodes.values()].flatMap((node) => {
      const reading = node.metrics.reading(id, metric.slow);
      return reading === null ? [] : { id: node.id, name: node.name, ...reading };
    });
    return { metric, nodes };
  }

  history(range: TimeRange, selection?: HistorySelection): Promise<HistorySeries[]> {
    return this.#past.history(range, selection);
  }

  /** Changes a fresh summary of a node, so that it has the counters that Prometheus gets, and returns its values. */
  withDelayedCounters({ id, state, values }: NodeSummary): NodeSummary['values'] {
    this.#table.nodes
      .get(id)
      ?.metrics.delayCounters(values, this.#past.recent, this.now().monotonicMs, state === 'left');
    return values;
  }

  historyByNode(range: TimeRange): Promise<Iterable<HistorySeries[]>> {
    return this.#past.historyByNode(range);
  }

  nodesAt(atMs: number): Promise<NodeSummary[]> {
    return this.#past.nodesAt(atMs);
  }

  events(fromMs: number, selection: EventSelection = {}): Promise<TimelineEvent[]> {
    return this.#past.events(fromMs, selection);
  }

  mapSignedIncidents<Result>(map: IncidentMapper<Result>, node?: NodeId): Promise<Result[]> {
    return this.#past.mapSignedIncidents(map, node);
  }

  /** Returns when a node's alert began, by this node's clock; undefined if that alert is not firing. */
  conditionStartMs(node: NodeId, id: string): number | undefined {
    return this.#past.conditionStartMs(node, id);
  }

  now(): Now {
    return this.#table.options.clock.now();
  }

  metrics(nodes?: readonly NodeId[], idPrefix?: string): Record<string, MetricInfo> {
    if (nodes === undefined) return this.#table.metrics.definitions();
    return this.#table.metrics.definitions(
      new Set(nodes.flatMap((id) => this.#table.nodes.get(id)?.metrics.metricIds(idPrefix) ?? [])),
    );
  }

  ownKeys(): Record<NodeId, string | null> {
    return Object.fromEntries(
      [...this.#table.nodes.values()].flatMap(({ id, facts }) =>
        facts?.leafKeyId === undefined ? [] : [[id, facts.binding === 'shared' ? null : facts.leafKeyId]],
      ),
    );
  }

  findId(idOrName: string): NodeId | null {
    if (this.#table.nodes.has(idOrName)) return idOrName;
    const [found, ...others] = findNodes([...this.#table.nodes.values()], idOrName);
    if (found !== undefined && others.length > 0) {
      const ids = [found, ...others].map(({ id }) => id);
      throw new ProblemError('ambiguous-name', `${ids.length} nodes match. Use an id: ${ids.join(', ')}`);
    }
    return found?.id ?? null;
  }

  node(id: NodeId, metrics?: ReadonlySet<string>): NodeSummary | null {
    const node = this.#table.nodes.get(id);
    if (node === undefined) return null;
    const status = node.status(this.#table.options.clock.now(), this.#table.absenceOf(node));
    return this.#updater.anomalies.addTo(Object.assign(status, node.metrics.values(metrics)));
  }

  detail(id: NodeId): NodeDetail | null {
    const node = this.#table.nodes.get(id);
    return node === undefined
      ? null
      : this.#updater.anomalies.addTo(node.detail(this.#table.options.clock.now(), this.#table.absenceOf(node)));
  }

  self(): NodeDetail {
    const { self, name, clock } = this.#table.options;
    const now = clock.now();
    return this.detail(self) ?? { ...this.#table.create(self, now).detail(now, null), name };
  }

  ownConditions(): readonly Condition[] {
    return this.#table.nodes.get(this.#table.options.self)?.conditions ?? [];
  }

  proof(id: NodeId): NodeProof | null {
    const node = this.#table.nodes.get(id);
    return node === undefined ? null : proofOf(node, this.#table.options.clock.now());
  }

  record<Value>(kind: RecordKind<Value>, id: NodeId): Value | undefined {
    return this.#table.sources.records.read(kind, id);
  }

  hasRecord(kind: number, id: NodeId): boolean {
    return this.#table.sources.records.has(kind, id);
  }

  lostPeersOf(id: NodeId): readonly BundleReference[] {
    const payload = this.#table.sources.storedWith(id, kinds.lostPeers)?.bundle.payload(kinds.lostPeers);
    return (payload && decodeBundleReferences(payload)) ?? [];
  }

  /** Returns a number that grows whenever any node's record of this kind changes. */
  recordRevision(kind: number): number {
    return this.#table.sources.records.revisionOf(kind);
  }

  /** Calls `listener` whenever any node publishes a new record of this kind. */
  onRecord<Value>(kind: RecordKind<Value>, listener: (node: NodeId, value: Value) => void): void {
    this.#updater.onRecord(kind, listener);
  }

  /** Returns how many records could not be decoded since the start, by record type. */
  unreadable(): Readonly<Record<string, number>> {
    return { ...this.#updater.unreadable };
  }

  peers(): Peer[] {
    return this.#updater.peers.list(
      this.#table.options.clock.now(),
      (id) => this.#table.nameOf(id),
      this.#table.options.peerStatistics,
    );
  }

  addEvent(event: TimelineEvent): void {
    this.#table.timeline.addEvent(event);
  }

  timeline(): TimelineEvent[] {
    return this.#table.timeline.events;
  }
}
