/** Reads what /proc tells about a process. */
import { readdirSync, readFileSync } from 'node:fs';

export function readProc(pid, file) {
  return readFileSync(`/proc/${pid}/${file}`, 'utf8');
}

/** Returns the CPU time of all threads, and of the programs that the process has run. */
export function cpuMsOf(pid) {
  const threadMs = (thread) => readProc(pid, `task/${thread}/schedstat`).split(' ')[0] / 1e6;
  const [userTicks, systemTicks] = readProc(pid, 'stat').split(') ').at(-1).split(' ').slice(13, 15).map(Number);
  const programsMs = 10 * (userTicks + systemTicks);
  return readdirSync(`/proc/${pid}/task`).reduce((sum, thread) => sum + threadMs(thread), programsMs);
}
