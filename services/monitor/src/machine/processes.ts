/** Reads from the control group of a unit whether its processes run. */
import type { Files } from '@starling/telemetry/machine';

const maxProcesses = 16;
const maxGroups = 8;

/** Returns the first processes of a control group and of its direct subgroups. */
export function processesIn(machine: Files, directory: string): string[] {
  const subgroups = machine.listDirectories(directory).slice(0, maxGroups);
  return [directory, ...subgroups.map((name) => `${directory}/${name}`)]
    .flatMap((group) => machine.read(`${group}/cgroup.procs`).match(/\d+/g) ?? [])
    .slice(0, maxProcesses);
}

/** Returns the processes that listen at an address, except for the process of this node. */
export async function processesAt(machine: Files, address: string): Promise<string[]> {
  const output = await machine.runProgram('ss', ['-ltnpH', 'src', address]);
  const ids = [...(output.ok ? output.value : '').matchAll(/\bpid=(\d+)/g)].map(([, id = '']) => id);
  return ids.filter((id) => id !== machine.readLink('/proc/self')).slice(0, maxProcesses);
}

/** A process that this user cannot see counts as running. */
export function stateOfGroup(machine: Files, directory: string): 'running' | 'frozen' | 'ended' {
  const events = machine.read(`${directory}/cgroup.events`);
  if (events.includes('frozen 1')) return 'frozen';
  if (events.includes('populated 0')) return 'ended';
  const processes = processesIn(machine, directory);
  const isStopped = (id: string): boolean => /\) [Tt] [^)]*$/.test(machine.read(`/proc/${id}/stat`));
  return processes.length > 0 && processes.every(isStopped) ? 'frozen' : 'running';
}

/** Returns the user of each process of a control group, as far as the process is visible. */
export function usersOf(files: Files, directory: string): number[] {
  const users = processesIn(files, directory).map(
    (pid) => /^Uid:\s+(\d+)/m.exec(files.read(`/proc/${pid}/status`))?.[1],
  );
  return users.flatMap((user) => (user === undefined ? [] : Number(user)));
}
