/** Faults behind Unix sockets, and waits in containers and pods. The only configuration is one check. */
import { expect, it } from 'vitest';
import { MadeUpCluster } from './rig/cluster.ts';
import { RecordedEngine } from './rig/docker.ts';
import { Fleet } from './rig/fleet.ts';
import { nginx } from './rig/layouts.ts';
import type { Machine } from './rig/machine.ts';
import type { ServiceSpec } from './rig/service.ts';
import { trailOf, unexaminedOf } from './rig/trail.ts';

const mariadb: ServiceSpec = { name: 'mariadb', uid: 104, ports: [3_306], socket: '/run/mariadb/mariadb.sock' };
const php: ServiceSpec = { name: 'php8.2-fpm', uid: 33, socket: '/run/php/php8.2-fpm.sock' };

/** nginx and PHP run on web-1, beside a cache that nobody uses. MariaDB runs there too, or on db-1. */
async function startBlog(
  isSplit: boolean,
  clients: readonly ServiceSpec[] = [],
  checks: object = { blog: 'http://web-1/' },
) {
  const services = [
    { ...nginx, callsLocally: [php.name] },
    isSplit
      ? { ...php, calls: ['db-1:3306'], connections: 'closed-by-client' as const }
      : { ...php, callsLocally: [mariadb.name] },
    { name: 'cache', uid: 105, socket: '/run/cache/cache.sock' },
    ...(isSplit ? [] : [mariadb]),
  ];
  const prepare = (machine: Machine): void => {
    if (!isSplit) machine.service('mariadb').isLoopbackOnly = true;
  };
  const fleet = await Fleet.start({
    warmUp: '4m',
    machines: [
      { name: 'web-1', services, prepare },
      { name: 'db-1', isSender: true, services: isSplit ? [mariadb] : clients },
    ],
    policy: { checks },
  });
  const textsAfter = async (act: () => unknown, duration: Parameters<Fleet['run']>[0] = '80s'): Promise<string[]> => {
    act();
    await fleet.run(duration);
    return fleet.takeTexts();
  };
  return { fleet, web: fleet.machine('web-1'), textsAfter };
}

it('a stopped database behind Unix sockets is the cause, and an unused service that has died before is not', async () => {
  const { fleet, web, textsAfter } = await startBlog(false);
  expect(await textsAfter(() => web.service('cache').stop(), '20s')).toEqual([]);
  expect(await textsAfter(() => web.service('mariadb').stop()), fleet.describe()).toEqual([
    expect.stringMatching(/^Critical: blog is down, probably because mariadb on web-1 was stopped/),
  ]);
});

it('a stopped service that has only a Unix socket is the cause', async () => {
  const { fleet, web, textsAfter } = await startBlog(false);
  expect(await textsAfter(() => web.service(php.name).stop()), fleet.describe()).toEqual([
    expect.stringMatching(/^Critical: blog is down, probably because php8.2-fpm on web-1 was stopped/),
  ]);
});

it('a lock behind two Unix sockets names both suspects, and not the web server', async () => {
  const { fleet, web, textsAfter } = await startBlog(false);
  web.service(php.name).acceptQueue = 50;
  expect(await textsAfter(() => (web.service('mariadb').isBlocked = true)), fleet.describe()).toEqual([
    expect.stringMatching(
      /^Critical: blog is down(?=.*\n\d\. php8.2-fpm on web-1 keeps its clients waiting)(?=.*\n\d\. mariadb on web-1 has unusually many)(?!.*\d\. nginx)/s,
    ),
  ]);
});

it('the trail leads through a Unix socket to a locked database on another machine', async () => {
  const { fleet, web, textsAfter } = await startBlog(true);
  web.service(php.name).acceptQueue = 50;
  const texts = await textsAfter(() => (fleet.machine('db-1').service('mariadb').isBlocked = true));
  expect(texts.at(-1), fleet.describe()).toMatch(/mariadb on db-1 keeps its clients waiting/);
  expect(trailOf(fleet)).toBe('nginx → php8.2-fpm → mariadb');
  expect(texts.join()).not.toContain('php8.2-fpm keeps');
});

