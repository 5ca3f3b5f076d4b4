import { createHash } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import { parseSubject, subjectId } from '../../core/causes/subject.ts';
import { parseTcpSockets } from '../../machine/connections.ts';
import { dependencyGraph } from './graph.ts';
import { PortJudge } from './ports.ts';
import { incoming, listen, outgoing, type Socket, Town, type TownMachine } from './town.fixture.ts';

const appAddress = '192.0.2.1';
const dbAddress = '192.0.2.2';
const shop = { group: '/system.slice/shop.service' };
const desktop = '/user.slice/user-1000.slice/user@1000.service/app.slice';
const trace = { state: 'TIME-WAIT' } as const;
const retrying = { state: 'SYN-SENT', retransmits: 2 } as const;
const refused = { ActiveOpens: 5, AttemptFails: 5 };
const unreachable = 'app cannot reach port 6379 (user 0) on db, although the port is open';

/** Starts two peers. The database listens at port 6379. */
async function pair(
  ofApp: readonly Socket[] = outgoing(2, dbAddress, 6_379, shop),
  ofDb: readonly Socket[] = incoming(2, appAddress, 6_379),
): Promise<{ town: Town; app: TownMachine; db: TownMachine }> {
  const town = new Town();
  const app = await town.add('app', ofApp);
  const db = await town.add('db', [listen(6_379), ...ofDb]);
  town.connect(app, appAddress, db, dbAddress);
  return { town, app, db };
}

it('the parser reads the lines of a real kernel', () => {
  const sockets = parseTcpSockets(`
   0: 0100007F:BB90 0100007F:18EB 01 00000005:00000000 01:000000DC 00000004     0        0 117584 2 000000000285ffe3 332 4 30 1 -1
   1: 00000000000000000000000001000000:18EB 00000000000000000000000001000000:AEBE 06 00000000:00000000 03:00001764 00000000     0        0 0 3 0000000061971d58
   2: 0000000000000000FFFF00000100007F:18EB 0000000000000000FFFF00000100007F:BB98 08 00000000:00000004 00:00000000 00000000     0        0 118496 1 000000004bc66656 20 4 28 10 -1`);

  expect(sockets).toMatchObject([
    { localPort: 48_016, remoteAddress: '127.0.0.1', remotePort: 6_379, timer: 1, retransmits: 4, inode: '117584' },
    { localPort: 6_379, remoteAddress: '::1', state: 6, timer: 3, timerMs: 59_880, inode: '0' },
    { remoteAddress: '127.0.0.1', state: 8, unreadBytes: 4 },
  ]);
});

