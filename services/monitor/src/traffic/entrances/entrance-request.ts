/**
 * Requests one entrance as a visitor would: a GET without credentials, which follows the redirects within the site. A redirect
 * can choose only the path and the scheme. The address and the ports always come from the declaration.
 */
import { type Declaration, isHostName } from '../../records/entrances/declaration.ts';
import { isLoopback } from '../../machine/connections.ts';
import { CookieJar } from '../../platform/probes/cookie-jar.ts';
import type { ProbeRequest, ProbeResult } from '../../platform/probes/probes.ts';

export const entranceTimeoutMs = 5_000;
/**
 * A short timeout confirms a hanging site early, but would call a slow site down. So each third request of a run of timeouts
 * waits longer, and so do the requests that follow a slow answer.
 */
const patience = { timeoutMs: 20_000, afterTimeouts: 2, slowMs: entranceTimeoutMs / 2, visits: 60 } as const;

export interface VisitResult extends ProbeResult {
  /** True if the answer is for another path than the declared path. */
  readonly isRedirected?: boolean;
  /** The port of a redirect to the same page with HTTPS, if the site declares no TLS. The redirect is not followed. */
  readonly demandedTlsPort?: number | undefined;
  /** True if the router's counts show that this answer is an outage (dead-ends.ts). */
  readonly turnsVisitorsAway?: boolean;
}

export type Send = (request: ProbeRequest) => Promise<ProbeResult>;

/** One request of a visit. */
interface Step {
  readonly usesTls: boolean;
  readonly hostName: string | undefined;
  /** The path with its query. */
  readonly path: string;
  readonly cookie?: string;
}

/** The entrance's past decides about these statuses (entrance-past.ts). */
const statuses = Array.from({ length: 300 }, (_, index) => 200 + index);
const redirectStatuses: readonly number[] = [301, 302, 303, 307, 308];
const maxRedirects = 5;
const maxLocationLength = 2_048;
/** A server that keeps closing its connections gets a second attempt with or without the PROXY line only this rarely. */
const failuresPerProxyAttempt = 10;

/** Remembers what the first requests have found out, so that later probes need one request each. */
export class EntranceRequest {
  #needsTls: boolean;
  #hasServed = false;
  #address: string | undefined;
  #certificateName: string | undefined;
  #sendsProxyLine = false;
  #rejectionsInARow = 0;
  #timeoutsInARow = 0;
  #patientVisits = 0;
  /** Undefined until the server has rejected the machine's address as a host name. */
  #needsSpareName: boolean | undefined;
  #hadValidCertificate = false;

  /** @param needsTls true if an earlier run of this node, or another prober, has requested the entrance with TLS */
  constructor(needsTls = false) {
    this.#needsTls = needsTls;
  }

  routeOf({ ports: { http, https } }: Declaration): { readonly usesTls: boolean; readonly port: number } {
    const usesTls = https !== undefined && (http === undefined || this.#needsTls);
    return { usesTls, port: (usesTls ? https : http) ?? 0 };
  }

  async send(declaration: Declaration, probe: Send): Promise<VisitResult> {
    const { timeoutMs, afterTimeouts, slowMs, visits } = patience;
    const isPatient = this.#patientVisits > 0 || this.#timeoutsInARow % (afterTimeouts + 1) === afterTimeouts;
    const result = await this.#visit(
      declaration,
      isPatient ? (request): Promise<ProbeResult> => probe({ ...request, timeoutMs }) : probe,
    );
    this.#timeoutsInARow = isTimeout(result) ? this.#timeoutsInARow + 1 : 0;
    const isSlow = result.outcome === 'passed' && result.durationMs >= slowMs;
    this.#patientVisits = isSlow ? visits : Math.max(0, this.#patientVisits - 1);
    return result;
  }

