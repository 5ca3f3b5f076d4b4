/** All settings of a node with the monitor, as services/node/src/run.ts reads them. */
import { featureSettings } from '../../services/monitor/src/node/monitor.ts';
import {
  asksForTelemetryOnly,
  type Environment,
  ownSettings,
  readSettingsWith,
  type Settings,
} from '../../services/node/src/own-settings.ts';
import { readTelemetryOnlySettings } from '../../services/node/src/telemetry-only.ts';

/** In the order of the reference. */
export const settingDefinitions = { ...ownSettings, ...featureSettings };

/** @throws StartError that lists every error. */
export function readSettings(environment: Environment, args: readonly string[]): Settings {
  return asksForTelemetryOnly(environment, args)
    ? readTelemetryOnlySettings(environment, args)
    : readSettingsWith(featureSettings, environment, args);
}
