import { describe, expect, it } from 'vitest';
import { type Need, parseSubject, subjectId } from '../../core/causes/subject.ts';
import { dependencyGraph } from './graph.ts';
import { listen, outgoing, type Socket, Town, type TownMachine } from './town.fixture.ts';

const refused = { ActiveOpens: 5, AttemptFails: 5 };
const retrying = { state: 'SYN-SENT', retransmits: 2 } as const;
const unit = (name: string) => ({ group: `/system.slice/${name}.service` });
const service = (name: string, port: number) => listen(port, port, name);

/** The servers have the addresses 192.0.2.2, 192.0.2.3 and so on. */
function start(ofClient: Socket[], ...ofServers: Socket[][]) {
  return startWithProbes(null, ofClient, ...ofServers);
}

/** @param refusingServers the servers that refuse the client's probes, or null if the client sends no probes */
async function startWithProbes(refusingServers: string[] | null, ofClient: Socket[], ...ofServers: Socket[][]) {
  const town = new Town();
  const client = await town.add('client', ofClient, (machine) => (machine.refusingServers = refusingServers));
  const servers: TownMachine[] = [];
  for (const [i, sockets] of ofServers.entries()) {
    servers.push(await town.add(`server-${i + 1}`, sockets));
    town.connect(client, '192.0.2.1', servers[i]!, `192.0.2.${i + 2}`);
  }
  await town.run(5);
  const needsOf = (type: 'unit' | 'port', name: string): readonly Need[] =>
    dependencyGraph(town.view()).needsOf?.(parseSubject(subjectId(type, client.id, name))) ?? [];
  return { town, client, first: servers[0]!, second: servers[1]!, needsOf };
}

describe('two servers of one client', () => {
  it.each([
    ['one program at one port', 'app', ['shop', 8_000], ['shop', 8_000], true],
    ['numbered replicas at one port', 'app', ['db-1', 5_432], ['db-replica-2', 5_432], true],
    ['two databases of one application', 'app', ['postgresql', 5_432], ['postgresql', 5_432], false],
    ['two databases behind a balancer', 'haproxy', ['postgresql', 5_432], ['postgresql', 5_432], true],
    ['two programs at one port', 'haproxy', ['shop', 8_000], ['blog', 8_000], false],
    ['two colours', 'app', ['cart-blue', 8_201], ['cart-green', 9_000], true],
    ['numbered instances behind a balancer', 'nginx', ['shop@1', 8_001], ['shop@2', 8_002], true],
    ['numbered instances of an application', 'app', ['redis@1', 6_379], ['redis@2', 6_380], false],
    ['one program at two ports', 'nginx', ['gunicorn', 8_001], ['gunicorn', 8_002], false],
  ] as const)('are a pool or not: %s', async (_title, name, [nameOfA, portOfA], [nameOfB, portOfB], isPool) => {
    const { needsOf } = await start(
      [...outgoing(1, '192.0.2.2', portOfA, unit(name)), ...outgoing(1, '192.0.2.3', portOfB, unit(name), 41_000)],
      [service(nameOfA, portOfA)],
      [service(nameOfB, portOfB)],
    );
    const [a, b] = needsOf('unit', `${name}.service`);

    expect([a?.state, b?.state]).toEqual(['working', 'working']);
    expect(a?.pool !== undefined && a.pool === b?.pool).toBe(isPool);
  });
});

it.each([
  ['at the same time', 0, 1],
  ['minutes apart', 2, 2],
])('two ports of a server that are blocked %s', async (_title, minutes, subjects) => {
  const uses = (first: object, second: object) => [
    ...outgoing(1, '192.0.2.2', 5_432, { ...unit('app'), ...first }),
    ...outgoing(1, '192.0.2.2', 6_379, { ...unit('app'), ...second }, 41_000),
  ];
  const { town, client } = await start(uses({}, {}), [service('postgresql', 5_432), service('redis', 6_379)]);
  client.sockets = uses(retrying, {});
  await town.run(minutes);
  client.sockets = uses(retrying, retrying);
  await town.run(3);

  expect(town.findings()).toHaveLength(2);
  expect(new Set(town.findings().map(({ about }) => about)).size).toBe(subjects);
});

