/**
 * Carries out one probe. Each probe opens a new connection, so that it sees a renewed certificate and a dead listener.
 */
import { type IncomingMessage, request } from 'node:http';
import { connect, isIP, type Socket } from 'node:net';
import { connect as connectTls, type DetailedPeerCertificate, type SecureContext, type TLSSocket } from 'node:tls';
import { formatHostPort } from '@starling/runtime';
import { parseTarget, type CheckTarget } from './target.js';
import type { ProbeOutcome } from './outcomes.js';
import type { CertificateDates, ProbeRequest, ProbeResult } from './probes.js';
import { createResolver } from './resolve-host.js';

export interface ProbeTools {
  readonly userAgent: string;
  /** Returns the trusted CAs. Only probes with TLS call this function. */
  readonly secureContext: (authorities: string | undefined) => SecureContext;
  readonly resolveHost: (host: string, signal: AbortSignal) => Promise<readonly string[]>;
  readonly isAllowedAddress: (address: string) => boolean;
}

/** A check searches only this many bytes of the response body for the expected text (`contains`). */
export const maxBodyBytes = 1_048_576;
const maxRedirects = 5;
const redirectStatuses: ReadonlySet<number> = new Set([301, 302, 303, 307, 308]);

/** For each step of a probe, the result to report on a timeout and the result to report on an unrecognized error. */
const steps = {
  dns: { timeout: 'dns-timeout', error: 'dns-failed' },
  connect: { timeout: 'connect-timeout', error: 'failed' },
  tls: { timeout: 'tls-timeout', error: 'tls-failed' },
  response: { timeout: 'response-timeout', error: 'no-http' },
  content: { timeout: 'content-timeout', error: 'content-cut' },
} as const satisfies Readonly<Record<string, Record<'timeout' | 'error', ProbeOutcome>>>;

const outcomesByErrorCode: ReadonlyMap<string, ProbeOutcome> = new Map([
  ['dns ENOTFOUND', 'name-unknown'],
  ['dns ENODATA', 'name-unknown'],
  ['dns ETIMEOUT', 'dns-timeout'],
  ['dns ECONNREFUSED', 'dns-timeout'],
  ['dns EAI_AGAIN', 'dns-timeout'],
  ['connect ECONNREFUSED', 'refused'],
  ['connect ETIMEDOUT', 'connect-timeout'],
  ['connect EHOSTUNREACH', 'unreachable'],
  ['connect ENETUNREACH', 'unreachable'],
]);

const outcomesByCertificateError: ReadonlyMap<string, ProbeOutcome> = new Map([
  ['CERT_HAS_EXPIRED', 'certificate-expired'],
  ['CERT_NOT_YET_VALID', 'certificate-early'],
  ['ERR_TLS_CERT_ALTNAME_INVALID', 'certificate-name'],
]);

/** These errors mean that the probing machine is short of resources, so they say nothing about the checked service. */
const localErrorCodes: ReadonlySet<string> = new Set(['EMFILE', 'ENFILE', 'ENOMEM', 'ENOBUFS']);

class ProbeFailure extends Error {
  readonly outcome: ProbeOutcome;

  constructor(outcome: ProbeOutcome) {
    super(outcome);
    this.outcome = outcome;
  }
}

/** Probes a service once. The promise resolves within the check's timeout, and never rejects. */
export function runProbe(check: ProbeRequest, options: ProbeTools): Promise<ProbeResult> {
  // Load the CA certificates before starting the stopwatch, so that the loading time is not counted as response time.
  if (check.target.protocol === 'https' || check.target.protocol === 'tls') options.secureContext(check.authorities);
  return new Probe(check, options).run();
}

class Probe {
  readonly #check: ProbeRequest;
  readonly #options: ProbeTools;
  /** This controller is aborted when the probe ends, which cancels its pending DNS queries. */
  readonly #end = new AbortController();
  /**
   * The socket to destroy when the probe ends: the TLS socket if there is TLS, otherwise the TCP socket. A TLS socket
   * closes its TCP socket by itself. Destroying the TCP socket first, from a TLS callback, crashes Node.js 20.
   */
  #socket: Socket | null = null;
  #step: keyof typeof steps = 'dns';
  #status = 0;
  #certificate: CertificateDates | null = null;

  constructor(check: ProbeRequest, options: ProbeTools) {
    this.#check = check;
    this.#options = options;
  }

