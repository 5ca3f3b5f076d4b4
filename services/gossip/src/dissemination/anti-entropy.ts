/**
 * Anti-entropy (PROTOCOL 9): about once a second, a node sends a random peer a digest of a range of its store. Each side then
 * sends the bundles that the other lacks. This repairs what the broadcast tree did not deliver: losses, partitions, late
 * joiners.
 */
import { isPresentKind, kinds } from '../format/bundle.ts';
import { compareBytes, fromHex, toHex } from '../format/bytes.ts';
import { protocolCapabilities } from '../format/capabilities.ts';
import { prefixBytes } from '../format/codec.ts';
import { isRetirement } from '../format/farewell.ts';
import type { BundleId, Digest, DigestEntry, DigestReply } from '../format/message.ts';
import { limits } from '../limits.ts';
import type { Context } from '../state/context.ts';
import type { Origin } from '../state/origin.ts';
import { type StoredBundle, totalBytes } from '../state/stored-bundle.ts';
import type { OriginTable } from '../state/origins.ts';
import type { PeerConnection } from '../state/peers.ts';
import { pick, randomBetween, randomBytes } from '../state/random.ts';
import { TokenBucket } from '../state/token-bucket.ts';
import type { Outbox } from './outbox.ts';

const minPrefix = new Uint8Array(prefixBytes);
const maxPrefix = new Uint8Array(prefixBytes).fill(0xff);

type ReplyLimit = 'maxDigestReplyBytes' | 'antiEntropyPeerBytesPerSecond' | 'antiEntropyBytesPerSecond';

export class AntiEntropy {
  readonly #context: Context;
  readonly #outbox: Outbox;
  readonly #globalBucket: TokenBucket;
  /** Where the digest of the next round begins. */
  #cursor: Uint8Array = minPrefix;
  /** Whether the whole store was compared with any peer since the phase of catching up began. */
  #hasCompletedPass = false;
  /** The completed passes in which a peer had a backlog. A peer that knows few members itself has no backlog. */
  #completedDownloads = 0;
  /** Whether a digest has asked only for the present, so that the other records need passes of their own. */
  #hasAskedForPresent = false;

  constructor(context: Context, outbox: Outbox) {
    this.#context = context;
    this.#outbox = outbox;
    this.#globalBucket = new TokenBucket(limits.antiEntropyBytesPerSecond, limits.antiEntropyBytesPerSecond, 0);
  }

  start(): void {
    this.#schedule();
  }

  /** Compares the whole store with a new peer, from a random prefix on, so that several peers send different parts (PROTOCOL 9.6). */
  onPeerUp(peer: PeerConnection): void {
    this.#context.catchUpPhase.onPeerUp(this.#context.nowMs);
    this.#beginPass(peer);
    this.#requestCapabilities(peer);
    this.#continueCatchUp(peer);
    const { timers, nowMs, isSavingWork } = this.#context;
    if (isSavingWork) timers.setNoLaterThan('anti-entropy', nowMs + limits.antiEntropyIntervalMs);
  }

