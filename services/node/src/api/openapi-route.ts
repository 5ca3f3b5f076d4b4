/** Serves the OpenAPI document. Few nodes are ever asked for the document, so its generator is loaded on first use. */
import { type ApiDescription, paths } from '@starling/contract';
import { schemaController, streamSchemaOf } from '@starling/http';
import fastify, { type FastifyInstance } from 'fastify';
import { schemaOfRoute } from './routes.ts';

export function addOpenApiRoute(app: FastifyInstance, version: string, loadApi: () => Promise<ApiDescription>): void {
  let document: object | undefined;
  app.get(paths.openapi, async () => (document ??= await describeRoutes(await loadApi(), version)));
}

/** The generator is a plugin that must see each route being added, so the routes are added again to a server that never listens. */
async function describeRoutes(api: ApiDescription, version: string): Promise<object> {
  const { default: fastifySwagger } = await import('@fastify/swagger');
  const { describeApi } = await import('./openapi.ts');
  const copy = fastify({ exposeHeadRoutes: false, schemaController });
  copy.setValidatorCompiler(() => () => true);
  await copy.register(fastifySwagger, { openapi: { openapi: '3.1.0', info: { title: 'Starling node', version } } });
  const handler = (): void => undefined;
  for (const [operationId, route] of Object.entries(api.routes))
    copy.route({ method: route.method, url: route.path, schema: schemaOfRoute(operationId, route), handler });
  copy.get(paths.stream, { schema: streamSchemaOf() }, handler);
  await copy.ready();
  return describeApi(copy.swagger(), api);
}
