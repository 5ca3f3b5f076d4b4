/** The parts of the engine, and how each of them reacts to what happens in another. */
import { Admission } from './admission/admission.ts';
import { CredentialRegistry } from './admission/credential-registry.ts';
import type { EngineConfig } from './config.ts';
import { AntiEntropy } from './dissemination/anti-entropy.ts';
import { BroadcastTree } from './dissemination/broadcast-tree.ts';
import { HeldBundles } from './dissemination/held-bundles.ts';
import { IdleMode } from './dissemination/idle-mode.ts';
import { dropSupersededLiveSample, LiveSamples } from './dissemination/live-samples.ts';
import { Outbox } from './dissemination/outbox.ts';
import { ProgramQueue } from './dissemination/program-queue.ts';
import { Publisher } from './dissemination/publisher.ts';
import { WatchedNodes } from './dissemination/watched-nodes.ts';
import { kinds } from './format/bundle.ts';
import type { NodeId } from './format/bytes.ts';
import { decodeMessage } from './format/codec.ts';
import { encodeFarewell } from './format/farewell.ts';
import type { Message } from './format/message.ts';
import type { PeerLoss, RevokedIds } from './input.ts';
import { ConnectionManager, peerCloseCodes } from './membership/connection-manager.ts';
import { Dismissals } from './membership/dismissals.ts';
import { FailureDetector } from './membership/failure-detector.ts';
import { LostPeers } from './membership/lost-peers.ts';
import { Overlay } from './membership/overlay.ts';
import { storeViewDigest, ViewComparison } from './membership/view-digest.ts';
import { EventLog } from './programs/event-log.ts';
import { EventRepair } from './programs/event-repair.ts';
import { BundleHandover } from './programs/handover.ts';
import { Isolation } from './programs/isolation.ts';
import { PastBundles } from './programs/past-bundles.ts';
import { Receipts } from './programs/receipts.ts';
import { RunAnnouncements } from './programs/run-announcements.ts';
import { Turns } from './programs/turns.ts';
import { Questions } from './questions/questions.ts';
import { Context } from './state/context.ts';
import type { Origin } from './state/origin.ts';
import type { PeerConnection } from './state/peers.ts';

type MessageHandler = (parts: Parts, peer: PeerConnection, message: Message) => void;

export class Parts {
  readonly context: Context;
  readonly outbox: Outbox;
  readonly credentials: CredentialRegistry;
  readonly admission: Admission;
  readonly connections: ConnectionManager;
  readonly detector: FailureDetector;
  readonly dismissals: Dismissals;
  readonly lostPeers: LostPeers;
  readonly overlay: Overlay;
  readonly tree: BroadcastTree;
  readonly antiEntropy: AntiEntropy;
  readonly heldBundles: HeldBundles;
  readonly publisher: Publisher;
  readonly watchedNodes: WatchedNodes;
  readonly liveSamples: LiveSamples;
  readonly idleMode: IdleMode;
  readonly viewComparison: ViewComparison;
  readonly questions: Questions;
  readonly programQueue: ProgramQueue;
  readonly eventLog: EventLog;
  readonly eventRepair: EventRepair;
  readonly runAnnouncements: RunAnnouncements;
  readonly pastBundles: PastBundles;
  readonly isolation: Isolation;
  readonly handover: BundleHandover;
  readonly receipts: Receipts;
  readonly turns: Turns;

  readonly #dispatchMessage: MessageHandler;

