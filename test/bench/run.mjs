/**
 * `npm run bench`: speed and memory, mostly as ratios within one run, because other work on the machine changes absolute
 * figures.
 * `--only quic,delivery` runs some parts, `--minutes 10` lengthens `idle`, `cost` and `month`, `--json FILE` writes the figures, and
 * `--quick` runs each part for a moment: it shows that the part works, and its figures mean nothing.
 * For `join`, `scale` and `doors`, `--machines 10000` sets the size of the network, and `--program FILE` measures another bundle of the node.
 * For `idle`, `series` and `big-host`, that bundle runs beside the present build. For `outage`, `--profiles DIR` saves CPU profiles.
 * For `telemetry` and `peers`, `--trials live,cpu` runs some trials, and `--members 3,64`, `--series 128` and `--bytes 130,1024`
 * set their sizes. For these parts and `demo`, `--rounds 5` takes the median of more rounds, and `--profiles` works too.
 * `--ratios all` measures only the headline ratios, beside the fastest peers, and `--ratios live,rate` some of them.
 * Each part also runs on the last release, unless `--no-baseline` or `--quick` is given. Only a regression fails the run.
 */
import { writeFileSync } from 'node:fs';
import { cpus } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { requireBuild } from '../../scripts/build.ts';
import { buildCodeCache } from '../../scripts/code-cache.ts';
import { fail, requirePackages, root } from '../../scripts/setup.ts';
import { lastRelease } from '../processes/compatibility/releases.ts';
import { buildLastRelease, measureLastRelease } from './last-release.mjs';
import { moduleOfPart, parts } from './parts.mjs';
import { comparisons } from './peers/figures.mjs';
import { describeRatios } from './ratio-table.ts';
import { telemetryTrials } from './telemetry.ts';
import { describeFigure, isRegression } from './verdict.mjs';

const allTrials = [...telemetryTrials, ...Object.keys(comparisons)];
/** The trials that give the headline ratios, with their parts. */
const partsOfRatios = {
  live: 'telemetry',
  scraped: 'telemetry',
  rate: 'peers',
  cpu: 'peers',
  lone: 'peers',
  demo: 'demo',
};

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
  const { measure, statesOwnBaseline = false } = await import(moduleOfPart(part));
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
const comparedFigures = figures.filter(({ row }) => row !== undefined);
if (comparedFigures.length > 0) process.stdout.write(`\n${describeRatios(comparedFigures)}`);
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
        ratios: { type: 'string' },
        trials: { type: 'string' },
        rounds: { type: 'string', default: '3' },
        series: { type: 'string' },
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
      ...(values.ratios === undefined ? readSelection(values) : readRatios(values)),
      rounds: values.quick ? 1 : readWholeNumber('rounds', values.rounds, 1, 25),
      profiles: values.profiles && resolve(values.profiles),
      series: values.series?.split(',').map((text) => readWholeNumber('series', text, 1, 5_000)),
      minutes: length,
      machines: readWholeNumber('machines', values.machines, 20, 20_000),
      members: values.members?.split(',').map((text) => readWholeNumber('members', text, 3, 64)),
      bytes: values.bytes.split(',').map((text) => readWholeNumber('bytes', text, 8, 8_192)),
      hasBaseline: !values.quick && !values['no-baseline'] && values.ratios === undefined,
    };
  } catch (error) {
    return fail(error.message);
  }
}

/** `field` says which peers take part: all peers, the fastest peers, or only the rivals of the goals. */
function readSelection({ only, trials }) {
  const chosenTrials = readChoices('trial', trials?.split(',') ?? allTrials, allTrials);
  const trialsOfParts = { telemetry: telemetryTrials, peers: Object.keys(comparisons) };
  const hasWork = (part) => trialsOfParts[part]?.some((trial) => chosenTrials.includes(trial)) ?? true;
  const chosenParts = readChoices('part', only?.split(',') ?? parts, parts).filter(hasWork);
  if (chosenParts.length === 0) fail(`--trials ${trials}: the part ${only} has no such trial.`);
  return { only: chosenParts, trials: chosenTrials, field: 'all' };
}

function readRatios({ ratios, only, trials }) {
  if (only !== undefined || trials !== undefined)
    fail('--ratios chooses the parts and trials: omit --only and --trials.');
  const known = Object.keys(partsOfRatios);
  const chosen = readChoices('ratio', ratios === 'all' ? known : ratios.split(','), known);
  const chosenParts = new Set(chosen.map((trial) => partsOfRatios[trial]));
  return { only: [...chosenParts], trials: chosen, field: ratios === 'all' ? 'fastest' : 'rivals' };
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
