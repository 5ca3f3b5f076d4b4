/** The roots that a process trusts (docs/PROTOCOL.md 3.6). */
import type { X509Certificate } from 'node:crypto';
import { checkChain, compareBytes, type Result, toHex, type TrustedChain } from '@starling/gossip/format';
import { OpenSslCertificate, runCheck, sha256 } from './certificate.js';

export class TrustedRoots {
  /**
   * The root that ends last comes first: BoringSSL takes the first root of a name, and that must not be a root that was
   * renewed.
   */
  readonly certificates: readonly OpenSslCertificate[];
  /** SHA-256 of each, 32 bytes. */
  readonly fingerprints: readonly Uint8Array[];
  readonly pem: string;

  /** @throws Error for a certificate that cannot be read */
  constructor(certificates: readonly X509Certificate[]) {
    const distinct = new Map(certificates.map((certificate) => [certificate.fingerprint256, certificate]));
    // By fingerprint first, so that the order does not depend on the names of files.
    this.certificates = [...distinct.values()]
      .map(({ raw }) => new OpenSslCertificate(raw))
      .sort((a, b) => b.decoded.notAfterMs - a.decoded.notAfterMs || compareBytes(sha256(a.der), sha256(b.der)));
    this.fingerprints = this.certificates.map(({ der }) => sha256(der));
    this.pem = this.certificates.map(({ x509 }) => x509.toString()).join('');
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
}
