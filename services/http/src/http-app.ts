/** What the HTTP servers of node and gateway have in common: limits, error responses, and one WebSocket stream. */
import type https from 'node:https';
import type { AddressInfo, Socket } from 'node:net';
import fastifyWebsocket, { type WebSocket } from '@fastify/websocket';
import { ProblemError, clientErrorResponse, paths, problemFromError, problemMediaType } from '@starling/contract';
import fastify, { type FastifyInstance, type FastifyReply, type FastifyRequest } from 'fastify';
import type { HostPort } from '@starling/runtime';
import { ConnectionLimiter } from './connection-limiter.ts';
import { checkRepeatedHeaders } from './host-check.ts';
import { schemaController, validateParametersLazily } from './lazy-validation.ts';
import { createLimitedServer, type ServerLimits } from './limited-server.ts';
import { streamUpgrades } from './stream-upgrades.ts';

export interface HttpAppOptions {
  readonly limits: ServerLimits & {
    /** See `ConnectionLimiter`. */
    readonly maxPendingConnections: number;
    readonly maxAdmittedConnections: number;
    /** Size of a WebSocket message from a client. */
    readonly maxClientMessageBytes: number;
  };
  /** Null for plain HTTP. */
  readonly tls: https.ServerOptions | null;
  /** Whether to compress the messages of the stream. */
  readonly compressStream?: boolean;
  /** Added to every response. */
  readonly headers: Readonly<Record<string, string>>;
  /** Tells the client of an unknown path where to look. */
  readonly unknownPathDetail: string;
  readonly log: { error(fields: object, text: string): void };
}

export interface HttpApp {
  readonly app: FastifyInstance;
  readonly connections: ConnectionLimiter;
}

/** A server without routes. It answers every error with a problem of the contract. */
export async function createHttpApp({ limits, tls, log, ...options }: HttpAppOptions): Promise<HttpApp> {
  const headers = { 'cache-control': 'no-store', ...options.headers };
  const answerError = (error: unknown, request: FastifyRequest, reply: FastifyReply): FastifyReply => {
    const problem = problemFromError(error, request.url.split('?', 1)[0] ?? '');
    if (problem.status === 500) log.error({ err: error, route: request.routeOptions.url }, 'Request failed');
    // Fastify would add a charset to a string, which the media type does not have.
    const body = Buffer.from(JSON.stringify(problem));
    return reply.code(problem.status).type(problemMediaType).headers(headers).send(body);
  };
  const app = fastify({
    // An id of a metric contains its attributes.
    routerOptions: { maxParamLength: 1_000 },
    logger: false,
    bodyLimit: limits.maxBodyBytes,
    forceCloseConnections: true,
    schemaController,
    serverFactory: (listener) => createLimitedServer(limits, tls, listener),
    clientErrorHandler: (error, socket) => {
      if (error.code === 'ECONNRESET' || !socket.writable) socket.destroy();
      else if (error.code === 'ERR_TLS_HANDSHAKE_TIMEOUT') extendHandshake(socket, limits.requestTimeoutMs);
      else socket.end(clientErrorResponse(error.code), () => socket.destroy());
    },
    frameworkErrors: (error, request, reply) => void answerError(error, request, reply),
  });
  app.setErrorHandler(answerError);
  app.setNotFoundHandler(() => {
    throw new ProblemError('unknown-path', options.unknownPathDetail);
  });
  const connections = new ConnectionLimiter(app.server, {
    maxPending: limits.maxPendingConnections,
    maxAdmitted: limits.maxAdmittedConnections,
  });
  // Must come before all hooks: the first hook of the plugin closes the socket of an upgrade that a later hook refuses.
  await app.register(fastifyWebsocket, {
    options: {
      maxPayload: limits.maxClientMessageBytes,
      server: streamUpgrades(app.server, paths.stream),
      // Without context from earlier messages, an idle stream needs no memory for it.
      perMessageDeflate: options.compressStream === true && {
        threshold: 1_024,
        serverNoContextTakeover: true,
        clientNoContextTakeover: true,
      },
    },
  });
  app.addHook('onRequest', (request, reply, done) => {
    void reply.headers(headers);
    done(checkRepeatedHeaders(request.raw) ?? undefined);
  });
  app.addHook('preValidation', (request, _reply, done) =>
    done(moveBodyToQuery(request) ?? checkQueryParameters(request) ?? undefined),
  );
  validateParametersLazily(app);
  return { app, connections };
}

/**
 * Gives a late TLS handshake one more chance. After a stall of this process, the timer runs before the client's waiting bytes
 * are read, and an error response would reach that client in place of its answer.
 */
