/** The command line of the field trial (test/hosts/field/README.md). */
import { execFileSync, spawnSync } from 'node:child_process';
import { appendFileSync, existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { tickets, webmail } from './webmail-and-tickets.ts';
import { compose, kubernetes, sites } from './foreign-stacks.ts';
import { describeGroups, describeRun, describeScore, type RunResult } from './score.ts';
import { feeds, jobs } from './feeds-and-jobs.ts';
import { shop } from './shop-stack.ts';
import { type Case, control, type Group, type Mode, type Settings, type Stack } from './stack.ts';
import { records, talk } from './talk-and-records.ts';
import { Trial } from './trial.ts';

const root = join(import.meta.dirname, '..', '..', '..');
const stacks: Readonly<Record<string, Stack>> = {
  sites,
  compose,
  kubernetes,
  shop,
  webmail,
  tickets,
  feeds,
  jobs,
  records,
  talk,
};
const maxHoldMinutes = 20;
const modes: readonly Mode[] = ['default', 'logs', 'busy'];
const usage = `Usage: npm run test:field -- [options]

  --stack NAMES       ${Object.keys(stacks).join(', ')}; by default all
  --mode NAMES        ${modes.join(', ')}; by default all
  --case NAMES        faults and ordinary acts; by default all
  --no-checks         type no check
  --healthy MINUTES   add a healthy period before the cases are staged
  --product FOLDER    test another built checkout; by default this checkout is built and tested
  --hold              after each score, keep the sites and visitors running for up to ${maxHoldMinutes} minutes
  --list              print the cases, and run nothing`;

/** One stack in one mode, with the chosen cases. */
interface Selection {
  readonly name: string;
  readonly stack: Stack;
  readonly mode: Mode;
  readonly groups: readonly Group[];
}

function choose<Name extends string>(option: string, given: string | undefined, known: readonly Name[]): Name[] {
  const names = given?.split(',') ?? known;
  const unknown = names.find((name) => !known.includes(name as Name));
  if (unknown !== undefined) throw new Error(`--${option}: "${unknown}" is none of ${known.join(', ')}.`);
  return known.filter((name) => names.includes(name));
}

function select(options: { stack?: string; mode?: string; case?: string }): Selection[] {
  const chosenStacks = choose('stack', options.stack, Object.keys(stacks));
  const all = choose('mode', options.mode, modes).flatMap((mode) =>
    Object.entries(stacks)
      .filter(([name]) => chosenStacks.includes(name))
      .map(([name, stack]) => ({ name, stack, mode, groups: stack.groupsIn(mode) })),
  );
  const known = new Set(all.flatMap(({ groups }) => groups.flatMap(({ cases }) => cases.map(({ name }) => name))));
  if (known.size === 0) throw new Error('Only the stack "shop" has the mode "busy".');
  const chosen = choose('case', options.case, [...known]);
  const isChosenCase = ({ name }: Case): boolean => name !== control && chosen.includes(name);
  const narrow = (groups: readonly Group[]): Group[] =>
    groups
      .filter(({ cases }, index) => cases.some(isChosenCase) || (index === 0 && chosen.includes(control)))
      .map((group) => ({ ...group, cases: group.cases.filter((each) => each.name === control || isChosenCase(each)) }));
  return all.map((each) => ({ ...each, groups: narrow(each.groups) })).filter(({ groups }) => groups.length > 0);
}

function requireMachine(selections: readonly Selection[]): void {
  const packages = selections.flatMap(({ stack }) => Object.entries(stack.packages));
  const missing = new Set(packages.filter(([, file]) => !existsSync(file)).map(([name]) => name));
  const lacksCluster =
    selections.some(({ stack }) => [kubernetes, tickets, jobs, records].includes(stack)) &&
    !process.env['STARLING_TEST_CLUSTER'];
  const problems = [
    ...(process.getuid?.() === 0 ? [] : ['The trial needs root.']),
    ...(missing.size === 0 ? [] : [`Install these packages: apt-get install ${[...missing].join(' ')}`]),
    ...(lacksCluster
      ? ['Set STARLING_TEST_CLUSTER to the tool that brings a cluster up, or choose other stacks.']
      : []),
  ];
  if (problems.length > 0) throw new Error(problems.join('\n'));
}

/** Rejects when the trial is interrupted, so that the running rig is brought down. */
function untilInterrupted(): Promise<never> {
  return new Promise((_resolve, reject) => {
    for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => reject(new Error(`Ended by ${signal}.`)));
  });
}

