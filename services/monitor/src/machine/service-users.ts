/**
 * Attributes sockets to services on a host without `ss`. /proc/net shows only the user of a socket, but most packages give
 * their service a user of its own: a socket of the user `redis` belongs to the only service that runs as `redis`.
 */
import type { Files } from '@starling/telemetry/machine';
import { processesIn } from './processes.ts';
import type { Workload } from './workloads.ts';

/** The default range of user ids for login accounts, from login.defs(5). */
export const loginUids = { first: 1_000, last: 60_000 } as const;
/** Each workload costs a read for each of its processes, so the sockets of a larger machine stay without a name. */
const maxWorkloads = 256;

/**
 * Returns the control group of each user that exactly one workload uses, if that workload is a service. Root and login
 * accounts are left out, because they also run programs outside of any service.
 */
export function serviceGroupsByUser(machine: Files, workloads: readonly Workload[] | null): Map<number, string> {
  if (machine.root !== '' || workloads === null || workloads.length > maxWorkloads) return new Map();
  const groups = new Map<number, string>();
  const sharedUsers = new Set<number>();
  for (const { path, directory } of workloads)
    for (const pid of processesIn(machine, directory)) {
      const uid = Number(/^Uid:\s+(\d+)/m.exec(machine.read(`/proc/${pid}/status`))?.[1] ?? 0);
      if ((groups.get(uid) ?? path) !== path) sharedUsers.add(uid);
      groups.set(uid, path);
    }
  const isSystemUser = (uid: number): boolean => uid > 0 && (uid < loginUids.first || uid > loginUids.last);
  return new Map(
    [...groups].filter(([uid, path]) => isSystemUser(uid) && !sharedUsers.has(uid) && path.endsWith('.service')),
  );
}
