/** What happens to a real cluster sooner or later: cert-manager is down, and the provider replaces all machines. */
import { expect, it } from 'vitest';
import { runsEverything } from '../support/repetitions.ts';
import { MadeUpCluster } from './rig/cluster.ts';
import { ControllerCounts } from './rig/controller-counts.ts';
import { controller } from './rig/ingress.ts';
import { addMachine, replaceMachine } from './rig/node-pool.ts';
import { Story } from './rig/story.ts';
import { epochMs, toMs } from './rig/time.ts';

it('certificates that cert-manager does not renew are one incident, before and after they expire', async () => {
  // The warnings begin after 5, 6 and 7 minutes, become critical 3 minutes later, and the certificates last 2 more.
  const settings = {
    STARLING_RENEWED_BY: 'cert-manager',
    STARLING_CHART_GAPS: 'workloads, sites: node.consumers=false',
  };
  const deploy = (prepared: MadeUpCluster): void => void prepared.deploy('starling/starling', 3);
  const cluster = await MadeUpCluster.start({ settings }, deploy, ({ name, node }) => {
    const notAfterMs = epochMs + toMs('9m') + Number(name.at(-1)) * toMs('1m');
    node.certificate = { notBeforeMs: notAfterMs - toMs('20m'), notAfterMs };
    node.renewalObstacle = 'cert-manager';
  });
  const { fleet } = cluster;
  const { starling } = new Story(fleet);
  const { output } = await starling('doctor', '--all');
  expect(output).toMatch(/workloads, sites on .*: chart: node\.consumers=false\n +\[chart-value\]/);

  const title = 'cert-manager has not renewed the certificates of Starling';
  await fleet.run('8m');
  expect(fleet.takeTexts()).toEqual([
    expect.stringMatching(new RegExp(`^Warning: ${title}[^]*cert-manager does not answer`)),
    expect.stringMatching(new RegExp(`^.*[Cc]ritical: ${title}`)),
  ]);

  const sentences = new Set<string>();
  fleet.every('10s', () => {
    for (const { name } of fleet.machines)
      if (fleet.isAnswering(name))
        for (const { sentence, isQuiet } of fleet.findings(name)) if (isQuiet !== true) sentences.add(sentence);
  });
  await fleet.run('3m');
  // An expired node fails its readiness probe.
  cluster.replacePods('starling/starling', 'failing probe');
  await fleet.run('1m');
  fleet.machine('node-2').node.restart();
  await fleet.run('3m');
  expect(fleet.takeTexts()).toEqual([]);
  for (const { name } of fleet.machines)
    expect(fleet.sentences(name)).toContainEqual(
      expect.stringMatching(new RegExp(`^${title}: they have expired on .*${name}.*cert-manager does not answer`)),
    );

  cluster.replacePods('starling/starling');
  for (const { node } of fleet.machines) {
    node.renewalObstacle = null;
    node.certificate = { notBeforeMs: epochMs + fleet.nowMs, notAfterMs: epochMs + toMs('30d') };
    await fleet.run('10s');
  }
  await fleet.run('4m');
  expect(fleet.takeTexts()).toEqual([expect.stringMatching(/^Resolved: cert-manager/)]);
  expect([...sentences].filter((sentence) => !sentence.startsWith(title))).toEqual([]);
  expect(fleet.sentences()).toEqual([]);
});

