/** The OpenAPI document. A client generated from it should look as if written by hand. */
import { type ApiDescription, type ApiRoute, paths, tokenHeader } from '@starling/contract';

/** The part of the document that Fastify generates. */
interface Document {
  readonly paths?:
    Readonly<Record<string, Partial<Record<'get' | 'post', Operation | undefined>> | undefined>> | undefined;
}

interface Operation {
  readonly operationId?: string | undefined;
  readonly parameters?: readonly object[] | undefined;
  readonly responses?: Readonly<Record<string, object | undefined>> | undefined;
}

type Schemas = ApiDescription['schemas'];

const streamMessageOf = ({ snapshotMessage, changesMessage, upstreamMessage, targetsMessage }: Schemas): object => ({
  anyOf: [snapshotMessage, changesMessage, upstreamMessage, targetsMessage],
});

/** Names that would hide a global type in generated clients, or say too little. */
const names: Readonly<Record<string, string>> = { node: 'NodeSummary', problemDetails: 'Problem' };

/** Returns the names of the schemas, keyed by their JSON text. */
const namesOf = (schemas: Schemas): ReadonlyMap<string, string> =>
  new Map(
    Object.entries({ ...schemas, streamMessage: streamMessageOf(schemas) }).map(([key, schema]) => [
      JSON.stringify(schema),
      names[key] ?? key.charAt(0).toUpperCase() + key.slice(1),
    ]),
  );

const success = (schema: object) => ({ description: 'OK', content: { 'application/json': { schema } } });

/** Returns the paths that only the gateway serves. */
const gatewayPathsOf = (schemas: Schemas): Readonly<Record<string, object>> => ({
  [paths.gateway]: {
    get: {
      operationId: 'getGateway',
      summary: 'Gateway only: the nodes whose view it can show, and whether it reaches the present one',
      responses: { 200: success(schemas.gatewayStatus) },
    },
  },
  [paths.connections]: {
    get: {
      operationId: 'listConnections',
      summary: 'Gateway only: the connections of its targets',
      responses: { 200: success(schemas.connectionsResponse) },
    },
  },
  [paths.disagreement]: {
    get: {
      operationId: 'getDisagreement',
      summary: 'Gateway only: how the views of its targets differ, with the findings of each side of a partition',
      responses: { 200: success(schemas.disagreementResponse) },
    },
  },
  [paths.session]: {
    get: {
      operationId: 'getSession',
      summary: 'Gateway only: what needs its token, and whether this client has shown it',
      responses: { 200: success(schemas.session) },
    },
    post: {
      operationId: 'signIn',
      summary: 'Gateway only: exchange the token, sent as `Authorization: Bearer`, for a cookie that lasts 7 days',
      responses: { 200: success(schemas.session) },
    },
    delete: {
      operationId: 'signOut',
      summary: 'Gateway only: remove that cookie',
      responses: { 200: success(schemas.session) },
    },
  },
  [paths.signInTickets]: {
    post: {
      operationId: 'createSignInTicket',
      summary: 'Gateway only: exchange the token for the ticket of a sign-in link',
      responses: { 200: success(schemas.signInTicket) },
    },
  },
  [paths.trust]: {
    get: {
      operationId: 'getTrustedRoots',
      summary: 'Gateway only: the certificates against which a client verifies records',
      responses: { 200: success(schemas.trustResponse) },
    },
  },
});

const target = {
  name: 'target',
  in: 'query',
  required: false,
  description: 'Gateway only: name of the target that answers',
  schema: { type: 'string' },
};

const idempotencyKey = {
  name: 'Idempotency-Key',
  in: 'header',
  required: false,
  description: 'A unique text, such as a UUID. A repetition of the request with the same key has no second effect',
  schema: { type: 'string' },
};

const securitySchemes = {
  token: { type: 'http', scheme: 'bearer', description: 'The token of a gateway, if it has one' },
  tokenHeader: {
    type: 'apiKey',
    in: 'header',
    name: tokenHeader,
    description: "The token of a gateway, while a proxy's login takes `Authorization`",
  },
  certificate: { type: 'mutualTLS', description: 'A certificate of the network, which a node requires' },
};

