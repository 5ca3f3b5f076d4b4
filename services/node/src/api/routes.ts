/** Serves a table of routes. */
import {
  type ApiRoute,
  type ApiRoutes,
  apiRoutes,
  csvMediaType,
  earlyAnswerHeader,
  ProblemError,
  schemas,
  seriesCsv,
  type SeriesResponse,
} from '@starling/contract';
import { readerKeyOf } from '@starling/http';
import type { FastifyInstance, FastifyRequest } from 'fastify';
import { jsonBody } from './json-body.ts';
import type { Writes } from './writes.ts';

/** Some handlers return a `LazyBody` of their response. */
export type Handler = (request: FastifyRequest) => object | Promise<object>;

export function addRoutes(
  app: FastifyInstance,
  routes: ApiRoutes,
  writes: Writes,
  handlerOf: (operationId: string, request: FastifyRequest) => Promise<Handler>,
): void {
  for (const [operationId, route] of Object.entries(routes))
    addRoute(app, operationId, route, async (request) => {
      const handler = await handlerOf(operationId, request);
      if (route.method === 'POST') return writes.carryOut(operationId, route.savedFiles, request, handler);
      if (route === apiRoutes.getSeries || route === apiRoutes.listSeries)
        Object.assign(request, {
          reader: readerKeyOf(request),
          wantsEarlyAnswer: earlyAnswerHeader in request.headers,
        });
      return handler(request);
    });
  for (const [path, routesOfPath] of Map.groupBy(Object.values(routes), (route) => route.path))
    if (routesOfPath.every(({ method }) => method === 'GET')) rejectWrites(app, path);
}

/** Returns the schema with which Fastify validates the requests of a route, and describes the route in OpenAPI. */
export function schemaOfRoute(operationId: string, { summary, params, query, response }: ApiRoute): object {
  const problem = { 'application/problem+json': { schema: schemas.problemDetails } };
  return {
    operationId,
    summary,
    ...(params && { params: { type: 'object', required: Object.keys(params), properties: params } }),
    ...(query && { querystring: { type: 'object', properties: query } }),
    response: { 200: response, '4xx': { description: 'RFC 9457', content: problem } },
  };
}

function addRoute(app: FastifyInstance, operationId: string, route: ApiRoute, handler: Handler): void {
  const { method, path } = route;
  app.route({
    method,
    url: path,
    schema: schemaOfRoute(operationId, route),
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

export function rejectWrites(app: FastifyInstance, url: string): void {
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
