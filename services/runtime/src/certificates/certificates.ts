/** The certificates that a process uses: whether leaf, key and roots fit together and others will accept them (spec/PROTOCOL.md 2.1, 3.1). */
import { createPublicKey } from 'node:crypto';
import { createSecureContext } from 'node:tls';
import {
  checkLeaf,
  type CredentialRejection,
  type LeafHolder,
  toHex,
  type ValidityPeriod,
} from '@starling/gossip/format';
import {
  describeKeyType,
  describeUnusablePem,
  leafKeyType,
  OpenSslCertificate,
  parseCertificates,
  parsePrivateKey,
  sha256,
} from './certificate.ts';
import { CertificateError, toCertificateError } from './certificate-error.ts';
import {
  type BuiltChain,
  type ChainFailure,
  chooseChain,
  findChains,
  handoverMs,
  latestEndOf,
} from './chain-building.ts';
import type { TrustedRoots } from './trusted-roots.ts';

/** Chain, key and roots as TLS libraries take them, PEM. */
export interface TlsCertificates {
  /** The leaf, then its intermediates, without the root. */
  readonly chainPem: string;
  /** PKCS#8. */
  readonly keyPem: string;
  readonly rootsPem: string;
}

/** An intermediate or a root above the leaf. */
export interface Authority extends ValidityPeriod {
  readonly subject: string;
  readonly isRoot: boolean;
  /** The file that holds the authority's certificate, or the issuer that delivers it. */
  readonly source: string;
}

/** Chain, key and roots in use. The period applies to the whole chain, its root included. */
export interface Certificates extends TlsCertificates, ValidityPeriod {
  readonly roots: TrustedRoots;
  /** When the last chain expires that can be built from the files, Unix time. The chain in use may expire earlier. */
  readonly lastsUntilMs: number;
  /** The authorities of the chain whose authorities last longest. */
  readonly authorities: readonly Authority[];
  /** After this Unix time, the same files give another chain or other roots for TLS. */
  readonly rebuildAtMs: number;
  readonly uri: string;
  /** Whether the leaf may vouch for any node (spec/PROTOCOL.md 3.1). */
  readonly isShared: boolean;
  /** SHA-256 of the leaf, 32 bytes. */
  readonly fingerprint: Uint8Array;
}

export interface LeafFiles {
  /** The leaf and its intermediates, in any order; the root may be among them. */
  readonly leafPem: string;
  readonly keyPem: string;
  /** What messages call the leaf and the key. */
  readonly leafName: string;
  readonly keyName: string;
  /** What messages call the source of the intermediates. The default is `leafName`. */
  readonly chainName?: string;
}

const advice: Partial<Record<CredentialRejection, string>> = {
  'wrong-cluster': 'Issue another one, or correct STARLING_CLUSTER.',
  'wrong-node': 'Issue one for this node, or restore its identity.',
};

/**
 * Prefers a chain that is valid at `wallMs`, but does not insist: the caller decides what an expired certificate means.
 * @throws CertificateError
 */
export function checkCertificates(
  files: LeafFiles,
  roots: TrustedRoots,
  holder: Omit<LeafHolder, 'acceptsShared'>,
  wallMs = Date.now(),
): Certificates {
  const { leafName } = files;
  try {
    const { leaf, ...built } = buildTls(files, roots, wallMs);
    const purpose = checkLeaf(leaf.decoded, { ...holder, acceptsShared: true });
    if (!purpose.ok) {
      const { code, text } = purpose.reason;
      throw new CertificateError(`The certificate ${leafName} ${text}. ${advice[code] ?? 'Issue another one.'}`);
    }
    // OpenSSL refuses some keys only when they are put to use.
    createSecureContext({ cert: built.chainPem, key: built.keyPem, ca: built.rootsPem, minVersion: 'TLSv1.3' });
    const { uri, form } = purpose.value;
    return { ...built, roots, uri, isShared: form === 'shared', fingerprint: sha256(leaf.der) };
  } catch (error) {
    throw toCertificateError(error, leafName);
  }
}