describe('an edge', () => {
  it.each([
    ['pooled connections', outgoing(2, dbAddress, 6_379, shop), [], 'app (shop.service) > db:6379'],
    ['traces at the client', outgoing(9, dbAddress, 6_379, trace), [], 'app > db:6379'],
    ['traces at the server', [], incoming(9, appAddress, 6_379, trace), 'app > db:6379'],
    ['connections within a machine', [], outgoing(1, '127.0.0.1', 6_379, shop), 'db (shop.service) > db:6379'],
    ['a service of a user', outgoing(1, dbAddress, 6_379, { group: `${desktop}/shop.service` }), [], 'app > db:6379'],
    ['connections to a server outside', outgoing(1, '198.51.100.7', 5_432), [], 'app > outside:5432'],
  ])('is learned from %s after two minutes', async (_title, ofApp, ofDb, edge) => {
    const { town } = await pair(ofApp, ofDb);
    await town.run(1.5);
    expect(town.edges()).toEqual([]);
    await town.run(2.5);
    expect(town.edges()).toEqual([`${edge} working`]);
  });

  it('to a node that is no peer is found by the port numbers of both ends, also over IPv6', async () => {
    const town = new Town();
    await town.add('app', outgoing(2, '2001:db8::2', 6_379, shop));
    await town.add('db', [listen(6_379), ...incoming(2, '2001:db8::1', 6_379)]);
    await town.add('other', [listen(6_379), ...incoming(500, '2001:db8::9', 6_379)]);
    await town.add('busy', outgoing(3, '192.0.2.2', 80, {}, 50_000));
    await town.add('web', [listen(80), ...incoming(90, '192.0.2.1', 80, trace, 50_000)]);
    await town.run(5);

    expect(town.edges()).toEqual(['app (shop.service) > db:6379 working', 'busy > web:80 working']);
  });

  it('is found although two clients of the server use the same port numbers', async () => {
    const town = new Town();
    await town.add('app-1', outgoing(2, dbAddress, 6_379, shop));
    await town.add('app-2', outgoing(2, dbAddress, 6_379, shop));
    await town.add('db', [listen(6_379), ...incoming(2, appAddress, 6_379), ...incoming(2, '192.0.2.3', 6_379)]);
    await town.run(5);

    expect(town.edges()).toEqual(['app-1 (shop.service) > db:6379 working', 'app-2 (shop.service) > db:6379 working']);
  });

  it('follows an address that moves to another member, and ends at no member once the address leaves them', async () => {
    const town = new Town();
    const app = await town.add('app', outgoing(2, '192.0.2.50', 5_432, shop));
    const first = await town.add('db-1', [listen(5_432), ...incoming(2, appAddress, 5_432)]);
    const second = await town.add('db-2', [listen(5_432)], (db) => (db.rates = { PassiveOpens: 1 }));
    await town.run(8);
    expect(town.edges()).toEqual(['app (shop.service) > db-1:5432 working']);

    app.sockets = outgoing(2, '192.0.2.50', 5_432, shop, 41_000);
    first.sockets = [listen(5_432)];
    second.sockets = [listen(5_432), ...incoming(2, appAddress, 5_432, {}, 41_000)];
    await town.run(3);
    expect(town.edges()).toEqual(['app (shop.service) > db-2:5432 working']);

    app.sockets = outgoing(2, '192.0.2.50', 5_432, shop, 42_000);
    second.sockets = [listen(5_432)];
    await town.run(15);
    expect(town.edges().filter((edge) => edge.endsWith('working'))).toEqual([
      'app (shop.service) > outside:5432 working',
    ]);
  });

  it('is not learned from probes of a virtual address, which only the server sees', async () => {
    const { town, app } = await pair([], incoming(6, appAddress, 6_379, trace));
    town.time.scheduler.every(5_000, () => app.onOwnAttempt('192.0.2.50', 6_379));
    await town.run(10);

    expect(town.edges()).toEqual([]);
  });

  it('of short connections gets its name from the first scan that finds one of them open', async () => {
    const { town, app } = await pair(outgoing(9, dbAddress, 6_379, trace), []);
    await town.run(8);
    app.sockets = outgoing(1, dbAddress, 6_379, shop);
    await town.run(1.25);

    expect(town.edges()).toEqual(['app (shop.service) > db:6379 working']);
  });

  it.each([
    ['the member that accepts them', dbAddress, [15], ['app > db-0:6379 working']],
    ['nowhere if the member accepts none', dbAddress, [0], []],
    ['nowhere if the member accepts far more', dbAddress, [200], []],
    ['nowhere if two members may accept them', dbAddress, [15, 15], []],
    ['nowhere if the server is in another subnet than all members', '198.51.100.7', [15], []],
    ['outside if no member has the port', dbAddress, [], ['app > outside:6379 working']],
  ])('of short connections to an unknown address leads %s', async (_title, address, acceptRates, edges) => {
    const town = new Town();
    const app = await town.add('app', outgoing(30, address, 6_379, trace));
    town.connect(app, appAddress, await town.add('seed'), '192.0.2.9');
    for (const [i, rate] of acceptRates.entries())
      await town.add(`db-${i}`, [listen(6_379)], (db) => (db.rates = { PassiveOpens: rate }));
    await town.run(4.5);
    expect(town.edges()).toEqual(edges);
    await town.run(20);
    expect(town.edges()).toEqual(edges);
  });

  it('of lasting connections leads outside only after the members with that port have had time to answer', async () => {
    const { town } = await pair(outgoing(2, '192.0.2.7', 6_379), []);
    await town.run(4);
    expect(town.edges()).toEqual([]);
    await town.run(2);
    expect(town.edges()).toEqual(['app > outside:6379 working']);
  });

  it('is not learned from SSH, a login session, a desktop, cron, or the connections and probes of Starling', async () => {
    const { town, app } = await pair(
      [
        listen(9_740, 77),
        ...outgoing(1, dbAddress, 22),
        ...outgoing(1, dbAddress, 9_740),
        ...outgoing(1, dbAddress, 443, { inode: 78 }),
        ...outgoing(1, dbAddress, 5_432, { group: '/user.slice/user-1000.slice/session-4.scope' }),
        ...outgoing(1, dbAddress, 8_443, { group: `${desktop}/app-gnome-firefox-4711.scope` }),
        ...outgoing(1, dbAddress, 993, { group: `${desktop}/app-org.kde.kmail2@0f3a.service` }),
        ...outgoing(1, dbAddress, 873, { group: '/system.slice/cron.service' }),
        ...outgoing(6, dbAddress, 80, trace),
      ],
      incoming(6, appAddress, 6_379, trace),
    );
    for (const inode of [77, 78]) app.host.links.set(`/proc/self/fd/${inode}`, `socket:[${inode}]`);
    for (const port of [80, 6_379]) town.time.scheduler.every(5_000, () => app.onOwnAttempt(dbAddress, port));
    await town.run(10);

    expect(town.edges()).toEqual([]);
  });

  it('that is no longer used becomes idle, is never a finding, and fades', async () => {
    const { town, app } = await pair();
    await town.run(20);
    app.sockets = [];
    await town.run(7);
    expect([town.edges(), town.texts()]).toEqual([['app (shop.service) > db:6379 idle'], []]);
    await town.run(15);
    expect(town.edges()).toEqual([]);
  });

  it('survives a table that cannot be read', async () => {
    const { town, app } = await pair();
    await town.run(4);
    app.host.failures.set('/proc/net/tcp', 'EIO');
    await town.run(30);

    expect(town.edges()).toEqual(['app (shop.service) > db:6379 working']);
  });

  it('is not learned in a pod, or if the learning is off', async () => {
    const town = new Town();
    const sockets = outgoing(1, dbAddress, 6_379);
    await town.add('pod', sockets, ({ host }) => (host.system = { ...host.system, container: 'pod' }));
    await town.add('off', sockets, undefined, 'false');
    await town.run(5);

    expect([town.payloads, town.machines.map(({ tableReads }) => tableReads)]).toEqual([[], [0, 0]]);
  });
});

