/** The command line of the search for wrong answers (test/fleet/search/README.md). */
import { createHash } from 'node:crypto';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { chooseCircumstance } from '../rig/circumstances.ts';
import { clusterScenarioOf } from './cluster/generator.ts';
import { withEntrances } from './entrances.ts';
import { scenarioOf, scenarioWithChangesOf, scenarioWithErrorsOf, scenarioWithMishapsOf } from './generator.ts';
import { judge, properties, type Property, type Verdict } from './judge.ts';
import { replayMonitorSeed, searchMonitorSeeds } from './monitor/command.ts';
import { partialScenarioOf } from './partial/generator.ts';
import { play, type PlayOptions, type Scenario } from './scenario.ts';
import { describeRun, shrink, testOf } from './shrink.ts';
import { namedExceptions, SearchSwitch } from './values/switch.ts';
import { tableOf } from './values/table.ts';
import { type SeedValues, storiesOfSeed, valuesOfSeed } from './values/values.ts';

const usage = `Usage: npm run search -- [OPTIONS]

  --from N      the first seed (default: 1)
  --seeds N     the number of seeds (default: 100)
  --only N,N    these seeds, in place of a range
  --mishaps     also kill senders, fill their disks, and add and break receivers
  --monitor     disturb Starling itself, and judge the history of each receiver
  --errors      hosts with logs, on which a running service answers with errors
  --changes     hosts with releases, edited files, harmless changes and configuration management
  --partial     visitors who browse several pages through a router that counts them, and faults of some pages
  --clusters    Kubernetes clusters in place of hosts
  --entrances   an entrance in place of the typed check of the shop, on hosts or clusters
  --json FILE   also write the scores, the story of each failing seed, and the seeds whose culprit was not first
  --stories DIR also write the steps and messages of each seed into a file, to compare two commits with diff
  --seed N      replay one seed, and print its steps, its harm and its messages
  --shrink      with --seed: shrink a failing seed, and print it as a test

  --without A,B      switch these exceptions off
  --values           print what each exception is worth; with --without, what these are worth together;
                     with --seed, the messages without each exception
  --exceptions A,B   with --values: measure only these exceptions
  --on-fleet         with --values: play on the fleet, in place of the replay; implied by --mishaps
  --recordings DIR   with --values: keep the recordings here (default: test-results/search)
  --list             print the name and the case of each exception

STARLING_TEST_CIRCUMSTANCE plays each seed early, twice, restarted, replaced or stalled.
The exit code is 1 if a property was violated, and 2 for a wrong option.`;

function exitWithUsage(problem: string): never {
  console.error(`${problem}\n\n${usage}`);
  process.exit(2);
}

function readOptions() {
  const text = { type: 'string' } as const;
  const flag = { type: 'boolean' } as const;
  try {
    return parseArgs({
      options: {
        from: text,
        seeds: text,
        only: text,
        seed: text,
        json: text,
        stories: text,
        shrink: flag,
        mishaps: flag,
        monitor: flag,
        errors: flag,
        changes: flag,
        partial: flag,
        clusters: flag,
        entrances: flag,
        without: text,
        values: flag,
        exceptions: text,
        'on-fleet': flag,
        recordings: text,
        list: flag,
        help: flag,
      },
    }).values;
  } catch (error) {
    return exitWithUsage((error as Error).message);
  }
}

function countOf(name: string, text: string): number {
  return /^[1-9]\d{0,8}$/.test(text)
    ? Number(text)
    : exitWithUsage(`--${name} needs a positive integer, not "${text}".`);
}

function seedsOf({ from = '1', seeds = '100', only }: ReturnType<typeof readOptions>): number[] {
  if (only !== undefined) return only.split(',').map((seed) => countOf('only', seed));
  return Array.from({ length: countOf('seeds', seeds) }, (_, index) => countOf('from', from) + index);
}

function exceptionsNamed(list: string | undefined): string[] {
  const names = list?.split(',') ?? [];
  const unknown = names.find((given) => !namedExceptions.some(({ name }) => name === given));
  return unknown === undefined ? names : exitWithUsage(`No exception is called "${unknown}". --list prints the names.`);
}

