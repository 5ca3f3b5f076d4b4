/** Asks a node by the operation ids of the API, which decide the path, the method and the type of the answer. */
import { randomUUID } from 'node:crypto';
import type { RouteNames } from '@starling/contract';
import { type MonitorAnswers, monitorRoutes } from '@starling/monitor/api';
import { fetchFrom, gatewayUrl, UnconfirmedError } from './gateway-client.ts';
import { UsageError } from './usage.ts';

type OperationId = keyof typeof monitorRoutes;
type Query<Id extends OperationId> = {
  readonly [Name in RouteNames<(typeof monitorRoutes)[Id], 'query'>]?: string | undefined;
};

export class ApiClient {
  /** A result of `gatewayUrl`. */
  readonly url: string;
  /** The node that answers; undefined for the gateway's designated node. */
  readonly #target: string | undefined;

  constructor(url: string, target?: string) {
    this.url = url;
    this.#target = target;
  }

  /** Takes the values of `queryFlags`. */
  static async open(flags: Partial<Record<'url' | 'dir' | 'from', string | undefined>>): Promise<ApiClient> {
    return new ApiClient(await gatewayUrl(flags.url, flags.dir), flags.from);
  }

  /** Takes the values of `gatewayFlags` and `operatorFlags`. */
  static async openAsOperator(flags: Partial<Record<'url' | 'dir' | 'from', string | undefined>>): Promise<ApiClient> {
    return new ApiClient(await gatewayUrl(flags.url, undefined, flags.dir), flags.from);
  }

  /**
   * Sends a request. Undefined fields of the query are left out, and `id` and `kind` replace `:id` and `:kind` in the route's path.
   * @throws CommandError
   */
  ask<Id extends OperationId>(
    operationId: Id,
    query: Query<Id> = {},
    id = '',
    kind = '',
  ): Promise<NoInfer<MonitorAnswers[Id]>> {
    return this.#send<MonitorAnswers[Id]>(operationId, query, id, kind);
  }

  /**
   * Sends a request that adds an item, for a command with `requestIdFlag`. If the item is not confirmed, the error says how
   * to repeat the command without adding a second item.
   * @throws CommandError
   */
  add<Id extends 'addSilence' | 'addMark' | 'addIncidentNote'>(
    operationId: Id,
    query: Query<Id>,
    requestId: string = randomUUID(),
    id = '',
  ): Promise<NoInfer<MonitorAnswers[Id]>> {
    if (!/^[\w.:/-]{1,255}$/.test(requestId))
      throw new UsageError('--request-id takes up to 255 letters, digits and the signs . : / - _');
    const answer = this.#send<unknown>(operationId, query, id, '', requestId).catch((error: unknown) => {
      if (!(error instanceof UnconfirmedError)) throw error;
      throw new UnconfirmedError(
        `${error.message}\nTo repeat the command without a second effect, add --request-id ${requestId}`,
      );
    });
    return answer as never;
  }

  #send<Answer>(
    operationId: OperationId,
    query: Readonly<Record<string, string | undefined>>,
    id: string,
    kind: string,
    requestId?: string,
  ): Promise<Answer> {
    const { method, path, response } = monitorRoutes[operationId];
    const search = this.search(query);
    return fetchFrom(
      this.url,
      path.replace(':id', encodeURIComponent(id)).replace(':kind', kind) + search,
      response,
      method,
      requestId,
    );
  }

  /** Returns the query string that selects the node that answers, with the given fields. */
  search(query: Readonly<Record<string, string | undefined>> = {}): string {
    const fields = new URLSearchParams();
    for (const [name, value] of Object.entries({ target: this.#target, ...query }))
      if (value !== undefined) fields.set(name, value);
    return fields.size === 0 ? '' : `?${fields.toString()}`;
  }
}
