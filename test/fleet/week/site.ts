/** The fleet of the healthy week: the shop with all defaults and an access log, some services without checks, and two jobs. */
import { Fleet } from '../rig/fleet.ts';
import { scheduleJob } from '../rig/jobs.ts';
import { shop, shopChecks } from '../rig/layouts.ts';
import type { Machine } from '../rig/machine.ts';
import { countRequests, type SiteTraffic } from '../rig/router.ts';
import type { ServiceSpec } from '../rig/service.ts';

const mailer: ServiceSpec = {
  name: 'mailer',
  uid: 35,
  ports: [2_525],
  stopExitCode: 143,
  restart: 'on-failure',
  restartDelay: '5s',
};
const reports: ServiceSpec = { name: 'reports', program: 'java', uid: 36, ports: [8_443], startup: '130s' };
const cache: ServiceSpec = { name: 'cache', program: 'memcached', uid: 37, ports: [11_211] };
const wiki: ServiceSpec = { name: 'wiki', program: 'apache2', uid: 38, ports: [80], startup: '40s' };
/** No check probes these services, so only their units, their ports and the entrance of the wiki can raise a finding. */
const uncheckedServices: Readonly<Record<string, readonly ServiceSpec[]>> = {
  'ops-1': [mailer, reports, wiki],
  'lb-1': [cache],
};

/** Only the field `machine` tells the nodes that shop.example is lb-1, whose planned reboot then explains these checks. */
export const siteChecks = {
  ...shopChecks,
  shop: { ...shopChecks.shop, machine: 'lb-1' },
  checkout: { ...shopChecks.checkout, machine: 'lb-1' },
} as const;

/** The search has always been slow, which is no finding. */
function withSlowSearch(service: ServiceSpec): ServiceSpec {
  return service.name === 'search' ? { ...service, responseMs: 2_000 } : service;
}

const trafficByMachine = new WeakMap<Machine, SiteTraffic>();

/** Returns the visitors whom nginx on lb-1 writes into its access log. */
export function trafficOf(proxy: Machine): SiteTraffic {
  const traffic = trafficByMachine.get(proxy) ?? { perSecond: 0.5 };
  trafficByMachine.set(proxy, traffic);
  return traffic;
}

const countingProxy = {
  settings: { STARLING_LOGS: 'true' },
  prepare: (proxy: Machine): void => void countRequests(proxy, 'nginx', { 'shop.example': trafficOf(proxy) }),
};

export async function startSite(seed: number): Promise<Fleet> {
  const machines = shop().machines.map((spec) => ({
    ...spec,
    ...(spec.name === 'lb-1' && countingProxy),
    services: [...(spec.services ?? []).map(withSlowSearch), ...(uncheckedServices[spec.name] ?? [])],
  }));
  const fleet = await Fleet.start(
    shop({ seed, machines, policy: { checks: siteChecks }, settings: { STARLING_ENTRANCES: 'notify' }, warmUp: '5m' }),
  );
  scheduleJob(fleet.machine('ops-1'), { name: 'orders', every: '15m', duration: '20s', isPersistent: true });
  scheduleJob(fleet.machine('db-1'), { name: 'backup', every: '1d', duration: '4m' });
  await fleet.run('1m');
  return fleet;
}
