/** Reads the cordon and the taints of one machine from the Kubernetes API, when somebody opens the page of that machine. */
import type { MonitorRouteHandlers } from '@starling/monitor/api';
import type { FeatureContext } from '../../core/feature/feature.ts';
import { findNode } from '@starling/telemetry/records';
import type { Cluster } from '../../platform/kubernetes/cluster.ts';
import { machinesKind } from '../../records/kubernetes/machines-record.ts';

/** At most this many requests to the API server are under way. */
const maxRequests = 4;

export function schedulingHandler(
  { network, self }: Pick<FeatureContext, 'network' | 'self'>,
  cluster: Cluster | undefined,
): MonitorRouteHandlers['getScheduling'] {
  let requests = 0;
  return async ({ query }) => {
    const { id, labels } = findNode(network.statuses(), query.node ?? self.id);
    const name = labels['machine'];
    const empty = { isCordoned: false, taints: [] };
    if (cluster === undefined || name === undefined || network.record(machinesKind, id)?.scope !== cluster.scope)
      return { ...empty, state: 'elsewhere' };
    if (requests >= maxRequests) return { ...empty, state: 'unknown' };
    requests++;
    const machine = await cluster.readMachine(name).catch(() => undefined);
    requests--;
    if (machine === undefined) return { ...empty, state: 'unknown' };
    if (machine === null) return { ...empty, state: 'elsewhere' };
    return { state: 'read', isCordoned: machine.isCordoned === true, taints: [...(machine.taints ?? [])] };
  };
}
