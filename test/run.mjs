/**
 * `npm test`: installs what is missing, builds, and runs the first stage of test/stages.mjs. The last line sums up.
 * `npm test -- --only fleet,browser` runs other stages.
 * `npm test -- --all` runs every stage, each with all of its cases. With `--only`, it runs the named stages in that way.
 * `npm test -- --thorough` lets the random tests try four times as many cases, and starts larger networks of real nodes.
 */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join, relative } from 'node:path';
import { parseArgs } from 'node:util';
import { fail, requireBuild, requirePackages, requireNode, root, step as runOrExit } from '../services/cli/setup.mjs';
import { isExpectedSkip, stages } from './stages.mjs';
import { filesOf } from './support/stage-files.mjs';
import { Tally } from './support/tally.mjs';
import { canHaveCluster, closeCluster, isClusterGiven, openCluster } from './support/test-cluster.mjs';
import { lastRelease } from './bench/last-release.mjs';
import { describeMissingTool, missingTools } from './support/tools.mjs';

const flag = /** @type {const} */ ({ type: 'boolean' });
const { values } = parseArgs({ options: { only: { type: 'string' }, all: flag, thorough: flag } });
const known = stages.map(({ name }) => name);
const names = values.only?.split(',') ?? (values.all ? known : known.slice(0, 1));
if (!names.every((name) => known.includes(name))) fail(`--only takes some of ${known.join(', ')}.`);
const chosen = stages.filter(({ name }) => names.includes(name));
const tools = chosen.flatMap((stage) => stage.tools ?? []);
if (values.all) process.env['STARLING_TEST_ALL'] = '1';
if (values.thorough) process.env['STARLING_TEST_THOROUGH'] = '1';
// Without a handler, a signal would end this process before it has ended its cluster.
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => process.exit(1));

requireNode();
// The installation of the tools mostly waits for the network, so it runs beside the build.
const toolScript = join(root, 'test', 'support', 'tools.mjs');
const missing = missingTools(tools);
const installation = once(spawn(process.execPath, [toolScript, ...missing], { stdio: 'inherit' }), 'close');
requirePackages();
requireBuild();
const compiler = join(root, 'node_modules', '@typescript', 'native', 'bin', 'tsc');
runOrExit('Building the simulator', process.execPath, [compiler, '-b', '--noCheck', 'test/protocol/simulator']);
process.env['STARLING_TEST_COMPILED'] = '1';
await installation;

const resultsFolder = join(root, 'test-results');
mkdirSync(resultsFolder, { recursive: true });
const tally = new Tally((place, title) => process.env['CI'] !== 'true' || isExpectedSkip(place, title));
for (const stage of chosen) await runStage(stage);
const lines = [...missingTools(tools).map(describeMissingTool), ...tally.lines, tally.summary];
process.stdout.write(`${lines.join('\n')}\n`);
process.exitCode = tally.failed === 0 ? 0 : 1;

/** @param {import('./stages.mjs').Stage} stage */
async function runStage({ name, checks = {}, cluster, needsOwnCluster, needsLastRelease, steps }) {
  await runChecks(Object.entries(checks));
  if (cluster === undefined) {
    for (const step of steps) await runStep(step, step.hasOwnNetwork ? networkNamespace() : []);
    return;
  }
  if (!canHaveCluster)
    return tally.skip(name, 'STARLING_TEST_KUBECONFIG names no cluster (docs/develop/cluster-tests.md)');
  if (needsOwnCluster && isClusterGiven) return tally.skip(name, 'only STARLING_TEST_CLUSTER can make its cluster');
  try {
    const inCluster = openCluster(cluster, needsLastRelease ? lastRelease.commit : undefined);
    for (const step of steps) await runStep(step, inCluster);
  } catch (error) {
    tally.fail(`${name}: ${error instanceof Error ? error.message : String(error)}`);
  } finally {
    closeCluster();
  }
}

/**
 * Runs one check on each CPU at a time.
 * @param {[title: string, args: string[]][]} waiting
 */
async function runChecks(waiting) {
  const work = async () => {
    for (let check = waiting.shift(); check !== undefined; check = waiting.shift()) await runCheck(...check);
  };
  await Promise.all(Array.from({ length: availableParallelism() }, work));
}

