/** Containers are services. The engine of these stories repeats the answers of a real Docker engine. */
import { expect, it } from 'vitest';
import { RecordedEngine } from './rig/docker.ts';
import { Fleet } from './rig/fleet.ts';
import type { Machine } from './rig/machine.ts';

const access = { STARLING_DOCKER: 'unix:///run/starling-docker/docker.sock' };

async function start(act: string, { settings = access as Record<string, string>, isChecked = true } = {}) {
  let engine!: RecordedEngine;
  const prepare = (machine: Machine): void => void (engine = new RecordedEngine(machine, act));
  const fleet = await Fleet.start({
    machines: [
      { name: 'pi', isSender: true, services: [{ name: 'postgresql', ports: [5_432] }] },
      { name: 'nas', settings, prepare },
    ],
    policy: isChecked ? { checks: { shop: 'http://nas:8080/' } } : {},
    warmUp: isChecked ? '4m' : '1m',
  });
  const textsAfter = async (duration: Parameters<Fleet['run']>[0]): Promise<string[]> => {
    await fleet.run(duration);
    return fleet.takeTexts();
  };
  return { fleet, engine, textsAfter };
}

it.each([
  ['kill', /^Critical: shop is down, probably because shop\/db on nas was killed \(exit code 137\)/],
  ['crash', /^Critical: shop is down, probably because shop\/db on nas .*exit code/],
  ['hang', /^Critical: shop is down.*\n1\. shop\/db on nas fails its health check/],
])('the act "%s" on a database is one message with the database first', async (act, text) => {
  const { engine, textsAfter } = await start(act);
  engine.isFailing = true;
  engine.refresh();
  engine.play();
  expect(await textsAfter('135s')).toEqual([expect.stringMatching(text)]);
  expect([...engine.requests].sort()).toEqual(['/containers/json', '/events']);
});

it('a crash loop is announced without any check', async () => {
  const { engine, textsAfter } = await start('crash', { isChecked: false });
  engine.play();
  expect(await textsAfter('45s')).toEqual([]);
  expect(await textsAfter('90s')).toEqual([
    expect.stringMatching(/shop\/db on nas keeps crashing: the last time, it exited \(exit code 1\)/),
  ]);
});

it('a killed container stays one finding when the node restarts, and when the engine stays away', async () => {
  const { fleet, engine, textsAfter } = await start('kill', { isChecked: false });
  engine.listLagMs = 2_000;
  engine.play();
  expect(await textsAfter('1m')).toEqual([expect.stringMatching(/^Critical: shop\/db on nas was killed/)]);
  engine.pastEvents = [];
  fleet.machine('nas').node.restart();
  expect(await textsAfter('3m')).toEqual([]);
  expect(fleet.sentences()).toEqual(['nas: shop/db was killed (exit code 137)']);
  engine.isAway = true;
  expect(await textsAfter('4m')).toEqual([]);
  expect((await fleet.api('getScope')).text).toContain('container states on 1 machine (the engine does not answer)');
  expect(await textsAfter('4m')).toEqual([expect.stringMatching(/^Warning: .*docker.*ECONNREFUSED/)]);
});

it('a container that is killed while the node is away is announced when the node returns', async () => {
  const { fleet, engine, textsAfter } = await start('kill', { isChecked: false });
  const { node } = fleet.machine('nas');
  node.stop();
  await fleet.run('2s');
  engine.play();
  await fleet.run('15s');
  node.start();
  expect(await textsAfter('1m')).toEqual([expect.stringMatching(/^Critical: shop\/db on nas was killed/)]);
});

it('a requested stop of a database that harms a check is told as a requested stop', async () => {
  const { engine, textsAfter } = await start('stop');
  engine.play();
  expect(await textsAfter('2m')).toEqual([
    expect.stringMatching(/shop is down, probably because shop\/db on nas was stopped/),
  ]);
  expect(await textsAfter('4m')).toEqual([]);
});

it('a database that is left stopped is announced without any check, and comes first in the list of its host', async () => {
  const settings = { ...access, STARLING_ENTRANCES: 'off', STARLING_SHUTDOWN_GRACE: '2m' };
  const { fleet, engine, textsAfter } = await start('stop', { settings, isChecked: false });
  engine.play();
  expect(await textsAfter('100s')).toEqual([]);
  expect(await textsAfter('90s')).toEqual([
    expect.stringMatching(/^Critical: shop\/db on nas was stopped on request at .*; it has not been started/),
  ]);
  const readList = () => fleet.api('getDecodedRecord', { params: { id: 'nas', kind: 'services' }, from: 'nas' });
  // The first request ends the idle mode of the host, which then publishes its list.
  await readList();
  await fleet.run('5s');
  const { services } = (await readList()).value as { services: { unit: string; state: string }[] };
  expect(services.slice(0, 3).map(({ unit, state }) => `${unit}: ${state}`)).toEqual([
    'container shop/db: stopped',
    'container shop/proxy: running',
    'container shop/web: running',
  ]);
});

it.each(['down', 'one-off', 'engine-restart'])('the act "%s" sends nothing', async (act) => {
  const { fleet, engine, textsAfter } = await start(act, { isChecked: false });
  engine.play();
  expect(await textsAfter('3m')).toEqual([]);
  expect(fleet.sentences()).toEqual([]);
});

