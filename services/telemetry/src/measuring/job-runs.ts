/** The series through which `starling job` tells the node about its runs, and the test whether a run is still alive. */

/** The series of a job's text file. All have the label `job_name`, since Prometheus reserves the label `job`. */
export const jobMetrics = {
  exitCode: 'starling_job_exit_code',
  duration: 'starling_job_duration_seconds',
  lastSuccess: 'starling_job_last_success_timestamp_seconds',
  due: 'starling_job_due_timestamp_seconds',
  failedRuns: 'starling_job_failed_runs',
} as const;

/**
 * The start of each run whose end is not recorded. The label `process` has the result of `identifyProcess`, and the label
 * `limit` has the longest duration in seconds, or is empty. The node does not publish these series.
 */
export const openRunMetric = 'starling_job_run_start_timestamp_seconds';

/** Present while the job's command line has a mistake. Crontabs discard the warning on standard error. */
export const ignoredOptionMetric = 'starling_job_ignored_option';

/** Reads files of /proc. Both functions return an empty text for a file that is absent or closed. */
export interface ProcFiles {
  readonly read: (path: string) => string;
  readonly readLink: (path: string) => string;
}

export type Liveness = 'alive' | 'dead' | 'unknown';

/** Returns `PID/START/NAMESPACE/BOOT`, which stays unique when the kernel reuses the process id. Without /proc, only PID is set. */
export function identifyProcess(pid: number, proc: ProcFiles): string {
  return [pid, startTicksOf(String(pid), proc), ownNamespaceOf(proc), bootIdOf(proc)].join('/');
}

/** The result is unknown for a process in another container, and on a machine that hides the processes of other users. */
export function livenessOf(identity: string, proc: ProcFiles): Liveness {
  const [, pid = '', startTicks, namespace, bootId] = /^(\d+)\/(\d*)\/(\d+)\/([\w-]+)$/.exec(identity) ?? [];
  const presentBootId = bootIdOf(proc);
  if (pid === '' || presentBootId === '') return 'unknown';
  if (bootId !== presentBootId) return 'dead';
  if (namespace !== ownNamespaceOf(proc)) return 'unknown';
  // The start is empty if the wrapper was killed while its run was being recorded.
  if (startTicks !== '' && startTicksOf(pid, proc) === startTicks) return 'alive';
  return startTicksOf('1', proc) === '' ? 'unknown' : 'dead';
}

/** Returns an empty text if the process does not exist, or is a zombie. */
function startTicksOf(pid: string, { read }: ProcFiles): string {
  const stat = read(`/proc/${pid}/stat`);
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  return fields[0] === 'Z' ? '' : (fields[19] ?? '');
}

function ownNamespaceOf({ readLink }: ProcFiles): string {
  return /\d+/.exec(readLink('/proc/self/ns/pid'))?.[0] ?? '';
}

function bootIdOf({ read }: ProcFiles): string {
  return read('/proc/sys/kernel/random/boot_id').trim();
}
