/** Makes and verifies the credential that joins a node id to the certificate authority (spec/PROTOCOL.md section 3). */
import { sign } from 'node:crypto';
import {
  CertificateError,
  keyIdOf,
  leafKeyType,
  OpenSslCertificate,
  parseCertificates,
  parsePrivateKey,
  runCheck,
  sha256,
  type TlsCertificates,
  type TrustedRoots,
} from '@starling/runtime/certificates';
import {
  appendSignature,
  checkCredential,
  clusterTagInput,
  type CredentialContext,
  type CredentialVerdict,
  decodeCredential,
  encodeCredential,
  limits,
  type NodeId,
  signingInputOfUnsignedCredential,
} from '@starling/gossip/format';

export function clusterTagOf(cluster: string): Uint8Array {
  return sha256(clusterTagInput(cluster)).subarray(0, 8);
}

export interface CredentialParts extends Pick<TlsCertificates, 'chainPem' | 'keyPem'> {
  readonly clusterTag: Uint8Array;
  readonly nodeId: NodeId;
}

/**
 * Valid as long as the leaf.
 * @throws CertificateError for a key whose type spec/PROTOCOL.md 3.2 does not allow, or a chain that is too long
 */
export function makeCredential({ clusterTag, nodeId, chainPem, keyPem }: CredentialParts): Uint8Array {
  const chain = parseCertificates(chainPem) ?? [];
  const key = parsePrivateKey(keyPem);
  const [leaf] = chain;
  if (leaf === undefined || key === null || leafKeyType(key) === null)
    throw new CertificateError('A credential needs a certificate and its key in PEM form: ECDSA on P-256, or Ed25519.');
  const notBeforeS = Math.ceil(Date.parse(leaf.validFrom) / 1_000);
  const notAfterS = Math.floor(Date.parse(leaf.validTo) / 1_000);
  const unsigned = encodeCredential({ clusterTag, nodeId, notBeforeS, notAfterS, chain: chain.map(({ raw }) => raw) });
  const digest = leafKeyType(key) === 'p256' ? 'sha256' : null;
  const signature = sign(digest, signingInputOfUnsignedCredential(unsigned), { key, dsaEncoding: 'ieee-p1363' });
  const credential = appendSignature(unsigned, signature);
  if (decodeCredential(credential) !== null) return credential;
  throw new CertificateError(
    `The chain of ${chain.length} certificates makes a credential of ${credential.length} bytes; at most ${limits.maxCertificates} certificates and ${limits.maxCredentialBytes} bytes are allowed. Use an authority with fewer or smaller intermediates.`,
  );
}

type VerifyCredentialOptions = Omit<CredentialContext<boolean>, 'parse' | 'roots'> & { readonly roots: TrustedRoots };

/** Never throws. */
export function verifyCredential(bytes: Uint8Array, { roots, ...context }: VerifyCredentialOptions): CredentialVerdict {
  const checked = runCheck(
    checkCredential(bytes, { ...context, parse: OpenSslCertificate.parse, roots: roots.certificates }),
  );
  if (!checked.ok) return { ok: false, reason: checked.reason.code };
  const { leaf, root, nodeId, cluster, uri, binding, notBeforeMs, notAfterMs } = checked.value;
  return {
    ok: true,
    // After a spread, V8 would give each of these objects a hidden class of its own.
    value: {
      nodeId,
      cluster,
      uri,
      binding,
      notBeforeMs,
      notAfterMs,
      leafFingerprint: sha256(leaf.der),
      leafTbsFingerprint: sha256(leaf.decoded.tbsCertificate),
      leafKeyId: keyIdOf(leaf.decoded),
      rootFingerprint: sha256(root.der),
    },
  };
}
