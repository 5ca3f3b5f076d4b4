import { ProblemError, hostName, isLoopbackName } from '@starling/contract';
import type { IncomingHttpHeaders, IncomingMessage } from 'node:http';

/**
 * Protects a server on a loopback address from web pages in the browsers of this machine. A request for another host name
 * comes from a page whose name was pointed here to read the answers (DNS rebinding). Returns null if the request is allowed.
 */
export function checkLoopbackHost({ host, origin }: IncomingHttpHeaders): ProblemError | null {
  if (!isLoopbackName(hostName(host) ?? ''))
    return new ProblemError(
      'foreign-host',
      'A loopback address accepts requests for localhost or a loopback address only.',
    );
  if (origin !== undefined && !isLoopbackName(hostName(origin.replace(/^https?:\/\//, '')) ?? ''))
    return new ProblemError('foreign-origin', 'A loopback address accepts requests from pages of this machine only.');
  return null;
}

const singleHeaders = ['host', 'origin'] as const;

/**
 * Refuses a request with more than one `Host` (RFC 9112, 3.2) or `Origin`. Node.js uses the first `Host`, but a proxy may
 * have checked the last one. Returns null if the request is allowed.
 */
export function checkRepeatedHeaders({ headersDistinct }: IncomingMessage): ProblemError | null {
  const repeated = singleHeaders.find((name) => (headersDistinct[name]?.length ?? 0) > 1);
  return repeated === undefined
    ? null
    : new ProblemError('malformed-request', `The request has more than one ${repeated} header. Send one.`);
}
