import { readBoolean, setting } from '@starling/runtime';

/** Every feature that sends requests which nobody configured spreads this table into its own settings, and obeys it. */
export const probeSettings = {
  probes: setting(
    'PROBES',
    'true',
    readBoolean,
    'Lets this node send requests that nobody configured, such as one query a minute to the DNS resolvers of its machine. `false` turns all of these probes off.',
  ),
} as const;
