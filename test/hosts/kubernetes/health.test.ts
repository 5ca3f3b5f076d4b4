/**
 * Faults of workloads and of the parts of the cluster, on one installation of the default DaemonSet. These faults would
 * hit every other test, so this file runs alone. The file leaves the cluster with node-1 to node-3 in working order.
 */
import { join } from 'node:path';
import type { Finding, GraphResponse, MonitorNodesResponse, WorkloadsResponse } from '@starling/monitor/api';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { browserSkipReason } from '../../processes/ui/browser.ts';
import {
  type ApplicationFault,
  applicationFaults,
  applications,
  breakCronJob,
  inApplication,
  server,
  startApplications,
} from './support/applications.ts';
import { expectChartedApplications } from './support/application-metrics.ts';
import { type Chat, openChat } from './support/chat.ts';
import {
  blockApiServer,
  bypassKubeProxy,
  dropDns,
  fillDisk,
  fillEtcd,
  hangKubeProxy,
  loseDnsQueries,
  type Repair,
  stopDeployments,
  stopForwarding,
  useUpPodAddresses,
} from './support/cluster-faults.ts';
import { chart, helm, kubectl, type Pod, podOnMachine, run } from './support/kubectl.ts';
import { lane } from './support/lane.ts';
import { apply, machine, machinesSkipReason, shopDeployment, shellOn, shopPod } from './support/machines.ts';
import { type Forward, portForward } from './support/port-forward.ts';
import { release, removeNamespace, waitForRollout } from './support/release.ts';
import { expectReadableReport } from './support/report.ts';
import { expectDeclaredSites } from './support/sites.ts';
import { expectOutagesOfTeams, removeTeams, startTeams, type Team, teamRoutes, teams } from './support/teams.ts';
import { waitUntil } from './support/wait-until.ts';

const namespace = 'starling-health';
const isAlone = process.env['STARLING_TEST_ALONE'] === 'true';
const skipReason = machinesSkipReason || (isAlone ? '' : ' (skipped: STARLING_TEST_ALONE is not true)');
const three = ['node-1', 'node-2', 'node-3'];
const repairs: Repair[] = [];
const addedMachines: string[] = [];
const onNode3 = lane();
let repairCertManager: Repair | undefined;
let brokenCronJob: Promise<unknown>;
let chat: Chat;
let teamChats: Record<Team, Chat>;
let teamOutages: Promise<unknown> | undefined;
let forward: Forward | undefined;

const inNamespace = (...args: string[]) => kubectl(['--namespace', namespace, ...args]);
const until = (what: string, findMissing: () => Promise<string | null>) => waitUntil(what, findMissing, 180_000);

async function stage(fault: Promise<Repair>): Promise<Repair> {
  const repair = await fault;
  repairs.push(repair);
  return repair;
}

async function addMachine(name: string): Promise<void> {
  addedMachines.push(name);
  await machine('add', name);
}

const podOn = (name: string, component = 'node'): Promise<Pod> => podOnMachine(namespace, name, component);

/** Asks the web UI on node-1. */
async function network(): Promise<Required<MonitorNodesResponse>> {
  if (forward === undefined) {
    const opened = await portForward(namespace, (await podOn('node-1', 'ui')).metadata.name, 8080);
    if (forward === undefined) forward = opened;
    else opened.close();
  }
  const used = forward;
  const answer = await fetch(`${used.origin}/v1/nodes`, { signal: AbortSignal.timeout(15_000) }).catch(
    (error: unknown) => {
      // kubectl ends at the first connection that fails.
      used.close();
      if (forward === used) forward = undefined;
      throw error;
    },
  );
  if (!answer.ok) throw new Error(`${answer.status} ${await answer.text()}`);
  return (await answer.json()) as Required<MonitorNodesResponse>;
}

async function get(path: string): Promise<unknown> {
  await network();
  return (await fetch(`${forward?.origin}${path}`)).json();
}

/** Waits until the findings that match `about` are exactly one, with this sentence, and returns that finding. */
async function untilOnly(about: (finding: Finding) => boolean, sentence: RegExp): Promise<Finding | undefined> {
  let found: Finding[] = [];
  await until(`the finding ${sentence}`, async () => {
    const { findings } = await network();
    found = findings.filter(about);
    return found.length === 1 && sentence.test(found[0]?.sentence ?? '')
      ? null
      : findings.map((finding) => finding.sentence).join(' | ');
  });
  return found[0];
}

const ofCause = (wanted: string) => (finding: Finding) => finding.cause === wanted;
const ofProbes = (name: string) => (finding: Finding) =>
  finding.name === name && /^cluster-|^machine-not-ready/.test(finding.cause);

