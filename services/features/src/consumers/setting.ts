/** The setting that decides whether a node publishes the names of what runs on its machine. */
import { existsSync } from 'node:fs';
import { readOneOf, setting } from '@starling/runtime';

export const consumerSettings = {
  consumers: setting(
    'CONSUMERS',
    'auto',
    readOneOf('auto', 'true', 'false'),
    'Publishes the names of the pods, containers, units and processes that use most of this machine, have failed or have changed, and of changed packages; every member can read them. `auto`: unless the node runs in a container without `HOST_ROOT`.',
  ),
} as const;

/**
 * Returns true if the node may publish the names of workloads. `root` is the mount path of the host's files, or empty.
 */
export function publishesNames(consumers: 'auto' | 'true' | 'false', root: string): boolean {
  return consumers === 'auto' ? root !== '' || !isInContainer() : consumers === 'true';
}

/**
 * Returns true if this node runs in a container. There it sees the whole machine's memory usage but only its own
 * processes, so it would wrongly name itself as the largest consumer.
 */
function isInContainer(): boolean {
  return 'KUBERNETES_SERVICE_HOST' in process.env || existsSync('/.dockerenv') || existsSync('/run/.containerenv');
}
