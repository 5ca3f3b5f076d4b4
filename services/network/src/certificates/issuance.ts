/** Issues P-256 roots and their leaves in memory, for the authority of the command line and for test networks. */
import { randomBytes } from 'node:crypto';
import type * as X509 from '@peculiar/x509';
import { dayMs } from '@starling/runtime/basics';

export interface Root {
  readonly certificate: X509.X509Certificate;
  readonly key: CryptoKey;
}

export const keyAlgorithm = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' } as const;
const rootDays = 3_650;
/** Certificates begin in the past, since clocks differ. */
const backdatedMs = 300_000;

/** Few commands and programs need the library, and loading it would slow down the start of all others. */
export async function loadX509(): Promise<typeof X509> {
  await import('reflect-metadata');
  return import('@peculiar/x509');
}

export function makeKeyPair(): Promise<{ publicKey: CryptoKey; privateKey: CryptoKey }> {
  return crypto.subtle.generateKey(keyAlgorithm, true, ['sign', 'verify']);
}

export async function issueRoot(commonName: string): Promise<Root> {
  const x509 = await loadX509();
  const keys = await makeKeyPair();
  const certificate = await x509.X509CertificateGenerator.createSelfSigned({
    serialNumber: serialNumber(),
    name: `CN=${commonName}`,
    notBefore: new Date(Date.now() - backdatedMs),
    notAfter: new Date(Date.now() + rootDays * dayMs),
    signingAlgorithm: keyAlgorithm,
    keys,
    extensions: [
      new x509.BasicConstraintsExtension(true, 0, true),
      new x509.KeyUsagesExtension(x509.KeyUsageFlags.keyCertSign | x509.KeyUsageFlags.cRLSign, true),
      await x509.SubjectKeyIdentifierExtension.create(keys.publicKey),
    ],
  });
  return { certificate, key: keys.privateKey };
}

/** The leaf ends with the root at the latest. `publicKey` is a key, or a SubjectPublicKeyInfo in DER. */
export async function makeLeaf(
  root: Root,
  publicKey: CryptoKey | Uint8Array<ArrayBuffer>,
  uri: string,
  days: number,
): Promise<X509.X509Certificate> {
  const x509 = await loadX509();
  return x509.X509CertificateGenerator.create({
    serialNumber: serialNumber(),
    issuer: root.certificate.subject,
    notBefore: new Date(Date.now() - backdatedMs),
    notAfter: new Date(Math.min(Date.now() + days * dayMs, root.certificate.notAfter.getTime())),
    signingAlgorithm: keyAlgorithm,
    publicKey,
    signingKey: root.key,
    extensions: [
      new x509.BasicConstraintsExtension(false, undefined, true),
      new x509.KeyUsagesExtension(x509.KeyUsageFlags.digitalSignature, true),
      new x509.ExtendedKeyUsageExtension([x509.ExtendedKeyUsage.serverAuth, x509.ExtendedKeyUsage.clientAuth]),
      new x509.SubjectAlternativeNameExtension([{ type: 'url', value: uri }]),
      await x509.SubjectKeyIdentifierExtension.create(publicKey),
      await x509.AuthorityKeyIdentifierExtension.create(root.certificate.publicKey),
    ],
  });
}

/** Positive, with 64 random bits (RFC 5280, 4.1.2.2). */
function serialNumber(): string {
  const bytes = randomBytes(9);
  bytes[0] = 0x01;
  return bytes.toString('hex');
}
