/** Ordinary administration. None of these acts may cause a message. A new harmless case is one more entry. */
import type { Fleet } from '../rig/fleet.ts';
import { application } from '../rig/layouts.ts';
import { gigabyte, type Machine } from '../rig/machine.ts';
import { siteChecks, trafficOf } from './site.ts';

export interface Act {
  /** The generator chooses one of these machines. */
  readonly on: readonly string[];
  readonly perWeek: number;
  /** Takes time with `fleet.sleep`. No other act begins on the machine until the promise resolves. */
  readonly run: (machine: Machine, fleet: Fleet) => void | Promise<void>;
}

const applications = ['app-1', 'app-2'];
const all = ['ops-1', 'lb-1', ...applications, 'db-1', 'search-1'];

function addTemporaryApplication(fleet: Fleet): Machine {
  const settings = { STARLING_EPHEMERAL: 'true' };
  return fleet.add({ name: `app-${fleet.machines.length}`, zone: 'zone-a', services: [application], settings });
}

/** db-1 never reboots, because the applications then fail for their visitors, which is an outage. */
async function upgradeKernel(machine: Machine, fleet: Fleet): Promise<void> {
  // A reboot would kill a running job, which is a fault.
  while (machine.services.get('orders')?.state === 'active') await fleet.sleep('10s');
  const kernel = `6.1.0-${Number(machine.kernel.split('-')[1]) + 1}-amd64`;
  machine.upgradePackage('linux-image-amd64', machine.kernel, kernel);
  machine.kernel = kernel;
  machine.reboot(60_000 + 120_000 * fleet.random());
  await fleet.sleep('6m');
}

