/** The form in which a route is declared. */
import type { JSONSchema } from 'json-schema-to-ts';

/** Every parameter is a string. */
type RouteParameters = Readonly<Record<string, { readonly type: 'string'; readonly description: string }>>;

export interface ApiRoute {
  /** GET reads and POST acts. No request has a body. */
  readonly method: 'GET' | 'POST';
  /** With `:name` for each of `params`. */
  readonly path: string;
  readonly summary: string;
  readonly params?: RouteParameters;
  readonly query?: RouteParameters;
  readonly response: JSONSchema;
}
