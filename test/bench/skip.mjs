/** The reason of the parts whose nodes send probes, and so must not run in the network of the machine. */
export const noNamespace = 'this user cannot make a network namespace with unshare and ip';

/**
 * Prints why a part cannot run on this machine, and returns no figures.
 * @param {string} reason
 * @returns {import('./verdict.mjs').Figure[]}
 */
export function skipPart(reason) {
  process.stdout.write(`  skipped: ${reason}\n`);
  return [];
}
