/** Faults that follow a change. No node reads a log. */
import { expect, it } from 'vitest';
import { MadeUpCluster } from './rig/cluster.ts';
import { Fleet } from './rig/fleet.ts';
import { controllerAddress } from './rig/ingress.ts';
import { application, nginx, postgresql } from './rig/layouts.ts';
import type { Machine } from './rig/machine.ts';

const settings = { STARLING_ENTRANCES: 'notify' };

/** Waits for the next message, then repairs the fault, and waits until the incident has ended. */
async function messageOf(fleet: Fleet, repair: () => unknown): Promise<string> {
  const texts: string[] = [];
  await fleet.until(() => texts.push(...fleet.takeTexts()) > 0);
  repair();
  await fleet.until(() => fleet.takeTexts().some((text) => text.startsWith('Resolved')));
  await fleet.run('70s');
  return texts.join('\n');
}

function startShop(): Promise<Fleet> {
  const shop = { ...application, calls: ['db-1:5432'], releases: '/srv/shop' };
  const prepare = (machine: Machine): void => {
    for (const path of ['/etc/nginx/nginx.conf', '/etc/shop/database.yml']) machine.files.write(path, '');
    machine.manageFiles(['/etc/motd', '/etc/nginx/conf.d/managed.conf'], '1m');
  };
  return Fleet.start({
    settings,
    machines: [
      { name: 'web-1', services: [{ ...nginx, calls: ['localhost:8080'] }, shop], prepare },
      { name: 'db-1', isSender: true, services: [postgresql] },
    ],
  });
}

it('a failing site names the release or the file that changed, and never the files of configuration management', async () => {
  const fleet = await startShop();
  const web = fleet.machine('web-1');
  const shop = web.service('shop');
  const repair = (): unknown => (shop.failureShare = 0);

  shop.switchRelease();
  shop.restart();
  shop.failureShare = 1;
  fleet.after('2s', () => shop.switchRelease());
  expect(await messageOf(fleet, repair), fleet.describe()).toMatch(
    /^Critical: .* is down: .*\n1\. Changed .*before, on web-1: \/srv\/shop\/current now points to releases\/[23]\n2\. .*shop.service was restarted\n(?:.*\n)*Way back, on web-1: test -d \/srv\/shop\/releases\/1 && test -L \/srv\/shop\/current && ln -sfn releases\/1 \/srv\/shop\/current && systemctl restart shop.service$/m,
  );

  web.editFile('/etc/hosts');
  shop.failureShare = 1;
  expect(await messageOf(fleet, repair), fleet.describe()).toMatch(
    /^Critical: .*\n1\. Changed .*before, on web-1: \/etc\/hosts was changed\n(?!2)/,
  );
  expect(fleet.webhookBodies.slice(-2).map(({ title }) => title)).toEqual([
    expect.stringMatching(/^Critical: .* is down; \/etc\/hosts was changed on web-1 .*before$/),
    fleet.webhookBodies.at(-2)?.title.replace('Critical', 'Resolved'),
  ]);
  const { changes } = await fleet.api('listChanges');
  expect(changes.map(({ text }) => text).join()).not.toMatch(/motd|managed/);
});

it('a harmless edit is not named once a probe has passed, unless a restart has read the file since', async () => {
  const fleet = await startShop();
  const web = fleet.machine('web-1');
  const database = fleet.machine('db-1').service(postgresql.name);

  web.editFile('/etc/nginx/nginx.conf');
  web.service('nginx').reload();
  web.editFile('/etc/shop/database.yml');
  await fleet.run('70s');
  database.failureShare = 1;
  const message = await messageOf(fleet, () => {
    expect(fleet.findings().flatMap(({ otherChanges = [] }) => otherChanges)).toEqual(
      expect.arrayContaining(
        ['/etc/nginx/nginx.conf was changed', 'nginx.service was reloaded'].map((text) =>
          expect.objectContaining({ text, isAfterLastGoodProbe: false }),
        ),
      ),
    );
    database.failureShare = 0;
  });
  expect(message).not.toContain('before');

  const shop = web.service('shop');
  shop.crashesAfter = '1s';
  shop.restart();
  await fleet.until(() => fleet.messages.at(-1)?.text.startsWith('Resolved') === false);
  expect(fleet.takeTexts()[0], fleet.describe()).toMatch(
    /shop.*\n(?:.*\n)*Changed \d+ min before, on web-1: \/etc\/shop\/database.yml was changed/,
  );
});

