/**
 * Builds the chain that a process presents from the certificates in its files (spec/PROTOCOL.md 3.6).
 *
 * Authorities deliver more than one path: a file may hold an expired and a renewed intermediate, or a cross-signature
 * by a root that is no longer trusted. TLS skips such certificates, but the verifier of a credential accepts only an exact
 * chain. So this file tries each path from the leaf upwards, and keeps the paths that the verifier accepts.
 */
import {
  chainErrorUnderRoots,
  checkChain,
  equalBytes,
  isSelfSigned,
  limits,
  namesIssuer,
  periodError,
  type Result,
  type TrustedChain,
} from '@starling/gossip/format';
import { type OpenSslCertificate, runCheck } from './certificate.ts';
import { hasLoop, issuersOf, type Path, type TrustedRoots } from './trusted-roots.ts';

export interface BuiltChain extends TrustedChain<boolean> {
  /** The leaf and its intermediates, without the trusted certificates above them. */
  readonly certificates: Path;
  readonly anchors: Path;
}

export interface ChainFailure {
  readonly text: string;
  /** True if a certificate has a property that PROTOCOL 3.6 forbids, so that no further root helps. */
  readonly breaksRule: boolean;
}

/** Authorities that have signed each other make any number of paths. The shortest paths are tried first. */
const maxPaths = 256;
/** The most bytes that a credential needs beside its certificates (PROTOCOL 3.2). */
const credentialOverheadBytes = 124;
/** A chain gives way to a chain that lasts longer this long before its end, so that peers learn the new chain in time. */
export const handoverMs = 86_400_000;

/**
 * Returns every chain from the leaf to a trusted root, shortest first, whatever its dates. The reason of a failure
 * describes the path that came closest.
 */
export function findChains(
  leaf: OpenSslCertificate,
  others: readonly OpenSslCertificate[],
  roots: TrustedRoots,
): Result<readonly BuiltChain[], ChainFailure> {
  const paths = findPaths(leaf, others);
  const results = paths.map((path) => runCheck(checkChain(path, roots.certificates)));
  const chains = results.flatMap((result, i) =>
    result.ok ? { ...result.value, anchors: result.value.anchors as Path, certificates: paths[i] as Path } : [],
  );
  const isStraight = ({ certificates, anchors }: BuiltChain): boolean => !hasLoop([...certificates, ...anchors]);
  if (chains.length > 0) return { ok: true, value: prefer(chains, isStraight) };
  const hasTrustedIssuer = (path: Path): boolean =>
    roots.certificates.some(({ decoded }) => equalBytes(decoded.subject, lastOf(path).decoded.issuer));
  const closest = paths.filter(hasTrustedIssuer).at(-1) ?? (paths.at(-1) as Path);
  const brokenRule = chainErrorUnderRoots(
    closest.map(({ decoded }) => decoded),
    issuersOf(closest, roots.certificates).map(({ decoded }) => decoded),
  );
  const { reason } = results[paths.indexOf(closest)] as { readonly reason: string };
  const text = `its last issuer is "${lastOf(closest).x509.issuer.replaceAll('\n', ', ')}", and ${brokenRule ?? reason}`;
  return { ok: false, reason: { text, breaksRule: brokenRule !== null } };
}

function findPaths(leaf: OpenSslCertificate, others: readonly OpenSslCertificate[]): Path[] {
  const distinct = new Map(others.map((certificate) => [certificate.x509.fingerprint256, certificate]));
  const intermediates = [...distinct.values()].filter(({ decoded }) => !isSelfSigned(decoded));
  const paths: Path[] = [[leaf]];
  // The loop also visits the paths that it appends.
  for (const path of paths)
    for (const issuer of intermediates)
      if (paths.length < maxPaths && namesIssuer(lastOf(path).decoded, issuer.decoded) && !hasLoop([...path, issuer]))
        paths.push([...path, issuer]);
  return paths;
}

function lastOf(path: Path): OpenSslCertificate {
  return path.at(-1) as OpenSslCertificate;
}

/** Keeps the chains that fit into a credential, are valid now, and do not end soon, as far as there are such chains. */
export function usableChainsOf(chains: readonly BuiltChain[], wallMs: number): readonly BuiltChain[] {
  const fitting = prefer(chains, ({ certificates }) => {
    const bytes = certificates.reduce((sum, { der }) => sum + der.length, credentialOverheadBytes);
    return certificates.length <= limits.maxCertificates && bytes <= limits.maxCredentialBytes;
  });
  const begun = prefer(fitting, ({ period }) => periodError(period, wallMs) !== 'not-yet-valid');
  const neededMs = Math.min(wallMs + handoverMs, latestEndOf(begun));
  return prefer(begun, ({ period }) => period.notAfterMs >= neededMs);
}

/**
 * Chooses the chain to present. The chain with most of the `written` certificates wins, because peers that know only an
 * older root need the cross-signature that the operator has put there. Trusted intermediates complete the chain up to the
 * nearest valid root, so that peers need only that root.
 */
export function chooseChain(
  chains: readonly BuiltChain[],
  written: Path,
  roots: TrustedRoots,
  wallMs: number,
): BuiltChain {
  const countWritten = ({ certificates }: BuiltChain): number =>
    certificates.filter(({ der }) => written.some((one) => equalBytes(one.der, der))).length;
  const endsAtRoot = ({ certificates }: BuiltChain): boolean =>
    roots.certificates.some(
      ({ decoded }) =>
        isSelfSigned(decoded) && decoded.notAfterMs >= wallMs && namesIssuer(lastOf(certificates).decoded, decoded),
    );
  const [best] = [...usableChainsOf(chains, wallMs)].sort(
    (a, b) =>
      countWritten(b) - countWritten(a) ||
      Number(endsAtRoot(b)) - Number(endsAtRoot(a)) ||
      b.period.notAfterMs - a.period.notAfterMs,
  );
  return best as BuiltChain;
}

export function latestEndOf(chains: readonly BuiltChain[]): number {
  return Math.max(...chains.map(({ period }) => period.notAfterMs));
}

/** Returns the chains that pass the test, or all chains if none passes. */
function prefer(chains: readonly BuiltChain[], test: (chain: BuiltChain) => boolean): readonly BuiltChain[] {
  return chains.some(test) ? chains.filter(test) : chains;
}
