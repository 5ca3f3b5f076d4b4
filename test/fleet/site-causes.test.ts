/** Faults of the field trial whose cause once came late or apart from the site. A check and an entrance give one cause. */
import { describe, expect, it } from 'vitest';
import { RecordedEngine } from './rig/docker.ts';
import { Fleet } from './rig/fleet.ts';
import { application, nginx } from './rig/layouts.ts';
import type { Machine } from './rig/machine.ts';
import type { ServiceSpec } from './rig/service.ts';

const settings = { STARLING_ENTRANCES: 'notify' };
const apache: ServiceSpec = { name: 'apache2', uid: 33, ports: [80] };
const mariadb: ServiceSpec = { name: 'mariadb', uid: 104, ports: [3_306], socket: '/run/mariadb/mariadb.sock' };
const php: ServiceSpec = { name: 'php8.2-fpm', uid: 33, socket: '/run/php/php8.2-fpm.sock' };

async function expectOneMessage(fleet: Fleet, pattern: RegExp): Promise<void> {
  await fleet.run('3m');
  const texts = fleet.takeTexts();
  expect(texts, fleet.describe()).toEqual([expect.stringMatching(pattern)]);
  expect(texts[0]).not.toMatch(/no report|not reported/);
}

function startSites(web: readonly ServiceSpec[], db: readonly ServiceSpec[], checks: object): Promise<Fleet> {
  const prepare = (machine: Machine): void => {
    if (web.includes(mariadb)) machine.service('mariadb').isLoopbackOnly = true;
  };
  const machines = [
    { name: 'web-1', services: web, prepare },
    { name: 'db-1', isSender: true, services: db },
  ];
  return Fleet.start({ warmUp: '5m', machines, settings, policy: { checks } });
}

describe.each([
  ['a check', (url: string) => ({ site: url })],
  ['an entrance', () => ({})],
])('with %s', (_title, checksOf) => {
  it('a database that has moved to the loopback address is the cause, although Apache was never named as its client', async () => {
    const web = { ...apache, calls: ['db-1:3306'], connections: 'closed-by-server' } as const;
    const fleet = await startSites([web], [mariadb], checksOf('http://web-1/'));
    const database = fleet.machine('db-1').service('mariadb');
    database.isLoopbackOnly = true;
    database.restart();
    await expectOneMessage(
      fleet,
      /^Critical: (?:site|the site web-1:80) is down, .*because .*port 3306.*only on the loopback address/,
    );
  });

  it('a container that cannot start because its port is taken is the cause', async () => {
    let engine!: RecordedEngine;
    const nas = {
      name: 'nas',
      settings: { STARLING_DOCKER: 'unix:///run/starling-docker/docker.sock' },
      prepare: (machine: Machine): void => void (engine = new RecordedEngine(machine, 'kill')),
    };
    const policy = { checks: checksOf('http://nas:8080/') };
    const fleet = await Fleet.start({
      warmUp: '3m',
      machines: [{ name: 'pi', isSender: true }, nas],
      settings,
      policy,
    });
    engine.takePortOfProxy();
    await expectOneMessage(
      fleet,
      /^Critical: (?:site|the site shop-proxy:8080.*) is down, .*because shop\/proxy on nas .*has not started.*port 8080/,
    );
  });
});

it('a unit that fails at a reload, long before the next probe of its entrance, is one critical message', async () => {
  const fleet = await startSites([{ ...nginx, callsLocally: [php.name] }, php], [], {});
  const countVisits = (): number => fleet.probes.filter(({ from }) => from === 'web-1').length;
  const visits = countVisits();
  await fleet.until(() => countVisits() > visits);
  const service = fleet.machine('web-1').service(php.name);
  service.reload();
  service.exit(78);
  await expectOneMessage(fleet, /^Critical: the site web-1:80 is down, probably because php8.2-fpm.* was reloaded/s);
});

it("the proxy's errors during a slow start of its application are no second incident", async () => {
  const services = [
    { ...nginx, calls: ['localhost:8080'] },
    { ...application, calls: [], startup: '50s' as const },
  ];
  const fleet = await Fleet.start({
    warmUp: '325s',
    settings: { ...settings, STARLING_LOGS: 'true' },
    machines: [{ name: 'web-1', isSender: true, services }],
  });
  const shop = fleet.machine('web-1').service('shop');
  const proxy = fleet.machine('web-1').service('nginx');
  const refusal =
    '[error] 7#7: *1 connect() failed (111: Connection refused) while connecting to upstream, upstream: "http://127.0.0.1:8080/"';
  fleet.every('2s', () => {
    if (shop.listeners.size === 0) proxy.writeLog(refusal);
  });
  shop.kill();
  await fleet.run('100s');
  shop.start();
  // The port opens between two probes, so the errors are all that is left to explain the site until its next probe.
  await fleet.until(() => fleet.findings().some(({ cause }) => cause === 'service-errors'), '2m');
  await fleet.run('150s');
  expect(fleet.takeTexts(), fleet.describe()).toEqual([
    expect.stringMatching(/^Critical: the site web-1:80 is down, probably because shop on web-1 was killed/),
    expect.stringMatching(/^Resolved: shop on web-1 runs again/),
  ]);
});

it('a frozen database below an entrance is one critical message', async () => {
  const fleet = await startSites([{ ...apache, callsLocally: [mariadb.name] }, mariadb], [], {});
  const web = fleet.machine('web-1');
  const database = Object.assign(web.service('mariadb'), { isHung: true, acceptQueue: 20 });
  web.files.write(`/sys/fs/cgroup${database.group}/cgroup.events`, 'populated 1\nfrozen 1\n');
  await expectOneMessage(fleet, /^Critical: the site web-1:80 is down, probably because mariadb .*is frozen/);
});
