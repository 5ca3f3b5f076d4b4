/** Records the start and the end of a job's run. A backup matters more than its monitoring, so every error here is only a warning. */
import { readFileSync, readlinkSync } from 'node:fs';
import { printable } from '@starling/contract';
import { identifyProcess, livenessOf, type ProcFiles } from '@starling/monitor/jobs';
import { isFileError } from '../../files.ts';
import { looksLikeInvitation } from '../../hosts/invitation.ts';
import { JobFile } from './job-file.ts';
import { textFileFolderOf } from './job-folder.ts';
import { type JobCall, readJobCall } from './job-options.ts';
import { type JobState, withEnd, withStart } from './job-state.ts';
import { runCommand } from './run-command.ts';
import { candidateZones } from './time-zones.ts';

const proc: ProcFiles = {
  read: (path) => orEmpty(() => readFileSync(path, 'utf8')),
  readLink: (path) => orEmpty(() => readlinkSync(path)),
};

/**
 * Records the step that bin/job.sh names in the environment, or else runs the command after `--` between both steps.
 * @param args the words after `job`
 * @returns the exit code, or null if there is neither a step nor a command
 */
export async function watchJob(args: readonly string[], env: NodeJS.ProcessEnv): Promise<number | null> {
  const { STARLING_JOB_STEP: step, STARLING_JOB_PID: wrapperPid } = env;
  const wordCount = args.includes('--') ? args.indexOf('--') : args.length;
  const words = args.slice(0, wordCount).filter((word) => !looksLikeInvitation(word));
  const [program, ...programArgs] = args.slice(wordCount + 1);
  const call = readJobCall(words, candidateZones(env));
  if (program !== undefined) {
    await recordStart(call, process.pid);
    const exitCode = await runCommand(program, programArgs);
    await recordEnd(call, process.pid, exitCode);
    return exitCode;
  }
  if (step === undefined) return null;
  await (step === 'start' ? recordStart(call, Number(wrapperPid)) : recordEnd(call, Number(wrapperPid), Number(step)));
  return 0;
}

async function recordStart(call: JobCall, pid: number): Promise<void> {
  for (const warning of call.warnings) warn(`Warning about the job ${call.name}: ${warning}`);
  const error = await record(call, (state) => withStart(state, call, identifyProcess(pid, proc), Date.now()));
  if (error === null) return;
  const advice = isFileError(error) && error.code === 'EACCES' ? '. Add this user to the group starling-metrics' : '';
  warn(`Starling cannot watch the job ${call.name}: ${error.message}${advice}`);
}

async function recordEnd(call: JobCall, pid: number, exitCode: number): Promise<void> {
  const end = { process: identifyProcess(pid, proc), exitCode, nowMs: Date.now() };
  let hasRead = false;
  const error = await record(call, (state) => {
    hasRead = true;
    return withEnd(state, call, end, (identity) => livenessOf(identity, proc));
  });
  // An error that prevents even the read was already shown at the start.
  if (error !== null && hasRead) warn(`Starling cannot record the end of the job ${call.name}: ${error.message}`);
}

async function record({ name, textfiles, dir }: JobCall, change: (state: JobState) => JobState): Promise<Error | null> {
  try {
    await new JobFile(textfiles ?? textFileFolderOf(dir), name).update(change);
    return null;
  } catch (error) {
    return error as Error;
  }
}

function warn(text: string): void {
  process.stderr.write(`${printable(text).replace(/(?<![.?])$/, '.')}\n`);
}

function orEmpty(read: () => string): string {
  try {
    return read();
  } catch {
    return '';
  }
}
