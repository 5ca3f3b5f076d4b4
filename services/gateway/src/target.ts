import type { IncomingMessage } from 'node:http';
import https from 'node:https';
import type { LookupFunction } from 'node:net';
import type { PeerCertificate } from 'node:tls';
import {
  catchingUpHeader,
  compileValidator,
  healthCheckHeader,
  paths,
  schemas,
  type SelfResponse,
  soleUri,
  type UpstreamStatus,
} from '@starling/contract';
import { decodeCertificate, parseSpiffeId } from '@starling/gossip/format';
import { ReaderPool } from '@starling/http';
import { WebSocket } from 'ws';
import { type Certificates, keyIdOf } from '@starling/runtime/certificates';
import { gatewayLimits } from './gateway-limits.ts';
import { acceptsConnections, waitWhileMachineRuns } from './patience.ts';
import type { TargetSettings } from './target-list.ts';

const isSelfResponse = compileValidator(schemas.selfResponse);

/** For what the gateway asks of its own accord. Without this header, each asked node would request live samples. */
const healthCheckHeaders = { [healthCheckHeader]: 'true' } as const;

type Headers = Readonly<Record<string, string>>;

/** A node that can be shown: sends requests to it and opens streams, over mutual TLS, and tracks whether it is reachable. */
export class Target {
  readonly name: string;
  readonly url: URL;
  readonly #cluster: string;
  readonly #lookup: LookupFunction | undefined;
  readonly #revokedKeys: () => readonly string[];
  readonly #streams = new Set<WebSocket>();
  readonly #pool = new ReaderPool({
    places: gatewayLimits.maxTargetRequests,
    graceMs: gatewayLimits.slowReaderGraceMs,
  });
  #requestAgent: https.Agent;
  #streamAgent: https.Agent;
  #upstream: UpstreamStatus = { state: 'connecting', since: new Date().toISOString(), detail: null };
  /** When the node was last contacted, on the clock of `performance.now()`. */
  #statusAtMs = Number.NEGATIVE_INFINITY;
  #isClosed = false;
  /** Whether its view was still incomplete at the last `check`. */
  isCatchingUp = false;

  constructor(
    { name, url }: TargetSettings,
    cluster: string,
    certificates: Certificates,
    lookup?: LookupFunction,
    revokedKeys = (): readonly string[] => [],
  ) {
    this.#revokedKeys = revokedKeys;
    this.#lookup = lookup;
    this.name = name;
    this.url = url;
    this.#cluster = cluster;
    [this.#requestAgent, this.#streamAgent] = this.#agents(certificates);
  }

  /** The result of the last contact. */
  get upstream(): UpstreamStatus {
    return this.#upstream;
  }

  /** Null if the node was not contacted recently. */
  get isReachable(): boolean | null {
    return performance.now() - this.#statusAtMs > gatewayLimits.targetStatusMaxAgeMs
      ? null
      : this.#upstream.state === 'up';
  }

  /** Replaces the certificates. Requests in progress may fail; open streams stay open. */
  renew(certificates: Certificates): void {
    this.#destroyAgents();
    [this.#requestAgent, this.#streamAgent] = this.#agents(certificates);
  }

  /** Whether the node answers in time. A node on a busy machine gets more time than a machine that accepts no connection. */
  async check(): Promise<boolean> {
    const abandoned = new AbortController();
    const { answerTimeoutMs } = gatewayLimits;
    // `request` updates the status.
    const answered = this.request(paths.self, 'GET', answerTimeoutMs, healthCheckHeaders, abandoned.signal).then(
      (answer) => {
        this.isCatchingUp = answer.headers[catchingUpHeader] !== undefined;
        answer.resume();
        return true;
      },
      () => false,
    );
    const accepts = (timeoutMs: number): Promise<boolean> => acceptsConnections(this.url, timeoutMs, this.#lookup);
    if (!(await waitWhileMachineRuns(answered, accepts))) abandoned.abort();
    return (await answered) && this.#upstream.state === 'up';
  }

  /** Asks for the gateway's own use, and parses the answer; null if there is none, or if it is unusable. */
  async read(path: string, timeoutMs?: number): Promise<unknown> {
    try {
      const answer = await this.request(path, 'GET', timeoutMs, healthCheckHeaders);
      const chunks: Buffer[] = [];
      let bytes = 0;
      for await (const chunk of answer as AsyncIterable<Buffer>) {
        bytes += chunk.length;
        if (bytes > gatewayLimits.maxUpstreamMessageBytes) return null;
        chunks.push(chunk);
      }
      return JSON.parse(Buffer.concat(chunks).toString('utf8')) as unknown;
    } catch {
      return null;
    }
  }

  /** What the node says of itself; null if there is no usable answer. */
  async readSelf(): Promise<SelfResponse | null> {
    const answer = await this.read(paths.self, gatewayLimits.checkTimeoutMs);
    return isSelfResponse(answer) ? (answer as SelfResponse) : null;
  }

  /** Sends a request without a body. Resolves when the headers of the response are here, rejects if the node is unreachable. */
  async request(
    pathAndQuery: string,
    method: 'GET' | 'POST' = 'GET',
    timeoutMs: number = method === 'POST' ? gatewayLimits.actionTimeoutMs : gatewayLimits.answerTimeoutMs,
    headers: Headers = {},
    signal?: AbortSignal,
  ): Promise<IncomingMessage> {
    const url = new URL(pathAndQuery, this.url);
    const place = await this.#pool.enter(AbortSignal.timeout(timeoutMs));
    if (place === null) throw new Error('too many requests are waiting for it');
    if (signal?.aborted === true || this.#isClosed) {
      place.leave();
      throw new Error('the request was given up');
    }
    return new Promise<IncomingMessage>((resolve, reject) => {
      const request = https.request(url, {
        method,
        agent: this.#requestAgent,
        // A node tells its readers apart by their user agent.
        headers: { accept: 'application/json', 'user-agent': 'starling-gateway', ...headers },
      });
      request.on('close', place.leave);
      signal?.addEventListener('abort', () => request.destroy(new Error('its machine accepts no connection')));
      const deadline = setTimeout(
        () => request.destroy(new Error(`no answer within ${(timeoutMs / 1_000).toFixed(1)} s`)),
        timeoutMs,
      );
      let hasResponse = false;
      request.on('response', (response) => {
        clearTimeout(deadline);
        hasResponse = true;
        if (response.statusCode === 403) this.markUnreachable(certificateRefusedReason);
        else this.markReachable();
        const end = setTimeout(
          () => response.destroy(new Error('the answer took too long')),
          gatewayLimits.maxAnswerMs,
        );
        response.on('close', () => clearTimeout(end));
        place.watch(response);
        resolve(response);
      });
      request.on('error', (error) => {
        clearTimeout(deadline);
        // Send a GET request again if its keep-alive connection was reset, because the node may have closed the idle
        // connection or may have restarted. A POST request must not be sent twice.
        const wasStaleConnection = request.reusedSocket && !hasResponse && isConnectionReset(error);
        if (wasStaleConnection && method === 'GET' && !this.#isClosed)
          return resolve(this.request(pathAndQuery, method, timeoutMs, headers, signal));
        this.markUnreachable(connectionErrorReason(error));
        reject(error);
      });
      request.end();
    }).catch((error: unknown) => {
      // A request with an invalid header throws at once, and has no event `close`.
      place.leave();
      throw error;
    });
  }

  /** Opens a stream. The caller handles its events, including `error`. */
  openStream(resume: string | null): WebSocket {
    const url = new URL(paths.stream, this.url);
    url.protocol = 'wss:';
    if (resume !== null) url.searchParams.set('resume', resume);
    const stream = new WebSocket(url, {
      agent: this.#streamAgent,
      handshakeTimeout: gatewayLimits.streamOpenTimeoutMs,
      maxPayload: gatewayLimits.maxUpstreamMessageBytes,
      perMessageDeflate: false,
      skipUTF8Validation: false,
    });
    this.#streams.add(stream);
    return stream.once('close', () => this.#streams.delete(stream));
  }

  /** Ends all requests and streams, so that the node must show its certificate again. */
  reconnect(certificates: Certificates): void {
    this.renew(certificates);
    for (const stream of this.#streams) stream.terminate();
  }

  markReachable(): void {
    this.#statusAtMs = performance.now();
    if (this.#upstream.state !== 'up') this.#upstream = { state: 'up', since: new Date().toISOString(), detail: null };
  }

  /** `reason` completes the sentence "<name>: ...". `since` keeps the time of the first failure. */
  markUnreachable(reason: string): void {
    this.#statusAtMs = performance.now();
    const since = this.#upstream.state === 'unreachable' ? this.#upstream.since : new Date().toISOString();
    this.#upstream = { state: 'unreachable', since, detail: `${this.name}: ${reason}` };
  }

  close(): void {
    this.#isClosed = true;
    this.#destroyAgents();
  }

  #destroyAgents(): void {
    this.#requestAgent.destroy();
    this.#streamAgent.destroy();
  }

  #agents({ chainPem, keyPem, rootsPem }: Certificates): [https.Agent, https.Agent] {
    const options: https.AgentOptions = {
      cert: chainPem,
      key: keyPem,
      ca: rootsPem,
      lookup: this.#lookup,
      minVersion: 'TLSv1.3',
      checkServerIdentity: (_host: string, certificate: PeerCertificate) =>
        nodeIdentityError(certificate, this.#cluster) ?? revocationError(certificate, this.#revokedKeys()),
    };
    return [
      new https.Agent({
        ...options,
        keepAlive: true,
        maxFreeSockets: gatewayLimits.maxIdleTargetSockets,
        scheduling: 'lifo',
      }),
      new https.Agent({ ...options, maxSockets: gatewayLimits.maxTargetStreams }),
    ];
  }
}

/** Checks the URI of the certificate (spec/PROTOCOL.md 3.1) instead of a host name, which the certificate of a node does not contain. */
function nodeIdentityError({ subjectaltname }: PeerCertificate, cluster: string): Error | undefined {
  const id = parseSpiffeId(soleUri(subjectaltname) ?? '');
  return id?.cluster === cluster && id.form !== 'gateway' && id.form !== 'program'
    ? undefined
    : Object.assign(new Error(`not the certificate of a node of ${cluster}`), { code: 'NOT_A_NODE' });
}

function revocationError({ raw }: PeerCertificate, revokedKeys: readonly string[]): Error | undefined {
  if (revokedKeys.length === 0) return undefined;
  const decoded = decodeCertificate(raw);
  if (decoded !== null && !revokedKeys.includes(keyIdOf(decoded))) return undefined;
  return Object.assign(new Error('the certificate is rejected'), { code: decoded === null ? 'NOT_A_NODE' : 'REVOKED' });
}

function isConnectionReset({ code }: NodeJS.ErrnoException): boolean {
  return code === 'ECONNRESET' || code === 'EPIPE';
}

/** For status 403. */
export const certificateRefusedReason =
  'it rejects the certificate of this gateway. Give the gateway a certificate of this cluster.';

const reasons: Readonly<Record<string, string>> = {
  ECONNREFUSED: 'nothing listens at its address. Start the node, or correct the address of the target.',
  ECONNRESET: 'it closed the connection. It may be stopping, or it does not trust the certificate of this gateway.',
  ENOTFOUND: 'its host name does not exist in DNS. Correct the address of the target, or wait for the DNS record.',
  EAI_AGAIN: 'the DNS lookup of its host name failed temporarily.',
  EHOSTUNREACH: 'there is no route to its address.',
  ENETUNREACH: 'there is no route to its address.',
  ETIMEDOUT: 'it does not answer.',
  NOT_A_NODE:
    'the server at its address has a certificate that does not belong to a node of this cluster. Correct the address of the target.',
  REVOKED: 'an operator has revoked its key. Remove it from the targets.',
  CERT_HAS_EXPIRED: 'its certificate has expired. Renew it.',
  CERT_NOT_YET_VALID: 'its certificate is not valid yet. Check the clocks.',
  UNABLE_TO_VERIFY_LEAF_SIGNATURE: 'its certificate was not issued under a root that this gateway trusts.',
  SELF_SIGNED_CERT_IN_CHAIN: 'its certificate was not issued under a root that this gateway trusts.',
  DEPTH_ZERO_SELF_SIGNED_CERT: 'its certificate was not issued under a root that this gateway trusts.',
  ERR_SSL_TLSV1_ALERT_UNKNOWN_CA: 'it does not trust the certificate of this gateway.',
  ERR_SSL_TLSV13_ALERT_CERTIFICATE_REQUIRED: 'it does not trust the certificate of this gateway.',
};

/** Explains why a node is unreachable and how to fix it. The text contains no addresses. */
export function connectionErrorReason(error: Error): string {
  const { code } = error as NodeJS.ErrnoException;
  if (code === undefined) return `it does not answer (${error.message}).`;
  return reasons[code] ?? `it cannot be reached (${code}).`;
}
