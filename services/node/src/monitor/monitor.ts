/** The mode of a full node. Only the files of this folder import the monitor, and the node loads them on demand. */
import { openReceiverClient } from '@starling/monitor/alerting/notifications/receiver-client';
import { Findings } from '@starling/monitor/core/findings/findings';
import { type Machine, openMachine } from '@starling/monitor/machine/machine';
import { openSystemProbes } from '@starling/monitor/platform/probes/system-probes';
import { recordKinds } from '@starling/monitor/record-kind-list';
import type { KubernetesApi } from '../kubernetes/kubernetes.ts';
import type { NodeMode } from '../wiring/mode.ts';
import { type MonitorResources, startFeatures } from './features.ts';
import { monitorHandlers } from './handlers.ts';
import { IncidentKeeper } from './incident-keeper.ts';

export { readSettings, settingDefinitions } from './settings.ts';

/** Returns the mode with the real clients for probes, messages and the Kubernetes API. */
export async function openMonitorMode(version: string, kubernetesApi: KubernetesApi | null): Promise<NodeMode> {
  const watchers =
    kubernetesApi && (await import('@starling/monitor/watchers/watchers')).watchersOf(kubernetesApi.client);
  return monitorMode({ probes: openSystemProbes(version), openReceiverTransport: openReceiverClient, watchers });
}

export function monitorMode(resources: MonitorResources): NodeMode {
  let machine: Machine;
  return {
    kinds: recordKinds,
    prepare: async (base, onStop) => {
      machine = openMachine(base.machine);
      await machine.engine.start(base.settings.telemetry.docker);
      onStop(() => machine.engine.stop());
      return { noteUnread: (what, reason) => machine.reads.note(what, reason) };
    },
    start: async (base, features, dependencies, onStop) => {
      const { storage, scheduler, clock } = base;
      const { view } = dependencies;
      const findings = new Findings(view, resources.exceptions);
      const incidents = new IncidentKeeper({ findings, view, storage, scheduler, clock });
      await incidents.start();
      onStop(() => incidents.stop(clock.now()));
      onStop(() => features.stop());
      const offers = await startFeatures({ ...resources, ...base, machine }, features, dependencies, findings);
      return {
        ...offers,
        findings,
        monitorHandlers: monitorHandlers(findings, clock, features.handlers),
        onEvent: (event, now) => {
          if (event.type === 'views-compared') incidents.tick(now);
          if (event.type === 'slowdown-changed') incidents.slowdown = event.factor;
        },
      };
    },
  };
}