async function printValues(): Promise<void> {
  const chosen = exceptionsNamed(options.exceptions);
  const names = chosen.length > 0 ? chosen : namedExceptions.map(({ name }) => name);
  const trials =
    without.length > 0 ? [{ name: 'together', without }] : names.map((name) => ({ name, without: [name] }));
  // Mishaps are judged only by what a replay lacks: the webhook, the pager and the other nodes.
  const isOnFleet = options['on-fleet'] === true || kind === 'mishaps';
  const recordingsFolder = join(
    options.recordings ?? 'test-results/search',
    (kind ?? 'hosts') + (options.entrances === true ? '-entrances' : ''),
  );
  const bundle = readFileSync(process.argv[1] ?? '');
  const fingerprint = createHash('sha256')
    .update(bundle)
    .update(JSON.stringify([trials, isOnFleet]))
    .digest('hex');
  const resultsFolder = join(recordingsFolder, `results-${fingerprint.slice(0, 12)}`);
  const valueOptions = { trials, isOnFleet, recordingsFolder, resultsFolder };
  if (options.seed !== undefined)
    return console.log(await storiesOfSeed(generate(countOf('seed', options.seed)), valueOptions));
  const values: SeedValues[] = [];
  for (const seed of seedsOf(options)) values.push(await valuesOfSeed(generate(seed), valueOptions));
  console.log(tableOf(trials, values));
}

async function replay(seed: number, shrinks: boolean): Promise<boolean> {
  let scenario = generate(seed);
  let run = await play(scenario, playOptions);
  const [first] = judge(run).violations;
  if (shrinks && first !== undefined) {
    scenario = await shrink(scenario, first.property, playOptions);
    run = await play(scenario, playOptions);
  }
  console.log(`${testOf(scenario)}\n\n${describeRun(run)}\n`);
  for (const { property, text } of judge(run).violations) console.log(`${property}: ${text}`);
  return first === undefined;
}

function writeStory(folder: string, seed: number, story: string): void {
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, `${seed}.txt`), `${story}\n`);
}

async function search(seeds: readonly number[], jsonPath: string | undefined): Promise<boolean> {
  const verdicts: Verdict[] = [];
  const failures: object[] = [];
  const notFirst: Scenario[] = [];
  for (const seed of seeds) {
    const scenario = generate(seed);
    const run = await play(scenario, playOptions).catch((cause: unknown) => {
      throw new Error(`Seed ${seed} could not be played.`, { cause });
    });
    if (options.stories !== undefined) writeStory(options.stories, seed, describeRun(run));
    const verdict = judge(run);
    const { violations } = verdict;
    verdicts.push(verdict);
    if (verdict.rightCauses < (verdict.trials.told ?? 0)) notFirst.push(scenario);
    if (violations.length > 0) failures.push({ scenario, violations, story: describeRun(run).split('\n') });
    for (const { property, text } of violations) console.log(`seed ${seed}, ${property}: ${text}`);
  }
  const scores = scoresOf(verdicts);
  const cpuSeconds = (process.cpuUsage().user + process.cpuUsage().system) / 1e6;
  console.log(`\n${failures.length} of ${seeds.length} seeds failed, in ${cpuSeconds.toFixed(0)} s of CPU time.`);
  for (const { name, passed, trials, meaning } of scores) {
    const share = trials === 0 ? '-' : `${((100 * passed) / trials).toFixed(1)} %`;
    console.log(`${name.padEnd(9)}${share.padStart(8)}  ${passed} of ${trials} ${meaning}`);
  }
  const delaysMs = verdicts.flatMap((verdict) => verdict.delaysMs).sort((a, b) => a - b);
  const [median, late] = [0.5, 0.9].map((share) => (delaysMs[Math.floor(share * delaysMs.length)] ?? 0) / 1_000);
  console.log(
    `Half of ${delaysMs.length} outages were told within ${median?.toFixed(0)} s, and 9 of 10 within ${late?.toFixed(0)} s.`,
  );
  if (jsonPath !== undefined)
    writeFileSync(
      jsonPath,
      `${JSON.stringify({ from: seeds[0], seeds: seeds.length, cpuSeconds, scores, delaysMs, failures, notFirst }, null, 2)}\n`,
    );
  return failures.length === 0;
}

