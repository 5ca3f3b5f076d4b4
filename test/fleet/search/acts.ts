/** Everything that can happen in a scenario: faults, ordinary work, the responses of people, and mishaps of the alerting. */
import type { Fleet } from '../rig/fleet.ts';
import { damagedContent, type NodeService } from '../rig/node.ts';
import type { Service } from '../rig/service.ts';
import { starve } from '../rig/starvation.ts';
import type { Defect } from '../rig/visitors.ts';
import { clusterActs } from './cluster/acts.ts';
import { partialActs } from './partial/acts.ts';
import { files, hostOf, type System } from './system.ts';

export interface Act {
  /** Only a fault may cause a message. */
  readonly role: 'fault' | 'ordinary' | 'response' | 'mishap';
  /** Returns the parts that the act breaks or takes out of service. The default is the target itself. */
  readonly touches?: (target: string, system: System) => readonly Defect[];
  /** Begins the act, and returns the function that ends the act. */
  readonly begin: (fleet: Fleet, target: string, system: System) => (() => unknown) | undefined;
}

export function serviceOf(fleet: Fleet, id: string): Service {
  return fleet.machine(hostOf(id)).service(id.slice(id.indexOf('/') + 1));
}

/** Returns an act that breaks one service. The end of the act repairs and starts the service. */
function serviceFault(breakService: (service: Service) => unknown): Act {
  return {
    role: 'fault',
    begin: (fleet, id) => {
      const service = serviceOf(fleet, id);
      breakService(service);
      return () => Object.assign(service, { isHung: false, isBlocked: false }).start();
    },
  };
}

function stop(fleet: Fleet, id: string): () => void {
  serviceOf(fleet, id).stop();
  return () => serviceOf(fleet, id).start();
}

/** Returns the ids of one application server, or of all servers for the target `all`. */
function applicationsOf(target: string, { services }: System): string[] {
  if (target !== 'all') return [target];
  return services.filter(({ name }) => name === 'app' || name === 'green').map(({ id }) => id);
}

function deploy(fleet: Fleet, ids: readonly string[], failureShare: number): void {
  for (const id of ids) {
    const service = Object.assign(serviceOf(fleet, id), { failureShare });
    if (service.spec.releases !== undefined) service.switchRelease(failureShare === 1 ? '-broken' : '');
    if (service.process !== null) service.restart();
  }
}

/** Returns an act that edits a file, after which a service answers with errors. */
function badEdit(edit: (service: Service) => void): Act {
  return {
    role: 'fault',
    begin: (fleet, id) => {
      const service = Object.assign(serviceOf(fleet, id), { failureShare: 1 });
      edit(service);
      return () => (service.failureShare = 0);
    },
  };
}

function editAndReload(service: Service, path: string): undefined {
  service.machine.editFile(path);
  service.reload();
}

function switchColour(fleet: Fleet, from: string, to: string): void {
  serviceOf(fleet, to).start();
  fleet.after('20s', () => serviceOf(fleet, from).stop());
}

/** Returns an act that happens to the node of a sender. */
function senderMishap(begin: (node: NodeService) => (() => unknown) | undefined): Act {
  return { role: 'mishap', touches: () => [], begin: (fleet, host) => begin(fleet.machine(host).node) };
}

/** Returns a function that starts a node, unless its machine is off or has started the node itself. */
function starterOf(node: NodeService): () => unknown {
  return () => node.process === null && node.machine.isOn && node.start();
}

