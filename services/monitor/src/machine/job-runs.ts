/** Tests whether a run of `starling job` is still alive. */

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
