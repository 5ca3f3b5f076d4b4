/** The setting that decides which names a node publishes about its machine. Several features read it. */
import { readOneOf, setting } from '@starling/runtime';

export const consumerSettings = {
  consumers: setting(
    'CONSUMERS',
    'auto',
    readOneOf('auto', 'true', 'false'),
    'Publishes the names of the pods, containers, units and processes that use most of this machine, have failed or have changed, and of changed packages; every member can read them. `auto`: unless the node runs in a container without `HOST_ROOT`.',
  ),
} as const;
