/**
 * Carries out one probe: its timeout, name resolution, connection and TLS. run-probe.ts names what is then exchanged.
 * Each probe opens a new connection, so that it sees a renewed certificate and a dead listener.
 */
import type { X509Certificate } from 'node:crypto';
import { connect, isIP, type Socket } from 'node:net';
import {
  checkServerIdentity,
  connect as connectTls,
  type DetailedPeerCertificate,
  type SecureContext,
  type TLSSocket,
} from 'node:tls';
import { decisiveDates } from './certificate-chain.ts';
import { expiringFromMs } from './certificate-dates.ts';
import { checkTypes } from './check-types.ts';
import type { ProbeOutcome } from './outcomes.ts';
import type { CertificateDates, ProbeRequest, ProbeResult } from './probes.ts';
import { identityAfterHandshake, identityDuringHandshake, type ServerIdentity } from './server-identity.ts';
import type { CheckTarget } from './target.ts';

export interface ProbeTools {
  readonly userAgent: string;
  /** Returns the trusted CAs. Only probes with TLS call this function. */
  readonly secureContext: (authorities: string | undefined) => SecureContext;
  /** Returns the certificates of the trusted CAs. Only probes of a long certificate chain call this function. */
  readonly trustedRoots: (authorities: string | undefined) => readonly X509Certificate[];
  readonly resolveHost: (host: string, signal: AbortSignal) => Promise<readonly string[]>;
  readonly isAllowedAddress: (address: string) => boolean;
  readonly isPrivateAddress: (address: string) => boolean;
}

/** For each step of a probe, the result to report on a timeout and the result to report on an unrecognized error. */
const steps = {
  dns: { timeout: 'dns-timeout', error: 'dns-failed' },
  connect: { timeout: 'connect-timeout', error: 'failed' },
  tls: { timeout: 'tls-timeout', error: 'tls-failed' },
  response: { timeout: 'response-timeout', error: 'no-http' },
  content: { timeout: 'content-timeout', error: 'content-cut' },
  errorPage: { timeout: 'wrong-status', error: 'wrong-status' },
  // A body of unknown length may be an endless stream, so it need not end.
  stream: { timeout: 'passed', error: 'content-cut' },
} as const satisfies Readonly<Record<string, Record<'timeout' | 'error', ProbeOutcome>>>;

/** Each pattern is matched against the step and the error code, such as `connect ECONNREFUSED`. */
const outcomesOfErrors: readonly (readonly [RegExp, ProbeOutcome])[] = [
  // The probing machine is short of resources, which says nothing about the checked service.
  [/ (?:EMFILE|ENFILE|ENOMEM|ENOBUFS)$/, 'pending'],
  [/^dns (?:ENOTFOUND|ENODATA)$/, 'name-unknown'],
  [/^dns (?:ETIMEOUT|ECONNREFUSED|EAI_AGAIN)$/, 'dns-timeout'],
  [/^connect ECONNREFUSED$/, 'refused'],
  [/^connect ETIMEDOUT$/, 'connect-timeout'],
  [/^connect (?:EHOSTUNREACH|ENETUNREACH)$/, 'unreachable'],
  [/^tls ERR_SSL_(?:WRONG_VERSION_NUMBER|PACKET_LENGTH_TOO_LONG)$/, 'no-tls'],
  [/^tls ERR_SSL_(?:UNSUPPORTED_PROTOCOL|TLSV1_ALERT_PROTOCOL_VERSION|DH_KEY_TOO_SMALL)$/, 'tls-version'],
  [/ ERR_SSL_\w+_ALERT_CERTIFICATE_REQUIRED$/, 'tls-client-certificate'],
  [/^response (?:HPE_(?!INVALID_CONSTANT)|ERR_HTTP2_ERROR)/, 'bad-response'],
  [/^content (?:Z_|ERR__ERROR_|ERR_BROTLI|ZSTD_)/, 'content-encoding'],
];

const outcomesByCertificateError: ReadonlyMap<string, ProbeOutcome> = new Map([
  ['CERT_HAS_EXPIRED', 'certificate-expired'],
  ['CERT_NOT_YET_VALID', 'certificate-early'],
  ['ERR_TLS_CERT_ALTNAME_INVALID', 'certificate-name'],
  ['DEPTH_ZERO_SELF_SIGNED_CERT', 'certificate-self-signed'],
]);

