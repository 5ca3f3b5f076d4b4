/**
 * The protocol as a state machine: an input goes in, a list of outputs comes out. The engine only dispatches; the rules are in
 * the parts that it connects.
 */
import { Admission } from './admission/admission.js';
import { CredentialRegistry } from './admission/credential-registry.js';
import type { EngineConfig } from './config.js';
import { AntiEntropy } from './dissemination/anti-entropy.js';
import { BroadcastTree } from './dissemination/broadcast-tree.js';
import { HeldBundles } from './dissemination/held-bundles.js';
import { bundlesWithLiveSample, dropSupersededLiveSample, LiveSamples } from './dissemination/live-samples.js';
import { Outbox } from './dissemination/outbox.js';
import { Publisher } from './dissemination/publisher.js';
import { IdleMode } from './dissemination/idle-mode.js';
import { WatchedNodes } from './dissemination/watched-nodes.js';
import type { Engine, Wakeup } from './engine-interface.js';
import { type EngineStatistics, storeStatisticsOf } from './engine-statistics.js';
import type { NodeId } from './format/bytes.js';
import { kinds } from './format/bundle.js';
import { decodeMessage, isUnknownMessage } from './format/codec.js';
import { expandMessage } from './format/compression.js';
import type { Message, Push } from './format/message.js';
import type { Input, Now, RememberedPeer, RevokedIds } from './input.js';
import { ConnectionManager, peerCloseCodes } from './membership/connection-manager.js';
import { Dismissals } from './membership/dismissals.js';
import { FailureDetector } from './membership/failure-detector.js';
import { LostPeers } from './membership/lost-peers.js';
import { Overlay } from './membership/overlay.js';
import { computeViewDigest, storeViewDigest, ViewComparison } from './membership/view-digest.js';
import type { Output } from './output.js';
import { Questions } from './questions/questions.js';
import type { Capability } from './state/capabilities.js';
import { Context } from './state/context.js';
import type { Origin } from './state/origin.js';
import type { StoredBundle } from './state/stored-bundle.js';
import type { PeerConnection } from './state/peers.js';
import type { EngineTimer } from './state/timers.js';

export type { Engine, Wakeup };

const noBundles: readonly StoredBundle[] = [];

export function createEngine(config: EngineConfig): Engine {
  return new GossipEngine(config);
}

class GossipEngine implements Engine {
  readonly #context: Context;
  readonly #outbox: Outbox;
  readonly #credentials: CredentialRegistry;
  readonly #admission: Admission;
  readonly #connections: ConnectionManager;
  readonly #detector: FailureDetector;
  readonly #dismissals: Dismissals;
  readonly #lostPeers: LostPeers;
  readonly #overlay: Overlay;
  readonly #tree: BroadcastTree;
  readonly #antiEntropy: AntiEntropy;
  readonly #heldBundles: HeldBundles;
  readonly #publisher: Publisher;
  readonly #watchedNodes: WatchedNodes;
  readonly #liveSamples: LiveSamples;
  readonly #idleMode: IdleMode;
  readonly #viewComparison: ViewComparison;
  readonly #questions: Questions;