  /** `dispatchMessage` gets the messages that have arrived during a handshake, once the handshake is complete. */
  constructor(config: EngineConfig, dispatchMessage: MessageHandler) {
    this.#dispatchMessage = dispatchMessage;
    this.context = new Context(config);
    this.outbox = new Outbox(this.context);
    this.liveSamples = new LiveSamples(this.context, this.outbox);
    this.idleMode = new IdleMode(this.context, this.liveSamples);
    this.viewComparison = new ViewComparison(this.context);
    this.questions = new Questions(this.context, this.outbox, (via, why) => this.connections.refuse(via, why));
    this.programQueue = new ProgramQueue(this.context, this.outbox);
    this.eventLog = new EventLog(this.context, {
      onIncomplete: (sender, run) => this.eventRepair.plan(sender, run),
      onNews: (sender, run) => this.runAnnouncements.onNews(sender, run),
    });
    this.eventRepair = new EventRepair(this.context, this.outbox, this.programQueue, this.eventLog);
    this.runAnnouncements = new RunAnnouncements(this.context, this.outbox, this.eventLog);
    this.pastBundles = new PastBundles(this.context, this.eventLog, (via) =>
      this.connections.refuse(via, 'rejected record: signature-invalid'),
    );
    this.isolation = new Isolation(this.context, this.eventLog);
    this.handover = new BundleHandover(this.context, this.outbox, this.eventLog, {
      resend: (peer, bundles) => this.eventRepair.send(peer, bundles),
      ping: (peer) => this.programQueue.isEmptyFor(peer) && this.antiEntropy.ping(peer),
    });
    this.receipts = new Receipts(this.context, this.outbox, this.eventLog, (peer, receipt) =>
      this.handover.onReceipt(peer, receipt),
    );
    this.turns = new Turns(this.context, (records, eventCount) => {
      if (!this.publisher.isRunning) return;
      this.publisher.publishProgramData(records);
      this.handover.add(records, eventCount);
    });
    this.tree = new BroadcastTree(this.context, this.outbox, this.programQueue);
    this.antiEntropy = new AntiEntropy(this.context, this.outbox);
    this.heldBundles = new HeldBundles(this.context);
    this.credentials = new CredentialRegistry(this.context, {
      onUntrusted: (origin) => this.#stopHearing(origin),
      onReplaced: (origin) => this.detector.onCredentialReplaced(origin),
    });
    this.admission = new Admission(this.context, this.credentials, {
      onMerged: (origin, stored, arrival, previousState, isHistorical) => {
        dropSupersededLiveSample(origin, stored);
        if (stored.bundle.sequence === origin.sequence && origin.liveSample === null)
          storeViewDigest(origin, stored.bundle);
        const isPushed = arrival.path === 'eager' || arrival.path === 'own';
        if (stored.currentKinds.includes(kinds.descriptor)) this.context.zone.onDescriptor(origin);
        this.detector.reportHeartbeat(origin, stored, previousState, {
          isHistorical,
          isPushed,
          isRestored: arrival.path === 'restored',
        });
        this.tree.broadcast(origin, stored, arrival, previousState);
        if (origin.isTrusted) this.dismissals.onMerged(stored.bundle);
        this.lostPeers.onMerged(origin, stored);
        this.watchedNodes.onMerged(origin, stored);
        this.idleMode.onMerged(stored, previousState);
        if (previousState === null) this.runAnnouncements.onNewOrigin(origin);
        this.eventLog.onAdmitted(origin, stored, arrival);
        if (stored.currentKinds.includes(kinds.capabilities)) this.runAnnouncements.informNewPeers();
        if (origin.isSelf) this.turns.review();
        if (previousState === null) for (const held of this.heldBundles.take(origin.id)) this.admission.receive(held);
      },
      lacksEvents: (bundle) => this.eventLog.lacks(bundle),
      onLateEvents: (origin, stored, arrival) => {
        this.tree.broadcast(origin, stored, arrival, origin.state);
        this.eventLog.onAdmitted(origin, stored, arrival);
      },
      onDuplicate: (via, { path, hops }, origin) => path === 'eager' && this.tree.onDuplicate(via, origin, hops),
      onCredentialMissing: (via, prefix) => this.tree.requestCredential(via, prefix),
      onViolation: (via, reason) => this.connections.refuse(via, `rejected record: ${reason}`),
      onOwnRecordsDropped: (droppedKinds) => this.publisher.onRecordsDropped(droppedKinds),
      onOwnConflict: (incarnation, sequence) => {
        this.publisher.onIdentityConflict(incarnation, sequence);
        // A new incarnation is a new start for the other nodes, which must not wait for the next sample of an idle node.
        this.idleMode.onJoining();
      },
    });
    this.connections = new ConnectionManager(this.context, this.outbox, {
      onHello: (...hello) => this.overlay.addresses.recordHello(...hello),
      onPeerUp: (peer) => this.#onPeerUp(peer),
      onPeerDown: (...down) => this.#onPeerDown(...down),
      reportLeafReuse: (facts) => this.credentials.reportReuse(facts),
      onDisconnected: (facts) => this.credentials.onDisconnected(facts),
      onDialledSelf: (address) => this.overlay.addresses.markOwn(address),
    });
    this.overlay = new Overlay(this.context, this.outbox, this.connections);
    this.detector = new FailureDetector(this.context, {
      onSuspected: (origins) => this.#onSuspected(origins),
      onStateReported: (origin) => {
        this.eventLog.onStateReported(origin);
        this.isolation.onStateReported(origin);
      },
      onUnheard: () => this.watchedNodes.askForSamples(),
      onArchived: (origin) => this.#archive(origin),
      onExpired: (origin) => this.#forget(origin),
      isDismissed: (origin) => this.dismissals.covers(origin),
    });
    this.dismissals = new Dismissals(this.context.origins, (origin) => this.#forget(origin));
    this.lostPeers = new LostPeers(this.context, {
      publish: (payload) => this.publisher.publishNow(kinds.lostPeers, payload),
      onReported: (lost, reporter) => this.detector.onReportedLost(lost, reporter),
      onLoss: (atMs) => void this.detector.callRoll(atMs),
      onAnswerExpected: () => this.publisher.planAnswer(),
      // The request reaches the others if this node reconnects before they have noticed anything.
      onCutOff: () => {
        if (this.detector.callRoll(this.context.nowMs)) this.watchedNodes.askForSamples();
      },
    });
    this.watchedNodes = new WatchedNodes(this.context, {
      publish: (payload) => this.publisher.publishNow(kinds.watched, payload),
      onWatched: () => this.publisher.requestSample(),
      onLease: (reader, untilMs) => this.liveSamples.setLease(reader, untilMs),
      onAsked: () => this.publisher.planAnswer(),
    });
    this.publisher = new Publisher(this.context, this.outbox, this.watchedNodes, {
      onPublished: (bytes) => this.admission.receive({ bytes, via: null, hops: 0, ageMs: 0, path: 'own' }),
      onLiveBundle: (bytes) => this.liveSamples.publish(bytes),
      canSendLiveRecords: () => this.liveSamples.canSendRecords,
      onConditionsChanged: () => {
        this.watchedNodes.watch(config.self);
        this.idleMode.attend();
      },
    });
  }

  /** Publishes the farewell. A program waits for a receipt, since a lost farewell would be a gap for every listener. */
  leave(retires: boolean): void {
    const { origins, config } = this.context;
    this.publisher.leave(encodeFarewell(retires, this.turns.batchCount));
    if (origins.get(config.self)?.isProgram !== true) return;
    this.handover.add([{ kind: kinds.farewell }]);
    this.handover.hurry();
  }

  /** PROTOCOL 5.14. */
  applyRevocations(ids: RevokedIds): void {
    const { revoked, peers, origins } = this.context;
    revoked.replace(ids);
    for (const peer of [...peers.all()])
      if (peer.id !== null && revoked.has(peer.id, peer.credentialFacts))
        this.connections.close(peer, peerCloseCodes.refused, 'revoked');
    for (const origin of origins.all().filter(({ id, credential }) => revoked.has(id, credential.facts)))
      this.#forget(origin);
    this.eventLog.onRevocationsChanged();
    this.dismissals.withdraw((author) => this.isRevoked(author));
  }

  isRevoked(node: NodeId): boolean {
    const { revoked, origins } = this.context;
    return revoked.has(node, (origins.get(node) ?? origins.tombstone(node))?.credential.facts ?? null);
  }

  #onSuspected(origins: readonly Origin[]): void {
    this.idleMode.onEvent();
    this.tree.findParents(origins);
    // A called member may have answered before this node called it, and would not publish again in time (PROTOCOL 8.16).
    if (origins.some((origin) => origin.awaitsRollCallAnswer && !this.detector.isReportedLost(origin)))
      this.watchedNodes.planRequest();
  }

