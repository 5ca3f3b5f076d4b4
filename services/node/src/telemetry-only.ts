/**
 * The mode of a node with `STARLING_TELEMETRY_ONLY=true`. Such a node measures its machine, gossips and serves its view, but
 * has no findings. It does not open the plug-in's files, so they are unchanged when the plug-in is switched on again.
 */
import type { Now } from '@starling/gossip';
import { type SettingDefinition, variableOf } from '@starling/runtime';
import {
  type NodeMode,
  pastSettingNames,
  type PlugIn,
  type PlugInHandlers,
  settingsOfList,
  telemetryFeatures,
} from '@starling/telemetry/feature';
import type { NetworkReader } from '@starling/telemetry/view';
import { telemetryMode } from './modes.ts';
import { type Environment, readSettingsWith, type Settings } from './own-settings.ts';
import { plugIn } from './plug-ins.ts';

const { kindNumbers = {}, settingNames = {} } = plugIn?.manifest ?? {};
const { kinds, start } = telemetryMode(telemetryFeatures);

export const telemetryOnlyMode: NodeMode = {
  kinds: [...kinds, ...Object.entries(kindNumbers).map(([name, number]) => ({ name, number }))],
  start: async (base, ...parts) => ({
    ...(await start(base, ...parts)),
    plugInHandlers: plugIn && handlersOnDemand(plugIn, base.clock),
  }),
};

/** These routes show the incidents and records of full nodes, so their first request loads a part of the plug-in. */
function handlersOnDemand({ loadHandlers }: PlugIn, clock: { now(): Now }): (view: NetworkReader) => PlugInHandlers {
  return (view) => {
    const load = async (): Promise<PlugInHandlers> => (await loadHandlers()).commonHandlers(view, () => [], clock);
    return {
      nodesAt: async (at) => (await load()).nodesAt(at),
      listEvents: async (request) => (await load()).listEvents(request),
      getDecodedRecord: async (request) => (await load()).getDecodedRecord(request),
    };
  };
}

/** Accepts the settings of a full node with any value, and names them in one warning. @throws StartError */
export function readTelemetryOnlySettings(
  environment: Environment,
  args: readonly string[],
  unusedNames: readonly string[] = [...Object.values(settingNames), ...pastSettingNames].toSorted(),
): Settings {
  const unused = Object.fromEntries(unusedNames.map((name) => [name, unusedSetting(name)]));
  const settings = readSettingsWith({ ...settingsOfList(telemetryFeatures), ...unused }, environment, args);
  const given = unusedNames.filter((name) => settings.features[name] !== null);
  // Only a plug-in asks the container engine.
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
