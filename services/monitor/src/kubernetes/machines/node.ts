/**
 * Compares what Kubernetes says about its machines with what Starling's nodes see of each other
 * (docs/monitor/kubernetes.md).
 *
 * Without Kubernetes, Starling cannot tell a dead machine from a machine that an autoscaler has removed. Nor does it
 * notice a machine on which its pod never starts. Three of the nodes therefore watch the Kubernetes API, and publish
 * the machines that have a problem. A problem is reported if two of the three agree:
 *
 *     node-4: not monitored: its pod gets no certificate from cert-manager
 *     node-3: Kubernetes reports DiskPressure: the kubelet evicts pods to free disk space
 */
import { readDuration, setting } from '@starling/runtime';
import { settingNames } from '../../manifest.ts';
import { containerSettings, daemonSetSettings } from '../../platform/kubernetes/settings.ts';
import type { Feature, RunningFeature } from '../../core/feature/feature.ts';
import { FeatureStartError, type Reading } from '@starling/telemetry/feature';
import type { Needs } from '../../core/feature/needs.ts';
import { kubeletGraph, machineFindings, reviewAbsences } from './findings.ts';
import { kubeletDiskReadings, quietImageCache } from './kubelet-disk.ts';
import { schedulingHandler } from './scheduling.ts';
import { watchMachines } from './watcher.ts';
import { derived } from '../../platform/derived.ts';

const settings = {
  ...containerSettings,
  ...daemonSetSettings,
  machineGrace: setting(
    settingNames.machineGrace,
    '5m',
    readDuration(1_000, 86_400_000),
    'With `DAEMON_SET`: how long a new or cordoned machine may be without a running node. One whose node runs may be NotReady for a fifth of this time.',
  ),
} as const;

export const machinesFeature: Feature<typeof settings, Needs<'retire'>> = {
  settings,
  start: (context): RunningFeature => {
    const { daemonSet, machineGrace, containers } = context.settings;
    const cluster = daemonSet === null ? undefined : context.machine.cluster(daemonSet);
    if (cluster === null) throw new FeatureStartError('STARLING_DAEMON_SET needs STARLING_MACHINE');
    const watcher = cluster && watchMachines(context, cluster, machineGrace, containers !== 'off');
    const hasKubelet = context.machine.root !== '' && 'KUBERNETES_SERVICE_HOST' in process.env;
    let kubeletDisks: readonly Reading[] = [];
    return {
      handlers: { getScheduling: schedulingHandler(context, cluster) },
      findings: derived(machineFindings),
      graph: () => kubeletGraph,
      review: (findings, view) => quietImageCache(reviewAbsences(findings, view, machineGrace)),
      reviewStage: 'filter',
      onReadings: (readings, isComplete) => {
        if (hasKubelet && isComplete) kubeletDisks = kubeletDiskReadings(readings);
      },
      onEvent: ({ type }) => {
        if (type === 'member-changed') watcher?.hurry();
      },
      readings: () => kubeletDisks,
      stop: () => watcher?.stop(),
    };
  },
};
