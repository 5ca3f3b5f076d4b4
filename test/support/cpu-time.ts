/**
 * A setup file of vitest, which records the CPU time of each test file for the list that test/support/vitest-step.ts prints. A worker runs
 * one file at a time, so the time of a file is the time that the worker and its ended child processes have used meanwhile.
 */
import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { afterAll, expect } from 'vitest';

const ticksPerSecond = 100;

function readCpuSeconds(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1e6 + readCpuSecondsOfChildren();
}

/** Returns the fields `cutime` and `cstime` of proc_pid_stat(5), or 0 on a system without /proc. */
function readCpuSecondsOfChildren(): number {
  if (!existsSync('/proc/self/stat')) return 0;
  const stat = readFileSync('/proc/self/stat', 'utf8');
  const fieldsAfterName = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  return (Number(fieldsAfterName[13]) + Number(fieldsAfterName[14])) / ticksPerSecond;
}

const logPath = process.env['STARLING_TEST_CPU_LOG'];
const startSeconds = readCpuSeconds();

// Vitest runs these hooks in reverse order, so the hooks of the test file have stopped its processes by now.
afterAll(() => {
  if (logPath === undefined) return;
  const entry = { file: expect.getState().testPath, cpuSeconds: readCpuSeconds() - startSeconds };
  appendFileSync(logPath, `${JSON.stringify(entry)}\n`);
});
