/**
 * Prints the stages that the arguments of `.ci/run` select. A line has the name of a stage, the minutes after which the stage
 * counts as hanging, and these words if they apply:
 *
 * - `cluster` and `arm64`: the stage needs a cluster, or Node.js for arm64.
 * - `background`: the stage runs beside the following stages of the gate.
 * - `alone`: the stage starts only when the stage in the background has ended.
 */
import { parseArgs } from 'node:util';
import { fail } from '../../services/cli/setup.mjs';
import { stages } from '../stages.mjs';

const { values, positionals } = parseArgs({ options: { all: { type: 'boolean' } }, allowPositionals: true });
const known = stages.map(({ name }) => name);
const unknown = positionals.find((name) => !known.includes(name));
if (unknown !== undefined) fail(`There is no stage ${unknown}. Choose from: ${known.join(', ')}.`);

const chosen = stages.filter(({ name, isInGate }) =>
  positionals.length > 0 ? positionals.includes(name) : isInGate || values.all === true,
);
for (const [index, stage] of chosen.entries()) {
  const words = [stage.name, stage.hangMinutes];
  if (stage.cluster !== undefined) words.push('cluster');
  if (stage.needsArm64 === true) words.push('arm64');
  if (stage.usesIdleTime === true && chosen[index + 1]?.isInGate === true) words.push('background');
  if (!stage.isInGate) words.push('alone');
  process.stdout.write(`${words.join(' ')}\n`);
}
