/** Serves the view of this node over HTTP and WebSocket: with mutual TLS, or in plain HTTP on a loopback address. */
import https from 'node:https';
import type { Socket } from 'node:net';
import { TLSSocket } from 'node:tls';
import { apiRoutes, catchingUpHeader, healthCheckHeader, paths, ProblemError, soleUriOf } from '@starling/contract';
import { parseSpiffeId } from '@starling/gossip';
import { checkLoopbackHost, createHttpApp } from '@starling/http';
import type { NetworkReader } from '@starling/telemetry/view/network-reader';
import { requireTrustedClient } from './client-identity.ts';
import { maySeeConnections, withoutConnections } from './connection-privacy.ts';
import type { Api, ApiOptions } from './api-types.ts';
import { apiLimits } from './api-limits.ts';
import { isExpiredOwner, mayBeExpiredOwner } from './expired-owner.ts';
import { historyHandlers } from './history-handlers.ts';
import { nodeHandlers } from './node-handlers.ts';
import { addOpenApiRoute } from './openapi-route.ts';
import { addRoutes, type Audience, rejectUnserved } from './routes.ts';
import { secureContext } from './secure-context.ts';
import { Streams } from './streams.ts';
import { Writes } from './writes.ts';

export interface ApiServer extends Omit<Api, 'address'> {
  accept(socket: Socket): void;
}

/** The server does not listen: api.ts passes it the connections. */
export async function createApiServer(options: ApiOptions): Promise<ApiServer> {
  const { cluster, version, clock, log } = options;
  const certificates = options.tls();
  const httpApp = await createHttpApp({
    limits: apiLimits,
    tls: certificates && { ...secureContext(certificates), handshakeTimeout: apiLimits.tlsHandshakeTimeoutMs },
    headers: {},
    unknownPathDetail: 'See /v1/openapi.json for the available paths.',
    log,
  });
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
  addOpenApiRoute(app, version);
  const streams: Streams[] = [];
  const audienceFor = (view: NetworkReader): Audience => {
    let own: Streams | undefined;
    return {
      handlers: routeHandlers({ ...options, view }),
      streams: () => {
        if (own === undefined)
          streams.push((own = new Streams(view, options.findings, cluster, clock, options.onRead)));
        return own;
      },
    };
  };
  const [trusted, members] = [audienceFor(options.view), audienceFor(withoutConnections(options.view))];
  addRoutes(httpApp, new Writes(options), ({ raw }) =>
    options.showsConnectionsToMembers === true || maySeeConnections(raw.socket, options.tls()?.chainPem)
      ? trusted
      : members,
  );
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

/** Returns the handlers of all routes: the node's own routes, and the routes of the monitor and of the features. */
export function routeHandlers(options: ApiOptions): Audience['handlers'] {
  const { view, clock } = options;
  const { nodesAt = rejectUnserved, ...plugInHandlers } = options.plugInHandlers?.(view) ?? {};
  return {
    ...(view.asOf().isTelemetryOnly === true && telemetryOnlyRefusals(view)),
    ...plugInHandlers,
    ...nodeHandlers(options, nodesAt),
    ...historyHandlers(view, clock),
    ...options.handlers,
  };
}

/** Returns a refusal for every route. The handlers that the node has replace their refusals. */
function telemetryOnlyRefusals(view: NetworkReader): Audience['handlers'] {
  const refuse = (): never => {
    throw new ProblemError(
      'telemetry-only',
      `${view.asOf().name} runs with STARLING_TELEMETRY_ONLY=true, and this request needs the monitor of a full node.`,
    );
  };
  return Object.fromEntries(Object.keys(apiRoutes).map((operationId) => [operationId, refuse]));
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
    return refuse('The certificate must contain exactly one URI, in a form listed in docs/PROTOCOL.md section 3.1.');
  if (id.form === 'program') return refuse('The certificate of a program gives no access to the API.');
  return id.cluster === cluster ? null : refuse(`The certificate does not belong to the cluster "${cluster}".`);
}