  constructor(config: EngineConfig) {
    this.#context = new Context(config);
    this.#outbox = new Outbox(this.#context);
    this.#liveSamples = new LiveSamples(this.#context, this.#outbox);
    this.#idleMode = new IdleMode(this.#context, this.#liveSamples);
    this.#viewComparison = new ViewComparison(this.#context);
    this.#questions = new Questions(this.#context, this.#outbox, (via, why) => this.#connections.refuse(via, why));
    this.#tree = new BroadcastTree(this.#context, this.#outbox);
    this.#antiEntropy = new AntiEntropy(this.#context, this.#outbox);
    this.#heldBundles = new HeldBundles(this.#context);
    this.#credentials = new CredentialRegistry(this.#context, {
      onUntrusted: (origin) => this.#stopHearing(origin),
      onReplaced: (origin) => this.#detector.onCredentialReplaced(origin),
    });
    this.#admission = new Admission(this.#context, this.#credentials, {
      onMerged: (origin, stored, arrival, previousState, isHistorical) => {
        dropSupersededLiveSample(origin, stored);
        if (stored.bundle.sequence === origin.sequence && origin.liveSample === null)
          storeViewDigest(origin, stored.bundle);
        const isPushed = arrival.path === 'eager' || arrival.path === 'own';
        if (stored.currentKinds.includes(kinds.descriptor)) this.#context.zone.onDescriptor(origin);
        this.#detector.reportHeartbeat(origin, stored, previousState, {
          isHistorical,
          isPushed,
          isRestored: arrival.path === 'restored',
        });
        this.#tree.broadcast(origin, stored, arrival, previousState);
        if (origin.isTrusted) this.#dismissals.onMerged(stored.bundle);
        this.#lostPeers.onMerged(origin, stored);
        this.#watchedNodes.onMerged(origin, stored);
        this.#idleMode.onMerged(stored, previousState);
        if (previousState === null) for (const held of this.#heldBundles.take(origin.id)) this.#admission.receive(held);
      },
      onDuplicate: (via, { path, hops }, origin) => path === 'eager' && this.#tree.onDuplicate(via, origin, hops),
      onCredentialMissing: (via, prefix) => this.#tree.requestCredential(via, prefix),
      onViolation: (via, reason) => this.#connections.refuse(via, `rejected record: ${reason}`),
      onOwnRecordsDropped: (droppedKinds) => this.#publisher.onRecordsDropped(droppedKinds),
      onOwnConflict: (incarnation, sequence) => {
        this.#publisher.onIdentityConflict(incarnation, sequence);
        // A new incarnation is a new start for the other nodes, which must not wait for the next sample of an idle node.
        this.#idleMode.onJoining();
      },
    });
    this.#connections = new ConnectionManager(this.#context, this.#outbox, {
      onHello: (...hello) => this.#overlay.addresses.recordHello(...hello),
      onPeerUp: (peer) => this.#onPeerUp(peer),
      onPeerDown: (...down) => this.#onPeerDown(...down),
      reportLeafReuse: (facts) => this.#credentials.reportReuse(facts),
      onDisconnected: (facts) => this.#credentials.onDisconnected(facts),
      onDialledSelf: (address) => this.#overlay.addresses.markOwn(address),
    });
    this.#overlay = new Overlay(this.#context, this.#outbox, this.#connections);
    this.#detector = new FailureDetector(this.#context, {
      onSuspected: (origins) => this.#onSuspected(origins),
      onUnheard: () => this.#watchedNodes.askForSamples(),
      onArchived: (origin) => this.#archive(origin),
      onExpired: (origin) => this.#forget(origin),
      isDismissed: (origin) => this.#dismissals.covers(origin),
    });
    this.#dismissals = new Dismissals(this.#context.origins, (origin) => this.#forget(origin));
    this.#lostPeers = new LostPeers(this.#context, {
      publish: (payload) => this.#publisher.publishNow(kinds.lostPeers, payload),
      onReported: (lost, reporter) => this.#detector.onReportedLost(lost, reporter),
      onLoss: (atMs) => void this.#detector.callRoll(atMs),
      onAnswerExpected: () => this.#publisher.planAnswer(),
      // The request reaches the others if this node reconnects before they have noticed anything.
      onCutOff: () => {
        if (this.#detector.callRoll(this.#context.nowMs)) this.#watchedNodes.askForSamples();
      },
    });
    this.#watchedNodes = new WatchedNodes(this.#context, {
      publish: (payload) => this.#publisher.publishNow(kinds.watched, payload),
      onWatched: () => this.#publisher.requestSample(),
      onLease: (reader, untilMs) => this.#liveSamples.setLease(reader, untilMs),
      onAsked: () => this.#publisher.planAnswer(),
    });
    this.#publisher = new Publisher(this.#context, this.#outbox, this.#watchedNodes, {
      onPublished: (bytes) => this.#admission.receive({ bytes, via: null, hops: 0, ageMs: 0, path: 'own' }),
      onLiveSample: (bytes) => this.#liveSamples.publish(bytes),
      onConditionsChanged: () => {
        this.#watchedNodes.watch(config.self);
        this.#idleMode.attend();
      },
    });
  }

  step(input: Input, now: Now): Output[] {
    this.#context.now = now;
    const { catchUpPhase } = this.#context;
    const wasWithdrawn = catchUpPhase.isWithdrawn(now.monotonicMs);
    this.#dispatch(input);
    if (catchUpPhase.isActive) this.#antiEntropy.continuePhase(this.#admission.pendingVerifications);
    if (wasWithdrawn && !catchUpPhase.isActive) this.#detector.onTreesRejoined();
    this.#outbox.flush();
    this.#questions.queue.flush();
    this.#publisher.completeLeaveIfSent();
    return this.#context.takeOutputs();
  }

  nextWakeup(toleranceMs?: number): Wakeup | null {
    return this.#context.timers.next(toleranceMs);
  }

  sampleIntervalMs(): number {
    return this.#context.sampleIntervalMs;
  }

  isWatched(): boolean {
    return this.#watchedNodes.isShownInFull;
  }

  isIdle(): boolean {
    return this.#context.isSavingWork;
  }

  measurementIntervalMs(): number {
    return this.#publisher.measurementIntervalMs;
  }

  bundlesOf(origin: NodeId): readonly StoredBundle[] {
    return this.#context.origins.get(origin)?.bundles ?? noBundles;
  }

  shownBundlesOf(id: NodeId): readonly StoredBundle[] {
    const origin = this.#context.origins.get(id);
    return origin === undefined ? noBundles : bundlesWithLiveSample(origin);
  }

  nodesWithout(capability: Capability): NodeId[] {
    return this.#context.capabilities.nodesWithout(capability);
  }

  isRevoked(node: NodeId): boolean {
    const { revoked, origins } = this.#context;
    return revoked.has(node, (origins.get(node) ?? origins.tombstone(node))?.credential.facts ?? null);
  }

  rememberedPeers(): readonly RememberedPeer[] {
    return this.#overlay.addresses.remembered.all();
  }

  hasRunningSeed(): boolean {
    return this.#overlay.addresses.hasRunningSeed;
  }

  knowsAllMembers(): boolean {
    return this.#admission.pendingVerifications === 0 && this.#detector.hasHeardAll();
  }

  statistics(): EngineStatistics {
    const { pendingVerifications } = this.#admission;
    return { ...storeStatisticsOf(this.#context), pendingVerifications, ...this.#overlay.statistics() };
  }

  #dispatch(input: Input): void {
    switch (input.type) {
      case 'started':
        this.#idleMode.onJoining();
        this.#detector.start();
        this.#antiEntropy.start();
        return this.#overlay.start();
      case 'wake-up':
        return this.#runDueTimers();
      case 'sampled':
        this.#idleMode.update();
        if (this.#publisher.isRunning) this.#publisher.onSampled(this.#compareViews(), input.values, input.slowValues);
        return;
      case 'descriptor-changed':
        return this.#publisher.setDescriptor(input.descriptor);
      case 'records-submitted':
        return this.#publisher.submitRecords(input.records);
      case 'records-restored':
        this.#detector.onFailedBefore(input.failed ?? []);
        for (const { bytes, ageMs } of input.bundles)
          this.#admission.receive({ bytes, via: null, hops: 0, ageMs, path: 'restored' });
        return;
      case 'peers-restored':
        return input.peers.forEach((peer) => this.#overlay.addresses.remembered.add(peer));
      case 'node-watched':
        return this.#watchedNodes.watch(input.node);
      case 'network-watched':
        return this.#watchedNodes.watchNetwork();
      case 'network-scraped':
        return this.#publisher.onScraped(input.intervalMs);
      case 'question-submitted':
        return this.#questions.own.submit(input);
      case 'answer-submitted':
        return this.#questions.relay.answer(input.question, input.payload);
      case 'credential-renewed':
        return this.#publisher.renewCredential(input.credential);
      case 'trust-changed':
        this.#admission.onTrustChanged();
        return this.#credentials.reverifyAll();
      case 'revocations-changed':
        return this.#applyRevocations(input.revoked);
      case 'discovered':
        return this.#overlay.onDiscovered(input.addresses);
      case 'seeds-replaced':
        return this.#overlay.onSeedsReplaced();
      case 'address-changed':
        return this.#overlay.onAddressChanged(input.address);
      case 'lan-identified':
        return this.#overlay.waysOut.onLanIdentified(input.lanId);
      case 'dial-wanted':
        return void this.#overlay.dialOnce(input.address);
      case 'dial-failed':
        return this.#overlay.onDialFailed(input.address, input.reason);
      case 'dialled-self':
        return this.#overlay.addresses.markOwn(input.address);
      case 'connection-opened':
        if (input.direction === 'dialled') this.#overlay.onDialConnected(input.address);
        return this.#connections.onOpened(input);
      case 'connection-closed':
        return this.#connections.onClosed(input);
      case 'message-received':
        return this.#onMessage(input);
      case 'messages-sent':
        return this.#withPeer(input.connection, (peer) => this.#outbox.onSent(peer, input.count));
      case 'round-trip-measured':
        return this.#withPeer(input.connection, (peer) => (peer.roundTripMs = input.milliseconds));
      case 'signed':
      case 'signature-verified':
      case 'credential-verified':
        return this.#context.requests.resolve(input);
      case 'stalled':
        return this.#detector.onStalled(input.milliseconds);
      case 'lagged':
        return this.#context.slowdown.onLagged(this.#context.nowMs, this.#context.presentCount);
      case 'leaving':
        return this.#publisher.leave(input.retires ?? false);
    }
  }

  #runDueTimers(): void {
    const { timers, nowMs } = this.#context;
    for (let timer = timers.takeDue(nowMs); timer !== null; timer = timers.takeDue(nowMs)) this.#onTimer(timer);
  }

  #onTimer(timer: EngineTimer): void {
    switch (timer) {
      case 'flush':
        // Every step ends with a flush.
        return;
      case 'announce':
        return this.#tree.announce();
      case 'prune':
        return this.#tree.sendPrunes();
      case 'graft':
        return this.#tree.fetchMissing();
      case 'anti-entropy':
        return this.#antiEntropy.round();
      case 'overlay':
        return this.#overlay.maintain();
      case 'handshake':
        return this.#connections.closeExpiredHandshakes();
      case 'detect':
        return this.#checkMembers();
      case 'lost-peers':
        return this.#lostPeers.publish();
      case 'refute':
        return this.#refute();
      case 'watched':
        return this.#watchedNodes.publish();
      case 'ask':
        return this.#watchedNodes.askForSamples();
      case 'answer':
        return this.#publisher.answer();
      case 'questions':
        return this.#questions.own.review();
      case 'farewell':
        return this.#publisher.completeLeave();
    }
  }

  #checkMembers(): void {
    const { catchUpPhase, isIdle, isVigilant } = this.#context;
    if (catchUpPhase.isActive) this.#detector.onCatchingUp();
    this.#detector.checkDeadlines();
    // The application reviews its findings after each comparison, and the next measurement of an idle node may be far off.
    if (isIdle && isVigilant) this.#compareViews();
  }

  /** Reports how many members agree with the view of this node, and returns the digest of that view. */
  #compareViews(): Uint8Array {
    const digest = computeViewDigest(this.#context);
    this.#viewComparison.compare(digest);
    return digest;
  }

  #onSuspected(origins: readonly Origin[]): void {
    this.#idleMode.onEvent();
    this.#tree.findParents(origins);
    // A called member may have answered before this node called it, and would not publish again in time (PROTOCOL 8.16).
    if (origins.some((origin) => origin.awaitsRollCallAnswer && !this.#detector.isReportedLost(origin)))
      this.#watchedNodes.planRequest();
  }

  #onMessage({ connection, bytes: received }: Extract<Input, { type: 'message-received' }>): void {
    const peer = this.#context.peers.get(connection);
    if (peer === undefined) return;
    const bytes = expandMessage(received, this.#context.config.compression);
    if (bytes === null) return this.#connections.refuse(peer, 'malformed message');
    const message = decodeMessage(bytes);
    if (message === null && !isUnknownMessage(bytes)) return this.#connections.refuse(peer, 'malformed message');
    const kind = message?.type ?? 'unknown';
    const bundles = message?.type === 'push' ? message.bundles.length : 0;
    this.#context.emit({ type: 'message-counted', direction: 'received', kind, bytes: received.length, bundles });
    if (message === null) return;
    if (peer.phase === 'connected') this.#dispatchMessage(peer, message);
    else this.#connections.onHandshakeMessage(peer, message, bytes);
  }

  #dispatchMessage(peer: PeerConnection, message: Message): void {
    switch (message.type) {
      case 'hello':
      case 'proof':
        return this.#connections.refuse(peer, `a second ${message.type}`);
      case 'push':
        return this.#onPush(peer, message);
      case 'ihave':
        return this.#tree.onIHave(peer, message.iHaves);
      case 'graft':
        this.#tree.onGraft(peer, message.wanted);
        return this.#antiEntropy.answerGraft(peer, message.wanted);
      case 'prune':
        return this.#tree.onPrune(peer, message.prefixes);
      case 'digest':
        return this.#antiEntropy.onDigest(peer, message);
      case 'digest-reply':
        return this.#antiEntropy.onDigestReply(peer, message);
      case 'join':
        return this.#overlay.onJoin(peer, message);
      case 'branch':
        return this.#overlay.onBranch(peer, message);
      case 'live':
        return this.#liveSamples.onMessage(peer, message);
      case 'question':
        return this.#questions.relay.onQuestion(peer, message);
      case 'answer':
        return this.#questions.relay.onAnswer(peer, message);
    }
  }

  #onPush(peer: PeerConnection, { path, bundles }: Push): void {
    if (path === 'anti-entropy') peer.bundlesReceived += bundles.length;
    for (const { bytes, hops, ageMs } of bundles) {
      if (peer.phase !== 'connected') return;
      const arrival = { bytes, via: peer, hops, ageMs, path };
      if (!this.#heldBundles.hold(arrival)) this.#admission.receive(arrival);
    }
  }

  #onPeerUp(peer: PeerConnection): void {
    this.#overlay.onPeerUp(peer);
    this.#tree.onPeerUp(peer);
    this.#antiEntropy.onPeerUp(peer);
    if (this.#context.peers.connected().length === 1) this.#onFirstPeer();
    this.#idleMode.onEvent();
    for (const bytes of peer.earlyMessages.splice(0)) {
      const message = decodeMessage(bytes);
      if (message !== null && peer.phase === 'connected') this.#dispatchMessage(peer, message);
    }
  }

  #onFirstPeer(): void {
    this.#detector.onFirstPeer();
    this.#idleMode.onJoining();
    // Members that were restored from disk, or suspected while this node was alone, count as alive after their next bundle.
    // A node that knows no member does not ask, because the answers of all nodes would go to all nodes at each join.
    const { config, origins } = this.#context;
    if (config.isIdleEnabled === true && origins.all().some(({ isSelf }) => !isSelf))
      this.#watchedNodes.askForSamples();
  }

  /** Shows that this node is alive while others report it lost (PROTOCOL 8.12). */
  #refute(): void {
    const { origins, config } = this.#context;
    const self = origins.get(config.self);
    if (self !== undefined && this.#detector.isReportedLost(self))
      this.#publisher.publishNow(kinds.lostPeers, this.#lostPeers.payload());
  }

  #onPeerDown(peer: PeerConnection, isLost: boolean): void {
    if (this.#context.peers.connected().length === 0) this.#idleMode.onJoining();
    this.#idleMode.onEvent();
    this.#tree.onPeerDown(peer);
    this.#overlay.onPeerDown(peer, isLost);
    if (isLost && peer.id !== null) this.#lostPeers.onLost(peer.id);
  }

  /** PROTOCOL 5.14. */
  #applyRevocations(ids: RevokedIds): void {
    const { revoked, peers, origins } = this.#context;
    revoked.replace(ids);
    for (const peer of [...peers.all()])
      if (peer.id !== null && revoked.has(peer.id, peer.credentialFacts))
        this.#connections.close(peer, peerCloseCodes.refused, 'revoked');
    for (const origin of origins.all().filter(({ id, credential }) => revoked.has(id, credential.facts)))
      this.#forget(origin);
    this.#dismissals.withdraw((author) => this.isRevoked(author));
  }

  /** The origin stays expected, and fails unless it shows a trusted credential (PROTOCOL 5.9). */
  #stopHearing(origin: Origin): void {
    this.#archive(origin);
    this.#detector.onCredentialReplaced(origin);
    this.#dismissals.withdraw((author) => author === origin.id);
  }

  /** Ends what the protocol does because of the failure, and keeps the records (PROTOCOL 8.9). */
  #archive(origin: Origin): void {
    this.#credentials.releaseLeaf(origin);
    this.#tree.forget(origin);
    origin.isArchived = true;
  }

  #forget(origin: Origin): void {
    this.#archive(origin);
    this.#detector.forget(origin);
    this.#context.origins.forget(origin);
    this.#context.zone.forget(origin);
    this.#overlay.addresses.remembered.removeNode(origin.id);
    const isRevoked = this.#context.revoked.has(origin.id, origin.credential.facts);
    this.#context.emit({ type: 'member-forgotten', origin: origin.id, ...(isRevoked && { isRevoked }) });
  }

  #withPeer(connection: number, act: (peer: PeerConnection) => void): void {
    const peer = this.#context.peers.get(connection);
    if (peer !== undefined) act(peer);
  }
}
