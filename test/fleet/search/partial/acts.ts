/** The faults that spare the front page, and the harmless acts that show in the counts of a router. */
import type { Fleet } from '../../rig/fleet.ts';
import type { SiteTraffic } from '../../rig/router.ts';
import type { Service } from '../../rig/service.ts';
import type { Act } from '../acts.ts';
import type { System } from '../system.ts';
import { Browsing, type PageFault } from './browsing.ts';
import { harmedPages, type Page } from './pages.ts';

function serviceOf(fleet: Fleet, id: string): Service {
  const [host = '', name = ''] = id.split('/');
  return fleet.machine(host).service(name);
}

function replicasOf(target: string, { services }: System): string[] {
  return target === 'all' ? services.filter(({ name }) => name === 'app').map(({ id }) => id) : [target];
}

/** Restarts the servers together, so that the router answers 502 for some seconds if these are all servers. */
function release(fleet: Fleet, ids: readonly string[]): undefined {
  for (const service of ids.map((id) => serviceOf(fleet, id))) {
    if (service.spec.releases !== undefined) service.switchRelease();
    if (service.process !== null) service.restart();
  }
}

function faultyRelease(pages: readonly Page[], effect: PageFault['effect'] = 'fails'): Act {
  return {
    role: 'fault',
    touches: replicasOf,
    begin: (fleet, target, system) => {
      const fault = { pages, effect, replicas: replicasOf(target, system) };
      Browsing.of(fleet).faults.add(fault);
      release(fleet, fault.replicas);
      return () => {
        Browsing.of(fleet).faults.delete(fault);
        release(fleet, fault.replicas);
      };
    },
  };
}

function otherTraffic(field: keyof SiteTraffic & `${string}erSecond`, perSecond: number): Act {
  return {
    role: 'ordinary',
    touches: () => [],
    begin: (fleet) => {
      const { traffic } = Browsing.of(fleet);
      const usual = traffic[field] ?? 0;
      traffic[field] = perSecond;
      return () => (traffic[field] = usual);
    },
  };
}

export const partialActs = {
  'break-checkout': faultyRelease(harmedPages['break-checkout']),
  'break-login': faultyRelease(harmedPages['break-login']),
  'break-replica': faultyRelease(harmedPages['break-replica']),
  'slow-pages': faultyRelease(harmedPages['slow-pages'], 'is slow'),
  /** The database becomes read-only, without any change that a node could see. */
  'break-posts': {
    role: 'fault',
    begin: (fleet, culprit, system) => {
      const { faults } = Browsing.of(fleet);
      const replicas = replicasOf('all', system);
      const fault: PageFault = { pages: harmedPages['break-posts'], effect: 'fails', replicas, culprit };
      faults.add(fault);
      return () => faults.delete(fault);
    },
  },

  scanner: otherTraffic('scannerPerSecond', 8),
  'bad-client': otherTraffic('strangerPerSecond', 1),
  /** The site has only two visitors a minute, and one of them gets an error. */
  night: {
    role: 'ordinary',
    touches: () => [],
    begin: (fleet, target, system) => {
      const { traffic } = Browsing.of(fleet);
      fleet.after('60s', () => (traffic.strangerPerSecond = 0.2));
      fleet.after('65s', () => (traffic.strangerPerSecond = 0));
      return otherTraffic('perSecond', 2 / 60).begin(fleet, target, system);
    },
  },
  deployment: {
    role: 'ordinary',
    touches: replicasOf,
    begin: (fleet, target, system) => release(fleet, replicasOf(target, system)),
  },
  'restart-router': { role: 'ordinary', touches: () => [], begin: (fleet, id) => void serviceOf(fleet, id).restart() },
} as const satisfies Record<string, Act>;