it('the replacement of all machines pages nobody, and keeps incidents, silences and the past of the sites', async () => {
  const settings = { STARLING_ENTRANCES: 'notify' };
  const cluster = await MadeUpCluster.start({ settings, warmUp: '2m' }, (prepared) => {
    prepared.deploy(controller, 1, { calls: [], startTime: '20s' });
    for (const name of ['blog', 'wiki', 'shop', 'docs']) {
      prepared.deploy(`${name}/app`, 1, { calls: [] });
      prepared.ingress.sites.set(`${name}.example`, { service: `${name}/app` });
    }
  });
  const { fleet, network, ingress } = cluster;
  const { expectMessages } = new Story(fleet);
  // This incident has a cause and a victim.
  network.faults.set('blog/app', 'wrong selector');
  await expectMessages([/^Critical: blog\.example is down/]);
  network.faults.delete('blog/app');
  await expectMessages([/^Resolved: blog\b/]);
  network.faults.set('wiki/app', 'errors');
  await expectMessages([/^Critical: wiki\.example is down/]);
  await fleet.api('addSilence', { query: { rule: 'check:docs.example', for: '2h' } });
  const incidents = async (): Promise<string[]> =>
    (await fleet.api('listIncidents')).incidents
      .filter(({ finding }) => finding.isQuiet !== true && /^(blog|wiki)\b/.test(finding.name))
      .map(({ id, incidentId, title, outcome }) => `${id} of ${incidentId} ${title} ${outcome}`)
      .sort();
  const before = await incidents();
  expect(before).toHaveLength(3);
  const outagesOfBlog = async (from: string): Promise<number[]> => {
    const { checks } = await fleet.api('listChecks', { from });
    const { timeline = [] } = checks.find(({ name }) => name === 'blog.example') ?? {};
    return timeline.flatMap(({ state, start, end }) => (state === 'down' ? [Date.parse(start), Date.parse(end)] : []));
  };
  // Each node dates a verdict by its arrival, so the times agree only within five seconds.
  const outage = (await outagesOfBlog('node-1')).map((timeMs): unknown => expect.closeTo(timeMs, -4));
  expect(outage).toHaveLength(2);

  for (const number of [1, 2, 3]) await replaceMachine(cluster, `node-${number}`, `new-${number}`);
  // Only a node that knows the usual answer takes status 404 for an outage.
  Object.assign(ingress.sites.get('shop.example') ?? {}, { status: 404 });
  network.faults.set('docs/app', 'errors');
  expect(fleet.takeTexts()).toEqual([]);
  await expectMessages([/^Critical: shop\.example is down[^]*404/]);
  expect(await incidents()).toEqual(before);
  for (const name of cluster.machineNames) expect((await outagesOfBlog(name)).slice(0, 2)).toEqual(outage);
  expect((await fleet.api('listNodes')).nodes.map(({ name }) => name).sort()).toEqual(['new-1', 'new-2', 'new-3']);

  network.faults.delete('wiki/app');
  await expectMessages([/^Resolved: wiki\.example/]);
  expect(fleet.findings().find(({ name }) => name === 'docs.example')?.silence).toBeDefined();

  await restartAll(cluster);
  expect((await outagesOfBlog('new-1')).slice(0, 2)).toEqual(outage);
});

if (runsEverything)
  it('a database that is locked just after its pod has moved is the first lead', async () => {
    const policy = { checks: { blog: 'http://front.blog.svc.cluster.local/' } };
    const cluster = await MadeUpCluster.start({ policy, warmUp: '250s' }, (prepared) => {
      prepared.deploy('blog/front', 2, { calls: ['blog/db'] });
      prepared.deploy('blog/db', 1, { calls: [], firstMachine: 2 });
    });
    const { fleet, network } = cluster;
    cluster.drain('node-3');
    await fleet.run('40s');
    network.faults.set('blog/db', 'locked');
    await fleet.run('2m');
    expect(fleet.takeTexts(), fleet.describe()).toEqual([
      expect.stringMatching(/^Critical: blog is down.*\n1\. blog\/db keeps its clients waiting/s),
    ]);
  });

it('a node that joins after the sender of a message was deleted does not repeat that message', async () => {
  const cluster = await MadeUpCluster.start({ warmUp: '40s' });
  const { fleet } = cluster;
  await fleet.api('addSilence', { query: { rule: 'memory-used', for: '1h' } });
  await new Story(fleet).expectMessages([/^Warning: the rule memory-used is silenced/]);
  const sender = fleet.messages[0]?.sender ?? '';
  fleet.machine(sender).cutPower();
  cluster.deleted.add(sender);
  await fleet.run('1m');
  addMachine(cluster, 'new-1');
  await fleet.run('1m');
  expect(fleet.takeTexts()).toEqual([]);
});

/** Stops all nodes before any of them starts again, so that no record outlasts the restart. */
async function restartAll({ fleet }: MadeUpCluster): Promise<void> {
  const nodes = fleet.machines.filter(({ isOn }) => isOn).map(({ node }) => node);
  for (const node of nodes) node.stop();
  await fleet.until(() => nodes.every(({ process }) => process === null));
  for (const node of nodes) node.start();
  await fleet.run('30s');
}

