/** The faults of an application on Kubernetes, with all default times: each outage is one incident, with its cause first. */
import { expect, it } from 'vitest';
import { runsEverything } from '../support/repetitions.ts';
import { chooseCircumstance, playFault } from './rig/circumstances.ts';
import { expectToldUnderStalls } from './rig/starvation.ts';
import { MadeUpCluster } from './rig/cluster.ts';
import type { Duration } from './rig/time.ts';

type Act = (cluster: MadeUpCluster) => unknown;

const policy = { checks: { shop: 'http://front.shop.svc.cluster.local/' } };
/** The nodes need this time to learn the calls. */
const learningTime = '190s';

/** front calls catalog and checkout, checkout calls cart and pay, and catalog and cart are ready only while db answers. */
function startShop(
  isChecked: boolean,
  settings: Record<string, string> = {},
  warmUp: Duration = learningTime,
): Promise<MadeUpCluster> {
  return MadeUpCluster.start({ ...(isChecked && { policy }), settings, warmUp }, (cluster) => {
    cluster.deploy('shop/front', 2, { calls: ['shop/catalog', 'shop/checkout'] });
    cluster.deploy('shop/checkout', 1, { calls: ['shop/cart', 'shop/pay'] });
    cluster.deploy('shop/catalog', 1, { calls: ['shop/redis'], probesServers: true });
    cluster.deploy('shop/cart', 1, { calls: ['shop/redis'], probesServers: true, firstMachine: 1 });
    cluster.deploy('shop/pay', 1, { calls: [], recreates: true, firstMachine: 2 });
    cluster.deploy('shop/db', 1, { calls: [], recreates: true, firstMachine: 1 });
    cluster.network.aliases.set('shop/redis', 'shop/db');
  });
}

const faults: readonly (readonly [title: string, isChecked: boolean, stage: Act, message: RegExp])[] = [
  [
    'the database crashes',
    true,
    (cluster) => cluster.rollOut('shop/db', 'crash'),
    /shop\/db.*the containers crash with exit code 1, since .*shop\/cart.*\nChanged just before: shop\/db was rolled out/s,
  ],
  [
    'the database crashes',
    false,
    (cluster) => cluster.replacePods('shop/db', 'crash'),
    /shop\/db.*the containers crash.*(?:ffected|At risk): shop\/ca/s,
  ],
  [
    'the database rejects its clients',
    false,
    ({ network }) => network.faults.set('shop/redis', 'errors'),
    /shop\/ca\w+ is down.*\n1\. shop\/redis probably fails its callers: shop\/cart and shop\/catalog are not ready/,
  ],
  [
    'a Service leads to a wrong port',
    true,
    ({ network }) => network.faults.set('shop/pay', 'wrong port'),
    /shop\/checkout cannot reach shop\/pay: the Service leads to port 9090, on which its pods do not listen/,
  ],
  [
    'the checked Service selects no pod',
    true,
    ({ network }) => network.faults.set('shop/front', 'wrong selector'),
    /shop\/front cannot be reached: the Service selects no pod/,
  ],
  [
    'a workload with a caller is scaled to zero',
    false,
    (cluster) => (cluster.workload('shop/pay').replicas = 0),
    /shop\/pay was scaled to zero at [^;]*; shop\/checkout still needs it.*\nWay back: kubectl -n shop scale deployment\/pay --replicas 1/s,
  ],
  [
    'a policy blocks a caller',
    false,
    ({ network }) => network.faults.set('shop/pay', 'blocked'),
    /shop\/checkout cannot reach shop\/pay: connections to port 8080 get no answer/,
  ],
  [
    'a release answers with errors',
    true,
    (cluster) => {
      cluster.workload('shop/pay').recreates = false;
      cluster.rollOut('shop/pay');
      cluster.network.faults.set('shop/pay', 'errors');
    },
    /shop is down.*\n1\. Changed .*before: shop\/pay was rolled out/,
  ],
  [
    'a pod leaks memory',
    false,
    (cluster) => {
      cluster.workload('shop/pay').recreates = false;
      cluster.rollOut('shop/pay', 'leak');
    },
    /shop\/pay.*killed for lack of memory/,
  ],
  [
    'a machine is lost',
    false,
    ({ fleet }) => fleet.machine('node-3').cutPower(),
    /(?:(?<=shop\/pay is down.*)node-3 is missing|node-3 is missing.*shop\/pay)/s,
  ],
];

