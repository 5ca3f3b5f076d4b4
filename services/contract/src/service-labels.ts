/**
 * Names the service and the replica to which series belong. A program on the library and an annotated pod get the same
 * labels, so a chart, a rule or a query stays right when a service changes the way in which its numbers come.
 */
import { replicaLabel } from './metric-combination.ts';
import { workloadOfPod } from './pod-names.ts';
import { isProgram, type Labelled } from './replicas.ts';

type Labels = Readonly<Record<string, string>>;

export interface Replica {
  /** The lasting name that all replicas share, such as `shop/orders`. */
  readonly service: string;
  /** The name of the program, container or pod. The name of a pod is `namespace/name`. */
  readonly name: string;
  readonly isPod: boolean;
}

export interface ServiceMember extends Labelled {
  readonly name: string;
  readonly pod?: string | undefined;
}

/** Returns a program as a replica of its service. The member's label `service` replaces the derived name. */
export function replicaOfProgram({ name, pod, labels = {} }: ServiceMember): Replica {
  const service = labels['service'] || (pod === undefined ? name : workloadOfPod(pod));
  return { service, name: pod ?? name, isPod: pod !== undefined };
}

/** Returns the labels `service` and `starling.replica`, and for a pod also `namespace` and `pod`. */
export function labelsOfReplica({ service, name, isPod }: Replica): Labels {
  const [namespace = '', pod = ''] = name.split('/');
  return { service, [replicaLabel]: name, ...(isPod && { namespace, pod }) };
}

/** Returns the labels that Prometheus gets with each series of a member's users. A node belongs to no service. */
export function serviceLabelsOf(member: ServiceMember): Labels {
  return isProgram(member) ? labelsOfReplica(replicaOfProgram(member)) : {};
}

/** Returns the labels of a series in the charts. As in Prometheus, the series' own label `service` gets a prefix. */
export function labelsInService({ service: own, ...others }: Labels, service: string): Labels {
  return { ...others, ...(own !== undefined && { exported_service: own }), service };
}

/**
 * Returns the pod of a program as `namespace/name`, or undefined for any other member. The chart admits only the certificate
 * `program/NAMESPACE.POD` of a pod's own namespace, so a program cannot claim another namespace.
 */
export function podOfCertificate(uri: string, memberName: string): string | undefined {
  const [, namespace, pod] = /^spiffe:\/\/[^/]+\/program\/([^./]+)\.([^/]+)$/.exec(uri) ?? [];
  return pod === memberName ? `${namespace}/${pod}` : undefined;
}
