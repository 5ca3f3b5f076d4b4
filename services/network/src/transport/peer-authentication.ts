/** Decides whether a peer whose TLS handshake is complete may stay, and for how long. Both transports ask here. */
import type { PeerCertificate, Result } from '@starling/gossip';
import { type Rejection, type TransportOptions, transportCloseCodes } from './transport.js';
import { transportLimits } from './transport-limits.js';
import { type OwnLeaf, type PeerRejectionReason, verifyPeerCertificate } from './verify-peer-certificate.js';

export interface FinishedHandshake {
  /** What the peer presented: DER, leaf first. */
  readonly chain: readonly Uint8Array[];
  /** A resumed session proves no possession of a certificate. */
  readonly isResumed: boolean;
  /** The certificate that this end presented. */
  readonly ownLeaf: OwnLeaf;
}

export interface AuthenticatedPeer {
  readonly certificate: PeerCertificate;
  /** When the connection must end, on the clock of `performance.now()`. */
  readonly expiresAtMs: number;
}

export interface PeerRefusal {
  /** For a counter. */
  readonly name: PeerRejectionReason | 'resumed' | 'untrusted-chain';
  readonly code: number;
  readonly rejection: Rejection;
  /** For the peer and the log. */
  readonly text: string;
}

type TrustOptions = Pick<TransportOptions, 'cluster' | 'trustedUntilMs' | 'isRevoked'>;

export function authenticatePeer(
  { chain, isResumed, ownLeaf }: FinishedHandshake,
  { cluster, trustedUntilMs, isRevoked }: TrustOptions,
): Result<AuthenticatedPeer, PeerRefusal> {
  const { refused, untrusted } = transportCloseCodes;
  const refuse = (name: PeerRefusal['name'], code: number, text: string) =>
    ({
      ok: false,
      reason: { name, code, text, rejection: name === 'ourselves' ? 'own-certificate' : 'other' },
    }) as const;
  const peer = verifyPeerCertificate(chain, cluster, ownLeaf);
  if (!peer.ok) return refuse(peer.reason, refused, `certificate refused: ${peer.reason}`);
  if (isResumed) return refuse('resumed', refused, 'resumption is refused');
  const untilMs = trustEndMs(chain, trustedUntilMs);
  if (untilMs === null)
    return refuse(
      'untrusted-chain',
      untrusted,
      isRevoked?.(chain[0]) === true ? 'revoked' : 'its certificate is not trusted here',
    );
  const maxAgeMs = transportLimits.maxAgeMs * (0.9 + Math.random() * 0.2);
  return {
    ok: true,
    value: { certificate: peer.value, expiresAtMs: Math.min(performance.now() + maxAgeMs, untilMs) },
  };
}

/**
 * When the first certificate of the peer's chain expires, on the clock of `performance.now()` (docs/PROTOCOL.md 2.4). Null when
 * the chain is not trusted.
 */
export function trustEndMs(
  chain: readonly Uint8Array[],
  trustedUntilMs: TrustOptions['trustedUntilMs'],
): number | null {
  const untilMs = trustedUntilMs(chain);
  return untilMs === null ? null : performance.now() + (untilMs - Date.now());
}
