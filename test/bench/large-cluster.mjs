/**
 * A cluster of 500 machines, 3,000 workloads and 2,000 Services, behind a real API server. The election, the watches, the
 * reports and their quorum are the code of a node, once for each machine. The gossip is a map in this process, and the
 * calls between the workloads are made up.
 */
import { spawnSync } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { KubeConfig } from '@kubernetes/client-node';
import { TaskGroup, TimerScheduler } from '../../services/features/dist/platform/scheduler.js';
import { agreeOnReports, membersByScope } from '../../services/features/dist/records/kubernetes/agreement.js';
import { applicationMapOf } from '../../services/features/dist/records/kubernetes/pod-edges.js';
import { encodeWithin } from '../../services/features/dist/records/shrinking.js';
import { ClusterWatcher } from '../../services/features/dist/core/cluster-watcher.js';
import { workloadsKind } from '../../services/features/dist/records/kubernetes/workloads-record.js';
import { WorkloadReporter } from '../../services/features/dist/kubernetes/workloads/reporter.js';
import { startSystemTimer, systemClock as clock } from '../../services/node/dist/clock.js';
import { openClient } from '../../services/node/dist/kubernetes/client.js';
import { openCluster } from '../../services/node/dist/kubernetes/cluster.js';
import { startApiServer, until } from './large-cluster/api-server.mjs';
import { clusterObjects, namespaceOf, serviceOf, workloadOf } from './large-cluster/objects.mjs';

/** Requests for the resources that Starling reads. The API server's own clients hold a constant number of watches. */
const watchedResource =
  /resource="(?:deployments|statefulsets|daemonsets|replicasets|cronjobs|pods|events|endpointslices)"/;
const rollouts = 100;

/** Each Service has one caller. The calls to the Service `broken` are refused. */
function mapOf({ workloads, services }, broken) {
  const edges = Array.from({ length: services }, (_, number) => {
    const state = number === broken ? 'failing' : 'working';
    const use = { target: serviceOf(number), port: 8_080, state, sinceMs: 0, isRefused: true, awaitsServer: false };
    return { owner: workloadOf(workloads - 1 - (number % (workloads - services))), ports: [], uses: [use] };
  });
  return applicationMapOf({ nodes: [{ id: 'any', state: 'alive' }], record: () => edges });
}

function startNodes(api, count, applicationMap) {
  const config = new KubeConfig();
  config.loadFromClusterAndUser(
    { name: 'bench', server: api.server, skipTLSVerify: true },
    { name: 'pod', token: api.token },
  );
  const cluster = openCluster(openClient(config), {
    namespace: 'starling',
    daemonSet: 'starling',
    nowMs: () => performance.now(),
    random: Math.random,
    onErrorChanged: (resource, error) => error && process.stderr.write(`${resource}: ${error}\n`),
  });
  const statuses = Array.from({ length: count }, (_, i) => ({
    id: `${1_000 + i}`,
    state: 'alive',
    labels: {},
    ageSeconds: 0,
  }));
  const records = new Map();
  const network = { record: (_kind, id) => records.get(id), nodeCount: () => count, statuses: () => statuses };
  const scheduler = new TaskGroup(new TimerScheduler(clock, startSystemTimer), (error) =>
    process.stderr.write(`${error}\n`),
  );
  const log = { info: () => undefined, warn: (message) => process.stderr.write(`${message}\n`) };
  const options = {
    clock,
    graceMs: 150_000,
    isSelected: () => true,
    checkedServices: () => new Map(),
    applicationMap,
    notifiesAboutApplications: true,
  };
  const watchers = statuses.map(({ id }) => {
    const publish = (_kind, record) =>
      records.set(id, workloadsKind.decode(encodeWithin(workloadsKind, record, workloadsKind.maxBytes)));
    const context = { self: { id }, network, publish, clock, random: Math.random, scheduler, isIdle: () => true, log };
    return new ClusterWatcher(context, cluster, {
      subject: 'workloads',
      kind: workloadsKind,
      idleIntervalMs: 5_000,
      startReporter: (opened) => new WorkloadReporter(opened.watchWorkloads(), options),
      recordOf: (common, reports) => ({ ...common, isNotifying: true, reports }),
    });
  });
  const agreed = () =>
    agreeOnReports(
      membersByScope(workloadsKind, statuses, network).get(cluster.scope),
      (unixMs) => unixMs <= Date.now(),
    ).reports;
  const has = (state, name) => agreed().some((report) => report.state === state && report.name === name);
  const isListed = () => [...records.values()].filter(({ reports }) => reports.length > 0).length === 3;
  return { has, isListed, stop: () => watchers.forEach((watcher) => watcher.stop()) };
}

