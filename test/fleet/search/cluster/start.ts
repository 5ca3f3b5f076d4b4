/** Starts the fleet of a cluster of the search. */
import { MadeUpCluster } from '../../rig/cluster.ts';
import type { Fleet, FleetSpec } from '../../rig/fleet.ts';
import { writePodLogs } from '../logs.ts';
import type { System } from '../system.ts';
import { cronJob, dnsWorkload, workloadsOf } from './system.ts';

/** Starts the cluster without a warm-up. The seed also decides on which machines the pods run. */
export async function startCluster({ parts, hosts }: System, seed: number, adapt?: FleetSpec['adapt']): Promise<Fleet> {
  const hasEntrances = parts.includes('entrances');
  const checks = {
    ...(parts.includes('check') && !hasEntrances && { shop: 'http://front.shop.svc.cluster.local/' }),
    ...(parts.includes('blog') && { blog: 'http://ghost.news.svc.cluster.local/' }),
  };
  const settings = {
    STARLING_LOGS: String(parts.includes('logs')),
    ...(hasEntrances && { STARLING_ENTRANCES: 'notify' }),
  };
  const spec = { seed, machineCount: hosts.length, policy: { checks }, settings, adapt, warmUp: 0 } as const;
  const deploy = (cluster: MadeUpCluster): void => {
    cluster.evictsPods = true;
    cluster.deploy(dnsWorkload, 2);
    for (const [index, { name, replicas, ...options }] of workloadsOf(parts).entries())
      cluster.deploy(name, replicas, { ...options, firstMachine: Math.floor((seed * 7_919) / 3 ** index) });
    if (hasEntrances)
      cluster.ingress.sites.set('shop.example', { service: 'shop/front' }).set('wiki.example', { service: 'wiki/app' });
    if (parts.includes('service-alias')) cluster.network.aliases.set('shop/redis', 'shop/db');
    if (parts.includes('cron-job')) cluster.addCronJob(cronJob, '1m', '70s');
  };
  // The logs begin with the machines, so that the usual errors are not new for a fault in the first minute.
  const started = await MadeUpCluster.start(spec, deploy, ({ name, fleet }) => {
    if (name === hosts[0] && parts.includes('logs')) writePodLogs(MadeUpCluster.under(fleet), parts);
  });
  return started.fleet;
}
