/** The faults and the ordinary acts of a Kubernetes cluster of three machines, with all default times. */
import type { WorkloadsResponse } from '@starling/monitor/api';
import { describe, expect, it } from 'vitest';
import { chooseCircumstance, playFault } from './rig/circumstances.ts';
import { expectToldUnderStalls } from './rig/starvation.ts';
import { MadeUpCluster, type PodFault } from './rig/cluster.ts';
import type { Duration } from './rig/time.ts';

type Act = (cluster: MadeUpCluster) => unknown;

const policy = { checks: { pay: 'http://pay.shop.svc.cluster.local/health' } };

/** Starts a cluster with a checked workload on node-1 and node-2, and an unchecked workload on all machines. */
function start(
  settings: Record<string, string> = {},
  prepare: Act = () => undefined,
  warmUp: Duration = '1m',
): Promise<MadeUpCluster> {
  return MadeUpCluster.start({ policy, settings, warmUp }, (cluster) => {
    cluster.deploy('shop/pay', 2, { recreates: true });
    cluster.deploy('shop/web', 3);
    prepare(cluster);
  });
}

const onAll = (machines: Set<string>, { machineNames }: MadeUpCluster): void =>
  machineNames.forEach((name) => machines.add(name));

function blockStarts(cluster: MadeUpCluster, fault: PodFault): void {
  cluster.machineFaults.set('node-2', fault);
  const web = cluster.workload('shop/web');
  web.pods = web.pods.filter(({ machine }) => machine === 'node-1');
}

