/** Updates this node's picture of the network from the events of the gossip engine. */
import { type Absence, type Agreement } from '@starling/contract';
import { type Condition, conditionsKind } from '../records/conditions.ts';
import { isDecodable, type RecordKind } from '../records/record-kind.ts';
import {
  ageOfSlowSample,
  type Bundle,
  type EngineEvent,
  equalBytes,
  kinds,
  type NodeId,
  type Now,
  type RejectionReason,
} from '@starling/gossip';
import { Anomalies } from './anomalies.ts';
import { printableReason } from './event-timeline.ts';
import { describeIsolation, Isolation } from './isolation.ts';
import type { NodeRecord } from './node-record.ts';
import { type NodeTable, podUidLabel } from './node-table.ts';
import { describeForgetting } from '../past/copies/lifecycle-events.ts';
import type { NetworkPast } from '../past/copies/network-past.ts';
import type { SampleContext } from '../past/copies/recent-samples.ts';
import { PeerList } from './peer-list.ts';

/**
 * The reasons for rejecting a record that are left out of the timeline. They are either normal (PROTOCOL 5), or already
 * reported as two processes using the same node key.
 */
const routineRejections: ReadonlySet<RejectionReason> = new Set<RejectionReason>([
  'superseded',
  'departed',
  'revoked',
  'credential-missing',
  'overloaded',
  'over-budget',
  'too-old',
  'own-identity',
  'equivocation',
]);

type EventOf<Type extends EngineEvent['type']> = Extract<EngineEvent, { type: Type }>;

export class ViewUpdater {
  readonly anomalies: Anomalies;
  readonly isolation: Isolation;
  readonly peers = new PeerList();
  /** Records rejected since the start, by reason. */
  readonly rejected: Record<string, number> = {};
  /** How many records could not be decoded since the start, by record type. */
  readonly unreadable: Record<string, number>;
  agreement: Agreement = { agreeing: 0, total: 0, views: 0 };
  /**
   * After its start, a node in a large network first downloads the state of the other nodes. This is when the download
   * began; null once it is complete.
   */
  catchingUpSince: Now | null = null;
  isFetchingHistories = false;
  /** The words for the timeline when this node has a peer again. */
  #endOfIsolation = '';
  readonly #table: NodeTable;
  readonly #past: NetworkPast;
  readonly #recordListeners: { readonly kind: number; readonly listener: (node: NodeId, value: unknown) => void }[] =
    [];

  constructor(table: NodeTable, past: NetworkPast) {
    this.#table = table;
    this.#past = past;
    this.unreadable = Object.fromEntries(table.options.kinds.map(({ name }) => [name, 0]));
    this.anomalies = new Anomalies(table);
    this.isolation = new Isolation(table.options.clock.now(), table.options.areSeedsRunningNodes);
  }

