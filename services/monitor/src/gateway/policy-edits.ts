/**
 * Passes an edit of the web UI to the policy editor, a separate process behind a Unix socket. The gateway holds no operator
 * key, so it can get only the few kinds of edits that the editor signs.
 */
import { ProblemError } from '@starling/contract';
import { type AskedNode, type HttpApp, identityOf, type PlugInGateway, RememberedResults } from '@starling/http';
import { monitorPaths, monitorProblem, type PolicyResponse } from '@starling/monitor/api';
import { askEditor, hasEditor } from './editor-client.ts';

const maxWaitingEdits = 16;

export function addPolicyEdits(app: HttpApp['app'], gateway: PlugInGateway): void {
  const { editorPath: socketPath, actionTimeoutMs } = gateway;
  const schema = gateway.schemaWithTarget({ edit: { type: 'string' } });
  // A repeated edit sends the policy that was signed first, so that the edit is not made on top of its own result.
  const signedEdits = new RememberedResults<URLSearchParams | null>();
  // An edit reads the policy only after the node has taken the edit before it. Otherwise the node would refuse one of the two.
  let previous: Promise<unknown> = Promise.resolve();
  let waiting = 0;
  const inTurn = async <Result>(work: () => Promise<Result>): Promise<Result> => {
    if (waiting >= maxWaitingEdits)
      throw monitorProblem('policy-rejected', 'Too many edits are waiting. Nothing was changed, so try again.');
    waiting += 1;
    const done = previous.then(work).finally(() => (waiting -= 1));
    previous = done.catch(() => undefined);
    return done;
  };
  app.post<{ Querystring: { readonly edit?: string } }>(
    monitorPaths.policyEdits,
    { schema },
    async (request, reply) => {
      if (!hasEditor(socketPath))
        throw monitorProblem(
          'policy-rejected',
          'This gateway has no policy editor. Use "starling mute", "starling check" or "starling rules set".',
        );
      const target = gateway.nodeOf(request);
      const { edit = '{}' } = request.query;
      const identity = identityOf(request.headers, monitorPaths.policyEdits, { edit });
      // The turn ends with the node's answer, so a client that reads slowly delays no other edit.
      const answer = await inTurn(async () => {
        const query = await signedEdits.once(identity, () => signEdit(socketPath, target, edit, actionTimeoutMs));
        if (query === null) return target.ask(monitorPaths.policy, 'GET');
        return target.ask(`${monitorPaths.policy}?${query.toString()}`, 'POST');
      });
      return gateway.passOn(answer, reply);
    },
  );
}

/** Returns the query that applies the edited policy, or null if the edit changes nothing. @throws ProblemError */
async function signEdit(
  socketPath: string,
  target: AskedNode,
  edit: string,
  timeoutMs: number,
): Promise<URLSearchParams | null> {
  const policy = (await target.read(monitorPaths.policy)) as Partial<PolicyResponse> | null;
  if (policy?.source === undefined)
    throw new ProblemError('node-unreachable', `${target.name} did not return its policy. Nothing was changed.`);
  const { source, entry = null, received = null } = policy;
  const answer = await askEditor(socketPath, { edit, source, entry, received }, AbortSignal.timeout(timeoutMs));
  if (!answer.ok) throw monitorProblem(answer.isConflict === true ? 'edit-conflict' : 'policy-rejected', answer.reason);
  return answer.entry === null ? null : new URLSearchParams({ entry: answer.entry, replaces: received ?? '' });
}
