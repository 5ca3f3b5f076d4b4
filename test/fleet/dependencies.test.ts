/** Edges that nodes learn from sockets, and the findings that follow from them. No policy here declares `needs`. */
import { createHash } from 'node:crypto';
import type { GraphResponse } from '@starling/monitor/api';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { runsEverything } from '../support/repetitions.ts';
import { runCommand } from './rig/command-line.ts';
import { Fleet, type FleetSpec } from './rig/fleet.ts';
import { application, nginx, postgresql, redis, shop, shopChecks } from './rig/layouts.ts';
import type { Machine, MachineSpec } from './rig/machine.ts';
import type { ServiceSpec } from './rig/service.ts';
import { FleetTransport } from './rig/transport.ts';

const warmUp = '5m';
const worker: ServiceSpec = { name: 'worker', uid: 35, calls: ['db-1:6379'] };

/** The shop without checks. search-1 is a third client of Redis. */
function uncheckedShop(
  connections: ServiceSpec['connections'] = 'pooled',
  database: Partial<MachineSpec> = {},
): FleetSpec {
  const services = [{ ...application, connections }];
  const machines: MachineSpec[] = [
    { name: 'lb-1', isSender: true, services: [{ ...nginx, balances: ['app-1:8080', 'app-2:8080'] }] },
    { name: 'app-1', services },
    { name: 'app-2', services },
    { name: 'db-1', services: [redis], ...database },
    { name: 'search-1', services: [{ ...worker, connections }] },
  ];
  // Not all nodes become peers, and a client keeps no evidence of the short connections that its server closes.
  const hosts = machines.map(({ name }, i) => `10.78.0.${i + 1} ${name}.example ${name}\n`).join('');
  const withHosts = (spec: MachineSpec): MachineSpec => ({
    ...spec,
    prepare: (machine) => {
      if (connections === 'closed-by-server') machine.files.write('/etc/hosts', hosts);
      spec.prepare?.(machine);
    },
  });
  return { warmUp, machines: machines.map(withHosts) };
}

function removeSystemd(machine: Machine): void {
  const ss = machine.programs.get('ss');
  machine.files.remove('/run/systemd/system');
  machine.programs.delete('systemctl');
  machine.programs.set('ss', async (args) => (await ss?.(args))?.replace(/cgroup:\S+/g, 'cgroup:/') ?? '');
}

function graphOf(fleet: Fleet, query: Record<string, string> = {}): Promise<GraphResponse> {
  return fleet.api('getGraph' as never, { query }) as Promise<never>;
}

async function statusOf(fleet: Fleet, name: string): Promise<string> {
  const { code, output } = await runCommand(fleet.machine('lb-1'), ['status', name]);
  return `${output}Exit code ${code}`;
}

async function learnedEdges(fleet: Fleet): Promise<string[]> {
  const { subjects, edges } = await graphOf(fleet);
  const textOf = (id: string): string => subjects.find((subject) => subject.id === id)?.text ?? id;
  const learned = edges.filter(({ origin }) => origin === 'learned');
  return learned.map(({ from, to, state }) => `${textOf(from)} > ${textOf(to)}: ${state}`).sort();
}

/** Expects one message within the time, and none in the minutes after it. Returns its text. */
async function onlyMessage(fleet: Fleet, within: '2m' | '5m' = '2m'): Promise<string> {
  await fleet.run(within);
  const texts = fleet.takeTexts();
  expect(texts, fleet.describe()).toHaveLength(1);
  await fleet.run(runsEverything ? '7m' : '1m');
  expect(fleet.takeTexts()).toEqual([]);
  return texts.join();
}

const withoutStart = (text = ''): string => text.replace(/, since \d\d:\d\d UTC/, '');

async function expectResolved(fleet: Fleet, within: '4m' | '10m' = '4m'): Promise<void> {
  await fleet.run(within);
  expect(fleet.takeTexts(), fleet.describe()).toEqual([expect.stringMatching(/^Resolved/)]);
}

