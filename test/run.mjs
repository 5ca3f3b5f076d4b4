/**
 * `npm test`: installs what is missing, builds, and runs the default projects without their slow files. The last line sums up.
 * `STARLING_TEST_SLOW=1 npm test` also runs the slow files, as the gate and the options `--all` and `--only` do.
 * `npm test -- --all` runs every check and every project of the gate that needs no cluster.
 * `npm test -- --only unit,property` runs some of the checks and of the projects of vitest.config.ts.
 * `npm test -- --thorough` lets the random tests try four times as many cases, and starts larger networks of real nodes.
 */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import { availableParallelism, setPriority } from 'node:os';
import { join, relative } from 'node:path';
import { parseArgs, stripVTControlCharacters } from 'node:util';
import { fail, requireBuild, requirePackages, requireNode, root, step } from '../services/cli/setup.mjs';
import { slowFiles } from './support/slow-files.mjs';
import { describeMissingTool, missingTools } from './support/tools.mjs';

/**
 * The nice value of work that only computes. Real nodes use CPU time for as long as they run, so every delay of their
 * tests adds work. More workers in the other groups would starve the computing tests into timeouts.
 */
const computingPriority = 10;

/** The projects that run without options. They need nothing but Node.js. */
const byDefault = ['unit', 'documents', 'property', 'simulation', 'story', 'nodes'];

/** Groups of projects. The groups of one stage run at the same time, and the stages run one after the other. */
const stages = [
  {
    // These tests start real processes and often wait for them, so several files run at once on any number of CPUs.
    processes: { projects: ['nodes', 'conformance', 'compatibility', 'integration'], workers: 4 },
    // These tests only compute. They get a lower priority, and use the time that the other groups leave.
    computing: {
      projects: ['unit', 'documents', 'property', 'simulation', 'story', 'fleet'],
      workers: availableParallelism(),
      priority: computingPriority,
    },
  },
  // These tests measure the processes and the memory of the whole machine, which other tests would change.
  { machine: { projects: ['machine'], workers: 1 } },
  {
    releases: { projects: ['releases'], workers: 3 },
    browser: { projects: ['ui'], workers: 1, hasOwnNetwork: true },
    chart: { projects: ['chart'], workers: availableParallelism(), priority: computingPriority },
  },
  {
    package: { projects: ['package'], workers: 2 },
    bench: { projects: ['bench'], workers: 1 },
  },
  { week: { projects: ['week', 'long', 'cases'], workers: 2, priority: computingPriority } },
  // These tests mostly wait, but they measure times, so only four files run at once.
  // More fleets can stall each other's nodes on two cores, and a node that stalls detects a death later.
  { incidents: { projects: ['incidents'], workers: 4 } },
];

const tool = (...path) => join(root, 'node_modules', ...path);
/** Checks of the sources, by the name that `--only` takes. They run only on request; the build checks the services' types. */
const checks = {
  types: {
    'types of the tests': [tool('@typescript', 'native', 'bin', 'tsc'), '-p', 'test'],
    'types of the page': [tool('vue-tsc', 'bin', 'vue-tsc.js'), '--noEmit', '-p', 'ui'],
    'type-aware lint rules': [tool('oxlint', 'bin', 'oxlint'), '--type-aware', 'services', 'test/protocol/simulator'],
  },
  style: {
    format: [tool('prettier', 'bin', 'prettier.cjs'), '--check', '--log-level', 'warn', '.'],
    lint: [tool('eslint', 'bin', 'eslint.js'), '.', '--max-warnings', '0', '--pass-on-unpruned-suppressions'],
  },
};

const flag = { type: 'boolean' };
const { values } = parseArgs({ options: { only: { type: 'string' }, all: flag, thorough: flag } });
const groups = stages.flatMap((stage) => Object.values(stage));
const known = [...Object.keys(checks), ...groups.flatMap(({ projects }) => projects)];
if (values.all && values.only !== undefined) fail('--all and --only exclude each other.');
const chosen = values.all ? known : (values.only?.split(',') ?? byDefault);
if (!chosen.every((name) => known.includes(name))) fail(`--only takes some of ${known.join(', ')}.`);
if (values.thorough) process.env.STARLING_TEST_THOROUGH = '1';
const runsSlowFiles = values.all || values.only !== undefined || process.env.STARLING_TEST_SLOW === '1';
const leftOutFiles = runsSlowFiles ? [] : slowFiles;