it.each([
  ['postgresql', 5_432, 'idle'],
  ['nginx', 80, undefined],
])('%s in front of a dead server of the same program at port %i has an edge that is %s', async (name, port, state) => {
  const sockets = [service(name, port), ...outgoing(1, '192.0.2.2', port, unit(name))];
  const { town, first, needsOf } = await start(sockets, [service(name, port)]);
  first.sockets = [];
  await town.run(1);
  expect(needsOf('unit', `${name}.service`).map((need) => need.state)).toEqual([state]);
});

it('an edge does not fail in the graph while its server accepts the probe', async () => {
  const { town, client, needsOf } = await startWithProbes([], outgoing(1, '192.0.2.2', 5_432, unit('app')), [
    service('db', 5_432),
  ]);
  Object.assign(client, { sockets: [], rates: refused });
  await town.run(3);
  expect(town.findings()).toMatchObject([{ isQuiet: true }]);
  expect(needsOf('unit', 'app.service').map(({ state }) => state)).toEqual([undefined]);
});

it('the alert about two refused clients stays in the graph although the server accepts their probes', async () => {
  const sockets = outgoing(1, '192.0.2.2', 5_432, unit('app'));
  const { town, client, first, needsOf } = await startWithProbes([], sockets, [service('db', 5_432)]);
  const other = await town.add('other', sockets, (machine) => (machine.refusingServers = []));
  town.connect(other, '192.0.2.9', first, '192.0.2.2');
  await town.run(5);
  for (const machine of [client, other]) Object.assign(machine, { sockets: [], rates: refused });
  await town.run(3);
  const [finding] = town.findings();
  expect(finding).toMatchObject({ isQuiet: false, evidence: { failingClients: 2 } });
  expect(needsOf('unit', 'app.service').map(({ subject }) => subject)).toContain(finding?.about);
});

it('a lost server of a balancer stays in its pool, and is a note until the last server is lost too', async () => {
  const backend = (address: string, more = {}) => outgoing(1, address, 8_000, { ...unit('haproxy'), ...more });
  const shop = [service('shop', 8_000)];
  const { town, client, first, needsOf } = await start([...backend('192.0.2.2'), ...backend('192.0.2.3')], shop, shop);
  const stoppedAtMs = town.time.now().wallMs;
  first.sockets = [];
  Object.assign(client, { sockets: backend('192.0.2.3'), rates: refused });
  await town.run(8);

  const needs = needsOf('unit', 'haproxy.service');
  expect(needs.map(({ state }) => state)).toEqual(['failing', 'failing', 'working']);
  expect(new Set(needs.map(({ pool }) => pool))).toEqual(new Set([expect.any(String)]));
  expect(needs[0]?.failingSinceMs).toSatisfy((atMs: number) => atMs > stoppedAtMs && atMs < stoppedAtMs + 60_000);
  expect(town.findings()).toMatchObject([{ isQuiet: true, evidence: { servedBy: 'server-2' } }]);
  client.sockets = backend('192.0.2.3', retrying);
  await town.run(3);
  expect(town.findings()).toMatchObject([{ isQuiet: false }, { isQuiet: false }]);
});

it('the second server of a fallback list joins the pool within 90 s of its first use', async () => {
  const geo = [service('geo', 8_400)];
  const { town, client, first, needsOf } = await start(outgoing(1, '192.0.2.2', 8_400, unit('billing')), geo, geo);
  first.sockets = [];
  Object.assign(client, { sockets: outgoing(9, '192.0.2.3', 8_400, { state: 'TIME-WAIT' }), rates: refused });
  await town.run(1.5);

  expect(needsOf('unit', 'billing.service').at(-1)).toMatchObject({ state: 'working', pool: expect.any(String) });
  await town.run(10);
  expect(town.findings().filter(({ isQuiet }) => !isQuiet)).toEqual([]);
});