const faults: readonly (readonly [title: string, stage: Act, message: RegExp, update?: RegExp])[] = [
  ['etcd is full', (cluster) => (cluster.isEtcdFull = true), /the control plane cannot write/],
  ['the scheduler is dead', (cluster) => (cluster.isSchedulerDead = true), /the control plane cannot schedule pods/],
  [
    'DNS loses 30 % of the queries',
    (cluster) => (cluster.dnsLoss = 0.3),
    /cluster DNS is unreliable on .* machines: \d+ %/,
    // A probe repeats its lost queries, so chance decides whether enough probes fail.
    /^Warning: pay is unreliable, because cluster DNS is unreliable.*More is affected now\n/,
  ],
  ['DNS takes a second', (cluster) => (cluster.dnsDelayMs = 1_000), /cluster DNS is slow for all machines: 1.0 s/],
  [
    'the API server takes 3 s',
    (cluster) => (cluster.apiDelayMs = 3_000),
    /the API server is slow for all machines: 3.0 s instead of 20 ms/,
  ],
  [
    'the API server is down',
    (cluster) => onAll(cluster.withoutApiServer, cluster),
    /the API server is unavailable to all machines/,
  ],
  [
    'one machine loses the API server',
    (cluster) => cluster.withoutApiServer.add('node-3'),
    /node-3\b.*cannot reach the API server/,
  ],
  ['upstream DNS is dead', (cluster) => (cluster.upstreamDns = 'fails'), /upstream DNS fails on all machines/],
  [
    'kube-proxy hangs',
    (cluster) => cluster.hungKubeProxies.add('node-3'),
    /kube-proxy on node-3 no longer updates its rules/,
  ],
  [
    'one machine loses its Services',
    (cluster) => cluster.withoutServices.add('node-3'),
    /pods on node-3 cannot reach Kubernetes Services/,
  ],
  [
    'a machine has no pod address',
    (cluster) => blockStarts(cluster, 'no address'),
    /node-2 cannot start pods: no pod address is left, since .*; pods start on the other machines/,
  ],
  [
    'a machine cannot pull images',
    (cluster) => blockStarts(cluster, 'wrong image'),
    /node-2 cannot start pods: the image cannot be pulled/,
  ],
  [
    'a machine cannot mount volumes',
    (cluster) => blockStarts(cluster, 'volume'),
    /node-2 cannot start pods: a volume cannot be mounted/,
  ],
  [
    'a checked workload gets a wrong image',
    (cluster) => cluster.rollOut('shop/pay', 'wrong image'),
    /pay is down, because shop\/pay is down: 0 of 2 pods are ready: the image cannot be pulled.*shop\/pay was rolled out/s,
  ],
  [
    'a probe fails',
    (cluster) => cluster.replacePods('shop/web', 'failing probe'),
    /shop\/web is down: 0 of 3 pods are ready: the readiness probe fails/,
  ],
  [
    'a Secret is missing',
    (cluster) => cluster.replacePods('shop/web', 'missing Secret'),
    /shop\/web is down: 0 of 3 pods are ready: a Secret or ConfigMap is missing/,
  ],
  [
    'a quota is used up',
    (cluster) => cluster.replacePods('shop/web', 'quota'),
    /shop\/web is down: 0 of 3 pods are ready: a quota forbids/,
  ],
  [
    'all replicas crash',
    (cluster) => cluster.replacePods('shop/web', 'crash'),
    /shop\/web is down: (?:0 of 3 pods are ready|its pods keep failing): the containers crash/,
  ],
  [
    'CoreDNS is scaled to zero',
    (cluster) => (cluster.workload('kube-system/coredns').replicas = 0),
    /pay is down, (?:probably )?because cluster DNS fails on all machines.*kube-system\/coredns was scaled from 1 to 0/s,
  ],
  [
    'CoreDNS crashes',
    (cluster) => cluster.replacePods('kube-system/coredns', 'crash'),
    /kube-system\/coredns is down: (?:its only pod is not ready|its pods keep failing): the containers crash/,
    // CoreDNS answers for two seconds after each restart. The check may pass then, so its next failure is news.
    /^Critical: pay is down, because kube-system\/coredns is down.*More is affected now\n/,
  ],
  [
    'the machine of CoreDNS loses power',
    ({ fleet }) => fleet.machine('node-1').cutPower(),
    /node-1 is missing/,
    // The nodes learn where the pods of a workload run only once that workload is down, so its harm is news.
    /^Critical: pay is down, because node-1 is missing.*More is affected now\nAlso affected: cluster DNS, kube-system\/coredns\n/,
  ],
  [
    'the pod network of a machine breaks',
    ({ fleet }) => fleet.network.isolate(['node-3']),
    /node-3 is up according to Kubernetes, but its pods are unreachable/,
  ],
  [
    'the egress of Starling is denied',
    (cluster) => (cluster.isEgressDenied = true),
    /the pods of Starling reach neither DNS nor the API server.*; a network policy may/,
  ],
];

it.for(faults)('one message within three minutes says that %s', async ([, stage, message, update]) => {
  const cluster = await start({}, undefined, 0);
  const { fleet } = cluster;
  // The usual duration of a request is learned from five probes.
  const warmUp = (): Promise<void> => fleet.run(message.source.includes('API server is slow') ? '150s' : '1m');
  if (chooseCircumstance() === 'stalled')
    return expectToldUnderStalls({ fleet, warmUp, plant: () => stage(cluster) }, [message]);
  const messages = await playFault({ fleet, cluster, warmUp, plant: () => stage(cluster), duration: '3m' });
  const earlierMessages = fleet.messages.length - messages.length;
  // A node that has lost the network cannot reach the receiver either.
  const texts = (): string[] =>
    fleet.messages
      .slice(earlierMessages)
      .flatMap(({ sender, text }) => (text.includes('are unreachable from node-3') && sender === 'node-3' ? [] : text));
  const [first] = texts();
  expect(first, fleet.describe()).toMatch(
    new RegExp(`^\\w+: (?:\\S+ is down, (?:probably )?because )?${message.source}`, message.flags),
  );
  await fleet.run('3m');
  const hasUpdate = update !== undefined && texts().length > 1;
  expect(texts().slice(1), fleet.describe()).toEqual(hasUpdate ? [expect.stringMatching(update)] : []);
  if (update?.source.includes('pay is down') === true) expect(texts().join()).toContain('pay is down');
});

