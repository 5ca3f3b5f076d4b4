/** Implements `Probes` with the sockets and the name service of this machine. */
import type { SecureContext } from 'node:tls';
import { isAllowedAddress } from './address-guard.js';
import { queryDns } from './dns.js';
import { runProbe } from './probe.js';
import type { Probes } from './probes.js';
import { resolveHost } from './resolve-host.js';
import { trustedContext } from './trusted-context.js';

export function openSystemProbes(version: string): Probes {
  // The trusted CA certificates take memory, so they are loaded only when the first probe needs TLS.
  const contexts = new Map<string | undefined, SecureContext>();
  const secureContext = (authorities: string | undefined): SecureContext => {
    const context = contexts.get(authorities) ?? trustedContext({ environment: process.env, authorities });
    contexts.set(authorities, context);
    return context;
  };
  const tools = { userAgent: `Starling/${version} (check)`, secureContext, resolveHost, isAllowedAddress };
  return { probe: (request) => runProbe(request, tools), queryDns };
}