/** Chooses the chain and the roots that TLS gets. The name and the usages of the leaf are not checked. @throws CertificateError */
export function buildTls(
  files: LeafFiles,
  roots: TrustedRoots,
  wallMs: number,
): Omit<Certificates, 'roots' | 'uri' | 'isShared' | 'fingerprint'> & { readonly leaf: OpenSslCertificate } {
  const { leaf, written, keyPem } = readLeaf(files);
  const chains = findChains(leaf, [...written, ...roots.certificates], roots);
  if (!chains.ok) throw new CertificateError(describeChainFailure(chains.reason, files.leafName, roots));
  const { certificates, anchors, period } = chooseChain(chains.value, written, roots, wallMs);
  // A process with an expired chain keeps its roots, because its own programs still connect to it.
  const trust = roots.usableWith(certificates, anchors, Math.min(wallMs, period.notAfterMs));
  const lastsUntilMs = latestEndOf(chains.value);
  const handoverAtMs = lastsUntilMs > period.notAfterMs ? period.notAfterMs - handoverMs : Infinity;
  return {
    ...period,
    leaf,
    chainPem: certificates.map(({ x509 }) => x509.toString()).join(''),
    keyPem,
    rootsPem: trust.pem,
    lastsUntilMs,
    authorities: lastingAuthoritiesOf(chains.value, roots, files.chainName ?? files.leafName),
    rebuildAtMs: Math.min(handoverAtMs, trust.untilMs < period.notAfterMs ? trust.untilMs : Infinity),
  };
}

/** Returns the certificate of the key, all certificates of the file, and the key in PKCS#8. */
function readLeaf({ leafPem, keyPem, leafName, keyName }: LeafFiles) {
  const certificates = parseCertificates(leafPem) ?? [];
  if (certificates.length === 0) throw new CertificateError(`${leafName} ${describeUnusablePem(leafPem)}.`);
  const key = parsePrivateKey(keyPem);
  if (key === null)
    throw new CertificateError(`${keyName} holds no private key in PEM form that can be used without a passphrase.`);
  if (leafKeyType(key) === null)
    throw new CertificateError(
      `The key ${keyName} is of the type ${describeKeyType(key)}. Issue a leaf with an ECDSA key on P-256, or an Ed25519 key.`,
    );
  const spki = createPublicKey(key).export({ type: 'spki', format: 'der' });
  const leaf = certificates.find(({ publicKey }) => publicKey.export({ type: 'spki', format: 'der' }).equals(spki));
  if (leaf === undefined)
    throw new CertificateError(
      `${keyName} is not the key of the certificate ${leafName}. Install the certificate and the key that were issued together.`,
    );
  return {
    leaf: new OpenSslCertificate(leaf.raw),
    written: certificates.flatMap(({ raw }) => OpenSslCertificate.parse(raw) ?? []),
    keyPem: key.export({ type: 'pkcs8', format: 'pem' }).toString(),
  };
}

function lastingAuthoritiesOf(chains: readonly BuiltChain[], roots: TrustedRoots, chainName: string): Authority[] {
  const lists = chains.map(({ certificates, anchors, root }) =>
    [...certificates.slice(1), ...anchors].map((certificate): Authority => ({
      subject: certificate.subject,
      isRoot: certificate === root,
      source: roots.paths.get(toHex(sha256(certificate.der))) ?? chainName,
      notBeforeMs: certificate.decoded.notBeforeMs,
      notAfterMs: certificate.decoded.notAfterMs,
    })),
  );
  const endOf = (list: readonly Authority[]): number => Math.min(...list.map(({ notAfterMs }) => notAfterMs));
  return lists.reduce((best, list) => (endOf(list) > endOf(best) ? list : best));
}

function describeChainFailure({ text, breaksRule }: ChainFailure, leafName: string, roots: TrustedRoots): string {
  return breaksRule
    ? `${leafName} has a chain that Starling does not accept: ${text}. Get a certificate from another authority, such as the one that "starling init" creates.`
    : `${leafName} does not chain to a trusted root (${roots.certificates.length} loaded): ${text}. If you trust that authority, add its root to the trust directory; otherwise get a certificate from a trusted one. The file must also hold all intermediates.`;
}
