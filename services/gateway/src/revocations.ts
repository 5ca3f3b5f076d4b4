/** Follows the revocations of the network, so that the gateway does not fail over to a revoked host. */
import { compileValidator, paths, type RevocationsResponse, schemas } from '@starling/contract';
import { gatewayLimits } from './gateway-limits.ts';
import { sampleOf } from './sample-of.ts';
import type { Target } from './target.ts';
import type { Targets } from './targets.ts';

const intervalMs = 30_000;
const isRevocationsResponse = compileValidator(schemas.revocationsResponse);

/**
 * The last list of the designated node stays in force while that node does not answer. If that node is unreachable
 * before its first list, the other targets are asked instead. Returns a function that stops the polling.
 */
export function followRevocations(targets: Targets, random: () => number): () => void {
  let hasDesignatedAnswered = false;
  const askOthers = async (): Promise<void> => {
    const others = targets.all.filter((target) => target !== targets.designated);
    const lists = await Promise.all(sampleOf(others, gatewayLimits.maxAskedTargets, random).map(readRevokedKeys));
    const answers = lists.filter((list) => list !== null);
    if (answers.length > 0 && !hasDesignatedAnswered) targets.setRevokedKeys(keysNamedByHalf(answers));
  };
  const poll = async (): Promise<void> => {
    const keyIds = await readRevokedKeys(targets.designated);
    hasDesignatedAnswered ||= keyIds !== null;
    if (keyIds !== null) targets.setRevokedKeys([...keyIds]);
    else if (!hasDesignatedAnswered && targets.designated.upstream.state !== 'up') await askOthers();
  };
  void poll();
  const timer = setInterval(() => {
    if (targets.all.length > 1) void poll();
  }, intervalMs).unref();
  return () => clearInterval(timer);
}

async function readRevokedKeys(target: Target): Promise<ReadonlySet<string> | null> {
  const answer = await target.read(paths.revocations);
  if (!isRevocationsResponse(answer)) return null;
  return new Set((answer as RevocationsResponse).revocations.flatMap(({ key }) => key ?? []));
}

/** The gateway has no operator key with which to verify a list, and a revoked host may omit itself or name other hosts. */
function keysNamedByHalf(lists: readonly ReadonlySet<string>[]): string[] {
  const named = new Set(lists.flatMap((list) => [...list]));
  return [...named].filter((key) => 2 * lists.filter((list) => list.has(key)).length >= lists.length).sort();
}
