/** In a DaemonSet, Kubernetes says which machines should exist (docs/kubernetes-machines.md). */
import { readDuration, readText, setting } from '@starling/runtime';
import { type Feature, FeatureStartError } from '../feature.js';
import { machineFindings, reviewAbsences } from './findings.js';
import { MachineWatcher } from './watcher.js';

const settings = {
  daemonSet: setting(
    'DAEMON_SET',
    null,
    readText(/^[a-z0-9-]{1,63}\/[a-z0-9.-]{1,253}$/, 'of the form namespace/name'),
    'With `MACHINE`: the DaemonSet of this pod, `namespace/name`. Three of its nodes then watch which machines should exist. Needs a role for the Kubernetes API.',
  ),
  machineGrace: setting(
    'MACHINE_GRACE',
    '5m',
    readDuration(1_000, 86_400_000),
    'With `DAEMON_SET`: how long a machine may be without a running node. One whose node runs may be NotReady for a fifth of this time.',
  ),
} as const;

export const machinesFeature: Feature<typeof settings> = {
  settings,
  start: (context) => {
    const { daemonSet, machineGrace } = context.settings;
    const presenting = { findings: machineFindings, review: reviewAbsences, reviewStage: 'filter' } as const;
    if (daemonSet === null) return presenting;
    const cluster = context.machine.cluster(daemonSet);
    if (cluster === null) throw new FeatureStartError('STARLING_DAEMON_SET needs STARLING_MACHINE');
    const watcher = new MachineWatcher(context, cluster, machineGrace);
    return { ...presenting, onReadings: () => context.guard(() => watcher.update()), stop: () => watcher.stop() };
  },
};