  async run(): Promise<ProbeResult> {
    const startedAtMs = performance.now();
    let timer: NodeJS.Timeout | undefined;
    const timeout = new Promise<ProbeOutcome>((resolve) => {
      timer = setTimeout(() => resolve(steps[this.#step].timeout), this.#check.timeoutMs).unref();
    });
    const outcome = await Promise.race([this.#probeTarget().catch((error) => this.#outcomeOf(error)), timeout]);
    clearTimeout(timer);
    this.#end.abort();
    this.#socket?.destroy();
    const durationMs = Math.round(performance.now() - startedAtMs);
    return { outcome, status: this.#status, durationMs, certificate: this.#certificate };
  }

  async #probeTarget(): Promise<ProbeOutcome> {
    const { target } = this.#check;
    if (target.protocol === 'dns') return this.#queryDns(target);
    if (target.protocol === 'http' || target.protocol === 'https') return this.#get(target);
    await this.#open(target);
    return 'passed';
  }

  #outcomeOf(error: unknown): ProbeOutcome {
    if (error instanceof ProbeFailure) return error.outcome;
    // If a host has several IP addresses, Node.js reports one error for each address.
    const errors = (error instanceof AggregateError ? error.errors : [error]) as NodeJS.ErrnoException[];
    const codes = errors.map(({ code = '' }) => code);
    if (codes.some((code) => localErrorCodes.has(code))) return 'pending';
    const [known] = codes.flatMap((code) => outcomesByErrorCode.get(`${this.#step} ${code}`) ?? []);
    return known ?? steps[this.#step].error;
  }

  /**
   * Resolves a host and drops forbidden addresses. The probe connects only to the returned addresses, so a second DNS
   * answer cannot redirect it to a forbidden address.
   */
  async #allowedAddressesOf(host: string): Promise<readonly string[]> {
    this.#step = 'dns';
    const addresses = await this.#options.resolveHost(host, this.#end.signal);
    this.#end.signal.throwIfAborted();
    const allowed = addresses.filter((address) => this.#options.isAllowedAddress(address));
    if (allowed.length === 0) throw new ProbeFailure('address-forbidden');
    return allowed;
  }

  async #open({ protocol, host, port }: CheckTarget): Promise<Socket> {
    const addresses = await this.#allowedAddressesOf(host);
    this.#step = 'connect';
    const socket = connect({
      host,
      port,
      lookup: (_host, _options, callback) =>
        setImmediate(
          callback,
          null,
          addresses.map((address) => ({ address, family: isIP(address) })),
        ),
      autoSelectFamily: true,
      // Allow each IP address a third of the timeout. Node.js's default of 250 ms is too short for a distant host.
      autoSelectFamilyAttemptTimeout: Math.max(10, Math.round(this.#check.timeoutMs / 3)),
    });
    await this.#whenReady(socket, 'connect');
    return protocol === 'https' || protocol === 'tls' ? this.#secure(socket, host) : socket;
  }

  async #secure(plain: Socket, host: string): Promise<TLSSocket> {
    this.#step = 'tls';
    // Complete the TLS handshake even if the certificate is invalid, so that its expiry date can be read. The
    // certificate is verified afterwards, before any request is sent.
    const socket = connectTls({
      socket: plain,
      host,
      ...(isIP(host) === 0 && { servername: host.replace(/\.$/, '') }),
      secureContext: this.#options.secureContext(this.#check.authorities),
      rejectUnauthorized: false,
    });
    await this.#whenReady(socket, 'secureConnect');
    const failure = socket.authorized
      ? null
      : (outcomesByCertificateError.get(String(socket.authorizationError)) ?? 'certificate-untrusted');
    // Report the certificate dates of the first TLS host. The certificate of a redirect's target replaces these dates
    // only if it fails verification.
    if (this.#certificate === null || failure !== null)
      this.#certificate = decisiveDates(socket.getPeerCertificate(true), failure, Date.now());
    if (failure !== null) throw new ProbeFailure(failure);
    return socket;
  }

  #whenReady(socket: Socket, event: 'connect' | 'secureConnect'): Promise<void> {
    this.#socket = socket;
    return new Promise((resolve, reject) => socket.once(event, resolve).on('error', reject));
  }

  async #get(firstTarget: CheckTarget): Promise<ProbeOutcome> {
    const { statuses, followsRedirects = false, contains = null } = this.#check;
    let target = firstTarget;
    for (let redirects = 0; ; redirects++) {
      const response = await this.#request(target);
      const status = (this.#status = response.statusCode ?? 0);
      const isExpected = statuses?.includes(status) ?? (status >= 200 && status < 300);
      if (isExpected) return contains === null ? 'passed' : this.#findInBody(response, contains);
      if (!followsRedirects || !redirectStatuses.has(status)) return 'wrong-status';
      const next = redirectTargetOf(target, response.headers.location);
      if (next === null || redirects === maxRedirects) return 'bad-redirect';
      response.destroy();
      target = next;
    }
  }

  async #request(target: CheckTarget): Promise<IncomingMessage> {
    const socket = await this.#open(target);
    this.#step = 'response';
    const headers = { host: urlOf(target).host, 'user-agent': this.#options.userAgent, accept: '*/*' };
    return new Promise((resolve, reject) => {
      request({ method: 'GET', path: target.path, headers, createConnection: () => socket }, resolve)
        .on('error', reject)
        .end();
    });
  }

  async #findInBody(response: IncomingMessage, text: string): Promise<ProbeOutcome> {
    this.#step = 'content';
    const wanted = Buffer.from(text);
    let window = Buffer.alloc(0);
    let remainingBytes = maxBodyBytes;
    for await (const chunk of response as AsyncIterable<Buffer>) {
      // Keep the end of the previous chunk, since the expected text may span two chunks.
      window = Buffer.concat([window.subarray(-wanted.length), chunk.subarray(0, remainingBytes)]);
      if (window.includes(wanted)) return 'passed';
      remainingBytes -= chunk.length;
      if (remainingBytes <= 0) break;
    }
    return 'content-missing';
  }

  async #queryDns({ host, port, path: name, dnsType = 'A' }: CheckTarget): Promise<ProbeOutcome> {
    const servers = host === '' ? [] : await this.#allowedAddressesOf(host);
    const resolver = createResolver(this.#end.signal);
    if (servers.length > 0) resolver.setServers(servers.map((server) => formatHostPort({ host: server, port })));
    const records = (await resolver.resolve(name, dnsType)) as readonly (string | object)[];
    if (records.length === 0) return 'name-unknown';
    const { contains = null } = this.#check;
    return contains === null || records.some((record) => recordContains(record, contains))
      ? 'passed'
      : 'content-missing';
  }
}

/**
 * Returns true if a DNS record contains the expected text. An IP address must match exactly, since 10.0.0.1 is a
 * substring of 10.0.0.17. The parts of a TXT record are joined first.
 */
function recordContains(record: string | object, wanted: string): boolean {
  if (Array.isArray(record)) return record.join('').includes(wanted);
  const text = typeof record === 'string' ? record : Object.values(record).join(' ');
  return isIP(wanted) === 0 ? text.toLowerCase().includes(wanted.toLowerCase()) : text === wanted.toLowerCase();
}

function urlOf({ protocol, host, port, path }: CheckTarget): URL {
  return new URL(`${protocol}://${formatHostPort({ host, port })}${path}`);
}

function redirectTargetOf(from: CheckTarget, location: string | undefined): CheckTarget | null {
  const base = urlOf(from).href;
  const target = location !== undefined && URL.canParse(location, base) && parseTarget(new URL(location, base).href);
  return typeof target === 'object' && target.protocol.startsWith('http') ? target : null;
}

/**
 * Returns the validity dates to report for a TLS certificate chain. If a certificate is expired or not yet valid, its
 * dates are returned. Otherwise the result comes from the server's certificate or its issuer, whichever expires first.
 * Other certificates in the chain are ignored, because they are often unused.
 */
function decisiveDates(
  leaf: DetailedPeerCertificate,
  failure: ProbeOutcome | null,
  nowMs: number,
): CertificateDates | null {
  const chain = new Set<DetailedPeerCertificate>();
  for (let next = leaf as typeof leaf | undefined; next && !chain.has(next); next = next.issuerCertificate)
    chain.add(next);
  const dates = [...chain]
    .map((certificate) => ({
      notBeforeMs: Date.parse(certificate.valid_from),
      notAfterMs: Date.parse(certificate.valid_to),
    }))
    .filter(({ notBeforeMs, notAfterMs }) => Number.isFinite(notBeforeMs + notAfterMs));
  if (failure === 'certificate-expired') return dates.find(({ notAfterMs }) => notAfterMs <= nowMs) ?? dates[0] ?? null;
  if (failure === 'certificate-early') return dates.find(({ notBeforeMs }) => notBeforeMs > nowMs) ?? dates[0] ?? null;
  const relevant = dates.slice(0, 2).filter(({ notAfterMs }) => notAfterMs > nowMs);
  return relevant.sort((a, b) => a.notAfterMs - b.notAfterMs)[0] ?? null;
}
