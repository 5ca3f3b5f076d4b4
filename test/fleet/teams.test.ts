/** Teams that share a Kubernetes cluster each get their own outages, whatever owns their pods. */
import { expect, it } from 'vitest';
import { MadeUpCluster } from './rig/cluster.ts';
import type { Fleet } from './rig/fleet.ts';
import { controller } from './rig/ingress.ts';

const teams = ['blog', 'data', 'wiki'] as const;

/** The blog calls the database of the team `data`, which an operator runs. The wiki has a headless database of its own. */
function start(): Promise<MadeUpCluster> {
  const receivers = teams.map((team) => `${team}=slack:https://${team}.example/`);
  const settings = {
    STARLING_ENTRANCES: 'notify',
    STARLING_NOTIFY: ['slack:https://chat.example/', ...receivers].join(),
  };
  const routes = {
    blog: { on: { namespace: 'blog' } },
    data: { on: { 'labels.team': 'data' } },
    wiki: { on: { 'labels.team': 'wiki' } },
  };
  return MadeUpCluster.start({ settings, policy: { routes }, warmUp: '3m' }, (cluster) => {
    cluster.deploy(controller, 1, { calls: [] });
    cluster.deploy('blog/web', 1, { calls: ['shared/pg'], firstMachine: 1 });
    cluster.deploy('shared/pg', 1, { calls: [], customKind: 'Cluster', labels: { team: 'data' }, firstMachine: 2 });
    cluster.deploy('wiki/app', 1, { calls: ['wiki/db'] });
    cluster.deploy('wiki/db', 1, { calls: [], firstMachine: 1 });
    cluster.namespaceLabels.set('wiki', { team: 'wiki' }).set('shared', { team: 'wiki' });
    cluster.network.headless.add('wiki/db');
    cluster.ingress.sites.set('blog.example', { service: 'blog/web' });
    cluster.ingress.sites.set('wiki.example', { service: 'wiki/app' });
  });
}

/** Returns the messages that each team has got since the previous call. */
function takeChats({ receivers }: Fleet): Record<string, string[]> {
  const deliveries = receivers.deliveries.splice(0);
  const textsOf = (team: string): string[] =>
    deliveries.flatMap(({ host, body }) =>
      host === `${team}.example` ? (JSON.parse(body) as { text: string }).text : [],
    );
  return Object.fromEntries(teams.map((team) => [team, textsOf(team)]));
}

const like = (pattern: RegExp): unknown => expect.stringMatching(pattern);

it('a team gets the incidents whose cause or victim is its own, and its silence hides no harm to another team', async () => {
  const cluster = await start();
  const { fleet } = cluster;

  cluster.replacePods('shared/pg', 'wrong image');
  await fleet.run('3m');
  const outage = takeChats(fleet);
  const death =
    /^Critical: (?:\S+ is down, probably because )?shared\/pg is down: its only pod is not ready: the image cannot be pulled/;
  expect(outage['data']?.[0], fleet.describe()).toMatch(death);
  expect(outage['data']?.join()).not.toContain('outside');
  expect(outage['blog']?.at(-1)).toMatch(
    /blog\.example is down, probably because shared\/pg.*The cause lies outside your workloads, in the namespace shared/s,
  );
  expect(outage['wiki']).toEqual([]);
  expect(fleet.findings().find(({ role }) => role === 'cause')?.owners).toEqual([
    { namespace: 'shared', workload: 'pg', labels: { team: 'data' } },
  ]);
  expect(await fleet.metrics()).toMatch(/^starling_finding\{.*workload_namespace="shared",workload="pg"/m);
  await fleet.api('listWorkloads');
  await fleet.run('1s');
  expect(await fleet.api('listWorkloads', { query: { labels: 'true' } })).toMatchObject({
    otherWorkloads: [{ name: 'pg', kind: 'Cluster', ready: 0, desired: 1, labels: { team: 'data' } }],
  });
  await fleet.api('listPods', { query: { workload: 'shared/pg' } });
  await fleet.run('1s');
  expect(await fleet.api('listPods', { query: { workload: 'shared/pg' } })).toMatchObject({
    usage: 'unavailable',
    pods: [{ machine: 'node-3', isReady: false }],
  });
  cluster.replacePods('shared/pg');
  await fleet.run('3m');
  expect(takeChats(fleet), fleet.describe()).toEqual({
    blog: [like(/^Resolved/)],
    data: [like(/^Resolved/)],
    wiki: [],
  });

  await fleet.api('addSilence', { query: { label: 'namespace=shared,labels.team=data', for: '1h' } });
  cluster.replacePods('shared/pg', 'wrong image');
  await fleet.run('3m');
  const silenced = takeChats(fleet);
  expect(silenced, fleet.describe()).toMatchObject({ data: [], wiki: [] });
  expect(silenced['blog']?.join()).toMatch(/Critical: .*blog/);
});

it('a headless Service that was scaled to zero stays the cause, although its caller opens no socket', async () => {
  const cluster = await start();
  const { fleet } = cluster;
  cluster.workload('wiki/db').replicas = 0;
  await fleet.run('12m');
  const sentence = 'wiki/db was scaled to zero, and wiki/app still needs it';
  expect(takeChats(fleet), fleet.describe()).toEqual({
    blog: [],
    data: [],
    wiki: [
      like(
        /^Critical: wiki\.example is down, probably because wiki\/db was scaled to zero at .*; wiki\/app still needs it/,
      ),
    ],
  });
  expect(fleet.findings().flatMap((finding) => (finding.role === 'cause' ? finding.sentence : []))).toEqual([sentence]);
  cluster.workload('wiki/app').replicas = 0;
  cluster.ingress.sites.delete('wiki.example');
  await fleet.run('1m');
  expect(fleet.sentences()).toEqual([]);
});
