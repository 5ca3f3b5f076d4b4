/** Asks the targets for their connections, so that the page can draw the mesh. Nodes do not gossip them. */
import { compileValidator, type ConnectionsResponse, paths, type PeersResponse, schemas } from '@starling/contract';
import { gatewayLimits } from './gateway-limits.ts';
import type { Target } from './target.ts';

type AskedTarget = Pick<Target, 'read'>;

const isPeersResponse = compileValidator(schemas.peersResponse);
/** The interval between two rounds grows with the targets, so that a page causes at most five requests a second. */
const intervalMsPerTarget = 200;

/**
 * Returns a function that answers a request. Targets are asked only for a request, and all pages share one answer.
 * @param nowMs a monotonic clock
 */
export function connectionCollector(
  targets: { readonly all: readonly AskedTarget[] },
  nowMs: () => number,
): () => Promise<ConnectionsResponse> {
  let answer: Promise<ConnectionsResponse> | null = null;
  let sharedUntilMs = 0;
  return () => {
    if (answer === null || nowMs() >= sharedUntilMs) {
      const count = Math.min(targets.all.length, gatewayLimits.maxConnectionTargets);
      const intervalMs = Math.max(gatewayLimits.connectionsIntervalMs, intervalMsPerTarget * count);
      answer = collect(targets.all, count, Math.min(intervalMs, gatewayLimits.answerTimeoutMs));
      sharedUntilMs = nowMs() + intervalMs;
    }
    return answer;
  };
}

async function collect(
  targets: readonly AskedTarget[],
  count: number,
  timeoutMs: number,
): Promise<ConnectionsResponse> {
  // Ask the same targets each time, so that lines do not come and go. Pick them from the whole list, which may be
  // sorted by zone.
  const asked = Array.from(
    { length: count },
    (_, i) => targets[Math.floor((i * targets.length) / count)] as AskedTarget,
  );
  const answers = await Promise.all(asked.map((target) => target.read(paths.peers, timeoutMs)));
  const usable = answers.filter((answer): answer is PeersResponse => isPeersResponse(answer));
  return { nodes: usable.map(({ asOf, peers }) => ({ id: asOf.node, name: asOf.name, peers })) };
}
