/**
 * Prints the stages that the arguments of `.ci/run` select. A line has the name of a stage, the minutes after which the stage
 * counts as hanging, and the words `cluster` and `arm64` if the stage needs them. With `--tools`, the lines have the
 * programs that these stages install instead.
 */
import { parseArgs } from 'node:util';
import { fail } from '../../services/cli/setup.mjs';
import { stages } from '../stages.mjs';

const flag = /** @type {const} */ ({ type: 'boolean' });
const { values, positionals } = parseArgs({ options: { all: flag, tools: flag }, allowPositionals: true });
const known = stages.map(({ name }) => name);
const unknown = positionals.find((name) => !known.includes(name));
if (unknown !== undefined) fail(`There is no stage ${unknown}. Choose from: ${known.join(', ')}.`);

for (const { name, isInGate, hangMinutes, cluster, needsArm64, tools = [] } of stages) {
  const isChosen = positionals.length > 0 ? positionals.includes(name) : isInGate || values.all === true;
  const needs = [...(cluster === undefined ? [] : ['cluster']), ...(needsArm64 === true ? ['arm64'] : [])];
  const lines = values.tools === true ? tools : [[name, hangMinutes, ...needs].join(' ')];
  if (isChosen) for (const line of lines) process.stdout.write(`${line}\n`);
}