/** A failure lists the newest message first, because the gate's summary shows only the beginning of an error. */
function untilMessage(message: RegExp): Promise<number> {
  return until(`the message ${message}`, async () =>
    chat.texts.some((text) => message.test(text)) ? null : [...chat.texts].reverse().join(' | '),
  );
}

/** Waits until these nodes are alive, and every probe of each works. */
function untilHealthy(names: readonly string[]): Promise<number> {
  return until(`all probes of ${names.join()} work`, async () => {
    const { nodes, findings } = await network();
    const works = (name: string): boolean => {
      const node = nodes.find((candidate) => candidate.name === name && candidate.state === 'alive');
      const probes = Object.entries(node?.values ?? {}).filter(([id]) =>
        id.startsWith('starling.kubernetes.probe.failing'),
      );
      return probes.length >= 4 && probes.every(([, value]) => value === 0);
    };
    const left = [
      ...names.filter((name) => !works(name)),
      ...findings.flatMap(({ cause }) => (cause.startsWith('cluster-') ? cause : [])),
    ];
    return left.length === 0 ? null : left.join();
  });
}

/** Returns the address of the chat with a host name that only cluster DNS knows. */
async function nameChat(): Promise<string> {
  const url = new URL(chat.url);
  const metadata = { name: 'chat', namespace, labels: { 'kubernetes.io/service-name': 'chat' } };
  const ports = [{ port: Number(url.port) }];
  await apply(
    { apiVersion: 'v1', kind: 'Service', metadata, spec: { clusterIP: 'None', ports } },
    {
      apiVersion: 'discovery.k8s.io/v1',
      kind: 'EndpointSlice',
      metadata,
      addressType: 'IPv4',
      ports,
      endpoints: [{ addresses: [url.hostname] }],
    },
  );
  url.hostname = `chat.${namespace}.svc.cluster.local`;
  return url.href;
}

function setCondition(name: string, type: string, status: string): Promise<string> {
  const patch = JSON.stringify({ status: { conditions: [{ type, status, reason: 'Test' }] } });
  return kubectl(['patch', 'node', name, '--subresource', 'status', '--patch', patch]);
}

async function expectOneIncident(name: string, [stageFault, sentence]: ApplicationFault): Promise<void> {
  await until(`the edges of ${name}`, async () => {
    await network();
    const { edges } = (await (await fetch(`${forward?.origin}/v1/graph`)).json()) as GraphResponse;
    const callers = edges.filter(({ to }) => to === `service//${name}/api`);
    return callers.length >= (name === 'rejects' ? 2 : 1) ? null : 'none is learned';
  });
  await stageFault(name);
  // A message may leave before the details of its cause are known, so the finding has the whole sentence.
  // A server that only answers with errors has no finding of its own, so its check leads the message. A lead has a line of its own.
  await untilMessage(
    new RegExp(name === 'errors' ? '^Critical: errors is ' : `^(?:\\w+:|\\d\\.) .*\\b${name}/api\\b`, 'm'),
  );
  const leads = (finding: Finding): boolean =>
    finding.name.split('/')[0] === name && finding.role !== 'affected' && finding.isQuiet !== true;
  await untilOnly(leads, sentence);
}

/** Stages the outages of the teams once, whichever test asks first. */
const outagesOfTeams = (): Promise<unknown> => (teamOutages ??= expectOutagesOfTeams(teamChats, get));

/** Removes the checks first, which would otherwise be victims of the later faults of DNS. */
async function endApplications(): Promise<void> {
  await inNamespace('patch', `configmap/${release}-policy`, '--patch', '{"data": {"policy": "{}"}}');
  // A kubelet updates the volumes of a changed pod at once.
  await inNamespace('annotate', 'pods', '--selector', 'app.kubernetes.io/component=node', 'test/policy=empty');
  await shellOn('node-1', 'nft delete table ip fault');
  await kubectl(['delete', 'namespace', ...applications, '--wait=false']);
  await until('the findings about the applications have ended', async () => {
    const left = (await network()).findings.filter(({ name }) => applications.includes(name.split('/')[0] ?? ''));
    return left.length === 0 ? null : left.map(({ sentence }) => sentence).join(' | ');
  });
}