/** The empty alternative stands for a gateway that needs no token for the request. */
const security = [...Object.keys(securitySchemes).map((name) => ({ [name]: [] })), {}];

const defaultTag = 'Network';

/** Adds what the gateway serves beside the paths of its node, so that one client fits both, and names the schemas. */
export function describeApi(document: Document, api: ApiDescription): object {
  const gatewayPaths = { ...gatewayPathsOf(api.schemas), ...api.gatewayPaths };
  const tags: ApiDescription['tags'] = { ...api.tags, Gateway: Object.keys(gatewayPaths).map(firstSegmentOf) };
  const operations = Object.entries({ ...document.paths, ...gatewayPaths }).map(([path, item]) => {
    const tag = Object.keys(tags).find((name) => tags[name]?.includes(firstSegmentOf(path))) ?? defaultTag;
    const described = Object.entries<Operation | undefined>({ ...item }).map(([method, operation]) => [
      method,
      { tags: [tag], ...(path in gatewayPaths ? operation : describeOperation(api, path, operation)) },
    ]);
    return [path, Object.fromEntries(described)] as const;
  });
  const tagList = [defaultTag, ...Object.keys(tags)].map((name) => ({ name }));
  return nameSchemas(
    { ...document, security, tags: tagList, paths: Object.fromEntries(operations) },
    namesOf(api.schemas),
  );
}

function firstSegmentOf(path: string): string {
  return path.split('/')[2] ?? '';
}

function withCsv(response: { readonly description: string; readonly content?: object }, hasCsv: boolean): object {
  return hasCsv
    ? { ...response, content: { ...response.content, 'text/csv': { schema: { type: 'string' } } } }
    : response;
}

function describeOperation({ routes, schemas }: ApiDescription, path: string, operation: Operation = {}): object {
  const { operationId = '', parameters = [], responses = {} } = operation;
  const { method, query, required = [], example }: Partial<ApiRoute> = routes[operationId] ?? {};
  const described =
    path === paths.stream
      ? { 101: { ...success(streamMessageOf(schemas)), description: 'A WebSocket. Each message is a JSON text' } }
      : { ...responses, 200: withCsv({ ...responses['200'], description: 'OK' }, query?.['format'] !== undefined) };
  const describedParameters = (parameters as readonly { readonly name: string }[]).map((parameter) => ({
    ...parameter,
    ...(required.includes(parameter.name) && { required: true }),
    example: example?.[parameter.name],
  }));
  const requestBody = {
    description: 'An alternative to the query parameters. A required parameter may be in either place',
    content: { 'application/json': { schema: { type: 'object', properties: query }, example } },
  };
  return {
    ...operation,
    parameters: [...describedParameters, target, ...(method === 'POST' ? [idempotencyKey] : [])],
    ...(method === 'POST' && query !== undefined && { requestBody }),
    responses: described,
  };
}

/**
 * Moves the schemas of the contract to `components`, so that generators of clients give the types these names instead of
 * repeating them. Omits `additionalProperties: false`: a later version may send more.
 */
function nameSchemas(document: object, nameOf: ReadonlyMap<string, string>): object {
  const named: Record<string, unknown> = {};
  const replace = (value: unknown): unknown => {
    if (typeof value !== 'object' || value === null) return value;
    const name = nameOf.get(JSON.stringify(value));
    if (name === undefined) return replaceInside(value);
    named[name] ??= replaceInside(value);
    return { $ref: `#/components/schemas/${name}` };
  };
  const replaceInside = (value: object): unknown =>
    Array.isArray(value)
      ? value.map(replace)
      : Object.fromEntries(
          Object.entries(value)
            .filter(([key, inner]) => key !== 'additionalProperties' || inner !== false)
            .map(([key, inner]) => [key, replace(inner)]),
        );
  const replaced = replaceInside(document) as object;
  return { ...replaced, components: { schemas: named, securitySchemes } };
}
