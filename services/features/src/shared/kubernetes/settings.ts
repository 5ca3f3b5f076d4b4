import { readOneOf, setting } from '@starling/runtime';

/**
 * The setting that decides whether crashing, throttled and evicted pods are reported. The `machines` feature reads the
 * setting too, because evictions are detected there.
 */
export const containerSettings = {
  containers: setting(
    'CONTAINERS',
    'off',
    readOneOf('off', 'show', 'notify'),
    'In Kubernetes, with `HOST_ROOT`: reports containers that crash in a loop or are throttled, and evicted pods; every member can read their names. `show` sends no notification about them, and `notify` does.',
  ),
} as const;
