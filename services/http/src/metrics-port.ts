/**
 * Metrics and health probes over plain HTTP on a separate port. A failed probe restarts the process, so a scrape or an idle
 * client must never use up the connections or block the event loop.
 */
import type { IncomingMessage, ServerResponse } from 'node:http';
import { addAbortSignal, pipeline, Readable } from 'node:stream';
import { createGzip } from 'node:zlib';
import { ProblemError, hostName, isLoopbackName } from '@starling/contract';
import { chunksInSlices, type HostPort } from '@starling/runtime';
import { ConnectionLimiter } from './connection-limiter.ts';
import { checkLoopbackHost, checkRepeatedHeaders } from './host-check.ts';
import { createLimitedServer, listenOn } from './limited-server.ts';
import { type Place, ReaderPool } from './reader-pool.ts';

export const metricsPortLimits = {
  maxBodyBytes: 1_024,
  maxHeaderBytes: 8_192,
  /** Limits the connections without a request, and also the connections with a request. See `ConnectionLimiter`. */
  maxConnections: 32,
  requestTimeoutMs: 10_000,
  idleTimeoutMs: 10_000,
  keepAliveTimeoutMs: 5_000,
  /** Deadline of a streamed exposition, if the scrape does not send its own. */
  expositionDeadlineMs: 10_000,
  maxExpositionDeadlineMs: 60_000,
  /** Streamed expositions that are under way at once. See `ReaderPool`. */
  maxExpositions: 8,
  slowReaderGraceMs: 250,
  /** Characters of a streamed exposition that are produced before the event loop continues. */
  chunkLength: 16_384,
} as const;

export interface MetricsPortOptions {
  readonly listen: HostPort;
  /** A registry of prom-client, or a page that also depends on the query of the request. */
  readonly registry: { readonly contentType: string; metrics(query?: URLSearchParams): Promise<string> };
  /** Whether the process can serve requests. `reason` says why not or, for a ready process, what else is wrong with it. */
  readonly ready: () => { readonly ready: boolean; readonly reason: string };
  /** A second exposition beside /metrics, produced in pieces because it may be large. */
  readonly streamedExposition?: { readonly path: string; readonly pieces: (client: string) => Iterable<string> };
  /** Small responses, by path. */
  readonly pages?: Readonly<Record<string, Page>>;
  readonly limits?: Partial<Record<keyof typeof metricsPortLimits, number>>;
}

export interface Page {
  /** The type of the content. The default is the registry's content type. */
  readonly contentType?: string;
  /** Gets the URL by which the client reached this port, and the client's IP address. Throws a ProblemError to refuse. */
  readonly read: (url: URL, client: string) => string;
}

export interface MetricsPort {
  /** With the actual port if port 0 was requested. */
  readonly address: HostPort;
  /** Closes open connections, too. */
  close(): Promise<void>;
}

type Limits = Readonly<Record<keyof typeof metricsPortLimits, number>>;

interface Answer {
  readonly status?: number;
  readonly type?: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body: string | Readable;
  readonly place?: Place;
}

type Route = (request: IncomingMessage) => Answer | Promise<Answer>;

/**
 * Serves /metrics, /livez and /readyz. Rejects if it cannot listen on the address. The port does without Fastify, so that
 * a node whose API nobody asks never loads that framework.
 */
export async function openMetricsPort(options: MetricsPortOptions): Promise<MetricsPort> {
  const { host } = options.listen;
  const limits = { ...metricsPortLimits, ...options.limits };
  const routes = routesOf(options, limits);
  const answer = async (request: IncomingMessage): Promise<Answer> => {
    const problem = checkRepeatedHeaders(request) ?? (isLoopbackName(host) ? checkLoopbackHost(request.headers) : null);
    if (problem !== null) throw problem;
    const route = routes.get(pathAndQueryOf(request).split('?', 1)[0] ?? '');
    if (route !== undefined && (request.method === 'GET' || request.method === 'HEAD')) return route(request);
    return { status: 404, body: `Available paths: ${[...routes.keys()].join(', ')}\n` };
  };
  const server = createLimitedServer(limits, null, (request, response) => {
    connections.admit(request.socket);
    void answer(request)
      .catch(answerOfError)
      .then((result) => send(result, request, response));
  });
  const { maxConnections } = limits;
  const connections = new ConnectionLimiter(server, { maxPending: maxConnections, maxAdmitted: maxConnections });
  return {
    address: await listenOn(server, options.listen),
    close: () => {
      connections.close();
      return new Promise((resolve) => server.close(() => resolve()));
    },
  };
}

