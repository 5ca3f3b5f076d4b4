/** Connects the node of a machine to a made-up cluster: its API server, its DNS, its Services and its kube-proxy. */
import type { ApiServerProbe } from '../../../services/monitor/src/platform/kubernetes/api-server.ts';
import type { Cluster, ClusterSnapshot } from '../../../services/monitor/src/platform/kubernetes/cluster.ts';
import type { Probes } from '../../../services/monitor/src/platform/probes/probes.ts';
import { machineOf } from '../../../services/monitor/src/watchers/cluster.ts';
import { readMachineLabels } from '../../../services/telemetry/src/kubernetes/machine-labels.ts';
import type { MadeUpCluster } from './cluster.ts';
import { ControllerCounts } from './controller-counts.ts';
import { backendAddress, controllerAddress } from './ingress.ts';
import type { Machine } from './machine.ts';
import { epochMs, toMs, type VirtualProcess } from './time.ts';
import type { MonitorBase } from './node.ts';

type DnsResult = Awaited<ReturnType<Probes['queryDns']>>;

const dnsTryMs = 2_000;
const apiTimeoutMs = 4_000;
const apiServerAddress = '192.0.2.100';

export function withCluster(
  base: MonitorBase,
  cluster: MadeUpCluster,
  machine: Machine,
  process: VirtualProcess,
): MonitorBase {
  const client = { objects: { read: async () => ({ metadata: { labels: cluster.nodeLabels } }) } };
  const kubernetesApi = {
    readMachineLabels: () => readMachineLabels(client as never, machine.name),
    volumeClaims: () => () => undefined,
  };
  return {
    ...base,
    probes: probesOf(base.probes, cluster, machine, process),
    kubernetesApi: kubernetesApi as never,
    watchers: { apiServerProbe: () => apiServerOf(cluster, machine, process), cluster: () => apiOf(cluster, machine) },
  };
}

function hasServices(cluster: MadeUpCluster, { name }: Machine): boolean {
  return !cluster.isEgressDenied && !cluster.withoutServices.has(name);
}

function hasApi(cluster: MadeUpCluster, machine: Machine): boolean {
  return hasServices(cluster, machine) && !cluster.withoutApiServer.has(machine.name);
}

/** Kubernetes sends requests to the pods of a dead machine until it has noticed the death. */
function serves(cluster: MadeUpCluster, service: string, { network }: Machine): boolean {
  const ready = cluster.workloads.get(service)?.pods.filter(({ isReady }) => isReady) ?? [];
  return network.machines.get(ready[Math.floor(network.random() * ready.length)]?.machine ?? '')?.isOn === true;
}

/** Returns true if the controller's Service leads a connection to a pod behind the firewall between the machines. */
function isFirewalled({ ingress, workloads, isPortOpen }: MadeUpCluster, { name, network }: Machine): boolean {
  if (ingress.cutOffMachines.has(name)) return true;
  if (isPortOpen(ingress.podPort)) return false;
  const ready = workloads.get(ingress.controller)?.pods.filter(({ isReady }) => isReady) ?? [];
  return (ready[Math.floor(network.random() * ready.length)]?.machine ?? name) !== name;
}

function outcomeOfKubeProxy(cluster: MadeUpCluster, { name }: Machine): 'refused' | 'response-timeout' | 'passed' {
  if (cluster.proxyPort === 'closed') return 'refused';
  return cluster.hungKubeProxies.has(name) ? 'response-timeout' : 'passed';
}

function apiServerOf(cluster: MadeUpCluster, machine: Machine, process: VirtualProcess): ApiServerProbe {
  return {
    usesServiceAddress: true,
    request: async () => {
      cluster.requests.probe += 1;
      const isReached = hasApi(cluster, machine);
      await process.sleep(isReached ? cluster.apiDelayMs : apiTimeoutMs);
      return isReached
        ? { ok: true, endpoints: [{ host: apiServerAddress, port: 6_443 }] }
        : { ok: false, stage: 'connect', reason: 'no answer' };
    },
  };
}

