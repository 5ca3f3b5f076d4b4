/**
 * Admission of records: decides whether a received bundle is merged, a duplicate, ignored or rejected (PROTOCOL 5.1, 5.2).
 * Cheap checks come first, then the signature, then a credential that is not known yet. Bundles of this node take the same
 * route (PROTOCOL 5.7), and only merged bundles are relayed (PROTOCOL 5.4).
 */
import {
  type BundleHeader,
  type DecodedBundle,
  decodeBundle,
  originOffset,
  peekBundle,
  signatureOfBundle,
  signaturePrefix,
  signingInputOfBundle,
} from '../format/bundle.ts';
import { equalBytes, type NodeId, toHex } from '../format/bytes.ts';
import type { CredentialVerdict } from '../format/credential.ts';
import { protocolViolations, type RejectionReason } from '../format/rejection-reason.ts';
import { limits, type ReportedLimit } from '../limits.ts';
import type { MemberState } from '../output.ts';
import { BoundedMap } from '../state/bounded-map.ts';
import type { Context } from '../state/context.ts';
import { mergeBundle, supersedingKinds } from '../state/merge.ts';
import type { Origin, VerifiedCredential } from '../state/origin.ts';
import type { StoredBundle } from '../state/stored-bundle.ts';
import type { PeerConnection } from '../state/peers.ts';
import {
  type BundleArrival,
  findRejectionReason,
  credentialToVerify,
  cutAgeMsOf,
  emissionIntervalMs,
  findBundleWithSameNumber,
  isHistorical,
  isOwnEarlierBundle,
  isUnheard,
  plausibleAgeMs,
  uncappedAgeMs,
  type ReceivedBundle,
} from './bundle-checks.ts';
import type { CredentialRegistry } from './credential-registry.ts';
import { chargeProgram, isLimitedAsProgram } from './program-limits.ts';
import { exceedsProgramRights } from './program-rights.ts';

const empty: readonly number[] = [];

/** Reasons that mean that a limit was reached. */
const limitOfReason: { readonly [reason in RejectionReason]?: ReportedLimit } = {
  'too-many-origins': 'maxOrigins',
  'too-many-kinds': 'maxKindsPerOrigin',
  'too-many-bytes': 'maxOriginBytes',
  'too-frequent': 'maxBundlesPerSecond',
  'too-many-rejected': 'maxRejectedCredentialsPerSecond',
};

/** A bundle whose signature or credential is being verified. */
interface PendingVerification extends ReceivedBundle {
  readonly arrivedAtMs: number;
}

interface RejectedCredential extends Pick<PendingVerification, 'isHistorical'> {
  readonly credential: Uint8Array;
  readonly reason: RejectionReason;
  readonly atMs: number;
}

export interface AdmissionListener {
  /** `previousState` is null when the origin was unknown. `isHistorical`: the bundle does not show that its origin is alive. */
  onMerged(
    origin: Origin,
    stored: StoredBundle,
    arrival: BundleArrival,
    previousState: MemberState | null,
    isHistorical: boolean,
  ): void;
  /** Whether this node waits for the batch of events in this bundle (PROTOCOL 7.16). */
  lacksEvents(bundle: DecodedBundle): boolean;
  /** Such a batch was admitted. It is not stored with the origin, because a newer batch has superseded it. */
  onLateEvents(origin: Origin, stored: StoredBundle, arrival: BundleArrival): void;
  /** A limit of the origin has displaced records of this node (PROTOCOL 4.2). */
  onOwnRecordsDropped(droppedKinds: readonly number[]): void;
  /** The peer has sent a bundle that this node does not need: a duplicate, or a bundle beyond the origin's budget. */
  onDuplicate(via: PeerConnection, arrival: BundleArrival, origin: Origin): void;
  /** The sender must have the credential of this origin, which this node lacks (PROTOCOL 5.5). */
  onCredentialMissing(via: PeerConnection, prefix: Uint8Array): void;
  onViolation(via: PeerConnection, reason: RejectionReason): void;
  /** A bundle signed by our own key that this node did not issue. */
  onOwnConflict(incarnation: number, sequence: number): void;
}

