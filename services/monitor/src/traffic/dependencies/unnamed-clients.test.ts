import type { EngineEvent } from '@starling/gossip';
import { describe, expect, it } from 'vitest';
import { type Need, parseSubject, subjectId } from '../../core/causes/subject.ts';
import { healthyReport, serviceReportsKind } from '../common/service-reports.ts';
import { dependencyGraph } from './graph.ts';
import { incoming, listen, outgoing, type Socket, Town } from './town.fixture.ts';

const dbAddress = '192.0.2.2';
const cacheAddress = '192.0.2.3';
const shop = { group: '/system.slice/shop.service' };
const shortConnections = (address: string, port: number): Socket[] =>
  outgoing(9, address, port, { state: 'TIME-WAIT' });

/** Starts a client and two servers, and runs until the client has its edges and no longer looks up names. */
async function start(ofApp: readonly Socket[]) {
  const town = new Town();
  const app = await town.add('app', ofApp);
  const db = await town.add('db', [listen(6_379)]);
  const cache = await town.add('cache', [listen(6_379), listen(11_211)]);
  town.connect(app, '192.0.2.1', db, dbAddress);
  town.connect(app, '192.0.2.1', cache, cacheAddress);
  await town.run(8);
  const logErrorAbout = (port: number): void =>
    town.publish(app, serviceReportsKind, [
      { ...healthyReport, unit: 'shop.service', hasLog: true, namedPorts: [port] },
    ]);
  const needsOf = (unit: string): readonly Need[] =>
    dependencyGraph(town.view()).needsOf?.(parseSubject(subjectId('unit', app.id, unit))) ?? [];
  return { town, app, db, logErrorAbout, needsOf };
}

it('an unnamed client may be the application of its machine, but not its data store', async () => {
  const ports = [listen(8_000, 1, 'shop'), listen(5_432, 2, 'postgresql')];
  const { town, app } = await start([...ports, ...shortConnections(dbAddress, 6_379)]);
  const needsOf = (port: string): unknown =>
    dependencyGraph(town.view()).needsOf?.(parseSubject(subjectId('port', app.id, port)));
  expect(needsOf('8000')).toMatchObject([{ subject: subjectId('unit', app.id, ''), isGuess: true }]);
  expect(needsOf('5432')).toEqual([]);
});

describe('a unit whose error lines name a port', () => {
  it('becomes a client of the server with that port, and of no other server', async () => {
    const { db, logErrorAbout, needsOf } = await start([
      ...shortConnections(dbAddress, 6_379),
      ...shortConnections(cacheAddress, 11_211),
    ]);
    expect(needsOf('shop.service')).toEqual([]);
    logErrorAbout(6_379);

    expect(needsOf('shop.service')).toEqual([
      { subject: subjectId('port', db.id, '6379'), origin: 'learned', state: 'working' },
    ]);
    expect(needsOf('blog.service')).toEqual([]);
  });

  it('becomes no client if its machine uses several servers with that port', async () => {
    const { town, logErrorAbout, needsOf } = await start([
      ...shortConnections(dbAddress, 6_379),
      ...shortConnections(cacheAddress, 6_379),
    ]);
    logErrorAbout(6_379);

    expect(town.edges()).toHaveLength(2);
    expect(needsOf('shop.service')).toEqual([]);
  });

  it('gets no second edge if the kernel has already named the unit', async () => {
    const { db, logErrorAbout, needsOf } = await start(outgoing(2, dbAddress, 6_379, shop));
    logErrorAbout(6_379);

    expect(needsOf('shop.service')).toMatchObject([{ subject: subjectId('port', db.id, '6379') }]);
  });
});

it('a wait identifies a server of unknown address within 75 s, although no edge was known before', async () => {
  const town = new Town();
  const app = await town.add('app', [listen(443)]);
  const db = await town.add('db', [listen(3_306), ...incoming(9, '192.0.2.1', 3_306, { state: 'TIME-WAIT' }, 50_000)]);
  await town.add('other', [listen(3_306)]);
  await town.run(5);
  app.sockets = [listen(443), ...outgoing(5, dbAddress, 3_306, shop)];
  db.sockets = [listen(3_306), ...incoming(5, '192.0.2.1', 3_306)];
  const wait = { port: 3_306, longestMs: 5_000, sinceMs: town.time.now().wallMs, isStuck: false };
  town.publish(app, serviceReportsKind, [{ ...healthyReport, unit: 'shop.service', waits: [wait] }]);
  app.running.lookForCause?.([parseSubject(subjectId('port', app.id, '443'))]);
  await town.time.advance(75_000);
  expect(town.edges()).toEqual(['app (shop.service) > db:3306 working']);
});

it.each([
  ['is dialled three times', '10.0.0.2', 3_306, true, ['10.0.0.2', '10.0.0.2', '10.0.0.2']],
  ['is not dialled at a public address', '203.0.113.9', 3_306, true, []],
  ['is not dialled if no member has its port', '10.0.0.2', 5_432, true, []],
  ['is not dialled without probes', '10.0.0.2', 3_306, false, []],
])('an unknown server of short connections %s', async (_title, address, port, hasProbes, dialled) => {
  const town = new Town();
  const app = await town.add('app', shortConnections(address, port), (machine) => {
    machine.refusingServers = hasProbes ? [] : null;
  });
  await town.add('db', [listen(3_306)]);
  await town.run(20);
  expect(app.dialled).toEqual(dialled);
});

it('a server dials the unknown client of a data store, and no visitor of another port', async () => {
  const town = new Town();
  const traces = (address: string, port: number): Socket[] => incoming(9, address, port, { state: 'TIME-WAIT' });
  const sockets = [listen(443), listen(3_306), ...traces('10.0.0.7', 443), ...traces('10.0.0.8', 3_306)];
  const db = await town.add('db', sockets, (machine) => void (machine.refusingServers = []));
  await town.add('app');
  await town.run(4);
  expect(db.dialled).toEqual(['10.0.0.8']);
});

describe('a client of short connections', () => {
  const unansweredAttempt = outgoing(1, dbAddress, 6_379, { ...shop, state: 'SYN-SENT', retransmits: 2 });
  const failureOf = (origin: string) => ({ type: 'member-changed', origin, state: 'failed' }) as EngineEvent;

  it('is named by its unanswered attempt', async () => {
    const { town, app } = await start(shortConnections(dbAddress, 6_379));
    expect(town.edges()).toEqual(['app > db:6379 working']);
    app.sockets = unansweredAttempt;
    await town.run(3);

    expect(town.edges()).toEqual(['app (shop.service) > db:6379 failing']);
  });

  it('stays unnamed while the port of its server is closed', async () => {
    const { town, app, db } = await start(shortConnections(dbAddress, 6_379));
    db.sockets = [];
    app.sockets = unansweredAttempt;
    await town.run(3);

    expect(town.edges()).toEqual(['app > db:6379 suspect']);
  });

  it('stays unnamed if its server is declared failed 5 s after the first unanswered attempt was seen', async () => {
    const { town, app, db } = await start(shortConnections(dbAddress, 6_379));
    app.sockets = unansweredAttempt;
    for (let second = 0; second < 60 && town.edges().includes('app > db:6379 working'); second++)
      await town.time.advance(1_000);
    await town.time.advance(5_000);
    app.running.onEvent?.(failureOf(db.id), town.time.now());
    await town.run(3);

    expect(town.edges()).toEqual(['app > db:6379 suspect']);
  });
});