it('the shop learns its graph, which leads from the site to a firewall and to a killed database', async () => {
  // The name of the site is no name of a machine, so its checks say where the site runs.
  const site = { shop: { ...shopChecks.shop, machine: 'lb-1' }, checkout: { ...shopChecks.checkout, machine: 'lb-1' } };
  const fleet = await Fleet.start(shop({ warmUp: '270s', policy: { checks: { ...shopChecks, ...site } } }));
  expect(await learnedEdges(fleet)).toEqual([
    'a program on lb-1 > port 8080 on app-1: working',
    'a program on lb-1 > port 8080 on app-2: working',
    'port 80 on lb-1 > a program on lb-1: working',
    'shop.service on app-1 > port 6379 on db-1: working',
    'shop.service on app-2 > port 6379 on db-1: working',
  ]);
  expect(await statusOf(fleet, 'db-1')).toMatchInlineSnapshot(`
    "db-1: reporting, no finding

    Needed by:
      the check database     needs port 6379 on db-1  working  built-in
      shop.service on app-1  needs port 6379 on db-1  working  learned
      shop.service on app-2  needs port 6379 on db-1  working  learned
      and through these: the check app-1, the check app-2, the check shop and 5 more

    Needs: nothing that Starling knows of.
    Exit code 0"
  `);
  expect(await statusOf(fleet, 'checkout')).toMatchInlineSnapshot(`
    "checkout: no finding
      lb-1 (health check)  36 ms

    Needed by: nothing that Starling knows of.

    Needs:
      the check checkout  needs port 80 on lb-1  working  built-in
    Exit code 0"
  `);
  expect(await statusOf(fleet, 'db-2')).toMatch(/No machine, check, job or unit is named "db-2"[^]*Exit code 1/);

  const repair = fleet.network.impair({ from: ['app-1', 'app-2'], to: ['db-1'], port: 6_379 });
  expect(await onlyMessage(fleet)).toMatch(
    /^Critical: checkout is down, probably because app-1 and app-2 cannot reach port 6379 .*on db-1/,
  );
  expect(await statusOf(fleet, 'app-1')).toMatchInlineSnapshot(`
    "app-1: reporting, 2 findings
      critical  app-1 and app-2 cannot reach port 6379 (redis-server) on db-1, since 00:05 UTC; no client can, so the fault is at the server or its firewall
      critical  app-1 is down: HTTP status 503, since 00:05 UTC

    Needed by:
      the check app-1    needs port 8080 on app-1  working  built-in
      a program on lb-1  needs port 8080 on app-1  working  learned
      and through these: the check checkout, the check shop and port 80 on lb-1

    Needs:
      shop.service on app-1  needs port 6379 on db-1  failing  learned
    Exit code 3"
  `);
  repair();
  await expectResolved(fleet);

  fleet.machine('db-1').service('redis-server').kill();
  expect(await onlyMessage(fleet)).toMatch(
    /^Critical: checkout is down, probably because redis-server on db-1 was killed[^]*also affected: .*shop/i,
  );
});

it('a rolling reboot of the proxy and of one application sends no message', async () => {
  const site = { shop: { ...shopChecks.shop, machine: 'lb-1' } };
  const fleet = await Fleet.start(shop({ warmUp: '270s', policy: { checks: site } }));
  fleet.machine('lb-1').reboot('90s');
  await fleet.run('10s');
  fleet.machine('app-1').reboot('3m');
  await fleet.run('4m');

  expect(fleet.takeTexts()).toEqual([]);
});

it('three machines that lose an outside database send one message, and nothing that a node sends has an address', async () => {
  const send = vi.spyOn(FleetTransport.prototype, 'send');
  onTestFinished(() => send.mockRestore());
  const services = [{ ...worker, calls: ['managed:5432'] }];
  const clients = [1, 2, 3].map((i) => ({ name: `app-${i}`, isSender: i === 1, services }));
  const prepare = (machine: Machine): void => machine.uninstall('starling-node');
  const fleet = await Fleet.start({
    warmUp: '4m',
    machines: [...clients, { name: 'managed', services: [postgresql], prepare }],
  });
  fleet.machine('managed').cutPower();

  expect(await onlyMessage(fleet)).toContain('app-1, app-2 and app-3 cannot reach port 5432 outside the network');
  const sent = Buffer.concat([
    ...send.mock.calls.map(([, , bytes]) => bytes),
    Buffer.from(JSON.stringify([fleet.receivers.deliveries, await graphOf(fleet)])),
  ]);
  expect(sent.includes('worker.service')).toBe(true);
  // A node that seeks peers sends its own gossip address (PROTOCOL 6.3).
  expect(sent.toString('latin1')).not.toMatch(/10\.78\.0\.\d+(?!\d|:9740)/);
  for (const { address } of fleet.machines) {
    const bytes = Buffer.from(address.split('.').map(Number));
    const hashes = [address, bytes].map((form) => createHash('sha256').update(form).digest().subarray(0, 6));
    for (const form of [bytes, Buffer.from(bytes).reverse(), ...hashes])
      expect(sent.includes(form), address).toBe(false);
  }
});