async function replaceAll(cluster: MadeUpCluster, drains: boolean): Promise<void> {
  for (const number of [1, 2, 3]) await replaceMachine(cluster, `node-${number}`, `new-${number}`, { drains });
  await cluster.fleet.run('30s');
  if (drains) return;
  // Without a drain, the only pod of the router dies with its machine, and each such outage is told.
  const titles = cluster.fleet.takeTexts().map((text) => text.split(' ', 2).join(' '));
  expect(`${titles.join()},`).toMatch(/^(Critical: shop\.example,Resolved: shop\.example,){1,3}$/);
}

/** Starts a shop with visitors, whose third revision runs. */
async function startShop(): Promise<{ cluster: MadeUpCluster; releaseBrokenPath: () => void }> {
  const cluster = await MadeUpCluster.start(
    { settings: { STARLING_ENTRANCES: 'notify' }, warmUp: '20s' },
    (prepared) => {
      prepared.ingress.sites.set('shop.example', { service: 'shop/web', isIngressRoute: true });
      prepared.deploy(controller, 1, { calls: [] });
      prepared.deploy('shop/web', 2, { calls: [] });
    },
  );
  const visitors = ControllerCounts.of(cluster).addVisitors('shop.example', { perSecond: 6 });
  for (const image of ['shop:2', 'shop:3']) {
    cluster.edit('shop/web', { manager: 'kubectl-set', image });
    await cluster.fleet.run('150s');
  }
  const releaseBrokenPath = (): void => {
    cluster.edit('shop/web', { manager: 'kubectl-set', image: 'shop:4' });
    // A router without a past would learn so small a share as usual.
    visitors.brokenShare = 0.07;
  };
  return { cluster, releaseBrokenPath };
}

const brokenPathMessage =
  /^Warning: requests to shop\.example are failing[^]*shop:4[^]*\nWay back: kubectl -n shop rollout undo deployment\/web --to-revision 3\b/;

const disturbances = [
  ['a replacement without drains', (cluster: MadeUpCluster) => replaceAll(cluster, false)],
  ['the replacement of all machines', (cluster: MadeUpCluster) => replaceAll(cluster, true)],
  ['a restart of all pods', restartAll],
] as const;

it.for(disturbances.slice(0, runsEverything ? undefined : 1))(
  'after %s, every node lists the rollouts, and a broken path has its way back',
  async ([, disturb]) => {
    const { cluster, releaseBrokenPath } = await startShop();
    const { fleet } = cluster;
    const rolloutsOn = async (from: string): Promise<string[]> =>
      (await fleet.api('listChanges', { from })).changes.flatMap(({ type, time, text }) =>
        type === 'rollout' ? `${time} ${text}` : [],
      );
    const before = await rolloutsOn('node-1');
    expect(before).toHaveLength(2);

    await disturb(cluster);
    for (const name of cluster.machineNames) expect(await rolloutsOn(name)).toEqual(before);
    expect(fleet.takeTexts()).toEqual([]);
    releaseBrokenPath();
    await fleet.run('4m');
    expect(fleet.takeTexts()).toEqual([expect.stringMatching(brokenPathMessage)]);
  },
);

it('a restart of all pods just after a broken release keeps its change and its way back', async () => {
  const { cluster, releaseBrokenPath } = await startShop();
  releaseBrokenPath();
  await cluster.fleet.run('20s');
  await restartAll(cluster);
  await cluster.fleet.run('5m');
  expect(cluster.fleet.takeTexts()).toEqual([expect.stringMatching(brokenPathMessage)]);
});

it('a restart of all pods does not delay the watch of a site that has only just been seen', async () => {
  const cluster = await MadeUpCluster.start(
    { settings: { STARLING_ENTRANCES: 'notify' }, warmUp: '20s' },
    (prepared) => {
      prepared.deploy(controller, 1, { calls: [] });
      prepared.deploy('wiki/web', 1, { calls: [] });
    },
  );
  const { fleet, ingress, network } = cluster;
  ingress.sites.set('wiki.example', { service: 'wiki/web' });
  await fleet.run('45s');
  await restartAll(cluster);
  await fleet.run('25s');
  network.faults.set('wiki/web', 'errors');
  await new Story(fleet).expectMessages([/^Critical: wiki\.example is down/]);
});
