/**
 * Fleets of several places: public hosts, branches behind routers, and Kubernetes clusters that a host watches from outside.
 *
 *     const west = shopCluster('west');
 *     const fleet = await Fleet.start({ machines: [publicHost('vps'), ...podsOf(west)], warmUp: '3m' });
 *     for (const machine of west.machines) machine.cutPower();
 *     const mend = fleet.network.cutLine('west');
 */
import { MadeUpCluster, podSettings } from './cluster.ts';
import { controller } from './ingress.ts';
import type { Machine, MachineSpec } from './machine.ts';
import type { PublicServer } from './network.ts';

/** Returns a sender with a public address. Every public host is a seed. */
export function publicHost(name: string, changes: Partial<MachineSpec> = {}): MachineSpec {
  return { name, isPublic: true, isSender: true, ...changes };
}

/** Returns the hosts `NAME-1` and so on, or the one host `NAME`. Their router and their zone have the name of the branch. */
export function branch(name: string, count: number, changes: Partial<MachineSpec> = {}): MachineSpec[] {
  return Array.from({ length: count }, (_, i) => ({
    name: count === 1 ? name : `${name}-${i + 1}`,
    router: name,
    zone: name,
    ...changes,
  }));
}

/** Returns a cluster with an ingress controller, which serves the site from the workload `shop/web`. */
export function shopCluster(name: string, site = 'shop.test'): MadeUpCluster {
  const cluster = new MadeUpCluster(name);
  cluster.deploy(controller, 2);
  cluster.deploy('shop/web', 2);
  cluster.ingress.sites.set(site, { service: 'shop/web' });
  return cluster;
}

/**
 * Returns the machines of a named cluster, behind a router with the cluster's name. The fleet calls them `NAME-node-1` and
 * so on, and their nodes are `node-1` and so on, in the zones `zone-a` and so on. The cluster's sites get public names.
 */
export function podsOf(cluster: MadeUpCluster, count = 3, changes: Partial<MachineSpec> = {}): MachineSpec[] {
  const { name = '' } = cluster;
  return Array.from({ length: count }, (_, i) => {
    const spec = cluster.specOf(`${name}-node-${i + 1}`, (machine) => {
      if (i === 0) machine.network.publicServers.push(balancerOf(cluster));
      giveOwnScope(machine, name);
    });
    const own = { STARLING_NAME: `node-${i + 1}`, STARLING_ENTRANCES: 'notify' };
    return {
      ...spec,
      cluster: name,
      router: name,
      zone: `zone-${String.fromCodePoint(97 + i)}`,
      ...changes,
      settings: { ...podSettings, ...spec.settings, ...own, ...changes.settings },
    };
  });
}

/** A public name leads to the ingress controller through the lines of both the client and the cluster. */
function balancerOf(cluster: MadeUpCluster): PublicServer {
  return (client, request) => {
    const { host } = request.target;
    if (!cluster.ingress.sites.has(host)) return undefined;
    const { network } = client;
    const failure = { status: 0, durationMs: request.timeoutMs, certificate: null };
    if (!network.hasLine(client)) return { ...failure, outcome: 'dns-timeout' };
    const isReached = cluster.machines.some((machine) => machine.isOn && network.hasLine(machine));
    if (!isReached) return { ...failure, outcome: 'connect-timeout' };
    const serves = (service: string): boolean =>
      cluster.workloads.get(service)?.pods.some((pod) => pod.isReady && cluster.fleet.machine(pod.machine).isOn) ===
      true;
    return cluster.ingress.answer({ ...request, headers: { host } }, serves);
  };
}

/** Nodes tell two clusters apart by the scope that the API of each cluster has. */
function giveOwnScope({ node }: Machine, scope: string): void {
  const { adapt } = node;
  node.adapt = (original, process) => {
    const base = adapt(original, process);
    const api = base.watchers;
    return { ...base, watchers: api && { ...api, cluster: (options) => ({ ...api.cluster(options), scope }) } };
  };
}