  async #visit(declaration: Declaration, probe: Send): Promise<VisitResult> {
    let result = await this.#sendFirst(declaration, probe);
    // A visitor stops at a bad certificate, even if the site then redirects to a name that has a good certificate.
    if (this.#hadValidCertificate && result.certificateFailure) return result;
    this.#hadValidCertificate ||= result.certificateFailure === null;
    const first = this.#firstStepOf(declaration);
    const cookies = new CookieJar();
    let step = first;
    let { durationMs, certificate } = result;
    for (let count = 0; ; count++) {
      const next = this.#redirectOf(declaration, step, result);
      if (next === null) {
        const demandedTlsPort = this.#demandedTlsPortOf(declaration, step, result);
        return { ...result, durationMs, certificate, isRedirected: step.path !== first.path, demandedTlsPort };
      }
      if (count === maxRedirects) return { ...result, durationMs, certificate, outcome: 'bad-redirect' };
      // A router's own redirect to TLS says nothing about the backend, so later probes begin with TLS.
      if (count === 0 && next.usesTls && next.path === first.path) this.#needsTls = true;
      cookies.add(result.cookies ?? [], cookieTargetOf(step));
      step = { ...next, cookie: cookies.pairsFor(cookieTargetOf(next)).join('; ') };
      result = await this.#sendStep(declaration, step, probe);
      durationMs += result.durationMs;
      certificate = result.certificate ?? certificate;
    }
  }