  #onPeerUp(peer: PeerConnection): void {
    this.overlay.onPeerUp(peer);
    this.tree.onPeerUp(peer);
    this.runAnnouncements.onPeerUp(peer);
    this.antiEntropy.onPeerUp(peer);
    this.handover.plan();
    if (this.context.peers.connected().length === 1) this.#onFirstPeer();
    this.idleMode.onEvent();
    for (const bytes of peer.earlyMessages.splice(0)) {
      const message = decodeMessage(bytes);
      if (message !== null && peer.phase === 'connected') this.#dispatchMessage(this, peer, message);
    }
  }

  #onFirstPeer(): void {
    this.detector.onFirstPeer();
    this.isolation.onFirstPeer();
    this.idleMode.onJoining();
    // Members that were restored from disk, or suspected while this node was alone, count as alive after their next bundle.
    // A node that knows no member does not ask, because the answers of all nodes would go to all nodes at each join.
    const { config, origins } = this.context;
    if (config.isIdleEnabled === true && origins.all().some(({ isSelf }) => !isSelf)) this.watchedNodes.askForSamples();
  }

  #onPeerDown(peer: PeerConnection, loss: PeerLoss | null): void {
    if (this.context.peers.connected().length === 0) {
      this.idleMode.onJoining();
      this.isolation.onLastPeerDown();
    }
    this.runAnnouncements.onPeerDown(peer);
    this.idleMode.onEvent();
    this.tree.onPeerDown(peer);
    this.overlay.onPeerDown(peer, loss !== null);
    if (loss !== null && peer.id !== null) this.lostPeers.onLost(peer.id, loss);
  }

  /** The origin stays expected, and fails unless it shows a trusted credential (PROTOCOL 5.9). */
  #stopHearing(origin: Origin): void {
    this.#archive(origin);
    this.detector.onCredentialReplaced(origin);
    this.dismissals.withdraw((author) => author === origin.id);
  }

  /** Ends what the protocol does because of the failure, and keeps the records (PROTOCOL 8.9). */
  #archive(origin: Origin): void {
    this.credentials.releaseLeaf(origin);
    this.tree.forget(origin);
    origin.isArchived = true;
  }

  #forget(origin: Origin): void {
    this.eventLog.onForgotten(origin);
    if (origin.isPresent) this.isolation.onOutOfReach(origin);
    this.#archive(origin);
    this.detector.forget(origin);
    this.context.origins.forget(origin);
    this.context.zone.forget(origin);
    this.overlay.addresses.remembered.removeNode(origin.id);
    const isRevoked = this.context.revoked.has(origin.id, origin.credential.facts);
    this.context.emit({ type: 'member-forgotten', origin: origin.id, ...(isRevoked && { isRevoked }) });
  }
}
