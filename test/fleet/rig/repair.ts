/** Undoes any named fault, so that a story can plant the same fault again. */
import type { MadeUpCluster } from './cluster.ts';
import type { Fleet } from './fleet.ts';
import type { Machine } from './machine.ts';

/** Call this function while all is well. Returns the function that repairs whatever has been broken since. */
export function prepareRepair(fleet: Fleet, cluster?: MadeUpCluster): () => void {
  const resolver = { ...fleet.network.resolver };
  const repairs = [...fleet.machines.map(prepareMachineRepair), ...(cluster ? [prepareClusterRepair(cluster)] : [])];
  return () => {
    Object.assign(fleet.network.resolver, resolver);
    fleet.network.repairAll();
    for (const repair of repairs) repair();
  };
}

function prepareMachineRepair(machine: Machine): () => void {
  const mounts = [...machine.mounts.values()].map((mount) => ({ ...mount }));
  const running = [...machine.services.values()].filter(({ process }) => process !== null);
  return () => {
    for (const mount of mounts) Object.assign(machine.mount(mount.mountpoint), mount);
    for (const service of running) Object.assign(service, { failureShare: 0, isHung: false, isBlocked: false }).start();
    machine.boot();
  };
}

function prepareClusterRepair(cluster: MadeUpCluster): () => void {
  const { upstreamDns, dnsLoss, dnsDelayMs, apiDelayMs, isEtcdFull, isSchedulerDead, isEgressDenied } = cluster;
  const replicasByName = new Map([...cluster.workloads].map(([name, { replicas }]) => [name, replicas]));
  return () => {
    Object.assign(cluster, {
      upstreamDns,
      dnsLoss,
      dnsDelayMs,
      apiDelayMs,
      isEtcdFull,
      isSchedulerDead,
      isEgressDenied,
    });
    const { withoutApiServer, withoutServices, hungKubeProxies, machineFaults, network } = cluster;
    for (const faults of [withoutApiServer, withoutServices, hungKubeProxies, machineFaults, network.faults])
      faults.clear();
    for (const [name, replicas] of replicasByName) {
      const workload = Object.assign(cluster.workload(name), { replicas });
      if (workload.fault !== undefined) cluster.replacePods(name);
    }
  };
}