  /**
   * Sends a digest to a random peer, and continues with the peers whose whole store is being compared (PROTOCOL 9.1).
   */
  round(): void {
    this.#schedule();
    const { catchUpPhase, origins, nowMs } = this.#context;
    if (catchUpPhase.isActive) {
      const storedBundles = origins.all().reduce((sum, { bundles }) => sum + bundles.length, 0);
      catchUpPhase.checkProgress(storedBundles, nowMs);
    }
    const peers = this.#context.peers.connected();
    for (const peer of peers) {
      if (peer.catchUp === null) continue;
      peer.catchUp.continued = 0;
      this.#continueCatchUp(peer);
    }
    if (catchUpPhase.isActive) return;
    const peer = pick(this.#context.config.random, peers);
    if (peer === undefined || peer.catchUp !== null || this.#isAwaitingReply(peer)) return;
    const to = this.#endOf(this.#cursor, maxPrefix);
    this.#sendDigest(peer, this.#cursor, to);
    this.#cursor = compareBytes(to, maxPrefix) === 0 ? minPrefix : nextPrefix(to);
  }

  /**
   * Called after each step in the phase of catching up (PROTOCOL 9.8). One digest is open at a time, and the next waits until
   * the answer is merged. So each digest lists what all peers have sent so far, and nothing is sent twice.
   */
  continuePhase(pendingVerifications: number): void {
    if (pendingVerifications > limits.catchUpPendingVerifications) return;
    const unfinished = this.#context.peers.connected().filter(({ catchUp }) => catchUp !== null);
    if (unfinished.some((peer) => this.#isAwaitingReply(peer))) return;
    // The others have let the deadline of a digest pass.
    const responsive = unfinished.filter(({ pendingDigest }) => pendingDigest === null);
    if (responsive.length === 0 && this.#hasCompletedPass) return this.#context.catchUpPhase.end();
    const candidates = responsive.length > 0 ? responsive : unfinished;
    const next = candidates.find(({ catchUp }) => (catchUp?.continued ?? 0) <= limits.maxContinuations);
    if (next !== undefined) this.#sendNextOfPass(next);
  }

  /**
   * Sends the bundles that the peer lacks, within the rate limits, and asks for the bundles that this node lacks
   * (PROTOCOL 9.3, 9.4).
   */
  onDigest(peer: PeerConnection, digest: Digest): void {
    if (compareBytes(digest.from, digest.to) > 0 || !isWellFormed(digest)) return;
    const prefixes: Uint8Array[] = [];
    const bundles: StoredBundle[] = [];
    let remainingBytes = this.#availableBytes(peer).bytes;
    let continueAt: Uint8Array | null = null;
    // While this node catches up, all its peers would send the same origins.
    const asks = !this.#context.catchUpPhase.isActive && digest.wantsPresent !== true;
    for (const { origin, entry } of pairWithDigest(this.#context.origins, digest)) {
      const missing =
        origin === undefined ? this.#tombstoneBundlesFor(peer, entry) : this.#answerFor(origin, entry, digest);
      remainingBytes -= totalBytes(missing);
      if (origin !== undefined && remainingBytes < 0) {
        continueAt = origin.prefix;
        break;
      }
      bundles.push(...missing);
      if (asks && entry !== undefined && this.#isBehind(origin, entry)) prefixes.push(entry.prefix);
    }
    this.#sendBundles(peer, 'anti-entropy', bundles);
    this.#outbox.send(peer, { type: 'digest-reply', prefixes, continueAt });
  }

  /** Ends an exchange that this node began: sends what the peer asked for, and resumes where it stopped. */
  onDigestReply(peer: PeerConnection, { prefixes, continueAt }: DigestReply): void {
    const { origins } = this.#context;
    const wanted = prefixes
      // The peer takes the gaps in the store of a node that is catching up for records that the peer itself lacks.
      .filter((prefix) => !this.#isIncomplete(origins.findByPrefix(prefix)))
      .map((prefix) => ({ prefix, incarnation: 0, sequence: 0 }));
    const sent = this.#sendWanted(peer, 'anti-entropy', wanted);
    const { pendingDigest: digest } = peer;
    peer.pendingDigest = null;
    this.#context.emit({ type: 'anti-entropy-ended', peer: peer.id ?? '', received: peer.bundlesReceived, sent });
    if (digest === null) return;
    if (continueAt !== null) this.#resumeAt(peer, digest, continueAt);
    else if (peer.catchUp !== null) this.#advanceCatchUp(peer, digest.to);
  }

  /** The peer stopped here because of its rate limit. */
  #resumeAt(peer: PeerConnection, { from, to }: { from: Uint8Array; to: Uint8Array }, at: Uint8Array): void {
    const { catchUp } = peer;
    const { catchUpPhase, peers, nowMs } = this.#context;
    if (catchUp !== null) catchUp.hasBacklog = true;
    if (catchUp !== null && !catchUpPhase.isActive) {
      catchUpPhase.onBacklog(nowMs);
      this.#hasCompletedPass = false;
      for (const other of peers.connected()) this.#requestCapabilities(other);
    }
    if (compareBytes(at, from) <= 0 || compareBytes(at, to) > 0) {
      // Without progress the limit is exhausted for now: wait for the next round.
      if (catchUp !== null) catchUp.continued = Number.POSITIVE_INFINITY;
      return;
    }
    if (catchUp === null) {
      // Continue here in the next round. Restarting at the first origin could fill every reply, and later origins would never
      // be compared.
      this.#cursor = at.slice();
      return;
    }
    catchUp.next = at.slice();
    catchUp.continued += 1;
    if (catchUp.continued <= limits.maxContinuations) this.#continueCatchUp(peer);
  }

  /** Sends a digest of the peer's own origin, whose reply shows that the peer runs. Returns false if a digest is open. */
  ping(peer: PeerConnection): boolean {
    const prefix = prefixOf(peer);
    if (prefix === undefined || peer.catchUp !== null || this.#isAwaitingReply(peer)) return false;
    this.#sendDigest(peer, prefix, prefix);
    return true;
  }

  /** PROTOCOL 9.7. */
  answerGraft(peer: PeerConnection, wanted: readonly BundleId[]): void {
    this.#sendWanted(peer, 'graft', wanted);
  }

  /** Sends the bundles that are newer than the peer's bundles, within the rate limits. Returns their number. */
  #sendWanted(peer: PeerConnection, path: 'graft' | 'anti-entropy', wanted: readonly BundleId[]): number {
    const bundles: StoredBundle[] = [];
    const { bytes, limit } = this.#availableBytes(peer);
    let remainingBytes = bytes;
    for (const { prefix, incarnation, sequence } of wanted) {
      const origin = this.#context.origins.findByPrefix(prefix);
      if (origin?.isTrusted !== true) continue;
      const newer = origin.incarnation === incarnation ? bundlesAfter(origin, sequence) : origin.bundles;
      remainingBytes -= totalBytes(newer);
      if (remainingBytes < 0) {
        this.#context.reportLimitReached(limit);
        break;
      }
      bundles.push(...newer);
    }
    this.#sendBundles(peer, path, bundles);
    return bundles.length;
  }

  /**
   * A peer that returned from an old disk learns its own later incarnation from its tombstone (PROTOCOL 8.5). A peer
   * that was away when an origin left gets the farewell, so that it does not miss that origin. The application
   * repeats a dismissal that the peer has missed (PROTOCOL 8.10).
   */
  #tombstoneBundlesFor(peer: PeerConnection, entry: DigestEntry): readonly StoredBundle[] {
    const { origins } = this.#context;
    const newest = origins.isPrefixForgotten(entry) ? origins.newestForgotten(entry.prefix) : null;
    if (newest === null) return [];
    const isOwn = peer.id?.startsWith(toHex(entry.prefix)) === true;
    const { incarnation, sequence } = entry;
    if (!isOwn && !isRetirement(newest.bundle))
      this.#context.emit({ type: 'forgotten-member-listed', nodeId: newest.bundle.origin, incarnation, sequence });
    return isOwn || newest.bundle.has(kinds.farewell) ? [newest] : [];
  }

  /** Returns the bundles of this origin that answer a digest (PROTOCOL 9.3, 9.10). */
  #answerFor(origin: Origin, entry: DigestEntry | undefined, { wantsPresent }: Digest): readonly StoredBundle[] {
    // Fingerprints differ for every origin while one end has only the present, so they say nothing then.
    const missing = this.#bundlesMissingAt(origin, entry, wantsPresent !== true && !this.#isIncomplete(origin));
    if (wantsPresent !== true) return missing;
    return missing.filter((stored) => stored === origin.bundles[0] || stored.currentKinds.some(isPresentKind));
  }

  /** Whether this node may still lack records of the origin, because it has fetched the present first. */
  #isIncomplete(origin: Origin | undefined): boolean {
    return this.#hasAskedForPresent && this.#context.catchUpPhase.isActive && origin?.isSelf === false;
  }

  /** Bundles that this node has and the peer lacks, except a recent sample, which the tree delivers. */
  #bundlesMissingAt(origin: Origin, entry: DigestEntry | undefined, comparesRecords: boolean): readonly StoredBundle[] {
    if (entry === undefined) return origin.isPresent ? origin.bundles : [];
    if (origin.incarnation < entry.incarnation) return [];
    if (origin.incarnation > entry.incarnation || (comparesRecords && origin.fingerprint !== entry.fingerprint))
      return origin.bundles;
    if (origin.sequence <= entry.sequence || this.#isInFlight(origin)) return [];
    return bundlesAfter(origin, entry.sequence);
  }

  /** Whether the peer has bundles that this node lacks, by the same rules. */
  #isBehind(origin: Origin | undefined, entry: DigestEntry): boolean {
    const { origins } = this.#context;
    // Digests omit an untrusted origin. Only newer bundles of that origin can have a trusted credential (PROTOCOL 5.9).
    if (origin === undefined)
      return (
        origins.findByPrefix(entry.prefix)?.isNewer(entry.incarnation, entry.sequence) ??
        !origins.isPrefixForgotten(entry)
      );
    if (entry.incarnation !== origin.incarnation) return entry.incarnation > origin.incarnation;
    if (origin.fingerprint !== entry.fingerprint) return true;
    // The reply can only ask for the whole origin. Until a sample is overdue, the next digest of this node fetches just the rest.
    return entry.sequence > origin.sequence && !this.#isInFlight(origin) && !this.#isWithinLifetime(origin);
  }

  #isWithinLifetime({ hasSample, heartbeatCreatedAtMs, bundles }: Origin): boolean {
    return hasSample && this.#context.nowMs < heartbeatCreatedAtMs + (bundles[0]?.bundle.lifetimeMs ?? 0);
  }

  #isInFlight(origin: Origin): boolean {
    const { nowMs, protocolPeriodMs } = this.#context;
    return origin.hasSample && nowMs - origin.heartbeatCreatedAtMs < limits.inFlightPeriods * protocolPeriodMs;
  }

  #sendBundles(peer: PeerConnection, path: 'graft' | 'anti-entropy', bundles: readonly StoredBundle[]): void {
    const bytes = this.#outbox.sendBundles(peer, path, bundles);
    const { nowMs } = this.#context;
    for (const bucket of [this.#globalBucket, peer.quota.antiEntropyBytes])
      bucket.tryTake(Math.min(bytes, bucket.available(nowMs)), nowMs);
  }

  /** The lowest of the three limits of a reply (PROTOCOL 9.5). */
  #availableBytes(peer: PeerConnection): { readonly bytes: number; readonly limit: ReplyLimit } {
    const { nowMs } = this.#context;
    const candidates: readonly { readonly bytes: number; readonly limit: ReplyLimit }[] = [
      { bytes: limits.maxDigestReplyBytes, limit: 'maxDigestReplyBytes' },
      { bytes: peer.quota.antiEntropyBytes.available(nowMs), limit: 'antiEntropyPeerBytesPerSecond' },
      { bytes: this.#globalBucket.available(nowMs), limit: 'antiEntropyBytesPerSecond' },
    ];
    return candidates.reduce((lowest, candidate) => (candidate.bytes < lowest.bytes ? candidate : lowest));
  }

  #beginPass(peer: PeerConnection): void {
    const start = randomBytes(this.#context.config.random, prefixBytes);
    peer.catchUp = { start, next: start, wrapped: false, continued: 0, hasBacklog: false };
  }

  /** Fetches the records of an unknown peer first, because they say whether the peer can answer with the present alone. */
  #requestCapabilities(peer: PeerConnection): void {
    const { catchUpPhase, capabilities } = this.#context;
    const prefix = prefixOf(peer);
    if (catchUpPhase.wantsPresent && prefix !== undefined && !capabilities.peerHas(peer, kinds.capabilities))
      this.#outbox.send(peer, { type: 'graft', wanted: [{ prefix, incarnation: 0, sequence: 0 }] });
  }

  #continueCatchUp(peer: PeerConnection): void {
    if (!this.#context.catchUpPhase.isActive && !this.#isAwaitingReply(peer)) this.#sendNextOfPass(peer);
  }

  #sendNextOfPass(peer: PeerConnection): void {
    const { catchUp } = peer;
    if (catchUp === null) return;
    const bound = catchUp.wrapped ? previousPrefix(catchUp.start) : maxPrefix;
    if (compareBytes(catchUp.next, bound) > 0) this.#completePass(peer);
    else this.#sendDigest(peer, catchUp.next, this.#endOf(catchUp.next, bound));
  }

