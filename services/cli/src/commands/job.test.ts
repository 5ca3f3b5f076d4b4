import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { JobFile } from '../jobs/job-file.js';
import { runCommandLine } from '../parser.js';
import { job } from './job.js';

let folder: string;
let errors: string;
const hourMs = 3_600_000;
const run = (...args: string[]) => runCommandLine([job], ['job', 'backup', '--textfiles', folder, ...args]);
const valueOf = (metric: string) =>
  new RegExp(`^starling_job_${metric}\\{job_name="backup"\\} (.*)$`, 'm').exec(
    readFileSync(join(folder, 'starling-job-backup.prom'), 'utf8'),
  )?.[1];

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'starling-job-'));
  errors = '';
  vi.spyOn(process.stdout, 'write').mockReturnValue(true);
  vi.spyOn(process.stderr, 'write').mockImplementation((text) => Boolean((errors += String(text))));
});
afterEach(() => {
  vi.restoreAllMocks();
  rmSync(folder, { recursive: true, force: true });
});

it.each([
  [['true'], 0],
  [['sh', '-c', 'exit 7'], 7],
  [['sh', '-c', 'kill -TERM $$'], 143],
  [['./no-such-program'], 127],
])('the command %j ends with the exit code %i, which the file records', async (command, exitCode) => {
  expect(await run('--', ...command)).toBe(exitCode);
  expect([valueOf('exit_code'), valueOf('due_timestamp_seconds')]).toEqual([String(exitCode), undefined]);
  expect(readdirSync(folder).map((name) => statSync(join(folder, name)).mode & 0o777)).toEqual([0o644]);
});

it('the words after the dashes reach the command unchanged, even if they look like flags', async () => {
  const words = ['--retire', '--', '--help', '“quoted”', '', '$HOME'];
  await run('--', 'sh', '-c', `printf '%s|' "$@" > ${folder}/words`, 'sh', ...words);
  expect(readFileSync(join(folder, 'words'), 'utf8')).toBe(`${words.join('|')}|`);
});

it.each([
  [['true'], 'needs -- before'],
  [[], 'needs a command'],
  [['--every', '24', '--', 'true'], 'is not a duration'],
  [['--grace', '1h', '--', 'true'], '--grace needs --every'],
  [['--retire', '--', 'true'], 'takes only the name'],
  [['--retire'], 'has no job backup'],
])('the command line %j is rejected', (args, message) => expect(run(...args)).rejects.toThrow(message));

it('the command runs although its result cannot be recorded', async () => {
  rmSync(folder, { recursive: true });
  expect(await run('--', 'sh', '-c', 'exit 3')).toBe(3);
  expect(errors).toMatch(/^Starling cannot watch the job backup: ENOENT.*\n$/);
});

it('a first run that hangs has a deadline, and further starts do not move the deadline', () => {
  const file = new JobFile(folder, 'backup');
  const schedule = { everyMs: 10 * hourMs, graceMs: null };
  file.recordStart(schedule, 0);
  file.recordStart(schedule, 10 * hourMs);
  expect([valueOf('due_timestamp_seconds'), valueOf('exit_code')]).toEqual([String(11 * 3_600), undefined]);
  file.recordEnd(schedule, { exitCode: 0, durationMs: 2 * hourMs }, 12 * hourMs);
  expect(valueOf('due_timestamp_seconds')).toBe(String((12 + 10 + 1 + 2) * 3_600));
  file.recordEnd(schedule, { exitCode: 1, durationMs: 0 }, 20 * hourMs);
  file.recordStart(schedule, 30 * hourMs);
  expect([valueOf('last_success_timestamp_seconds'), valueOf('exit_code')]).toEqual([String(12 * 3_600), '1']);
});

it('retiring a job removes its file', async () => {
  await run('--', 'true');
  expect(await run('--retire')).toBe(0);
  expect(existsSync(join(folder, 'starling-job-backup.prom'))).toBe(false);
});
