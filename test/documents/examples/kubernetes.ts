/** The examples about a Kubernetes cluster and its workloads. */
import type { Finding } from '@starling/monitor/api';
import { goodQuality, type Quality } from '../../../services/monitor/src/core/verdicts/quality.ts';
import {
  clusterDetailsKind,
  type Part,
} from '../../../services/monitor/src/kubernetes/cluster-health/details-record.ts';
import { clusterHealthFindings } from '../../../services/monitor/src/kubernetes/cluster-health/findings.ts';
import { clusterHealthKind, clusterParts } from '../../../services/monitor/src/kubernetes/cluster-health/record.ts';
import { machineFindings } from '../../../services/monitor/src/kubernetes/machines/findings.ts';
import { containerFindings } from '../../../services/monitor/src/kubernetes/pods/findings.ts';
import { containerFaults, containersKind } from '../../../services/monitor/src/kubernetes/pods/record.ts';
import { workloadFindings } from '../../../services/monitor/src/kubernetes/workloads/findings.ts';
import { scaledToZero } from '../../../services/monitor/src/records/kubernetes/report-texts.ts';
import { type MachineState, machinesKind } from '../../../services/monitor/src/records/kubernetes/machines-record.ts';
import { podEdgesKind, type ServiceUse } from '../../../services/monitor/src/records/kubernetes/pod-edges.ts';
import {
  workloadsKind,
  type WorkloadState,
} from '../../../services/monitor/src/records/kubernetes/workloads-record.ts';
import { allIds, machineId, type Names, nowMs, published, type Published, sinceMs } from './scene.ts';
import { findIn, slow, unreliable } from './services.ts';

const scope = '5f1c0a9e3b7d2c48';

export function findingsOfKubernetes(names: Names): Finding[] {
  return [...findingsOfCluster(names), ...findingsOfMachines(names), ...findingsOfWorkloads(names)];
}

function findingsOfCluster(names: Names): Finding[] {
  const recordsOf = (
    parts: readonly Part[],
    state: 'failed' | 'working',
    nodes: readonly string[],
    quality = goodQuality,
  ): Published[] => {
    const released = clusterParts
      .filter((part) => parts.includes(part))
      .map((part) => ({ part, state, sinceMs, reason: 'no answer', strip: '' }));
    return [
      published(clusterHealthKind, { atMs: nowMs, windowMs: 60_000, parts: released }, nodes),
      published(
        clusterDetailsKind,
        { isNotifying: true, parts: parts.map((part) => ({ part, state, sinceMs, quality })) },
        nodes,
      ),
    ];
  };
  const failing = (parts: readonly Part[], nodes = allIds): Finding[] =>
    findIn(names, clusterHealthFindings, ...recordsOf(parts, 'failed', nodes), ...recordsOf(parts, 'working', allIds));
  const degraded = (part: Part, quality: Quality): Finding[] =>
    findIn(names, clusterHealthFindings, ...recordsOf([part], 'working', allIds, quality));
  return [
    ...([...clusterParts, 'upstream-dns', 'kube-proxy'] as const).flatMap((part) => [
      ...failing([part]),
      ...failing([part], [machineId]),
    ]),
    ...failing(['writes', 'scheduler', 'controllers']),
    ...failing(['dns', 'api-server']),
    ...degraded('api-server', slow),
    ...degraded('dns', unreliable),
  ];
}

function findingsOfMachines(names: Names): Finding[] {
  const reported = (state: MachineState, reason: string, name = names.machine): Published =>
    published(machinesKind, { scope, machines: [{ name, state, isOverdue: true, sinceMs, reason }] }, allIds);
  const problems = containerFaults.map((fault) => ({
    fault,
    name: `${names.site}/${names.service}-0 (main)`,
    sinceMs,
  }));
  return [
    ...findIn(names, machineFindings, reported('not-ready', '')),
    ...findIn(names, machineFindings, reported('condition', 'DiskPressure')),
    ...findIn(names, machineFindings, reported('no-node', 'the DaemonSet has created no pod', 'spot-1')),
    ...findIn(
      names,
      containerFindings,
      reported('evicted', ''),
      published(containersKind, { isNotifying: true, problems }),
    ),
  ];
}

function findingsOfWorkloads(names: Names): Finding[] {
  const [pay, cart, front] = [`${names.site}/${names.service}`, `${names.site}/cart`, `${names.site}/front`];
  const reported = (state: WorkloadState, reason: string, ...subjects: string[]): Published => {
    const reports = subjects.map((name) => ({ name, state, isOverdue: true, sinceMs, reason }));
    return published(workloadsKind, { scope, isNotifying: true, reports }, allIds);
  };
  const calls = (state: ServiceUse['state'], ...owners: string[]): Published => {
    const uses = [{ target: pay, port: 8_080, state, sinceMs, isRefused: false, awaitsServer: false }];
    return published(
      podEdgesKind,
      owners.map((owner) => ({ owner, ports: [], uses })),
    );
  };
  const find = (...records: Published[]): Finding[] => findIn(names, workloadFindings, ...records);
  const unready = reported('died', '0 of 2 pods are ready: the readiness probe fails', cart, front);
  return [
    ...find(reported('died', '0 of 2 pods are ready: the image cannot be pulled', pay)),
    ...find(reported('stuck', 'the image cannot be pulled', pay)),
    ...find(reported('run-failed', '', `${names.site}/${names.job}`)),
    ...find(reported('blocked', 'no pod address is left', names.machine)),
    ...find(reported('watched', '', ''), calls('failing', front)),
    ...find(reported('unserved', scaledToZero, pay), calls('working', front)),
    ...find(unready, calls('working', cart, front)).filter(({ cause }) => cause === 'service-suspected'),
  ];
}
