/** "Resolved" needs a good observation of the harm. The end of a finding, of a watch or of a node's run is none. */
import { expect, it } from 'vitest';
import { MadeUpCluster } from './rig/cluster.ts';
import { Fleet } from './rig/fleet.ts';
import { application, hosts, postgresql } from './rig/layouts.ts';

const resolved = expect.stringMatching(/^Resolved/) as unknown;

function startShop(): Promise<Fleet> {
  return Fleet.start({
    warmUp: '4m',
    machines: [
      { name: 'app-1', isSender: true, services: [{ ...application, calls: ['db-1:5432'] }] },
      { name: 'db-1', services: [{ ...postgresql, name: 'postgresql', startup: '25s' }] },
    ],
    policy: { checks: { shop: 'http://app-1:8080/' } },
  });
}

it('a closed port that returns on the loopback address stays one incident', async () => {
  const fleet = await startShop();
  const database = fleet.machine('db-1').service('postgresql');
  database.isLoopbackOnly = true;
  database.restart();
  await fleet.run('4m');
  expect(fleet.takeTexts(), fleet.describe()).toEqual([
    expect.stringMatching(/^Critical: shop is down, .*because .*port 5432 has stopped listening/),
    expect.stringMatching(/^Critical: shop is down, .*because .*only on the loopback address/),
  ]);
  database.isLoopbackOnly = false;
  database.restart();
  await fleet.run('3m');
  expect(fleet.takeTexts(), fleet.describe()).toEqual([resolved]);
});

it('a hang of two minutes is announced before it is over', async () => {
  const fleet = await Fleet.start({
    warmUp: '4m',
    machines: [
      { name: 'app-1', isSender: true, services: [{ ...application, polls: ['db-1:5432'] }] },
      { name: 'db-1', services: [{ ...postgresql, name: 'postgresql' }] },
    ],
  });
  const database = fleet.machine('db-1').service('postgresql');
  database.isHung = true;
  await fleet.run('2m');
  expect(fleet.takeTexts(), fleet.describe()).toEqual([expect.stringContaining('does not answer its clients')]);

  database.isHung = false;
  await fleet.run('3m');
  expect(fleet.takeTexts(), fleet.describe()).toEqual([resolved]);
});

it.each([
  ['hangs again is not resolved', true, 0],
  ['answers again is resolved', false, 1],
])('after a reboot, a service that %s', async (_, isHung, count) => {
  const fleet = await Fleet.start({
    warmUp: '4m',
    machines: [
      { name: 'app-1', isSender: true, services: [{ ...application, polls: ['db-1:5432'] }] },
      { name: 'db-1', services: [{ ...postgresql, name: 'postgresql' }] },
    ],
  });
  const database = fleet.machine('db-1').service('postgresql');
  database.isHung = true;
  await fleet.run('3m');
  expect(fleet.takeTexts(), fleet.describe()).toEqual([expect.stringContaining('does not answer its clients')]);

  fleet.machine('db-1').reboot();
  await fleet.run('15s');
  database.isHung = isHung;
  await fleet.run('5m');
  expect(
    fleet.takeTexts().filter((text) => text.includes('works again')),
    fleet.describe(),
  ).toHaveLength(count);
});

it.each([
  ['has no clients is no longer measured', false, /^No longer measured/],
  ['serves its clients is resolved', true, /^Resolved/],
])('after a restart, a hung service that %s', async (_, hasClients, expected) => {
  const fleet = await Fleet.start({
    warmUp: '4m',
    machines: [
      {
        name: 'app-1',
        isSender: true,
        services: [{ ...application, polls: ['db-1:5432'], connections: 'closed-by-client' }],
      },
      { name: 'db-1', services: [{ ...postgresql, name: 'postgresql' }] },
    ],
  });
  const database = fleet.machine('db-1').service('postgresql');
  database.isHung = true;
  await fleet.run('3m');
  expect(fleet.takeTexts(), fleet.describe()).toEqual([expect.stringContaining('does not answer its clients')]);

  if (!hasClients) fleet.machine('app-1').service(application.name).polls = [];
  database.isHung = !hasClients;
  database.restart();
  await fleet.run('4m');
  expect(fleet.takeTexts(), fleet.describe()).toEqual([expect.stringMatching(expected)]);
});

async function blockDatabase(clients = ['app-1'], servers = ['db-1']) {
  const calls = servers.map((name) => `${name}:5432`);
  const fleet = await Fleet.start({
    warmUp: '6m',
    machines: [
      { name: 'watcher', isSender: true },
      ...clients.map((name) => ({ name, services: [{ ...application, calls }] })),
      ...servers.map((name) => ({ name, services: [{ ...postgresql, startup: '70s' as const }] })),
    ],
  });
  const repair = fleet.network.impair({ to: servers, port: 5_432 });
  await fleet.run('3m');
  expect(fleet.takeTexts().join(), fleet.describe()).toContain('cannot reach port 5432');
  return { fleet, repair };
}

