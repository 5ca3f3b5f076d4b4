/**
 * Live samples give a reader, a node whose API somebody reads, fresh values of an idle network (PROTOCOL 8.17).
 *
 * A live sample is a signed bundle that travels only to the readers, up the broadcast tree of each reader. The nodes on
 * the way neither verify nor store it, so the cost of the whole network grows with N instead of N squared. A reader
 * keeps the newest live sample of each origin beside the stored bundles. Failure detection, anti-entropy and the
 * broadcast trees never see it, so all nodes still base their decisions on the same bundles.
 *
 * A live record, which is a member's report in a trace, takes the same way. The reader passes it on, and keeps nothing.
 */
import { plausibleAgeMs } from '../admission/bundle-checks.ts';
import {
  type DecodedBundle,
  decodeBundle,
  kinds,
  peekBundle,
  signatureOfBundle,
  signingInputOfBundle,
} from '../format/bundle.ts';
import type { NodeId } from '../format/bytes.ts';
import { protocolCapabilities } from '../format/capabilities.ts';
import type { LiveSample, RelayedBundle } from '../format/message.ts';
import { traceKindNumber } from '../format/trace.ts';
import { limits } from '../limits.ts';
import { storeViewDigest } from '../membership/view-digest.ts';
import { BoundedMap } from '../state/bounded-map.ts';
import type { Context } from '../state/context.ts';
import type { Origin } from '../state/origin.ts';
import type { StoredBundle } from '../state/stored-bundle.ts';
import type { PeerConnection } from '../state/peers.ts';
import { pick } from '../state/random.ts';
import type { Outbox } from './outbox.ts';

export class LiveSamples {
  readonly #context: Context;
  readonly #outbox: Outbox;
  /** When the lease of each reader ends. */
  readonly #leases = new BoundedMap<NodeId, number>(limits.maxWatchers);

  constructor(context: Context, outbox: Outbox) {
    this.#context = context;
    this.#outbox = outbox;
  }

