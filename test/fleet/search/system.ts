/** The systems that the search tries: a shop on three or four hosts, with any choice of optional parts. */
import type { FleetSpec } from '../rig/fleet.ts';
import type { Machine } from '../rig/machine.ts';
import type { ServiceSpec } from '../rig/service.ts';
import { type clusterPartShares, clusterSystemOf } from './cluster/system.ts';
import { type logPartShares, writeJournals } from './logs.ts';
import { Browsing } from './partial/browsing.ts';
import { type BrowsingPart, routerOf } from './partial/pages.ts';

/** Each optional part, with the share of systems that have the part. */
export const partShares = {
  /** PostgreSQL runs on host-4. Otherwise PostgreSQL shares host-3 with an application server. */
  'database-host': 0.35,
  /** The applications reach PostgreSQL through PgBouncer. */
  pooler: 0.3,
  replica: 0.5,
  /** The applications use a cache, but work without the cache. */
  cache: 0.3,
  /** The applications try the geo service on host-2, and then on host-1. */
  'fallback-list': 0.4,
  /** The balancer also has a stopped second colour of the application on host-2. */
  'blue-green': 0.25,
  /** An idle second balancer keeps probing the applications. */
  'standby-balancer': 0.25,
  exporter: 0.3,
  /** A script in a login session polls a Redis that nothing else uses. */
  script: 0.4,
  /** A second site with a check of its own, which shares only a machine with the shop. */
  blog: 0.3,
  /** A worker needs a queue, and no check covers either. */
  worker: 0.25,
  /** Each application server has a check of its own. */
  'server-checks': 0.2,
  'short-connections': 0.3,
  'background-resets': 0.3,
} as const;

/** Each source that the nodes of a system cannot read, with the share of systems. */
export const blindPartShares = {
  /** No machine has the program `ss`, so the waits of services are unknown. */
  'no-ss': 0.06,
  /** The nodes may not talk to systemd, so they see ports, but no state of a unit. */
  'no-systemctl': 0.04,
} as const;

/** The parts of the systems in which faults follow changes, with the share of systems. */
export const changePartShares = {
  /** The services have files in /etc, and the applications run from the link `/srv/app/current`. */
  files: 1,
  /** Configuration management writes `managedFiles` on host-1 every two minutes. */
  'managed-files': 0.5,
} as const;

export const managedFiles = ['/etc/motd', '/etc/haproxy/errors/503.http'];

/** The files that the acts edit. */
export const files = {
  hosts: '/etc/hosts',
  configOf: (service: string): string => `/etc/${service}/${service}.conf`,
  tuningOf: (service: string): string => `/etc/${service}/tuning.conf`,
} as const;

/** A system with the part `kubernetes` is a cluster. With `entrances`, the check of the shop is not typed. */
export type Part =
  | keyof typeof partShares
  | keyof typeof blindPartShares
  | keyof typeof changePartShares
  | keyof typeof logPartShares
  | keyof typeof clusterPartShares
  | BrowsingPart
  | 'entrances'
  | 'kubernetes';

export interface PlacedService extends ServiceSpec {
  /** Such as `host-2/app`. In a cluster, the id is the workload, the name is its Service, and the host is empty. */
  readonly id: string;
  readonly host: string;
}

export interface System {
  readonly parts: readonly Part[];
  readonly hosts: readonly string[];
  readonly services: readonly PlacedService[];
  /** The id of the service that each check probes, by the name of the check. */
  readonly checks: Readonly<Record<string, string>>;
  /** The ids of the services that people depend on. A failure of any other service is no harm by itself. */
  readonly entrances: readonly string[];
  /** The id of the primary database. */
  readonly database: string;
}