  #completePass(peer: PeerConnection): void {
    const { catchUpPhase, peers, nowMs } = this.#context;
    const isDownload = peer.catchUp?.hasBacklog === true;
    if (isDownload) this.#completedDownloads += 1;
    peer.catchUp = null;
    if (catchUpPhase.wantsPresent && this.#hasAskedForPresent) {
      // A peer without a backlog may know few members itself, so its pass counts only if no other pass is left.
      if (isDownload || peers.connected().every(({ catchUp }) => catchUp === null)) this.#fetchHistories();
      return;
    }
    this.#hasCompletedPass = true;
    // Outside the broadcast trees, each further pass would only fetch what has changed during the pass before it.
    if (catchUpPhase.isWithdrawn(nowMs) && this.#completedDownloads >= limits.catchUpPasses)
      for (const other of peers.connected()) this.#dropPass(other);
  }

  /** Begins a pass with every peer anew, now for all records (PROTOCOL 9.10). */
  #fetchHistories(): void {
    this.#context.catchUpPhase.onPresentFetched();
    for (const peer of this.#context.peers.connected()) this.#beginPass(peer);
  }

  /** The peers of the completed passes may not know a peer that has just joined, so this node asks for that one origin. */
  #dropPass(peer: PeerConnection): void {
    if (peer.catchUp === null) return;
    peer.catchUp = null;
    this.ping(peer);
  }

  #advanceCatchUp(peer: PeerConnection, answeredTo: Uint8Array): void {
    const { catchUp } = peer;
    if (catchUp === null) return;
    const atEnd = compareBytes(answeredTo, maxPrefix) === 0;
    if (atEnd && !catchUp.wrapped && compareBytes(catchUp.start, minPrefix) > 0) {
      catchUp.wrapped = true;
      catchUp.next = minPrefix;
    } else if (atEnd || (catchUp.wrapped && compareBytes(answeredTo, previousPrefix(catchUp.start)) >= 0)) {
      this.#completePass(peer);
    } else {
      catchUp.next = nextPrefix(answeredTo);
    }
    this.#continueCatchUp(peer);
  }

  #isAwaitingReply(peer: PeerConnection): boolean {
    return peer.pendingDigest !== null && this.#context.nowMs - peer.pendingDigest.atMs < limits.digestReplyDeadlineMs;
  }

  #sendDigest(peer: PeerConnection, from: Uint8Array, to: Uint8Array): void {
    const { origins, capabilities, catchUpPhase, nowMs } = this.#context;
    const wantsPresent = catchUpPhase.wantsPresent && capabilities.peerHas(peer, protocolCapabilities.presentFirst);
    this.#hasAskedForPresent ||= wantsPresent;
    const entries: DigestEntry[] = [];
    let previous: Origin | undefined;
    for (const origin of originsBetween(origins, from, to)) {
      // Two ids with the same prefix cost 2^32 tries; the second is left to the broadcast tree.
      if (previous?.word0 === origin.word0 && previous.word1 === origin.word1) continue;
      const { prefix, incarnation, sequence, fingerprint } = origin;
      entries.push({ prefix, incarnation, sequence, fingerprint });
      previous = origin;
    }
    peer.pendingDigest = { from, to, atMs: nowMs };
    peer.bundlesReceived = 0;
    this.#outbox.send(peer, { type: 'digest', from, to, entries, ...(wantsPresent && { wantsPresent }) });
  }

  /** The last prefix of a digest of `maxDigestEntries` that begins at `from`; `bound` at most. */
  #endOf(from: Uint8Array, bound: Uint8Array): Uint8Array {
    const { origins } = this.#context;
    const origin = origins.all()[origins.lowerBound(from) + limits.maxDigestEntries - 1];
    return origin === undefined || origin.compareToPrefix(bound) > 0 ? bound : origin.prefix;
  }

  #schedule(): void {
    const { config, timers, now, nowMs, isIdle, isSavingWork, isCalm, peers, slowdown } = this.#context;
    // The comparison with a new peer may have to continue in the next round.
    const canWait = isSavingWork && peers.connected().every(({ catchUp }) => catchUp === null);
    const idleIntervalMs = isCalm ? limits.calmIntervalMs : limits.idleIntervalMs;
    // A digest covers only a part of a resting network.
    const longIntervalMs = isIdle ? idleIntervalMs : limits.idleCheckMs;
    const intervalMs = canWait ? longIntervalMs : slowdown.factor * limits.antiEntropyIntervalMs;
    const waitMs = intervalMs * randomBetween(config.random, 0.8, 1.2);
    // An idle node sends its digest on the nearest tick, where the digest replaces a keep-alive.
    const tickWallMs = limits.tickMs * Math.round((now.wallMs + waitMs) / limits.tickMs);
    timers.set('anti-entropy', nowMs + (canWait ? tickWallMs - now.wallMs : waitMs));
  }
}

