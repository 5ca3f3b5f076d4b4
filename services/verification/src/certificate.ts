/** Certificates as WebCrypto verifies them. */
import 'reflect-metadata';
// Needs the polyfill above.
import { X509Certificate } from '@peculiar/x509';
import { type Certificate, type DecodedCertificate, decodeCertificate } from '@starling/gossip/format';
import { isNodeSignature } from './node-signature.ts';

export class WebCertificate implements Certificate<Promise<boolean>> {
  readonly der: Uint8Array;
  readonly decoded: DecodedCertificate;
  readonly x509: X509Certificate;

  /** `source`: PEM or DER. @throws Error for anything but exactly one certificate */
  constructor(source: string | Uint8Array) {
    this.x509 = new X509Certificate(typeof source === 'string' ? source : source.slice());
    this.der = typeof source === 'string' ? new Uint8Array(this.x509.rawData) : source;
    const decoded = decodeCertificate(this.der);
    if (decoded === null) throw new Error('not a certificate in DER');
    this.decoded = decoded;
  }

  static parse(source: string | Uint8Array): WebCertificate | null {
    try {
      return new WebCertificate(source);
    } catch {
      return null;
    }
  }

  get subject(): string {
    return this.x509.subject || 'a certificate without a name';
  }

  isSignedBy({ x509: { publicKey } }: WebCertificate): Promise<boolean> {
    return isTrue(() => this.x509.verify({ publicKey, signatureOnly: true }));
  }

  async hasSigned(message: Uint8Array, signature: Uint8Array): Promise<boolean> {
    const { algorithm, rawData } = this.x509.publicKey;
    // A SubjectPublicKeyInfo of Ed25519 ends in the 32 bytes of the key.
    if (algorithm.name === 'Ed25519') return isNodeSignature(new Uint8Array(rawData).slice(-32), message, signature);
    const p256 = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' };
    // The import fails for every key of another type.
    return isTrue(async () => {
      const key = await crypto.subtle.importKey('spki', rawData, p256, false, ['verify']);
      return crypto.subtle.verify(p256, key, signature.slice(), message.slice());
    });
  }
}

/** A key or an algorithm that this browser does not know proves nothing. */
function isTrue(check: () => Promise<boolean>): Promise<boolean> {
  return check().catch(() => false);
}

/** Runs a check of `@starling/gossip/format` whose signatures are verified with promises. */
export async function runWebCheck<Value>(check: Generator<Promise<boolean>, Value, boolean>): Promise<Value> {
  let step = check.next();
  while (step.done !== true) step = check.next(await step.value);
  return step.value;
}

export async function webSha256(bytes: Uint8Array): Promise<Uint8Array> {
  return new Uint8Array(await crypto.subtle.digest('SHA-256', bytes.slice()));
}
