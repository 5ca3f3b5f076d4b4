/** The checks of PROTOCOL 5.2 that need neither a signature nor a verdict on a credential, in its order. */
import { type DecodedBundle, kinds } from '../format/bundle.ts';
import { equalBytes } from '../format/bytes.ts';
import type { RejectionReason } from '../format/rejection-reason.ts';
import { aliveForMs, limits } from '../limits.ts';
import type { Context } from '../state/context.ts';
import { limitRejection, supersedingKinds } from '../state/merge.ts';
import type { Origin } from '../state/origin.ts';
import type { StoredBundle } from '../state/stored-bundle.ts';
import type { PeerConnection } from '../state/peers.ts';
import { exceedsProgramLimit, isLimitedAsProgram } from './program-limits.ts';

export interface BundleArrival {
  readonly bytes: Uint8Array;
  /** Null for bundles of this node. */
  readonly via: PeerConnection | null;
  readonly hops: number;
  readonly ageMs: number;
  /** See `StoredBundle`. */
  readonly cutAgeMs?: number;
  readonly path: 'own' | 'eager' | 'graft' | 'anti-entropy' | 'restored';
}

/** A decoded bundle on its way through admission. */
export interface ReceivedBundle {
  readonly arrival: BundleArrival;
  readonly bundle: DecodedBundle;
  /**
   * A historical bundle shows only the past, so it never makes its origin alive. Its credential need only have been
   * valid then.
   */
  readonly isHistorical: boolean;
  /** The bundle has a batch of events that this node waits for, so it is admitted even if it is superseded. */
  readonly fillsHole: boolean;
}

/**
 * Whether the bundle only shows what its origin published before it failed (PROTOCOL 5.13). A bundle
 * that is pushed is never historical, whatever age the peer states.
 */
export function isHistorical(
  bundle: DecodedBundle,
  origin: Origin | undefined,
  { path, ageMs }: Pick<BundleArrival, 'path' | 'ageMs'>,
  context: Context,
): boolean {
  if (path === 'own') return false;
  const hasLeft = origin?.state === 'left';
  if (hasLeft && bundle.incarnation <= origin.incarnation) return true;
  if (path === 'eager' || (origin?.isPresent === true && !origin.isArchived)) return false;
  if (path === 'restored') return true;
  if (origin !== undefined && !hasLeft) return ageMs > aliveForMs(bundle, context.protocolPeriodMs);
  // Some other records are published only once, so they can be old although the member is alive.
  return ageMs > limits.maxSampleAgeMs && (bundle.has(kinds.sample) || bundle.has(kinds.farewell));
}

/** A message cannot state an age above `maxAgeMs`, so the timestamp gives the age of a bundle that is older (PROTOCOL 7.6). */
export function uncappedAgeMs(ageMs: number, bundle: DecodedBundle, wallMs: number): number {
  return ageMs === limits.maxAgeMs ? Math.max(ageMs, wallMs - bundle.timeMs) : ageMs;
}

/**
 * The age that the peer states, but at most what the timestamps of the origin allow: a bundle dated 5 s after the newest stored
 * one is 5 s younger. So no peer can make a live origin look dead by a false age (PROTOCOL 7.6).
 */
export function plausibleAgeMs(
  ageMs: number,
  bundle: DecodedBundle,
  origin: Origin | undefined,
  nowMs: number,
): number {
  const newest = origin?.isNewer(bundle.incarnation, bundle.sequence) === true ? origin.bundles[0] : undefined;
  if (newest === undefined) return ageMs;
  const laterMs = Math.max(0, bundle.timeMs - newest.bundle.timeMs);
  return Math.min(ageMs, Math.max(0, nowMs - newest.createdAtMs - laterMs));
}

/**
 * Returns how much of a reduction of the age is relayed all the same (PROTOCOL 7.6). A reduced age never grows again, since it
 * limits the age of the next bundle, so a trace would miss a link that has become slow.
 */
export function cutAgeMsOf(statedAgeMs: number, ageMs: number, bundle: DecodedBundle): number {
  return bundle.has(kinds.sample) ? 0 : Math.min(limits.maxCutAgeMs, statedAgeMs - ageMs);
}

/** Emission interval and burst tolerance of the GCRA rate limit (PROTOCOL 5.10). */
export const emissionIntervalMs = 1_000 / limits.maxBundlesPerSecond;
const burstToleranceMs = limits.maxBundleBurst * emissionIntervalMs;

/**
 * Returns why the bundle is rejected, or null. Runs before the signature is verified (`received`), and again at the merge
 * (`verified`, check 13), because the state may have changed. A bundle with the number of a stored one passes: only the
 * signatures tell a duplicate from an equivocation.
 */
