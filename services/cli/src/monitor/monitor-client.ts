/** Asks a node by the operation ids of the whole API, including the routes of the monitor. */
import { randomUUID } from 'node:crypto';
import { type MonitorAnswers, monitorRoutes } from '@starling/monitor/api';
import { ApiClient, type Query } from '../api-client.ts';
import { UnconfirmedError } from '../gateway-client.ts';
import { UsageError } from '../usage.ts';

type Routes = typeof monitorRoutes;
type Ask = <Id extends keyof Routes>(
  operationId: Id,
  query?: Query<Routes[Id]>,
  id?: string,
  kind?: string,
) => Promise<NoInfer<MonitorAnswers[Id]>>;

export class MonitorClient extends ApiClient {
  protected override readonly routes = monitorRoutes;
  /** The inherited method, with the types of the routes above. */
  declare readonly ask: Ask & ApiClient['ask'];

  /**
   * Sends a request that adds an item, for a command with `requestIdFlag`. If the item is not confirmed, the error says how
   * to repeat the command without adding a second item.
   * @throws CommandError
   */
  add<Id extends 'addSilence' | 'addMark' | 'addIncidentNote'>(
    operationId: Id,
    query: Query<Routes[Id]>,
    requestId: string = randomUUID(),
    id = '',
  ): Promise<NoInfer<MonitorAnswers[Id]>> {
    if (!/^[\w.:/-]{1,255}$/.test(requestId))
      throw new UsageError('--request-id takes up to 255 letters, digits and the signs . : / - _');
    const answer = this.send<unknown>(operationId, query, id, '', requestId).catch((error: unknown) => {
      if (!(error instanceof UnconfirmedError)) throw error;
      throw new UnconfirmedError(
        `${error.message}\nTo repeat the command without a second effect, add --request-id ${requestId}`,
      );
    });
    return answer as never;
  }
}