it('a dead database on another machine is the cause, although the connections of PHP were too short to be named', async () => {
  const { fleet, textsAfter } = await startBlog(true);
  expect(await textsAfter(() => fleet.machine('db-1').service('mariadb').exit(7)), fleet.describe()).toEqual([
    expect.stringMatching(/^Critical: blog is down, probably because mariadb on db-1 is down/),
  ]);
});

it('a frozen database behind a Unix socket stays the cause when the port of the web server stalls', async () => {
  const visitor = { name: 'visitor', polls: ['web-1:80'] };
  const { fleet, web } = await startBlog(false, [visitor]);
  const database = Object.assign(web.service('mariadb'), { isHung: true });
  web.files.write(`/sys/fs/cgroup${database.group}/cgroup.events`, 'populated 1\nfrozen 1\n');
  await fleet.run('20s');
  web.service('nginx').isHung = true;
  await fleet.run('4m');
  expect(
    fleet.findings().find(({ cause }) => cause === 'port-stalled'),
    fleet.describe(),
  ).toMatchObject({ role: 'affected' });
  expect(fleet.findings().find(({ name }) => name === 'blog')?.causeKey).toMatch(/examined:port:3306/);
});

it('a frozen database with a queue at its Unix socket is reported although no check fails', async () => {
  const { fleet, web, textsAfter } = await startBlog(false, [], {});
  await fleet.run('2m');
  const database = Object.assign(web.service('mariadb'), { acceptQueue: 50 });
  const freeze = (): void =>
    web.files.write(`/sys/fs/cgroup${database.group}/cgroup.events`, 'populated 1\nfrozen 1\n');
  expect(await textsAfter(freeze, '150s'), fleet.describe()).toEqual([
    expect.stringMatching(/^Warning: mariadb on web-1 is frozen/),
  ]);
});

it('a locked database is the first lead on hosts without ss, and the scope says what is missing', async () => {
  const prepare = (machine: Machine): void => void machine.programs.delete('ss');
  const fleet = await Fleet.start({
    warmUp: '4m',
    machines: [
      { name: 'web-1', isSender: true, services: [{ ...nginx, calls: ['db-1:3306'] }], prepare },
      { name: 'db-1', services: [{ name: 'mariadb', ports: [3_306] }], prepare },
    ],
    policy: { checks: { blog: 'http://web-1/' } },
  });
  expect((await fleet.api('getScope')).text).toContain(
    'client names and waits for outside servers (ss is not installed)',
  );
  fleet.machine('web-1').service('nginx').isBlocked = true;
  fleet.machine('db-1').service('mariadb').isBlocked = true;
  await fleet.run('80s');
  expect(fleet.takeTexts(), fleet.describe()).toEqual([
    expect.stringMatching(/^Critical: blog is down.*\n1\. .* on db-1 keeps its clients waiting/),
  ]);
});

it('a locked database is the first lead on a host without ss that runs all tiers', async () => {
  const services = [
    { ...nginx, calls: ['web-1:8000'] },
    { name: 'shop', ports: [8_000], calls: ['web-1:3306'] },
    { name: 'mariadb', ports: [3_306] },
  ].map((service, index) => ({ ...service, uid: 101 + index }));
  const fleet = await Fleet.start({
    warmUp: '4m',
    machines: [
      { name: 'web-1', services, prepare: (machine) => void machine.programs.delete('ss') },
      { name: 'ops-1', isSender: true },
    ],
    policy: { checks: { blog: 'http://web-1/' } },
  });
  for (const { name } of services) fleet.machine('web-1').service(name).isBlocked = true;
  await fleet.run('80s');
  expect(fleet.takeTexts(), fleet.describe()).toEqual([
    expect.stringMatching(/^Critical: blog is down.*\n1\. mariadb on web-1 keeps its clients waiting/),
  ]);
});

