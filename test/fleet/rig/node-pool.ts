/** Adds and replaces the machines of a made-up cluster, as a provider does. */
import { withCluster } from './cluster-api.ts';
import type { MadeUpCluster } from './cluster.ts';
import type { Machine } from './machine.ts';
import { gossipPort } from './transport.ts';

type Prepare = (machine: Machine) => void;

export function addMachine(cluster: MadeUpCluster, name: string, prepare?: Prepare): void {
  const { fleet } = cluster;
  const seeds = cluster.machineNames.map((other) => `${fleet.machine(other).address}:${gossipPort}`);
  fleet.add({
    name,
    isSender: true,
    settings: { STARLING_MACHINE: name, STARLING_SEEDS: seeds.join() },
    prepare: (machine) => {
      machine.node.adapt = (base, process) => withCluster(base, cluster, machine, process);
      prepare?.(machine);
    },
  });
}

/** Adds a machine, drains the old machine, and deletes it, as the upgrade of a node pool does. */
export async function replaceMachine(
  cluster: MadeUpCluster,
  old: string,
  name: string,
  { drains = true, prepare }: { readonly drains?: boolean; readonly prepare?: Prepare } = {},
): Promise<void> {
  const { fleet } = cluster;
  addMachine(cluster, name, prepare);
  await fleet.run('40s');
  if (drains) cluster.drain(old);
  await fleet.run('40s');
  fleet.machine(old).cutPower();
  await fleet.run('20s');
  cluster.deleted.add(old);
  // Kubernetes deletes the pods of a deleted machine.
  if (!drains) cluster.drain(old);
}
