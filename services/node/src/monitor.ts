/** The mode of a full node. Only this file and settings.ts import the monitor, and the node loads both on demand. */
import { Findings } from '@starling/monitor/core/findings/findings';
import { openReceiverClient } from '@starling/monitor/alerting/notifications/receiver-client';
import { openSystemProbes } from '@starling/monitor/platform/probes/system-probes';
import { nodeFeatures } from '@starling/monitor/node-features';
import { IncidentKeeper } from './incident-keeper.js';
import type { NodeMode } from './wiring/mode.js';

export { readSettings, settingDefinitions } from './settings.js';

export const monitorMode: NodeMode = {
  openClients: (version) => ({ probes: openSystemProbes(version), openReceiverTransport: openReceiverClient }),
  start: async (base, features, dependencies, onStop) => {
    const { storage, scheduler, clock } = base;
    const { view } = dependencies;
    const findings = new Findings(view, base.exceptions);
    const incidents = new IncidentKeeper({ findings, view, storage, scheduler, clock });
    await incidents.start();
    onStop(() => incidents.stop(clock.now()));
    onStop(() => features.stop());
    const offers = await features.start(base.features ?? nodeFeatures, findings, base, dependencies);
    return {
      ...offers,
      findings,
      onEvent: (event, now) => {
        if (event.type === 'views-compared') incidents.tick(now);
        if (event.type === 'slowdown-changed') incidents.slowdown = event.factor;
      },
    };
  },
};