/** Begins the only line that TLS 1.2 writes to a key log. TLS 1.3 writes lines with other labels. */
const tls12KeyLabel = 'CLIENT_RANDOM ';

export class ProbeError extends Error {
  readonly outcome: ProbeOutcome;

  constructor(outcome: ProbeOutcome) {
    super(outcome);
    this.outcome = outcome;
  }
}

/** Talks to a service in its protocol. */
export type Exchange = (probe: Probe) => Promise<ProbeOutcome>;

type Detail = 'certificateFailure' | 'certificateNames' | 'location' | 'retryAfter' | 'cookies' | 'errorPage';

export class Probe {
  readonly request: ProbeRequest;
  readonly tools: ProbeTools;
  step: keyof typeof steps = 'dns';
  status = 0;
  readonly details: { -readonly [Name in Detail]?: ProbeResult[Name] } = {};
  readonly #end = new AbortController();
  /**
   * The socket to destroy when the probe ends: the TLS socket if there is TLS, otherwise the TCP socket. A TLS socket
   * closes its TCP socket by itself. Destroying the TCP socket first, from a TLS callback, can crash Node.js.
   */
  #socket: Socket | null = null;
  #certificate: CertificateDates | null = null;
  #resolutionMs = 0;
  #hasReachedPublicAddress = false;

  constructor(request: ProbeRequest, tools: ProbeTools) {
    this.request = request;
    this.tools = tools;
  }

  /** The signal is aborted when the probe ends. */
  get ended(): AbortSignal {
    return this.#end.signal;
  }