describe.skipIf(skipReason !== '')(`a cluster whose services fail${skipReason}`, () => {
  beforeAll(async () => {
    chat = await openChat();
    await apply(...[namespace, 'shop'].map((name) => ({ apiVersion: 'v1', kind: 'Namespace', metadata: { name } })));
    teamChats = await startTeams();
    const receivers = [`slack:${await nameChat()}`, ...teams.map((team) => `${team}=slack:${teamChats[team].url}`)];
    const values = [
      '--values',
      join(import.meta.dirname, 'health.yaml'),
      '--set',
      `node.notify.addresses={${receivers.join()}}`,
      ...(await startApplications(teamRoutes)),
    ];
    brokenCronJob = breakCronJob().catch((error: unknown) => error);
    await helm(['install', release, chart, '--namespace', namespace, ...values]);
    await waitForRollout(namespace, `deployment/${release}-ui`);
    await untilHealthy(three);
    await apply(
      shopDeployment('pay', 'node-1', 2),
      ...server('shop', 'leaky', { FAULT: 'leak' }),
      shopPod('crasher', 'node-1', 'exit 1'),
      shopPod('slow', 'node-1', 'while :; do :; done', { resources: { limits: { cpu: '10m' } } }),
    );
  });

  afterAll(async () => {
    forward?.close();
    for (const opened of [chat, ...Object.values(teamChats ?? {})]) opened?.close();
    for (const repair of repairs.reverse()) await repair().catch(() => undefined);
    await Promise.all([
      removeNamespace(namespace),
      removeNamespace('shop'),
      removeTeams(),
      ...applications.map((name) => removeNamespace(name)),
    ]);
    await Promise.all(addedMachines.map((name) => machine('remove', name).catch(() => undefined)));
  });

  it('a rolling restart of CoreDNS, a short outage of the API server and a new machine cause no notification', async () => {
    const repair = await stage(blockApiServer('machine*', 'reject with tcp reset'));
    await until('a probe has failed', async () => {
      const records = await fetch(`${forward?.origin}/v1/nodes/node-1/records/cluster-health`);
      return (await records.text()).includes('"failing"') ? null : 'none has';
    });
    await repair();
    const template = {
      metadata: { annotations: { restartedAt: new Date().toISOString() } },
      spec: { nodeSelector: { 'kubernetes.io/hostname': 'node-1' } },
    };
    await kubectl([
      '--namespace',
      'kube-system',
      'patch',
      'deployment',
      'coredns',
      '--patch',
      JSON.stringify({ spec: { template } }),
    ]);
    await Promise.all([waitForRollout('kube-system', 'deployment/coredns'), addMachine('new-1')]);
    await untilHealthy([...three, 'new-1']);
    expect(
      chat.texts.filter((text) => /DNS|resolve names|API server|Service addr|not monitored|Kubernetes/.test(text)),
    ).toEqual([]);
  });

  it('the API lists the sites and the workloads, and reads the cordon of a machine', async () => {
    await expectDeclaredSites(get);
    await until('shop/pay is listed', async () => {
      const { state, workloads } = (await get('/v1/workloads')) as WorkloadsResponse;
      return workloads.some(({ name, desired }) => name === 'pay' && desired === 2) ? null : state;
    });
    await kubectl(['cordon', 'node-3']);
    const scheduling = await get('/v1/scheduling?node=node-3').finally(() => kubectl(['uncordon', 'node-3']));
    expect(scheduling).toMatchObject({ state: 'read', isCordoned: true });
  });

  it('only the pods with starling.metrics have their metrics charted', () => expectChartedApplications(get));

  // The message waits for the watchers, which need up to a minute to return after the outages of the API server below.
  // Meanwhile, node-1 learns the edges of the applications.
  it('a machine with a broken pod network is up according to Kubernetes', async () => {
    const repair = await stage(stopForwarding('node-2'));
    const told = chat.texts.length;
    await untilMessage(/node-2 is up according to Kubernetes, but its pods are unreachable/);
    expect(chat.texts.slice(told).filter((text) => text.includes('node-2 is missing'))).toEqual([]);
    await repair();
    await untilHealthy(three);
  });

  describe.concurrent('with a different fault on each machine', () => {
    it('the pods of one machine have no DNS', async () => {
      const repair = await stage(dropDns('node-2'));
      await untilOnly(ofProbes('node-2'), /^node-2: pods cannot resolve names; the other machines can$/);
      await untilMessage(/pods on node-2 cannot resolve names/);
      await repair();
    });

    it(
      'a machine without the rules of kube-proxy has one finding, and none about DNS',
      onNode3(async () => {
        const repair = await stage(bypassKubeProxy('node-3'));
        await untilOnly(ofProbes('node-3'), /^node-3: Service addresses do not work/);
        await untilMessage(/pods on node-3 cannot reach Kubernetes Services/);
        await repair();
      }),
    );

    it(
      'a kube-proxy that hangs and keeps its rules is found',
      onNode3(async () => {
        const repair = await stage(hangKubeProxy('node-3'));
        await untilOnly(ofCause('cluster-kube-proxy'), /^node-3: kube-proxy no longer updates its rules/);
        await repair();
      }),
    );

    it('a workload that dies of a wrong image is one message, which names the rollout', async () => {
      await kubectl(['--namespace', 'shop', 'set', 'image', 'deployment/pay', 'main=localhost/absent:1']);
      await untilMessage(
        /shop\/pay is down: 0 of 2 pods are ready: the image cannot be pulled.*shop\/pay was rolled out/s,
      );
      expect(chat.texts.filter((text) => text.includes('shop/pay'))).toHaveLength(1);
    });

    it('each fault of an application is one incident, which begins with its cause', async () => {
      await Promise.all(Object.entries(applicationFaults).map(([name, fault]) => expectOneIncident(name, fault)));
      const crash = await untilOnly(
        ({ examined }) => examined?.[0]?.lines[0] === 'FATAL: wrong password=***',
        /^crash/,
      );
      expect(crash?.evidence).toMatchObject({ machine: 'node-1', exitCode: '3' });
      // The end of the applications also removes the routes of the teams.
      await outagesOfTeams().catch(() => undefined);
      await endApplications();
    });

    it('two teams each get exactly their own outage, although no Deployment owns their pods', async () => {
      await outagesOfTeams();
    });

    it('a machine without a pod address is the cause, and the workload that cannot start there is its victim', async () => {
      const repair = await stage(useUpPodAddresses('node-2'));
      await apply(shopDeployment('cart', 'node-2', 1));
      await untilMessage(
        /node-2 cannot start pods: no pod address is left, since .*; pods start on the other machines/,
      );
      await untilOnly(({ name, role }) => name === 'shop/cart' && role === 'affected', /no pod address is left$/);
      await repair();
    });

    it('a condition of node-problem-detector is a finding', async () => {
      await setCondition('node-1', 'KernelDeadlock', 'True');
      const repair = await stage(Promise.resolve(() => setCondition('node-1', 'KernelDeadlock', 'False')));
      await untilOnly(
        ({ id }) => id === 'machine-condition:KernelDeadlock',
        /^node-1: Kubernetes reports KernelDeadlock$/,
      );
      await repair();
    });

    it('a filling disk is reported before the evictions, and the node outlasts the workloads', async () => {
      const before = await podOn('new-1');
      await apply(shopPod('victim', 'new-1', 'sleep 3600'));
      await kubectl(['--namespace', 'shop', 'wait', 'pod/victim', '--for=condition=Ready', '--timeout=120s']);
      await fillDisk('new-1', 0.83);
      await untilOnly(ofCause('kubelet-disk'), /^new-1: \/var\/lib is 8[234](\.\d)? % full/);
      // The kubelets of this cluster evict at 99 %, after they have deleted unused images.
      await until('the workload is evicted', async () => {
        await fillDisk('new-1', 0.998);
        const reason = await kubectl([
          '--namespace',
          'shop',
          'get',
          'pod',
          'victim',
          '--output',
          'jsonpath={.status.reason}',
        ]);
        return reason === 'Evicted' ? null : 'it runs';
      });
      await untilOnly(({ id }) => id === 'machine-condition:DiskPressure', /^new-1: Kubernetes reports DiskPressure/);
      const evicted = await untilOnly(ofCause('pod-evicted'), /^new-1: the kubelet has evicted shop\/victim$/);
      expect(evicted?.isQuiet).toBe(true);
      const { metadata, status } = await podOn('new-1');
      expect([metadata.uid, status.phase]).toEqual([before.metadata.uid, 'Running']);
    });

    it('a new machine that gets no certificate names cert-manager', async () => {
      repairCertManager = await stage(stopDeployments('cert-manager'));
      await addMachine('new-2');
      await untilOnly(
        ofCause('machine-without-node'),
        /^new-2: not monitored: its pod gets no certificate from cert-manager$/,
      );
      await machine('remove', 'new-2');
    });
  });

  // Adjacent concurrent suites would run together, and the other stories need to write. cert-manager is still stopped,
  // because it would crash for lack of its lease and delay the next files.
  it('a full etcd and a lossy DNS at the same time are two messages', async () => {
    const [repairEtcd, repairDns] = await Promise.all([stage(fillEtcd()), stage(loseDnsQueries(30))]);
    await Promise.all([
      untilMessage(/the control plane cannot write: no kubelet renews its lease/).finally(repairEtcd),
      untilMessage(/cluster DNS is unreliable on .* machines: \d+ % of the attempts fail/).finally(repairDns),
    ]);
  });

  it('a crashing and a throttled container are shown with their machine, without a notification', async () => {
    await untilOnly(ofCause('container-crash-loop'), /^node-1: .*shop\/crasher \(main\).* in a loop$/);
    await untilOnly(ofCause('container-throttled'), /^node-1: shop\/slow is throttled/);
    expect(chat.texts.filter((text) => /in a loop|throttled|has evicted/.test(text))).toEqual([]);
    await Promise.all([untilHealthy(three), repairCertManager?.()]);
  });

  it('a CronJob that keeps failing, and a pod that keeps being killed, are reported', async () => {
    expect(await brokenCronJob).toBeUndefined();
    await untilMessage(/the CronJob shop\/report keeps failing/);
    await untilMessage(/shop\/leaky is down: .*the containers are killed for lack of memory/);
    await untilOnly(({ name }) => name === 'shop/leaky', /its pods keep failing: the containers are killed/);
    await inApplication('shop', 'delete', 'cronjob/report', 'deployment/leaky', '--wait=false');
  });

  it.skipIf(browserSkipReason !== '')(
    `the workload with the wrong image has a report that everybody can read${browserSkipReason}`,
    async () => {
      await expectReadableReport('shop/pay', get, namespace, (await podOn('node-1', 'ui')).metadata.name);
    },
  );

  describe.concurrent('while CoreDNS is down and node-3 has lost the API server', () => {
    it('the web UI names DNS, a receiver with a host name gets the message, and a replaced pod rejoins', async () => {
      const repair = await stage(stopDeployments('kube-system', 'coredns'));
      await untilOnly(ofCause('cluster-dns'), /^cluster DNS fails on all machines$/);
      await untilMessage(/cluster DNS fails on/);
      const before = (await network()).nodes.find(({ name }) => name === 'node-2');
      const kill = 'for p in /proc/[0-9]*; do grep -qs "dist/main[.]js" $p/cmdline && kill -9 ${p#/proc/}; done';
      await Promise.all([
        inNamespace('delete', 'pod', (await podOn('node-2')).metadata.name),
        run('kubectl', [
          '--namespace',
          namespace,
          'exec',
          (await podOn('node-1', 'ui')).metadata.name,
          '--',
          'sh',
          '-c',
          kill,
        ]),
      ]);
      await until('the restarted web UI shows that node-2 is back', async () => {
        const { state, incarnation = 0 } = (await network()).nodes.find(({ id }) => id === before?.id) ?? {};
        return state === 'alive' && incarnation > (before?.incarnation ?? 0) ? null : `${state}`;
      });
      expect((await podOn('node-1', 'ui')).status.containerStatuses?.[0]?.restartCount).toBeGreaterThan(0);
      await repair();
    });

    it('the machine that is NotReady has one finding, with its cause', async () => {
      const repair = await stage(blockApiServer('machine3', 'drop'));
      await untilOnly(
        ({ name, id }) => name === 'node-3' && id === 'machine-not-ready',
        /^node-3: runs, but Kubernetes reports NotReady: it cannot reach the API server$/,
      );
      await repair();
    });
  });

  it('an API server that no machine reaches is one finding', async () => {
    await untilHealthy(three);
    const repair = await stage(blockApiServer('machine*', 'reject with tcp reset'));
    await untilOnly(ofCause('cluster-api-server'), /^the API server is unavailable to all machines$/);
    await repair();
  });

  it('the other web UI, and the command in any pod, answer when the machine of a web UI has died', async () => {
    await untilHealthy(three);
    await machine('stop', 'node-2');
    await stage(Promise.resolve(() => machine('start', 'node-2')));
    forward?.close();
    forward = undefined;
    // An earlier test has lost node-2, so the finding may call its connection flapping for two minutes.
    const isAbsence = ({ cause }: Finding) => ['missing', 'connection-flapping'].includes(cause);
    await untilOnly(isAbsence, /^node-2: /);
    for (const { metadata } of [await podOn('node-3'), await podOn('node-1', 'ui')]) {
      const { status, stdout, stderr } = await run('kubectl', [
        '--namespace',
        namespace,
        'exec',
        metadata.name,
        '--',
        'starling',
        'status',
      ]);
      expect([status, stdout], stderr).toEqual([3, expect.stringMatching(/^node-1 +reporting/m)]);
    }
  });
});
