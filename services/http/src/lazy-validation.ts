/**
 * Validates the parameters of requests with Ajv, as Fastify does. Fastify would load Ajv and compile all schemas at the
 * start. Most nodes never get a request with parameters, so Ajv is loaded here by the first such request.
 */
import type { FastifyInstance, FastifySchemaCompiler } from 'fastify';

type SchemaCompiler = FastifySchemaCompiler<object>;

/** Malformed requests are rejected instead of corrected. The schemas are constants, and need no validation. */
const customOptions = { coerceTypes: false, removeAdditional: false, validateSchema: false };

/** This option keeps Fastify from loading its own schema compilers. */
export const schemaController = {
  compilersFactory: {
    // By default, Fastify generates code from the response schemas, which slows down each start. Tests check the responses.
    buildSerializer: () => () => (body: unknown) => JSON.stringify(body),
    buildValidator: (): never => {
      throw new Error('A server whose routes have schemas must call validateParametersLazily.');
    },
  },
};

async function loadSchemaCompiler(): Promise<SchemaCompiler> {
  const { default: selectCompiler } = await import('@fastify/ajv-compiler');
  return selectCompiler()({}, { customOptions }) as SchemaCompiler;
}

function isEmpty(parameters: unknown): boolean {
  return Object.keys(parameters as object).length === 0;
}

/** Supports schemas for path parameters and for optional query parameters. Call it before adding routes. */
export function validateParametersLazily(app: FastifyInstance): void {
  let compile: SchemaCompiler | undefined;
  app.addHook('preValidation', async ({ routeOptions, query, params }) => {
    if (routeOptions.schema === undefined || (isEmpty(query) && isEmpty(params))) return;
    compile ??= await loadSchemaCompiler();
  });
  app.setValidatorCompiler<object>((route) => {
    const isOptionalQuery = route.httpPart === 'querystring' && !('required' in route.schema);
    if (!isOptionalQuery && route.httpPart !== 'params')
      throw new Error(`${route.url}: only path parameters and optional query parameters can have a schema.`);
    let validate: ReturnType<SchemaCompiler> | undefined;
    return (parameters: unknown) => {
      if (isEmpty(parameters)) return true;
      validate ??= compile?.(route);
      return validate?.(parameters) === true || { error: validate?.errors ?? new Error('Ajv is not loaded.') };
    };
  });
}
