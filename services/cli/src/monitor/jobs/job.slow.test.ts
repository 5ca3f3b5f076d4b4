import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Liveness } from '@starling/monitor/jobs';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { main } from '../../main.ts';
import { JobFile } from './job-file.ts';
import { readJobCall } from './job-options.ts';
import { formatJobState, type JobState, parseJobState, withEnd, withStart } from './job-state.ts';
import { timeZoneOf } from './time-zones.ts';

describe('the command', () => {
  let folder: string;
  let errors: string;
  const run = (...args: string[]) => main(['job', 'backup', '--textfiles', folder, ...args]);
  const path = () => join(folder, 'starling-job-backup.prom');
  const state = () => parseJobState(fs.readFileSync(path(), 'utf8'));

  beforeEach(() => {
    folder = fs.mkdtempSync(join(tmpdir(), 'starling-job-'));
    errors = '';
    vi.spyOn(process.stdout, 'write').mockReturnValue(true);
    vi.spyOn(process.stderr, 'write').mockImplementation((text) => Boolean((errors += String(text))));
  });
  afterEach(() => {
    vi.restoreAllMocks();
    fs.rmSync(folder, { recursive: true, force: true });
  });

  it.each([
    [['true'], 0],
    [['sh', '-c', 'exit 7'], 7],
    [['sh', '-c', 'kill -TERM $$'], 143],
    [['./no-such-program'], 127],
  ])('%j ends with the exit code %i, which the file records', async (command, exitCode) => {
    expect(await run('--', ...command)).toBe(exitCode);
    expect(state()).toMatchObject({ exitCode, due: undefined, runs: [] });
    expect(fs.readdirSync(folder).map((name) => fs.statSync(join(folder, name)).mode & 0o777)).toEqual([0o644]);
  });

  it('gets the words after the dashes unchanged, even if they look like flags', async () => {
    const words = ['--retire', '--', '--help', '“quoted”', '', '$HOME'];
    await run('--', 'sh', '-c', `printf '%s|' "$@" > ${folder}/words`, 'sh', ...words);
    expect(fs.readFileSync(join(folder, 'words'), 'utf8')).toBe(`${words.join('|')}|`);
  });

  it.each([
    ['--every daily', 'is not a duration'],
    ['--evry 24h', 'did you mean every?'],
    ['--every', '--every needs a value'],
    ['--grace 1h', '--grace needs --every'],
    ['--cron 0 3 * * *', 'five fields in quotes'],
    ['--cron @reboot', 'five fields in quotes'],
    ['--success 1,many', '"many" is not a number from 0 to 255'],
    ['--retire', '--retire is no option of a run'],
  ])('runs and is recorded despite %s', async (options, warning) => {
    expect(await run(...options.split(' '), '--', 'sh', '-c', 'exit 3')).toBe(3);
    expect(errors).toContain(warning);
    expect(state().exitCode).toBe(3);
  });

  it.each([
    [['my backup'], 'cannot be a name'],
    [[], 'cannot be a name'],
    [['backup', '--textfiles', '/nonexistent'], 'ENOENT'],
  ])('runs although %j cannot be recorded, with one warning', async (words, reason) => {
    expect(await main(['job', '--textfiles', folder, ...words, '--', 'sh', '-c', 'exit 3'])).toBe(3);
    expect(errors).toMatch(new RegExp(`^Starling cannot watch the job .*${reason}.*\\n$`));
  });

  it.each([
    [['true'], 2, 'needs -- before'],
    [[], 2, 'needs a command'],
    [['--retire', '--every', '1h'], 2, 'takes only the name'],
    [['--retire'], 1, 'has no job backup'],
  ])('line %j is rejected', async (args, exitCode, message) => {
    expect(await run(...args)).toBe(exitCode);
    expect(errors).toContain(message);
  });

  it('an ignored option stands in the file until a run without the mistake', async () => {
    await run('--cron', 'at night', '--', 'true');
    expect(fs.readFileSync(path(), 'utf8')).toContain(
      'starling_job_ignored_option{job_name="backup",option="--cron"} 1',
    );
    await run('--cron', '12:00', '--cron', '30 17 * * *', '--', 'true');
    expect(fs.readFileSync(path(), 'utf8')).not.toContain('ignored');
  });

  it('--retire removes the file', async () => {
    await run('--', 'true');
    expect(await run('--retire')).toBe(0);
    expect(fs.readdirSync(folder)).toEqual([]);
  });

  it('neither reads nor changes a file to which a link in the folder points', async () => {
    const secret = join(folder, 'secret');
    const text = 'starling_job_last_success_timestamp_seconds{} 1234\n';
    fs.writeFileSync(secret, text, { mode: 0o600 });
    for (const link of [path(), `${path()}.new`]) fs.symlinkSync(secret, link);
    await run('--', 'false');
    expect([fs.readFileSync(secret, 'utf8'), fs.statSync(secret).mode & 0o777]).toEqual([text, 0o600]);
    expect(state()).toMatchObject({ exitCode: 1, lastSuccess: undefined });
  });

  it('waits for the update of another run, so that no update is lost', async () => {
    fs.writeFileSync(`${path()}.new`, formatJobState('backup', { failedRuns: 1, runs: [] }));
    const updating = new JobFile(folder, 'backup').update((known) => ({ ...known, exitCode: 2 }));
    fs.renameSync(`${path()}.new`, path());
    await updating;
    expect(state()).toMatchObject({ failedRuns: 1, exitCode: 2 });
  });
});