it('clients of short connections learn their databases in a network in which most nodes have never been peers', async () => {
  const sites = [1, 2, 3, 4];
  const fleet = await Fleet.start({
    warmUp: '5m',
    machines: sites
      .flatMap((site) => [
        {
          name: `web-${site}`,
          services: [
            {
              ...nginx,
              calls: [`db-${site}:3306`],
              connections: site % 2 === 0 ? ('closed-by-client' as const) : ('closed-by-server' as const),
            },
          ],
        },
        { name: `db-${site}`, services: [{ name: 'mariadb', ports: [3_306] }] },
      ])
      .map((machine) => ({ ...machine, settings: { STARLING_CONNECTION_RATIO: '0.1' } })),
  });
  const { subjects, edges } = await fleet.api('getGraph');
  const databases = subjects.filter(({ id, name }) => name === '3306' && edges.some(({ to }) => to === id));
  expect(databases.map(({ text }) => text).sort()).toEqual(sites.map((site) => `port 3306 on db-${site}`));
});

it('fifty further ports do not push a checked service out of the examination', async () => {
  const tenant = { name: 'tenant', ports: Array.from({ length: 50 }, (_, i) => 2_000 + i) };
  const fleet = await Fleet.start({
    warmUp: '4m',
    machines: [
      { name: 'web-1', services: [tenant, { name: 'shop', ports: [8_000] }] },
      { name: 'ops-1', isSender: true },
    ],
    policy: { checks: { shop: 'http://web-1:8000/' } },
  });
  fleet.machine('web-1').service('shop').failureShare = 1;
  await fleet.run('1m');
  expect(fleet.takeTexts(), fleet.describe()).toHaveLength(1);
  expect(unexaminedOf(fleet)).toBe('');
  expect(fleet.findings()[0]?.examined).toContainEqual(expect.objectContaining({ service: 'shop', signs: [] }));
});

it.each([
  [
    'the database is the first lead if it holds requests too',
    ['proxy', 'web', 'db'],
    /^Critical: shop is down.*\n1\. shop\/db on nas keeps its clients waiting/s,
    /^shop\/proxy → shop\/web → shop\/db$/m,
  ],
  [
    'the database is the first lead although the samples of the application show no wait',
    ['proxy', 'db'],
    /^Critical: shop is down.*\n1\. shop\/db on nas keeps its clients waiting/s,
    /^shop\/proxy → shop\/web → shop\/db$/m,
  ],
  [
    'the trail ends at an application that also calls an outside server',
    ['proxy', 'web'],
    /^Critical: shop is down.*\n1\. shop\/web on nas keeps its clients waiting/s,
    /port 443 is not visible/,
  ],
])('when containers keep their clients waiting, %s', async (_title, holding, text, examination) => {
  let engine!: RecordedEngine;
  const prepare = (machine: Machine): void => {
    engine = new RecordedEngine(machine, 'kill');
    engine.calls.set('203.0.113.9:443', 'pooled');
  };
  const fleet = await Fleet.start({
    warmUp: '4m',
    machines: [
      { name: 'pi', isSender: true },
      { name: 'nas', settings: { STARLING_DOCKER: 'unix:///run/starling-docker/docker.sock' }, prepare },
    ],
    policy: { checks: { shop: 'http://nas:8080/' } },
  });
  engine.holding = holding;
  engine.refresh();
  await fleet.run('80s');
  expect(fleet.takeTexts(), fleet.describe()).toEqual([expect.stringMatching(text)]);
  expect(`${trailOf(fleet)}\n${unexaminedOf(fleet)}`).toMatch(examination);
});