/** Returns the API server's count of the lists and reads that it has served, and of the watches that are open. */
async function requestCount(api) {
  const lines = (await api.get('/metrics')).split('\n').filter((line) => watchedResource.test(line));
  return lines
    .filter((line) => /^apiserver_(?:request_total\{.*verb="(?:GET|LIST)"|longrunning_requests\{)/.test(line))
    .reduce((sum, line) => sum + Number(line.split(' ').at(-1)), 0);
}

/** Starts the nodes, and counts their requests until they have listed everything and have run for a while. */
async function startAndCount(api, machines, applicationMap, calmMs) {
  const before = await requestCount(api);
  const nodes = startNodes(api, machines, applicationMap);
  const listedMs = await until('three watchers have listed the workloads', nodes.isListed);
  const cpuBefore = process.cpuUsage();
  await sleep(calmMs);
  const { user, system } = process.cpuUsage(cpuBefore);
  return { nodes, listedMs, requests: (await requestCount(api)) - before, cpuShare: (user + system) / 1_000 / calmMs };
}

export async function measure({ quick }) {
  if (['etcd', 'kube-apiserver'].some((program) => spawnSync(program, ['--version']).status !== 0)) {
    process.stdout.write('  skipped: it needs etcd and kube-apiserver on the PATH\n');
    return [];
  }
  const size = quick
    ? { machines: 80, workloads: 300, services: 200 }
    : { machines: 500, workloads: 3_000, services: 2_000 };
  const fewMachines = Math.ceil(size.machines / 8);
  const calmMs = quick ? 1_000 : 15_000;
  const api = await startApiServer(clusterObjects(size));
  const deployment = (number) => `/apis/apps/v1/namespaces/${namespaceOf(number)}/deployments/app${number}`;
  const rollOut = (number) =>
    api.patch(deployment(number), { spec: { template: { metadata: { labels: { release: '2' } } } } });
  let map = mapOf(size, null);
  try {
    const few = await startAndCount(api, fewMachines, () => map, calmMs);
    few.nodes.stop();
    // The API server needs a moment to notice that the watches have ended.
    await sleep(1_000);
    const { nodes, listedMs, requests, cpuShare } = await startAndCount(api, size.machines, () => map, calmMs);

    const broken = size.services - 1;
    const slice = `/apis/discovery.k8s.io/v1/namespaces/${namespaceOf(broken)}/endpointslices/app${broken}-http`;
    await api.patch(slice, { endpoints: null, ports: null });
    map = mapOf(size, broken);
    const foundMs = await until('the Service is reported', () => nodes.has('unserved', serviceOf(broken)));

    // The guilty rollout is older than all others, and its workload dies only after them.
    await rollOut(0);
    await until('the first rollout is reported', () => nodes.has('rollout', workloadOf(0)));
    for (let number = 1; number <= rollouts; number++) await rollOut(number);
    await until('the last rollout is reported', () => nodes.has('rollout', workloadOf(rollouts)));
    await api.patch(`${deployment(0)}/status`, { status: { readyReplicas: 0 } });
    await until('the workload is reported', () => nodes.has('died', workloadOf(0)) || nodes.has('down', workloadOf(0)));
    const isKept = nodes.has('rollout', workloadOf(0));
    nodes.stop();
    return [
      {
        name: `time until two watchers report that one of ${size.services} Services selects no pod`,
        value: foundMs / 1_000,
        unit: 's',
        atMost: 60,
        from: `${size.machines} machines and ${size.workloads} workloads, listed in ${(listedMs / 1_000).toFixed(0)} s`,
      },
      {
        name: `requests of the watchers with ${size.machines} machines, relative to ${fewMachines}`,
        value: requests / few.requests,
        unit: 'times',
        atMost: 1.1,
        from: `${requests} and ${few.requests} lists, reads and watches`,
      },
      {
        name: 'CPU of a watcher at rest',
        value: (100 * cpuShare) / 3,
        unit: '% of a core',
        atMost: 5,
        from: 'a third of this process',
      },
      {
        name: `changes before a fault that ${rollouts} later rollouts displace`,
        value: Number(!isKept),
        unit: 'changes',
        atMost: 0,
      },
    ];
  } finally {
    api.stop();
  }
}
