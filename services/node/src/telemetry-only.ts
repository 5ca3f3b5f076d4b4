/**
 * The mode of a node with `STARLING_TELEMETRY_ONLY=true`. Such a node measures its machine, gossips and serves its view, but
 * has no findings. It does not open the monitor's files, so they are unchanged when the monitor is switched on again.
 */
import type { Now } from '@starling/gossip';
import { type SettingDefinition, variableOf } from '@starling/runtime';
import { settingsOfList } from '@starling/telemetry/feature/feature-list';
import { telemetryFeatures } from '@starling/telemetry/telemetry-features';
import { telemetryKinds } from '@starling/telemetry/telemetry-kinds';
import type { NetworkReader } from '@starling/telemetry/view/network-reader';
import type { MonitorHandlers } from './api/api-types.ts';
import { monitorKindNumbers } from './monitor-kind-numbers.ts';
import { monitorSettingNames } from './monitor-setting-names.ts';
import { type Environment, readSettingsWith, type Settings } from './own-settings.ts';
import { featureResources } from './wiring/features.ts';
import type { NodeMode } from './wiring/mode.ts';

export const telemetryOnlyMode: NodeMode = {
  kinds: [...telemetryKinds, ...Object.entries(monitorKindNumbers).map(([name, number]) => ({ name, number }))],
  start: async (base, features, dependencies, onStop) => {
    onStop(() => features.stop());
    const resources = featureResources(base, dependencies, telemetryKinds);
    await features.start(telemetryFeatures, base, { ...resources, view: dependencies.view, evaluator: null });
    const none = [] as const;
    return {
      findings: { recent: () => none, lastKnown: () => none },
      monitorHandlers: (view) => handlersOnDemand(view, base.clock),
    };
  },
};

/** These routes show the incidents and records of full nodes, so their first request loads a part of the monitor. */
function handlersOnDemand(view: NetworkReader, clock: { now(): Now }): MonitorHandlers {
  const load = async (): Promise<MonitorHandlers> =>
    (await import('./monitor/common-handlers.ts')).commonHandlers(view, () => [], clock);
  return {
    nodesAt: async (at) => (await load()).nodesAt(at),
    listEvents: async (request) => (await load()).listEvents(request),
    getDecodedRecord: async (request) => (await load()).getDecodedRecord(request),
  };
}

/** Accepts the monitor's settings with any value, and names them in one warning. @throws StartError */
export function readTelemetryOnlySettings(environment: Environment, args: readonly string[]): Settings {
  const unused = Object.fromEntries(monitorSettingNames.map((name) => [name, unusedSetting(name)]));
  const settings = readSettingsWith({ ...settingsOfList(telemetryFeatures), ...unused }, environment, args);
  const given = monitorSettingNames.filter((name) => settings.features[name] !== null);
  // Only the monitor asks the container engine.
  if (settings.telemetry.docker !== null) given.push('DOCKER');
  const warning = `These settings have no effect, because STARLING_TELEMETRY_ONLY is true: ${given.map(variableOf).join(', ')}`;
  return {
    ...settings,
    telemetry: { ...settings.telemetry, docker: null },
    features: Object.fromEntries(Object.entries(settings.features).filter(([key]) => !(key in unused))),
    warnings: given.length === 0 ? settings.warnings : [...settings.warnings, warning],
  };
}

/** The value is dropped, since it may be a secret. */
function unusedSetting(name: string): SettingDefinition<readonly never[]> {
  return {
    name,
    fallback: null,
    isRequired: false,
    isText: true,
    hasLines: true,
    read: () => ({ ok: true, value: [] }),
    meaning: '',
  };
}
