/** The certificates that a process uses: whether leaf, key and roots fit together and others will accept them (docs/PROTOCOL.md 2.1, 3.1). */
import { createPublicKey, type X509Certificate } from 'node:crypto';
import { createSecureContext } from 'node:tls';
import { checkLeaf, type CredentialRejection, type NodeId, type ValidityPeriod } from '@starling/gossip/format';
import {
  describeKeyType,
  leafKeyType,
  OpenSslCertificate,
  parseCertificates,
  parsePrivateKey,
  sha256,
} from './certificate.js';
import { CertificateError, toCertificateError } from './certificate-error.js';
import type { TrustedRoots } from './trusted-roots.js';

/** Chain, key and roots as TLS libraries take them, PEM. */
export interface TlsCertificates {
  /** The leaf, then its intermediates, without the root. */
  readonly chainPem: string;
  /** PKCS#8. */
  readonly keyPem: string;
  readonly rootsPem: string;
}

/** Chain, key and roots in use. The period applies to the whole chain, its root included. */
export interface Certificates extends TlsCertificates, ValidityPeriod {
  readonly roots: TrustedRoots;
  /** When the root of the chain expires, Unix time. */
  readonly rootNotAfterMs: number;
  readonly uri: string;
  /** Whether the leaf may vouch for any node (docs/PROTOCOL.md 3.1). */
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
}

export interface CertificateHolder {
  readonly cluster: string;
  /** Null for a gateway. */
  readonly nodeId: NodeId | null;
}

const advice: Partial<Record<CredentialRejection, string>> = {
  'wrong-cluster': 'Issue another one, or correct STARLING_CLUSTER.',
  'wrong-node': 'Issue one for this node, or restore its identity.',
};

/** Does not check dates: the caller decides what an expired certificate means. @throws CertificateError */
export function checkCertificates(files: LeafFiles, roots: TrustedRoots, holder: CertificateHolder): Certificates {
  const { leafName } = files;
  try {
    const { chain, keyPem } = readLeaf(files);
    const ders = chain.map(({ raw }) => raw);
    const verified = roots.verifyChain(ders);
    if (!verified.ok)
      throw new CertificateError(
        `${leafName} does not chain to a trusted root (${roots.certificates.length} loaded): its last issuer is "${chain.at(-1)?.issuer}", and ${verified.reason}. ${chainAdviceFor(verified.reason)}`,
      );
    const leaf = new OpenSslCertificate(chain[0].raw);
    const purpose = checkLeaf(leaf.decoded, { ...holder, acceptsShared: true });
    if (!purpose.ok) {
      const { code, text } = purpose.reason;
      throw new CertificateError(`The certificate ${leafName} ${text}. ${advice[code] ?? 'Issue another one.'}`);
    }
    const tls = { chainPem: chain.map((one) => one.toString()).join(''), keyPem, rootsPem: roots.pem };
    // OpenSSL refuses some keys only when they are put to use.
    createSecureContext({ cert: tls.chainPem, key: keyPem, ca: tls.rootsPem, minVersion: 'TLSv1.3' });
    const { uri, form } = purpose.value;
    const { period, root } = verified.value;
    return {
      ...tls,
      ...period,
      rootNotAfterMs: root.decoded.notAfterMs,
      roots,
      uri,
      isShared: form === 'shared',
      fingerprint: sha256(leaf.der),
    };
  } catch (error) {
    throw toCertificateError(error, leafName);
  }
}

/** The chain without the root, and the key in PKCS#8. */
function readLeaf({ leafPem, keyPem, leafName, keyName }: LeafFiles) {
  const certificates = parseCertificates(leafPem) ?? [];
  if (certificates.length === 0) throw new CertificateError(`${leafName} contains no valid PEM certificate.`);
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
  return { chain: chainOf(leaf, certificates), keyPem: key.export({ type: 'pkcs8', format: 'pem' }).toString() };
}

/** The leaf, then the issuer of each certificate in turn. Many authorities deliver their root too, which is left out. */
function chainOf(leaf: X509Certificate, all: readonly X509Certificate[]): [X509Certificate, ...X509Certificate[]] {
  const chain: [X509Certificate, ...X509Certificate[]] = [leaf];
  for (const last of chain) {
    const isNew = (one: X509Certificate): boolean => chain.every(({ raw }) => !raw.equals(one.raw));
    const named = all.filter((one) => one.subject === last.issuer && !one.checkIssued(one) && isNew(one));
    // If several certificates have this name, prefer the issuer with the right key. Verification explains what is wrong
    // with another.
    const issuer = named.find((one) => last.checkIssued(one)) ?? named[0];
    if (issuer !== undefined) chain.push(issuer);
  }
  return chain;
}

/** No further root helps if an authority of the chain has a property that Starling does not support. */
function chainAdviceFor(reason: string): string {
  return reason.startsWith('an authority has')
    ? 'Get a certificate from another authority, such as the one that "starling init" creates.'
    : 'If you trust that authority, add its root to the trust directory; otherwise get a certificate from a trusted one. The file must also hold all intermediates.';
}
