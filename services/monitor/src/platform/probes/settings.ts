import { readBoolean, setting } from '@starling/runtime';
import { settingNames } from '../../manifest.ts';

/**
 * The setting that turns off automatic probes. Every feature that sends requests which the user did not configure must
 * obey it.
 */
export const probeSettings = {
  probes: setting(
    settingNames.probes,
    'true',
    readBoolean,
    'Lets this node send requests that nobody configured, such as one query a minute to the DNS resolvers of its machine. `false` turns all of these probes off.',
  ),
} as const;