requireNode();
// The installation of the tools mostly waits for the network, so it runs beside the build.
const toolScript = join(root, 'test', 'support', 'tools.mjs');
const installation = once(
  spawn(process.execPath, [toolScript, ...missingTools(chosen)], { stdio: 'inherit' }),
  'close',
);
requirePackages();
requireBuild();
// Otherwise two groups would compile the simulator at the same time.
step('Building the simulator', process.execPath, [
  tool('@typescript', 'native', 'bin', 'tsc'),
  '-b',
  'test/protocol/simulator',
]);
process.env.STARLING_TEST_COMPILED = '1';
await installation;

mkdirSync(join(root, 'test-results'), { recursive: true });
const cpuLog = join(root, 'test-results', `cpu-time-${process.pid}.jsonl`);
process.env.STARLING_TEST_CPU_LOG = cpuLog;
const checking = runChecks();
const reports = [];
for (const stage of stages) {
  if (stage.machine !== undefined && chosen.includes('machine')) await checking;
  reports.push(...(await Promise.all(Object.entries(stage).map(([name, group]) => runGroup(name, group)))));
}
const counts = { ...(await checking), skipped: 0 };
/** The number of skipped tests for each reason. */
const skipCounts = new Map();
for (const { title, code, report } of reports) {
  const failedBefore = counts.failed;
  counts.passed += report.numPassedTests;
  counts.failed += report.numFailedTests;
  counts.skipped += report.numPendingTests + report.numTodoTests;
  for (const file of report.testResults) {
    // A file that could not run has no tests that failed; it counts as one.
    if (file.status === 'failed' && file.assertionResults.every((test) => test.status !== 'failed')) {
      process.stdout.write(`could not run: ${file.name}\n`);
      counts.failed += 1;
    }
    for (const test of file.assertionResults) {
      if (test.status === 'failed') process.stdout.write(`failed: ${test.fullName}: ${describeFailure(test)}\n`);
      if (test.status !== 'pending' && test.status !== 'skipped') continue;
      const reason = /\(skipped: (.*?)\)/.exec(test.fullName)?.[1] ?? `see ${relative(root, file.name)}`;
      skipCounts.set(reason, (skipCounts.get(reason) ?? 0) + 1);
    }
  }
  if (code !== 0 && counts.failed === failedBefore) {
    process.stdout.write(`The tests of ${title} ended with exit code ${code}.\n`);
    counts.failed += 1;
  }
}
printDurations(reports);
if (!runsSlowFiles)
  process.stdout.write(`left to the gate: ${slowFiles.length} slow files (STARLING_TEST_SLOW=1 runs them)\n`);
for (const [reason, count] of skipCounts) process.stdout.write(`skipped: ${count} (${reason})\n`);
for (const name of missingTools(chosen)) process.stdout.write(`${describeMissingTool(name)}\n`);
process.stdout.write(`${counts.passed} passed, ${counts.failed} failed, ${counts.skipped} skipped\n`);
process.exit(counts.failed === 0 && (counts.passed > 0 || (values.only === 'incidents' && counts.skipped > 0)) ? 0 : 1);

/** Prints the duration of each group that ran, and the CPU time and the duration of each file that took a second of either. */
function printDurations(groupReports) {
  const column = (seconds) => `${String(Math.round(seconds)).padStart(5)} s`;
  const ran = groupReports.filter(({ durationMs }) => durationMs !== undefined);
  if (ran.length === 0) return;
  const cpuSecondsByFile = takeCpuTimes();
  const files = ran
    .flatMap(({ report }) => report.testResults)
    .map(({ name, startTime, endTime }) => ({
      name: relative(root, name),
      cpuSeconds: cpuSecondsByFile.get(name) ?? 0,
      seconds: (endTime - startTime) / 1_000,
    }))
    .sort((a, b) => b.cpuSeconds - a.cpuSeconds);
  const totalCpuSeconds = files.reduce((sum, { cpuSeconds }) => sum + cpuSeconds, 0);
  const lines = [
    '    CPU    Time  File',
    ...files
      .filter(({ cpuSeconds, seconds }) => Math.max(cpuSeconds, seconds) >= 1)
      .map(({ name, cpuSeconds, seconds }) => `${column(cpuSeconds)} ${column(seconds)}  ${name}`),
    `${column(totalCpuSeconds)}          all ${files.length} files`,
    '   Time  Group',
    ...ran.map(({ durationMs, title }) => `${column(durationMs / 1_000)}  ${title}`),
  ];
  process.stdout.write(`${lines.join('\n')}\n`);
}