// oxlint-disable-next-line complexity
export function findRejectionReason(
  stage: 'received' | 'verified',
  received: ReceivedBundle,
  origin: Origin | undefined,
  context: Context,
): RejectionReason | null {
  const { arrival, bundle, isHistorical } = received;
  const { path, ageMs } = arrival;
  const { origins, now } = context;
  const isReceived = stage === 'received';
  const isOwn = path === 'own';
  // Check 5. A received bundle of our own key is a duplicate if this node may have issued it. Otherwise only check 9 is left.
  if (isReceived && bundle.origin === context.config.self && !isOwn)
    return isOwnEarlierBundle(bundle, origin, context) ? 'superseded' : null;
  if (origin === undefined) {
    // A revoked origin is always unknown, because it was removed (PROTOCOL 5.14).
    if (context.revoked.has(bundle.origin, null)) return 'revoked';
    // Check 6. Uses the measured age. Timestamps, even future ones, cause no rejection: clocks may be wrong (PROTOCOL 5.12).
    if (isReceived && !isHistorical && bundle.has(kinds.sample) && ageMs > limits.maxSampleAgeMs) return 'too-old';
    // Check 7.
    if (origins.isForgotten(bundle.origin, bundle.incarnation, bundle.sequence)) return 'departed';
    if (origins.isFull) return 'too-many-origins';
    return isReceived && credentialToVerify(received, origin, context) === null ? 'credential-missing' : null;
  }
  // Check 8.
  const isAfterFarewell = bundle.incarnation === origin.incarnation && bundle.sequence > origin.sequence;
  if (origin.state === 'left' && isAfterFarewell) return 'departed';
  if (origin.equivocatedIncarnation === bundle.incarnation) return 'equivocation';
  if (findBundleWithSameNumber(bundle, origin) === undefined) {
    const superseding = supersedingKinds(origin, bundle);
    if (superseding.length === 0 && !received.fillsHole) return 'superseded';
    const rejection =
      (superseding.length === 0 ? null : limitRejection(origin, bundle, superseding)) ??
      (isReceived && !isOwn ? rateRejection(received, origin, context) : null);
    if (rejection !== null) return rejection;
  }
  if (!isReceived || credentialToVerify(received, origin, context) !== null) return null;
  if (isHistorical) return isUnheard(origin, arrival) ? 'credential-missing' : null;
  if (origin.isArchived) return 'credential-missing';
  // A node keeps its own records after its credential has expired, so that it still watches. Its peers refuse them.
  if (isOwn) return null;
  const isExpired = origin.credential.facts.notAfterMs < now.wallMs - limits.expiredCredentialGraceMs;
  return isExpired ? 'credential-expired' : null;
}

/** PROTOCOL 5.10, 5.15 and 5.16. */
function rateRejection(received: ReceivedBundle, origin: Origin, context: Context): RejectionReason | null {
  if (isLimitedAsProgram(received, origin, context))
    return exceedsProgramLimit(received, origin, context) ? 'over-budget' : null;
  return origin.theoreticalArrivalMs + emissionIntervalMs > context.nowMs + burstToleranceMs ? 'too-frequent' : null;
}

/** An untrusted origin must show a trusted credential. Only the bundles that this node has stored itself need none. */
export function isUnheard(origin: Origin, { path }: BundleArrival): boolean {
  return !origin.isTrusted && path !== 'restored';
}

/** Whether this node may have issued the bundle itself, in this life or an earlier one. */
export function isOwnEarlierBundle(bundle: DecodedBundle, self: Origin | undefined, context: Context): boolean {
  if (bundle.incarnation !== context.incarnation) return bundle.incarnation < context.incarnation;
  return bundle.sequence <= context.sequence && self?.findBundle(bundle.sequence) === undefined;
}

/** The stored bundle with the same incarnation and sequence. */
export function findBundleWithSameNumber(bundle: DecodedBundle, origin: Origin | undefined): StoredBundle | undefined {
  return origin?.incarnation === bundle.incarnation ? origin.findBundle(bundle.sequence) : undefined;
}

/**
 * The credential to verify before the bundle is admitted, or null: the bundle's, if it differs from the stored one. An origin
 * that was forgotten or archived may return without one; then it is the remembered one, unless that has expired.
 */
export function credentialToVerify(
  { arrival, bundle, isHistorical }: ReceivedBundle,
  origin: Origin | undefined,
  { origins, now }: Context,
): Uint8Array | null {
  const credential = bundle.payload(kinds.credential);
  if (origin !== undefined && isUnheard(origin, arrival)) return credential;
  if (origin === undefined || (origin.isArchived && !isHistorical)) {
    const remembered = (origin ?? origins.tombstone(bundle.origin))?.credential;
    const isCurrent = remembered !== undefined && remembered.facts.notAfterMs >= now.wallMs;
    return credential ?? (isCurrent ? remembered.bytes : null);
  }
  return credential === null || equalBytes(origin.credential.bytes, credential) ? null : credential;
}
