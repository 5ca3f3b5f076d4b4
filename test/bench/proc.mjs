/** Reads what /proc tells about a process. */
import { readdirSync, readFileSync } from 'node:fs';

export function readProc(pid, file) {
  return readFileSync(`/proc/${pid}/${file}`, 'utf8');
}

/** Returns the CPU time of all threads, and of the programs that the process has run. */
export function cpuMsOf(pid) {
  const threadMs = (thread) => unlessEnded(() => readProc(pid, `task/${thread}/schedstat`).split(' ')[0] / 1e6) ?? 0;
  const [userTicks, systemTicks] = readProc(pid, 'stat').split(') ').at(-1).split(' ').slice(13, 15).map(Number);
  const programsMs = 10 * (userTicks + systemTicks);
  return readdirSync(`/proc/${pid}/task`).reduce((sum, thread) => sum + threadMs(thread), programsMs);
}

/**
 * Returns the process and all its descendants.
 * @param {number} root
 * @returns {number[]}
 */
export function processTreeOf(root) {
  const pids = readdirSync('/proc').map(Number).filter(Number.isInteger);
  const parentOf = (pid) => unlessEnded(() => Number(readProc(pid, 'stat').split(') ').at(-1).split(' ')[1]));
  const children = Map.groupBy(pids, parentOf);
  const treeOf = (pid) => [pid, ...(children.get(pid) ?? []).flatMap(treeOf)];
  return treeOf(root);
}

/**
 * Returns the CPU time of the process and all its descendants.
 * @param {number} root
 * @returns {number}
 */
export function cpuMsOfTree(root) {
  return processTreeOf(root).reduce((sum, pid) => sum + (unlessEnded(() => cpuMsOf(pid)) ?? 0), 0);
}

/** Returns the bytes of all packets, with their IP headers, on the loopback interface of the process's network namespace. */
export function loopbackBytesOf(pid) {
  return Number(/lo:\s*(\d+)/.exec(readProc(pid, 'net/dev'))[1]);
}

function unlessEnded(read) {
  try {
    return read();
  } catch (error) {
    if (error.code === 'ENOENT' || error.code === 'ESRCH') return undefined;
    throw error;
  }
}
