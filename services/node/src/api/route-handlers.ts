/** Joins the handlers of the node, of its features and of its plug-in. */
import { ProblemError } from '@starling/contract';
import { telemetryKinds } from '@starling/telemetry/kinds';
import { viewHandlers } from '@starling/telemetry/view';
import type { ApiOptions } from './api-types.ts';
import { historyHandlers } from './history-handlers.ts';
import { nodeHandlers } from './node-handlers.ts';
import type { Handler } from './routes.ts';

/** Returns the function that finds the handler of a route. A route that nothing serves gets a handler that refuses. */
export function routeHandlers(options: ApiOptions): (operationId: string) => Handler {
  const { view, clock } = options;
  const rejectUnserved = (): never => {
    const { name, isTelemetryOnly } = view.asOf();
    if (isTelemetryOnly !== true)
      throw new ProblemError('unknown-path', 'This node does not run the feature that serves this path.');
    throw new ProblemError(
      'telemetry-only',
      `${name} runs with STARLING_TELEMETRY_ONLY=true, and this request needs the monitor of a full node.`,
    );
  };
  const { nodesAt, ...plugInHandlers } = options.plugInHandlers?.(view) ?? viewHandlers(view, clock, telemetryKinds);
  const handlers: Readonly<Record<string, unknown>> = {
    ...plugInHandlers,
    ...nodeHandlers(options, nodesAt),
    ...historyHandlers(view, clock),
    ...options.handlers,
  };
  return (operationId) => (handlers[operationId] as Handler | undefined) ?? rejectUnserved;
}
