/** Harm to visitors is seen without a check, with all default times, and ordinary work on entrances stays silent. */
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { votesKind } from '../../services/monitor/src/traffic/checks/record.ts';
import { Driver } from '../../services/network/src/driver/driver.ts';
import { MadeUpCluster } from './rig/cluster.ts';
import { RecordedEngine } from './rig/docker.ts';
import { runCommand } from './rig/command-line.ts';
import { Fleet } from './rig/fleet.ts';
import { controller } from './rig/ingress.ts';
import { application, nginx, redis } from './rig/layouts.ts';
import type { Machine } from './rig/machine.ts';
import type { Duration } from './rig/time.ts';

const notifying = { STARLING_ENTRANCES: 'notify' };

async function expectTexts(fleet: Fleet, duration: Duration, ...patterns: RegExp[]): Promise<void> {
  await fleet.run(duration);
  expect(fleet.takeTexts(), fleet.describe()).toEqual(patterns.map((pattern) => expect.stringMatching(pattern)));
}

describe('on Kubernetes', () => {
  function startBlogs(
    prepare: (cluster: MadeUpCluster) => void = () => undefined,
    machineCount = 3,
  ): Promise<MadeUpCluster> {
    return MadeUpCluster.start({ machineCount, settings: notifying, warmUp: '3m' }, (cluster) => {
      cluster.deploy(controller, 1, { calls: [], polls: ['blog/wordpress'] });
      cluster.deploy('blog/wordpress', 1, { calls: ['blog/db'], firstMachine: 1 });
      cluster.deploy('blog/db', 1, { calls: [], firstMachine: 2 });
      cluster.deploy('wiki/app', 1, { calls: [] });
      cluster.ingress.sites.set('blog.example', { service: 'blog/wordpress' });
      cluster.ingress.sites.set('wiki.example', { service: 'wiki/app', status: 401 });
      prepare(cluster);
    });
  }

  it('failing visits are one message although all pods are ready, and a wrong port names the Ingress', async () => {
    const { fleet, network, ingress } = await startBlogs();
    network.faults.set('blog/wordpress', 'errors');
    await expectTexts(
      fleet,
      '3m',
      /^Critical: blog\.example is down[^:]*: HTTP status 500: Error establishing a database connection to \*{3}/,
    );
    network.faults.clear();
    await expectTexts(fleet, '150s', /^Resolved.*blog\.example/);
    ingress.sites.set('wiki.example', { service: 'wiki/app', port: 'web' });
    await expectTexts(
      fleet,
      '3m',
      /^Critical: wiki\.example is down, because Ingress wiki\/app leads to port web, which the Service wiki\/app does not have/,
    );
    ingress.sites.delete('wiki.example');
    await expectTexts(fleet, '150s', /^Resolved: Ingress wiki/);
  });

  it('a dead database is the cause, and the host name is its victim', async () => {
    const cluster = await startBlogs();
    cluster.replacePods('blog/db', 'wrong image');
    await cluster.fleet.run('3m');
    expect(cluster.fleet.takeTexts(), cluster.fleet.describe()).toEqual([
      expect.stringMatching(/^Critical: blog\.example is down, probably because blog\/db.*image/),
    ]);
    expect(cluster.fleet.messages[0]?.text).not.toContain(controller);
    expect(cluster.fleet.findings().find(({ name }) => name === 'blog.example')?.role).toBe('affected');
  });

  it('ordinary work sends nothing, and a healthy entrance gets one request a minute in all', async () => {
    const cluster = await startBlogs();
    const { fleet, ingress } = cluster;
    const startMs = fleet.nowMs;
    cluster.deploy('preview/app', 1, { calls: [], startTime: '130s', startupMs: 300_000 });
    ingress.sites.set('preview.example', { service: 'preview/app' });
    ingress.sites.set('private.example', { service: 'blog/wordpress', choice: 'off' });
    cluster.workload('wiki/app').replicas = 0;
    cluster.rollOut(controller);
    await fleet.run('6m');
    const requestsOf = (host: string): number =>
      fleet.probes.filter(({ atMs, request }) => atMs > startMs + 15_000 && request.headers?.['host'] === host).length;
    expect(['private.example', 'wiki.example'].map(requestsOf)).toEqual([0, 0]);
    expect(requestsOf('blog.example')).toBeOneOf([5, 6]);
    const { checks } = await fleet.api('listChecks');
    expect(checks.flatMap(({ name, state, entrance }) => (entrance ? `${name} ${state}` : []))).toEqual([
      'blog.example up',
      'preview.example up',
    ]);
    cluster.workloads.delete('preview/app');
    ingress.sites.delete('preview.example');
    Object.assign(cluster.workload('wiki/app'), { replicas: 1, startTime: '130s', startupMs: 300_000 });
    await expectTexts(fleet, '3m');
  });

  it('five machines share 150 entrances, and an unlisted entrance that fails gets its cause', async () => {
    const cluster = await startBlogs(({ ingress }) => {
      for (let i = 0; i < 148; i++) ingress.sites.set(`a-${i}.example`, { service: 'wiki/app' });
    }, 5);
    const { fleet } = cluster;
    const startMs = fleet.nowMs;
    await expectTexts(fleet, '3m');
    const requests = fleet.probes.filter(({ atMs, request }) => atMs > startMs && request.headers?.['host']);
    const counts = fleet.machines.map(({ name }) => requests.filter(({ from }) => from === name).length);
    expect(requests.length / 3 / 150).toBeCloseTo(1, 1);
    expect(Math.max(...counts) / 3).toBeLessThan(36);
    expect((await fleet.api('getScope')).text).toContain(' 150 sites');
    expect((await fleet.api('listChecks')).unlisted?.text).toMatch(/^50 more sites .*starling\.entrance=on/);
    cluster.replacePods('blog/db', 'wrong image');
    await fleet.run('3m');
    expect(fleet.takeTexts().at(-1), fleet.describe()).toMatch(
      /^Critical: blog\.example is down, probably because blog\/db.*image/,
    );
  });

  it('scattered timeouts of all entrances raise the rate of only a few entrances', async () => {
    const { fleet, ingress } = await startBlogs((cluster) => {
      for (let i = 0; i < 58; i++) cluster.ingress.sites.set(`a-${i}.example`, { service: 'wiki/app' });
    });
    const startMs = fleet.nowMs;
    ingress.timeoutShare = 0.2;
    await expectTexts(fleet, '2m');
    const requests = fleet.probes.filter(({ atMs, request }) => atMs > startMs + 60_000 && request.headers?.['host']);
    expect(requests.length).toBeLessThan(4 * 60);
  });

  it('further failures behind a dead controller are no urgent votes, and the recovery is', async () => {
    const cluster = await startBlogs(({ ingress }) => {
      for (let i = 0; i < 58; i++) ingress.sites.set(`site-${i}.example`, { service: 'wiki/app' });
    });
    const { fleet } = cluster;
    const countDown = async () => (await fleet.api('listChecks')).checks.filter(({ state }) => state === 'down').length;
    const refused = { outcome: 'refused', status: 0, durationMs: 1, certificate: null } as const;
    const refusal = vi.spyOn(cluster.ingress, 'answer').mockReturnValue(refused);
    await fleet.until(() => fleet.findings().some(({ sentence }) => sentence.includes('and other sites')));
    await fleet.run('3s');
    expect(await countDown()).toBeLessThan(60);
    const feed = vi.spyOn(Driver.prototype, 'feed');
    onTestFinished(() => feed.mockRestore());
    const hasUrgentVotes = () =>
      feed.mock.calls
        .flatMap(([input]) => (input.type === 'records-submitted' ? input.records : []))
        .some(({ kind, isUrgent }) => kind === votesKind.number && isUrgent);
    await fleet.run('90s');
    expect([await countDown(), hasUrgentVotes()]).toEqual([60, false]);
    refusal.mockRestore();
    await fleet.run('1m');
    expect(hasUrgentVotes()).toBe(true);
  });

  it('a dead controller with more entrances than a record lists is one message', async () => {
    const cluster = await startBlogs(({ ingress }) => {
      for (let i = 0; i < 120; i++) ingress.sites.set(`site-${i}.example`, { service: 'wiki/app' });
    }, 5);
    cluster.replacePods(controller, 'wrong image');
    await expectTexts(
      cluster.fleet,
      '4m',
      /^Critical: blog\.example, .* and other sites cannot be reached through ingress\/traefik, because ingress\/traefik is down/,
    );
    cluster.replacePods(controller);
    await expectTexts(cluster.fleet, '3m', /^Resolved: ingress\/traefik/);
  });

  it('an entrance that no record had room for is told when it fails, and stays open across restarts', async () => {
    const { fleet, network } = await startBlogs(({ ingress }) => {
      for (let i = 0; i < 110; i++) ingress.sites.set(`a-${i}.example`, { service: 'wiki/app' });
    });
    network.faults.set('blog/wordpress', 'errors');
    await expectTexts(fleet, '3m', /^Critical: blog\.example is down/);
    for (const { node } of fleet.machines) {
      node.restart();
      await expectTexts(fleet, '40s');
    }
    await expectTexts(fleet, '2m');
    network.faults.clear();
    await expectTexts(fleet, '3m', /^Resolved.*blog\.example/);
  });
});

