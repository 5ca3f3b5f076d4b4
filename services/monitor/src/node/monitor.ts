/** The door `@starling/monitor/node`: the monitor as the plug-in of a node. A node with telemetry only does not load it. */
import { openReceiverClient } from '../alerting/notifications/receiver-client.ts';
import { Findings } from '../core/findings/findings.ts';
import { type Machine, openMachine } from '../machine/machine.ts';
import { openSystemProbes } from '../platform/probes/system-probes.ts';
import { findingExporter } from '../prometheus/finding-series.ts';
import { recordKinds } from '../record-kind-list.ts';
import { nodeFeatures } from '../node-features.ts';
import { probeSettings } from '../platform/probes/settings.ts';
import { probe } from '@starling/network';
import type { KubernetesClient } from '@starling/network/kubernetes';
import { type NodeMode, settingsOfList, type SettingTable } from '@starling/telemetry/feature';
import { type MonitorResources, startFeatures } from './features.ts';
import { monitorHandlers } from './handlers.ts';
import { IncidentKeeper } from './incident-keeper.ts';

export const featureSettings: SettingTable = { ...settingsOfList(nodeFeatures), ...probeSettings };

/** Returns the mode with the real clients for probes, messages and the Kubernetes API. */
export async function openMode(version: string, kubernetes: KubernetesClient | null): Promise<NodeMode> {
  const watchers = kubernetes && (await import('../watchers/watchers.ts')).watchersOf(kubernetes);
  return monitorMode({
    probes: openSystemProbes(version),
    probePath: probe,
    openReceiverTransport: openReceiverClient,
    watchers,
  });
}

export function monitorMode(resources: MonitorResources): NodeMode {
  let machine: Machine;
  return {
    kinds: recordKinds,
    prepare: async (base, stack) => {
      machine = openMachine(base.machine);
      await machine.engine.start(base.settings.telemetry.docker);
      stack.defer(() => machine.engine.stop());
      return { noteUnread: (what, reason) => machine.reads.note(what, reason) };
    },
    start: async (base, features, dependencies, stack) => {
      const { storage, scheduler, clock } = base;
      const { view } = dependencies;
      const findings = new Findings(view, resources.exceptions);
      const incidents = new IncidentKeeper({ findings, view, storage, scheduler, clock });
      await incidents.start();
      stack.defer(() => incidents.stop(clock.now()));
      stack.defer(() => features.stop());
      const offers = await startFeatures({ ...resources, ...base, machine }, features, dependencies, findings);
      return {
        ...offers,
        findings,
        findingExporter: findingExporter(findings, view, base.identity.nodeId),
        plugInHandlers: monitorHandlers(findings, clock, features.handlers),
        onEvent: (event, now) => {
          if (event.type === 'views-compared') incidents.tick(now);
          if (event.type === 'slowdown-changed') incidents.slowdown = event.factor;
        },
      };
    },
  };
}