describe('a path that fails, without any check', () => {
  const firewalls = [
    ['pooled', 'drops'],
    ['closed-by-server', 'drops'],
    ['closed-by-client', 'rejects'],
    // The gate has only the rows above, which have each style of connections and each action.
    ['pooled', 'rejects'],
    ['closed-by-server', 'rejects'],
    ['closed-by-client', 'drops'],
  ] as const;
  it.each(firewalls.slice(0, runsEverything ? undefined : 3))(
    'is one message within two minutes, if connections are %s and a firewall %s them',
    async (style, action) => {
      const fleet = await Fleet.start(uncheckedShop(style));
      const isRejected = action === 'rejects';
      const repair = fleet.network.impair({ from: ['app-1', 'app-2'], to: ['db-1'], port: 6_379, isRejected });

      expect(withoutStart(await onlyMessage(fleet))).toContain(
        'app-1 and app-2 cannot reach port 6379 (redis-server) on db-1; search-1 can, so the fault is on the path',
      );
      repair();
      await expectResolved(fleet);
    },
  );

  it.each([
    [
      ['app-1'],
      'app-1 cannot reach port 6379 (redis-server) on db-1; app-2 and search-1 can, so the fault is at app-1',
    ],
    [['app-1', 'app-2', 'search-1'], 'on db-1; no client can, so the fault is at the server or its firewall'],
  ])('is placed by comparing the clients, if %j fail', async (from, text) => {
    const fleet = await Fleet.start(uncheckedShop());
    fleet.network.impair({ from, to: ['db-1'], port: 6_379 });

    expect(withoutStart(await onlyMessage(fleet))).toContain(text);
  });

  it('is one message if a firewall drops all traffic between two tiers, which also cuts their gossip', async () => {
    const fleet = await Fleet.start(uncheckedShop());
    fleet.network.impair({ from: ['app-1', 'app-2'], to: ['db-1'] });

    expect(await onlyMessage(fleet)).toMatch(/^Critical: app-1 and app-2 cannot reach port 6379 .*on db-1/);
  });

  it('is one message if one client loses two servers, and outlasts a restart of its node', async () => {
    const fleet = await Fleet.start(uncheckedShop());
    fleet.network.impair({ from: ['lb-1'], port: 8_080 });

    expect(await onlyMessage(fleet)).toContain('it cannot reach other servers either, so the fault is at lb-1');
    fleet.machine('lb-1').node.restart();
    await fleet.run('8m');
    expect(fleet.takeTexts()).toEqual([]);
    expect(fleet.sentences()).toHaveLength(2);
  });
});

describe('an open port on a machine without systemd', () => {
  const start = (style: ServiceSpec['connections'] = 'pooled'): Promise<Fleet> =>
    Fleet.start(uncheckedShop(style, { services: [{ ...redis, restart: 'always' }], prepare: removeSystemd }));

  it('fails if its service crashes and is restarted between the scans', async () => {
    const fleet = await start();
    const database = fleet.machine('db-1').service('redis-server');
    database.crashesAfter = '23s';
    database.kill();

    expect(await onlyMessage(fleet, '5m')).toMatch(/^Critical: .* on db-1 .*port 6379 .*keeps closing and reopening/);
    database.crashesAfter = null;
    await expectResolved(fleet, '10m');
  });

  it('fails if it has moved to the loopback address while its clients keep trying', async () => {
    const fleet = await start();
    const database = fleet.machine('db-1').service('redis-server');
    database.isLoopbackOnly = true;
    database.restart();

    expect(await onlyMessage(fleet, '5m')).toMatch(/^Critical: .* on db-1 .*port 6379 .*only on the loopback address/);
    database.isLoopbackOnly = false;
    database.restart();
    await expectResolved(fleet, '10m');
  });

  it.each((['pooled', 'closed-by-server'] as const).slice(0, runsEverything ? undefined : 1))(
    'fails if it does not answer connections that are %s',
    async (style) => {
      const fleet = await start(style);
      const database = fleet.machine('db-1').service('redis-server');
      database.isHung = true;

      expect(await onlyMessage(fleet, '5m')).toMatch(/^Critical: .* on db-1 .*port 6379 .*does not answer its clients/);
      database.isHung = false;
      await expectResolved(fleet, '10m');
    },
  );
});

it('ordinary administration of a shop without checks sends no message', async () => {
  const fleet = await Fleet.start(uncheckedShop());
  const database = fleet.machine('db-1').service('redis-server');
  for (let i = 0; i < 6; i++) {
    database.restart();
    await fleet.run('1m');
  }
  database.stop();
  await fleet.run('3m');
  database.start();
  await fleet.run('3m');
  fleet.machine('db-1').reboot();
  await fleet.run('6m');
  for (const name of ['app-1', 'app-2']) fleet.machine(name).service('shop').calls = [];
  fleet.machine('search-1').service('worker').stop();
  database.isLoopbackOnly = true;
  database.restart();
  await fleet.run('7m');

  expect(fleet.takeTexts()).toEqual([]);
  expect(await learnedEdges(fleet)).toContain('shop.service on app-1 > port 6379 on db-1: idle');
});
