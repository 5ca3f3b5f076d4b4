/** Asks the targets for their connections, so that the page can draw the mesh. Nodes do not gossip them. */
import { compileValidator, type ConnectionsResponse, paths, type PeersResponse, schemas } from '@starling/contract';
import { gatewayLimits } from './gateway-limits.js';
import type { Target } from './target.js';

type AskedTarget = Pick<Target, 'read'>;

const isPeersResponse = compileValidator(schemas.peersResponse);

/**
 * Returns a function that answers a request. Targets are asked only for a request, and all pages share one answer.
 * @param nowMs a monotonic clock
 */
export function connectionCollector(
  targets: { readonly all: readonly AskedTarget[] },
  nowMs: () => number,
): () => Promise<ConnectionsResponse> {
  let last: { readonly answer: Promise<ConnectionsResponse>; readonly atMs: number } | null = null;
  return () => {
    if (last === null || nowMs() - last.atMs >= gatewayLimits.connectionsIntervalMs)
      last = { answer: collect(targets.all), atMs: nowMs() };
    return last.answer;
  };
}

async function collect(targets: readonly AskedTarget[]): Promise<ConnectionsResponse> {
  // Ask the same targets each time, so that lines do not come and go. Pick them from the whole list, which may be
  // sorted by zone.
  const count = Math.min(targets.length, gatewayLimits.maxConnectionTargets);
  const asked = Array.from(
    { length: count },
    (_, i) => targets[Math.floor((i * targets.length) / count)] as AskedTarget,
  );
  const answers = await Promise.all(
    asked.map((target) => target.read(paths.peers, gatewayLimits.connectionsIntervalMs)),
  );
  const usable = answers.filter((answer): answer is PeersResponse => isPeersResponse(answer));
  return { nodes: usable.map(({ asOf, peers }) => ({ id: asOf.node, name: asOf.name, peers })) };
}
