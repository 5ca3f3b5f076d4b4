/** Certificates and keys as OpenSSL reads them. */
import { createHash, createPrivateKey, type KeyObject, verify, X509Certificate } from 'node:crypto';
import {
  type Certificate,
  type DecodedCertificate,
  decodeCertificate,
  isSignatureWellFormed,
  isVersion1Certificate,
} from '@starling/gossip/format';

export class OpenSslCertificate implements Certificate<boolean> {
  readonly der: Uint8Array;
  readonly decoded: DecodedCertificate;
  readonly x509: X509Certificate;
  readonly #key: KeyObject;

  /** @throws Error for what is not exactly one certificate in DER: with bytes after it, or in PEM, one leaf could have many fingerprints. */
  constructor(der: Uint8Array) {
    const decoded = decodeCertificate(der);
    if (decoded === null) throw new Error('not a certificate in DER');
    this.der = der;
    this.decoded = decoded;
    this.x509 = new X509Certificate(der);
    this.#key = this.x509.publicKey;
  }

  static parse(der: Uint8Array): OpenSslCertificate | null {
    try {
      return new OpenSslCertificate(der);
    } catch {
      return null;
    }
  }

  get subject(): string {
    return this.x509.subject.replaceAll('\n', ', ');
  }

  isSignedBy(issuer: OpenSslCertificate): boolean {
    return isTrue(() => this.x509.verify(issuer.#key));
  }

  hasSigned(message: Uint8Array, signature: Uint8Array): boolean {
    const key = this.#key;
    switch (leafKeyType(key)) {
      case 'p256':
        return isTrue(() => verify('sha256', message, { key, dsaEncoding: 'ieee-p1363' }, signature));
      case 'ed25519': {
        // A SubjectPublicKeyInfo of Ed25519 ends in the 32 bytes of the key.
        const publicKey = key.export({ type: 'spki', format: 'der' }).subarray(-32);
        return isSignatureWellFormed(publicKey, signature) && isTrue(() => verify(null, message, key, signature));
      }
      case null:
        return false;
    }
  }
}

/** OpenSSL throws for some signatures that it cannot read. */
function isTrue(check: () => boolean): boolean {
  try {
    return check();
  } catch {
    return false;
  }
}

/** Runs a check of `@starling/gossip/format` whose signatures are verified at once. */
export function runCheck<Value>(check: Generator<boolean, Value, boolean>): Value {
  let step = check.next();
  while (step.done !== true) step = check.next(step.value);
  return step.value;
}

export function sha256(bytes: Uint8Array | string): Uint8Array {
  return createHash('sha256').update(bytes).digest();
}

/** Identifies the key of a certificate, whatever certificate contains it (spec/PROTOCOL.md 5.14). */
export function keyIdOf({ publicKey }: Pick<DecodedCertificate, 'publicKey'>): string {
  return createHash('sha256').update(publicKey).digest('hex').slice(0, 32);
}

/** The certificates in a text, in its order; null if one of them is unusable. Other PEM blocks are ignored. */
export function parseCertificates(pem: string): X509Certificate[] | null {
  const certificates = readBlocks(pem);
  return certificates.every(isUsable) ? certificates : null;
}

/** Says why `parseCertificates` has returned no certificate. The text follows the name of the file. */
export function describeUnusablePem(pem: string): string {
  const certificates = readBlocks(pem);
  const old = certificates.find((certificate) => certificate !== null && isVersion1Certificate(certificate.raw));
  if (old)
    return `contains "${String(old.subject).replaceAll('\n', ', ')}", a certificate of X.509 version 1. Remove it, or replace it by one of version 3`;
  if (!certificates.some(isUsable)) return 'contains no valid PEM certificate';
  const number = certificates.findIndex((certificate) => !isUsable(certificate)) + 1;
  return `contains a damaged certificate (number ${number} of ${certificates.length}). Remove or replace it`;
}

/** Returns null for each block that OpenSSL cannot read. */
function readBlocks(pem: string): (X509Certificate | null)[] {
  return (pem.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) ?? []).map((block) => {
    try {
      return new X509Certificate(withoutIndentation(block));
    } catch {
      return null;
    }
  });
}

function isUsable(certificate: X509Certificate | null): certificate is X509Certificate {
  return certificate !== null && decodeCertificate(certificate.raw) !== null;
}

/** Null if there is no private key, or one with a passphrase. */
export function parsePrivateKey(pem: string): KeyObject | null {
  try {
    return createPrivateKey(withoutIndentation(pem));
  } catch {
    return null;
  }
}

/** PEM that was copied from YAML or from a mail has indented or empty lines, which OpenSSL rejects. */
function withoutIndentation(pem: string): string {
  const lines = pem.split('\n').map((line) => line.trim());
  return `${lines.filter((line) => line !== '').join('\n')}\n`;
}

/** The types that a leaf may have (spec/PROTOCOL.md 3.2); null for any other. */
export function leafKeyType(key: KeyObject): 'p256' | 'ed25519' | null {
  if (key.asymmetricKeyType === 'ed25519') return 'ed25519';
  return key.asymmetricKeyType === 'ec' && key.asymmetricKeyDetails?.namedCurve === 'prime256v1' ? 'p256' : null;
}

/** Names the type of a key for people, with its curve, such as `ECDSA on the curve P-384`. */
export function describeKeyType({ asymmetricKeyType, asymmetricKeyDetails }: KeyObject): string {
  const curve = asymmetricKeyDetails?.namedCurve?.replace(/^(?:secp(\d+)r1|prime(\d+)v1)$/, 'P-$1$2');
  return curve === undefined ? String(asymmetricKeyType) : `ECDSA on the curve ${curve}`;
}