it('a workload that recovers is resolved once, also if the watchers restart during its fault', async () => {
  const cluster = await start();
  const { fleet } = cluster;
  cluster.replacePods('shop/web', 'missing Secret');
  await fleet.run('2m');
  expect(fleet.takeTexts()).toHaveLength(1);
  for (const { node } of fleet.machines) {
    node.restart();
    await fleet.run('20s');
  }
  await fleet.run('2m');
  expect(fleet.takeTexts()).toEqual([]);
  cluster.replacePods('shop/web');
  await fleet.run('3m');
  expect(fleet.takeTexts()).toEqual([expect.stringMatching(/^Resolved: shop\/web is no longer down after/)]);
});

it('an unrelated rollout and an unrelated fault of the cluster are no causes of a wrong image', async () => {
  const cluster = await start();
  cluster.rollOut('kube-system/coredns');
  await cluster.fleet.run('20s');
  cluster.isSchedulerDead = true;
  cluster.rollOut('shop/pay', 'wrong image');
  await cluster.fleet.run('150s');
  expect(cluster.fleet.takeTexts()).toEqual([
    expect.stringMatching(/^Critical: pay is down, because shop\/pay is down: (?!.*coredns)/s),
    expect.stringMatching(/^Critical: the control plane cannot schedule(?!.*pay)/s),
  ]);
});

it('a full etcd is no cause of a lossy DNS, whose pods keep running', async () => {
  const cluster = await start();
  cluster.isEtcdFull = true;
  cluster.dnsLoss = 0.3;
  await cluster.fleet.run('3m');
  expect(cluster.fleet.takeTexts().sort()).toEqual([
    expect.stringMatching(/^Critical: the control plane cannot write(?!.*DNS)/s),
    expect.stringMatching(/^Warning: cluster DNS is unreliable/),
  ]);
});

it('a crashing DNS workload with the names of RKE2 is the cause of failing DNS, if its Service is set', async () => {
  const name = 'kube-system/rke2-coredns-rke2-coredns';
  const cluster = await start({ STARLING_DNS_SERVICE: name }, (early) => {
    early.workloads.delete(early.dnsWorkload);
    early.dnsWorkload = early.deploy(name, 1).name;
  });
  cluster.replacePods(name, 'crash');
  await cluster.fleet.run('150s');
  expect(cluster.fleet.takeTexts(), cluster.fleet.describe()).toEqual([
    expect.stringMatching(
      /^Critical: pay is down, (?:probably )?because kube-system\/rke2-coredns-rke2-coredns is down: /,
    ),
  ]);
});

it('a cluster of one machine reports its full etcd', async () => {
  const cluster = await MadeUpCluster.start({ machineCount: 1, warmUp: '90s', settings: { STARLING_SEEDS: '' } });
  cluster.isEtcdFull = true;
  await cluster.fleet.run('3m');
  expect(cluster.fleet.takeTexts()).toEqual([expect.stringMatching(/^Critical: the control plane cannot write/)]);
});

