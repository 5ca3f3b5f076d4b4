/**
 * What the services of a scenario log. A service that answers with errors says why, its clients complain more loudly than
 * the service itself, and healthy services may log errors all day.
 */
import type { MadeUpCluster } from '../rig/cluster.ts';
import type { Fleet } from '../rig/fleet.ts';
import { idOf, outcomeOf, request } from '../rig/visitors.ts';
import { requestTo } from './cluster/truth.ts';
import type { Part } from './system.ts';

/** Each optional part of the logs, with the share of systems that have the part. */
export const logPartShares = {
  /** The nodes read logs. */
  logs: 0.7,
  /** Every service logs the same errors all day. */
  'noisy-logs': 0.6,
  /** The error lines of a client name the port of the failing server. */
  'named-servers': 0.5,
} as const;

const intervalMs = 2_000;

interface Writer {
  readonly isFaulty: boolean;
  /** The port of each server whose requests fail. */
  readonly failingPorts: readonly string[];
}

function linesOf({ isFaulty, failingPorts }: Writer, parts: readonly Part[], nowMs: number): string[] {
  const complaints = failingPorts.map((port) =>
    parts.includes('named-servers') ? `ERROR upstream on port ${port} has failed` : 'ERROR the request has failed',
  );
  return [
    ...(parts.includes('noisy-logs') ? [`ERROR coupon ${nowMs % 997} is invalid`] : []),
    ...(isFaulty ? ['FATAL the password is wrong'] : []),
    ...complaints.flatMap((line) => [line, line, line]),
  ];
}

export function writeJournals(fleet: Fleet, ids: readonly string[], parts: readonly Part[]): void {
  fleet.every(intervalMs, () => {
    for (const service of fleet.machines.flatMap(({ services }) => [...services.values()])) {
      if (service.process === null || service.isHung || !ids.includes(idOf(service))) continue;
      const fallbacks = outcomeOf(service).share > 0 ? service.fallbacks : service.fallbacks.slice(0, 1);
      const failingPorts = [...service.calls, ...service.balances, ...fallbacks, ...service.polls]
        .filter((target) => request(service, target, []).share > 0)
        .map((target) => target.slice(target.indexOf(':') + 1));
      const isFaulty = service.failureShare > 0 || service.lacksSpace;
      for (const line of linesOf({ isFaulty, failingPorts }, parts, fleet.nowMs)) service.writeLog(line);
    }
  });
}

export function writePodLogs(cluster: MadeUpCluster, parts: readonly Part[]): void {
  const { fleet, network } = cluster;
  fleet.every(intervalMs, () => {
    for (const workload of cluster.workloads.values()) {
      const { name, calls = [], polls = [] } = workload;
      const failingPorts = [...calls, ...polls].flatMap((service) =>
        requestTo(service, cluster).share > 0 ? '8080' : [],
      );
      const isFaulty = [...network.faults].some(
        ([service, fault]) => fault === 'errors' && network.workloadBehind(service) === workload,
      );
      for (const line of linesOf({ isFaulty, failingPorts }, parts, fleet.nowMs)) network.log(name, line);
    }
  });
}
