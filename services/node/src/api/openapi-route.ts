/** Serves the OpenAPI document. Few nodes are ever asked for the document, so its generator is loaded on first use. */
import { paths } from '@starling/contract';
import { schemaController } from '@starling/http';
import fastify, { type FastifyInstance, type RouteOptions } from 'fastify';

/** The document describes the routes that are added after this call. */
export function addOpenApiRoute(app: FastifyInstance, version: string): void {
  const routes: RouteOptions[] = [];
  let document: object | undefined;
  app.get(paths.openapi, async () => (document ??= await describeRoutes(routes, version)));
  app.addHook('onRoute', (route) => void routes.push(route));
}

/** The generator is a plugin that must see each route being added, so the routes are added again to a server that never listens. */
async function describeRoutes(routes: readonly RouteOptions[], version: string): Promise<object> {
  const { default: fastifySwagger } = await import('@fastify/swagger');
  const { describeApi } = await import('./openapi.ts');
  const copy = fastify({ exposeHeadRoutes: false, schemaController });
  copy.setValidatorCompiler(() => () => true);
  await copy.register(fastifySwagger, { openapi: { openapi: '3.1.0', info: { title: 'Starling node', version } } });
  for (const { method, url, schema = {} } of routes) copy.route({ method, url, schema, handler: () => undefined });
  await copy.ready();
  return describeApi(copy.swagger());
}
