/**
 * Shows the page with a made-up network, until Ctrl+C:
 *
 *     node test/processes/ui/stand-in.mjs --nodes 300 --situation one-cause --port 8161
 */
import { parseArgs } from 'node:util';
import { requireBuild } from '../../../scripts/build.ts';
import { fail, requirePackages } from '../../../scripts/setup.ts';

requirePackages();
await requireBuild(['ui']);
// These files import packages, which may have been installed only now.
const { situations } = await import('./made-up-network.ts');
const { startStandIn } = await import('./stand-in.ts');
const options = readOptions();
const { url } = await startStandIn(options).catch((error) => fail(error.message));
process.stdout.write(`${url} shows ${options.nodes} nodes: ${situations[options.situation]}. Stop it with Ctrl+C.\n`);

function readOptions() {
  const defaults = { nodes: '300', situation: 'one-cause', seed: '1', port: '8161' };
  try {
    const { values } = parseArgs({
      options: Object.fromEntries(
        Object.entries(defaults).map(([name, value]) => [name, { type: 'string', default: value }]),
      ),
    });
    const numbers = { nodes: [4, 10_000], seed: [0, 65_535], port: [0, 65_535] };
    const read = Object.entries(numbers).map(([name, [min, max]]) => {
      const value = Number(values[name]);
      if (Number.isInteger(value) && value >= min && value <= max) return [name, value];
      throw new Error(`--${name} ${values[name]}: expected a whole number from ${min} to ${max}.`);
    });
    if (!Object.hasOwn(situations, values.situation))
      throw new Error(`--situation ${values.situation}: choose from ${Object.keys(situations).join(', ')}.`);
    return { situation: values.situation, ...Object.fromEntries(read) };
  } catch (error) {
    return fail(error.message);
  }
}
