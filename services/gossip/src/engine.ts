/**
 * The protocol as a state machine: an input goes in, a list of outputs comes out. The engine only dispatches; the rules are in
 * the parts that `parts.ts` connects.
 */
import { forgetPressure } from './admission/program-limits.ts';
import type { EngineConfig } from './config.ts';
import { bundlesWithLiveSample } from './dissemination/live-samples.ts';
import { compareViews, runDueTimers } from './due-timers.ts';
import type { Engine, Unconfirmed, Wakeup } from './engine-interface.ts';
import { type EngineStatistics, storeStatisticsOf } from './engine-statistics.ts';
import type { NodeId } from './format/bytes.ts';
import { protocolCapabilities } from './format/capabilities.ts';
import type { Input, Now, RememberedPeer } from './input.ts';
import { dispatchMessage, onMessage } from './messages.ts';
import type { Output } from './output.ts';
import { Parts } from './parts.ts';
import type { Capability } from './state/capabilities.ts';
import type { PeerConnection } from './state/peers.ts';
import type { StoredBundle } from './state/stored-bundle.ts';

export type { Engine, Wakeup };

const noBundles: readonly StoredBundle[] = [];

export function createEngine(config: EngineConfig): Engine {
  return new GossipEngine(config);
}

class GossipEngine implements Engine {
  readonly #parts: Parts;

  constructor(config: EngineConfig) {
    this.#parts = new Parts(config, dispatchMessage);
  }

