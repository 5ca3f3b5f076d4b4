import { expect, it } from 'vitest';
import { outgoing, Town } from './town.fixture.ts';

const shop = { group: '/system.slice/shop.service' };
const payments = '198.51.100.7';
const search = '198.51.100.8';

/** Lets the connections to two outside servers vanish together, and returns the client three minutes later. */
async function loseBothServers(refusingServers: string[] | null, refusalsPerTick: number, resetsPerTick = 0) {
  const town = new Town();
  const sockets = [...outgoing(2, payments, 8_443, shop), ...outgoing(2, search, 9_200, shop, 41_000)];
  const app = await town.add('app', sockets, (machine) => (machine.refusingServers = refusingServers));
  await town.run(5);
  app.sockets = [];
  app.rates = { ActiveOpens: refusalsPerTick, AttemptFails: refusalsPerTick, OutRsts: resetsPerTick };
  await town.run(3);
  return { texts: town.texts(), probed: app.probed };
}

it('a probe tells which of two lost servers refuses its client', async () => {
  const { texts, probed } = await loseBothServers([`${payments}:8443`], 5);
  expect(probed.filter((server) => server.startsWith(search)).length).toBeOneOf([1, 2, 3]);
  expect(texts).toEqual(['app cannot reach port 8443 outside the network']);
});

it.each([
  ['probes are switched off', null, 5, 0],
  ['the machine only refuses its own connections', [`${payments}:8443`], 5, 5],
  ['the client is no longer trying', [`${payments}:8443`], 0, 0],
])('no server is probed or blamed if %s', async (_title, refusingServers, refusals, resets) => {
  expect(await loseBothServers(refusingServers, refusals, resets)).toEqual({ texts: [], probed: [] });
});

it.each([
  [[`${payments}:8443`], ['app cannot reach port 8443 outside the network']],
  [[], []],
])(
  'a probe decides whether the refusals of a machine come from the lost server of an unknown program',
  async (refusing, texts) => {
    const town = new Town();
    const app = await town.add('app', outgoing(2, payments, 8_443), (machine) => (machine.refusingServers = refusing));
    await town.run(5);
    app.sockets = [];
    app.rates = { ActiveOpens: 5, AttemptFails: 5 };
    await town.run(3);
    expect(town.texts()).toEqual(texts);
  },
);

it('a named client that seems to be refused by a server which accepts the probe is only a note', async () => {
  const town = new Town();
  const app = await town.add('app', outgoing(2, payments, 8_443, shop), (machine) => (machine.refusingServers = []));
  await town.run(5);
  app.sockets = [];
  app.rates = { ActiveOpens: 5, AttemptFails: 5 };
  await town.run(3);
  expect(town.findings()).toMatchObject([{ cause: 'dependency-unreachable', isQuiet: true }]);
});

it('a server that has accepted one probe and then dies is still found', async () => {
  const town = new Town();
  const app = await town.add('app', outgoing(2, payments, 8_443), (machine) => (machine.refusingServers = []));
  await town.run(5);
  app.sockets = [];
  app.rates = { ActiveOpens: 5, AttemptFails: 5 };
  await town.run(1);
  expect(app.probed).not.toEqual([]);
  app.refusingServers = [`${payments}:8443`];
  await town.run(3);
  expect(town.texts()).toEqual(['app cannot reach port 8443 outside the network']);
});

it('a server that keeps accepting gets five probes', async () => {
  const town = new Town();
  const app = await town.add('app', outgoing(2, payments, 8_443, shop), (machine) => (machine.refusingServers = []));
  await town.run(5);
  app.sockets = [];
  app.rates = { ActiveOpens: 5, AttemptFails: 5 };
  await town.run(15);
  expect(app.probed).toHaveLength(5);
});
