/**
 * The one interface through which features probe other machines (the need `probes`). system-probes.ts implements the
 * interface with sockets, and a test replaces it by made-up services.
 */
import type { DnsQuery, DnsResult } from './dns.ts';
import type { ProbeOutcome } from './outcomes.ts';
import type { CheckTarget } from './target.ts';

/** The result of a probe that has not tested its service. */
export const noResult: ProbeResult = { outcome: 'pending', status: 0, durationMs: 0, certificate: null };

export interface Probes {
  /** Probes a service once, over a new connection. The promise resolves within `timeoutMs`, and never rejects. */
  probe(request: ProbeRequest): Promise<ProbeResult>;
  /** Tests name servers with one query. The promise never rejects. */
  queryDns(query: DnsQuery): Promise<DnsResult>;
  /** Looks up the names of an IP address. The list is empty after any error. */
  namesOf?(address: string): Promise<readonly string[]>;
  /** Looks up the ports in the SRV records of a name. Resolves to null if the name server gives no answer. */
  portsOf?(host: string): Promise<readonly number[] | null>;
  /** Requests a page over plain HTTP, and follows no redirect. Resolves to null after the last piece, or to what went wrong. */
  readPage?(request: PageRequest): Promise<string | null>;
}

/** The result of `readPage` if nothing listens at the port. */
export const refusedPage = 'connection refused';

export interface PageRequest {
  /** An IP address. */
  readonly address: string;
  readonly port: number;
  readonly path: string;
  readonly timeoutMs: number;
  /** Gets the body piece by piece, with one character for each byte. Returns false to end the request. */
  readonly onText: (text: string) => boolean;
}

export interface ProbeRequest {
  readonly target: CheckTarget;
  readonly timeoutMs: number;
  /** The HTTP statuses that pass. The default is 200 to 299. */
  readonly statuses?: readonly number[] | null;
  /** Text that the body or a DNS record must contain. */
  readonly contains?: string | null;
  /** Text that neither the body nor a DNS record may contain. */
  readonly absent?: string | null;
  readonly followsRedirects?: boolean;
  /** True to connect to no loopback or private address, because a stranger may have chosen the name. */
  readonly needsPublicAddress?: boolean;
  /** Request headers, with lower-case names. */
  readonly headers?: Readonly<Record<string, string>>;
  /** Returns the secret request headers for one target. A redirect may lead to a target that gets none. */
  readonly secretHeadersFor?: (target: CheckTarget) => Readonly<Record<string, string>> | null;
  /** True to accept a certificate from any issuer and for any name. Its dates must still be valid. */
  readonly skipsVerification?: boolean;
  /** True to send the request whatever the certificate is like. The result then says what is wrong with it. */
  readonly toleratesCertificate?: boolean;
  /** True to begin each connection with the line `PROXY UNKNOWN`, which a server behind a balancer may demand. */
  readonly sendsProxyLine?: boolean;
  /** True to ask a TCP port whether it speaks HTTP (protocol-exchange.ts). */
  readonly asksForHttp?: boolean;
  /** Certificate authorities (PEM) to trust besides the system's CAs. */
  readonly authorities?: string | undefined;
}

/** The validity period of a TLS certificate, as Unix times in milliseconds, rounded to whole seconds. */
export interface CertificateDates {
  readonly notBeforeMs: number;
  readonly notAfterMs: number;
}

export interface ProbeResult {
  readonly outcome: ProbeOutcome;
  /** The HTTP status, or 0 if there was none. */
  readonly status: number;
  readonly durationMs: number;
  /** The part of the duration that name resolution took, unless the target is a name server. */
  readonly resolutionMs?: number;
  readonly certificate: CertificateDates | null;
  /** What the page of a status from 500 on says, after the allow-list for foreign text. */
  readonly errorPage?: string;
  // The remaining fields never leave the probing node.
  /** With `toleratesCertificate`: why a visitor would reject the certificate, or null if the certificate is valid. */
  readonly certificateFailure?: ProbeOutcome | null;
  /** With `toleratesCertificate`: the DNS names of the certificate. */
  readonly certificateNames?: readonly string[];
  /** The header `Location` of the response. */
  readonly location?: string;
  /** The header `Retry-After` of the response. */
  readonly retryAfter?: string;
  /** The headers `Set-Cookie` of a response that has a location. */
  readonly cookies?: readonly string[];
}