function scoresOf(verdicts: readonly Verdict[]) {
  const sum = (count: (verdict: Verdict) => number): number =>
    verdicts.reduce((total, verdict) => total + count(verdict), 0);
  const scores = (Object.keys(properties) as Property[]).map((name) => {
    const trials = sum((verdict) => verdict.trials[name] ?? 0);
    const failed = sum(({ violations }) => violations.filter(({ property }) => property === name).length);
    return { name, passed: trials - failed, trials, meaning: properties[name] };
  });
  const figure = (name: string, passed: number, trials: number, meaning: string) => ({ name, passed, trials, meaning });
  const harms = sum(({ trials }) => trials.told ?? 0);
  const claims = scores.filter(({ name }) => name === 'cause' || name === 'leads' || name === 'truthful');
  const claimCount = claims.reduce((total, { trials }) => total + trials, 0);
  const untrueCount = claims.reduce((total, { trials, passed }) => total + trials - passed, 0);
  const becauses = sum((verdict) => verdict.becauses.all);
  return [
    ...scores,
    figure('because', becauses - sum((verdict) => verdict.becauses.wrong), becauses, 'alerts whose "because" was true'),
    figure(
      'first',
      sum(({ rightCauses }) => rightCauses),
      harms,
      'lasting harms whose culprit or change came first',
    ),
    figure(
      'three',
      sum(({ amongThree }) => amongThree),
      harms,
      'lasting harms whose culprit was the cause or a lead',
    ),
    figure(
      'partial',
      sum(({ partials }) => partials.told),
      sum(({ partials }) => partials.all),
      "lasting partial harms that were told in time, including those beyond the manual's limits",
    ),
    figure('false', untrueCount, claimCount, 'trials of cause, leads and truthful that failed'),
  ];
}

/** Seeds of this kind have their own stories and judges, so most other options do not apply to them. */
function disturbMonitor(): Promise<boolean> {
  const allowed = ['monitor', 'from', 'seeds', 'only', 'seed', 'shrink', 'stories', 'json'];
  const other = Object.keys(options).find((name) => !allowed.includes(name));
  if (other !== undefined) exitWithUsage(`--monitor and --${other} exclude each other.`);
  if (options.seed !== undefined) return replayMonitorSeed(countOf('seed', options.seed), options.shrink === true);
  const { stories, json } = options;
  return searchMonitorSeeds(seedsOf(options), json, (seed, story) => {
    if (stories !== undefined) writeStory(stories, seed, story);
  });
}

const options = readOptions();
const generators = {
  mishaps: scenarioWithMishapsOf,
  errors: scenarioWithErrorsOf,
  changes: scenarioWithChangesOf,
  partial: partialScenarioOf,
  clusters: clusterScenarioOf,
};
const [kind, secondKind] = (['mishaps', 'errors', 'changes', 'partial', 'clusters'] as const).filter(
  (name) => options[name] === true,
);
const generateTyped = kind === undefined ? scenarioOf : generators[kind];
const circumstance = chooseCircumstance();
const generate = (seed: number): Scenario => ({
  ...(options.entrances === true ? withEntrances(generateTyped(seed)) : generateTyped(seed)),
  ...(circumstance !== 'plain' && { circumstance }),
});
const without = exceptionsNamed(options.without);
const playOptions: PlayOptions = { adapt: (base) => ({ ...base, exceptions: new SearchSwitch(without) }) };
if (options.help === true) console.log(usage);
else if (options.list === true)
  for (const { name, reason, mends } of namedExceptions) console.log(`${name}: ${reason}\n  ${mends}`);
else if (secondKind !== undefined) exitWithUsage(`--${kind} and --${secondKind} exclude each other.`);
else if (options.shrink === true && options.seed === undefined) exitWithUsage('--shrink needs --seed.');
else if (options.monitor === true) process.exitCode = (await disturbMonitor()) ? 0 : 1;
else if (options.values === true) await printValues();
else {
  const hasPassed =
    options.seed === undefined
      ? await search(seedsOf(options), options.json)
      : await replay(countOf('seed', options.seed), options.shrink === true);
  process.exitCode = hasPassed ? 0 : 1;
}
