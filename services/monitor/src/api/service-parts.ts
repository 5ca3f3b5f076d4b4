/**
 * Says which subjects of the graph form one service: a check, the port that the check probes, and the unit behind that
 * port. In Kubernetes, the parts are a check, a Service, and the workloads of the Service.
 */
import type { ServiceStatus } from './routes/services.ts';

/** An edge of the graph between two subjects, whose ids have the form `TYPE/NODE/NAME`. */
export interface ServiceEdge {
  readonly from: string;
  readonly to: string;
  readonly origin?: string | undefined;
}

/** Returns true if both ends of an edge are parts of one service. A learned or declared edge leads to another service. */
export function joinsOneService({ from, to, origin = 'built-in' }: ServiceEdge): boolean {
  if (origin !== 'built-in') return false;
  const isFromPort = from.startsWith('port/');
  if (!isFromPort && !from.startsWith('check/') && !from.startsWith('service/')) return false;
  const [type, node, name] = to.split('/', 3);
  // The unit without a name stands for all unknown programs of its machine.
  if (isFromPort) return type === 'unit' && name !== '';
  // A port without a node stands for the ports with that number on all machines.
  return type === 'port' ? node !== '' : type === 'check' || type === 'service' || type === 'workload';
}

/** Returns the given subjects, followed by the other parts of their services. */
export function partsOfServices(subjects: Iterable<string>, edges: readonly ServiceEdge[]): Set<string> {
  const joins = edges.filter(joinsOneService);
  const parts = new Set(subjects);
  // A Set's iterator also visits the entries that are added during the iteration.
  for (const part of parts) for (const { from, to } of joins) if (from === part || to === part) parts.add(from).add(to);
  return parts;
}

const hostTones: ReadonlyMap<string, ServiceStatus['tone']> = new Map([
  ['failed', 'critical'],
  ['restarting', 'warning'],
  ['unhealthy', 'warning'],
  ['paused', 'warning'],
  ['running', 'good'],
]);

/** Returns the tone for the state of a container or a systemd service. */
export function toneOfHostService(state: string): ServiceStatus['tone'] {
  return hostTones.get(state) ?? 'info';
}