describe('a path that worked', () => {
  it.each([
    ['new connections get no answer', outgoing(1, dbAddress, 6_379, retrying), { TCPTimeouts: 5 }],
    ['open connections get no answer', outgoing(2, dbAddress, 6_379, { retransmits: 5 }), { TCPTimeouts: 5 }],
    ['connections are refused', [], refused],
  ])('fails within 90 s if %s, and recovers with the next connection', async (_title, sockets, rates) => {
    const { town, app } = await pair();
    await town.run(5);
    const healthy = app.sockets;
    Object.assign(app, { sockets, rates });
    await town.run(0.5);
    expect(town.texts()).toEqual([]);
    await town.run(1);
    expect(town.texts()).toEqual([unreachable]);
    await town.run(90);
    expect(town.texts()).toEqual([unreachable]);
    expect(app.logged).toMatchObject([{ server: '192.0.2.2:6379', units: ['shop.service'] }]);
    Object.assign(app, { sockets: healthy, rates: {} });
    await town.run(1.25);
    expect(town.texts()).toEqual([]);
  });

  it.each([
    [
      'one connection of a pool is stuck',
      [...outgoing(2, dbAddress, 6_379), ...outgoing(1, dbAddress, 6_379, { retransmits: 9 }, 41_000)],
      {},
    ],
    [
      'old connections are stuck after a failover',
      [...outgoing(2, dbAddress, 6_379, { retransmits: 9 }), ...outgoing(2, '192.0.2.3', 6_379)],
      {},
    ],
    ['its client stops, and a proxy on the same machine is refused', [], { ...refused, OutRsts: 5 }],
    [
      'a NAT has forgotten its idle connections, and its next connection works',
      [...outgoing(2, dbAddress, 6_379, { retransmits: 9 }), ...outgoing(1, dbAddress, 6_379, {}, 41_000)],
      {},
    ],
    ['its client stops during a half-open port scan', [], { AttemptFails: 500 }],
    [
      'a server fails that has never worked',
      [...outgoing(2, dbAddress, 6_379), ...outgoing(1, dbAddress, 81, retrying)],
      {},
    ],
  ])('is no finding if %s', async (_title, sockets, rates) => {
    const { town, app } = await pair();
    await town.run(5);
    Object.assign(app, { sockets, rates });
    await town.run(8);

    expect(town.texts()).toEqual([]);
  });

  it('and fails at one client alone is only a claim about the port, which mutes no fault of the server', async () => {
    const { town, app, db } = await pair();
    const other = await town.add('other', outgoing(2, dbAddress, 6_379, shop));
    town.connect(other, '192.0.2.3', db, dbAddress);
    await town.run(5);
    Object.assign(app, { sockets: outgoing(1, dbAddress, 6_379, retrying), rates: { TCPTimeouts: 5 } });
    await town.run(1.5);
    expect(town.findings()).toMatchObject([{ evidence: { place: 'client' } }]);
    const port = parseSubject(subjectId('port', db.id, '6379'));
    expect(dependencyGraph(town.view()).needsOf?.(port)).toMatchObject([{ isGuess: true }]);
  });

  it.each([
    [4, 'working'],
    [10, 'suspect'],
  ])('with a first attempt under way, %i s after the last short connection, is %s', async (age, state) => {
    const { town, app } = await pair(outgoing(9, dbAddress, 6_379, trace), []);
    await town.run(5);
    const attempt = outgoing(1, dbAddress, 6_379, { state: 'SYN-SENT' }, 41_000);
    app.sockets = [...outgoing(9, dbAddress, 6_379, { ...trace, age }), ...attempt];
    await town.run(0.5);

    expect(town.edges()).toEqual([`app > db:6379 ${state}`]);
  });

  it('fails by refusals also on a machine that sends resets all day, and names the client as the subject', async () => {
    const { town, app } = await pair();
    app.rates = { OutRsts: 30 };
    await town.run(10);
    Object.assign(app, { sockets: [], rates: { ...refused, OutRsts: 30 } });
    await town.run(1.5);

    expect(town.findings()).toMatchObject([{ text: unreachable, subject: { nodes: [app.id] } }]);
  });

  it('is not blamed for refusals if its client has ended', async () => {
    const { town, app } = await pair();
    app.host.links.set('/run/systemd/units/invocation:cron.service', 'a');
    await town.run(5);
    Object.assign(app, { sockets: [], rates: refused });
    await town.run(3);

    expect(town.texts()).toEqual([]);
  });

  it('is only a note if its client is an exporter', async () => {
    const { town, app } = await pair(outgoing(2, dbAddress, 6_379, { group: '/system.slice/redis-exporter.service' }));
    await town.run(5);
    Object.assign(app, { sockets: [], rates: refused });
    await town.run(3);

    expect(town.findings()).toMatchObject([{ isQuiet: true }]);
  });

  it('is not blamed for the refused probes of Starling, or for refusals that are usual on the machine', async () => {
    for (const isOwn of [true, false]) {
      const { town, app } = await pair();
      if (!isOwn) app.rates = refused;
      await town.run(10);
      if (isOwn) town.time.scheduler.every(3_000, () => app.onOwnRefusal('192.0.2.9', 80));
      Object.assign(app, { sockets: [], rates: refused });
      await town.run(5);
      expect(town.texts()).toEqual([]);
    }
  });

  it('waits five minutes for a closed port, and is reported only once if the client later retries rarely', async () => {
    const { town, app, db } = await pair();
    await town.run(5);
    db.sockets = [];
    Object.assign(app, { sockets: [], rates: refused });
    await town.run(4.5);
    expect(town.texts()).toEqual([]);
    await town.run(2.5);
    expect(town.texts()).toEqual(['app cannot reach port 6379 (user 0) on db; the port is closed']);
    app.rates = {};
    await town.run(8);
    app.sockets = outgoing(1, dbAddress, 6_379, retrying);
    await town.run(8);
    expect([town.texts(), town.edges()]).toEqual([[], []]);
  });

  it('is only a note if one machine loses one of several outside servers with the same port', async () => {
    const working = outgoing(1, '198.51.100.7', 443);
    const { town, app } = await pair([...working, ...outgoing(1, '198.51.100.8', 443)]);
    await town.run(5);
    app.sockets = [...working, ...outgoing(1, '198.51.100.8', 443, retrying)];
    await town.run(3);

    expect(town.findings()).toMatchObject([{ text: 'app cannot reach port 443 outside the network', isQuiet: true }]);
    // A scan can miss the short connections to the server that works.
    app.sockets = outgoing(1, '198.51.100.8', 443, retrying);
    await town.run(2);
    expect(town.findings()).toMatchObject([{ isQuiet: true }]);
    await town.run(5);
    expect(town.findings()).toMatchObject([{ isQuiet: false }]);
  });

  it('stays a note if two machines each lose one of their outside web servers', async () => {
    const sockets = (lost: string, state?: typeof retrying) => [
      ...outgoing(1, '198.51.100.7', 443),
      ...outgoing(1, lost, 443, state),
    ];
    const { town, app, db } = await pair(sockets('198.51.100.8'), sockets('198.51.100.9'));
    await town.run(5);
    app.sockets = sockets('198.51.100.8', retrying);
    db.sockets = sockets('198.51.100.9', retrying);
    await town.run(3);

    expect(town.findings()).toMatchObject([{ evidence: { failingClients: 2 }, isQuiet: true }]);
  });

  it('stays a note if another machine loses a packet to some outside server with the same port', async () => {
    const working = outgoing(1, '198.51.100.7', 443);
    const { town, app, db } = await pair([...working, ...outgoing(1, '198.51.100.8', 443)], working);
    await town.run(5);
    app.sockets = [...working, ...outgoing(1, '198.51.100.8', 443, retrying)];
    await town.run(3);
    Object.assign(db, { sockets: outgoing(1, '198.51.100.7', 443, retrying), rates: { TCPTimeouts: 5 } });
    await town.run(0.5);

    expect(town.edges()).toContain('db > outside:443 suspect');
    expect(town.findings()).toMatchObject([{ isQuiet: true }]);
  });
});