  setLease(reader: Origin, untilMs: number): void {
    if (untilMs > this.#context.nowMs) this.#leases.set(reader.id, untilMs);
    else this.#leases.delete(reader.id);
  }

  /** Returns the present members whose lease has not ended. This node may be one of them. */
  readers(): Origin[] {
    const { origins, nowMs } = this.#context;
    const readers: Origin[] = [];
    for (const [id, untilMs] of this.#leases) {
      const reader = origins.get(id);
      if (untilMs <= nowMs) this.#leases.delete(id);
      else if (reader?.isPresent === true) readers.push(reader);
    }
    return readers;
  }

  /** With many readers, one broadcast costs less than a copy for each reader. A reader of 0.10.0 needs the broadcast. */
  get canSendRecords(): boolean {
    const { capabilities, sequence } = this.#context;
    const readers = this.readers();
    if (sequence === 0 || readers.length === 0 || readers.length > limits.maxReaders) return false;
    return readers.every((reader) => capabilities.originHas(reader, protocolCapabilities.liveRecords));
  }

  /** Shows a signed live sample or live record of this node in its own view, and sends the bundle to each reader. */
  publish(bytes: Uint8Array): void {
    const decoded = decodeBundle(bytes);
    const relayed = { bytes, hops: 0, ageMs: 0 };
    if (decoded.ok) this.#keep(decoded.value, relayed, null, this.#context.nowMs);
    for (const reader of this.readers()) if (!reader.isSelf) this.#forward(reader, relayed, null);
  }

  onMessage(peer: PeerConnection, { reader: prefix, bundle }: LiveSample): void {
    if (!peer.quota.liveSamples.tryTake(1, this.#context.nowMs))
      return this.#context.reportLimitReached('maxLiveSamplesPerSecond');
    const reader = this.readers().find((origin) => origin.compareToPrefix(prefix) === 0);
    if (reader?.isSelf === true) this.#verify(bundle, peer);
    else if (reader !== undefined && bundle.hops < limits.maxLiveHops) this.#forward(reader, bundle, peer);
  }

  #forward(reader: Origin, { bytes, hops, ageMs }: RelayedBundle, sender: PeerConnection | null): void {
    const next = this.#nextHop(reader, sender);
    if (next === undefined) return;
    const bundle = { bytes, hops: hops + 1, ageMs: ageMs + next.roundTripMs / 2 };
    // The next sample soon replaces a lost sample, but a lost record would stay missing.
    const decoded = decodeBundle(bytes);
    const delivery = decoded.ok && decoded.value.has(traceKindNumber) ? 'reliable' : 'best-effort';
    this.#outbox.send(next, { type: 'live', reader: reader.prefix, bundle }, delivery);
  }

  /** Returns the reader itself, or else the peer that delivers the reader's bundles. Any other peer bridges a broken tree. */
  #nextHop(reader: Origin, sender: PeerConnection | null): PeerConnection | undefined {
    const { peers, config } = this.#context;
    const known = peers.findConnected(reader.id) ?? reader.parent;
    if (known !== null && known !== sender) return known;
    return pick(
      config.random,
      peers.connected().filter((peer) => peer !== sender),
    );
  }

  /** Drops an invalid sample without blaming the peer, which has relayed the sample unverified. */
  #verify(relayed: RelayedBundle, peer: PeerConnection): void {
    const { config, requests, allocator, nowMs } = this.#context;
    const { bytes } = relayed;
    const header = peekBundle(bytes);
    const decoded = decodeBundle(bytes);
    if (header === null || !header.hasClusterTag(config.clusterTag) || !decoded.ok) return;
    const bundle = decoded.value;
    if (bundle.origin === config.self || this.#originOfNew(bundle) === undefined) return;
    if (peer.quota.pendingVerifications >= limits.maxPeerPendingVerifications)
      return this.#context.reportLimitReached('maxPeerPendingVerifications');
    peer.quota.pendingVerifications += 1;
    const message = signingInputOfBundle(bytes, allocator);
    requests.verifySignature({ publicKey: header.origin, message, signature: signatureOfBundle(bytes) }, (isValid) => {
      peer.quota.pendingVerifications -= 1;
      if (isValid) this.#keep(bundle, relayed, peer, nowMs);
    });
  }

  /**
   * Returns the origin of the bundle if the origin is present, and if the bundle has only a step of a trace, or only a sample
   * that is newer than everything known of the origin.
   */
  #originOfNew(bundle: DecodedBundle): Origin | undefined {
    const origin = this.#context.origins.get(bundle.origin);
    if (origin?.isPresent !== true || bundle.kinds.length !== 1) return undefined;
    if (bundle.incarnation !== origin.incarnation || bundle.incarnation === origin.equivocatedIncarnation)
      return undefined;
    const isNewest = bundle.sequence > Math.max(origin.sequence, origin.liveSample?.bundle.sequence ?? 0);
    return bundle.has(traceKindNumber) || (bundle.has(kinds.sample) && isNewest) ? origin : undefined;
  }

  #keep(decoded: DecodedBundle, relayed: RelayedBundle, via: PeerConnection | null, arrivedAtMs: number): void {
    const origin = this.#originOfNew(decoded);
    if (origin === undefined) return;
    if (!decoded.has(kinds.sample))
      return this.#context.emit({ type: 'live-record-received', origin: origin.id, bundle: decoded });
    const { hops } = relayed;
    const ageMs = plausibleAgeMs(relayed.ageMs, decoded, origin, arrivedAtMs);
    const bundle = this.#context.allocator.retainBundle(decoded);
    origin.liveSample = { bundle, hops, createdAtMs: arrivedAtMs - ageMs, currentKinds: bundle.kinds };
    storeViewDigest(origin, bundle);
    this.#context.emit({
      type: 'bundle-merged',
      origin: origin.id,
      bundle,
      kinds: bundle.kinds,
      dropped: [],
      via: via?.id ?? null,
      hops,
      ageMs,
      path: 'live',
    });
  }
}

/** Drops the live sample of an origin once a stored sample or a new incarnation has superseded it. */
export function dropSupersededLiveSample(origin: Origin, { bundle }: StoredBundle): void {
  const live = origin.liveSample?.bundle;
  if (live === undefined) return;
  if (bundle.incarnation > live.incarnation || (bundle.sequence > live.sequence && bundle.has(kinds.sample)))
    origin.liveSample = null;
}

/** Returns the current bundles of an origin together with its live sample, newest first. */
export function bundlesWithLiveSample({ bundles, liveSample }: Origin): readonly StoredBundle[] {
  if (liveSample === null) return bundles;
  return [liveSample, ...bundles].sort((a, b) => b.bundle.sequence - a.bundle.sequence);
}