it.each([
  [
    'a locked database behind the socket',
    ['proxy', 'db'],
    0,
    /^Critical: shop is down.*\n1\. shop\/db on nas keeps its clients waiting/,
  ],
  [
    'the container at which requests queue',
    ['proxy'],
    20,
    /^Critical: shop is down.*\n1\. shop\/web on nas keeps its clients waiting/,
  ],
  [
    'either container if no request queues',
    ['proxy'],
    0,
    /^Critical: shop is down.*\n1\. shop\/web on nas has unusually many.*\n2\. shop\/proxy on nas keeps its clients/,
  ],
])('when two containers share a Unix socket, the first lead is %s', async (_title, holding, queued, text) => {
  let engine!: RecordedEngine;
  const fleet = await Fleet.start({
    warmUp: '10s',
    machines: [
      { name: 'pi', isSender: true },
      {
        name: 'nas',
        settings: { STARLING_DOCKER: 'unix:///run/starling-docker/docker.sock' },
        prepare: (machine) => void (engine = new RecordedEngine(machine, 'kill')),
      },
    ],
    policy: { checks: { shop: 'http://nas:8080/' } },
  });
  const connections = { accepted: 0, queued: 0 };
  engine.shareSocket(connections);
  await fleet.run('230s');
  Object.assign(connections, { accepted: 5, queued });
  engine.holding = holding;
  engine.refresh();
  await fleet.run('2m');
  expect(fleet.takeTexts(), fleet.describe()).toEqual([expect.stringMatching(text)]);
});

it('a proxy is not blamed for the requests that waited while its application was away', async () => {
  let engine!: RecordedEngine;
  const nas = {
    name: 'nas',
    settings: { STARLING_DOCKER: 'unix:///run/starling-docker/docker.sock' },
    prepare: (machine: Machine): void => void (engine = new RecordedEngine(machine, 'kill')),
  };
  const policy = { checks: { shop: 'http://nas:8080/' } };
  const fleet = await Fleet.start({ warmUp: '4m', machines: [{ name: 'pi', isSender: true }, nas], policy });
  engine.holding = ['proxy'];
  const startAgain = engine.stop('web');
  await fleet.run('50s');
  Object.assign(engine, { holding: [], isFailing: true });
  startAgain();
  await fleet.run('150s');
  expect(fleet.takeTexts(), fleet.describe()).toEqual([
    expect.stringMatching(/^Critical: shop is down, probably because shop\/web on nas was stopped/),
    expect.stringMatching(/^Critical: shop is down: HTTP status 500.*It has not recovered with its cause/),
    expect.stringMatching(/^Resolved: shop\/web on nas runs again/),
  ]);
});

it('a container that waits at a Unix socket of its host is not blamed', async () => {
  let engine!: RecordedEngine;
  const nas = {
    name: 'nas',
    settings: { STARLING_DOCKER: 'unix:///run/starling-docker/docker.sock' },
    prepare: (machine: Machine): void => void (engine = new RecordedEngine(machine, 'kill')),
  };
  const policy = { checks: { shop: 'http://nas:8080/' } };
  const fleet = await Fleet.start({ warmUp: '4m', machines: [{ name: 'pi', isSender: true }, nas], policy });
  engine.holding = ['proxy', 'web'];
  engine.refresh();
  engine.useSocketOfHost(3);
  await fleet.run('80s');
  expect(fleet.takeTexts(), fleet.describe()).toEqual([expect.stringMatching(/^Critical: shop\b[^/]*down/)]);
  expect(unexaminedOf(fleet)).toMatch(/shop\/web.*Unix socket that it uses is not visible/);
});

it('a locked database in a pod is the first lead', async () => {
  const policy = { checks: { blog: 'http://front.blog.svc.cluster.local/' } };
  const { fleet, network } = await MadeUpCluster.start({ policy, warmUp: '250s' }, (cluster) => {
    cluster.deploy('blog/front', 2, { calls: ['blog/db', 'blog/cache'] });
    cluster.deploy('blog/db', 1, { calls: [], firstMachine: 2 });
    cluster.deploy('blog/cache', 1, { calls: [] });
  });
  network.faults.set('blog/db', 'locked');
  await fleet.run('2m');
  expect(fleet.takeTexts(), fleet.describe()).toEqual([
    expect.stringMatching(/^Critical: blog is down.*\n1\. blog\/db keeps its clients waiting/s),
  ]);
  expect(trailOf(fleet)).toBe('blog/front → blog/db');
});