  #firstStepOf(declaration: Declaration): Step {
    const hostName =
      declaration.hostName ?? this.#certificateName ?? (this.#needsSpareName ? declaration.spareHostName : undefined);
    return { usesTls: this.routeOf(declaration).usesTls, hostName, path: declaration.path };
  }

  /** Sends the first request of a visit, and finds out on the way whether the site needs TLS or the name of a certificate. */
  async #sendFirst(declaration: Declaration, probe: Send): Promise<ProbeResult> {
    const send = (changes: Partial<Step> = {}): Promise<ProbeResult> =>
      this.#sendStep(declaration, { ...this.#firstStepOf(declaration), ...changes }, probe);
    const mayNeedTls = declaration.ports.https !== undefined && !this.routeOf(declaration).usesTls;
    // The server may not have loaded the configuration that declares TLS, so TLS must first prove that it works.
    if (mayNeedTls && declaration.prefersTls === true) {
      const secure = await send({ usesTls: true });
      this.#needsTls = secure.outcome === 'passed' && (secure.status < 400 || !this.#hasServed);
      if (this.#needsTls) return secure;
    }
    const result = await this.#withSpareName(declaration, await send(), send);
    // A router that has a site only on its TLS port answers 404 on the other port.
    this.#hasServed ||= result.outcome === 'passed' && result.status !== 404;
    if (result.status === 404 && !this.#hasServed && mayNeedTls) {
      const secure = await send({ usesTls: true });
      this.#needsTls = secure.status !== 0 && secure.status !== 404;
      return this.#needsTls ? secure : result;
    }
    const names = result.certificateNames?.filter(isHostName) ?? [];
    const hasName = declaration.hostName !== null || names.includes(this.#certificateName ?? '');
    if (hasName || names.length === 0) return result;
    this.#certificateName = names[0];
    return send();
  }

  /** An application with a list of its host names, as Django and Nextcloud have, answers 400 to the machine's address. */
  async #withSpareName(
    { spareHostName }: Declaration,
    result: ProbeResult,
    send: (changes: Partial<Step>) => Promise<ProbeResult>,
  ): Promise<ProbeResult> {
    const isOpen = spareHostName !== undefined && (this.#needsSpareName ?? this.#certificateName) === undefined;
    if (!isOpen || result.status !== 400) return result;
    const other = await send({ hostName: spareHostName });
    this.#needsSpareName = other.status > 0 && other.status !== 400;
    return this.#needsSpareName ? other : result;
  }

  #hostOf({ hostName }: Step): string {
    return hostName ?? (this.#address?.includes(':') === true ? `[${this.#address}]` : this.#address) ?? '';
  }

  /** Any port other than 443 and the site's plain port may belong to a server that Starling does not know. */
  #demandedTlsPortOf({ ports }: Declaration, step: Step, { status, location = '' }: ProbeResult): number | undefined {
    if (ports.https !== undefined || !redirectStatuses.includes(status) || !URL.canParse(location)) return undefined;
    const { protocol, hostname, port, pathname, search } = new URL(location);
    if (protocol !== 'https:' || hostname !== this.#hostOf(step) || pathname + search !== step.path) return undefined;
    return [443, ports.http].find((known) => known === Number(port || 443));
  }

  /** Returns the next request after a redirect within the site, or null after any other answer. */
  #redirectOf(declaration: Declaration, step: Step, { status, location }: ProbeResult): Step | null {
    if (location === undefined || location.length > maxLocationLength || !redirectStatuses.includes(status))
      return null;
    const host = this.#hostOf(step);
    const base = `${step.usesTls ? 'https' : 'http'}://${host}${step.path}`;
    // Node.js reads headers as Latin-1, but servers send a location with other characters as UTF-8.
    const text = Buffer.from(location, 'latin1').toString();
    if (!URL.canParse(text, base)) return null;
    const { protocol, hostname, port, pathname, search } = new URL(text, base);
    const { ports, otherHostNames = [] } = declaration;
    const ownPort = protocol === 'https:' ? ports.https : protocol === 'http:' ? ports.http : undefined;
    // A server behind a published port or a Service may not know the port at which its visitors arrive, and then names none.
    if (ownPort === undefined || (port !== '' && Number(port) !== ownPort) || !mayRequest(declaration, pathname))
      return null;
    const isOwnName = hostname === declaration.hostName || otherHostNames.includes(hostname);
    if (hostname !== host && !isOwnName) return null;
    return { usesTls: protocol === 'https:', hostName: isOwnName ? hostname : step.hostName, path: pathname + search };
  }

  /**
   * A router behind a balancer may demand the PROXY protocol, and then closes every other connection without an answer. A
   * router that no longer expects the protocol takes its first line for a bad request.
   */
  async #sendStep(declaration: Declaration, step: Step, probe: Send): Promise<ProbeResult> {
    const isRejected = ({ outcome, status }: ProbeResult, sentProxyLine: boolean): boolean =>
      outcome === 'no-http' || outcome === 'tls-failed' || (sentProxyLine && (outcome === 'no-tls' || status === 400));
    const usual = this.#sendsProxyLine;
    const result = await this.#sendToAnyAddress(declaration, step, usual, probe);
    this.#rejectionsInARow = isRejected(result, usual) ? this.#rejectionsInARow + 1 : 0;
    if (this.#rejectionsInARow % failuresPerProxyAttempt !== 1) return result;
    const other = await this.#sendToAnyAddress(declaration, step, !usual, probe);
    if (other.status === 0 || isRejected(other, !usual)) return result;
    this.#sendsProxyLine = !usual;
    this.#rejectionsInARow = 0;
    return other;
  }

  /** A server may listen at only one address of its machine. */
  async #sendToAnyAddress(
    { addresses, ports }: Declaration,
    { usesTls, hostName, path, cookie = '' }: Step,
    sendsProxyLine: boolean,
    probe: Send,
  ): Promise<ProbeResult> {
    const headers = { ...(hostName !== undefined && { host: hostName }), ...(cookie !== '' && { cookie }) };
    let first: ProbeResult | undefined;
    // The loopback address stays the last resort, also after it was the first to accept during a restart.
    const known = addresses.filter((address) => address === this.#address && !isLoopback(address));
    for (const host of new Set([...known, ...addresses])) {
      const result = await probe({
        target: { protocol: usesTls ? 'https' : 'http', host, port: (usesTls ? ports.https : ports.http) ?? 0, path },
        timeoutMs: entranceTimeoutMs,
        statuses,
        ...(Object.keys(headers).length > 0 && { headers }),
        ...(sendsProxyLine && { sendsProxyLine }),
        toleratesCertificate: true,
      });
      first ??= result;
      if (result.outcome === 'connect-timeout') break;
      if (['refused', 'failed', 'unreachable'].includes(result.outcome)) continue;
      this.#address = host;
      return result;
    }
    return first ?? { outcome: 'pending', status: 0, durationMs: 0, certificate: null };
  }
}

/** Returns true if the server has accepted the connection, and has then taken too long. */
export function isTimeout({ outcome }: ProbeResult): boolean {
  return outcome === 'tls-timeout' || outcome === 'response-timeout' || outcome === 'content-timeout';
}

function mayRequest({ mayFollow, localPaths = [] }: Declaration, path: string): boolean {
  return mayFollow?.(path) !== false && !localPaths.some((local) => path.startsWith(local));
}

function cookieTargetOf({ usesTls, hostName = '', path }: Step): ProbeRequest['target'] {
  return { protocol: usesTls ? 'https' : 'http', host: hostName, port: 0, path };
}