it('the report of an outage says on which machine the scan for changed files has failed', async () => {
  const fleet = await startShop();
  const web = fleet.machine('web-1');
  web.files.inspect = () => {
    throw new Error('EACCES');
  };
  web.service('shop').failureShare = 1;
  await fleet.until(() => fleet.takeTexts().length > 0);
  const id = (await fleet.api('listIncidents')).incidents[0]?.id ?? '';
  const { report } = await fleet.api('getIncidentReport', { params: { id } });
  expect(report.notExamined.filter((text) => text.includes('files'))).toEqual([
    'The changes of some files on web-1 were not read: /etc cannot be listed, or is not on a local file system.',
  ]);
});

it('a failing site on Kubernetes names the changed field and the way back, but no undo of a restart', async () => {
  const cluster = await MadeUpCluster.start({ settings, warmUp: '190s', machineCount: 2 }, (made) => {
    made.deploy('ingress/traefik', 1);
    made.deploy('shop/web', 1, { calls: [] });
    made.ingress.sites.set('shop.example', { service: 'shop/web' });
  });
  const { fleet, network } = cluster;
  const messageAfter = async (edit: Parameters<MadeUpCluster['edit']>[1]): Promise<string> => {
    cluster.edit('shop/web', edit);
    network.faults.set('shop/web', 'errors');
    return messageOf(fleet, () => network.faults.clear());
  };

  expect(await messageAfter({ manager: 'helm', image: 'registry.example/shop:2' }), fleet.describe()).toMatch(
    /before: shop\/web was rolled out by helm: the image of app went from shop:1 to shop:2.*\n(?:.*\n)*History: helm -n shop history shop$/m,
  );
  expect(await messageAfter({ manager: 'kubectl-set', image: 'registry.example/shop:3' }), fleet.describe()).toMatch(
    /^Way back: kubectl -n shop rollout undo deployment\/web --to-revision 2$/m,
  );
  await fleet.api('listWorkloads');
  await fleet.run('1s');
  expect((await fleet.api('listWorkloads', { query: { usage: 'true' } })).workloads).toContainEqual(
    expect.objectContaining({ name: 'web', image: 'shop:3', restarts: expect.any(Number) }),
  );
  // The end of a third outage in a row would wait for ten minutes.
  cluster.edit('shop/web', { manager: 'kubectl-rollout', image: 'registry.example/shop:3', restartedAt: 'now' });
  network.faults.set('shop/web', 'errors');
  await fleet.until(() => fleet.messages.at(-1)?.text.startsWith('Critical') === true);
  expect(fleet.takeTexts().join()).toMatch(
    /before: shop\/web was restarted, and reads the Secret db\n(?!Way back|History)/,
  );
});

it('a passed probe clears a rollout, unless the site then answers that its rate limit is reached', async () => {
  const cluster = await MadeUpCluster.start({ settings, warmUp: '190s', machineCount: 2 }, (made) => {
    made.deploy('ingress/traefik', 1);
    made.deploy('shop/web', 1, { calls: [] });
    made.ingress.sites.set('shop.example', { service: 'shop/web' });
  });
  const { fleet, ingress } = cluster;
  const countVisits = (): number => fleet.probes.filter(({ request }) => request.headers?.['host']).length;
  const messageAfter = async (status: number): Promise<string> => {
    cluster.edit('shop/web', { manager: 'helm', image: `registry.example/shop:${status}` });
    await fleet.run('40s');
    const visits = countVisits();
    await fleet.until(() => countVisits() > visits);
    ingress.sites.set('shop.example', { service: 'shop/web', status });
    return messageOf(fleet, () => ingress.sites.set('shop.example', { service: 'shop/web' }));
  };

  expect(await messageAfter(429), fleet.describe()).toMatch(/status 429.*\n1\. Changed .*shop\/web was rolled out/);
  expect(await messageAfter(500), fleet.describe()).not.toContain('Changed');
});

it('a typed check that names its site in the header Host gets the changed Ingress as a lead', async () => {
  const policy = { checks: { shop: { url: `http://${controllerAddress}/`, headers: { Host: 'shop.example' } } } };
  const site = { service: 'shop/web', annotations: {} };
  const { fleet, ingress } = await MadeUpCluster.start(
    { settings, policy, warmUp: '190s', machineCount: 2 },
    (made) => {
      made.deploy('ingress/traefik', 1);
      made.deploy('shop/web', 1, { calls: [] });
      made.ingress.sites.set('shop.example', site);
    },
  );
  ingress.sites.set('shop.example', { ...site, status: 404, annotations: { middlewares: 'missing' } });
  await fleet.run('2m');
  expect(fleet.takeTexts(), fleet.describe()).toEqual([
    expect.stringMatching(/^Critical: shop is down.*\n1\. Changed .*the annotation middlewares was added/),
  ]);
});