// oxlint-disable-next-line complexity
export function systemOf(parts: readonly Part[]): System {
  const has = (part: Part): boolean => parts.includes(part);
  if (has('kubernetes')) return clusterSystemOf(parts);
  const databaseHost = has('database-host') ? 'host-4' : 'host-3';
  const services: PlacedService[] = [];
  const place = (host: string, spec: ServiceSpec): void => {
    services.push({ uid: 200 + services.length, ...spec, host, id: `${host}/${spec.name}` });
  };
  const app: ServiceSpec = {
    name: 'app',
    program: 'node',
    ports: [8_080],
    startup: '4s',
    calls: [has('pooler') ? `${databaseHost}:6432` : `${databaseHost}:5432`],
    polls: has('cache') ? ['host-1:11211'] : [],
    fallbacks: has('fallback-list') ? ['host-2:8400', 'host-1:8400'] : [],
    ...(has('files') && { releases: '/srv/app' }),
    ...(has('short-connections') && { connections: 'closed-by-client' }),
  };
  const backends = ['host-2:8080', 'host-3:8080', ...(has('blue-green') ? ['host-2:8081'] : [])];
  const balancer = balancerOf(parts);
  place('host-1', { name: balancer, ports: [80], balances: backends });
  place('host-2', app);
  place('host-3', app);
  place(databaseHost, { name: 'postgresql', program: 'postgres', ports: [5_432], writesTo: '/' });
  if (has('pooler')) place(databaseHost, { name: 'pgbouncer', ports: [6_432], calls: ['localhost:5432'] });
  if (has('replica')) {
    const stream = { polls: [`${databaseHost}:5432`], connections: 'pooled' } as const;
    place('host-2', { name: 'replica', program: 'postgres', ports: [5_433], ...stream });
  }
  if (has('cache')) place('host-1', { name: 'memcached', ports: [11_211] });
  if (has('fallback-list')) for (const host of ['host-2', 'host-1']) place(host, { name: 'geo', ports: [8_400] });
  if (has('blue-green'))
    place('host-2', { ...app, name: 'green', ports: [8_081], ...(has('files') && { releases: '/srv/green' }) });
  if (has('standby-balancer')) place('host-3', { name: 'standby', program: 'haproxy', ports: [81], polls: backends });
  if (has('exporter')) {
    const polls = [`${databaseHost}:5432`, ...(has('replica') ? ['host-2:5433'] : [])];
    place('host-1', { name: 'exporter', ports: [9_187], polls, connections: 'closed-by-client' });
  }
  if (has('script')) {
    place(databaseHost, { name: 'redis', program: 'redis-server', ports: [6_390] });
    place('host-2', { name: 'poll', lacksUnit: true, polls: [`${databaseHost}:6390`] });
  }
  if (has('blog')) place('host-3', { name: 'ghost', program: 'node', ports: [2_368] });
  if (has('worker')) {
    place('host-1', { name: 'queue', program: 'beam.smp', ports: [5_672] });
    place('host-3', { name: 'worker', calls: ['host-1:5672'] });
  }
  const sites = { shop: `host-1/${balancer}`, ...(has('blog') && { blog: 'host-3/ghost' }) };
  return {
    parts,
    hosts: ['host-1', 'host-2', 'host-3', ...(has('database-host') ? ['host-4'] : [])],
    services,
    checks: { ...sites, ...(has('server-checks') && { 'backend-2': 'host-2/app', 'backend-3': 'host-3/app' }) },
    entrances: [...Object.values(sites), ...(has('worker') ? ['host-3/worker'] : [])],
    database: `${databaseHost}/postgresql`,
  };
}

/** The runs with browsing visitors are long, and have no fault of the hardware, whose measurement would cost CPU time. */
const leanSettings = {
  STARLING_COLLECTORS_OFF: 'disk,disk-errors,hardware,kernel-limits,load,network,paging,swap,temperature',
};

function balancerOf(parts: readonly Part[]): string {
  return routerOf(parts) ?? 'haproxy';
}

/** Returns the fleet that runs a system. The fleet starts without a warm-up. */
export function fleetSpecOf({ parts, hosts, services, checks }: System, seed: number, senders = 2): FleetSpec {
  const hasCounts = routerOf(parts) !== undefined;
  const prepare = (machine: Machine): void => {
    if (parts.includes('background-resets')) machine.backgroundResetsPerSecond = 0.5;
    for (const { host, name } of parts.includes('files') ? services : [])
      if (host === machine.name)
        for (const path of [files.configOf(name), files.tuningOf(name)]) machine.files.write(path, '');
    if (hasCounts && machine.name === 'host-1') Browsing.start(machine, parts);
    if (parts.includes('managed-files') && machine.name === 'host-1') machine.manageFiles(managedFiles, '2m');
    if (parts.includes('no-ss')) machine.programs.delete('ss');
    if (parts.includes('no-systemctl')) machine.programs.delete('systemctl');
    if (parts.includes('logs') && machine.name === hosts[0])
      writeJournals(
        machine.fleet,
        services.map(({ id }) => id),
        parts,
      );
    // The idle colour is installed after the boot, so that it does not run. Its files come first, or they would be a change.
    for (const spec of services.filter(({ host, name }) => host === machine.name && name === 'green')) {
      machine.writeUnitFiles({ unit: 'green.service', spec });
      machine.timeline.after('20s', () => machine.install(spec));
    }
  };
  const urlOf = (id: string): string => {
    if (id === 'host-1/nginx') return 'http://shop.example/';
    const service = services.find((candidate) => candidate.id === id);
    return `http://${service?.host}:${service?.ports?.[0]}/`;
  };
  const typed = Object.entries(checks).filter(([name]) => name !== 'shop' || !parts.includes('entrances'));
  return {
    seed,
    warmUp: 0,
    settings: {
      ...(parts.includes('logs') && { STARLING_LOGS: 'true' }),
      ...(hasCounts && leanSettings),
      ...((parts.includes('entrances') || hasCounts) && { STARLING_ENTRANCES: 'notify' }),
    },
    ...(hasCounts && { aliases: { 'shop.example': 'host-1' } }),
    machines: hosts.map((name, index) => ({
      name,
      isSender: index < senders,
      services: services.filter((spec) => spec.host === name && spec.name !== 'green'),
      prepare,
    })),
    policy: { checks: Object.fromEntries(typed.map(([name, id]) => [name, { url: urlOf(id) }])) },
  };
}

/** Returns the machine of a service (`host-2/app`), a file system (`host-2:/srv`), or the client's end of a path. */
export function hostOf(id: string): string {
  return id.split(/[/:>]/)[0] ?? id;
}