function extendHandshake(socket: Socket, graceMs: number): void {
  const timer = setTimeout(() => socket.destroy(), graceMs).unref();
  for (const event of ['secure', 'close']) socket.once(event, () => clearTimeout(timer));
}

/**
 * Adds the fields of a JSON body to the query parameters, so that handlers read one place, and the gateway can forward
 * the request to a node of any release.
 */
function moveBodyToQuery(request: FastifyRequest): ProblemError | null {
  const { body } = request;
  if (body === undefined || body === '') return null;
  const reject = (detail: string): ProblemError => new ProblemError('malformed-request', detail);
  if (typeof body !== 'object' || body === null || Array.isArray(body))
    return reject('The body must be a JSON object, sent with "Content-Type: application/json".');
  const query = request.query as Readonly<Record<string, unknown>>;
  for (const [name, value] of Object.entries(body)) {
    if (typeof value !== 'string') return reject(`The field "${name}" of the body must be a string.`);
    if (Object.hasOwn(query, name) && query[name] !== value)
      return reject(`"${name}" has one value in the query, and another in the body.`);
  }
  request.query = { ...query, ...body };
  return null;
}

/** Refuses parameters that the route does not have: they would have no effect, and the client would not notice. */
function checkQueryParameters({ query, body, routeOptions }: FastifyRequest): ProblemError | null {
  // The page reads its own parameters, and a path that does not exist has none.
  if (routeOptions.url?.startsWith('/v1/') !== true) return null;
  const { properties = {} } = (routeOptions.schema?.querystring ?? {}) as { readonly properties?: object };
  const unknown = Object.keys(query as object).find((name) => !Object.hasOwn(properties, name));
  if (unknown === undefined) return null;
  const known = Object.keys(properties).join(', ') || 'none';
  const noun = Object.hasOwn(body ?? {}, unknown) ? 'field' : 'query parameter';
  return new ProblemError('malformed-request', `Unknown ${noun} "${unknown}". This path has: ${known}.`);
}

/** RFC 6455, 7.4.1. */
export const webSocketCloseCodes = {
  goingAway: 1001,
  unsupportedData: 1003,
  policyViolation: 1008,
  serviceRestart: 1012,
  tryAgainLater: 1013,
} as const;

export interface StreamRoute {
  /** JSON Schema of the query parameters besides `resume`. */
  readonly query?: object;
  /** Throws a ProblemError to refuse the request. */
  readonly validate?: (request: FastifyRequest) => void;
  /** Returns false to refuse another stream. */
  readonly makeRoom?: (request: FastifyRequest) => boolean;
  /** `resume` is the parameter of that name, `<session>:<sequence>`. */
  readonly accept: (socket: WebSocket, resume: string | null, request: FastifyRequest) => void;
}

/** Returns the schema of the stream's route. */
export function streamSchemaOf(query?: StreamRoute['query']): object {
  const resume = {
    type: 'string',
    pattern: '^[0-9a-f]{16}:[0-9]{1,15}$',
    description: '<session>:<sequence> of the last message received before a disconnect',
  };
  return {
    operationId: 'openStream',
    summary: 'Changes as they happen, over a WebSocket',
    querystring: { type: 'object', properties: { resume, ...query } },
  };
}

/** Adds the WebSocket stream of the contract. The connection of a stream cannot be evicted. */
export function addStreamRoute(
  { app, connections }: HttpApp,
  { query, validate, makeRoom, accept }: StreamRoute,
): void {
  app.route({
    method: 'GET',
    url: paths.stream,
    schema: streamSchemaOf(query),
    preHandler: async (request) => {
      validate?.(request);
      if (!request.ws) throw new ProblemError('upgrade-required', 'Open this path as a WebSocket.');
      if (makeRoom?.(request) === false)
        throw new ProblemError('too-many-streams', 'Close an unused page or stream, then try again.');
    },
    handler: () => Promise.resolve(),
    wsHandler: (socket, request) => {
      connections.admit(request.raw.socket, { isStream: true });
      accept(socket, (request.query as { readonly resume?: string }).resume ?? null, request);
    },
  });
}

/** Returns the address with the actual port, which the system chooses for port 0. Calls `close` if it cannot listen. */
export async function listen(
  app: FastifyInstance,
  { host, port }: HostPort,
  close: () => Promise<void>,
): Promise<HostPort> {
  try {
    await app.listen({ host, port });
  } catch (error) {
    await close();
    throw error;
  }
  return { host, port: (app.server.address() as AddressInfo).port };
}
