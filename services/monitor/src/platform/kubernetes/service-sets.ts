/**
 * A connection to the address of a pod does not show which of the pod's Services the client has named. The target of such
 * an edge lists all Services that fit, as in `db/pg-r or pg-rw`, and leads to the pods that these Services share.
 */
import type { ClusterService, WorkloadWatch } from './cluster.ts';

const separator = ' or ';
/** The limit of a target in the record of pod edges. */
const maxNameBytes = 127;

/** Returns one name for Services of one namespace, each given as `namespace/name`, or null for no Service. */
export function nameOfServices(services: readonly string[]): string | null {
  const [first, ...others] = [...new Set(services)].sort();
  if (first === undefined) return null;
  const prefix = first.slice(0, first.indexOf('/') + 1);
  let name = first;
  for (const other of others) {
    const longer = name + separator + other.slice(prefix.length);
    if (other.startsWith(prefix) && longer.length <= maxNameBytes) name = longer;
  }
  return name;
}

export function servicesIn(target: string): string[] {
  const [first = '', ...others] = target.split(separator);
  const prefix = first.slice(0, first.indexOf('/') + 1);
  return [first, ...others.map((name) => prefix + name)];
}

/** Returns what is behind the target of an edge, which may be one Service or several. */
export function readTarget(watch: Pick<WorkloadWatch, 'service'>, target: string): ClusterService | undefined {
  if (!target.includes(separator)) return watch.service(target);
  const services = servicesIn(target).flatMap((name) => watch.service(name) ?? []);
  const served = services.filter(({ pods }) => pods.length > 0);
  const [first] = [...served, ...services.filter(({ exists }) => exists), ...services];
  if (first === undefined) return undefined;
  const shared = first.pods.filter(({ pod }) => served.every(({ pods }) => pods.some((other) => other.pod === pod)));
  // As with a headless Service, the callers show no socket once the pods are gone.
  return { ...first, pods: shared.length > 0 ? shared : first.pods, ports: [], isHeadless: true };
}