  /** Applies one event of the gossip engine. Call this method for every event, in order. */
  // oxlint-disable-next-line complexity
  onEvent(event: EngineEvent, now: Now): void {
    const timeline = this.#table.timeline;
    this.isolation.onEvent(event, now);
    switch (event.type) {
      case 'bundle-merged':
        return this.#onMerged(event, now);
      case 'bundle-rejected':
        return this.#onRejected(event, now);
      case 'credential-admitted':
        return this.#onCredential(event, now);
      case 'member-changed':
        return this.#onMember(event, now);
      case 'member-unheard':
        return this.#onUnheard(event);
      case 'member-untrusted':
        return this.#onUntrusted(event);
      case 'member-forgotten':
        return this.#onForgotten(event, now);
      case 'equivocation-proven':
        return this.#onEquivocation(event, now);
      case 'leaf-reused': {
        const [first, second] = [event.first, event.second].map((id) => timeline.displayName(id));
        const text = `${second} presents the certificate of ${first} and is rejected`;
        return timeline.addRejection('certificate', event.second, text, now);
      }
      case 'budget-exceeded': {
        const text = `${timeline.displayName(event.origin)} sends more than its share of the network`;
        return timeline.addRejection('over-budget', event.origin, text, now);
      }
      case 'own-identity-conflict':
        return this.anomalies.onKeyConflict(this.#table.options.self, now);
      case 'peer-up':
      case 'peer-down':
      case 'peer-push-changed':
        return this.#onPeer(event, now);
      case 'peer-refused': {
        const peer = event.peer === null ? '' : ` from ${timeline.displayName(event.peer)}`;
        const text = `Rejected a connection${peer}: ${printableReason(event.reason)}`;
        return timeline.addRejection('connection', event.peer, text, now);
      }
      case 'views-compared':
        this.agreement = { agreeing: event.agreeing, total: event.total, views: event.views };
        timeline.followClock(now);
        this.anomalies.update(now);
        this.#updateIsolation(now);
        return this.#table.notify((listener) => listener.onStatisticsChanged?.({ refused: false }));
      case 'catch-up-changed':
        this.catchingUpSince = event.isActive ? (this.catchingUpSince ?? now) : null;
        this.isFetchingHistories = event.hasPresent === true;
        return this.#table.notify((listener) => listener.onStatisticsChanged?.({ refused: false }));
      case 'forgotten-member-listed':
      case 'dial-failed':
      case 'duplicate-received':
      case 'message-counted':
      case 'limit-reached':
      case 'anti-entropy-ended':
      case 'slowdown-changed':
      case 'live-record-received':
      case 'question-received':
      case 'answer-received':
      case 'question-ended':
      case 'turn-granted':
      case 'events-received':
      case 'events-missed':
        return;
    }
  }

  /**
   * Call this method when Kubernetes gives a new reason why a pod is gone. Returns the Starling nodes that ran in the
   * pod and are now absent, each with that reason.
   */
  onAbsence(podUid: string): { readonly node: NodeId; readonly reason: Absence['reason'] }[] {
    const now = this.#table.options.clock.now();
    const affected = [...this.#table.nodes.values()].filter(
      (node) => node.state !== 'alive' && node.labels[podUidLabel] === podUid,
    );
    return affected.flatMap((node) => {
      const absence = this.#table.absenceOf(node);
      if (absence !== null) this.#table.timeline.addAbsence(node.id, absence, now);
      this.#table.notifyChanged(node.id);
      return absence === null ? [] : [{ node: node.id, reason: absence.reason }];
    });
  }

  /** Calls `listener` whenever any node publishes a new record of this kind. */
  onRecord<Value>(kind: RecordKind<Value>, listener: (node: NodeId, value: Value) => void): void {
    this.#recordListeners.push({ kind: kind.number, listener: (node, value) => listener(node, value as Value) });
  }

  #onMerged(event: EventOf<'bundle-merged'>, now: Now): void {
    const { origin, bundle, ageMs } = event;
    const node = this.#table.getOrCreate(origin, now);
    if (node === undefined) return;
    const isSelf = origin === this.#table.options.self;
    const unreadableBefore = node.records.unreadable;
    // A node that has stayed alive since its last sample has skipped only measurements that showed no change.
    const isUnbroken = node.state === 'alive' && node.incarnation === bundle.incarnation;
    const unbrokenMs = isUnbroken ? now.monotonicMs - node.stateSinceMs : 0;
    const previous = event.kinds.map((kind) => node.records.cached(kind));
    if (node.incarnation > 0 && bundle.incarnation > node.incarnation) this.#past.onRestart(node, ageMs, now);
    const isDescribed = node.merge(event, now.monotonicMs);
    this.#hideFailureOfDeparted(node);
    node.cachedStatus = null;
    for (const { kind, payload } of bundle.records) {
      if (!event.kinds.includes(kind)) continue;
      this.#storeSample(node, event, { kind, payload }, now.monotonicMs - ageMs, unbrokenMs);
      const featureKind = this.#table.sources.kinds.get(kind);
      if (featureKind !== undefined && isDecodable(featureKind))
        this.#onFeatureRecord(node, featureKind, payload, previous[event.kinds.indexOf(kind)]);
    }
    // Check whether two processes use this node key, but only for other nodes. For this node's own key, the gossip
    // engine does the check.
    if (node.isTakeover() && !isSelf) this.anomalies.onKeyConflict(origin, now, { raisedTo: node.incarnation });
    // Skip the clock comparison for a message that was loaded from disk, because its age is only an estimate.
    if (event.path !== 'restored')
      this.anomalies.measureClock(origin, isSelf ? 0 : bundle.timeMs + ageMs - now.wallMs, now);
    // Add a "restarted" event to the timeline only if the node never appeared to be down. If it did appear down, the
    // event for its return already mentions the restart.
    const restart = node.state === 'alive' && !this.anomalies.isKeyShared(origin) ? node.takeRestart() : undefined;
    if (restart !== undefined) this.#table.timeline.addRestart(node, restart, now);
    const hasNewState = event.kinds.includes(conditionsKind.number) || node.records.unreadable !== unreadableBefore;
    this.#table.notifyChanged(origin, isDescribed ? 'description' : hasNewState ? 'state' : 'record');
  }