describe('on hosts', () => {
  function startSite(settings: Record<string, string>, policy = {}): Promise<Fleet> {
    return Fleet.start({
      machines: [
        { name: 'web-1', services: [{ ...nginx, calls: ['db-1:8080'] }] },
        { name: 'db-1', isSender: true, services: [{ ...application, calls: [] }, redis] },
      ],
      settings,
      policy,
      warmUp: '3m',
    });
  }
  const requestedBy = (fleet: Fleet): string[] => [
    ...new Set(
      fleet.probes.map(({ from, request: { target } }) => `${from} ${target.protocol}://${target.host}:${target.port}`),
    ),
  ];

  it('a host tells failing visits, requests only port 80 of its own machine, and remembers across a restart', async () => {
    const fleet = await startSite(notifying);
    expect(requestedBy(fleet)).toEqual(['web-1 http://10.78.0.1:80', 'db-1 tcp://10.78.0.1:80']);
    fleet.machine('db-1').service('shop').failureShare = 1;
    fleet.machine('web-1').node.restart();
    await fleet.run('10s');
    expect((await fleet.api('listChecks')).checks[0]?.entrance).toMatchObject({ isNotifying: true, hasWorked: true });
    await expectTexts(fleet, '4m', /^Critical: the site web-1:80 is down: HTTP status 503/);
    fleet.machine('web-1').uninstall('nginx');
    await expectTexts(fleet, '3m', /^No longer watched/);
  });

  it('a web server that stays stopped is told after the grace of a stop, unless it is disabled', async () => {
    const fleet = await Fleet.start({
      machines: ['web-1', 'web-2'].map((name) => ({ name, isSender: true, services: [nginx] })),
      settings: notifying,
      warmUp: '3m',
    });
    for (const machine of fleet.machines) machine.service('nginx').stop();
    Object.assign(fleet.machine('web-2').service('nginx').properties, { UnitFileState: 'disabled' });
    await expectTexts(fleet, '4m');
    await expectTexts(fleet, '3m', /^Critical: (?!.*web-2)the site web-1:80 is down, because nginx/s);
    fleet.machine('web-1').service('nginx').start();
    await expectTexts(fleet, '2m', /^Resolved/);
  });

  it('a web server that crashes in its first minutes is down, and a web server that is stopped then sends nothing', async () => {
    const machines = ['web-1', 'web-2'].map((name) => ({ name, isSender: true }));
    const fleet = await Fleet.start({ machines, settings: notifying, warmUp: '1m' });
    for (const machine of fleet.machines) machine.install(nginx).start();
    await expectTexts(fleet, '150s');
    fleet.machine('web-1').service('nginx').kill();
    fleet.machine('web-2').service('nginx').stop();
    await expectTexts(fleet, '3m', /^Critical: (?!.*web-2)the site web-1:80 is down, because nginx/s);
    fleet.machine('web-1').node.restart();
    await expectTexts(fleet, '5m');
    fleet.machine('web-1').service('nginx').start();
    await expectTexts(fleet, '2m', /^Resolved/);
  });

  it('a new site stays in the list if its web server crashes as soon as the site is listed', async () => {
    const fleet = await Fleet.start({
      machines: [{ name: 'web-1', isSender: true }],
      settings: notifying,
      warmUp: '70s',
    });
    const listed = async () => (await fleet.api('listChecks')).checks.map(({ name }) => name);
    const server = fleet.machine('web-1').install(nginx);
    server.start();
    for (let attempt = 0; attempt < 20 && (await listed()).length === 0; attempt++) await fleet.run('5s');
    server.kill();
    await expectTexts(fleet, '5m', /^Critical: .*nginx on web-1 was killed/);
    expect(await listed()).toEqual(['web-1:80']);
  });

  it('a restart of the node does not shorten the hour in which a new web server may be stopped', async () => {
    const fleet = await Fleet.start({
      machines: [{ name: 'web-1', isSender: true }],
      settings: notifying,
      warmUp: '1m',
    });
    const server = fleet.machine('web-1').install(nginx);
    server.start();
    await expectTexts(fleet, '3m');
    fleet.machine('web-1').node.restart();
    await expectTexts(fleet, '2m');
    server.stop();
    await expectTexts(fleet, '8m');
  });

  it.each([
    ['', ['/'], ['web-1:80/mediawiki/']],
    ['web-1:80/mediawiki/=/mediawiki/', ['/', '/mediawiki/'], []],
  ])('with the chosen paths "%s", a host requests %j, and doctor offers %j', async (chosen, requested, offered) => {
    const prepare = ({ files }: Machine): void => {
      files.write('/etc/apache2/apache2.conf', 'Listen 80\nIncludeOptional conf-enabled/*.conf\n');
      files.write('/etc/apache2/conf-enabled/mediawiki.conf', 'Alias /mediawiki /var/lib/mediawiki\n');
      files.write('/var/lib/mediawiki/index.php', '<?php\n');
    };
    const machines = [{ name: 'web-1', services: [{ name: 'apache2', uid: 33, ports: [80] }], prepare }];
    const fleet = await Fleet.start({
      machines,
      settings: { ...notifying, STARLING_ENTRANCE_PATHS: chosen },
      warmUp: '1m',
    });
    expect(new Set(fleet.probes.map(({ request }) => request.target.path))).toEqual(new Set(requested));
    const { output } = await runCommand(fleet.machine('web-1'), ['doctor']);
    expect(output.match(/web-1:80\/mediawiki\//g) ?? []).toEqual(offered);
  });

  it('a host that has once run without probes tells of a failing site by default', async () => {
    const fleet = await startSite({ STARLING_PROBES: 'false' });
    const { node } = fleet.machine('web-1');
    delete node.settings['STARLING_PROBES'];
    delete node.settings['STARLING_ENTRANCES'];
    node.restart();
    await expectTexts(fleet, '150s');
    fleet.machine('db-1').service('shop').failureShare = 1;
    await expectTexts(fleet, '3m', /^Critical: the site web-1:80 is down: HTTP status 503/);
  });

  it('a host whose entrances.json says isNewInstallation: false tells of a failing site, and keeps the field for a rollback', async () => {
    const fleet = await startSite(notifying);
    const { node } = fleet.machine('web-1');
    const storedText = (): string => node.storedFiles.get('entrances.json') ?? '';
    node.stop();
    await fleet.run('5s');
    node.storedFiles.set(
      'entrances.json',
      storedText().replace('"isNewInstallation":true', '"isNewInstallation":false'),
    );
    expect(storedText()).toContain('"isNewInstallation":false');
    delete node.settings['STARLING_ENTRANCES'];
    fleet.machine('db-1').service('shop').failureShare = 1;
    node.start();
    await expectTexts(fleet, '4m', /^Critical: the site web-1:80 is down: HTTP status 503/);
    expect(storedText()).toContain('"isNewInstallation":true');
  });

  it('STARLING_ENTRANCES=show only shows failing visits', async () => {
    const fleet = await startSite({ STARLING_ENTRANCES: 'show' });
    fleet.machine('db-1').service('shop').failureShare = 1;
    await expectTexts(fleet, '3m');
    expect(fleet.sentences()).toEqual(['web-1: the site web-1:80 is down: HTTP status 503']);
  });

  it.each([
    ['STARLING_PROBES=false', { ...notifying, STARLING_PROBES: 'false' }, {}],
    ['a typed check of the same port', notifying, { checks: { site: 'http://web-1/' } }],
    ['a typed check of the IP address', notifying, { checks: { site: 'http://10.78.0.1/' } }],
  ])('%s leaves no entrance', async (_, settings, policy) => {
    const fleet = await startSite(settings, policy);
    expect((await fleet.api('listChecks')).checks.filter(({ entrance }) => entrance)).toEqual([]);
  });

  it('a broken server behind a balancer that has another server sends nothing', async () => {
    const fleet = await Fleet.start({
      machines: [
        {
          name: 'lb-1',
          isSender: true,
          services: [{ ...nginx, fallbacks: ['web-1:80', 'web-2:80'], polls: ['web-2:80'] }],
        },
        { name: 'web-1', services: [nginx] },
        { name: 'web-2', services: [nginx] },
      ],
      settings: notifying,
      warmUp: '4m',
    });
    fleet.machine('web-1').service('nginx').failureShare = 1;
    await expectTexts(fleet, '3m');
    expect(fleet.sentences()).toEqual(['web-1: the site web-1:80 is down: HTTP status 500']);
  });

  it('a published web port of a container has its dead database as the cause', async () => {
    let engine!: RecordedEngine;
    const prepare = (machine: Machine): void => void (engine = new RecordedEngine(machine, 'kill'));
    const settings = { ...notifying, STARLING_DOCKER: 'unix:///run/starling-docker/docker.sock' };
    const fleet = await Fleet.start({
      machines: [
        { name: 'pi', isSender: true },
        { name: 'nas', settings, prepare },
      ],
      warmUp: '4m',
    });
    engine.isFailing = true;
    engine.refresh();
    engine.play();
    await expectTexts(
      fleet,
      '3m',
      /^Critical: .*shop-proxy:8080.* is down, probably because shop\/db on nas was killed/,
    );
    expect(fleet.findings().find(({ id }) => id === 'check:shop-proxy:8080')?.role).toBe('affected');
  });
});
