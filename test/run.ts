/**
 * `npm test`: installs what is missing, and runs stages of test/stages.ts. The last line sums up.
 *
 *     npm test                         the first stage
 *     npm test -- fleet browser        the named stages
 *     npm test -- --gate               the stages of the gate; `--without-cluster` leaves out those that need a cluster
 *     npm test -- --all [STAGE...]     every stage or the named stages, each with all of its cases
 *     npm test -- --thorough           random tests try four times as many cases, and networks of real nodes are larger
 */
import { spawnSync } from 'node:child_process';
import { mkdirSync, openSync, readFileSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { requireBuild } from '../scripts/build.ts';
import { fail, requirePackages, root } from '../scripts/setup.ts';
import { commits, lastRelease } from './processes/compatibility/releases.ts';
import { isExpectedSkip, type Stage, stages } from './stages.ts';
import { type GroupOptions, runInGroup } from './support/process-group.ts';
import { Tally } from './support/tally.ts';
import { canHaveCluster, closeCluster, isClusterGiven, openCluster } from './support/test-cluster.mjs';
import { describeMissingTool, installTools, missingTools } from './support/tools.mjs';
import { formatSeconds, runStep } from './support/vitest-step.ts';

const flag = { type: 'boolean' } as const;
const { values, positionals } = parseArgs({
  options: { gate: flag, all: flag, thorough: flag, 'without-cluster': flag },
  allowPositionals: true,
});
const chosen = chooseStages();
if (values.all) process.env['STARLING_TEST_ALL'] = '1';
if (values.thorough) process.env['STARLING_TEST_THOROUGH'] = '1';
// Without a handler, a signal would end this process before it has ended its tests and its cluster.
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.once(signal, () => process.exit(1));

requirePackages();
const resultsFolder = join(root, 'test-results');
mkdirSync(resultsFolder, { recursive: true });
const tally = new Tally((place, title) => process.env['CI'] !== 'true' || isExpectedSkip(place, title));
const stageDurations: string[] = [];

let finishBackground = (): Promise<void> => Promise.resolve();
for (const [index, stage] of chosen.entries()) {
  if (!stage.isInGate) await finishBackground();
  if (stage.usesIdleTime && chosen[index + 1]?.isInGate) finishBackground = await startInBackground(stage);
  else await runStage(stage);
}
await finishBackground();

const lines = [
  '== durations',
  ...stageDurations,
  `${formatSeconds(process.uptime())}  in all`,
  ...missingTools(chosen.flatMap(({ tools = [] }) => tools)).map(describeMissingTool),
  ...tally.lines,
  tally.summary,
];
process.stdout.write(`${lines.join('\n')}\n`);
process.exitCode = tally.failed === 0 ? 0 : 1;

function chooseStages(): readonly Stage[] {
  const known = stages.map(({ name }) => name);
  const unknown = positionals.find((name) => !known.includes(name));
  if (unknown !== undefined) fail(`There is no stage ${unknown}. Choose from: ${known.join(', ')}.`);
  if (positionals.length > 0) return stages.filter(({ name }) => positionals.includes(name));
  if (!values.all && !values.gate) return stages.slice(0, 1);
  return stages
    .filter(({ isInGate }) => isInGate || values.all)
    .filter(({ cluster }) => cluster === undefined || !values['without-cluster']);
}

/** Starts a stage beside the following stages. Returns a function that waits for the stage, and prints its output. */
async function startInBackground(stage: Stage): Promise<() => Promise<void>> {
  // The following stages need the bundles, whose build would otherwise delay the start of the workers.
  await requireBuild();
  const logFile = join(resultsFolder, `${stage.name}.log`);
  const running = runStage(stage, openSync(logFile, 'w'));
  let printing: Promise<void> | undefined;
  return () => (printing ??= running.then(() => void process.stdout.write(readFileSync(logFile))));
}

async function runStage(stage: Stage, backgroundOutput?: number): Promise<void> {
  const { name, tools = [], checks = {}, hangMinutes } = stage;
  const startSeconds = process.uptime();
  process.stdout.write(`== ${name}${backgroundOutput === undefined ? '' : ' starts in the background'}\n`);
  installTools(missingTools(tools));
  const options = { signal: AbortSignal.timeout(hangMinutes * 60_000), backgroundOutput };
  await Promise.all(Object.entries(checks).map(([title, command]) => runCheck(title, command, options)));
  if (stage.cluster === undefined) await runSteps(stage, [], options);
  else await runOnCluster(stage, stage.cluster, options);
  if (options.signal.aborted) tally.fail(`${name}: the stage was ended after ${hangMinutes} minutes`);
  stageDurations.push(`${formatSeconds(process.uptime() - startSeconds)}  ${name}`);
}

async function runCheck(title: string, command: readonly string[], options: GroupOptions): Promise<void> {
  const startSeconds = process.uptime();
  const exitCode = await runInGroup(command, options);
  process.stdout.write(`${formatSeconds(process.uptime() - startSeconds)}  the check of ${title}\n`);
  if (exitCode === 0) tally.pass();
  else tally.fail(`the check of ${title}`);
}

async function runOnCluster(stage: Stage, clusterOptions: readonly string[], options: GroupOptions): Promise<void> {
  const { name, needsOwnCluster, needsLastRelease } = stage;
  if (!canHaveCluster)
    return tally.skip(name, 'STARLING_TEST_KUBECONFIG names no cluster (test/hosts/kubernetes/README.md)');
  if (needsOwnCluster && isClusterGiven) return tally.skip(name, 'only STARLING_TEST_CLUSTER can make its cluster');
  try {
    await runSteps(stage, openCluster(clusterOptions, needsLastRelease ? commits[lastRelease] : undefined), options);
  } catch (error) {
    tally.fail(`${name}: ${error instanceof Error ? error.message : String(error)}`);
  } finally {
    closeCluster();
  }
}

/** @param prefix the command in which vitest runs */
async function runSteps({ name, steps }: Stage, prefix: readonly string[], options: GroupOptions): Promise<void> {
  for (const step of steps) {
    const { results, exitCode, durations } = await runStep(
      step,
      step.hasOwnNetwork ? networkNamespace() : prefix,
      options,
    );
    if (options.backgroundOutput === undefined) process.stdout.write(durations);
    else writeSync(options.backgroundOutput, durations);
    tally.addRun(name, results, exitCode);
  }
}

/** Returns the command that gives a program its own network namespace, or nothing without the right to make one. */
function networkNamespace(): string[] {
  // The pair of interfaces gives the nodes network traffic to report.
  const script = 'ip link set lo up && ip link add test0 type veth peer name test1 && exec "$@"';
  const args = ['--net', 'sh', '-c', script, 'sh'];
  return spawnSync('unshare', [...args, 'true']).status === 0 ? ['unshare', ...args] : [];
}
