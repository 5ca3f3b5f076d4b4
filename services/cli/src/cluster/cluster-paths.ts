/** The files of a local cluster: in the checkout, where Git ignores them, or else in the current folder. */
import { join } from 'node:path';
import { isCheckout, packageRoot } from '../installation.ts';

export type ClusterPaths = ReturnType<typeof clusterPaths>;

/** @param folder contains `certs` and `.starling`; tests use a temporary one */
export function clusterPaths(
  folder: string = process.env['STARLING_TEST_FOLDER'] ?? (isCheckout ? packageRoot : process.cwd()),
) {
  const state = join(folder, '.starling');
  return {
    // A folder `certs` outside the checkout may hold the user's own authority.
    certs: join(isCheckout ? folder : state, 'certs'),
    state,
    /** Socket for commands from other terminals. */
    control: join(state, 'control.sock'),
    /** Targets that were added after the start; the gateway reads this file repeatedly. */
    targets: join(state, 'targets'),
    nodeProgram: join(packageRoot, 'services', 'node', 'dist', 'bundle.js'),
    gatewayProgram: join(packageRoot, 'services', 'gateway', 'dist', 'bundle.js'),
    logOf: (name: string) => join(state, 'logs', `${name}.log`),
    dataOf: (name: string) => join(state, 'nodes', name),
    /** Users put text files with their own metrics here. */
    metricsOf: (name: string) => join(state, 'metrics', name),
  };
}