function probesOf(others: Probes, cluster: MadeUpCluster, machine: Machine, process: VirtualProcess): Probes {
  const resolve = async (name: string): Promise<DnsResult> => {
    for (let attempt = 0; attempt < 2; attempt++) {
      const isLost = machine.network.random() < (machine.resolverLoss || cluster.dnsLoss);
      const isAnswered = !isLost && hasServices(cluster, machine) && serves(cluster, cluster.dnsWorkload, machine);
      await process.sleep(isAnswered ? cluster.dnsDelayMs : dnsTryMs);
      if (!isAnswered) continue;
      if (name.includes('.svc')) return { ok: true };
      return { ok: false, isAnswered: cluster.upstreamDns === 'works', reason: 'server failure (SERVFAIL)' };
    }
    return { ok: false, isAnswered: false, reason: 'no answer' };
  };
  const timeOut: Probes['probe'] = async ({ timeoutMs }) => {
    await process.sleep(timeoutMs);
    return { outcome: 'connect-timeout', status: 0, durationMs: timeoutMs, certificate: null };
  };
  let refusedAtMs = -Infinity;
  const connect: Probes['probe'] = async (request) => {
    const result = cluster.ingress.accept();
    if (result.outcome !== 'refused') return result;
    // kube-proxy refuses with ICMP, and Linux sends a pod about one such packet a second.
    if (cluster.fleet.nowMs - refusedAtMs < 1_000) return timeOut(request);
    refusedAtMs = cluster.fleet.nowMs;
    return result;
  };
  const probeSite: Probes['probe'] = async (request) => {
    const { host } = request.target;
    if (host === controllerAddress && isFirewalled(cluster, machine)) {
      const outcome = cluster.ingress.firewallOutcome;
      return outcome === 'connect-timeout'
        ? timeOut(request)
        : { outcome, status: 0, durationMs: 1, certificate: null };
    }
    if (request.target.protocol === 'tcp') return connect(request);
    cluster.fleet.probes.push({ atMs: cluster.fleet.nowMs, from: machine.name, request });
    const way = host === controllerAddress ? 'answer' : 'answerDirectly';
    const answer = cluster.ingress[way](request, (service) => serves(cluster, service, machine));
    await process.sleep(answer.durationMs);
    return answer;
  };
  return {
    readPage: (request) => ControllerCounts.of(cluster).readPage(machine, request),
    namesOf: async (address) => cluster.network.namesOf(address),
    queryDns: (query) => (/\.svc\.|\.invalid/.test(query.name) ? resolve(query.name) : others.queryDns(query)),
    probe: async (request) => {
      const { host, port } = request.target;
      if ((host === controllerAddress || host === backendAddress) && hasServices(cluster, machine))
        return probeSite(request);
      const [, name, namespace] = /^(.+)\.(.+)\.svc/.exec(host) ?? [];
      const startMs = cluster.fleet.nowMs;
      let outcome: Awaited<ReturnType<Probes['probe']>>['outcome'];
      if (cluster.isEgressDenied) outcome = name === undefined ? 'connect-timeout' : 'dns-timeout';
      else if (host === apiServerAddress)
        outcome = cluster.withoutApiServer.has(machine.name) ? 'connect-timeout' : 'passed';
      else if (port === 10_256 && cluster.proxyPort === 'replacement')
        return { outcome: 'wrong-status', status: 404, durationMs: 1, certificate: null };
      else if (port === 10_256) outcome = outcomeOfKubeProxy(cluster, machine);
      else if (name === undefined) return others.probe(request);
      else if (cluster.network.waits(`${namespace}/${name}`)) outcome = 'response-timeout';
      else if (!(await resolve(host)).ok) outcome = 'dns-timeout';
      else if (!serves(cluster, `${namespace}/${name}`, machine)) outcome = 'refused';
      else outcome = cluster.network.answers(`${namespace}/${name}`) ? 'passed' : 'wrong-status';
      await process.sleep(
        outcome.endsWith('timeout') ? Math.max(1, request.timeoutMs - (cluster.fleet.nowMs - startMs)) : 5,
      );
      return {
        outcome,
        status: statusOf(outcome),
        durationMs: cluster.fleet.nowMs - startMs,
        certificate: null,
      };
    },
  };
}

