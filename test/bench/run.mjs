/**
 * `npm run bench`: speed and memory, mostly as ratios within one run, because other work on the machine changes absolute
 * figures.
 * `--only quic,delivery` runs some parts, `--minutes 10` lengthens `idle`, `cost` and `month`, `--json FILE` writes the figures, and
 * `--quick` runs each part for a moment: it shows that the part works, and its figures mean nothing.
 * For `join`, `scale` and `doors`, `--machines 10000` sets the size of the network, and `--program FILE` measures another bundle of the node.
 * For `idle`, `series` and `big-host`, that bundle runs beside the present build. For `outage`, `--profiles DIR` saves CPU profiles.
 * For `peers`, `--trials lone,cpu` runs some trials, `--members 3,64` and `--bytes 130,1024` set their sizes, and `--profiles` works too.
 * Each part also runs on the last release, unless `--no-baseline` or `--quick` is given. Only a regression fails the run.
 */
import { writeFileSync } from 'node:fs';
import { cpus } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { requireBuild } from '../../scripts/build.ts';
import { buildCodeCache } from '../../scripts/code-cache.ts';
import { fail, requirePackages, root } from '../../scripts/setup.ts';
import { lastRelease } from '../processes/compatibility/releases.ts';
import { buildLastRelease, measureLastRelease } from './last-release.mjs';
import { parts } from './parts.mjs';
import { comparisons } from './peers/figures.mjs';
import { describeFigure, isRegression } from './verdict.mjs';

const { only, json, hasBaseline, ...partOptions } = options();
requirePackages();
await requireBuild();
// Another version of Node.js may have built the bundle. Without its code cache, a node would take more memory and CPU time.
if (!partOptions.quick) buildCodeCache(process.execPath, join(root, 'services', 'node', 'dist'));
const releasedProgram = hasBaseline ? buildLastRelease() : undefined;

const machine = `${cpus()[0]?.model ?? 'unknown processor'}, ${cpus().length} cores, Node ${process.versions.node}`;
process.stdout.write(`\n${machine}\n`);
const figures = [];
for (const part of only) {
  const { measure, statesOwnBaseline = false } = await import(`./${part}.mjs`);
  process.stdout.write(`\n${part} ...\n`);
  const baselines = hasBaseline && !statesOwnBaseline ? await measureLastRelease(part, partOptions) : [];
  for (const measured of await measure({ ...partOptions, releasedProgram })) {
    // A part that runs the last release by itself states its own baseline.
    const baseline = baselines.find(({ name }) => name === measured.name)?.value ?? measured.baseline;
    const figure = { part, ...measured, baseline };
    figures.push(figure);
    if (!figure.isUnlisted) process.stdout.write(`  ${describeFigure(figure)}\n`);
  }
}
const over = figures.filter(({ value, atMost }) => value > atMost).length;
const compared = figures.filter(({ baseline }) => baseline !== undefined).length;
const worse = figures.filter(isRegression).length;
process.stdout.write(`\n${figures.length} figures, ${over} over their limit\n`);
if (hasBaseline) process.stdout.write(`${compared} compared with release ${lastRelease}, ${worse} worse\n`);
if (json !== undefined) writeFileSync(json, `${JSON.stringify({ machine, figures }, null, 2)}\n`);
// The figures of a quick run mean nothing, so they cannot fail the run.
process.exit(worse === 0 || partOptions.quick ? 0 : 1);

function options() {
  try {
    const { values } = parseArgs({
      options: {
        only: { type: 'string' },
        json: { type: 'string' },
        minutes: { type: 'string', default: '2' },
        machines: { type: 'string', default: '1000' },
        program: { type: 'string' },
        profiles: { type: 'string' },
        trials: { type: 'string', default: Object.keys(comparisons).join() },
        members: { type: 'string' },
        bytes: { type: 'string', default: '130' },
        quick: { type: 'boolean', default: false },
        'no-baseline': { type: 'boolean', default: false },
      },
    });
    const length = Number(values.minutes);
    if (!(length > 0 && length <= 60)) fail(`--minutes ${values.minutes}: expected a number above 0 and at most 60.`);
    return {
      ...values,
      only: readChoices('part', values.only?.split(',') ?? parts, parts),
      trials: readChoices('trial', values.trials.split(','), Object.keys(comparisons)),
      minutes: length,
      machines: readWholeNumber('machines', values.machines, 20, 20_000),
      members: values.members?.split(',').map((text) => readWholeNumber('members', text, 3, 64)),
      bytes: values.bytes.split(',').map((text) => readWholeNumber('bytes', text, 8, 8_192)),
      hasBaseline: !values.quick && !values['no-baseline'],
    };
  } catch (error) {
    return fail(error.message);
  }
}

function readChoices(subject, chosen, known) {
  const unknown = chosen.filter((name) => !known.includes(name));
  if (unknown.length > 0) fail(`Unknown ${subject} ${unknown.join(', ')}: choose from ${known.join(', ')}.`);
  return chosen;
}

function readWholeNumber(option, text, min, max) {
  const number = Number(text);
  if (!(Number.isInteger(number) && number >= min && number <= max))
    fail(`--${option} ${text}: expected a whole number from ${min} to ${max}.`);
  return number;
}