/** Creates a file, and waits until somebody deletes the file or the time is over. */
async function hold(file: string): Promise<void> {
  const endMs = Date.now() + maxHoldMinutes * 60_000;
  writeFileSync(file, '');
  console.log(`The sites keep running for ${maxHoldMinutes} minutes. To end them sooner, delete ${file}`);
  while (existsSync(file) && Date.now() < endMs) await sleep(1_000);
  rmSync(file, { force: true });
}

/** Calls `onJudged` after the logs have been saved, while the sites still run. */
async function runGroup(
  group: Group,
  stack: Stack,
  settings: Settings,
  interruption: Promise<never>,
  onJudged: (result: RunResult) => Promise<void>,
): Promise<void> {
  mkdirSync(settings.results, { recursive: true });
  const rig = group.rigFor(group.cases, settings);
  const saveLogs = (): Promise<void> => rig.report().catch(() => console.error('Some logs could not be saved.'));
  let needsLogs = true;
  try {
    const result = await Promise.race([
      new Trial(rig, settings, stack).run(group.cases),
      interruption.finally(() => (needsLogs = false)),
    ]);
    const text = describeRun(result);
    console.log(text);
    appendFileSync(join(settings.results, 'verdicts.txt'), `${text}\n`);
    needsLogs = false;
    await saveLogs();
    await Promise.race([onJudged(result), interruption]);
  } finally {
    if (needsLogs) await saveLogs();
    await rig.down();
  }
}

/** Returns the exit code: 1 if a case could not be staged, and otherwise 0, whatever the score is. */
async function main(args: string[]): Promise<number> {
  const text = { type: 'string' } as const;
  const flag = { type: 'boolean' } as const;
  const { values } = parseArgs({
    args,
    options: {
      stack: text,
      mode: text,
      case: text,
      healthy: text,
      product: text,
      'no-checks': flag,
      hold: flag,
      list: flag,
      help: flag,
    },
  });
  if (values.help === true) {
    console.log(usage);
    return 0;
  }
  const selections = select(values);
  if (values.list === true) {
    for (const { name, mode, groups } of selections)
      for (const { cases } of groups) console.log(`${name}, ${mode}: ${cases.map((each) => each.name).join(',')}`);
    return 0;
  }
  const healthyMs = Number(values.healthy ?? 0) * 60_000;
  if (!(healthyMs >= 0 && healthyMs <= 600 * 60_000)) throw new Error('--healthy takes 0 to 600 minutes.');
  requireMachine(selections);
  if (values.product === undefined) execFileSync('npm', ['run', 'build'], { cwd: root, stdio: 'inherit' });
  const product = resolve(values.product ?? root);
  if (!existsSync(join(product, 'services', 'node', 'dist', 'bundle.js')))
    throw new Error(`${product} is not a built checkout. Run "npm run build" there.`);

  const commit = spawnSync('git', ['-C', product, 'describe', '--always', '--dirty'], {
    encoding: 'utf8',
  }).stdout.trim();
  const hasChecks = values['no-checks'] !== true;
  const folder = join(root, 'test-results', 'field', new Date().toISOString().slice(0, 19).replaceAll(':', '-'));
  const interruption = untilInterrupted();
  const scores: string[] = [];
  let areAllStaged = true;
  for (const { name, stack, mode, groups } of selections) {
    const title = `${name}, ${mode}, ${hasChecks ? 'with' : 'without'} checks, at ${commit}`;
    const runs: RunResult[] = [];
    for (const [index, group] of groups.entries()) {
      const results = join(folder, `${name}-${mode}${groups.length > 1 ? `-${index + 1}` : ''}`);
      console.log(`\n${title}: ${results}`);
      await runGroup(group, stack, { mode, hasChecks, healthyMs, product, results }, interruption, async (result) => {
        runs.push(result);
        if (runs.length < groups.length) return;
        const score = [`${title}: ${describeScore(runs)}`, ...describeGroups(runs)].join('\n    ');
        scores.push(score);
        appendFileSync(join(folder, 'scores.txt'), `${score}\n`);
        if (values.hold !== true) return;
        console.log(`\n${score}`);
        await hold(join(results, 'hold'));
      });
    }
    areAllStaged &&= runs.every(({ cases }) => cases.every(({ isStaged }) => isStaged));
  }
  console.log(`\n${scores.join('\n')}`);
  return areAllStaged ? 0 : 1;
}

try {
  process.exit(await main(process.argv.slice(2)));
} catch (error) {
  console.error((error as Error).message);
  process.exit(2);
}
