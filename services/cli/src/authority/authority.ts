/**
 * A certificate authority for development and for hosts without cert-manager: a P-256 root in a folder, which issues leaves.
 * Its key is a file, and anybody who can read it can admit nodes.
 */
import { createPrivateKey, KeyObject, randomBytes, webcrypto, X509Certificate } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { dayMs } from '@starling/contract';
import type * as X509 from '@peculiar/x509';
import { writeFileAtomically } from '../files.js';
import { pemOfKey } from '../hosts/keys.js';
import { commandName } from '../installation.js';
import { CommandError } from '../usage.js';

export interface CertificateAuthority {
  /** Makes a key and a certificate for one URI. Returns the directory of tls.crt and tls.key. */
  issueLeaf(leaf: {
    readonly name: string;
    readonly uri: string;
    readonly days: number;
  }): Promise<{ readonly directory: string }>;
}

export interface Root {
  readonly certificate: X509.X509Certificate;
  readonly key: webcrypto.CryptoKey;
}

const algorithm = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' } as const;
const rootDays = 3_650;
/** Certificates begin in the past, since clocks differ. */
const backdatedMs = 300_000;

/**
 * Opens the authority in this folder, or creates it: ca.key, ca.crt, and trust/ca.crt for the nodes.
 * @throws CommandError if the existing one cannot be used. It is never overwritten.
 */
export async function openAuthority(folder: string, cluster: string): Promise<CertificateAuthority> {
  mkdirSync(join(folder, 'trust'), { recursive: true });
  const root =
    existsSync(join(folder, 'ca.key')) || existsSync(join(folder, 'ca.crt'))
      ? await readRoot(folder, commonName(cluster))
      : await makeRoot(folder, commonName(cluster));
  writeFileAtomically(join(folder, 'trust', 'ca.crt'), `${root.certificate.toString('pem')}\n`, 0o644);
  return {
    async issueLeaf({ name, uri, days }) {
      if (!/^[A-Za-z0-9][A-Za-z0-9._-]{0,62}$/.test(name) || name === 'trust' || name.startsWith('ca.'))
        throw new CommandError(
          `"${name}" cannot be the name of a certificate: use 1 to 63 letters, digits, dots and hyphens, and neither "trust" nor "ca.".`,
        );
      const directory = join(folder, name);
      mkdirSync(directory, { recursive: true });
      const keys = await webcrypto.subtle.generateKey(algorithm, true, ['sign', 'verify']);
      const leaf = await makeLeaf(root, keys.publicKey, uri, days);
      writeFileAtomically(join(directory, 'tls.key'), pemOfKey(KeyObject.from(keys.privateKey)), 0o600);
      writeFileAtomically(join(directory, 'tls.crt'), `${leaf.toString('pem')}\n`, 0o644);
      return { directory };
    },
  };
}

/** Few commands need the library, and loading it would slow down the start of all others. */
async function loadX509(): Promise<typeof X509> {
  await import('reflect-metadata');
  return import('@peculiar/x509');
}

function commonName(cluster: string): string {
  return `${cluster} development authority`;
}

/** Writes ca.key and ca.crt. `name` is the common name. */
export async function makeRoot(folder: string, name: string): Promise<Root> {
  const x509 = await loadX509();
  const keys = await webcrypto.subtle.generateKey(algorithm, true, ['sign', 'verify']);
  const certificate = await x509.X509CertificateGenerator.createSelfSigned({
    serialNumber: serialNumber(),
    name: `CN=${name}`,
    notBefore: new Date(Date.now() - backdatedMs),
    notAfter: new Date(Date.now() + rootDays * dayMs),
    signingAlgorithm: algorithm,
    keys,
    extensions: [
      new x509.BasicConstraintsExtension(true, 0, true),
      new x509.KeyUsagesExtension(x509.KeyUsageFlags.keyCertSign | x509.KeyUsageFlags.cRLSign, true),
      await x509.SubjectKeyIdentifierExtension.create(keys.publicKey),
    ],
  });
  writeFileAtomically(join(folder, 'ca.key'), pemOfKey(KeyObject.from(keys.privateKey)), 0o600);
  writeFileAtomically(join(folder, 'ca.crt'), `${certificate.toString('pem')}\n`, 0o644);
  return { certificate, key: keys.privateKey };
}

/** `name` is the common name that the root must have; null for any. @throws CommandError */
export async function readRoot(folder: string, name: string | null): Promise<Root> {
  const x509 = await loadX509();
  const [keyFile, certificateFile] = [join(folder, 'ca.key'), join(folder, 'ca.crt')];
  const advice = `Restore it, or remove ${keyFile} and ${certificateFile} to create a new authority (certificates of the old one are then refused).`;
  const operatorAdvice = `If it has expired or is lost, run "${commandName()} replace-root", which keeps the hosts and the policy.`;
  try {
    const keyPem = readFileSync(keyFile, 'utf8');
    const certificatePem = readFileSync(certificateFile, 'utf8');
    const parsed = new X509Certificate(certificatePem);
    const privateKey = createPrivateKey(keyPem);
    if (!parsed.checkPrivateKey(privateKey)) throw new Error('the key is not that of the certificate');
    if (name !== null && parsed.subject !== `CN=${name}`)
      throw new Error(`it is the authority of another cluster (${parsed.subject}), not CN=${name}`);
    if (Date.parse(parsed.validTo) < Date.now()) throw new Error(`it expired on ${parsed.validTo}`);
    const der = privateKey.export({ type: 'pkcs8', format: 'der' });
    return {
      certificate: new x509.X509Certificate(certificatePem),
      key: await webcrypto.subtle.importKey('pkcs8', der, algorithm, false, ['sign']),
    };
  } catch (error) {
    throw new CommandError(
      `The certificate authority in ${folder} cannot be used: ${(error as Error).message}. ${name === null ? operatorAdvice : advice}`,
    );
  }
}

/** The leaf ends with the root at the latest. `publicKey` is a key, or a SubjectPublicKeyInfo in DER. */
export async function makeLeaf(
  root: Root,
  publicKey: webcrypto.CryptoKey | Uint8Array<ArrayBuffer>,
  uri: string,
  days: number,
): Promise<X509.X509Certificate> {
  const x509 = await loadX509();
  return x509.X509CertificateGenerator.create({
    serialNumber: serialNumber(),
    issuer: root.certificate.subject,
    notBefore: new Date(Date.now() - backdatedMs),
    notAfter: new Date(Math.min(Date.now() + days * dayMs, root.certificate.notAfter.getTime())),
    signingAlgorithm: algorithm,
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