  step(input: Input, now: Now): Output[] {
    this.#parts.context.now = now;
    const { catchUpPhase } = this.#parts.context;
    const wasWithdrawn = catchUpPhase.isWithdrawn(now.monotonicMs);
    dispatch(this.#parts, input);
    if (catchUpPhase.isActive) this.#parts.antiEntropy.continuePhase(this.#parts.admission.pendingVerifications);
    if (wasWithdrawn && !catchUpPhase.isActive) this.#parts.detector.onTreesRejoined();
    this.#parts.outbox.flush();
    this.#parts.questions.queue.flush();
    this.#parts.programQueue.flush();
    if (this.#parts.programQueue.isEmpty && !this.#parts.handover.awaitsFarewellReceipt)
      this.#parts.publisher.completeLeaveIfSent();
    this.#parts.context.hasJoined ||= this.knowsAllMembers();
    return this.#parts.context.takeOutputs();
  }

  nextWakeup(toleranceMs?: number): Wakeup | null {
    return this.#parts.context.timers.next(toleranceMs);
  }

  sampleIntervalMs(): number {
    return this.#parts.context.sampleIntervalMs;
  }

  isWatched(): boolean {
    return this.#parts.watchedNodes.isShownInFull;
  }

  getsLiveRecords(): boolean {
    return this.#parts.watchedNodes.getsLiveRecords;
  }

  isIdle(): boolean {
    return this.#parts.context.isSavingWork;
  }

  measurementIntervalMs(): number {
    return this.#parts.publisher.measurementIntervalMs;
  }

  scrapePaceMs(): number | null {
    const { hasJoined, scrapePace } = this.#parts.context;
    // A member that has not heard all others cannot rule out a scraped node.
    if (!hasJoined) return 0;
    return scrapePace.isNetworkScraped ? scrapePace.ofNetwork(protocolCapabilities.sparse) : null;
  }

  bundlesOf(origin: NodeId): readonly StoredBundle[] {
    return this.#parts.context.origins.get(origin)?.bundles ?? noBundles;
  }

  shownBundlesOf(id: NodeId): readonly StoredBundle[] {
    const origin = this.#parts.context.origins.get(id);
    return origin === undefined ? noBundles : bundlesWithLiveSample(origin);
  }

  nodesWithout(capability: Capability): NodeId[] {
    return this.#parts.context.capabilities.nodesWithout(capability);
  }

  isRevoked(node: NodeId): boolean {
    return this.#parts.isRevoked(node);
  }

  rememberedPeers(): readonly RememberedPeer[] {
    return this.#parts.overlay.addresses.remembered.all();
  }

  hasRunningSeed(): boolean {
    return this.#parts.overlay.addresses.hasRunningSeed;
  }

  knowsAllMembers(): boolean {
    return this.#parts.admission.pendingVerifications === 0 && this.#parts.detector.hasHeardAll();
  }

  unconfirmed(): Unconfirmed {
    return this.#parts.handover.status();
  }

  statistics(): EngineStatistics {
    const { pendingVerifications } = this.#parts.admission;
    return { ...storeStatisticsOf(this.#parts.context), pendingVerifications, ...this.#parts.overlay.statistics() };
  }
}

// oxlint-disable-next-line complexity
function dispatch(parts: Parts, input: Input): void {
  switch (input.type) {
    case 'started':
      parts.idleMode.onJoining();
      parts.detector.start();
      parts.eventLog.start();
      parts.isolation.start();
      parts.antiEntropy.start();
      return parts.overlay.start();
    case 'wake-up':
      return runDueTimers(parts);
    case 'sampled':
      parts.idleMode.update();
      if (parts.publisher.isRunning) parts.publisher.onSampled(compareViews(parts), input.values, input.slowValues);
      return;
    case 'descriptor-changed':
      return parts.publisher.setDescriptor(input.descriptor);
    case 'records-submitted':
      return parts.publisher.submitRecords(input.records);
    case 'records-restored':
      parts.detector.onFailedBefore(input.failed ?? []);
      for (const { bytes, ageMs } of input.bundles)
        parts.admission.receive({ bytes, via: null, hops: 0, ageMs, path: 'restored' });
      return;
    case 'peers-restored':
      return input.peers.forEach((peer) => parts.overlay.addresses.remembered.add(peer));
    case 'node-watched':
      return parts.watchedNodes.watch(input.node);
    case 'network-watched':
      return parts.watchedNodes.watchNetwork();
    case 'network-scraped':
      return parts.publisher.onScraped(input.intervalMs);
    case 'question-submitted':
      return parts.questions.own.submit(input);
    case 'answer-submitted':
      return parts.questions.relay.answer(input.question, input.payload);
    case 'turn-wanted':
      return parts.turns.request();
    case 'values-submitted':
      return parts.turns.publishValues(input.records);
    case 'events-submitted':
      return parts.turns.publishEvents(input.events);
    case 'handover-wanted':
      return parts.handover.hurry();
    case 'alone-on-purpose':
      parts.eventLog.onAloneOnPurpose();
      return parts.handover.clear();
    case 'credential-renewed':
      return parts.publisher.renewCredential(input.credential);
    case 'trust-changed':
      parts.admission.onTrustChanged();
      parts.eventLog.onTrustChanged();
      return parts.credentials.reverifyAll();
    case 'revocations-changed':
      return parts.applyRevocations(input.revoked);
    case 'discovered':
      return parts.overlay.onDiscovered(input.addresses);
    case 'seeds-replaced':
      return parts.overlay.onSeedsReplaced();
    case 'address-changed':
      return parts.overlay.onAddressChanged(input.address);
    case 'lan-identified':
      return parts.overlay.waysOut.onLanIdentified(input.lanId);
    case 'dial-wanted':
      return void parts.overlay.dialOnce(input.address);
    case 'dial-failed':
      return parts.overlay.onDialFailed(input.address, input.reason);
    case 'dialled-self':
      return parts.overlay.addresses.markOwn(input.address);
    case 'connection-opened':
      if (input.direction === 'dialled') parts.overlay.onDialConnected(input.address);
      return parts.connections.onOpened(input);
    case 'connection-closed':
      return parts.connections.onClosed(input);
    case 'message-received':
      return onMessage(parts, input);
    case 'messages-sent':
      return withPeer(parts, input.connection, (peer) => parts.outbox.onSent(peer, input.count));
    case 'round-trip-measured':
      return withPeer(parts, input.connection, (peer) => (peer.roundTripMs = input.milliseconds));
    case 'signed':
    case 'signature-verified':
    case 'credential-verified':
      return parts.context.requests.resolve(input);
    case 'stalled':
      forgetPressure(parts.context);
      parts.isolation.onOwnAbsence(input.milliseconds);
      return parts.detector.onStalled(input.milliseconds);
    case 'lagged':
      return parts.context.slowdown.onLagged(parts.context.nowMs, parts.context.presentCount);
    case 'leaving':
      return parts.leave(input.retires ?? false);
  }
}

function withPeer(parts: Parts, connection: number, act: (peer: PeerConnection) => void): void {
  const peer = parts.context.peers.get(connection);
  if (peer !== undefined) act(peer);
}
