/** Decides whether a peer whose TLS handshake is complete may stay, and for how long. Both transports ask here. */
import { limits, type PeerCertificate, type Result } from '@starling/gossip';
import { type Rejection, type TransportOptions, transportCloseCodes } from './transport.ts';
import { transportLimits } from './transport-limits.ts';
import { type OwnLeaf, type PeerRejectionReason, verifyPeerCertificate } from './verify-peer-certificate.ts';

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
  options: TrustOptions,
): Result<AuthenticatedPeer, PeerRefusal> {
  const { refused, untrusted } = transportCloseCodes;
  const refuse = (name: PeerRefusal['name'], code: number, text: string) =>
    ({
      ok: false,
      reason: { name, code, text, rejection: name === 'ourselves' ? 'own-certificate' : 'other' },
    }) as const;
  const peer = verifyPeerCertificate(chain, options.cluster, ownLeaf);
  if (!peer.ok) return refuse(peer.reason, refused, `certificate refused: ${peer.reason}`);
  if (isResumed) return refuse('resumed', refused, 'resumption is refused');
  const untilMs = trustEndMs(chain, options.trustedUntilMs);
  if (untilMs === null) return refuse('untrusted-chain', untrusted, describeDistrust(chain, options));
  const maxAgeMs = transportLimits.maxAgeMs * (0.9 + Math.random() * 0.2);
  return {
    ok: true,
    value: { certificate: peer.value, expiresAtMs: Math.min(performance.now() + maxAgeMs, untilMs) },
  };
}

/** A chain whose beginning is trusted continues with a cross-signature. TLS ignores that rest, but PROTOCOL 3.6 does not. */
function describeDistrust(chain: readonly Uint8Array[], { trustedUntilMs, isRevoked }: TrustOptions): string {
  if (isRevoked?.(chain[0]) === true) return 'revoked';
  const isCrossSigned = chain
    .slice(1, limits.maxCertificates)
    .some((_, i) => trustedUntilMs(chain.slice(0, i + 1)) !== null);
  return `its certificate is not trusted here${isCrossSigned ? ': unknown cross-signature' : ''}`;
}

/**
 * When the first certificate of the peer's chain expires, on the clock of `performance.now()` (spec/PROTOCOL.md 2.4). Null when
 * the chain is not trusted.
 */
export function trustEndMs(
  chain: readonly Uint8Array[],
  trustedUntilMs: TrustOptions['trustedUntilMs'],
): number | null {
  const untilMs = trustedUntilMs(chain);
  return untilMs === null ? null : performance.now() + (untilMs - Date.now());
}
