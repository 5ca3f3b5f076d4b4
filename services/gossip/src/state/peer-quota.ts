/**
 * Rate limits of one peer. They belong to its node, not to a connection: a node does not
 * get a new quota by reconnecting (PROTOCOL 11.3).
 */
import { limits } from '../limits.ts';
import { TokenBucket } from './token-bucket.ts';

export class PeerQuota {
  /** Bytes of bundles sent to it for anti-entropy and grafts (PROTOCOL 9.5). */
  readonly antiEntropyBytes: TokenBucket;
  /** Bytes of logged events sent to the peer for grafts (PROTOCOL 7.17). */
  readonly eventRepairBytes: TokenBucket;
  /** Joins accepted from it (PROTOCOL 6.7). */
  readonly joins: TokenBucket;
  /** Live samples accepted from the peer (PROTOCOL 8.17). */
  readonly liveSamples: TokenBucket;
  /** Questions and answers from the peer whose verification is pending (PROTOCOL 7.9). */
  pendingExchanges = 0;
  /** Rejected credentials that it relayed (PROTOCOL 5.11). */
  rejectedCredentials: TokenBucket;
  /** Bundles from it whose verification is pending (PROTOCOL 5.2). */
  pendingVerifications = 0;
  /** When it was last asked for a missing credential (PROTOCOL 5.5). */
  credentialRequestedAtMs = Number.NEGATIVE_INFINITY;
  /** Its hellos are refused until then (PROTOCOL 7.2). */
  bannedUntilMs = Number.NEGATIVE_INFINITY;

  constructor(nowMs: number) {
    const { antiEntropyPeerBytesPerSecond, maxJoinsPerMinute, maxLiveSamplesPerSecond } = limits;
    this.antiEntropyBytes = new TokenBucket(antiEntropyPeerBytesPerSecond, antiEntropyPeerBytesPerSecond, nowMs);
    this.eventRepairBytes = new TokenBucket(limits.programBytesPerSecond, limits.programBytesPerSecond, nowMs);
    this.joins = new TokenBucket(maxJoinsPerMinute / 60, maxJoinsPerMinute, nowMs);
    this.liveSamples = new TokenBucket(maxLiveSamplesPerSecond, maxLiveSamplesPerSecond, nowMs);
    this.rejectedCredentials = rejectedCredentialBucket(nowMs);
  }

  /** The trusted roots changed: a credential that was rejected may be valid now, so the peer starts afresh (PROTOCOL 5.11). */
  onTrustChanged(nowMs: number): void {
    this.rejectedCredentials = rejectedCredentialBucket(nowMs);
  }
}

function rejectedCredentialBucket(nowMs: number): TokenBucket {
  return new TokenBucket(limits.maxRejectedCredentialsPerSecond, limits.maxRejectedCredentialBurst, nowMs);
}
