/** The TLS and connection settings that notifications over HTTP and over SMTP share. */
import { X509Certificate } from 'node:crypto';
import { createSecureContext, getCACertificates, type SecureContext } from 'node:tls';
import { readForeignFile } from '@starling/runtime';

export interface TrustOptions {
  /** Further certificate authorities, as PEM. */
  readonly authorities?: string | undefined;
  /** Options of OpenSSL, from `crypto.constants`. */
  readonly secureOptions?: number;
}

/** The connect timeout for each IP address of a host. Node.js's default of 250 ms is too short for a distant host. */
export const addressTimeoutMs = 3_000;
export const untrustedAdvice = 'add the authority of its certificate to the system, or to STARLING_NOTIFY_CA_FILE';

/** Returns a TLS context that trusts the CAs built into Node.js, the system's CAs, and any CAs given in the options. */
export function trustedContext(options: TrustOptions): SecureContext {
  return createSecureContext({ ca: trustedBundles(options), secureOptions: options.secureOptions });
}

/** Returns the certificates that `trustedContext` trusts. Parsing them takes time and memory, so keep the result. */
export function trustedCertificates(options: TrustOptions): X509Certificate[] {
  const pems = trustedBundles(options)
    .join('\n')
    .match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g);
  return [...new Set(pems)].flatMap((pem) => {
    try {
      return new X509Certificate(pem);
    } catch {
      return [];
    }
  });
}

function trustedBundles({ authorities }: TrustOptions): string[] {
  return [
    getCACertificates('bundled'),
    getCACertificates('system'),
    getCACertificates('extra'),
    authorities ?? [],
  ].flat();
}

/**
 * Reads a file of CA certificates in PEM format.
 * @throws Error if the file is unreadable or has no certificate
 */
export function readAuthorities(path: string): string {
  const text = readForeignFile(path);
  if (!text.includes('-----BEGIN CERTIFICATE-----')) throw new Error('it holds no certificate in the PEM format');
  return text;
}