export const acts = {
  ...clusterActs,
  ...partialActs,
  crash: serviceFault((service) => service.kill()),
  freeze: serviceFault((service) => (service.isHung = true)),
  'lock-table': serviceFault((service) => (service.isBlocked = true)),
  'answer-with-errors': {
    role: 'fault',
    begin: (fleet, id) => {
      const service = Object.assign(serviceOf(fleet, id), { failureShare: 1 });
      return () => (service.failureShare = 0);
    },
  },
  'stop-by-mistake': { role: 'fault', begin: stop },
  'bad-release': {
    role: 'fault',
    touches: applicationsOf,
    begin: (fleet, target, system) => {
      deploy(fleet, applicationsOf(target, system), 1);
      return () => deploy(fleet, applicationsOf(target, system), 0);
    },
  },
  'bad-config': badEdit((service) => editAndReload(service, files.configOf(service.spec.name))),
  'bad-hosts': badEdit(({ machine }) => machine.editFile(files.hosts)),
  'power-cut': {
    role: 'fault',
    begin: (fleet, host) => {
      fleet.machine(host).cutPower();
      return () => fleet.machine(host).boot();
    },
  },
  /** The target is a file system, such as `host-3:/srv`. */
  'fill-disk': {
    role: 'fault',
    begin: (fleet, target) => {
      const mount = fleet.machine(hostOf(target)).mount(target.slice(target.indexOf(':') + 1));
      const { usedBytes } = mount;
      mount.usedBytes = mount.sizeBytes;
      return () => (mount.usedBytes = usedBytes);
    },
  },
  /** A firewall drops the packets of all other machines to the port of a service. */
  firewall: {
    role: 'fault',
    touches: (id, { hosts }) => hosts.filter((host) => host !== hostOf(id)).map((host) => `${host}>${id}`),
    begin: (fleet, id) => fleet.network.impair({ to: [hostOf(id)], port: serviceOf(fleet, id).ports[0] ?? 0 }),
  },
  /** The node of one machine, or of `all` machines, runs only for moments. */
  starve: {
    role: 'fault',
    touches: (target, { hosts }) => (target === 'all' ? hosts : [target]).map((host) => `${host}:node`),
    begin: (fleet, target, { hosts }) => {
      const ends = (target === 'all' ? hosts : [target]).map((host) =>
        starve(fleet.machine(host), { isGradual: true }),
      );
      return () => ends.forEach((end) => end());
    },
  },
  /** The primary database dies for good. After 10 s, its clients use the replica. */
  failover: {
    role: 'fault',
    begin: (fleet, id) => {
      serviceOf(fleet, id).kill();
      fleet.after('10s', () => {
        for (const service of fleet.machines.flatMap(({ services }) => [...services.values()]))
          service.calls = service.calls.map((target) => (target.endsWith(':5432') ? 'host-2:5433' : target));
        serviceOf(fleet, 'host-2/replica').polls = [];
      });
      return undefined;
    },
  },

  restart: { role: 'ordinary', begin: (fleet, id) => void serviceOf(fleet, id).restart() },
  /** A harmless edit with a reload. */
  tune: {
    role: 'ordinary',
    touches: () => [],
    begin: (fleet, id) => editAndReload(serviceOf(fleet, id), files.tuningOf(serviceOf(fleet, id).spec.name)),
  },
  maintenance: { role: 'ordinary', begin: stop },
  reboot: { role: 'ordinary', begin: (fleet, host) => void fleet.machine(host).reboot('60s') },
  'switch-colour': {
    role: 'ordinary',
    touches: (id) => [id, 'host-2/green'],
    begin: (fleet, id) => {
      switchColour(fleet, id, 'host-2/green');
      return () => switchColour(fleet, 'host-2/green', id);
    },
  },
  'upgrade-starling': {
    role: 'ordinary',
    touches: () => [],
    begin: (fleet, host) => {
      fleet.machine(host).upgradePackage('starling', '0.4.0-1', '0.4.0-2');
      fleet.machine(host).node.restart();
      return undefined;
    },
  },
  'scan-ports': {
    role: 'ordinary',
    touches: () => [],
    begin: (fleet, host) => {
      for (const counter of ['ActiveOpens', 'AttemptFails']) fleet.traffic.count(fleet.machine(host), counter, 1_000);
      for (const machine of fleet.machines) fleet.traffic.count(machine, 'OutRsts', 300);
      return undefined;
    },
  },

  /** Silences a machine for the rest of the run. The request does not take the nodes out of idle mode. */
  silence: {
    role: 'response',
    touches: () => [],
    begin: (fleet, node) => void fleet.request('addSilence', { query: { node, for: '2h' }, isHealthCheck: true }),
  },
  /** Somebody acknowledges the incident of the latest message, by the name of its machine or check. */
  acknowledge: {
    role: 'response',
    touches: () => [],
    begin: (fleet) => {
      const name = /^(?:Critical|Warning): (?:[\w-]+ on )?([\w-]+)/.exec(fleet.messages.at(-1)?.text ?? '')?.[1];
      if (name === undefined) return undefined;
      // The node rejects the request if the incident has ended meanwhile.
      fleet.request('acknowledge', { query: { name }, isHealthCheck: true }).catch(() => undefined);
      return undefined;
    },
  },

  'kill-sender': senderMishap((node) => {
    node.crash();
    return starterOf(node);
  }),
  'restart-sender': senderMishap((node) => void node.restart()),
  'fill-sender-disk': senderMishap((node) => {
    node.isDiskFull = true;
    return () => (node.isDiskFull = false);
  }),
  'damage-sender-state': senderMishap((node) => {
    node.crash();
    node.storedFiles.set('notifications.json', damagedContent);
    return starterOf(node);
  }),
  /** The target is the host of a receiver. */
  'break-receiver': {
    role: 'mishap',
    touches: () => [],
    begin: ({ receivers }, host) => {
      receivers.failing.add(host);
      return () => receivers.failing.delete(host);
    },
  },
  /** Gives the senders a pager, and restarts them one after the other. */
  'add-pager': {
    role: 'mishap',
    touches: () => [],
    begin: (fleet) => {
      for (const [index, { node }] of fleet.machines.filter(({ spec }) => spec.isSender).entries()) {
        node.settings['STARLING_NOTIFY'] += `,pagerduty:http://pager.example/v2/enqueue?routing_key=${'k'.repeat(32)}`;
        fleet.after(index * 10_000, () => node.process !== null && node.restart());
      }
      return undefined;
    },
  },
} as const satisfies Record<string, Act>;

export type ActName = keyof typeof acts;
