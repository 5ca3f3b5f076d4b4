/** Serves the route table of the contract. */
import {
  type ApiRoute,
  apiRoutes,
  csvMediaType,
  earlyAnswerHeader,
  paths,
  ProblemError,
  type RouteHandlers,
  schemas,
  seriesCsv,
  type SeriesResponse,
} from '@starling/contract';
import { addStreamRoute, type HttpApp, readerKeyOf } from '@starling/http';
import { separateTurns } from '@starling/runtime';
import type { FastifyInstance, FastifyRequest } from 'fastify';
import { jsonBody } from './json-body.ts';
import type { Streams } from './streams.ts';
import type { WriteOperation, Writes } from './writes.ts';

type Handler = (request: FastifyRequest) => object | Promise<object>;

/** What serves one group of clients. */
export interface Audience {
  /** Some return a `LazyBody` of their response. */
  readonly handlers: { readonly [Id in keyof RouteHandlers]?: (...request: Parameters<RouteHandlers[Id]>) => object };
  readonly streams: () => Streams;
}

export function addRoutes(httpApp: HttpApp, writes: Writes, audienceOf: (request: FastifyRequest) => Audience): void {
  const { app } = httpApp;
  const routes = Object.entries<ApiRoute>(apiRoutes);
  // A page sends many requests at once. In one turn, their handlers would together keep the gossip waiting.
  const nextTurn = separateTurns();
  for (const [operationId, route] of routes)
    addRoute(app, operationId, route, async (request) => {
      await nextTurn();
      const handler = audienceOf(request).handlers[operationId as keyof RouteHandlers] as Handler | undefined;
      if (route.method === 'POST')
        return writes.carryOut(operationId as WriteOperation, request, handler ?? rejectUnserved);
      if (route === apiRoutes.getSeries || route === apiRoutes.listSeries)
        Object.assign(request, {
          reader: readerKeyOf(request),
          wantsEarlyAnswer: earlyAnswerHeader in request.headers,
        });
      return (handler ?? rejectUnserved)(request);
    });
  addStreamRoute(httpApp, {
    makeRoom: (request) => audienceOf(request).streams().makeRoom(),
    accept: (socket, resume, request) => audienceOf(request).streams().accept(socket, resume),
  });
  const writable = new Set(routes.flatMap(([, { method, path }]) => (method === 'POST' ? path : [])));
  for (const url of [...routes.map(([, { path }]) => path), paths.stream, paths.openapi])
    if (!writable.has(url)) rejectWrites(app, url);
}

function addRoute(app: FastifyInstance, operationId: string, route: ApiRoute, handler: Handler): void {
  const { method, path, summary, params, query, response } = route;
  const problem = { 'application/problem+json': { schema: schemas.problemDetails } };
  app.route({
    method,
    url: path,
    schema: {
      operationId,
      summary,
      ...(params && { params: { type: 'object', required: Object.keys(params), properties: params } }),
      ...(query && { querystring: { type: 'object', properties: query } }),
      response: { 200: response, '4xx': { description: 'RFC 9457', content: problem } },
    },
    ...(method === 'POST' && { onRequest: refuseWebPages }),
    handler: async (request, reply) => {
      const answer = await handler(request);
      if (route === apiRoutes.getSeries && (request.query as { readonly format?: string }).format === 'csv')
        return reply.type(csvMediaType).send(seriesCsv(answer as SeriesResponse));
      const body = jsonBody(answer);
      return reply.type('application/json; charset=utf-8').send(body);
    },
  });
}

export function rejectUnserved(): never {
  throw new ProblemError('unknown-path', 'This node does not run the feature that serves this path.');
}

function rejectWrites(app: FastifyInstance, url: string): void {
  app.route({
    // Fastify answers HEAD by itself.
    method: ['POST', 'PUT', 'PATCH', 'DELETE', 'OPTIONS'],
    url,
    schema: { hide: true },
    // Refuse before the body is parsed.
    onRequest: async (_request, reply) => {
      void reply.header('allow', 'GET, HEAD');
      throw new ProblemError('method-not-allowed', 'This path is read-only: use GET.');
    },
    handler: () => Promise.resolve(),
  });
}

/** The gateway sends no origin. Without this check, any web page could send the request to a node on its own machine. */
async function refuseWebPages({ headers: { origin } }: FastifyRequest): Promise<void> {
  if (origin !== undefined) throw new ProblemError('foreign-origin', 'Web pages cannot send requests to a node.');
}
