/** Follows the revocations of the designated node, so that the gateway does not fail over to a revoked host. */
import { compileValidator, paths, type RevocationsResponse, schemas } from '@starling/contract';
import type { Targets } from './targets.js';

const intervalMs = 30_000;
const isRevocationsResponse = compileValidator(schemas.revocationsResponse);

/** The last list stays in force while the designated node does not answer. Returns a function that stops the polling. */
export function followRevocations(targets: Targets): () => void {
  const poll = async (): Promise<void> => {
    const answer = await targets.designated.read(paths.revocations);
    if (!isRevocationsResponse(answer)) return;
    const keyIds = (answer as RevocationsResponse).revocations.flatMap(({ key }) => key ?? []);
    targets.setRevokedKeys(keyIds);
  };
  void poll();
  const timer = setInterval(() => {
    if (targets.all.length > 1) void poll();
  }, intervalMs).unref();
  return () => clearInterval(timer);
}
