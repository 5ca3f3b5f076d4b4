/** Serves the view of this node over HTTP and WebSocket: with mutual TLS, or in plain HTTP on a loopback address. */
import https from 'node:https';
import type { Socket } from 'node:net';
import { TLSSocket } from 'node:tls';
import {
  type ApiDescription,
  type ApiRoutes,
  apiRoutes,
  apiWithoutPlugIn,
  catchingUpHeader,
  healthCheckHeader,
  paths,
  ProblemError,
  soleUriOf,
} from '@starling/contract';
import { parseSpiffeId } from '@starling/gossip';
import { addStreamRoute, checkLoopbackHost, createHttpApp, type HttpAppOptions } from '@starling/http';
import { separateTurns } from '@starling/runtime';
import type { NetworkReader } from '@starling/telemetry/view';
import type { FastifyInstance, FastifyRequest } from 'fastify';
import { requireTrustedClient } from './client-identity.ts';
import { maySeeConnections, withoutConnections } from './connection-privacy.ts';
import type { Api, ApiOptions } from './api-types.ts';
import { apiLimits } from './api-limits.ts';
import { isExpiredOwner, mayBeExpiredOwner } from './expired-owner.ts';
import { addOpenApiRoute } from './openapi-route.ts';
import { routeHandlers } from './route-handlers.ts';
import { addRoutes, type Handler, rejectWrites } from './routes.ts';
import { secureContext } from './secure-context.ts';
import { Streams } from './streams.ts';
import { Writes } from './writes.ts';

export interface ApiServer extends Omit<Api, 'address'> {
  accept(socket: Socket): void;
}

/** What serves one group of clients. */
interface Audience {
  readonly handlerOf: (operationId: string) => Handler;
  readonly streams: () => Streams;
}

/** The server does not listen: api.ts passes it the connections. */
export async function createApiServer(options: ApiOptions): Promise<ApiServer> {
  const { cluster, version, clock, log } = options;
  const certificates = options.tls();
  const appOptions: HttpAppOptions = {
    limits: apiLimits,
    tls: certificates && { ...secureContext(certificates), handshakeTimeout: apiLimits.tlsHandshakeTimeoutMs },
    headers: {},
    unknownPathDetail: 'See /v1/openapi.json for the available paths.',
    log,
  };
  const httpApp = await createHttpApp(appOptions);
  const { app, connections } = httpApp;
  const isRevoked = (socket: Socket): boolean =>
    socket instanceof TLSSocket && options.revoked?.hasLeaf(socket.getPeerX509Certificate()?.raw) === true;
  const problemOf = (socket: Socket): ProblemError | null => {
    if (isRevoked(socket))
      return new ProblemError('certificate-refused', 'An operator has revoked the key of this certificate.');
    const { wallMs } = clock.now();
    return isExpiredOwner(socket, options.tls(), wallMs) ? null : clientCertificateProblem(socket, cluster, wallMs);
  };
  const clients = new Set<Socket>();
  // Only a handshake verifies a client's whole chain, so a connection from before a renewal ends after its next request.
  let clientsBeforeRenewal = new WeakSet<Socket>();
  // The request that delivered the revocation gets time for its answer.
  options.revoked?.onChange(() =>
    setTimeout(() => {
      for (const socket of clients) if (isRevoked(socket)) socket.destroy();
    }, apiLimits.closeDeadlineMs).unref(),
  );
  app.server.on('secureConnection', (socket: TLSSocket) => {
    if (problemOf(socket) !== null) return;
    connections.admit(socket);
    clients.add(socket);
    socket.once('close', () => clients.delete(socket));
  });
  app.addHook('onRequest', (request, reply, done) => {
    if (clientsBeforeRenewal.has(request.raw.socket)) void reply.header('connection', 'close');
    const problem = certificates === null ? checkLoopbackHost(request.headers) : problemOf(request.raw.socket);
    if (clients.has(request.raw.socket)) connections.admit(request.raw.socket);
    const bodyBytes = Number(request.headers['content-length'] ?? 0);
    if (problem !== null) done(problem);
    else if (bodyBytes > apiLimits.maxBodyBytes)
      done(
        new ProblemError('too-large', `The body has ${bodyBytes} bytes, and the limit is ${apiLimits.maxBodyBytes}.`),
      );
    else done();
  });
  const loadApi = async (): Promise<ApiDescription> =>
    (await options.loadPlugInApi?.())?.apiDescription ?? apiWithoutPlugIn;
  const streams: Streams[] = [];
  const audienceFor = (view: NetworkReader): Audience => {
    let own: Streams | undefined;
    return {
      handlerOf: routeHandlers({ ...options, view }),
      streams: () => {
        if (own === undefined)
          streams.push((own = new Streams(view, options.findings, cluster, clock, options.onRead)));
        return own;
      },
    };
  };
  const [trusted, members] = [audienceFor(options.view), audienceFor(withoutConnections(options.view))];
  const audienceOf = ({ raw }: FastifyRequest): Audience =>
    options.showsConnectionsToMembers === true || maySeeConnections(raw.socket, options.tls()?.chainPem)
      ? trusted
      : members;
  const writes = new Writes(options);
  // A page sends many requests at once. In one turn, their handlers would together keep the gossip waiting.
  const nextTurn = separateTurns();
  const serve = (server: FastifyInstance, routes: ApiRoutes): void => {
    addHandlerHooks(server, options);
    addRoutes(server, routes, writes, async (operationId, request) => {
      await nextTurn();
      return audienceOf(request).handlerOf(operationId);
    });
  };
  if (options.view.asOf().isTelemetryOnly === true) {
    serve(app, apiRoutes);
    // The routes of the plug-in are refused with a reason, but only a request for another path loads their table.
    passOnUnknownPaths(app, async () => {
      const { app: whole } = await createHttpApp({ ...appOptions, tls: null });
      serve(whole, (await loadApi()).routes);
      await whole.ready();
      return whole.routing;
    });
  } else serve(app, (await loadApi()).routes);
  addOpenApiRoute(app, version, loadApi);
  addStreamRoute(httpApp, {
    makeRoom: (request) => audienceOf(request).streams().makeRoom(),
    accept: (socket, resume, request) => audienceOf(request).streams().accept(socket, resume),
  });
  for (const path of [paths.stream, paths.openapi]) rejectWrites(app, path);
  const countStreams = (): number => streams.reduce((sum, { size }) => sum + size, 0);
  const close = async () => {
    await Promise.all(streams.map((one) => one.close()));
    connections.close();
    await app.close();
    app.server.close();
  };
  await app.ready();
  // Node.js enforces the timeouts of requests only after this event.
  app.server.emit('listening');
  let rootsPem = certificates?.rootsPem;
  return {
    accept(socket) {
      // Node.js reads this option for each connection. If it lets a client through, `problemOf` still judges each request.
      if (certificates !== null)
        Object.assign(app.server, {
          rejectUnauthorized: !mayBeExpiredOwner(socket, options.tls(), clock.now().wallMs),
        });
      app.server.emit('connection', socket);
      if (certificates === null) socket.resume();
    },
    get streams() {
      return countStreams();
    },
    reload() {
      const renewed = options.tls();
      if (renewed === null || !(app.server instanceof https.Server)) return;
      app.server.setSecureContext(secureContext(renewed));
      for (const one of streams) one.restart('certificates were renewed');
      clientsBeforeRenewal = new WeakSet(clients);
      // Under the same roots, requests in progress may finish.
      if (renewed.rootsPem === rootsPem) return;
      rootsPem = renewed.rootsPem;
      app.server.closeAllConnections();
      // A handshake in progress would still verify the client against the old roots.
      connections.closePending();
    },
    close,
  };
}

