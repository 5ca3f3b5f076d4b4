/** The clusters that the search tries: a shop of six workloads on three or four machines, with any choice of optional parts. */
import type { Workload } from '../../rig/cluster.ts';
import { controller } from '../../rig/ingress.ts';
import type { Part, System } from '../system.ts';

/** Each optional part, with the share of clusters that have the part. */
export const clusterPartShares = {
  /** A check probes the front end. */
  check: 0.65,
  'fourth-machine': 0.25,
  /** Each workload between the front end and the database has two pods. */
  'two-pods': 0.35,
  /** The clients of the database are ready only while the database answers. */
  'deep-probes': 0.5,
  /** The Service of the database is called redis. */
  'service-alias': 0.5,
  /** The front end calls ads, but works without ads. */
  ads: 0.4,
  /** A second application in another namespace, with a check of its own. */
  blog: 0.3,
  /** A worker needs a queue, and no check covers either. */
  worker: 0.3,
  /** A CronJob runs each minute, and its runs overlap. */
  'cron-job': 0.4,
  /** A workload has never been available. */
  experiment: 0.3,
} as const;

export const dnsWorkload = 'kube-system/coredns';
export const cronJob = 'shop/report';

type WorkloadSpec = Pick<Workload, 'name' | 'replicas'> & Partial<Workload>;

export function workloadsOf(parts: readonly Part[]): WorkloadSpec[] {
  const has = (part: Part): boolean => parts.includes(part);
  const replicas = has('two-pods') ? 2 : 1;
  const ofDatabase = { calls: [has('service-alias') ? 'shop/redis' : 'shop/db'], probesServers: has('deep-probes') };
  const workloads: WorkloadSpec[] = [
    {
      name: 'shop/front',
      replicas: 2,
      calls: ['shop/catalog', 'shop/checkout'],
      polls: has('ads') ? ['shop/ads'] : [],
    },
    { name: 'shop/checkout', replicas, calls: ['shop/cart', 'shop/pay'] },
    { name: 'shop/catalog', replicas, ...ofDatabase },
    { name: 'shop/cart', replicas, ...ofDatabase },
    { name: 'shop/pay', replicas, calls: [] },
    { name: 'shop/db', replicas: 1, calls: [] },
  ];
  if (has('ads')) workloads.push({ name: 'shop/ads', replicas: 1, calls: [] });
  if (has('blog'))
    workloads.push(
      { name: 'news/ghost', replicas: 1, calls: ['news/mysql'] },
      { name: 'news/mysql', replicas: 1, calls: [] },
    );
  if (has('worker'))
    workloads.push(
      { name: 'mail/worker', replicas: 1, calls: ['mail/queue'] },
      { name: 'mail/queue', replicas: 1, calls: [] },
    );
  if (has('experiment')) workloads.push({ name: 'lab/test', replicas: 1, fault: 'wrong image' });
  if (has('entrances'))
    workloads.push(
      { name: controller, replicas: 2, calls: [], polls: ['shop/front'] },
      { name: 'wiki/app', replicas: 1, calls: [] },
    );
  return workloads;
}

/** Returns the id of the people who depend on a workload. A workload can have a failing call that its users never notice. */
export function usersOf(workload: string): string {
  return `users of ${workload}`;
}

export function clusterSystemOf(parts: readonly Part[]): System {
  const has = (part: Part): boolean => parts.includes(part);
  const names = [...workloadsOf(parts).map(({ name }) => name), dnsWorkload, ...(has('cron-job') ? [cronJob] : [])];
  const entrances = ['shop/front', ...(has('blog') ? ['news/ghost'] : []), ...(has('worker') ? ['mail/worker'] : [])];
  return {
    parts,
    hosts: ['node-1', 'node-2', 'node-3', ...(has('fourth-machine') ? ['node-4'] : [])],
    services: names.map((id) => ({ id, host: '', name: id === 'shop/db' && has('service-alias') ? 'shop/redis' : id })),
    checks: {
      ...(has('check') && { shop: usersOf('shop/front') }),
      ...(has('blog') && { blog: usersOf('news/ghost') }),
      ...(has('entrances') && { wiki: usersOf('wiki/app'), preview: usersOf('preview/app') }),
    },
    entrances: entrances.map(usersOf),
    database: 'shop/db',
  };
}
