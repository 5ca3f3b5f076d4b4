/** Decides when the TLS certificate of a checked service needs renewal. */
import type { CertificateDates } from './probes.ts';

/**
 * Warn when less than this fraction of a TLS certificate's lifetime is left. The limit is a fraction, because a fixed
 * number of days would always warn about short-lived certificates. ACME clients normally renew earlier, when a third is
 * left.
 */
const expiringShare = 0.15;
const maxExpiringMs = 30 * 86_400_000;

/** Returns the Unix time from which a certificate counts as expiring. */
export function expiringFromMs({ notBeforeMs, notAfterMs }: CertificateDates): number {
  return notAfterMs - Math.min(maxExpiringMs, expiringShare * (notAfterMs - notBeforeMs));
}