function addHandlerHooks(app: FastifyInstance, options: ApiOptions): void {
  app.addHook('preHandler', async ({ method, routeOptions, raw }) => {
    // The signature of the operator authorizes a revocation.
    if (options.allowsActionsOfMembers !== true && method === 'POST' && routeOptions.url !== paths.revocations)
      requireTrustedClient(raw.socket, options.tls()?.chainPem);
  });
  app.addHook('preHandler', (request, reply, done) => {
    if (request.headers[healthCheckHeader] === undefined) options.onRead?.();
    if (options.view.asOf().catchingUpSince !== undefined) void reply.header(catchingUpHeader, 'true');
    done();
  });
}

/**
 * A running Fastify app takes no further route, so a second app answers the requests for which `app` has no route. Call this
 * after adding the hook that checks the client: the second app relies on that check.
 */
function passOnUnknownPaths(app: FastifyInstance, open: () => Promise<FastifyInstance['routing']>): void {
  let opening: ReturnType<typeof open> | undefined;
  app.addHook('onRequest', async (request, reply) => {
    if (!request.is404) return;
    const routing = await (opening ??= open()).catch((error: unknown) => {
      // The next request tries again.
      opening = undefined;
      throw error;
    });
    if (reply.hasHeader('connection')) reply.raw.setHeader('connection', 'close');
    reply.hijack();
    routing(request.raw, reply.raw);
  });
}

/**
 * Accepts clients whose leaf certificate has exactly one URI, any SPIFFE id of this cluster but a program's. The TLS
 * handshake has verified the chain. Called for every request, since the certificate may expire while the connection is open.
 */
function clientCertificateProblem(socket: Socket, cluster: string, wallMs: number): ProblemError | null {
  const refuse = (detail: string) => new ProblemError('certificate-refused', detail);
  if (!(socket instanceof TLSSocket) || !socket.authorized)
    return refuse(
      'The connection is not authenticated. Present a certificate issued under a root that this node trusts.',
    );
  const leaf = socket.getPeerX509Certificate();
  if (leaf === undefined || leaf.ca) return refuse('Present a leaf certificate, not that of a certificate authority.');
  if (Date.parse(leaf.validTo) < wallMs)
    return refuse('The certificate has expired since the connection was opened. Renew it and reconnect.');
  const id = parseSpiffeId(soleUriOf(leaf) ?? '');
  if (id === null)
    return refuse('The certificate must contain exactly one URI, in a form listed in spec/PROTOCOL.md section 3.1.');
  if (id.form === 'program') return refuse('The certificate of a program gives no access to the API.');
  return id.cluster === cluster ? null : refuse(`The certificate does not belong to the cluster "${cluster}".`);
}