describe('no message is sent', () => {
  it('for rollouts, slow starts, drains, CronJobs, a short outage of the API server and a worker that exits with 0', async () => {
    const cluster = await start({}, (early) => {
      early.deploy('shop/worker', 1, { fault: 'exit 0' });
      early.deploy('shop/jvm', 1, { recreates: true, startTime: '100s' });
      early.addCronJob('shop/report', '1m', '70s');
      early.addCronJob('shop/draft', '1m', '10s').isFailing = true;
    });
    const { fleet } = cluster;
    cluster.rollOut('shop/web');
    cluster.rollOut('shop/jvm');
    // One run of the CronJob fails.
    for (const isFailing of [false, true, false]) {
      Object.assign(cluster.cronJobs.get('shop/report') ?? {}, { isFailing });
      await fleet.run('1m');
    }
    onAll(cluster.withoutApiServer, cluster);
    await fleet.run('79s');
    cluster.withoutApiServer.clear();
    await fleet.run('2m');
    cluster.drain('node-3');
    await fleet.run('30s');
    fleet.machine('node-3').cutPower();
    await fleet.run('3m');
    fleet.machine('node-3').boot();
    await fleet.run('1m');
    const cordoned = await fleet.api('listChanges');
    cluster.cordoned.clear();
    await fleet.run('2m');
    expect(fleet.takeTexts()).toEqual([]);
    expect(fleet.sentences().filter((sentence) => sentence.includes('shop/'))).toEqual([]);
    const texts = cordoned.changes.map(({ text }) => text).filter((text) => /shop|cordon/.test(text));
    expect(texts.sort()).toEqual([
      'node-3 was cordoned or drained',
      'shop/jvm was rolled out',
      'shop/web was rolled out',
    ]);
    expect((await fleet.api('listChanges')).changes.map(({ text }) => text)).toContain('node-3 was uncordoned');
  });

  it('for workloads that never were available and a stuck rollout, which are shown', async () => {
    const cluster = await start({ STARLING_WORKLOAD_NAMESPACES: '!team-*' });
    const { fleet } = cluster;
    cluster.deploy('shop/new', 2, { fault: 'wrong image' });
    cluster.deploy('shop/big', 1, { fault: 'no room' });
    cluster.deploy('team-a/app', 3, { fault: 'crash' });
    cluster.rollOut('shop/web', 'wrong image');
    await fleet.run('11m');
    expect(fleet.takeTexts()).toEqual([]);
    expect(
      fleet
        .sentences()
        .filter((sentence) => /^shop\/(?:new|big)|^team|deadline|machines$/.test(sentence))
        .sort(),
    ).toEqual([
      'shop/big: its only pod is not ready: no machine can take the pods (too little cpu)',
      'shop/new: 0 of 2 pods are ready: the image cannot be pulled',
      'shop/web: the rollout has passed its deadline: the image cannot be pulled',
      'team-a/app: its containers crash in a loop on 3 machines',
    ]);
  });

  it('for one failed sandbox before a slow start', async () => {
    const cluster = await start();
    blockStarts(cluster, 'no address');
    await cluster.fleet.run('4s');
    // The pod stays pending, but no further event is sent.
    cluster.machineFaults.set('node-2', 'slow pull');
    await cluster.fleet.run('100s');
    expect(cluster.fleet.takeTexts()).toEqual([]);
  });

  it('for workloads and partial faults that are only shown', async () => {
    const cluster = await start({ STARLING_WORKLOADS: 'show', STARLING_KUBERNETES_PARTIAL_FAULTS: 'show' });
    cluster.replacePods('shop/web', 'missing Secret');
    cluster.hungKubeProxies.add('node-3');
    await cluster.fleet.run('150s');
    expect(
      cluster.fleet
        .findings()
        .map(({ cause }) => cause)
        .sort(),
    ).toEqual(['cluster-kube-proxy', 'workload-down']);
    expect(cluster.fleet.takeTexts()).toEqual([]);
  });

  it('in a cluster without kube-proxy, outside DNS and the right to list workloads, whose scope line is true', async () => {
    const cluster = await start({}, (early) =>
      Object.assign(early, { proxyPort: 'closed', upstreamDns: 'fails', mayListWorkloads: false }),
    );
    const { fleet } = cluster;
    expect([fleet.sentences(), fleet.takeTexts()]).toEqual([[], []]);
    expect((await fleet.api('getScope')).text).toMatch(/Not watched: .*Kubernetes workloads \(no right to list them\)/);
    cluster.mayListWorkloads = true;
    await fleet.run('30s');
    expect((await fleet.api('getScope')).text).toMatch(/^Watched: [^.]*Kubernetes workloads\./);
  });

  it('when an autoscaler removes all machines but one, which is not cut off', async () => {
    const cluster = await MadeUpCluster.start({ machineCount: 2, warmUp: '1m' });
    const { fleet } = cluster;
    cluster.beingRemoved.add('node-2');
    await fleet.run('30s');
    fleet.machine('node-2').cutPower();
    cluster.deleted.add('node-2');
    await fleet.run('2m');
    const { nodes, asOf } = await fleet.api('listNodes');
    expect([nodes.map(({ name }) => name), asOf.cutOffSince, fleet.takeTexts()]).toEqual([['node-1'], undefined, []]);
  });
});

