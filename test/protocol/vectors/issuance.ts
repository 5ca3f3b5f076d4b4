/** Creates authorities and credentials with deterministic signatures: Ed25519, or P-256 with a nonce from a hash. */
import 'reflect-metadata';
import { webcrypto } from 'node:crypto';
import { Point } from '@noble/ed25519';
import * as x509 from '@peculiar/x509';
import { encodeCredential, signingInputOfUnsignedCredential, appendSignature, toHex } from '@starling/gossip';
import { clusterTagOf } from '../../../services/network/src/certificates/credential.ts';
import { clientAuth, serverAuth } from '../../support/authority.ts';
import { keyOf, type SigningKey, signWith } from './keys.ts';
import { p256Of, signP256 } from './p256.ts';

const crypto = webcrypto as Crypto;
x509.cryptoProvider.set(crypto);

export const cluster = 'vectors';
export const nowMs = Date.UTC(2026, 10, 24, 12);
const hourMs = 3_600_000;
const algorithm = { name: 'Ed25519' };
const at = (hours: number) => new Date(nowMs + hours * hourMs);
export const nodeId = (name: string) => toHex(keyOf(name).publicKey);

export interface VectorAuthority {
  readonly certificate: x509.X509Certificate;
  readonly keys: CryptoKeyPair;
}

async function importPair(key: SigningKey): Promise<CryptoKeyPair> {
  const pkcs8 = key.privateKey.export({ type: 'pkcs8', format: 'der' });
  return {
    publicKey: await crypto.subtle.importKey('spki', spkiOf(key.publicKey), algorithm, true, ['verify']),
    privateKey: await crypto.subtle.importKey('pkcs8', new Uint8Array(pkcs8), algorithm, true, ['sign']),
  };
}

/** How an authority differs from a plain one, which is valid since 10 hours ago. */
export interface AuthorityOptions {
  readonly isAuthority?: boolean;
  readonly pathLength?: number;
  readonly serial?: string;
  /** The subject of the certificate; the keys depend on the name of the authority. */
  readonly subject?: string;
  /** Hours from now. */
  readonly from?: number;
  readonly until?: number;
  readonly spki?: Uint8Array;
  readonly extensions?: readonly x509.Extension[];
}

export async function authority(
  name: string,
  parent?: VectorAuthority,
  options: AuthorityOptions = {},
): Promise<VectorAuthority> {
  const keys = await importPair(keyOf(name));
  const subject = `CN=${options.subject ?? name}`;
  const certificate = await x509.X509CertificateGenerator.create({
    serialNumber: options.serial ?? '01',
    subject,
    issuer: parent?.certificate.subject ?? subject,
    notBefore: at(options.from ?? -10),
    notAfter: at(options.until ?? 1_000),
    signingAlgorithm: algorithm,
    publicKey: options.spki === undefined ? keys.publicKey : new x509.PublicKey(new Uint8Array(options.spki)),
    signingKey: (parent?.keys ?? keys).privateKey,
    extensions: [
      new x509.BasicConstraintsExtension(options.isAuthority ?? true, options.pathLength, true),
      ...(options.extensions ?? []),
    ],
  });
  return { certificate, keys };
}

type LeafKey = 'Ed25519' | 'P-256' | 'small order';

/** How a credential differs from a valid one. */
export interface CredentialOptions {
  readonly uris?: readonly string[];
  readonly dnsName?: string;
  readonly usages?: readonly string[];
  readonly isAuthority?: boolean;
  readonly issuerName?: string;
  readonly extensions?: readonly x509.Extension[];
  /** Hours from now. */
  readonly leafFrom?: number;
  readonly leafUntil?: number;
  readonly from?: number;
  readonly until?: number;
  readonly tagOf?: string;
  readonly key?: LeafKey;
  readonly intermediates?: readonly VectorAuthority[];
  /** Trusted roots instead of the root in the file. */
  readonly roots?: readonly VectorAuthority[];
  /** Changes a certificate of the chain (DER) before the leaf signs it. */
  readonly rewrite?: (der: Uint8Array, index: number) => Uint8Array;
  readonly damage?: (bytes: Uint8Array) => Uint8Array;
}

export type Case = readonly [name: string, verdict: string, issuer: VectorAuthority, options: CredentialOptions];

export async function credential(
  issuer: VectorAuthority,
  id: string,
  options: CredentialOptions = {},
): Promise<Uint8Array> {
  const leafKey = leafKeyOf(options.key ?? 'Ed25519');
  const leaf = await x509.X509CertificateGenerator.create({
    serialNumber: '02',
    subject: 'CN=leaf',
    issuer: options.issuerName ?? issuer.certificate.subject,
    notBefore: at(options.leafFrom ?? -1),
    notAfter: at(options.leafUntil ?? 24),
    signingAlgorithm: algorithm,
    publicKey: new x509.PublicKey(new Uint8Array(leafKey.spki)),
    signingKey: issuer.keys.privateKey,
    extensions: [
      new x509.BasicConstraintsExtension(options.isAuthority ?? false, undefined, true),
      new x509.ExtendedKeyUsageExtension([...(options.usages ?? [serverAuth, clientAuth])]),
      new x509.SubjectAlternativeNameExtension([
        ...(options.dnsName === undefined ? [] : [{ type: 'dns' as const, value: options.dnsName }]),
        ...(options.uris ?? [`spiffe://${cluster}/node/${id}`]).map((value) => ({ type: 'url' as const, value })),
      ]),
      ...(options.extensions ?? []),
    ],
  });
  const ders = [leaf, ...(options.intermediates ?? []).map(({ certificate }) => certificate)].map(
    ({ rawData }) => new Uint8Array(rawData),
  );
  const chain = ders.map((der, i) => options.rewrite?.(der, i) ?? der);
  const seconds = (hours: number) => at(hours).getTime() / 1_000;
  const unsigned = encodeCredential({
    clusterTag: clusterTagOf(options.tagOf ?? cluster),
    nodeId: id,
    notBeforeS: seconds(options.from ?? options.leafFrom ?? -1),
    notAfterS: seconds(options.until ?? options.leafUntil ?? 24),
    chain,
  });
  const bytes = appendSignature(unsigned, leafKey.sign(signingInputOfUnsignedCredential(unsigned)));
  return options.damage?.(bytes) ?? bytes;
}

function leafKeyOf(type: LeafKey): { readonly spki: Uint8Array; readonly sign: (message: Uint8Array) => Uint8Array } {
  if (type === 'P-256') {
    const key = p256Of('leaf');
    return { spki: key.spki, sign: (message) => signP256(key, message) };
  }
  if (type === 'Ed25519')
    return { spki: spkiOf(keyOf('leaf').publicKey), sign: (message) => signWith(keyOf('leaf'), message) };
  // The neutral element as key: R = S B satisfies the equation for every message.
  const neutral = new Uint8Array(32).fill(1, 0, 1);
  return {
    spki: spkiOf(neutral),
    sign: () => Buffer.concat([Point.BASE.multiply(5n).toBytes(), new Uint8Array(32).fill(5, 0, 1)]),
  };
}

const spkiOf = (publicKey: Uint8Array) => Buffer.concat([Buffer.from('302a300506032b6570032100', 'hex'), publicKey]);
