/** All settings of a node. This file loads the monitor, whose features declare their own settings. */
import { probeSettings } from '@starling/monitor/platform/probes/settings';
import { settingsOfList } from '@starling/telemetry/feature/feature-list';
import { nodeFeatures } from '@starling/monitor/node-features';
import {
  asksForTelemetryOnly,
  type Environment,
  ownSettings,
  readSettingsWith,
  type Settings,
} from '../own-settings.ts';
import { readTelemetryOnlySettings } from '../telemetry-only.ts';

const featureSettings = { ...settingsOfList(nodeFeatures), ...probeSettings };

/** In the order of the reference. */
export const settingDefinitions = { ...ownSettings, ...featureSettings };

/** @throws StartError that lists every error. */
export function readSettings(environment: Environment, args: readonly string[]): Settings {
  return asksForTelemetryOnly(environment, args)
    ? readTelemetryOnlySettings(environment, args)
    : readSettingsWith(featureSettings, environment, args);
}
