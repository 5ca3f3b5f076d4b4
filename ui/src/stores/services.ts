/** Everything that runs in the network, joined from the checks, the graph, the hosts' lists, the workloads and the jobs. */
import { computed, type ComputedRef } from 'vue';
import { allWorkloadsOf, type ChecksResponse, type NodesResponse, type WorkloadsResponse } from '@starling/contract';
import { fetchHostServices, fetchNodes } from '../api/rest.js';
import { nameOf, stateSeconds } from '../domain/network-view.js';
import { type Graph, ServiceGraph } from '@starling/monitor/core/causes/service-graph';
import { type Job, type ServiceRow, serviceRowsOf } from '../domain/service-rows.js';
import { useChecks } from './checks.js';
import { emptyGraph, useGraph } from './graph.js';
import { useNetwork } from './network.js';
import { usePage } from './page.js';
import { type Poll, usePoll } from './poll.js';
import { steadyComputed } from './steady.js';
import { useWorkloads } from './workloads.js';

export interface Services {
  /** Empty for the past. */
  readonly rows: ComputedRef<readonly ServiceRow[]>;
  /** Null until the first answer. */
  readonly graph: ComputedRef<Graph | null>;
  readonly serviceGraph: ComputedRef<ServiceGraph>;
  readonly checks: Poll<ChecksResponse | null>;
  readonly workloads: Poll<WorkloadsResponse | null>;
  /** Sentences about what the rows lack. */
  readonly caveats: ComputedRef<readonly string[]>;
}

/** The values of all nodes are a large answer. In a larger network, only a job with a fault has a row. */
const maxNodesWithJobs = 100;

export function useServices(): Services {
  const network = useNetwork();
  const page = usePage();
  const graph = useGraph();
  const checks = useChecks();
  const workloads = useWorkloads();
  const machines = steadyComputed(() => {
    const { value: view } = network.newest;
    if (view === null) return [];
    return [...view.nodes.values()].map(({ node: { id, state } }) => ({ id, name: nameOf(view, id), state }));
  });
  const hosts = usePoll({
    wanted: () => (page.pastMs === null ? 'hosts' : null),
    intervalMs: () => (machines.value.length > maxNodesWithJobs ? 30_000 : 5_000),
    request: () => fetchHostServices(page.from),
  });
  const hasJobs = (): boolean =>
    [...(network.newest.value?.metrics.keys() ?? [])].some((id) => id.startsWith('starling_job_'));
  const jobs = usePoll({
    wanted: () => (page.pastMs === null && machines.value.length <= maxNodesWithJobs && hasJobs() ? 'jobs' : null),
    intervalMs: () => 30_000,
    request: async () => jobsOf(await fetchNodes(page.from)),
  });
  const sites = steadyComputed(() =>
    (checks.answer.value?.checks ?? []).flatMap(({ name, entrance }) => (entrance ? name : [])),
  );
  const serviceGraph = computed(() => new ServiceGraph(graph.value ?? emptyGraph, sites.value));
  // The view changes with every record, and the rows of 500 workloads must not be computed that often.
  const findings = steadyComputed(() => network.presentFindings.value);
  const minute = computed(() => Math.floor(network.nowMs.value / 60_000));
  const incidents = steadyComputed(() =>
    network.incidents.value
      .filter(({ untilMs }) => untilMs === null || untilMs > 60_000 * (minute.value - 60))
      .map((incident) => ({ ...incident, fromMs: 10_000 * Math.round(incident.fromMs / 10_000) })),
  );
  const observedMinutes = computed(() => {
    const self = network.newest.value?.nodes.get(network.newest.value.asOf.node);
    return self === undefined ? 0 : Math.ceil(stateSeconds(self, network.nowMs.value) / 60);
  });
  const rows = computed(() =>
    page.pastMs !== null
      ? []
      : serviceRowsOf({
          graph: serviceGraph.value,
          machines: machines.value,
          checks: checks.answer.value?.checks ?? [],
          hosts: hosts.answer.value,
          workloads: allWorkloadsOf(workloads.answer.value),
          jobs: jobs.answer.value ?? [],
          findings: findings.value,
          incidents: incidents.value,
          observedMs: 60_000 * observedMinutes.value,
          nowMs: 60_000 * minute.value,
        }),
  );
  const caveats = computed(() => {
    const error = checks.error.value ?? hosts.error.value ?? workloads.error.value;
    const { machines: listed = [], omittedMachines = 0 } = hosts.answer.value ?? {};
    const omitted = listed.reduce((sum, machine) => sum + machine.omitted, 0);
    return [
      error === null ? '' : `Not up to date: ${error}`,
      workloads.answer.value?.state === 'forbidden' ? 'Starling has no right to list the workloads.' : '',
      workloads.answer.value?.state === 'waiting' ? 'Waiting for the Kubernetes API ...' : '',
      omitted > 0 ? `${omitted} more services run on hosts whose list is full.` : '',
      omittedMachines > 0 ? `The services of ${omittedMachines} more machines are on the pages of these machines.` : '',
      checks.answer.value?.unlisted?.text ?? '',
    ].filter((text) => text !== '');
  });
  return { rows, graph, serviceGraph, checks, workloads, caveats };
}

function jobsOf({ nodes, metrics }: NodesResponse): Job[] {
  const jobs = new Map<string, Job>();
  for (const { id: node, values } of nodes)
    for (const [id, value] of Object.entries(values)) {
      const name = metrics[id]?.attributes['job_name'];
      if (name === undefined || !id.startsWith('starling_job_')) continue;
      const isSuccess = id.startsWith('starling_job_last_success_timestamp_seconds') && value !== null && value > 0;
      const succeededAtMs = isSuccess ? 1_000 * value : (jobs.get(`${node} ${name}`)?.succeededAtMs ?? null);
      jobs.set(`${node} ${name}`, { node, name, succeededAtMs });
    }
  return [...jobs.values()];
}
