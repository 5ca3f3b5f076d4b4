/** Decides whether a path between services is known to work again. */
import type { NodeStatus } from '@starling/contract';
import { factsOf, type Finding } from '@starling/monitor/api';
import { isPresent } from '@starling/telemetry/records';
import type { FinderView } from '../../records/finder-view.ts';
import { tagOf } from '../../records/served-ports.ts';
import { dependenciesKind, isFailing, type Use } from '../../records/used-ports.ts';
import type { KindEnds } from '../../core/incidents/problem.ts';

export const dependencyEnds: KindEnds = {
  'dependency-unreachable': { awaitedNodesOf: unprovenEndsOf },
};

/**
 * The finding about a path leaves out absent machines, and the clients that may not yet have noticed the return of a port.
 * Returns the machines that prevent a good observation of such a path: its absent server, or the clients that still fail.
 */
function unprovenEndsOf(path: Finding, { nodes, record }: FinderView): NodeStatus[] {
  const { port, failingClients = 1, workingClients = 0 } = factsOf(path);
  const tag = path.id.split(':')[1];
  const server = nodes.find(({ id }) => tagOf(id) === tag);
  if (server !== undefined && !isPresent(server)) return [server];
  const clientsWith = (matches: (use: Use) => boolean): NodeStatus[] =>
    nodes.filter(({ id }) =>
      record(dependenciesKind, id)?.uses.some(
        (use) => (use.server ?? 'outside') === tag && use.port === port && matches(use),
      ),
    );
  const failing = clientsWith(isFailing);
  if (failing.some(isPresent)) return failing.filter(isPresent);
  // The last record of an absent client may be old, so that record does not count if another client has recovered.
  const working = clientsWith(({ state }) => state === 'working').filter(
    (client) => client !== server && isPresent(client),
  );
  return failing.length >= failingClients && working.length <= workingClients ? failing : [];
}