describe('a port with regular clients', () => {
  const noFlows = { outgoing: [], incoming: [], unserved: new Map() };
  const listener = {
    port: 80,
    inodes: ['1'],
    isLoopbackOnly: false,
    waiting: 0,
    owner: '',
    container: '',
    isRestartedByHand: false,
  };
  const info = (lastSentMs: number): string => `bytes_sent:90 bytes_received:80 lastsnd:${lastSentMs}`;

  it.each([
    ['does not answer if requests wait and nothing is sent', { unread: 14, info: info(90_000) }, 'unanswered'],
    ['works if it still sends answers', { unread: 14, info: info(300) }, 'open'],
    ['works if it is a slow one-way receiver', { unread: 60_000, info: 'bytes_received:9000000' }, 'open'],
    ['works if it has leaked some connections', { state: 'CLOSE-WAIT', info: info(90_000) }, 'open'],
  ] as const)('%s', async (_title, more, state) => {
    const { town, db } = await pair();
    await town.run(5);
    db.sockets = [listen(6_379), ...incoming(2, appAddress, 6_379, more)];
    await town.run(3);

    expect(town.portStates(db)).toEqual([`6379 ${state}`]);
  });

  it('works if it answers its rare requests, and leaks each connection that a load balancer closes', async () => {
    const { town, db } = await pair();
    await town.run(5);
    const answered = { state: 'CLOSE-WAIT', unread: 1, info: `${info(60_000)} lastrcv:60004` } as const;
    const states = new Set<string>();
    for (let leaked = 1; leaked <= 5; leaked++) {
      db.sockets = [listen(6_379), ...incoming(leaked, appAddress, 6_379, answered)];
      await town.run(1);
      states.add(town.portStates(db).join());
    }

    expect([...states]).toEqual(['6379 open']);
  });

  it.each([
    [4, 6_379, 'open'],
    [5, 6_379, 'restarting'],
    [9, 8_000, 'open'],
  ])('after %i restarts of port %i is %s', async (restarts, port, state) => {
    const { town, db } = await pair();
    await town.run(5);
    for (let i = 1; i <= restarts; i++) {
      db.sockets = [listen(port, i), ...incoming(2, appAddress, 6_379)];
      await town.run(0.5);
    }

    expect(town.portStates(db)).toContain(`${port} ${state}`);
  });

  it.each([
    ['one container', () => 'a', 'restarting'],
    ['a new container each time', (run: number) => String(run), 'open'],
  ])('after nine runs of %s has the right state', (_title, containerOf, state) => {
    const judge = new PortJudge();
    for (let run = 0; run < 9; run++) {
      judge.onListeners([{ ...listener, inodes: [String(run)], container: containerOf(run) }], false, atMinute(run));
      judge.onFlows(noFlows, new Set([80]), () => false, run * 60_000);
    }
    expect(judge.list(9 * 60_000)[0]?.state).toBe(state);
  });

  it.each([
    [true, 'loopback'],
    [false, 'rebound'],
  ])('has moved to the loopback address only if this node saw it elsewhere (always there: %s)', (wasLocal, state) => {
    const judge = new PortJudge();
    for (let minute = 0; minute < 9; minute++) {
      judge.onListeners([{ ...listener, isLoopbackOnly: wasLocal || minute > 4 }], true, atMinute(minute));
      judge.onFlows(noFlows, new Set([80]), () => false, minute * 60_000);
    }
    expect(judge.list(9 * 60_000)[0]?.state).toBe(state);
  });
});

