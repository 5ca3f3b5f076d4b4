/** The rules for certificate chains of PROTOCOL 3.6, except signatures and dates, which the platform verifies. */
import type { DecodedCertificate } from './certificate.ts';
import { equalBytes } from './bytes.ts';
import { DerReader } from './der.ts';

const rsa = '300d06092a864886f70d0101010500';
/** Allowed keys of authorities: ECDSA on P-256, P-384 and P-521, Ed25519, RSA. */
const keyAlgorithms = [
  '301306072a8648ce3d020106082a8648ce3d030107',
  '301006072a8648ce3d020106052b81040022',
  '301006072a8648ce3d020106052b81040023',
  '300506032b6570',
  rsa,
];
/** Maximum size of the modulus of an RSA key. Anybody can make a key with which one verification takes 30 ms. */
const maxModulusBytes = 512;
const maxExponentBytes = 4;
/** ECDSA, and RSA with PKCS #1 v1.5, each with SHA-256, SHA-384 and SHA-512; Ed25519. */
const signatureAlgorithms = [
  ...['300a06082a8648ce3d040302', '300a06082a8648ce3d040303', '300a06082a8648ce3d040304'],
  ...['300d06092a864886f70d01010b0500', '300d06092a864886f70d01010c0500', '300d06092a864886f70d01010d0500'],
  '300506032b6570',
];
/** The object identifier of RSA-PSS, which precedes parameters of any length. */
const rsaPss = '06092a864886f70d01010a';
/** The extensions that authorities often mark as critical, by the names that OpenSSL gives them. */
const extensionNames: Readonly<Record<string, string>> = {
  '551d20': 'certificatePolicies',
  '551d21': 'policyMappings',
  '551d24': 'policyConstraints',
  '551d36': 'inhibitAnyPolicy',
};

/** The first error, in words, of a chain (leaf first, without the root) that leads to this root, if one is given; null when it is valid. */
export function chainError(chain: readonly DecodedCertificate[], root?: DecodedCertificate): string | null {
  const path = root === undefined ? chain : [...chain, root];
  if (
    path.some(({ tbsCertificate }, i) =>
      path.slice(0, i).some((other) => equalBytes(other.tbsCertificate, tbsCertificate)),
    )
  )
    return 'the chain contains the root, or one certificate twice';
  for (const [i, certificate] of path.entries()) {
    const issued = path[i - 1];
    const error =
      issued === undefined ? null : (linkError(issued, certificate) ?? authorityError(certificate, path.slice(0, i)));
    if (error !== null) return error;
    const extension = certificate.unknownCriticalExtension;
    if (extension !== null)
      return `a certificate has the unsupported critical extension ${extensionNames[extension] ?? `with the identifier 0x${extension}`}`;
  }
  return null;
}

/** Why the chain leads to none of these roots; null when it may lead to one, or when no root has the name of its last issuer. */
export function chainErrorUnderRoots(
  chain: readonly DecodedCertificate[],
  roots: readonly DecodedCertificate[],
): string | null {
  const issuer = chain.at(-1)?.issuer;
  const candidates = roots.filter(({ subject }) => issuer !== undefined && equalBytes(subject, issuer));
  const errors = candidates.map((root) => chainError(chain, root));
  return errors.includes(null) ? null : (errors[0] ?? chainError(chain));
}

/** Returns true if the certificate names this issuer and no other key. The signature is not verified. */
export function namesIssuer(certificate: DecodedCertificate, issuer: DecodedCertificate): boolean {
  const isOther = (named: Uint8Array | null, own: Uint8Array | null): boolean =>
    named !== null && own !== null && !equalBytes(named, own);
  return (
    equalBytes(certificate.issuer, issuer.subject) &&
    !isOther(certificate.authorityKeyId, issuer.subjectKeyId) &&
    !isOther(certificate.issuerSerial, issuer.serial)
  );
}

/** Recognizes a root certificate as TLS libraries do, which do not verify the signature of a root on itself. */
export function isSelfSigned(certificate: DecodedCertificate): boolean {
  return namesIssuer(certificate, certificate);
}

/**
 * Returns true if a trusted certificate may follow a path that already ends with a trusted intermediate. Only the rules of
 * TLS apply there, because the verifier has chosen both certificates.
 */
export function continuesTrustedPath(path: readonly DecodedCertificate[], issuer: DecodedCertificate): boolean {
  const last = path.at(-1);
  if (last === undefined || !namesIssuer(last, issuer)) return false;
  return authorityError({ ...issuer, hasNameConstraints: false }, path) === null;
}

function linkError(certificate: DecodedCertificate, issuer: DecodedCertificate): string | null {
  if (!equalBytes(certificate.issuer, issuer.subject))
    return 'a certificate was not issued by the next one in the chain';
  if (!namesIssuer(certificate, issuer)) return 'a certificate names another key of its issuer';
  if (certificate.signatureAlgorithm.includes(rsaPss))
    return 'a certificate is signed with RSA-PSS, which is not supported';
  const isKnown =
    signatureAlgorithms.includes(certificate.signatureAlgorithm) && keyAlgorithms.includes(issuer.keyAlgorithm);
  if (!isKnown) return 'a certificate is signed by an algorithm that is not allowed';
  return issuer.keyAlgorithm === rsa && !isAllowedRsaKey(issuer.publicKey)
    ? 'an authority has an RSA key of more than 4,096 bits, or with an exponent of more than 32 bits'
    : null;
}

function isAllowedRsaKey(publicKey: Uint8Array): boolean {
  const reader = new DerReader();
  const numbers = reader.elementsOf(reader.onlyElementOf(publicKey)?.content);
  // A zero byte precedes a number whose first bit is set.
  const [modulusBytes = Infinity, exponentBytes = Infinity] = numbers.map(({ content }) =>
    content[0] === 0 ? content.length - 1 : content.length,
  );
  return modulusBytes <= maxModulusBytes && exponentBytes <= maxExponentBytes;
}

/** `below` is the path from the leaf to the certificate that the authority has issued. */
function authorityError(authority: DecodedCertificate, below: readonly DecodedCertificate[]): string | null {
  const authoritiesBelow = below.slice(1).filter(({ issuer, subject }) => !equalBytes(issuer, subject)).length;
  if (!authority.isCa || !authority.canSignCertificates) return 'an issuer may not issue certificates';
  if (authority.maxPathLength < authoritiesBelow)
    return 'an authority has more authorities below it than its path length allows';
  if (authority.hasNameConstraints) return 'an authority has name constraints, which are not supported';
  if (authority.hasServerAndClientAuth === false)
    return 'an authority has extended key usages, but not both serverAuth and clientAuth';
  return null;
}
