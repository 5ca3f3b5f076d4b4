import { readOneOf, setting } from '@starling/runtime';

/**
 * The setting for reporting container problems. The `machines` feature reads it too, because that feature lists
 * evictions.
 */
export const containerSettings = {
  containers: setting(
    'CONTAINERS',
    'off',
    readOneOf('off', 'show', 'notify'),
    'In Kubernetes, with `HOST_ROOT`: reports containers that crash in a loop or are throttled, and evicted pods; every member can read their names. `show` sends no notification about them, and `notify` does.',
  ),
} as const;
