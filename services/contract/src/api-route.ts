/** The form in which a route is declared, and the types that follow from a table of routes. */
import type { JSONSchema } from 'json-schema-to-ts';
import type { Person } from './person.ts';
import type * as schemas from './schemas.ts';

/** Every parameter is a string. */
type RouteParameters = Readonly<
  Record<string, { readonly type: 'string'; readonly description: string; readonly enum?: readonly string[] }>
>;

export type ApiRoute = ReadingRoute | ActingRoute;

interface ReadingRoute extends Route {
  readonly method: 'GET';
}

/** A request may carry the fields of `query` in a JSON body instead. */
interface ActingRoute extends Route {
  readonly method: 'POST';
  /** The files of the data directory that must be saved before the node confirms the request. */
  readonly savedFiles: readonly string[];
  /** True if the signature of an operator authorizes the request, so that the gateway asks for no token at this path. */
  readonly isSigned?: true;
  /** How long the node may wait for another service. The gateway and the command line add this time to their timeouts. */
  readonly maxWaitMs?: number;
}

interface Route {
  /** With `:name` for each of `params`. */
  readonly path: string;
  readonly summary: string;
  readonly params?: RouteParameters;
  readonly query?: RouteParameters;
  /** The fields of `query` without which the handler rejects the request. */
  readonly required?: readonly string[];
  /** A typical `query`, for the OpenAPI document. */
  readonly example?: Readonly<Record<string, string>>;
  readonly response: JSONSchema;
}

/** A table of routes, by operation id. */
export type ApiRoutes = Readonly<Record<string, ApiRoute>>;

/** The whole API of a node that has a plug-in. A node serves the routes, and describes all of this in OpenAPI. */
export interface ApiDescription {
  /** The routes of the contract, and the plug-in's routes. */
  readonly routes: ApiRoutes;
  /** The named schemas of the contract, some of them extended, and the plug-in's named schemas. */
  readonly schemas: Readonly<Record<keyof typeof schemas, object>>;
  /** The paths that the plug-in adds to the gateway alone, as OpenAPI describes paths. */
  readonly gatewayPaths: Readonly<Record<string, object>>;
  /** Each tag of OpenAPI lists the first path segments of its operations. */
  readonly tags: Readonly<Record<string, readonly string[]>>;
}

/** The names of the parameters in the path or the query of a route. */
export type RouteNames<Declared, Part extends 'params' | 'query'> =
  Declared extends Record<Part, infer Parameters> ? keyof Parameters : never;

/** The holder of the certificate with which a request was sent. */
export interface ApiClient {
  /** The path of the certificate's URI, such as `gateway/web-1`. */
  readonly name: string;
  /** The id of the certificate's key, as a revocation names it. */
  readonly key: string;
}

/** The function that serves a route. It throws a `ProblemError` to reject the request. */
export type RouteHandler<Declared, Answer> = (request: {
  readonly params: Readonly<Record<RouteNames<Declared, 'params'>, string>>;
  readonly query: Readonly<Partial<Record<RouteNames<Declared, 'query'>, string>>>;
  /** Present for a POST request over TLS. */
  readonly client?: ApiClient | undefined;
  /** The key of the client's quota. Present for a request that asks other machines. */
  readonly reader?: string | undefined;
  /** See `earlyAnswerHeader`. */
  readonly wantsEarlyAnswer?: boolean | undefined;
  /** Present for a POST request that names its sender. */
  readonly person?: Person | undefined;
  /**
   * Eight hexadecimal digits that are the same for each repetition of a POST request with an idempotency key, on every node.
   * A handler that creates an item stores this id, and so recognizes a repetition after a restart or a failover.
   */
  readonly writeId?: string | undefined;
}) => Answer | Promise<Answer>;
