/** Runs one step of test/stages.ts, and measures the CPU time of its files. */
import { existsSync, mkdtempDisposableSync, readFileSync } from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { root } from '../../scripts/setup.ts';
import type { Step } from '../stages.ts';
import { type GroupOptions, runInGroup } from './process-group.ts';
import type { FileResult } from './tally.ts';

type TimedResult = FileResult & { readonly startTime: number; readonly endTime: number };

/** @param prefix the command in which vitest runs */
export async function runStep(
  step: Step,
  prefix: readonly string[],
  options: GroupOptions,
): Promise<{ results: FileResult[]; exitCode: number | null; durations: string }> {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'starling-step-'));
  const reportFile = join(folder.path, 'report.json');
  const cpuLog = join(folder.path, 'cpu-time.jsonl');
  const command = [
    ...prefix,
    process.execPath,
    join(root, 'node_modules', 'vitest', 'vitest.mjs'),
    'run',
    `--maxWorkers=${step.workers ?? availableParallelism()}`,
    '--reporter=default',
    '--reporter=json',
    `--outputFile.json=${reportFile}`,
    ...step.projects.map((project) => `--project=${project}`),
    ...(step.filters ?? []),
  ];
  const env = { ...process.env, ...step.env, STARLING_TEST_CPU_LOG: cpuLog };
  const exitCode = await runInGroup(command, { ...options, env });
  const { testResults = [] } = JSON.parse(readIfPresent(reportFile) || '{}') as { testResults?: TimedResult[] };
  return {
    results: testResults.map((result) => ({ ...result, name: relative(root, result.name) })),
    exitCode,
    durations: describeDurations(testResults, readIfPresent(cpuLog)),
  };
}

/**
 * Lists the CPU time and the duration of each file that took a second of either.
 * @param cpuLog the lines that cpu-time.ts has written
 */
function describeDurations(results: readonly TimedResult[], cpuLog: string): string {
  const entries = cpuLog
    .split('\n')
    .flatMap((line) => (line === '' ? [] : [JSON.parse(line) as { file: string; cpuSeconds: number }]));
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
  return `    CPU    Time  File\n${rows.join('')}${formatSeconds(totalCpuSeconds)}          all ${files.length} files\n`;
}

export function formatSeconds(seconds: number): string {
  return `${String(Math.round(seconds)).padStart(5)} s`;
}

function readIfPresent(path: string): string {
  return existsSync(path) ? readFileSync(path, 'utf8') : '';
}