it.each([
  ['its server', ['db-1'], ['app-1'], ['db-1']],
  ['its client', ['app-1'], ['app-1'], ['db-1']],
  ['all its clients', ['app-1', 'app-2'], ['app-1', 'app-2'], ['db-1']],
  ['all the servers of its client', ['db-1', 'db-2'], ['app-1'], ['db-1', 'db-2']],
])('a blocked port is not resolved by the death of %s', async (_, dying, clients, servers) => {
  const { fleet } = await blockDatabase(clients, servers);
  for (const name of dying) fleet.machine(name).cutPower();
  await fleet.run('3m');
  expect(fleet.takeTexts(), fleet.describe()).toEqual([expect.stringMatching(/^Critical: .* missing/)]);
  for (const name of dying) fleet.machine(name).boot();
  await fleet.run('8m');
  expect(fleet.takeTexts(), fleet.describe()).toEqual([
    expect.stringMatching(/^Resolved: (?!.*can reach).* is back/s),
    expect.stringMatching(/^Critical: .*cannot reach port 5432/),
  ]);
});

it.each([
  ['a reboot of its server', (fleet: Fleet) => fleet.machine('db-1').reboot('90s')],
  ['a reboot of its client', (fleet: Fleet) => fleet.machine('app-1').reboot('90s')],
  ['a restart of its service', (fleet: Fleet) => fleet.machine('db-1').service(postgresql.name).restart()],
])('a blocked port is not resolved by %s, but by its repair', async (_, act) => {
  const { fleet, repair } = await blockDatabase();
  act(fleet);
  await fleet.run('8m');
  expect(fleet.takeTexts(), fleet.describe()).toEqual([]);
  repair();
  await fleet.run('5m');
  expect(fleet.takeTexts(), fleet.describe()).toEqual([resolved]);
});

const causeUnseen = expect.stringMatching(/^Critical: shop is down.*its cause can no longer be observed/);

// The files of an earlier release have no usual waits, so the restarted nodes do not find the cause again.
it.each([
  ['a restart', true, []],
  ['an upgrade', false, [causeUnseen]],
])('a locked database is not resolved by %s of the nodes', async (_, hasStoredWaits, atRestart) => {
  const fleet = await startShop();
  const database = fleet.machine('db-1').service('postgresql');
  database.isBlocked = true;
  await fleet.run('1m');
  expect(fleet.takeTexts().at(-1)).toMatch(/^Critical: shop is down.*\n1\. .*keeps its clients waiting/);
  for (const { node } of fleet.machines) {
    node.stop(() => {
      if (!hasStoredWaits) node.storedFiles.delete('usual-waits.json');
      node.start();
    });
  }
  await fleet.run('4m');
  expect(fleet.takeTexts(), fleet.describe()).toEqual(atRestart);
  database.isBlocked = false;
  await fleet.run('2m');
  expect(fleet.takeTexts(), fleet.describe()).toEqual([resolved]);
});

it.each(['db-1', 'app-1'])('a hang without a check is not resolved by a restart of the node of %s', async (name) => {
  const fleet = await Fleet.start({
    warmUp: '4m',
    machines: [
      {
        name: 'app-1',
        isSender: true,
        services: [{ ...application, calls: ['db-1:5432'], connections: 'closed-by-client' }],
      },
      { name: 'db-1', services: [postgresql] },
    ],
  });
  const database = fleet.machine('db-1').service(postgresql.name);
  database.isBlocked = true;
  await fleet.run('150s');
  expect(fleet.takeTexts(), fleet.describe()).toEqual([expect.stringMatching(/^Warning: .*keeps its clients waiting/)]);
  fleet.machine(name).node.restart();
  await fleet.run('3m');
  expect(fleet.takeTexts(), fleet.describe()).toEqual([]);
  database.isBlocked = false;
  await fleet.run('3m');
  expect(fleet.takeTexts(), fleet.describe()).toEqual([resolved]);
});

it('an overload of most machines outlasts a restart of their nodes, and ends when the stalls have ended', async () => {
  const fleet = await Fleet.start({ machines: hosts(3, (number) => ({ isSender: number === 1 })), warmUp: '1m' });
  const stall = async (count: number): Promise<void> => {
    for (let i = 0; i < count; i++) {
      for (const { node } of fleet.machines) node.pause('6s');
      await fleet.run('40s');
    }
  };
  await stall(5);
  expect(fleet.takeTexts()).toEqual([expect.stringMatching(/^Warning: most machines are overloaded/)]);
  for (const { node } of fleet.machines) node.restart();
  await fleet.run('90s');
  await stall(5);
  for (const { node } of fleet.machines) node.restart();
  // An overload ends 15 minutes after its last stall, with or without a restart.
  await fleet.run('14m');
  expect(fleet.takeTexts(), fleet.describe()).toEqual([]);
  await fleet.run('3m');
  expect(fleet.takeTexts(), fleet.describe()).toEqual([resolved]);
});

it('a dead workload whose namespace is taken off the list is no longer watched', async () => {
  const cluster = await MadeUpCluster.start({}, (prepared) => prepared.deploy('shop/pay', 1));
  const { fleet } = cluster;
  cluster.replacePods('shop/pay', 'crash');
  await fleet.until(() => fleet.takeTexts().some((text) => text.startsWith('Critical: shop/pay')));
  for (const { node } of fleet.machines) {
    node.settings['STARLING_WORKLOAD_NAMESPACES'] = '!shop';
    node.restart();
    await fleet.run('30s');
  }
  await fleet.run('1m');
  expect(fleet.takeTexts(), fleet.describe()).toEqual([expect.stringMatching(/^No longer watched: shop\/pay/)]);
});
