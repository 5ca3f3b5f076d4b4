/**
 * Passes an edit of the web UI to the policy editor, a separate process behind a Unix socket. The gateway holds no operator
 * key, so it can get only the few kinds of edits that the editor signs.
 */
import { paths, type PolicyResponse, ProblemError } from '@starling/contract';
import type { FastifyInstance, FastifyRequest } from 'fastify';
import { askEditor, hasEditor } from './editor-client.js';
import { querystring, send } from './proxy.js';
import type { Target } from './target.js';

const schema = {
  querystring: {
    type: 'object',
    properties: { ...querystring.properties, edit: { type: 'string' } },
  },
} as const;

export function addPolicyEdits(
  app: FastifyInstance,
  socketPath: string | null | undefined,
  targetOf: (request: FastifyRequest) => Target,
): void {
  app.post<{ Querystring: { readonly edit?: string } }>(paths.policyEdits, { schema }, async (request, reply) => {
    if (!hasEditor(socketPath))
      throw new ProblemError(
        'policy-rejected',
        'This gateway has no policy editor. Use "starling mute", "starling check" or "starling rules set".',
      );
    const target = targetOf(request);
    const policy = (await target.read(paths.policy)) as Partial<PolicyResponse> | null;
    if (policy?.source === undefined)
      throw new ProblemError('node-unreachable', `${target.name} did not return its policy. Nothing was changed.`);
    const { source, entry = null, received = null } = policy;
    const answer = await askEditor(socketPath, { edit: request.query.edit ?? '{}', source, entry, received });
    if (!answer.ok) throw new ProblemError('policy-rejected', answer.reason);
    if (answer.entry === null) return send(target, paths.policy, 'GET', reply);
    const query = new URLSearchParams({ entry: answer.entry, replaces: received ?? '' });
    return send(target, `${paths.policy}?${query.toString()}`, 'POST', reply);
  });
}