/**
 * @param {string} title
 * @param {string[]} args the arguments of Node.js
 */
async function runCheck(title, args) {
  const startMs = performance.now();
  const child = spawn(process.execPath, args, { cwd: root, stdio: ['ignore', 'inherit', 'inherit'] });
  const [code] = await once(child, 'close');
  process.stdout.write(`${formatSeconds((performance.now() - startMs) / 1_000)}  the check of ${title}\n`);
  if (code === 0) tally.pass();
  else tally.fail(`the check of ${title}`);
}

/**
 * Runs the files of a step in one run of vitest.
 * @param {import('./stages.mjs').Step} step
 * @param {readonly string[]} prefix the command that vitest runs in
 * @param {string} node the path of Node.js
 */
async function runStep(step, prefix) {
  const files = filesOf(step);
  const reportFile = join(resultsFolder, `report-${process.pid}.json`);
  const cpuLog = join(resultsFolder, `cpu-time-${process.pid}.jsonl`);
  const [command = '', ...args] = [
    ...prefix,
    process.execPath,
    join(root, 'node_modules', 'vitest', 'vitest.mjs'),
    'run',
    `--maxWorkers=${step.workers ?? availableParallelism()}`,
    '--reporter=default',
    '--reporter=json',
    `--outputFile.json=${reportFile}`,
    ...files.map((file) => join(root, file)),
  ];
  const env = { ...process.env, ...step.env, STARLING_TEST_CPU_LOG: cpuLog };
  const [code] = await once(spawn(command, args, { cwd: root, env, stdio: ['ignore', 'inherit', 'inherit'] }), 'close');
  const { testResults = [] } = JSON.parse(takeFile(reportFile) || '{}');
  printDurations(testResults, takeFile(cpuLog));
  const results = testResults.map((result) => ({ ...result, name: relative(root, result.name) }));
  tally.addRun(files, results, code);
}

/**
 * Prints the CPU time and the duration of each file that took a second of either.
 * @param {{ name: string, startTime: number, endTime: number }[]} results
 * @param {string} cpuLog the lines that test/support/cpu-time.ts has written
 */
function printDurations(results, cpuLog) {
  const entries = cpuLog.split('\n').flatMap((line) => (line === '' ? [] : [JSON.parse(line)]));
  const files = results
    .map(({ name, startTime, endTime }) => ({
      name: relative(root, name),
      cpuSeconds: entries.find(({ file }) => file === name)?.cpuSeconds ?? 0,
      seconds: (endTime - startTime) / 1_000,
    }))
    .sort((a, b) => b.cpuSeconds - a.cpuSeconds);
  const totalCpuSeconds = files.reduce((sum, { cpuSeconds }) => sum + cpuSeconds, 0);
  const rows = files
    .filter(({ cpuSeconds, seconds }) => Math.max(cpuSeconds, seconds) >= 1)
    .map(({ name, cpuSeconds, seconds }) => `${formatSeconds(cpuSeconds)} ${formatSeconds(seconds)}  ${name}\n`);
  const total = `${formatSeconds(totalCpuSeconds)}          all ${files.length} files\n`;
  process.stdout.write(`    CPU    Time  File\n${rows.join('')}${total}`);
}

/** @param {number} seconds */
function formatSeconds(seconds) {
  return `${String(Math.round(seconds)).padStart(5)} s`;
}

/**
 * Returns the text of a file, or nothing if the file is missing, and deletes the file.
 * @param {string} path
 */
function takeFile(path) {
  const text = existsSync(path) ? readFileSync(path, 'utf8') : '';
  rmSync(path, { force: true });
  return text;
}

/** Returns the command that gives a program its own network namespace, or nothing without the right to make one. */
function networkNamespace() {
  // The pair of interfaces gives the nodes network traffic to report.
  const script = 'ip link set lo up && ip link add test0 type veth peer name test1 && exec "$@"';
  const args = ['--net', 'sh', '-c', script, 'sh'];
  return spawnSync('unshare', [...args, 'true']).status === 0 ? ['unshare', ...args] : [];
}