it('every node lists the workloads of the watched namespaces, and reads the cordon of a machine', async () => {
  const spec = { machineCount: 4, warmUp: '20s', settings: { STARLING_WORKLOAD_NAMESPACES: 'shop' } } as const;
  const cluster = await MadeUpCluster.start(spec, (fresh) => {
    fresh.deploy('shop/pay', 2);
    fresh.deploy('lab/test', 1);
  });
  const { fleet, machineNames } = cluster;
  const listAll = async (): Promise<WorkloadsResponse[]> => {
    const answers = Promise.all(machineNames.map((from) => fleet.request('listWorkloads', { from })));
    await fleet.run('1s');
    return answers;
  };
  // One of the four nodes is no elected watcher, and opens its watch for the first request.
  expect((await listAll()).map(({ state }) => state).sort()).toEqual(['listed', 'listed', 'listed', 'waiting']);
  const pay = { namespace: 'shop', name: 'pay', kind: 'Deployment', ready: 2, desired: 2, isRollingOut: false };
  expect(await listAll()).toMatchObject(machineNames.map(() => ({ state: 'listed', workloads: [pay] })));
  cluster.cordoned.add('node-2');
  expect(await fleet.api('getScheduling', { query: { node: 'node-2' } })).toMatchObject({ isCordoned: true });
  expect(await fleet.api('getScheduling')).toMatchObject({ state: 'read', isCordoned: false });
  await fleet.run('130s');
  expect((await listAll()).filter(({ state }) => state === 'waiting')).toHaveLength(1);
});

it('a dead webhook of one namespace is told at its workload, and takes over no outage of another namespace', async () => {
  const cluster = await start({}, (prepared) => prepared.deploy('blog/db', 1));
  const { fleet } = cluster;
  cluster.replacePods('blog/db', 'crash');
  await fleet.run('30s');
  cluster.isWebhookDead = true;
  cluster.replacePods('shop/web');
  await fleet.run('3m');
  expect(fleet.sentences()).toEqual(
    expect.arrayContaining([
      expect.stringMatching(/^shop\/web: .*an admission webhook does not answer \(webhook \S+\)/),
    ]),
  );
  expect(fleet.findings().filter(({ cause }) => cause === 'workload-down')).toHaveLength(2);
  expect(fleet.findings().filter(({ cause, role }) => cause === 'workload-down' && role === 'affected')).toEqual([]);
});

it('pods that cannot start anywhere explain no outage through cluster DNS while DNS answers', async () => {
  const cluster = await start({}, (prepared) => prepared.deploy('blog/db', 1));
  const { fleet } = cluster;
  cluster.replacePods('shop/pay', 'failing probe');
  await fleet.run('10s');
  cluster.isWebhookDead = true;
  cluster.replacePods('blog/db');
  cluster.workload('kube-system/coredns').replicas += 1;
  cluster.replacePods('shop/web');
  await fleet.run('3m');
  const leads = fleet.findings().filter(({ role, isQuiet }) => role !== 'affected' && isQuiet !== true);
  expect(leads.map(({ name }) => name).sort()).toEqual(['Kubernetes', 'shop/pay']);
});