describe('the state of a job', () => {
  const hourMs = 3_600_000;
  const jobWith = (...words: string[]) => {
    const options = readJobCall(['backup', ...words], [timeZoneOf('Europe/Berlin')]);
    expect(options.warnings).toEqual([]);
    let text = '';
    const update = (state: JobState) => parseJobState((text = formatJobState('backup', state)));
    return {
      start: (process: string, nowMs: number) => update(withStart(parseJobState(text), options, process, nowMs)),
      end: (process: string, nowMs: number, exitCode = 0) =>
        update(withEnd(parseJobState(text), options, { process, exitCode, nowMs }, (other) => other as Liveness)),
    };
  };

  it('a first run that hangs has a deadline, and further starts do not move the deadline', () => {
    const job = jobWith('--every', '10h');
    job.start('a', 0);
    expect(job.start('b', 10 * hourMs)).toMatchObject({ due: 11 * 3_600, exitCode: undefined });
    expect(job.end('b', 12 * hourMs).due).toBe((12 + 10 + 1 + 2) * 3_600);
    job.end('c', 20 * hourMs, 1);
    expect(job.start('d', 30 * hourMs)).toMatchObject({ lastSuccess: 12 * 3_600, exitCode: 1 });
  });

  it.each([
    ['*/5 7-22 * * *', '2027-01-11T12:00:10+01:00', '2027-01-11T12:06:00+01:00'],
    ['*/5 7-22 * * *', '2027-01-11T22:55:10+01:00', '2027-01-12T07:01:00+01:00'],
    ['0 3 * * mon-fri', '2027-01-08T03:10:00+01:00', '2027-01-11T05:24:00+01:00'],
    ['@daily', '2027-03-28T00:10:00+01:00', '2027-03-29T02:24:00+02:00'],
    ['0 0 13 * 5', '2027-01-08T01:00:00+01:00', '2027-01-13T04:48:00+01:00'],
    ['0 0 */2 * 5', '2027-01-01T01:00:00+01:00', '2027-01-16T09:36:00+01:00'],
  ])('with the schedule %s, a run that ends at %s makes the next run due at %s', (cron, end, due) => {
    expect(jobWith('--cron', cron).end('a', Date.parse(end)).due).toBe(Date.parse(due) / 1_000);
  });

  it.each(['0 0 31 2 *', '61 * * * *', '0 0 3 * * *'])('the schedule %s causes a warning', (cron) => {
    expect(readJobCall(['backup', '--cron', cron], [])).toMatchObject({
      schedule: undefined,
      warnings: [expect.stringMatching(/^--cron is ignored: \w/)],
    });
  });

  it('the listed exit codes count as success', () => {
    const job = jobWith('--success', '1', '--success', '23, 24');
    expect([1, 24, 2].map((code) => job.end('a', 5_000, code).exitCode)).toEqual([0, 0, 2]);
  });

  it('only the given number of failures in a row is reported', () => {
    const job = jobWith('--failures', '2');
    expect([7, 0, 7, 7, 7, 0].map((code) => job.end('a', 0, code).exitCode)).toEqual([0, 0, 0, 7, 7, 0]);
  });

  it('a run that hangs stays listed with its limit while later runs succeed, and a killed run does not', () => {
    const job = jobWith('--max-duration', '1h');
    for (const process of ['alive', 'dead', 'unknown', 'later']) job.start(process, 1_000);
    expect(job.end('later', 2_000).runs).toEqual([{ process: 'alive', startSeconds: 1, limit: '3600' }]);
  });
});
