/** Follows the revocations of the designated node, so that the gateway never fails over to a revoked host. */
import { compileValidator, paths, type RevocationsResponse, schemas } from '@starling/contract';
import type { Targets } from './targets.js';

const intervalMs = 30_000;
const isRevocationsResponse = compileValidator(schemas.revocationsResponse);

/** The last list stays in force while the designated node does not answer. Returns a function that stops the polling. */
export function followRevocations(targets: Targets): () => void {
  const poll = async (): Promise<void> => {
    if (targets.all.length === 1) return;
    const answer = await targets.designated.read(paths.revocations);
    if (!isRevocationsResponse(answer)) return;
    const keyIds = (answer as RevocationsResponse).revocations.flatMap(({ key }) => key ?? []);
    targets.setRevokedKeys(keyIds);
  };
  void poll();
  const timer = setInterval(() => void poll(), intervalMs).unref();
  return () => clearInterval(timer);
}
