import type { IncomingMessage } from 'node:http';
import {
  type ApiRoutes,
  apiRoutes,
  csvMediaType,
  earlyAnswerHeader,
  formatPerson,
  healthCheckHeader,
  idempotencyKeyHeader,
  ProblemError,
  paths,
  personHeader,
  problemMediaType,
} from '@starling/contract';
import { type AskedNode, idempotencyKeyOf, readerHeader, readerKeyOf } from '@starling/http';
import { wasNeverSent } from '@starling/runtime';
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import type { Failover } from './failover.ts';
import { gatewayLimits } from './gateway-limits.ts';
import type { PersonReader } from './people.ts';
import { type Target, connectionErrorReason } from './target.ts';

/** The answers that concern the client's request. All other answers concern only the gateway and the node. */
const forwardedStatuses: ReadonlySet<number> = new Set([200, 400, 404, 409, 422, 507]);

/** Selects the node that answers. */
export const querystring = { type: 'object', properties: { target: { type: 'string' } } } as const;

export const withTarget = (query: object = {}) => ({
  querystring: { type: 'object', properties: { ...querystring.properties, ...query } },
});

/** Adds the paths of a node, and forwards their requests to the target that `selectedBy` returns; if it is null, to the one shown by default. */
export function addProxy(
  app: FastifyInstance,
  routes: ApiRoutes,
  selectedBy: (request: FastifyRequest) => Target | null,
  failover: Pick<Failover, 'shown' | 'check'>,
  personOf: PersonReader,
): void {
  const forward = async (request: FastifyRequest, pathOnly: string, reply: FastifyReply, timeoutMs?: number) => {
    const query = new URLSearchParams(request.query as Readonly<Record<string, string>>);
    query.delete('target');
    const path = query.size === 0 ? pathOnly : `${pathOnly}?${query.toString()}`;
    const selected = selectedBy(request);
    const method = request.method === 'POST' ? 'POST' : 'GET';
    const person = method === 'POST' ? personOf(request) : undefined;
    const headers = {
      [readerHeader]: readerKeyOf(request),
      ...(person && { [personHeader]: formatPerson(person) }),
      ...(method === 'POST' && idempotencyHeaderOf(request)),
      ...(healthCheckHeader in request.headers && { [healthCheckHeader]: 'true' }),
      ...(earlyAnswerHeader in request.headers && { [earlyAnswerHeader]: 'true' }),
    };
    if (selected !== null) return send(selected, path, method, reply, headers, timeoutMs);
    if (method === 'POST') {
      // The request must not be sent twice, so find a node that answers first.
      await failover.check();
      return send(failover.shown, path, method, reply, headers, timeoutMs);
    }
    const { shown } = failover;
    return send(shown, path, method, reply, headers).catch(async (error: unknown) => {
      await failover.check();
      if (failover.shown === shown) throw error;
      return send(failover.shown, path, method, reply, headers);
    });
  };
  app.get(paths.openapi, { schema: withTarget() }, (request, reply) => forward(request, paths.openapi, reply));
  for (const route of Object.values(routes))
    app.route<{ Params: Readonly<Record<string, string>> }>({
      method: route.method,
      // A proxy that removes a path prefix may also decode the slashes in the id of a metric.
      url: route === apiRoutes.getMetric ? paths.metric('*') : route.path,
      schema: withTarget(route.query),
      handler: (request, reply) => {
        const { params } = request;
        const path = route.path.replaceAll(/:(\w+)/g, (_, name: string) =>
          encodeURIComponent(params[name] ?? params['*'] ?? ''),
        );
        const timeoutMs = route.method === 'POST' ? gatewayLimits.actionTimeoutMs + (route.maxWaitMs ?? 0) : undefined;
        return forward(request, path, reply, timeoutMs);
      },
    });
}

/** Returns the node that a plug-in asks on behalf of a client. */
export function askedNodeOf(target: Target, request: FastifyRequest): AskedNode {
  return {
    name: target.name,
    read: (path) => target.read(path),
    ask: (path, method) => ask(target, path, method, method === 'POST' ? idempotencyHeaderOf(request) : {}),
  };
}

/** Returns the header with which a node recognizes a repetition of the client's request. @throws ProblemError */
function idempotencyHeaderOf({ headers }: FastifyRequest): Record<string, string> {
  const key = idempotencyKeyOf(headers);
  return key === undefined ? {} : { [idempotencyKeyHeader]: `"${key}"` };
}

/** Sends a request to a node, and passes the node's answer on. Resolves when the client has taken the answer. */
async function send(
  target: Target,
  path: string,
  method: 'GET' | 'POST',
  reply: FastifyReply,
  headers: Readonly<Record<string, string>> = {},
  timeoutMs?: number,
): Promise<FastifyReply> {
  return passOn(await ask(target, path, method, headers, timeoutMs), reply);
}

/** Resolves when the node has begun an answer that concerns the client. @throws ProblemError */
async function ask(
  target: Target,
  path: string,
  method: 'GET' | 'POST',
  headers: Readonly<Record<string, string>> = {},
  timeoutMs?: number,
): Promise<IncomingMessage> {
  const answer: IncomingMessage = await target.request(path, method, timeoutMs, headers).catch((error: Error) => {
    const reason = `${target.name}: ${connectionErrorReason(error)}`;
    if (method === 'GET' || wasNeverSent(error)) throw new ProblemError('node-unreachable', reason);
    throw new ProblemError('outcome-unknown', `${reason} It is unknown whether the change was made.`);
  });
  const status = answer.statusCode ?? 0;
  if (status === 431) {
    answer.destroy();
    throw new ProblemError('too-large', 'The parameters are too long for a node. Shorten them.');
  }
  if (!forwardedStatuses.has(status)) {
    answer.destroy();
    throw new ProblemError(
      'node-unreachable',
      status === 403
        ? `${target.name} rejects the certificate of this gateway. Give the gateway a certificate of this cluster.`
        : `${target.name} answered with status ${status}.`,
    );
  }
  return answer;
}

export function passOn(answer: IncomingMessage, reply: FastifyReply): FastifyReply {
  const { statusCode: status = 0 } = answer;
  // A node can choose between two harmless types, and can never make a browser render its answer.
  const successType =
    answer.headers['content-type'] === csvMediaType ? csvMediaType : 'application/json; charset=utf-8';
  return reply
    .code(status)
    .type(status === 200 ? successType : problemMediaType)
    .send(answer);
}