it('no published byte has an address, or a hash of an address, and the records do not depend on the addresses', async () => {
  const publish = async (subnet: string): Promise<Buffer> => {
    const town = new Town();
    const unit = { group: `/system.slice/tunnel@${subnet}.7.service` };
    const app = await town.add('app', [
      ...outgoing(2, `${subnet}.2`, 6_379),
      ...outgoing(1, `${subnet}.7`, 5_432, unit),
    ]);
    await town.add('db', [listen(6_379), ...incoming(2, `${subnet}.1`, 6_379)]);
    await town.run(5);
    app.sockets = [...outgoing(1, `${subnet}.2`, 6_379, retrying), ...outgoing(1, `${subnet}.7`, 5_432, retrying)];
    await town.run(3);
    expect(town.texts()).toHaveLength(2);
    return Buffer.concat([...town.payloads.map(({ bytes }) => bytes), Buffer.from(JSON.stringify(town.findings()))]);
  };
  const sent = await publish('192.0.2');

  expect(sent.equals(await publish('198.51.100'))).toBe(true);
  for (const form of ['192.0.2', Buffer.of(192, 0, 2), createHash('sha256').update(dbAddress).digest().subarray(0, 4)])
    expect(sent.includes(form)).toBe(false);
});

it('a large table is read rarely, also while the counters keep rising, and a machine without connections only once', async () => {
  const town = new Town();
  const busy = await town.add('busy', outgoing(9_000, dbAddress, 6_379));
  const idle = await town.add('idle');
  busy.rates = { ActiveOpens: 900, TCPTimeouts: 50 };
  await town.run(30);

  expect(busy.tableReads).toBeLessThanOrEqual(12);
  expect(idle.tableReads).toBe(1);
});

function atMinute(minute: number): { monotonicMs: number; wallMs: number } {
  return { monotonicMs: minute * 60_000, wallMs: minute * 60_000 };
}
