import { readBoolean, setting } from '@starling/runtime';

/** The policy feature publishes this switch, so that the other nodes choose other probers. */
export const checkSettings = {
  checks: setting(
    'CHECKS',
    'true',
    readBoolean,
    'Lets this node probe the checks of the policy (docs/checks.md). With `false`, the node sends no such request, and other nodes take over.',
  ),
} as const;