  #storeSample(
    node: NodeRecord,
    { bundle, path }: EventOf<'bundle-merged'>,
    { kind, payload }: Bundle['records'][number],
    atMs: number,
    unbrokenMs: number,
  ): void {
    const sample = node.metrics.sampleOf(kind, payload);
    if (sample === null) return;
    const { incarnation } = bundle;
    const store = ({ previous, isAfterBreak = false }: SampleContext): number | undefined =>
      this.#past.recent.add(node.id, sample.metrics, sample.values, atMs, {
        waitedMs: kind === kinds.slowSample ? ageOfSlowSample(payload) : 0,
        unbrokenMs,
        incarnation,
        previous,
        isAfterBreak,
      });
    // All nodes must serve the same counters. Only readers get a live sample, and the age of a restored sample is an estimate.
    if (path === 'live' || path === 'restored') store({});
    else node.metrics.counters.add(kind, bundle, atMs, store);
  }

  /** The old records of a departed node are about to be dismissed, and must not show the node as missing until then. */
  #hideFailureOfDeparted(node: NodeRecord): void {
    if (node.state === 'failed' && this.#table.options.hasDeparted?.(node.id) === true) node.state = 'suspect';
  }

  #onFeatureRecord(node: NodeRecord, kind: RecordKind, payload: Uint8Array, previous: unknown): void {
    const listeners = this.#recordListeners.filter((entry) => entry.kind === kind.number);
    // Cache only what is read soon, because a record such as the history would take much memory there.
    const isReadSoon = kind.showsFault !== undefined || listeners.length > 0;
    const value = isReadSoon ? node.records.decode(kind, payload) : kind.decode(payload);
    node.records.setReadable(kind.name, value !== null);
    if (value === null) {
      this.unreadable[kind.name] = (this.unreadable[kind.name] ?? 0) + 1;
      // If a node's alerts cannot be decoded, clear them. The tracker then treats them as unknown.
      if (kind.number === conditionsKind.number) node.conditions = [];
      return;
    }
    if (kind.number === conditionsKind.number) node.conditions = value as readonly Condition[];
    if (kind.showsFault?.(value, previous) === true) this.#table.notifyChanged(node.id, 'state');
    for (const { listener } of listeners) listener(node.id, value);
  }

  #updateIsolation(now: Now): void {
    const { self, areSeedsUnresolved, lacksRunningSeed } = this.#table.options;
    const isOtherPresent =
      this.peers.size > 0 ||
      [...this.#table.nodes.values()].some(
        ({ id, state }) => id !== self && (state === 'alive' || state === 'suspect'),
      );
    const situation = {
      peers: this.peers.size,
      isOtherPresent,
      isOtherKnown: this.#table.nodes.size > 1,
      areSeedsUnresolved: areSeedsUnresolved?.() ?? false,
      lacksRunningSeed: lacksRunningSeed?.() ?? false,
    };
    if (!this.isolation.update(situation, now)) return;
    const name = this.#table.timeline.displayName(self);
    if (this.isolation.cutOffSince === null)
      return this.#table.timeline.add('recovered', self, `${name} ${this.#endOfIsolation}.`, now);
    const members = [...this.#table.nodes.values()].filter(({ state }) => state !== 'left');
    const { start, end } = describeIsolation(
      self,
      members.map((node) => ({ id: node.id, isExpired: node.certificateExpiredAt(now) !== undefined })),
    );
    this.#endOfIsolation = end;
    this.#table.timeline.add('cut-off', self, `${name} ${start}.`, now);
  }

  #onRejected({ origin, via, reason }: EventOf<'bundle-rejected'>, now: Now): void {
    this.rejected[reason] = (this.rejected[reason] ?? 0) + 1;
    this.#table.notify((listener) => listener.onStatisticsChanged?.({ refused: true }));
    if (routineRejections.has(reason)) return;
    const of = origin === null ? '' : ` of ${this.#table.timeline.displayName(origin)}`;
    const from = via === null ? '' : ` received from ${this.#table.timeline.displayName(via)}`;
    this.#table.timeline.addRejection(reason, origin, `Rejected a record${of}${from}: ${reason}`, now);
  }

  #onCredential({ origin, facts, credential }: EventOf<'credential-admitted'>, now: Now): void {
    const node = this.#table.getOrCreate(origin, now);
    if (node === undefined) return;
    // Compare the certificates' fingerprints to see whether the certificate is really new. A node also announces its
    // old certificate again after each restart.
    const isNewCertificate = node.facts !== null && !equalBytes(node.facts.leafFingerprint, facts.leafFingerprint);
    node.facts = facts;
    node.isUntrusted = false;
    node.credential = credential;
    const notAfter = new Date(facts.notAfterMs).toISOString();
    if (isNewCertificate && !this.anomalies.isKeyShared(origin))
      this.#table.timeline.add(
        'certificate',
        origin,
        `${node.name} has a new certificate, valid until ${notAfter}.`,
        now,
      );
    this.#table.notifyChanged(origin);
  }

  /** Shows the node as suspect, like a node that was restored from disk, until the engine has heard it or has failed it. */
  #onUnheard({ origin }: EventOf<'member-unheard'>): void {
    const node = this.#table.nodes.get(origin);
    if (node !== undefined) node.state = 'suspect';
    this.#table.notifyChanged(origin);
  }

  #onUntrusted({ origin }: EventOf<'member-untrusted'>): void {
    const node = this.#table.nodes.get(origin);
    if (node !== undefined) node.isUntrusted = true;
    this.#table.notifyChanged(origin);
  }

  #onMember(event: EventOf<'member-changed'>, now: Now): void {
    const node = this.#table.getOrCreate(event.origin, now);
    if (node === undefined) return;
    node.setState(event.state, now.monotonicMs);
    const restart = event.state === 'alive' ? node.takeRestart() : undefined;
    this.#table.timeline.addStateChange(event, node.status(now, this.#table.absenceOf(node)), now, restart);
    this.#table.notifyChanged(node.id);
  }

  #onForgotten({ origin: id, isRevoked }: EventOf<'member-forgotten'>, now: Now): void {
    const node = this.#table.nodes.get(id);
    if (node === undefined) return;
    this.#table.timeline.add('forgotten', id, describeForgetting(node.name, isRevoked === true), now);
    this.#past.onForgotten(node, isRevoked === true, now);
    this.#table.delete(node);
    this.anomalies.forget(id);
    this.#table.notify((listener) => listener.onNodeForgotten?.(id));
  }

  #onEquivocation({ origin, first, second }: EventOf<'equivocation-proven'>, now: Now): void {
    const node = this.#table.nodes.get(origin);
    if (node === undefined) return;
    node.equivocation = { first, second };
    this.anomalies.onKeyConflict(origin, now, { raisedTo: node.incarnation + 1, isEquivocation: true });
    this.#table.notifyChanged(origin);
  }

  #onPeer(event: EventOf<'peer-up' | 'peer-down' | 'peer-push-changed'>, now: Now): void {
    if (!this.peers.onEvent(event, now)) return;
    this.#table.notify((listener) => listener.onPeersChanged?.());
    // While two processes use the same node key, they keep disconnecting each other. Leave these connection events out
    // of the timeline.
    if (this.anomalies.isKeyShared(event.peer) || this.anomalies.isKeyShared(this.#table.options.self)) return;
    const name = this.#table.timeline.displayName(event.peer);
    if (event.type === 'peer-up') {
      const text = event.direction === 'dialled' ? `Connected to ${name}.` : `Accepted a connection from ${name}.`;
      this.#table.timeline.add('peer-up', event.peer, text, now);
    }
    if (event.type === 'peer-down')
      this.#table.timeline.add(
        'peer-down',
        event.peer,
        `Disconnected from ${name}: ${printableReason(event.reason)}.`,
        now,
      );
  }
}