it.each(faults)('one incident names the cause if %s (with a check: %s)', async (_title, isChecked, stage, message) => {
  const cluster = await startShop(isChecked, {}, 0);
  const { fleet } = cluster;
  const warmUp = (): Promise<void> => fleet.run(learningTime);
  if (chooseCircumstance() === 'stalled')
    return expectToldUnderStalls({ fleet, warmUp, plant: () => stage(cluster) }, [message]);
  const messages = await playFault({ fleet, cluster, warmUp, plant: () => stage(cluster), duration: '3m' });
  const texts = messages.map(({ text }) => text);
  expect(texts.at(-1), fleet.describe()).toMatch(
    new RegExp(`^[\\w ,:]+: (?:\\S+ is down, (?:probably )?because )?${message.source}`, message.flags),
  );
  expect(texts.length, fleet.describe()).toBeLessThanOrEqual(isChecked ? 2 : 1);
  await fleet.run(runsEverything ? '10m' : '2m');
  expect(fleet.takeTexts(), fleet.describe()).toEqual([]);
  expect(fleet.findings().filter(({ role, isQuiet }) => role !== 'affected' && !isQuiet)).toHaveLength(1);
});

it('the map has the calls of the shop, and a slow start, scalings and a stop of everything send no message', async () => {
  const cluster = await startShop(false);
  const { fleet } = cluster;
  const { edges } = await fleet.api('getGraph');
  const arrows = edges.map(({ from, to }) => `${from} > ${to}`.replaceAll('//shop/', ' '));
  expect(arrows).toEqual(expect.arrayContaining(['workload cart > service redis', 'service redis > workload db']));
  expect(arrows.filter((arrow) => /^workload \w+ > service/.test(arrow))).toHaveLength(6);
  Object.assign(cluster.workload('shop/pay'), { startTime: '200s', startupMs: 300_000 });
  cluster.rollOut('shop/pay');
  cluster.workload('shop/front').replicas = 4;
  await fleet.run('4m');
  expect(
    (await fleet.api('listChanges')).changes
      .map(({ text }) => text)
      .filter((text) => /shop/.test(text))
      .sort(),
  ).toEqual(['shop/front was scaled from 2 to 4', 'shop/pay was rolled out']);
  for (const name of ['db', 'pay', 'cart', 'catalog', 'checkout', 'front']) {
    cluster.workload(`shop/${name}`).replicas = 0;
    await fleet.run('5s');
  }
  await fleet.run('150s');
  expect(fleet.takeTexts(), fleet.describe()).toEqual([]);
});

it('with STARLING_APPLICATIONS=show, a blocked caller is shown without a message, also after a restart', async () => {
  const { fleet, network } = await startShop(false, { STARLING_APPLICATIONS: 'show' });
  network.faults.set('shop/pay', 'blocked');
  await fleet.run('2m');
  fleet.machine('node-1').node.restart();
  await fleet.run('1m');
  expect(fleet.findings().map(({ cause }) => cause)).toEqual(['service-unreachable']);
  expect(fleet.takeTexts()).toEqual([]);
});

it('with logs, the deepest workload with new errors is the first lead, and its secret is masked', async () => {
  const { fleet, network } = await startShop(true, { STARLING_LOGS: 'true' });
  network.faults.set('shop/pay', 'errors');
  fleet.every(2_000, () => {
    network.log('shop/front', 'ERROR the checkout has failed');
    network.log('shop/pay', 'ERROR the bank rejects token=abc123');
  });
  await fleet.run('3m');
  expect(fleet.takeTexts(), fleet.describe()).toEqual([
    expect.stringMatching(
      /^Critical: shop is down.*\n1\. shop\/pay logs new errors, \d+ a minute: "ERROR the bank rejects token=\*\*\*"/,
    ),
  ]);
});
