/** The workloads of many teams, which fill a made-up cluster. Each team has a namespace with one application. */
import type { GraphResponse, WorkloadsResponse } from '@starling/monitor/api';

const parts = ['front', 'api', 'worker', 'cache', 'database', 'search', 'mailer', 'exporter', 'reports', 'admin'];
const calls = ['front api', 'api cache', 'api database', 'api search', 'worker database', 'admin api'];

export function teamWorkloads(count: number): WorkloadsResponse['workloads'] {
  return Array.from({ length: count }, (_, index) => ({
    namespace: `team-${1 + Math.floor(index / parts.length)}`,
    name: parts[index % parts.length] ?? '',
    kind: 'Deployment',
    desired: 1 + (index % 3),
    ready: 1 + (index % 3),
    isRollingOut: false,
    restarts: 0,
    cpuCores: ((7 * index) % 53) / 100,
    memoryBytes: (20 + ((37 * index) % 900)) * 1e6,
  }));
}

/** Returns the calls within each namespace that has all parts, and the calls of the shop. */
export function callsOf(workloads: WorkloadsResponse['workloads']): GraphResponse['edges'] {
  const complete = workloads.filter(({ name }) => name === parts.at(-1));
  return [
    ...complete.flatMap(({ namespace }) => calls.map((call) => [namespace, ...call.split(' ')])),
    ['shop', 'catalog', 'pay'],
    ['shop', 'pay', 'queue'],
  ].map(([namespace, client, server]) => ({
    from: `workload//${namespace}/${client}`,
    to: `workload//${namespace}/${server}`,
    origin: 'learned',
    state: 'working',
  }));
}