function prefixOf({ id }: PeerConnection): Uint8Array | undefined {
  return id === null ? undefined : fromHex(id)?.subarray(0, prefixBytes);
}

function bundlesAfter(origin: Origin, sequence: number): readonly StoredBundle[] {
  return origin.bundles.filter((stored) => stored.bundle.sequence > sequence);
}

function* originsBetween(origins: OriginTable, from: Uint8Array, to: Uint8Array): Generator<Origin> {
  const all = origins.all();
  for (let i = origins.lowerBound(from); i < all.length; i++) {
    const origin = all[i] as Origin;
    if (origin.compareToPrefix(to) > 0) return;
    // A peer with the same roots would reject the bundles of an untrusted origin in every round (PROTOCOL 5.9).
    if (origin.isTrusted) yield origin;
  }
}

/** An origin and what the digest states of it; either may be missing. */
type Pair =
  | { readonly origin: Origin; readonly entry: DigestEntry | undefined }
  | { readonly origin: undefined; readonly entry: DigestEntry };

/** Joins the origins in the range of the digest with its entries, in the order of the ids. */
function* pairWithDigest(origins: OriginTable, { from, to, entries }: Digest): Generator<Pair> {
  let next = 0;
  for (const origin of originsBetween(origins, from, to)) {
    let entry = entries[next];
    for (; entry !== undefined && origin.compareToPrefix(entry.prefix) > 0; entry = entries[++next])
      yield { origin: undefined, entry };
    const isNamed = entry !== undefined && origin.compareToPrefix(entry.prefix) === 0;
    if (isNamed) next += 1;
    yield { origin, entry: isNamed ? entry : undefined };
  }
  for (const entry of entries.slice(next)) yield { origin: undefined, entry };
}

/** Whether the entries are within the range and increase. */
function isWellFormed({ from, to, entries }: Digest): boolean {
  return entries.every(({ prefix }, i) => {
    const previous = entries[i - 1]?.prefix;
    if (previous !== undefined && compareBytes(previous, prefix) >= 0) return false;
    return compareBytes(prefix, from) >= 0 && compareBytes(prefix, to) <= 0;
  });
}

/** The prefix as a number, plus one; after the last comes the first. */
export function nextPrefix(prefix: Uint8Array): Uint8Array {
  return addToPrefix(prefix, 1);
}

function previousPrefix(prefix: Uint8Array): Uint8Array {
  return addToPrefix(prefix, -1);
}

function addToPrefix(prefix: Uint8Array, step: 1 | -1): Uint8Array {
  const result = prefix.slice();
  const carry = step === 1 ? 0 : 0xff;
  for (let i = prefixBytes - 1; i >= 0; i--) {
    result[i] = (result[i] as number) + step;
    if (result[i] !== carry) break;
  }
  return result;
}