export class Admission {
  readonly #context: Context;
  readonly #credentials: CredentialRegistry;
  readonly #listener: AdmissionListener;
  /** By the first four bytes of the signature. Of two with the same four, one is missing here and may be verified twice. */
  readonly #verifying = new Map<number, PendingVerification>();
  #pendingVerifications = 0;
  /** The last rejected credential of each origin (PROTOCOL 5.11). */
  readonly #rejectedCredentials = new BoundedMap<NodeId, RejectedCredential>(limits.maxRejectedCredentials);

  constructor(context: Context, credentials: CredentialRegistry, listener: AdmissionListener) {
    this.#context = context;
    this.#credentials = credentials;
    this.#listener = listener;
  }

  get pendingVerifications(): number {
    return this.#pendingVerifications;
  }

  /** The trusted roots changed: a credential that was rejected may be valid now. */
  onTrustChanged(): void {
    this.#rejectedCredentials.clear();
    this.#context.peers.onTrustChanged(this.#context.nowMs);
  }

  /** Checks 1 to 4 of PROTOCOL 5.2; the comments below number the others. */
  receive(received: BundleArrival): void {
    const { bytes, via } = received;
    const header = peekBundle(bytes);
    if (header === null) {
      const decoded = decodeBundle(bytes);
      return this.#reject(received, null, decoded.ok ? 'malformed' : decoded.reason);
    }
    const origin = this.#context.origins.find(bytes, originOffset);
    const id = origin?.id ?? toHex(header.origin);
    if (!header.hasClusterTag(this.#context.config.clusterTag)) return this.#reject(received, id, 'wrong-cluster');
    if (this.#isDuplicate(bytes, header, origin)) return this.#onDuplicate(received, id);
    const decoded = decodeBundle(bytes, id);
    if (!decoded.ok) return this.#reject(received, id, decoded.reason);
    const bundle = decoded.value;
    const statedAgeMs = uncappedAgeMs(received.ageMs, bundle, this.#context.now.wallMs);
    const ageMs = plausibleAgeMs(statedAgeMs, bundle, origin, this.#context.nowMs);
    const cutAgeMs = cutAgeMsOf(statedAgeMs, ageMs, bundle);
    const arrival = ageMs === received.ageMs ? received : { ...received, ageMs, cutAgeMs };
    const pending: PendingVerification = {
      arrival,
      bundle,
      arrivedAtMs: this.#context.nowMs,
      isHistorical: isHistorical(bundle, origin, arrival, this.#context),
      fillsHole: this.#listener.lacksEvents(bundle),
    };
    // Checks 5 to 9.
    const reason = findRejectionReason('received', pending, origin, this.#context);
    if (reason === 'superseded' && via !== null) return this.#onDuplicate(arrival, id);
    if (reason === 'over-budget' && via !== null && origin !== undefined)
      this.#listener.onDuplicate(via, arrival, origin);
    if (reason === 'credential-missing' && via !== null)
      this.#listener.onCredentialMissing(via, header.origin.slice(0, 8));
    const rejection = reason ?? this.#checkCredentialHistory(pending, origin) ?? this.#checkCapacity(via);
    if (rejection !== null) this.#reject(arrival, id, rejection);
    else this.#verifySignature(pending, header.origin);
  }

  /** Check 3: stored, of an older incarnation, or being verified. */
  #isDuplicate(bytes: Uint8Array, { incarnation, sequence }: BundleHeader, origin: Origin | undefined): boolean {
    const isEqual = this.#context.config.equalBytes ?? equalBytes;
    if (origin !== undefined && !origin.isNewer(incarnation, sequence)) {
      if (incarnation < origin.incarnation) return true;
      const stored = origin.findBundle(sequence);
      if (stored !== undefined && isEqual(stored.bundle.bytes, bytes)) return true;
    }
    const verifying = this.#verifying.get(signaturePrefix(bytes));
    return verifying !== undefined && isEqual(verifying.bundle.bytes, bytes);
  }

  #onDuplicate(arrival: BundleArrival, id: NodeId): void {
    const { via } = arrival;
    if (via === null) return;
    this.#context.emit({ type: 'duplicate-received', origin: id, via: via.id ?? '' });
    const origin = this.#context.origins.get(id);
    if (origin !== undefined) this.#listener.onDuplicate(via, arrival, origin);
  }

  /** Check 9: whether this credential was rejected recently, or too many from this peer were (PROTOCOL 5.11). */
  #checkCredentialHistory(pending: PendingVerification, origin: Origin | undefined): RejectionReason | null {
    const { bundle, isHistorical } = pending;
    const { via } = pending.arrival;
    const { nowMs } = this.#context;
    const credential = via === null ? null : credentialToVerify(pending, origin, this.#context);
    if (via === null || credential === null) return null;
    const rejected = this.#rejectedCredentials.get(bundle.origin);
    if (
      rejected !== undefined &&
      nowMs - rejected.atMs < limits.rejectedCredentialMs &&
      rejected.isHistorical === isHistorical &&
      equalBytes(rejected.credential, credential)
    )
      return rejected.reason;
    return via.quota.rejectedCredentials.available(nowMs) < 1 ? 'too-many-rejected' : null;
  }

  /** Check 9: verifications that are pending, in all and for this peer. */
  #checkCapacity(via: PeerConnection | null): RejectionReason | null {
    const isFull = this.#pendingVerifications >= limits.maxPendingVerifications;
    if (!isFull && (via?.quota.pendingVerifications ?? 0) < limits.maxPeerPendingVerifications) return null;
    this.#context.reportLimitReached(isFull ? 'maxPendingVerifications' : 'maxPeerPendingVerifications');
    return 'overloaded';
  }

  /** Check 10. */
  #verifySignature(pending: PendingVerification, publicKey: Uint8Array): void {
    const { bytes } = pending.bundle;
    this.#pendingVerifications += 1;
    this.#verifying.set(signaturePrefix(bytes), pending);
    if (pending.arrival.via !== null) pending.arrival.via.quota.pendingVerifications += 1;
    this.#context.requests.verifySignature(
      { publicKey, message: signingInputOfBundle(bytes, this.#context.allocator), signature: signatureOfBundle(bytes) },
      (valid) => this.#onSignatureVerified(pending, valid),
    );
  }

  #endVerification(pending: PendingVerification): void {
    const key = signaturePrefix(pending.bundle.bytes);
    this.#pendingVerifications -= 1;
    if (this.#verifying.get(key) === pending) this.#verifying.delete(key);
    if (pending.arrival.via !== null) pending.arrival.via.quota.pendingVerifications -= 1;
  }

  #onSignatureVerified(pending: PendingVerification, valid: boolean): void {
    const { bundle, arrival, isHistorical } = pending;
    const { now, config, origins } = this.#context;
    const origin = origins.get(bundle.origin);
    const isOwnKeyElsewhere = arrival.path !== 'own' && bundle.origin === config.self;
    // Two valid signatures for one number prove an equivocation on their own. Do not verify the credential: each forked
    // bundle would cost another verification.
    const credential =
      valid && !isOwnKeyElsewhere && findBundleWithSameNumber(bundle, origin) === undefined
        ? credentialToVerify(pending, origin, this.#context)
        : null;
    const validAtMs = isHistorical ? now.wallMs - arrival.ageMs : now.wallMs;
    if (credential !== null) return this.#verifyCredential(pending, credential, validAtMs);
    this.#endVerification(pending);
    if (!valid) this.#reject(arrival, bundle.origin, 'signature-invalid');
    else if (isOwnKeyElsewhere) this.#onOwnBundleReceived(pending, origin);
    else this.#merge(pending, null);
  }

  /** With a slow clock, an old bundle seems older than its credential, and no newer one may follow for hours (PROTOCOL 5.13). */
  #verifyCredential(pending: PendingVerification, credential: Uint8Array, atMs: number): void {
    const { now, requests } = this.#context;
    requests.verifyCredential(credential, atMs, (verdict) => {
      const isEarly = !verdict.ok && verdict.reason === 'not-yet-valid' && atMs < now.wallMs;
      if (isEarly) this.#verifyCredential(pending, credential, this.#context.now.wallMs);
      else this.#onCredentialVerified(pending, credential, verdict);
    });
  }

  /** Check 11. */
  #onOwnBundleReceived({ arrival, bundle }: PendingVerification, self: Origin | undefined): void {
    // Several bundles of an earlier life may arrive at once; the first has raised our incarnation above the others.
    if (isOwnEarlierBundle(bundle, self, this.#context)) return this.#onDuplicate(arrival, bundle.origin);
    this.#reject(arrival, bundle.origin, 'own-identity');
    this.#listener.onOwnConflict(bundle.incarnation, bundle.sequence);
  }

  /** Check 12. */
  #onCredentialVerified(pending: PendingVerification, credential: Uint8Array, verdict: CredentialVerdict): void {
    this.#endVerification(pending);
    if (!verdict.ok && pending.arrival.path === 'restored' && verdict.claimed !== undefined)
      this.#restoreUntrusted(pending, { bytes: credential, facts: verdict.claimed });
    else if (!verdict.ok) this.#rejectCredential(pending, credential, `credential-${verdict.reason}`);
    else if (verdict.value.nodeId !== pending.bundle.origin)
      this.#rejectCredential(pending, credential, 'credential-wrong-node');
    else if (this.#context.revoked.has(verdict.value.nodeId, verdict.value))
      this.#rejectCredential(pending, credential, 'revoked');
    else if (!pending.isHistorical && this.#credentials.reportReuse(verdict.value))
      this.#rejectCredential(pending, credential, 'leaf-reused');
    else this.#merge(pending, { bytes: credential, facts: verdict.value });
  }

  /** An earlier life of this node has admitted the origin, which stays expected under other roots (PROTOCOL 8.14). */
  #restoreUntrusted(pending: PendingVerification, credential: VerifiedCredential): void {
    const { origins, revoked } = this.#context;
    const id = pending.bundle.origin;
    // An earlier bundle of a known origin may still have its credential under the old root, beside a current record.
    if (origins.get(id) !== undefined) return this.#merge(pending, null);
    if (revoked.has(id, credential.facts)) return;
    if (findRejectionReason('verified', pending, undefined, this.#context) !== null) return;
    const origin = this.#credentials.admit(id, credential, true);
    this.#credentials.distrust(origin);
    this.#store(origin, pending, null);
  }

  /** Charges the verification to the rate limit of the origin, which signed it, or of the peer if the origin is unknown. */
  #rejectCredential(pending: PendingVerification, credential: Uint8Array, reason: RejectionReason): void {
    const { arrival, bundle, isHistorical } = pending;
    const { origins, nowMs } = this.#context;
    const origin = origins.get(bundle.origin);
    if (origin !== undefined) this.#chargeRateLimit(pending, origin);
    else arrival.via?.quota.rejectedCredentials.spend(1, nowMs);
    this.#rejectedCredentials.set(bundle.origin, { credential: credential.slice(), reason, atMs: nowMs, isHistorical });
    this.#reject(arrival, bundle.origin, reason);
  }

  /** PROTOCOL 5.10. */
  #chargeRateLimit(pending: PendingVerification, origin: Origin): void {
    if (isLimitedAsProgram(pending, origin, this.#context)) return chargeProgram(pending, origin, this.#context);
    origin.theoreticalArrivalMs = Math.max(origin.theoreticalArrivalMs, this.#context.nowMs) + emissionIntervalMs;
  }

  /** Check 13. `verified` is the credential that was admitted with the bundle, if one had to be verified. */
  #merge(pending: PendingVerification, verified: VerifiedCredential | null): void {
    const { bundle, arrival, isHistorical } = pending;
    const origin = this.#context.origins.find(bundle.bytes, originOffset);
    const credential = verified ?? origin?.credential;
    if (credential === undefined) return this.#reject(arrival, bundle.origin, 'credential-missing');
    // Charge only verified bundles, here and in `#rejectCredential`. Otherwise an attacker could exhaust the limit of an
    // origin by replaying its bundles.
    if (origin !== undefined) this.#chargeRateLimit(pending, origin);
    const rejection = findRejectionReason('verified', pending, origin, this.#context);
    if (rejection !== null) return this.#reject(arrival, bundle.origin, rejection);
    if (exceedsProgramRights(bundle, credential.facts)) return this.#reject(arrival, bundle.origin, 'not-for-programs');
    if (origin === undefined)
      return this.#store(this.#credentials.admit(bundle.origin, credential, isHistorical), pending, null);
    const sameNumber = findBundleWithSameNumber(bundle, origin);
    if (sameNumber !== undefined) return this.#onSameNumber(origin, sameNumber.bundle, pending);
    // The origin was archived, or has lost its trust, while the signature was verified.
    if (verified === null && ((origin.isArchived && !isHistorical) || isUnheard(origin, arrival)))
      return this.#reject(arrival, bundle.origin, 'credential-missing');
    if (verified !== null) this.#credentials.replace(origin, verified, isHistorical);
    this.#store(origin, pending, origin.state);
  }

  #store(
    origin: Origin,
    { arrival, bundle, arrivedAtMs, isHistorical }: PendingVerification,
    previousState: MemberState | null,
  ): void {
    const { via, hops, ageMs, cutAgeMs = 0, path } = arrival;
    const superseding = supersedingKinds(origin, bundle);
    const retained = this.#context.allocator.retainBundle(bundle);
    const stored: StoredBundle = {
      bundle: retained,
      hops,
      createdAtMs: arrivedAtMs - ageMs,
      currentKinds: superseding === bundle.kinds ? retained.kinds : superseding,
      ...(cutAgeMs > 0 && { cutAgeMs }),
    };
    if (superseding.length === 0) return this.#listener.onLateEvents(origin, stored, arrival);
    const dropped = mergeBundle(origin, stored);
    if (dropped !== null) this.#context.reportLimitReached(dropped.limit);
    if (dropped !== null && origin.isSelf) this.#listener.onOwnRecordsDropped(dropped.kinds);
    this.#context.emit({
      type: 'bundle-merged',
      origin: origin.id,
      bundle: retained,
      kinds: superseding,
      dropped: dropped?.kinds ?? empty,
      via: via?.id ?? null,
      hops,
      ageMs,
      ...(cutAgeMs > 0 && { uncappedAgeMs: ageMs + cutAgeMs }),
      path,
    });
    this.#listener.onMerged(origin, stored, arrival, previousState, isHistorical);
  }

  /** A bundle with the same incarnation and sequence is stored: a duplicate, or proof of an equivocation (PROTOCOL 5.6). */
  #onSameNumber(origin: Origin, first: DecodedBundle, { arrival, bundle: second }: PendingVerification): void {
    if (equalBytes(first.bytes, second.bytes)) return this.#onDuplicate(arrival, origin.id);
    if (origin.equivocatedIncarnation !== first.incarnation) {
      origin.equivocatedIncarnation = first.incarnation;
      this.#context.emit({
        type: 'equivocation-proven',
        origin: origin.id,
        first: first.bytes,
        second: second.bytes.slice(),
      });
    }
    this.#reject(arrival, origin.id, 'equivocation');
  }

  #reject({ via }: BundleArrival, origin: NodeId | null, reason: RejectionReason): void {
    const limit = limitOfReason[reason];
    if (limit !== undefined) this.#context.reportLimitReached(limit);
    const isViolation = protocolViolations.has(reason);
    const verdict = isViolation ? 'reject' : 'ignore';
    this.#context.emit({ type: 'bundle-rejected', origin, via: via?.id ?? null, verdict, reason });
    if (isViolation && via !== null) this.#listener.onViolation(via, reason);
  }
}