/** Returns the CPU time of each file, which test/support/cpu-time.ts has recorded, and deletes the record. */
function takeCpuTimes() {
  const lines = existsSync(cpuLog) ? readFileSync(cpuLog, 'utf8').trim().split('\n') : [];
  rmSync(cpuLog, { force: true });
  return new Map(lines.map((line) => JSON.parse(line)).map(({ file, cpuSeconds }) => [file, cpuSeconds]));
}

/** Returns the error of a test in one line, with the places in the test file, since CI may keep only the end of the output. */
function describeFailure({ failureMessages = [], duration = 0 }) {
  // In vitest's JSON report, a placeholder stands for the message of a timeout.
  const timeout = `the test or one of its hooks timed out; it ran for ${Math.round(duration / 1_000)} s`;
  const text = stripVTControlCharacters(failureMessages.join('\n')).replaceAll('STACK_TRACE_ERROR', timeout);
  const message = text.split(/^\s+at /m, 1)[0].replaceAll(/\s+/g, ' ');
  const places = text.match(/[\w-]+\.test\.ts:\d+/g) ?? [];
  return `${message.slice(0, 800).trim()} (${places.slice(0, 3).join(', ')})`;
}

/**
 * Returns the command that gives a program its own network namespace, or nothing without the right to make one.
 * Chromium aborts its requests whenever another test adds a network interface, which also needs that right.
 */
function networkNamespace() {
  // The pair of interfaces gives the nodes network traffic to report.
  const script = 'ip link set lo up && ip link add test0 type veth peer name test1 && exec "$@"';
  const command = ['unshare', '--net', 'sh', '-c', script, 'sh'];
  return spawnSync(command[0], [...command.slice(1), 'true']).status === 0 ? command : [];
}

/** Runs the chosen projects of a group. Returns the exit code, the duration and vitest's JSON report. */
async function runGroup(group, { projects: all, workers, priority, hasOwnNetwork }) {
  const projects = all.filter((project) => chosen.includes(project));
  const title = projects.join(', ');
  const empty = { numPassedTests: 0, numFailedTests: 0, numPendingTests: 0, numTodoTests: 0, testResults: [] };
  if (projects.length === 0) return { title, code: 0, report: empty };
  const file = join(root, 'test-results', `${group}.json`);
  rmSync(file, { force: true });
  const args = [
    join(root, 'node_modules', 'vitest', 'vitest.mjs'),
    'run',
    ...projects.flatMap((name) => ['--project', name]),
    ...leftOutFiles.map((path) => `--exclude=${path}`),
    `--maxWorkers=${workers}`,
    '--reporter=default',
    '--reporter=json',
    `--outputFile.json=${file}`,
  ];
  const [command, ...words] = [...(hasOwnNetwork ? networkNamespace() : []), process.execPath, ...args];
  const startedAtMs = performance.now();
  const child = spawn(command, words, { cwd: root, stdio: ['ignore', 'pipe', 'pipe'] });
  if (priority !== undefined) setPriority(child.pid, priority);
  child.stdout.pipe(process.stdout, { end: false });
  child.stderr.pipe(process.stderr, { end: false });
  const [code] = await once(child, 'close');
  const report = existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : empty;
  return { title, code, durationMs: performance.now() - startedAtMs, report };
}

/**
 * Runs the chosen checks beside the tests, at the priority of the tests that compute: otherwise the longest check would end
 * last, on one CPU. Returns how many checks passed and failed.
 */
async function runChecks() {
  const results = { passed: 0, failed: 0 };
  for (const [name, args] of chosen.flatMap((kind) => Object.entries(checks[kind] ?? {}))) {
    const child = spawn(process.execPath, args, { cwd: root, stdio: ['ignore', 'pipe', 'pipe'] });
    setPriority(child.pid, computingPriority);
    const { code, output } = await finished(child);
    process.stdout.write(code === 0 ? `Check of ${name}: passed\n` : `Check of ${name}: failed\n${output}\n`);
    results[code === 0 ? 'passed' : 'failed'] += 1;
  }
  return results;
}

async function finished(child) {
  const output = [];
  for (const stream of [child.stdout, child.stderr]) stream?.on('data', (text) => output.push(text));
  const [code] = await once(child, 'close');
  return { code, output: Buffer.concat(output).toString() };
}