it.each([
  ['a near port that has just got its first connection', 8_202, 1, true],
  ['a near port that has long been in use', 8_202, 30, false],
  ['a distant port', 6_379, 1, false],
])('a closed port is replaced or not by %s', async (_title, port, minutes, isQuiet) => {
  const old = outgoing(1, '192.0.2.2', 8_201, unit('proxy'));
  const next = outgoing(1, '192.0.2.2', port, unit('proxy'), 41_000);
  const { town, client, first } = await start(old, [service('web', 8_201)]);
  first.sockets = [service('web', 8_201), service('web', port)];
  client.sockets = [...old, ...next];
  await town.run(minutes);
  first.sockets = [service('web', port)];
  Object.assign(client, { sockets: next, rates: refused });
  await town.run(8);

  expect(town.findings()).toMatchObject([{ evidence: { port: 8_201 }, isQuiet }]);
});

it.each([
  ['a guess on a machine with units', service('login', 8_443), true],
  ['known on a machine without units', listen(8_443), undefined],
])('the client of an edge without a name is %s', async (_title, listener, isGuess) => {
  const { needsOf } = await start([listener, ...outgoing(1, '192.0.2.2', 6_379)], [listen(6_379)]);

  expect([...needsOf('port', '8443'), ...needsOf('unit', '')].map((need) => need.isGuess)).toEqual([isGuess, isGuess]);
});

it.each([
  ['postgresql', 0],
  ['shop', 1],
])(
  '%s beside a local postgresql is a client that depends on the primary, unless it is that replica',
  async (name, clients) => {
    const server = [service('postgresql', 5_432)];
    const { town, first } = await start([...server, ...outgoing(1, '192.0.2.2', 5_432, unit(name))], server);
    expect(dependencyGraph(town.view()).clientsOf?.(parseSubject(subjectId('port', first.id, '5432')))).toHaveLength(
      clients,
    );
  },
);

it('an unnamed connection to a server of a balancer belongs to that balancer alone', async () => {
  const shop = [service('shop', 8_000)];
  const named = outgoing(1, '192.0.2.2', 8_000, unit('haproxy'));
  const { needsOf } = await start([...named, ...outgoing(9, '192.0.2.3', 8_000, { state: 'TIME-WAIT' })], shop, shop);

  expect([needsOf('unit', 'haproxy.service').length, needsOf('unit', '').length]).toEqual([2, 0]);
});

it.each([5_432, 5_433])(
  'two databases become a pool when their client moves to port %i of the second',
  async (port) => {
    const { town, client, first, needsOf } = await start(
      outgoing(1, '192.0.2.2', 5_432, unit('pgbouncer')),
      [service('postgresql', 5_432)],
      [service('postgresql', port)],
    );
    first.sockets = [];
    client.sockets = outgoing(1, '192.0.2.3', port, unit('pgbouncer'));
    await town.run(3);

    expect(needsOf('unit', 'pgbouncer.service').map(({ pool }) => pool)).toEqual([
      expect.any(String),
      expect.any(String),
    ]);
  },
);

it('a client that begins to use another program at a similar port is not served by that program', async () => {
  const { town, client, first, needsOf } = await start(
    outgoing(1, '192.0.2.2', 8_080, unit('shop')),
    [service('billing', 8_080)],
    [service('login', 8_081)],
  );
  first.sockets = [];
  client.sockets = outgoing(1, '192.0.2.3', 8_081, unit('shop'));
  await town.run(3);

  expect(needsOf('unit', 'shop.service').map(({ pool }) => pool)).toEqual([undefined, undefined]);
});
