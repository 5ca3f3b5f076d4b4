/**
 * Metrics and health probes over plain HTTP on a separate port. A failed probe restarts the process, so a scrape or an idle
 * client must never use up the connections or block the event loop.
 */
import { addAbortSignal, pipeline, Readable } from 'node:stream';
import { createGzip } from 'node:zlib';
import { ProblemError, hostName, isLoopbackName, problems } from '@starling/contract';
import fastify, { type FastifyInstance, type FastifyRequest } from 'fastify';
import type { HostPort } from '../host-port.js';
import { chunksInSlices } from '../time-slices.js';
import { ConnectionLimiter } from './connection-limiter.js';
import { checkLoopbackHost, checkRepeatedHeaders } from './host-check.js';
import { listen, serverOptions } from './http-app.js';

export const metricsPortLimits = {
  maxBodyBytes: 1_024,
  maxHeaderBytes: 8_192,
  /** Beyond this number, `selectVictim` chooses a connection to close. */
  maxConnections: 32,
  requestTimeoutMs: 10_000,
  idleTimeoutMs: 10_000,
  keepAliveTimeoutMs: 5_000,
  /** Deadline of a streamed exposition, if the scrape does not send its own. */
  expositionDeadlineMs: 10_000,
  maxExpositionDeadlineMs: 60_000,
  /** Characters of a streamed exposition that are produced before the event loop continues. */
  chunkLength: 16_384,
} as const;

export interface MetricsPortOptions {
  readonly listen: HostPort;
  /** A registry of prom-client. */
  readonly registry: { readonly contentType: string; metrics(): Promise<string> };
  /** Whether the process can serve requests. `reason` says why not or, for a ready process, what else is wrong with it. */
  readonly ready: () => { readonly ready: boolean; readonly reason: string };
  /** A second exposition beside /metrics, produced in pieces because it may be large. Further scrapes wait for the one in progress. */
  readonly streamedExposition?: { readonly path: string; readonly pieces: () => Iterable<string> };
  /** Small responses, by path. */
  readonly pages?: Readonly<Record<string, Page>>;
  readonly limits?: Partial<Record<keyof typeof metricsPortLimits, number>>;
}

export interface Page {
  /** The type of the content. The default is the registry's content type. */
  readonly contentType?: string;
  /** Gets the URL by which the client reached this port. Throws a ProblemError to refuse the request. */
  readonly read: (url: URL) => string;
}

export interface MetricsPort {
  /** With the actual port if port 0 was requested. */
  readonly address: HostPort;
  /** Closes open connections, too. */
  close(): Promise<void>;
}

const text = 'text/plain; charset=utf-8';

/** Serves /metrics, /livez and /readyz. Rejects if it cannot listen on the address. */
export async function openMetricsPort(options: MetricsPortOptions): Promise<MetricsPort> {
  const { registry, ready, streamedExposition, pages = {} } = options;
  const limits = { ...metricsPortLimits, ...options.limits };
  const app = fastify(serverOptions(limits));
  const connections = new ConnectionLimiter(app.server, { maxPending: limits.maxConnections, maxAdmitted: 0 });
  app.addHook('onRequest', (request, _reply, done) => done(checkRepeatedHeaders(request.raw) ?? undefined));
  if (isLoopbackName(options.listen.host))
    app.addHook('onRequest', (request, _reply, done) => done(checkLoopbackHost(request.headers) ?? undefined));
  addCompression(app);
  app.get('/metrics', async (_request, reply) => reply.type(registry.contentType).send(await registry.metrics()));
  // A process that can answer is live; every other failure ends it.
  app.get('/livez', (_request, reply) => reply.type(text).send('live\n'));
  app.get('/readyz', (_request, reply) => {
    const state = ready();
    if (!state.ready) return reply.code(503).type(text).send(`${state.reason}\n`);
    return reply.type(text).send(state.reason === '' ? 'ready\n' : `ready, but ${state.reason}\n`);
  });
  if (streamedExposition !== undefined)
    addStreamedExposition(app, { ...streamedExposition, contentType: registry.contentType, limits });
  for (const [path, { contentType = registry.contentType, read }] of Object.entries(pages))
    app.get(path, (request, reply) => reply.type(contentType).send(read(urlOf(request))));
  const paths = [
    '/metrics',
    ...(streamedExposition === undefined ? [] : [streamedExposition.path]),
    ...Object.keys(pages),
    '/livez',
    '/readyz',
  ];
  app.setNotFoundHandler((_request, reply) =>
    reply
      .code(404)
      .type(text)
      .send(`Available paths: ${paths.join(', ')}\n`),
  );
  app.setErrorHandler((error, _request, reply) =>
    error instanceof ProblemError
      ? reply.code(problems[error.problem].status).type(text).send(`${error.message}\n`)
      : reply.send(error),
  );
  const close = async () => {
    connections.close();
    await app.close();
  };
  return { address: await listen(app, options.listen, close), close };
}

function urlOf({ url, headers }: FastifyRequest): URL {
  if (hostName(headers.host) === null) throw new ProblemError('malformed-request', 'The header "host" is malformed.');
  return new URL(`http://${headers.host ?? ''}${url}`);
}

/** Compresses responses for clients that accept gzip, as Prometheus does: an exposition shrinks to less than a tenth. */
function addCompression(app: FastifyInstance): void {
  app.addHook('onSend', (request, reply, payload, done) => {
    void reply.header('vary', 'accept-encoding');
    const accepted = String(request.headers['accept-encoding'] ?? '');
    const isAccepted = /(?:^|,)\s*gzip\s*(?:,|$|;(?!\s*q=0(?:\.0*)?\s*(?:,|$)))/.test(accepted);
    if (!isAccepted || reply.statusCode !== 200) return done(null, payload);
    void reply.header('content-encoding', 'gzip').removeHeader('content-length');
    const body = payload instanceof Readable ? payload : Readable.from([String(payload)]);
    // An error of the body ends the response, as it would without compression.
    done(
      null,
      pipeline(body, createGzip(), () => undefined),
    );
  });
}

type StreamedExposition = NonNullable<MetricsPortOptions['streamedExposition']> & {
  readonly contentType: string;
  readonly limits: Readonly<Record<keyof typeof metricsPortLimits, number>>;
};

function addStreamedExposition(app: FastifyInstance, { path, pieces, contentType, limits }: StreamedExposition): void {
  /** Resolves when the scrape in progress ends. */
  let active: Promise<void> | null = null;
  app.get(path, async (request, reply) => {
    const scrapeTimeoutMs = Math.ceil(Number(request.headers['x-prometheus-scrape-timeout-seconds']) * 1_000);
    const deadlineMs =
      scrapeTimeoutMs > 0 ? Math.min(scrapeTimeoutMs, limits.maxExpositionDeadlineMs) : limits.expositionDeadlineMs;
    const deadline = AbortSignal.timeout(deadlineMs);
    const timedOut = new Promise((resolve) => deadline.addEventListener('abort', resolve));
    // Prometheus does not retry, so the scrape of a second replica waits.
    while (active !== null && !deadline.aborted) await Promise.race([active, timedOut]);
    if (deadline.aborted || request.socket.destroyed)
      return reply.code(503).header('retry-after', '1').type(text).send('Another scrape of this path is in progress\n');
    const body = Readable.from(chunksInSlices(pieces(), limits.chunkLength));
    active = new Promise((resolve) => body.once('close', () => resolve(void (active = null))));
    return reply.type(contentType).send(addAbortSignal(deadline, body));
  });
}
