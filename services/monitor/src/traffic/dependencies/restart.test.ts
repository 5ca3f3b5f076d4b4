import { describe, expect, it } from 'vitest';
import { parseSubject, subjectId } from '../../core/causes/subject.ts';
import { dependencyGraph } from './graph.ts';
import { incoming, listen, outgoing, Town } from './town.fixture.ts';

const appAddress = '192.0.2.1';
const dbAddress = '192.0.2.2';

describe('after a restart of the node, a stalled port', () => {
  it.each([
    ['is listed as unanswered again after a minute if a member uses the port', outgoing(2, dbAddress, 6_379), 60],
    ['is listed as unanswered only after 3 minutes if no member uses the port', [], 180],
  ])('%s', async (_title, ofApp, expectedSeconds) => {
    const town = new Town();
    const app = await town.add('app', ofApp);
    const db = await town.add('db', [listen(6_379), ...incoming(2, appAddress, 6_379)]);
    town.connect(app, appAddress, db, dbAddress);
    await town.run(5);
    const waiting = { unread: 14, info: 'bytes_sent:90 bytes_received:80 lastsnd:90000' };
    db.sockets = [listen(6_379), ...incoming(2, appAddress, 6_379, waiting)];
    await town.run(3);
    expect(town.portStates(db)).toEqual(['6379 unanswered']);

    await town.restart(db);
    town.connect(app, appAddress, db, dbAddress);
    let seconds = 0;
    for (; seconds < 600 && !town.portStates(db).includes('6379 unanswered'); seconds += 15) await town.run(0.25);

    expect(seconds).toBe(expectedSeconds);
  });
});

describe('after a restart of its service, a stalled port', () => {
  const waiting = { unread: 14, info: 'bytes_sent:90 bytes_received:80 lastsnd:90000' };

  it.each([
    ['stays unanswered if the new process leaves requests unread too', waiting, ['6379 unanswered']],
    ['is open once the new process has read its requests', {}, ['6379 unanswered', '6379 open']],
  ])('%s', async (_title, ofNewProcess, expectedStates) => {
    const town = new Town();
    const db = await town.add('db', [listen(6_379), ...incoming(2, appAddress, 6_379)]);
    await town.run(5);
    db.sockets = [listen(6_379), ...incoming(2, appAddress, 6_379, waiting)];
    await town.run(3);
    const states = new Set<string>();
    for (let tick = 0; tick < 16; tick++) {
      db.sockets = [listen(6_379, 2), ...incoming(tick === 0 ? 0 : 2, appAddress, 6_379, ofNewProcess)];
      await town.run(0.25);
      states.add(town.portStates(db).join());
    }

    expect([...states]).toEqual(expectedStates);
  });
});

describe('before the first scan of the listeners, the client of a restored edge without a name', () => {
  it.each([
    ['is a guess on a machine with systemd', true],
    ['is the machine itself on a machine without systemd', false],
  ])('%s', async (_title, hasSystemd) => {
    const town = new Town();
    const sockets = [listen(443, 443, hasSystemd ? 'login' : undefined), ...outgoing(1, dbAddress, 6_379)];
    const app = await town.add('app', sockets, ({ host }) => {
      if (hasSystemd) host.statuses.set('/run/systemd/system', {});
      host.programs.set('systemctl', () => '');
    });
    town.connect(app, appAddress, await town.add('db', [listen(6_379)]), dbAddress);
    await town.run(5);
    await town.restart(app);
    const needs = dependencyGraph(town.view()).needsOf?.(parseSubject(subjectId('port', app.id, '443')));

    expect(town.edges()).toEqual(['app > db:6379 working']);
    expect(town.portStates(app)).toEqual([]);
    expect(needs?.map(({ isGuess }) => isGuess === true)).toEqual([hasSystemd]);
  });
});
