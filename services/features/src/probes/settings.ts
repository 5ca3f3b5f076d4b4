import { readBoolean, setting } from '@starling/runtime';

/**
 * The switch for probes. A feature that sends requests which nobody configured must add this table to its settings and
 * obey it.
 */
export const probeSettings = {
  probes: setting(
    'PROBES',
    'true',
    readBoolean,
    'Lets this node send requests that nobody configured, such as one query a minute to the DNS resolvers of its machine. `false` turns all of these probes off.',
  ),
} as const;
