import http from 'node:http';
import https from 'node:https';
import type { AddressInfo, Server } from 'node:net';
import type { HostPort } from '@starling/runtime';
import { guardHandshakes } from '@starling/runtime/connections';

/** Maximum size of a client's certificate, with the rest of its TLS handshake. */
const maxCertificateBytes = 10_000;

export interface ServerLimits {
  readonly maxBodyBytes: number;
  readonly maxHeaderBytes: number;
  /** A request must be complete within this time. A late request is closed after at most half of this time more. */
  readonly requestTimeoutMs: number;
  /** How long a connection may wait for its next request. */
  readonly keepAliveTimeoutMs: number;
  /** A connection without traffic is closed after this time. */
  readonly idleTimeoutMs: number;
}

/** Creates a server of Node.js with these limits. `tls` is null for plain HTTP. */
export function createLimitedServer(
  limits: ServerLimits,
  tls: https.ServerOptions | null,
  listener: http.RequestListener,
): http.Server {
  const options = {
    maxHeaderSize: limits.maxHeaderBytes,
    requestTimeout: limits.requestTimeoutMs,
    headersTimeout: limits.requestTimeoutMs,
    keepAliveTimeout: limits.keepAliveTimeoutMs,
    // Node.js checks the timeouts of requests at this interval even without connections, and each check wakes an idle node.
    connectionsCheckingInterval: Math.ceil(limits.requestTimeoutMs / 2),
  };
  if (tls === null) return http.createServer(options, listener).setTimeout(limits.idleTimeoutMs);
  const server = https.createServer({ ...options, ...tls }, listener);
  guardHandshakes(server, maxCertificateBytes + limits.maxHeaderBytes + limits.maxBodyBytes);
  return server.setTimeout(limits.idleTimeoutMs);
}

/** Resolves to the address with the actual port, which the system chooses for port 0. Rejects if the server cannot listen. */
export function listenOn(server: Server, { host, port }: HostPort): Promise<HostPort> {
  return new Promise((resolve, reject) => {
    server.once('error', reject).listen({ host, port }, () => {
      server.off('error', reject);
      resolve({ host, port: (server.address() as AddressInfo).port });
    });
  });
}
