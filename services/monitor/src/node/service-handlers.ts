/** Collects the sources of the list of services from the features, and answers `GET /v1/services/status`. */
import { setImmediate } from 'node:timers/promises';
import type { MonitorRouteHandlers } from '@starling/monitor/api';
import { parseSubject } from '../core/causes/subject.ts';
import { finderViewOf } from '../core/findings/finder.ts';
import type { Job } from '../service-drafts.ts';
import { listServices } from '../service-list.ts';
import type { NetworkReader } from '@starling/telemetry/view';
import type { IncidentsReader } from './incident-handlers.ts';

/** Returns no handler if a feature that is a source has not started. */
export function serviceHandlers(
  view: NetworkReader,
  findings: IncidentsReader,
  { getGraph, listChecks, listHostServices, listWorkloads }: Partial<MonitorRouteHandlers>,
): Partial<Pick<MonitorRouteHandlers, 'listServices'>> {
  if (!getGraph || !listChecks || !listHostServices || !listWorkloads) return {};
  return {
    listServices: async ({ query }) => {
      const { name = '', subject = '' } = query;
      const { asOf, nodes, nameOf } = finderViewOf({ asOf: view.asOf(), nodes: view.statuses() });
      // The hosts' lists are limited, so the selection must apply before that limit.
      const machine = nodes.find(({ id }) => id === parseSubject(subject).node);
      const hosts = await listHostServices({ params: {}, query: { name, ...(machine && { node: machine.id }) } });
      // Among thousands of machines, each list takes up to 100 ms, so the gossip gets a turn between the lists.
      const graph = await getGraph({ params: {}, query: {} });
      await setImmediate();
      const checks = await listChecks({ params: {}, query: {} });
      await setImmediate();
      const workloads = await listWorkloads({ params: {}, query: { usage: 'true' } });
      const sources = {
        graph,
        checks,
        hosts,
        workloads,
        machines: nodes.map(({ id, state }) => ({ id, name: nameOf(id), state })),
        jobs: jobsOf(view),
        findings: findings.recent(),
        incidents: findings.incidents(),
        observedMs: 1_000 * (nodes.find(({ id }) => id === asOf.node)?.stateSinceSeconds ?? 0),
        nowMs: Date.parse(asOf.time),
      };
      return { asOf, ...listServices(sources, query) };
    },
  };
}

function jobsOf(view: NetworkReader): Job[] {
  const metrics = view.metrics();
  const ids = new Set(Object.keys(metrics).filter((id) => id.startsWith('starling_job_')));
  if (ids.size === 0) return [];
  const jobs = new Map<string, Job>();
  for (const node of view.ids())
    for (const [id, value] of Object.entries(view.node(node, ids)?.values ?? {})) {
      const name = metrics[id]?.attributes['job_name'];
      if (name === undefined) continue;
      const isSuccess = id.startsWith('starling_job_last_success_timestamp_seconds') && isUnixSeconds(value);
      const succeededAtMs = isSuccess ? 1_000 * value : (jobs.get(`${node} ${name}`)?.succeededAtMs ?? null);
      jobs.set(`${node} ${name}`, { node, name, succeededAtMs });
    }
  return [...jobs.values()];
}

/** Any program may write the file of a job, so its value may be no time at all. */
function isUnixSeconds(value: number | null): value is number {
  return value !== null && value > 0 && !Number.isNaN(new Date(1_000 * value).getTime());
}
