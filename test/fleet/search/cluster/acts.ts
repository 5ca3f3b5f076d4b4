/** The faults and the ordinary work of a cluster. A target is a workload, unless the act says otherwise. */
import { MadeUpCluster, type PodFault } from '../../rig/cluster.ts';
import type { ServiceFault } from '../../rig/pod-network.ts';
import type { Act } from '../acts.ts';
import type { System } from '../system.ts';

type Begin = (cluster: MadeUpCluster, target: string, system: System) => (() => unknown) | undefined;

function clusterAct(role: Act['role'], begin: Begin): Act {
  return { role, begin: (fleet, target, system) => begin(MadeUpCluster.under(fleet), target, system) };
}

function rollOut(cluster: MadeUpCluster, name: string, strategy: 'recreate' | 'rolling', fault?: PodFault): undefined {
  cluster.workload(name).recreates = strategy === 'recreate';
  cluster.rollOut(name, fault);
}

/** Returns an act that rolls out a faulty template. The end of the act rolls out a good template. */
function badRollout(fault: PodFault, strategy: 'recreate' | 'rolling' = 'recreate'): Act {
  return clusterAct(strategy === 'recreate' ? 'fault' : 'ordinary', (cluster, name) => {
    rollOut(cluster, name, strategy, fault);
    return () => rollOut(cluster, name, strategy);
  });
}

/** Returns an act that replaces the pods without a rollout, as after a change of a ConfigMap. */
function badPods(fault: PodFault): Act {
  return clusterAct('fault', (cluster, name) => {
    cluster.replacePods(name, fault);
    return () => cluster.replacePods(name);
  });
}

function breakService(fault: ServiceFault): Begin {
  return ({ network }, id, { services }) => {
    const service = services.find((candidate) => candidate.id === id)?.name ?? id;
    network.faults.set(service, fault);
    return () => network.faults.delete(service);
  };
}

function scale(cluster: MadeUpCluster, name: string, replicas: number): () => unknown {
  const workload = cluster.workload(name);
  const before = workload.replicas;
  workload.replicas = replicas;
  return () => (workload.replicas = before);
}

function workloadsIn(namespace: string, { services }: System): string[] {
  return services.map(({ id }) => id).filter((id) => id.startsWith(`${namespace}/`));
}

/** Returns an act that runs a Job, whose pod calls the target. */
function job(fault?: PodFault): Act {
  const act = clusterAct('ordinary', (cluster, id, { services }) => {
    const calls = services.flatMap((service) => (service.id === id ? service.name : []));
    const { name } = cluster.deploy(fault === undefined ? 'shop/migrate' : 'shop/import', 1, {
      isJob: true,
      calls,
      fault,
    });
    return () => scale(cluster, name, 0);
  });
  return { ...act, touches: () => [] };
}

export const clusterActs = {
  'wrong-image': badRollout('wrong image'),
  'wrong-arguments': badRollout('crash'),
  'wrong-probe': badRollout('failing probe'),
  'no-machine-fits': badRollout('no room'),
  'leak-memory': badRollout('leak'),
  'wrong-config-map': badPods('crash'),
  'delete-secret': badPods('missing Secret'),
  'use-up-quota': badPods('quota'),
  'wrong-target-port': clusterAct('fault', breakService('wrong port')),
  'wrong-selector': clusterAct('fault', breakService('wrong selector')),
  'deny-ingress': clusterAct('fault', breakService('blocked')),
  'reject-requests': clusterAct('fault', breakService('errors')),
  'roll-out-errors': clusterAct('fault', (cluster, name, system) => {
    rollOut(cluster, name, 'rolling');
    return breakService('errors')(cluster, name, system);
  }),
  'scale-to-zero': clusterAct('fault', (cluster, name) => scale(cluster, name, 0)),
  /** The target is a CronJob. */
  'fail-runs': clusterAct('fault', ({ cronJobs }, name) => {
    Object.assign(cronJobs.get(name) ?? {}, { isFailing: true });
    return undefined;
  }),

  'roll-out': clusterAct('ordinary', (cluster, name) => rollOut(cluster, name, 'rolling')),
  recreate: clusterAct('ordinary', (cluster, name) => rollOut(cluster, name, 'recreate')),
  'roll-out-slowly': clusterAct('ordinary', (cluster, name) => {
    const workload = Object.assign(cluster.workload(name), { startTime: '100s', startupMs: 300_000 });
    rollOut(cluster, name, 'rolling');
    return () => Object.assign(workload, { startTime: '6s' });
  }),
  /** The old pods keep serving. */
  'stall-rollout': badRollout('wrong image', 'rolling'),
  'scale-up': clusterAct('ordinary', (cluster, name) => scale(cluster, name, 4)),
  'pause-site': clusterAct('ordinary', (cluster, name) => scale(cluster, name, 0)),
  /** The target is a new workload, whose Ingress exists long before its first pod is ready. */
  'open-preview': clusterAct('ordinary', (cluster, name) => {
    cluster.deploy(name, 1, { calls: [], startTime: '90s', startupMs: 300_000 });
    cluster.ingress.sites.set('preview.example', { service: name });
    return () => cluster.ingress.sites.delete('preview.example') && cluster.workloads.delete(name);
  }),
  'run-job': job(),
  'run-failing-job': job('crash'),
  /** The target is a namespace, whose workloads are all scaled to zero. */
  'pause-namespace': {
    ...clusterAct('ordinary', (cluster, namespace, system) => {
      const names = workloadsIn(namespace, system).filter((name) => cluster.workloads.has(name));
      const undos = names.map((name) => scale(cluster, name, 0));
      return () => undos.forEach((undo) => undo());
    }),
    touches: workloadsIn,
  },
  /** The target is a machine, which reboots after the drain. */
  drain: clusterAct('ordinary', (cluster, machine) => {
    cluster.drain(machine);
    cluster.fleet.after('30s', () => cluster.fleet.machine(machine).reboot('40s'));
    return () => cluster.cordoned.delete(machine);
  }),
} as const satisfies Record<string, Act>;