function routesOf(options: MetricsPortOptions, limits: Limits): ReadonlyMap<string, Route> {
  const { registry, ready, streamedExposition, pages = {} } = options;
  const type = registry.contentType;
  const routes = new Map<string, Route>();
  routes.set('/metrics', async (request) => {
    const query = new URLSearchParams(pathAndQueryOf(request).split('?')[1]);
    return { type, body: await registry.metrics(query) };
  });
  if (streamedExposition !== undefined)
    routes.set(streamedExposition.path, streamedRoute(streamedExposition.pieces, type, limits));
  for (const [path, { contentType = type, read }] of Object.entries(pages))
    routes.set(path, (request) => ({
      type: withCharset(contentType),
      body: read(urlOf(request), request.socket.remoteAddress ?? ''),
    }));
  // A process that can answer is live; every other failure ends it.
  routes.set('/livez', () => ({ body: 'live\n' }));
  routes.set('/readyz', () => {
    const state = ready();
    if (!state.ready) return { status: 503, body: `${state.reason}\n` };
    return { body: state.reason === '' ? 'ready\n' : `ready, but ${state.reason}\n` };
  });
  return routes;
}

function withCharset(contentType: string): string {
  return contentType.includes('charset=') ? contentType : `${contentType}; charset=utf-8`;
}

function answerOfError(error: unknown): Answer {
  const status = error instanceof ProblemError ? error.kind.status : 500;
  return { status, body: `${error instanceof Error ? error.message : String(error)}\n` };
}

/** A request may name its target by a whole URL (RFC 9112, 3.2.2). */
function pathAndQueryOf({ url = '' }: IncomingMessage): string {
  return url.replace(/^https?:\/\/[^/]*/, '');
}

function urlOf(request: IncomingMessage): URL {
  const { host } = request.headers;
  if (hostName(host) === null) throw new ProblemError('malformed-request', 'The header "host" is malformed.');
  return new URL(`http://${host ?? ''}${pathAndQueryOf(request)}`);
}

/** Compresses responses for clients that accept gzip, as Prometheus does: an exposition shrinks to less than a tenth. */
function send(answer: Answer, request: IncomingMessage, response: ServerResponse): void {
  const { status = 200, type = 'text/plain; charset=utf-8', headers, body, place } = answer;
  const accepted = String(request.headers['accept-encoding'] ?? '');
  const isCompressed = status === 200 && /(?:^|,)\s*gzip\s*(?:,|$|;(?!\s*q=0(?:\.0*)?\s*(?:,|$)))/.test(accepted);
  response.writeHead(status, {
    ...headers,
    'content-type': type,
    vary: 'accept-encoding',
    ...(isCompressed && { 'content-encoding': 'gzip' }),
    ...(!isCompressed && typeof body === 'string' && { 'content-length': Buffer.byteLength(body) }),
  });
  const source = typeof body === 'string' ? Readable.from([body]) : body;
  const compression = isCompressed ? [createGzip()] : [];
  // The source also waits for the compression, which is not the reader's fault.
  place?.watch(compression[0] ?? source);
  // An error of the body closes the connection, so that the client does not take a part for the whole.
  pipeline([source, ...compression, response], () => undefined);
}

function streamedRoute(pieces: (client: string) => Iterable<string>, type: string, limits: Limits): Route {
  const pool = new ReaderPool({ places: limits.maxExpositions, graceMs: limits.slowReaderGraceMs });
  return async (request) => {
    const scrapeTimeoutMs = Math.ceil(Number(request.headers['x-prometheus-scrape-timeout-seconds']) * 1_000);
    const deadlineMs =
      scrapeTimeoutMs > 0 ? Math.min(scrapeTimeoutMs, limits.maxExpositionDeadlineMs) : limits.expositionDeadlineMs;
    const deadline = AbortSignal.timeout(deadlineMs);
    // Prometheus does not retry, so a scrape waits for a place.
    const place = await pool.enter(deadline);
    if (place === null || request.socket.destroyed) {
      place?.leave();
      return { status: 503, headers: { 'retry-after': '1' }, body: 'Too many scrapes of this path are in progress\n' };
    }
    const body = Readable.from(chunksInSlices(pieces(request.socket.remoteAddress ?? ''), limits.chunkLength));
    return { type, body: addAbortSignal(deadline, body.once('close', place.leave)), place };
  };
}
