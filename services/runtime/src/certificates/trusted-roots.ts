/** The roots that a process trusts (spec/PROTOCOL.md 3.6). */
import type { X509Certificate } from 'node:crypto';
import {
  checkChain,
  compareBytes,
  continuesTrustedPath,
  findRoot,
  isSelfSigned,
  namesIssuer,
  type Result,
  toHex,
  type TrustedChain,
} from '@starling/gossip/format';
import { OpenSslCertificate, runCheck, sha256 } from './certificate.ts';

/** A certificate, and then the issuer of each certificate in turn. */
export type Path = readonly OpenSslCertificate[];

export class TrustedRoots {
  /**
   * The certificate whose trust ends last comes first: BoringSSL takes the first certificate of a name, and that must not
   * be a root that was renewed.
   */
  readonly certificates: readonly OpenSslCertificate[];
  /** SHA-256 of each, 32 bytes. */
  readonly fingerprints: readonly Uint8Array[];
  readonly pem: string;
  /** The file of each certificate, by its SHA-256 in hexadecimal, as far as the files are known. */
  readonly paths: ReadonlyMap<string, string>;
  /** When each certificate, or a trusted certificate above it, expires; 0 for an intermediate without a trusted root. */
  readonly #endsMs: ReadonlyMap<OpenSslCertificate, number>;

  /** @throws Error for a certificate that cannot be read */
  constructor(certificates: readonly X509Certificate[], paths: ReadonlyMap<string, string> = new Map()) {
    const distinct = new Map(certificates.map((certificate) => [certificate.fingerprint256, certificate]));
    const all = [...distinct.values()].map(({ raw }) => new OpenSslCertificate(raw));
    this.paths = paths;
    this.#endsMs = new Map(all.map((one) => [one, runCheck(findRoot([], [one], all))?.period.notAfterMs ?? 0]));
    // The fingerprint decides between equal ends, so that the order does not depend on the names of files.
    this.certificates = all.sort(
      (a, b) => this.#endMsOf(b) - this.#endMsOf(a) || compareBytes(sha256(a.der), sha256(b.der)),
    );
    this.fingerprints = this.certificates.map(({ der }) => sha256(der));
    this.pem = this.certificates.map(({ x509 }) => x509.toString()).join('');
  }

  /**
   * Returns the certificates that TLS should trust beside this chain, and the time until which all of them are valid. OpenSSL
   * prefers a trusted certificate to a peer's certificate of the same name and tries no second path, so an outdated
   * trusted certificate would make it reject a good chain.
   */
  usableWith(chain: Path, anchors: Path, wallMs: number): { readonly pem: string; readonly untilMs: number } {
    const valid = this.certificates.filter((certificate) => this.#endMsOf(certificate) >= wallMs);
    const usable = withoutDeadEnds(valid, chain, anchors);
    return {
      pem: usable.map(({ x509 }) => x509.toString()).join(''),
      untilMs: Math.min(...usable.map((certificate) => this.#endMsOf(certificate))),
    };
  }

  /** `chain` is DER, leaf first, without the root. */
  verifyChain(chain: readonly Uint8Array[]): Result<TrustedChain<boolean>> {
    const certificates = chain.map(OpenSslCertificate.parse).filter((certificate) => certificate !== null);
    if (certificates.length < chain.length) return { ok: false, reason: 'a certificate cannot be read' };
    return runCheck(checkChain(certificates, this.certificates));
  }

  /** When the first certificate of the chain or its root expires, milliseconds since 1970; null if it leads to no trusted root. */
  trustedUntilMs(chain: readonly Uint8Array[]): number | null {
    const verified = this.verifyChain(chain);
    return verified.ok ? verified.value.period.notAfterMs : null;
  }

  /** Returns the roots as the API lists them. */
  toResponse(): { roots: { fingerprint: string; pem: string }[] } {
    return {
      roots: this.certificates.map(({ der, x509 }) => ({ fingerprint: toHex(sha256(der)), pem: x509.toString() })),
    };
  }

  #endMsOf(certificate: OpenSslCertificate): number {
    return this.#endsMs.get(certificate) ?? 0;
  }
}

/** Drops the trusted certificates that can lead OpenSSL away from the chain and its anchors, onto a path that fails. */
function withoutDeadEnds(trusted: Path, chain: Path, anchors: Path): Path {
  const whole = [...chain, ...anchors];
  // The search begins at the top, because a lower certificate may be harmless once a higher certificate is gone.
  for (let length = whole.length - 1; length > 0; length--) {
    const path = whole.slice(0, length);
    const deadEnd = issuersOf(path, trusted).find(
      (issuer) => !anchors.includes(issuer) && canFail(path, issuer, trusted),
    );
    if (deadEnd === undefined) continue;
    const others = trusted.filter((certificate) => certificate !== deadEnd);
    return withoutDeadEnds(others, chain, anchors);
  }
  return trusted;
}

function canFail(path: Path, issuer: OpenSslCertificate, trusted: Path): boolean {
  const longer = [...path, issuer];
  const below = path.map(({ decoded }) => decoded);
  if (hasLoop(longer) || !continuesTrustedPath(below, issuer.decoded)) return true;
  if (isSelfSigned(issuer.decoded)) return false;
  const above = issuersOf(longer, trusted);
  return above.length === 0 || above.some((next) => canFail(longer, next, trusted));
}

/** Returns the trusted certificates that have signed the last certificate of the path. */
export function issuersOf(path: Path, trusted: Path): Path {
  const last = path.at(-1) as OpenSslCertificate;
  return trusted.filter((issuer) => namesIssuer(last.decoded, issuer.decoded) && last.isSignedBy(issuer));
}

/** Returns true if the path passes one authority twice, which is possible if authorities have signed each other. */
export function hasLoop(path: Path): boolean {
  const authorities = path.slice(1).map(({ decoded }) => toHex(decoded.subject) + toHex(decoded.publicKey));
  return new Set(authorities).size < authorities.length;
}
