/** `starling job`: runs a command, and lets the node of this host report when the command fails or no longer runs. */
import { existsSync, rmSync } from 'node:fs';
import { readDuration } from '@starling/runtime';
import { defineCommand } from '../command.js';
import { isFileError } from '../files.js';
import { HostFolder, systemMetricsFolder } from '../hosts/host-folder.js';
import { isJobName, JobFile } from '../jobs/job-file.js';
import { runCommand } from '../jobs/run-command.js';
import { CommandError, commandExitCodes, UsageError } from '../usage.js';

const maxPeriodMs = 400 * 86_400_000;

export const job = defineCommand({
  name: 'job',
  group: 'Configuration',
  summary: 'run a command, and report when it fails or is overdue',
  details:
    'The output and the exit code are those of the command. The command runs even if its result cannot be recorded.',
  examples: ['job backup --every 24h -- /usr/local/bin/backup', 'job backup --retire'],
  arguments: { name: { help: 'the name of the job, such as backup', required: true } },
  rest: 'the command and its arguments',
  flags: {
    every: { value: 'duration', help: 'the longest time between two runs; without it, only failures are reported' },
    grace: {
      value: 'duration',
      help: 'how late a run may finish; by default a tenth of --every (at least 1m) plus the duration of the last run',
    },
    retire: { help: 'forget the job, and resolve its findings' },
    textfiles: { value: 'folder', help: 'STARLING_TEXTFILES of the node; by default that of the node of this host' },
    dir: { value: 'folder', help: 'the folder of "join --dir", if the node of this host runs with one' },
  },
  async run({ name, every, grace, retire, textfiles, dir }, [program, ...args]): Promise<number> {
    if (!isJobName(name))
      throw new UsageError(`"${name}" cannot be a name: use 1 to 63 letters, digits, dots, hyphens and underscores.`);
    const openFile = (): JobFile => new JobFile(textfiles ?? textFileFolderOf(dir), name);
    if (retire) {
      if ((program ?? every ?? grace) !== undefined) throw new UsageError('--retire takes only the name of the job.');
      return retireJob(openFile(), name);
    }
    if (!program) throw new UsageError('job needs a command after --, or --retire.');
    if (grace !== undefined && every === undefined) throw new UsageError('--grace needs --every.');
    const schedule = { everyMs: readPeriod('every', every, 1_000), graceMs: readPeriod('grace', grace, 0) };
    const hasRecordedStart = record(name, () => openFile().recordStart(schedule, Date.now()), true);
    const startedAtMs = performance.now();
    const exitCode = await runCommand(program, args);
    const run = { exitCode, durationMs: performance.now() - startedAtMs };
    record(name, () => openFile().recordEnd(schedule, run, Date.now()), hasRecordedStart);
    return exitCode;
  },
});

function readPeriod(flag: string, text: string | undefined, minMs: number): number | null {
  if (text === undefined) return null;
  const duration = readDuration(minMs, maxPeriodMs)(text);
  if (!duration.ok) throw new UsageError(`--${flag}: ${duration.reason}.`);
  return duration.value;
}

/** @throws CommandError */
function textFileFolderOf(dir: string | undefined): string {
  const fromEnvironment = process.env['STARLING_TEXTFILES'];
  if (dir === undefined && fromEnvironment) return fromEnvironment;
  const host = new HostFolder(dir);
  let folder: string | undefined;
  try {
    folder = host.variables('node')['STARLING_TEXTFILES'];
  } catch (error) {
    // Only root and the node can read the settings of a system host, but any member of starling-metrics can run a job.
    if (!isFileError(error) || dir !== undefined) throw error;
  }
  if (folder) return folder;
  if (dir === undefined && existsSync(systemMetricsFolder)) return systemMetricsFolder;
  throw new CommandError(`${host.settingsFile('node')} does not set STARLING_TEXTFILES. Set it, or use --textfiles`);
}

/** A backup matters more than its monitoring, so an error here is only a warning. Returns true if `write` succeeded. */
function record(name: string, write: () => void, showsError: boolean): boolean {
  try {
    write();
    return true;
  } catch (error) {
    const isDenied = isFileError(error) && error.code === 'EACCES';
    const advice = isDenied ? '. Add this user to the group starling-metrics' : '';
    if (showsError)
      process.stderr.write(`Starling cannot watch the job ${name}: ${(error as Error).message}${advice}.\n`);
    return false;
  }
}

function retireJob({ path }: JobFile, name: string): number {
  if (!existsSync(path)) throw new CommandError(`This host has no job ${name}: ${path} does not exist.`);
  rmSync(path);
  process.stdout.write(
    `Retired the job ${name}. Remove its cron entry or timer too, since the next run brings it back.\n`,
  );
  return commandExitCodes.done;
}