it.each([
  ['runs', false],
  ['stops with the engine', true],
])('a project that stays down after a restart of the engine is announced if the node %s', async (_title, isStopped) => {
  const settings = { ...access, STARLING_ENTRANCES: 'off' };
  const { fleet, engine, textsAfter } = await start('stop', { settings, isChecked: false });
  const { node } = fleet.machine('nas');
  if (isStopped) node.stop();
  await fleet.run('2s');
  const startEngine = engine.shutDown();
  await fleet.run('20s');
  startEngine();
  if (isStopped) node.start();
  expect(await textsAfter('55s')).toEqual([]);
  expect(await textsAfter('80s')).toEqual([
    expect.stringMatching(/Critical: .*shop\/db.* has not started after the restart of the container engine/s),
  ]);
});

it.each(['node', 'proxy'])('a project that is stopped just before the %s restarts sends nothing', async (part) => {
  const { fleet, engine, textsAfter } = await start('stop', { isChecked: false });
  for (const service of ['proxy', 'web', 'db']) engine.stop(service);
  await fleet.run('5s');
  if (part === 'node') fleet.machine('nas').node.restart();
  else engine.endStreams();
  expect(await textsAfter('270s')).toEqual([]);
});

it("a TCP check of a container's port is not offered as proof", async () => {
  const prepare = (machine: Machine): void => void new RecordedEngine(machine, 'stop');
  const fleet = await Fleet.start({
    machines: [
      {
        name: 'nas',
        settings: { ...access, STARLING_ENTRANCES: 'off' },
        services: [{ name: 'postgresql', ports: [5_432] }],
        prepare,
      },
    ],
    policy: { checks: { shop: 'tcp://nas:8080', db: 'tcp://nas:5432' } },
    warmUp: '2m',
  });
  const { checks } = await fleet.api('listChecks');
  expect(checks.map(({ name, state, summary }) => [name, state, summary.includes("Docker's proxy")])).toEqual([
    ['shop', 'up', true],
    ['db', 'up', false],
  ]);
});

it('ten deployments send nothing, are changes, and leave the edges in place', async () => {
  const { fleet, engine, textsAfter } = await start('deploy');
  engine.play(25_000);
  expect(await textsAfter('330s')).toEqual([]);
  const { changes } = await fleet.api('listChanges');
  expect(changes.map(({ text }) => text)).toContainEqual(
    expect.stringMatching(/^container shop\/db was rolled out: its image went from shop:\d+ to shop:\d+$/),
  );
  const ofSite = await fleet.api('getServicePast', { query: { subject: 'check//shop' } });
  expect(ofSite.services).toEqual(expect.arrayContaining(['shop/web', 'shop/db']));
  expect(ofSite.changes).toEqual(expect.arrayContaining(changes.filter(({ type }) => type === 'rollout')));
  await expect(fleet.api('getServicePast', { query: { subject: 'shop' } })).rejects.toThrow('expected an id');
  expect(JSON.stringify(await fleet.api('getGraph'))).toMatch(
    /"from":"[^"]*container shop\/web","to":"[^"]*container shop\/db"/,
  );
});

it('a container that uses a database on another machine is explained by that database', async () => {
  const { fleet, engine, textsAfter } = await start('kill');
  const server = `${fleet.machine('pi').address}:5432`;
  engine.calls.set(server, 'pooled');
  engine.refresh();
  await fleet.run('4m');
  fleet.machine('pi').service('postgresql').kill();
  engine.calls.set(server, 'refused');
  engine.isFailing = true;
  engine.refresh();
  expect(await textsAfter('2m')).toEqual([
    expect.stringMatching(/^Critical: shop is down, probably because postgresql on pi (?:is down|was killed)/),
  ]);
});

it('with logs on, the new errors of a container explain a failed check', async () => {
  const { fleet, engine, textsAfter } = await start('kill', { settings: { ...access, STARLING_LOGS: 'true' } });
  engine.logs.set('db', { sinceMs: fleet.machine('nas').wallMs(), line: 'ERROR: no space left, password=hunter2' });
  engine.isFailing = true;
  engine.refresh();
  const texts = await textsAfter('2m');
  expect(texts).toEqual([expect.stringMatching(/shop\/db on nas logs new errors.*no space left/)]);
  expect(texts.join()).not.toContain('hunter2');
});

it('without access to the engine, the edges still name the cause, and the scope says what is missing', async () => {
  const { fleet, engine, textsAfter } = await start('kill', { settings: {} });
  expect((await fleet.api('getScope')).text).toContain('container states on 1 machine (STARLING_DOCKER is not set)');
  engine.play();
  expect(await textsAfter('2m')).toEqual([
    expect.stringMatching(/shop is down, probably because redis-server in container \w{12} on nas no longer runs/),
  ]);
  expect([...engine.requests]).toEqual([]);
});

it('a proxy that refuses the events does not count as access', async () => {
  const { fleet, engine } = await start('engine-restart', { isChecked: false });
  engine.refusesEvents = true;
  engine.play();
  await fleet.run('1m');
  expect((await fleet.api('getScope')).text).toContain('(the engine does not answer)');
});
