/** Asks a node by the operation ids of the API, which decide the path, the method and the type of the answer. */
import { type Answers, type ApiRoute, apiRoutes, type RouteNames, type Schema } from '@starling/contract';
import { fetchFrom, gatewayUrl } from './gateway-client.ts';

export type Query<Route> = { readonly [Name in RouteNames<Route, 'query'>]?: string | undefined };
type OperationId = keyof typeof apiRoutes;
type AskedRoute = Pick<ApiRoute, 'method' | 'path'> & { readonly response: Schema; readonly maxWaitMs?: number };
type ClientClass<Client> = new (url: string, target?: string) => Client;
type TargetFlags = Partial<Record<'url' | 'dir' | 'from', string | undefined>>;

/** Knows the routes of the telemetry network. A plug-in's subclass has further routes. */
export class ApiClient {
  /** A result of `gatewayUrl`. */
  readonly url: string;
  /** The node that answers; undefined for the gateway's designated node. */
  readonly target: string | undefined;
  protected readonly routes: Readonly<Record<string, AskedRoute>> = apiRoutes;

  constructor(url: string, target?: string) {
    this.url = url;
    this.target = target;
  }

  /** Takes the values of `queryFlags`. */
  static async open<Client>(this: ClientClass<Client>, flags: TargetFlags): Promise<Client> {
    return new this(await gatewayUrl(flags.url, flags.dir), flags.from);
  }

  /** Takes the values of `gatewayFlags` and `operatorFlags`. */
  static async openAsOperator<Client>(this: ClientClass<Client>, flags: TargetFlags): Promise<Client> {
    return new this(await gatewayUrl(flags.url, undefined, flags.dir), flags.from);
  }

  /**
   * Sends a request. Undefined fields of the query are left out, and `id` and `kind` replace `:id` and `:kind` in the route's path.
   * @throws CommandError
   */
  ask<Id extends OperationId>(
    operationId: Id,
    query: Query<(typeof apiRoutes)[Id]> = {},
    id = '',
    kind = '',
  ): Promise<NoInfer<Answers[Id]>> {
    return this.send<Answers[Id]>(operationId, query, id, kind);
  }

  protected send<Answer>(
    operationId: string,
    query: Readonly<Record<string, string | undefined>>,
    id: string,
    kind: string,
    requestId?: string,
  ): Promise<Answer> {
    const { method, path, response, maxWaitMs } = this.routes[operationId] as AskedRoute;
    const search = this.search(query);
    return fetchFrom(
      this.url,
      path.replace(':id', encodeURIComponent(id)).replace(':kind', kind) + search,
      response,
      method,
      requestId,
      maxWaitMs,
    );
  }

  /** Returns the query string that selects the node that answers, with the given fields. */
  search(query: Readonly<Record<string, string | undefined>> = {}): string {
    const fields = new URLSearchParams();
    for (const [name, value] of Object.entries({ target: this.target, ...query }))
      if (value !== undefined) fields.set(name, value);
    return fields.size === 0 ? '' : `?${fields.toString()}`;
  }
}