  async run(talk: Exchange): Promise<ProbeResult> {
    const { timeoutMs } = this.request;
    const startedAtMs = performance.now();
    let timer: NodeJS.Timeout | undefined;
    const timeout = new Promise<ProbeOutcome>((resolve) => {
      timer = setTimeout(() => resolve(steps[this.step].timeout), timeoutMs).unref();
    });
    const exchange = talk(this).catch((error: unknown) => this.#outcomeOf(error));
    const outcome = await Promise.race([exchange, timeout]);
    const durationMs = Math.round(performance.now() - startedAtMs);
    clearTimeout(timer);
    this.#end.abort(null);
    this.#socket?.destroy();
    const resolutionMs = Math.round(this.#resolutionMs);
    return { outcome, status: this.status, durationMs, resolutionMs, certificate: this.#certificate, ...this.details };
  }

  /**
   * Resolves a host and drops forbidden addresses. The probe connects only to the returned addresses, so a second DNS
   * answer cannot redirect it to a forbidden address.
   */
  async allowedAddressesOf(host: string): Promise<readonly string[]> {
    const { resolveHost, isAllowedAddress, isPrivateAddress } = this.tools;
    const startedAtMs = performance.now();
    this.step = 'dns';
    const addresses = await resolveHost(host, this.ended);
    this.#resolutionMs += performance.now() - startedAtMs;
    this.ended.throwIfAborted();
    const { needsPublicAddress = false } = this.request;
    const allowed = addresses.filter(
      (address) => isAllowedAddress(address) && !(needsPublicAddress && isPrivateAddress(address)),
    );
    if (allowed.length === 0) throw new ProbeError('address-forbidden');
    const reachable = this.#hasReachedPublicAddress ? allowed.filter((address) => !isPrivateAddress(address)) : allowed;
    if (reachable.length === 0) throw new ProbeError('private-redirect');
    return reachable;
  }

  /**
   * Closes the previous connection, and connects to the target, with TLS if its type has TLS.
   * @param protocols the protocols to offer by ALPN
   * @param serverName the name to ask for in the TLS handshake. The certificate may be for this name or for the host.
   */
  async open(
    { protocol, host, port }: CheckTarget,
    protocols: readonly string[] = [],
    serverName = host,
  ): Promise<Socket> {
    this.#socket?.destroy();
    const addresses = (await this.allowedAddressesOf(host)).map((address) => ({ address, family: isIP(address) }));
    this.step = 'connect';
    const socket = connect({
      host,
      port,
      lookup: (_host, _options, callback) => setImmediate(callback, null, addresses),
      autoSelectFamily: true,
      // Allow each IP address a third of the timeout. Node.js's default of 250 ms is too short for a distant host.
      autoSelectFamilyAttemptTimeout: Math.max(10, Math.round(this.request.timeoutMs / 3)),
    });
    await this.#whenReady(socket, 'connect');
    if (this.request.sendsProxyLine === true)
      await new Promise((resolve) => socket.write('PROXY UNKNOWN\r\n', resolve));
    if (this.request.followsRedirects === true)
      this.#hasReachedPublicAddress ||= !this.tools.isPrivateAddress(socket.remoteAddress ?? '');
    return checkTypes[protocol].hasTls ? this.#secure(socket, host, serverName, protocols) : socket;
  }

  #outcomeOf(error: unknown): ProbeOutcome {
    if (error instanceof ProbeError) return error.outcome;
    // If a host has several IP addresses, Node.js reports one error for each address.
    const errors = (error instanceof AggregateError ? error.errors : [error]) as (NodeJS.ErrnoException | null)[];
    const keys = errors.map((one) => `${this.step} ${one?.code ?? ''}`);
    return outcomesOfErrors.find(([pattern]) => keys.some((key) => pattern.test(key)))?.[1] ?? steps[this.step].error;
  }

  async #secure(plain: Socket, host: string, serverName: string, protocols: readonly string[]): Promise<TLSSocket> {
    this.step = 'tls';
    const checkName: typeof checkServerIdentity = (name, leaf) =>
      checkServerIdentity(name, leaf) && checkServerIdentity(host, leaf);
    // Complete the TLS handshake even if the certificate is invalid, so that its expiry date can be read. The
    // certificate is verified afterwards, before any request is sent.
    const socket = connectTls({
      socket: plain,
      host,
      ...(isIP(serverName) === 0 && { servername: serverName.replace(/\.$/, '') }),
      checkServerIdentity: checkName,
      ...(protocols.length > 0 && { ALPNProtocols: [...protocols] }),
      secureContext: this.tools.secureContext(this.request.authorities),
      rejectUnauthorized: false,
    });
    // TLS 1.2 has no alert for a missing client certificate. The server reports a failed handshake instead, after both
    // sides have agreed on their keys. With TLS 1.3, the rejection comes after the handshake, where a check of the type
    // `tls` has already passed. So that type judges only the server's certificate with either version.
    let hasKeys = false;
    let earlyIdentity: ServerIdentity | null = null;
    socket.once('keylog', (line: Buffer) => {
      hasKeys = true;
      if (this.request.target.protocol === 'tls' && line.toString().startsWith(tls12KeyLabel))
        earlyIdentity = identityDuringHandshake(socket, (leaf) => checkName(serverName, leaf));
    });
    const { leaf, errorCode } = await this.#whenReady(socket, 'secureConnect').then(
      () => identityAfterHandshake(socket),
      (error: NodeJS.ErrnoException) => {
        const isRejected = hasKeys && /_ALERT_(?:HANDSHAKE_FAILURE|BAD_CERTIFICATE)$/.test(error.code ?? '');
        if (isRejected && earlyIdentity !== null) return earlyIdentity;
        throw isRejected ? new ProbeError('tls-client-certificate') : error;
      },
    );
    const nowMs = Date.now();
    const verificationFailure =
      errorCode === null ? null : (outcomesByCertificateError.get(errorCode) ?? 'certificate-untrusted');
    const failure = this.request.skipsVerification === true ? dateFailureOf(leaf, nowMs) : verificationFailure;
    // A visitor needs every certificate along the redirects, so report the certificate that needs renewal first.
    const dates = decisiveDates(leaf, failure, nowMs, () => this.tools.trustedRoots(this.request.authorities));
    const known = this.#certificate;
    if (known === null || failure !== null || (dates !== null && expiringFromMs(dates) < expiringFromMs(known)))
      this.#certificate = dates;
    if (this.request.toleratesCertificate === true) {
      this.details.certificateFailure = failure;
      this.details.certificateNames = leaf.subjectaltname?.match(/(?<=(?:^|, )DNS:)[^,]+/g) ?? [];
    } else if (failure !== null) throw new ProbeError(failure);
    return socket;
  }

  #whenReady(socket: Socket, event: 'connect' | 'secureConnect'): Promise<void> {
    this.#socket = socket;
    return new Promise((resolve, reject) => socket.once(event, resolve).on('error', reject));
  }
}

function dateFailureOf(leaf: DetailedPeerCertificate, nowMs: number): ProbeOutcome | null {
  if (Date.parse(leaf.valid_to) <= nowMs) return 'certificate-expired';
  return Date.parse(leaf.valid_from) > nowMs ? 'certificate-early' : null;
}
