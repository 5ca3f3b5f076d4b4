/**
 * The possible results of a probe. A vote has only a result code, so it carries no server text or address.
 */

export type Phase = 'dns' | 'connect' | 'tls' | 'status' | 'content';

/**
 * The possible results of a probe. A result's position is its code on the wire, so add new results at the end (PROTOCOL
 * 4.22).
 */
export const outcomes = {
  pending: { phase: null, text: 'no result yet' },
  passed: { phase: null, text: 'passed' },
  failed: { phase: 'connect', text: 'the connection failed' },
  'name-unknown': { phase: 'dns', text: 'DNS has no such name or record' },
  'dns-timeout': { phase: 'dns', text: 'DNS does not answer' },
  'dns-failed': { phase: 'dns', text: 'the DNS server failed or rejected the query' },
  'address-forbidden': { phase: 'dns', text: 'DNS gives a link-local, metadata or other forbidden address' },
  refused: { phase: 'connect', text: 'connection refused' },
  'connect-timeout': { phase: 'connect', text: 'no connection within {timeout}' },
  unreachable: { phase: 'connect', text: 'no connection: no route to the host' },
  'tls-timeout': { phase: 'tls', text: 'no TLS handshake within {timeout}' },
  'tls-failed': { phase: 'tls', text: 'the TLS handshake failed' },
  'certificate-expired': { phase: 'tls', text: 'the TLS certificate expired on {notAfter}' },
  'certificate-early': { phase: 'tls', text: 'the TLS certificate is not valid before {notBefore}' },
  'certificate-untrusted': { phase: 'tls', text: 'the TLS certificate is not from a trusted CA, or lacks its chain' },
  'certificate-name': { phase: 'tls', text: 'the TLS certificate is for another name' },
  'response-timeout': { phase: 'status', text: 'connected, but no HTTP status within {timeout}' },
  'no-http': { phase: 'status', text: 'connected, but got no HTTP status' },
  'wrong-status': { phase: 'status', text: 'HTTP status {status}' },
  'bad-redirect': { phase: 'status', text: 'HTTP status {status} redirects too often, or to an unusable URL' },
  'content-timeout': { phase: 'content', text: 'the content did not arrive within {timeout}' },
  'content-cut': { phase: 'content', text: 'the content breaks off' },
  'content-missing': { phase: 'content', text: 'the content lacks "{contains}"' },
  'no-tls': { phase: 'tls', text: 'the port does not begin with TLS; it may need STARTTLS, which checks do not speak' },
  'tls-version': { phase: 'tls', text: 'the server offers only outdated TLS versions or ciphers' },
  'tls-client-certificate': { phase: 'tls', text: 'the server demands a client certificate' },
  'certificate-self-signed': { phase: 'tls', text: 'the TLS certificate is self-signed; "verify: false" accepts that' },
  'bad-response': { phase: 'status', text: 'the HTTP response is malformed, or its headers exceed 256 KiB' },
  'private-redirect': { phase: 'status', text: 'HTTP status {status} redirects from a public to a private address' },
  'content-encoding': { phase: 'content', text: 'the content cannot be decompressed' },
  'content-unwanted': { phase: 'content', text: 'the content has "{absent}"' },
  // A node that cannot send the secret has not tested the service, so this outcome is no failure.
  'secret-missing': { phase: null, text: 'STARLING_CHECKS_SECRETS_FILE has no secret {secret} for this URL' },
} as const satisfies Readonly<Record<string, { readonly phase: Phase | null; readonly text: string }>>;

export type ProbeOutcome = keyof typeof outcomes;

export const outcomeCodes = Object.keys(outcomes) as readonly ProbeOutcome[];

export function isFailure(outcome: ProbeOutcome): boolean {
  return outcomes[outcome].phase !== null;
}

/** Returns true if a probe has tested the service, whether it passed or failed. */
export function isConclusive(outcome: ProbeOutcome): boolean {
  return outcome === 'passed' || isFailure(outcome);
}

/** Returns true if a probe failed at DNS or at connecting. The probing node's own network may then be at fault. */
export function isUnreached(outcome: ProbeOutcome): boolean {
  return outcomes[outcome].phase === 'dns' || outcomes[outcome].phase === 'connect';
}

/** Returns true if the name servers gave no answer about the name, so that the service itself was not tested. */
export function isResolverFailure(outcome: ProbeOutcome): boolean {
  return outcome === 'dns-timeout' || outcome === 'dns-failed';
}