function statusOf(outcome: string): number {
  return outcome === 'passed' ? 200 : outcome === 'wrong-status' ? 500 : 0;
}

function apiOf(cluster: MadeUpCluster, machine: Machine): Cluster {
  const answer = async <Value>(kind: keyof MadeUpCluster['requests'], read: () => Value): Promise<Value> => {
    cluster.requests[kind] += 1;
    if (!hasApi(cluster, machine)) throw new Error('no answer from the API server');
    return read();
  };
  const snapshot = (): ClusterSnapshot => ({
    machines: cluster.machineNames.map((name) => ({
      name,
      isBeingRemoved:
        cluster.beingRemoved.has(name) ||
        machineOf({ spec: { taints: cluster.taints.get(name) ?? [] } }).isBeingRemoved,
      isCordoned: cluster.cordoned.has(name),
      notReady: cluster.isNotReady(name) ? 'Kubelet stopped posting node status.' : null,
    })),
    pods: cluster.machineNames.map((name) => ({ machine: name, uid: name, problem: null, isRunning: true })),
    desiredPods: cluster.machineNames.length,
  });
  const stop = (): void => undefined;
  return {
    scope: 'made-up',
    open: () =>
      answer('watch', () => ({
        desiredPods: cluster.machineNames.length,
        watch: () => ({ snapshot: () => (hasApi(cluster, machine) ? snapshot() : null), stop }),
        watchRoutes: () => ({
          isForbidden: () => false,
          snapshot: () => (hasApi(cluster, machine) ? cluster.ingress.snapshot() : null),
          stop,
        }),
        watchWorkloads: () => ({
          snapshot: () => {
            if (!cluster.mayListWorkloads) return 'forbidden';
            if (!hasApi(cluster, machine)) return null;
            const cronJobs = [...cluster.cronJobs.values()].map(({ status }) => status);
            const warnings = [...cluster.warnings.values()];
            const namespaces = [...cluster.namespaceLabels].map(([name, labels]) => ({ name, labels }));
            return {
              workloads: cluster.statuses(),
              pods: cluster.pods(),
              namespaces,
              warnings,
              cronJobs,
              declared: [...cluster.declaredObjects(), ...cluster.ingress.declaredObjects()],
              networkPolicies: [...cluster.ingress.policies.values()],
            };
          },
          readPod: (pod) => answer('pod', () => cluster.podState(pod)),
          readUsage: () => Promise.reject(new Error('the cluster has no metrics API')),
          service: (service) => {
            const { network } = cluster;
            const workload = network.workloadBehind(service);
            const selected = network.faults.get(service) === 'wrong selector' ? [] : (workload?.pods ?? []);
            const pods = selected.flatMap((pod) => (pod.isPending ? [] : { pod: pod.name, machine: pod.machine }));
            const ports = pods.length === 0 ? [] : [network.targetPortOf(service)];
            const isHeadless = network.headless.has(service);
            return { exists: workload !== undefined, isHeadless, endpoints: pods.length, pods, ports };
          },
          stop,
        }),
      })),
    readMachine: async (name) => snapshot().machines.find((other) => other.name === name) ?? null,
    leaseRenewal: (name, namespace) =>
      answer('lease', () => {
        if (namespace === undefined) return new Date(epochMs + cluster.renewedAtMs(name)).toISOString();
        const age = cluster.unusedLeases.get(name);
        if (age === null) throw Object.assign(new Error('not found'), { status: 404 });
        if (age !== undefined) return new Date(epochMs - toMs(age)).toISOString();
        const isStopped = cluster.isEtcdFull || (cluster.isSchedulerDead && name === 'kube-scheduler');
        return new Date(epochMs + (isStopped ? 0 : cluster.fleet.nowMs)).toISOString();
      }),
    awaitsCertManager: async () => false,
    readPodEndpoint: async (pod) => {
      if (!hasApi(cluster, machine)) throw new Error('no answer from the API server');
      return ControllerCounts.of(cluster).endpointOf(pod);
    },
  };
}
