/** Ordinary work on a Kubernetes cluster, on the public host that watches it, and in a branch. None of these acts may cause a message. */
import { MadeUpCluster } from '../rig/cluster.ts';
import { Fleet } from '../rig/fleet.ts';
import { controller } from '../rig/ingress.ts';
import { branch, podsOf, publicHost } from '../rig/places.ts';
import { consent } from '../rig/splits.ts';
import { toMs } from '../rig/time.ts';
import type { Act } from './acts.ts';

const slowStart = { startTime: '130s', startupMs: 300_000 } as const;

export async function startCluster(seed: number): Promise<Fleet> {
  const cluster = new MadeUpCluster('west');
  cluster.deploy(controller, 1, { calls: [] });
  for (const name of ['blog', 'wiki', 'shop', 'old']) {
    cluster.deploy(`${name}/app`, 1, { calls: [] });
    cluster.ingress.sites.set(`${name}.example`, { service: `${name}/app`, hasTls: name === 'shop' });
  }
  const machines = [publicHost('vps', consent), ...podsOf(cluster, 3, { isSender: true }), ...branch('office', 1)];
  return Fleet.start({ seed, machines, warmUp: '3m' });
}

/** An act runs on no machine in particular. Its machine only keeps more than three acts from running at once. */
function clusterAct(run: (cluster: MadeUpCluster, fleet: Fleet) => Promise<void>): Act {
  const on = ['west-node-1', 'west-node-2', 'west-node-3'];
  return { on, perWeek: 1, run: (_, fleet) => run(MadeUpCluster.under(fleet), fleet) };
}

export const clusterActs: Readonly<Record<string, Act>> = {
  'a preview gets its Ingress long before its first pod is ready, and is deleted later': clusterAct(
    async (cluster, fleet) => {
      cluster.deploy('preview/app', 1, { calls: [], ...slowStart });
      cluster.ingress.sites.set('preview.example', { service: 'preview/app' });
      await fleet.sleep('5m');
      cluster.workloads.delete('preview/app');
      await fleet.sleep('20s');
      cluster.ingress.sites.delete('preview.example');
    },
  ),
  'an upgrade replaces the pods of Starling': clusterAct(async ({ machines }, fleet) => {
    for (const { node } of machines) {
      node.stop();
      await fleet.sleep('5s');
      node.wipe();
      node.start();
      await fleet.sleep('5s');
    }
  }),
  'the only public host reboots': {
    on: ['vps'],
    perWeek: 1,
    run: async (machine, fleet) => {
      machine.reboot('1m');
      await fleet.sleep('3m');
    },
  },
  'an Ingress is removed': clusterAct(async ({ ingress }, fleet) => {
    ingress.sites.delete('old.example');
    await fleet.sleep('10s');
  }),
  'the controller is rolled out': clusterAct(async (cluster, fleet) => {
    cluster.rollOut(controller);
    await fleet.sleep('30s');
  }),
  'a certificate is renewed': clusterAct(async ({ ingress }, fleet) => {
    ingress.certificateEndMs += toMs('60d');
    await fleet.sleep('10s');
  }),
  'a maintenance page is shown during a silence': clusterAct(async ({ network }, fleet) => {
    await fleet.request('addSilence', { query: { rule: 'check:blog.example', for: '6m' } });
    network.faults.set('blog/app', 'errors');
    await fleet.sleep('3m');
    network.faults.delete('blog/app');
  }),
  'a service scales to zero, and starts slowly afterwards': clusterAct(async (cluster, fleet) => {
    cluster.workload('wiki/app').replicas = 0;
    await fleet.sleep('150s');
    Object.assign(cluster.workload('wiki/app'), { replicas: 1, ...slowStart });
    await fleet.sleep('150s');
  }),
};
