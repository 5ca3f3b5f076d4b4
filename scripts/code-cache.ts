/** Builds V8's code cache of a bundle. The cache speeds up each start, and saves memory. */
import { execFileSync } from 'node:child_process';
import { basename, dirname, join } from 'node:path';

/** A code cache fits one set of flags. Services start without flags, or with the flag of the image and the packages. */
const flagSets = [[], ['--max-semi-space-size=4']];
/** The image starts the gateway with this flag, either directly or through the command. */
const gatewayFlags = ['--max-semi-space-size=1'];

/**
 * @param node the Node.js program that will run the bundle
 * @param dist the folder of the bundle
 */
export function buildCodeCache(node: string, dist: string): void {
  const isNode = basename(dirname(dist)) === 'node';
  for (const flags of isNode ? flagSets : [...flagSets, gatewayFlags]) {
    const args = [...flags, join(import.meta.dirname, 'write-code-cache.cjs'), join(dist, 'bundle.cjs')];
    execFileSync(node, args, { env: {}, stdio: ['ignore', 'ignore', 'inherit'] });
  }
}
