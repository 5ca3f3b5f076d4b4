/**
 * `npm test`: installs what is missing, then checks everything that needs no cluster. The last line sums up.
 * `npm test -- --only unit,property` runs some of the projects of vitest.config.ts.
 */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import { availableParallelism, constants, setPriority } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { requireBuild, requirePackages, requireNode, root } from '../services/cli/setup.mjs';
import { describeMissingTool, missingTools } from './support/tools.mjs';

/**
 * Groups of projects that run at the same time. The first starts real processes and mostly waits for them, so several of its
 * files run at once, whatever the number of processors; the second only computes, at a lower priority, in the time that the
 * first leaves.
 */
const groups = {
  processes: {
    projects: ['conformance', 'compatibility', 'integration', 'ui'],
    options: ['--maxWorkers=3'],
  },
  computing: {
    projects: ['unit', 'property', 'simulation', 'chart'],
    priority: constants.priority.PRIORITY_BELOW_NORMAL,
    // By default one processor stays free, even when the first group has ended.
    options: [`--maxWorkers=${availableParallelism()}`],
  },
};
const { values } = parseArgs({ options: { only: { type: 'string' } } });
const chosen = values.only?.split(',');

requireNode();
const projects = chosen ?? [...Object.values(groups).flatMap((group) => group.projects), 'machine'];
// The installation of the tools mostly waits for the network, so it runs beside the build.
const toolScript = join(root, 'test', 'support', 'tools.mjs');
const installation = once(
  spawn(process.execPath, [toolScript, ...missingTools(projects)], { stdio: 'inherit' }),
  'close',
);
requirePackages();
requireBuild();
await installation;
// The gate runs these two projects after `npm test`, which has made the checks.
const checks = ['package', 'incidents'].includes(values.only) ? 0 : runChecks();

mkdirSync(join(root, 'test-results'), { recursive: true });
const reports = await Promise.all(Object.entries(groups).map(([name, group]) => runGroup(name, group)));
const counts = { passed: 0, failed: await checks, skipped: 0 };
// Runs alone: it measures the processes and the memory of the whole machine, which other tests would change.
reports.push(await runGroup('machine', { projects: ['machine'] }));
// Runs only on request: it installs the package several times, which takes minutes.
if (chosen !== undefined) reports.push(await runGroup('package', { projects: ['package'] }));
// Runs only on request too. Its tests mostly wait, so many files run at once.
if (chosen !== undefined)
  reports.push(await runGroup('incidents', { projects: ['incidents'], options: ['--maxWorkers=6'] }));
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
      if (test.status === 'failed') process.stdout.write(`failed: ${test.fullName}: ${firstLineOf(test)}\n`);
    }
  }
  if (code !== 0 && counts.failed === failedBefore) {
    process.stdout.write(`The tests of ${title} ended with exit code ${code}.\n`);
    counts.failed += 1;
  }
}
for (const name of missingTools(projects)) process.stdout.write(`${describeMissingTool(name)}\n`);
process.stdout.write(`${counts.passed} passed, ${counts.failed} failed, ${counts.skipped} skipped\n`);
process.exit(counts.failed === 0 && (counts.passed > 0 || (values.only === 'incidents' && counts.skipped > 0)) ? 0 : 1);

function firstLineOf({ failureMessages = [] }) {
  return failureMessages.join(' ').split('\n', 1)[0].slice(0, 1_000);
}

/** Runs the chosen projects of a group. Returns the exit code and vitest's JSON report. */
async function runGroup(group, { projects: all, priority, options = [] }) {
  const projects = all.filter((project) => chosen?.includes(project) ?? true);
  const title = projects.join(', ');
  const empty = { numPassedTests: 0, numFailedTests: 0, numPendingTests: 0, numTodoTests: 0, testResults: [] };
  if (projects.length === 0) return { title, code: 0, report: empty };
  const file = join(root, 'test-results', `${group}.json`);
  rmSync(file, { force: true });
  const args = [
    join(root, 'node_modules', 'vitest', 'vitest.mjs'),
    'run',
    ...projects.flatMap((name) => ['--project', name]),
    ...options,
    '--reporter=default',
    '--reporter=json',
    `--outputFile.json=${file}`,
  ];
  const child = spawn(process.execPath, args, { cwd: root, stdio: ['ignore', 'pipe', 'pipe'] });
  if (priority !== undefined) setPriority(child.pid, priority);
  child.stdout.pipe(process.stdout, { end: false });
  child.stderr.pipe(process.stderr, { end: false });
  const [code] = await once(child, 'close');
  return { title, code, report: existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : empty };
}

/**
 * Checks types, format and lint beside the tests, at the priority of those that compute: otherwise the longest check would
 * end last, on one processor. Returns how many checks failed.
 */
async function runChecks() {
  const tool = (...path) => join(root, 'node_modules', ...path);
  const commands = {
    'types of the tests': [tool('@typescript', 'native', 'bin', 'tsc'), '-p', 'test'],
    'types of the page': [tool('vue-tsc', 'bin', 'vue-tsc.js'), '--noEmit', '-p', 'ui'],
    format: [tool('prettier', 'bin', 'prettier.cjs'), '--check', '--log-level', 'warn', '.'],
    'type-aware lint rules': [tool('oxlint', 'bin', 'oxlint'), '--type-aware', 'services', 'test/simulator'],
    lint: [tool('eslint', 'bin', 'eslint.js'), '.', '--max-warnings', '0'],
  };
  let failed = 0;
  for (const [name, args] of Object.entries(commands)) {
    const child = spawn(process.execPath, args, { cwd: root, stdio: ['ignore', 'pipe', 'pipe'] });
    setPriority(child.pid, constants.priority.PRIORITY_BELOW_NORMAL);
    const { code, output } = await finished(child);
    process.stdout.write(code === 0 ? `Check of ${name}: passed\n` : `Check of ${name}: failed\n${output}\n`);
    if (code !== 0) failed += 1;
  }
  return failed;
}

async function finished(child) {
  const output = [];
  for (const stream of [child.stdout, child.stderr]) stream?.on('data', (text) => output.push(text));
  const [code] = await once(child, 'close');
  return { code, output: Buffer.concat(output).toString() };
}
