/** Implements `Probes` with the sockets and the name service of this machine. */
import { constants, type X509Certificate } from 'node:crypto';
import type { SecureContext } from 'node:tls';
import { isPrivateAddress } from '@starling/runtime/private-addresses';
import { isAllowedAddress } from './address-guard.ts';
import { namesOf, portsOf, queryDns } from './dns.ts';
import type { ProbeTools } from './probe.ts';
import { readPage } from './read-page.ts';
import { runProbe } from './run-probe.ts';
import type { Probes } from './probes.ts';
import { resolveHost } from './resolve-host.ts';
import { trustedCertificates, trustedContext } from './trusted-context.ts';

export function openSystemProbes(version: string, replacements: Partial<ProbeTools> = {}): Probes {
  // The trusted CA certificates take memory, so they are loaded only when the first probe needs TLS.
  const contexts = new Map<string | undefined, SecureContext>();
  const secureContext = (authorities: string | undefined): SecureContext => {
    // Browsers accept servers without secure renegotiation (RFC 5746), which OpenSSL 3 rejects by default.
    const secureOptions = constants.SSL_OP_LEGACY_SERVER_CONNECT;
    const context = contexts.get(authorities) ?? trustedContext({ authorities, secureOptions });
    contexts.set(authorities, context);
    return context;
  };
  const certificates = new Map<string | undefined, readonly X509Certificate[]>();
  const trustedRoots = (authorities: string | undefined): readonly X509Certificate[] => {
    const roots = certificates.get(authorities) ?? trustedCertificates({ authorities });
    certificates.set(authorities, roots);
    return roots;
  };
  const userAgent = `Starling/${version} (check)`;
  const tools = {
    userAgent,
    secureContext,
    trustedRoots,
    resolveHost,
    isAllowedAddress,
    isPrivateAddress,
    ...replacements,
  };
  return {
    probe: (request) => runProbe(request, tools),
    queryDns,
    namesOf,
    portsOf,
    readPage: (request) => readPage(request, tools),
  };
}