export const acts: Readonly<Record<string, Act>> = {
  'a deployment restarts an application': {
    on: applications,
    perWeek: 20,
    run: async (machine, fleet) => {
      await fleet.request('addMark', { query: { text: `deploy ${machine.randomHex(7)}` } });
      machine.service('shop').restart();
      // The restart drops the requests that the application was answering.
      const traffic = Object.assign(trafficOf(fleet.machine('lb-1')), { brokenShare: 0.5 });
      await fleet.sleep('5s');
      traffic.brokenShare = 0;
      await fleet.sleep('25s');
    },
  },
  'a web server without a check is restarted, and later stopped for three minutes': {
    on: ['ops-1'],
    perWeek: 3,
    run: async (machine, fleet) => {
      const wiki = machine.service('wiki');
      wiki.restart();
      await fleet.sleep('1m');
      wiki.stop();
      await fleet.sleep('3m');
      wiki.start();
      await fleet.sleep('1m');
    },
  },
  'an entrance shows a maintenance page during a silence': {
    on: ['ops-1'],
    perWeek: 1,
    run: async (machine, fleet) => {
      await fleet.request('addSilence', { query: { rule: 'check:ops-1:80', for: '6m' } });
      machine.service('wiki').failureShare = 1;
      await fleet.sleep('3m');
      machine.service('wiki').failureShare = 0;
      await fleet.sleep('70s');
    },
  },
  'a service needs two minutes to start': {
    on: ['ops-1'],
    perWeek: 3,
    run: async (machine, fleet) => {
      machine.service('reports').restart();
      await fleet.sleep('150s');
    },
  },
  'a service closes its port for a minute while it reloads': {
    on: ['lb-1'],
    perWeek: 3,
    run: async (machine, fleet) => {
      const { listeners } = machine.service('cache');
      // Soon after its start, a unit without its port counts as still starting, which would hide the reload.
      await fleet.sleep(Math.max(0, 240_000 - machine.uptimeMs()));
      listeners.clear();
      await fleet.sleep('70s');
      listeners.set(11_211, machine.nextNumber());
    },
  },
  'a service that exits with 143 is stopped for five minutes': {
    on: ['ops-1'],
    perWeek: 2,
    run: async (machine, fleet) => {
      machine.service('mailer').stop();
      await fleet.sleep('5m');
      machine.service('mailer').start();
      await fleet.sleep('1m');
    },
  },
  'a service crashes once, and systemd restarts it': {
    on: ['ops-1'],
    perWeek: 2,
    run: async (machine, fleet) => {
      machine.service('mailer').kill();
      await fleet.sleep('1m');
    },
  },
  'a machine reboots into a new kernel': { on: ['ops-1', ...applications, 'search-1'], perWeek: 4, run: upgradeKernel },
  'the only proxy reboots into a new kernel': { on: ['lb-1'], perWeek: 1, run: upgradeKernel },
  'an upgrade restarts nginx': {
    on: ['lb-1'],
    perWeek: 2,
    run: (machine) => {
      machine.upgradePackage('nginx', '1.22.1-9', `1.22.1-9+deb12u${machine.nextNumber()}`);
      machine.service('nginx').restart();
    },
  },
  'an upgrade restarts the Starling node': {
    on: all,
    perWeek: 6,
    run: async (machine, fleet) => {
      machine.upgradePackage('starling', '0.3.0-1', `0.3.0-${machine.nextNumber()}`);
      machine.node.restart();
      await fleet.sleep('20s');
    },
  },
  'a backup writes 8 GB, and deletes the previous backup': {
    on: ['db-1'],
    perWeek: 7,
    run: async (machine, fleet) => {
      const dump = machine.services.get('dump') ?? machine.install({ name: 'dump', startedBy: 'timer', cpu: 1 });
      const { usedBytes } = machine.mount('/srv');
      dump.start();
      dump.writtenBytesPerSecond = machine.mount('/srv').grownBytesPerSecond = (8 * gigabyte) / 240;
      machine.pressure.io = 0.4;
      await fleet.sleep('4m');
      dump.exit(0);
      machine.pressure.io = 0.01;
      Object.assign(machine.mount('/srv'), { usedBytes, grownBytesPerSecond: 0 });
    },
  },
  'a first backup fills a disk to 84 % in five minutes': {
    on: ['search-1'],
    perWeek: 1,
    run: async (machine, fleet) => {
      const { usedBytes, sizeBytes } = machine.mount('/srv');
      machine.mount('/srv').grownBytesPerSecond = (0.84 * sizeBytes - usedBytes) / 300;
      await fleet.sleep('5m');
      Object.assign(machine.mount('/srv'), { usedBytes, grownBytesPerSecond: 0 });
    },
  },
  'an administrator remounts a disk read-only for a minute': {
    on: ['ops-1'],
    perWeek: 2,
    run: async (machine, fleet) => {
      machine.mount('/srv').isReadOnly = true;
      await fleet.sleep('1m');
      machine.mount('/srv').isReadOnly = false;
    },
  },
  'logrotate frees the disk, and rotates the log of dpkg': {
    on: all,
    perWeek: 42,
    run: async (machine, fleet) => {
      const logrotate = machine.services.get('logrotate') ?? machine.install({ name: 'logrotate', startedBy: 'timer' });
      logrotate.start();
      machine.files.rename('/var/log/dpkg.log', '/var/log/dpkg.log.1');
      machine.files.write('/var/log/dpkg.log', '');
      Object.assign(machine.mount('/'), { usedBytes: 12 * gigabyte, grownBytesPerSecond: gigabyte / 86_400 });
      await fleet.sleep('5s');
      logrotate.exit(0);
    },
  },
  'a build keeps all CPUs busy for five minutes': {
    on: ['search-1'],
    perWeek: 5,
    run: async (machine, fleet) => {
      machine
        .install({ name: 'run-u17', program: 'make', startedBy: 'transient', cpu: 8, memoryBytes: gigabyte })
        .start();
      await fleet.sleep('5m');
      machine.uninstall('run-u17');
      await fleet.sleep('2m');
    },
  },
  'a command under systemd-run, a refresh of firmware and an SSH connection fail': {
    on: all,
    perWeek: 5,
    run: async (machine, fleet) => {
      const names = ['run-u62', 'fwupd-refresh', 'sshd@12-10.20.30.40:22-203.0.113.9:51234'];
      for (const name of names) machine.install({ name, startedBy: 'transient' }).start();
      await fleet.sleep('2s');
      for (const name of names) machine.service(name).exit(1);
      await fleet.sleep('1m');
      for (const name of names) machine.uninstall(name);
    },
  },
  'a temporary host comes and goes': {
    on: ['app-2'],
    perWeek: 7,
    run: async (_machine, fleet) => {
      const name = `worker-${fleet.machines.length}`;
      const worker = fleet.add({ name, zone: 'zone-b', settings: { STARLING_EPHEMERAL: 'true' } });
      await fleet.sleep('3m');
      worker.shutDown();
    },
  },
  'a client migrates to another database, and the old database is stopped': {
    on: ['search-1'],
    perWeek: 1,
    run: async (machine, fleet) => {
      const databases = [5_433, 5_434].map((port) => machine.install({ name: `database-${port}`, ports: [port] }));
      const client = fleet.machine('ops-1').install({ name: 'importer', calls: [`${machine.name}:5433`] });
      for (const service of [...databases, client]) service.start();
      await fleet.sleep('4m');
      client.calls = [`${machine.name}:5434`];
      machine.uninstall('database-5433');
      await fleet.sleep('2m');
      client.machine.uninstall('importer');
      machine.uninstall('database-5434');
    },
  },
  'a third application is added, and removed again by a scale-in': {
    on: ['lb-1'],
    perWeek: 2,
    run: async (machine, fleet) => {
      const nginx = machine.service('nginx');
      const { balances } = nginx;
      const added = addTemporaryApplication(fleet);
      nginx.balances = [...balances, `${added.name}:8080`];
      await fleet.sleep('5m');
      nginx.balances = balances;
      added.shutDown();
    },
  },
  'a client keeps retrying a server that was decommissioned': {
    on: ['ops-1'],
    perWeek: 1,
    run: async (machine, fleet) => {
      const server = addTemporaryApplication(fleet);
      machine.install({ name: 'poller', calls: [`${server.name}:8080`] }).start();
      await fleet.sleep('4m');
      server.shutDown();
      await fleet.sleep('4m');
      machine.uninstall('poller');
    },
  },
  'a nightly backup reads from the database for some minutes': {
    on: ['search-1'],
    perWeek: 7,
    run: async (machine, fleet) => {
      machine.install({ name: 'snapshot', startedBy: 'timer', calls: ['db-1:6379'] }).start();
      await fleet.sleep('4m');
      machine.uninstall('snapshot');
    },
  },
  'a machine scans the ports of all machines': {
    on: all,
    perWeek: 2,
    run: async (machine, fleet) => {
      for (const target of fleet.machines) {
        for (const counter of ['ActiveOpens', 'AttemptFails']) fleet.traffic.count(machine, counter, 1_000);
        fleet.traffic.count(target, 'OutRsts', 1_000);
        await fleet.sleep('10s');
      }
    },
  },
  'a scanner tries unknown paths, while one client causes an error each second': {
    on: ['lb-1'],
    perWeek: 3,
    run: async (machine, fleet) => {
      Object.assign(trafficOf(machine), { scannerPerSecond: 8, strangerPerSecond: 1 });
      await fleet.sleep('210s');
      Object.assign(trafficOf(machine), { scannerPerSecond: 0, strangerPerSecond: 0 });
    },
  },
  'the policy changes': {
    on: ['ops-1'],
    perWeek: 3,
    run: async (machine, fleet) => {
      const home = { ...siteChecks.shop, url: `http://shop.example/${machine.randomHex(4)}` };
      await fleet.requestPolicy({ checks: { ...siteChecks, home } }, machine.name);
    },
  },
  'a switch drops the packets of a machine for three seconds': {
    on: all,
    perWeek: 5,
    run: async (machine, fleet) => {
      const reconnect = fleet.network.isolate([machine.name]);
      await fleet.sleep('3s');
      reconnect();
    },
  },
  'a single probe fails': {
    on: ['search-1'],
    perWeek: 20,
    run: async (machine, fleet) => {
      const search = machine.service('search');
      const known = fleet.probes.length;
      search.failureShare = 1;
      while (!fleet.probes.slice(known).some(({ request }) => request.target.port === 9_200)) await fleet.sleep('1s');
      search.failureShare = 0;
    },
  },
  'one prober has a slow path to the shop': {
    on: ['lb-1'],
    perWeek: 2,
    run: async (_machine, fleet) => {
      // Each check has one prober in zone-a.
      const repair = fleet.network.impair({ from: ['ops-1', 'app-1'], to: ['lb-1'], port: 80, loss: 0, delayMs: 900 });
      await fleet.sleep('7m');
      repair();
    },
  },
  'the resolver restarts': {
    on: ['ops-1'],
    perWeek: 2,
    run: async (_machine, { network: { resolver }, timeline }) => {
      const { loss } = resolver;
      resolver.loss = 1;
      timeline.after('5s', () => (resolver.loss = loss));
    },
  },
  'somebody looks at the web UI': {
    on: ['lb-1'],
    perWeek: 10,
    run: async ({ name }, fleet) => {
      await fleet.request('listNodes', { from: name });
    },
  },
};
