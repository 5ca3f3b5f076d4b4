/**
 * Finds faults of cluster DNS, of Service routing and of the API server in Kubernetes (docs/kubernetes-health.md).
 *
 * From inside one pod, nobody can tell whether such a fault affects one machine or the whole cluster. Every node
 * therefore probes from its own pod: it sends one DNS query, and one request to the API server's Service address. If
 * that request cannot connect, the node tries the API server's direct address. Success there means that only Service
 * routing is broken. Each node publishes its results, and every node compares the results of all machines:
 *
 *     node-2: pods cannot resolve names; the other machines can
 *     cluster DNS fails on all machines
 */
import { readDuration, readOneOf, readText, setting } from '@starling/runtime';
import type { Feature } from '../feature.js';
import { probeSettings } from '../shared/probes/settings.js';
import { clusterHealthFindings, explainNotReady } from './findings.js';
import { ClusterProber } from './prober.js';
import { clusterCheckRows } from './rows.js';
import { healthFile, nothingSaved, parseSavedHealth } from './saved-health.js';

const settings = {
  ...probeSettings,
  kubernetesDomain: setting(
    'KUBERNETES_DOMAIN',
    null,
    readText(/^[\w-]{1,63}(?:\.[\w-]{1,63}){0,8}\.?$/, 'a DNS domain, such as cluster.local'),
    'DNS domain of the Kubernetes cluster in which this node runs. The node then probes cluster DNS and, if it uses the Kubernetes API, Service addresses and the API server.',
  ),
  kubernetesProbeWindow: setting(
    'KUBERNETES_PROBE_WINDOW',
    '1m',
    readDuration(6_000, 3_600_000),
    'With `KUBERNETES_DOMAIN`: how long the probes must fail before that is a finding. A node probes twice in this time, and six times while a probe fails.',
  ),
  kubernetesHostIp: setting(
    'KUBERNETES_HOST_IP',
    null,
    readText(/^[\d.:a-f]{2,45}$/, 'an IP address'),
    'With `KUBERNETES_DOMAIN`: the address of the machine of this pod. The node probes kube-proxy there, at port 10256.',
  ),
  kubernetesPartialFaults: setting(
    'KUBERNETES_PARTIAL_FAULTS',
    'show',
    readOneOf('show', 'notify'),
    'With `KUBERNETES_DOMAIN`: whether slow or lossy parts of the cluster, upstream DNS, kube-proxy and the control plane cause notifications.',
  ),
} as const;

export const clusterHealthFeature: Feature<typeof settings> = {
  settings,
  start: async (context) => {
    const { probes, kubernetesDomain, kubernetesProbeWindow: windowMs } = context.settings;
    const presenting = { findings: clusterHealthFindings, review: explainNotReady, builtInChecks: clusterCheckRows };
    if (!probes || kubernetesDomain === null) return presenting;
    const file = context.storage(healthFile);
    const prober = new ClusterProber({
      ...context,
      probes: {
        queryDns: () => context.probes.queryDns({ name: `kubernetes.default.svc.${kubernetesDomain}` }),
        connectsTo: async ({ host, port }) => {
          const target = { protocol: 'tcp', host, port, path: '' } as const;
          return (await context.probes.probe({ target, timeoutMs: 2_500 })).outcome === 'passed';
        },
        apiServer: context.machine.apiServer ?? null,
      },
      windowMs,
      file,
      saved: (await file.read(parseSavedHealth)) ?? nothingSaved,
    });
    let timer: NodeJS.Timeout | undefined;
    let isStopped = false;
    const schedule = (delayMs: number): void => {
      if (!isStopped) timer = setTimeout(() => context.guard(probe), delayMs).unref();
    };
    const probe = async (): Promise<void> => {
      let delayMs = windowMs;
      try {
        delayMs = await prober.runRound();
      } finally {
        schedule(delayMs);
      }
    };
    // Delay the first probe randomly, since the pods of a rollout all start together.
    schedule((windowMs / 12) * (1 + context.random()));
    return {
      ...presenting,
      readings: () => prober.readings(),
      stop: () => {
        isStopped = true;
        clearTimeout(timer);
      },
    };
  },
};
