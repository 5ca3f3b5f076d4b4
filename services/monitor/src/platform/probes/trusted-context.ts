/** The TLS and connection settings that notifications over HTTP and over SMTP share. */
import { X509Certificate } from 'node:crypto';
import { createSecureContext, rootCertificates, type SecureContext } from 'node:tls';
import { readForeignFile } from '@starling/runtime';

export interface TrustOptions {
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** Further certificate authorities, as PEM. */
  readonly authorities?: string | undefined;
  /** Options of OpenSSL, from `crypto.constants`. */
  readonly secureOptions?: number;
}

/** The connect timeout for each IP address of a host. Node.js's default of 250 ms is too short for a distant host. */
export const addressTimeoutMs = 3_000;
export const untrustedAdvice = 'add the authority of its certificate to the system, or to STARLING_NOTIFY_CA_FILE';

/** Maximum size of a CA bundle file. A typical system bundle has about 250 kB. */
const maxBundleBytes = 8 * 2 ** 20;
/** The paths of the system's CA bundle on Debian and Alpine, Red Hat, SUSE and macOS. */
const systemBundles = [
  '/etc/ssl/certs/ca-certificates.crt',
  '/etc/pki/tls/certs/ca-bundle.crt',
  '/etc/ssl/ca-bundle.pem',
  '/etc/ssl/cert.pem',
];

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

function trustedBundles({ environment, authorities }: TrustOptions): string[] {
  const system = firstReadable([environment['SSL_CERT_FILE'], ...systemBundles]);
  const extra = firstReadable([environment['NODE_EXTRA_CA_CERTS']]);
  return [rootCertificates, system, extra, authorities ?? []].flat();
}

function firstReadable(paths: readonly (string | undefined)[]): string[] {
  for (const path of paths) {
    try {
      if (path) return [readForeignFile(path, maxBundleBytes)];
    } catch {
      // Try the next path. Each operating system keeps its CA bundle at only one of these paths.
    }
  }
  return [];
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
