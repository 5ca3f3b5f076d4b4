/**
 * A place is a named group of nodes that can be lost at once: a Kubernetes cluster, a zone, or the machine of several
 * replicas. A node names its places by its labels.
 */
import { isReplica } from './replicas.ts';
import { describeZone, zoneOf } from './zones.ts';

type Labels = Readonly<Record<string, string>>;

/** The label that the chart's value `clusterName` sets. Fields named `cluster` mean the Starling network. */
export const kubernetesClusterLabel = 'k8s.cluster.name';

export interface Place {
  readonly type: 'cluster' | 'zone' | 'machine';
  readonly name: string;
}

/** The pattern of the chart's value. People paste the name into a shell as a part of a command. */
const clusterName = /^[A-Za-z0-9][\w.-]{0,39}$/;

/** Returns the name of the Kubernetes cluster of a node with these labels, or null if the node names no valid cluster. */
export function kubernetesClusterOf(labels: Labels): string | null {
  const name = labels[kubernetesClusterLabel] ?? '';
  return clusterName.test(name) ? name : null;
}

/** Returns a name such as `west/node-1`, which tells a machine from the machines of the same name in other clusters. */
export function qualifiedNameOf({ name, labels = {} }: { readonly name: string; readonly labels?: Labels }): string {
  const cluster = kubernetesClusterOf(labels);
  return cluster === null ? name : `${cluster}/${name}`;
}

/** Returns the Kubernetes machine on which a node with these labels runs, such as `west/node-1`, or null if it is unknown. */
export function machineOf(labels: Labels): string | null {
  const name = labels['machine'];
  return name === undefined ? null : qualifiedNameOf({ name, labels });
}

/** Directs a command of kubectl or Helm at the context with the name of the cluster. Any other command stays as it is. */
export function inKubernetesCluster(command: string, cluster: string | undefined): string {
  if (cluster === undefined || !clusterName.test(cluster)) return command;
  return command.replace(/^kubectl /, `$&--context ${cluster} `).replace(/^helm /, `$&--kube-context ${cluster} `);
}

/** Returns the places of a node with these labels. A larger place comes first. */
export function placesOf(labels: Labels): Place[] {
  const cluster = kubernetesClusterOf(labels);
  const zone = zoneOf(labels);
  const machine = isReplica({ labels }) ? machineOf(labels) : null;
  const places: Place[] = [];
  if (cluster !== null) places.push({ type: 'cluster', name: cluster });
  if (zone !== null) places.push({ type: 'zone', name: zone });
  if (machine !== null) places.push({ type: 'machine', name: machine });
  return places;
}

/** Returns `cluster west`, `zone b` or `machine db-1`. A name that begins with its type, such as `cluster-1`, stays. */
export function describePlace({ type, name }: Place): string {
  if (type === 'zone') return describeZone(name);
  return new RegExp(`^${type}\\b`, 'i').test(name) ? name : `${type} ${name}`;
}

/**
 * Returns the name of each member's place, by node id. A place is a Kubernetes cluster, or else a zone. If all members
 * are in one cluster, their zones are the places. The name is empty for a member without a cluster and a zone.
 */
export function placeNamesOf(
  members: readonly { readonly id: string; readonly labels: Labels }[],
): Map<string, string> {
  const isOneCluster = new Set(members.map(({ labels }) => kubernetesClusterOf(labels))).size === 1;
  return new Map(
    members.map(({ id, labels }) => {
      const cluster = kubernetesClusterOf(labels);
      return [id, (isOneCluster ? (zoneOf(labels) ?? cluster) : (cluster ?? zoneOf(labels))) ?? ''];
    }),
  );
}
