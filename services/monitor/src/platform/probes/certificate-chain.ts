/** Chooses the certificate of a server's chain whose dates a probe reports. */
import { X509Certificate } from 'node:crypto';
import type { DetailedPeerCertificate } from 'node:tls';
import type { ProbeOutcome } from './outcomes.ts';
import type { CertificateDates } from './probes.ts';

/**
 * Returns the dates of a certificate that is expired or not yet valid. Without such a failure, returns the dates of the
 * certificate that ends first in the verified chain.
 */
export function decisiveDates(
  leaf: DetailedPeerCertificate,
  failure: ProbeOutcome | null,
  nowMs: number,
  trustedRoots: () => readonly X509Certificate[],
): CertificateDates | null {
  const chain = new Set<DetailedPeerCertificate>();
  for (let next = leaf as typeof leaf | undefined; next && !chain.has(next); next = next.issuerCertificate)
    chain.add(next);
  const dates = [...chain].flatMap((certificate) => datesOf(certificate.valid_from, certificate.valid_to));
  if (failure === 'certificate-expired') return dates.find(({ notAfterMs }) => notAfterMs <= nowMs) ?? dates[0] ?? null;
  if (failure === 'certificate-early') return dates.find(({ notBeforeMs }) => notBeforeMs > nowMs) ?? dates[0] ?? null;
  const first = firstToEnd(dates, nowMs);
  // The server's certificate and its issuer are always in use, so the usual chain needs no search among the roots.
  if (first === null || dates.indexOf(first) < 2) return first;
  return firstToEnd(verifiedDates([...chain], trustedRoots()) ?? dates.slice(0, 2), nowMs);
}

/**
 * Returns the dates of the chain up to the first trusted root, or null if the chain reaches none. Servers often send
 * further, cross-signed certificates for old clients, and Node.js does not say which certificates it has verified.
 */
function verifiedDates(
  chain: readonly DetailedPeerCertificate[],
  roots: readonly X509Certificate[],
): CertificateDates[] | null {
  const dates: CertificateDates[] = [];
  for (const { raw } of chain) {
    const certificate = new X509Certificate(raw);
    dates.push(...datesOf(certificate.validFrom, certificate.validTo));
    const [rootDates] = roots
      .filter((root) => certificate.checkIssued(root))
      .flatMap(({ validFrom, validTo }) => datesOf(validFrom, validTo))
      .sort((a, b) => b.notAfterMs - a.notAfterMs);
    if (rootDates !== undefined) return [...dates, rootDates];
  }
  return null;
}

function datesOf(validFrom: string, validTo: string): CertificateDates[] {
  const dates = { notBeforeMs: Date.parse(validFrom), notAfterMs: Date.parse(validTo) };
  return Number.isFinite(dates.notBeforeMs + dates.notAfterMs) ? [dates] : [];
}

function firstToEnd(dates: readonly CertificateDates[], nowMs: number): CertificateDates | null {
  return dates.filter(({ notAfterMs }) => notAfterMs > nowMs).sort((a, b) => a.notAfterMs - b.notAfterMs)[0] ?? null;
}
