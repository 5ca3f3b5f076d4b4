/** All settings of a node. This file loads the monitor, whose features declare their own settings. */
import { probeSettings, settingsOfList } from '@starling/features/node';
import { nodeFeatures } from '@starling/features/node-features';
import {
  asksForTelemetryOnly,
  type Environment,
  ownSettings,
  readSettingsWith,
  type Settings,
} from './own-settings.js';
import { readTelemetryOnlySettings } from './telemetry-only.js';

const featureSettings = { ...settingsOfList(nodeFeatures), ...probeSettings };

/** In the order of the reference. */
export const settingDefinitions = { ...ownSettings, ...featureSettings };

/** @throws StartError that lists every error. */
export function readSettings(environment: Environment, args: readonly string[]): Settings {
  return asksForTelemetryOnly(environment, args)
    ? readTelemetryOnlySettings(environment, args)
    : readSettingsWith(featureSettings, environment, args);
}
