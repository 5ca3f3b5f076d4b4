/**
 * Finds the network namespaces of the machine's containers and pods. The sockets of each namespace are in `/proc/PID/net`
 * of any of its processes, which everybody can read. Only the name of the owner differs: a container or a workload.
 */
import { isCronJobPod, workloadOfPod } from '@starling/contract';
import { processesIn } from './container-names.ts';
import type { Files } from '@starling/telemetry/machine';
import { isContainerUnit } from './unit-names.ts';
import { type Workload, workloadInPath } from './workloads.ts';

export interface Namespace {
  /** The name that outlasts the namespace, such as a workload or a Compose service. */
  readonly owner: string;
  /** A process in the namespace, by its id in the machine's /proc. */
  readonly pid: string;
}

const maxProcesses = 65_536;

export class NetworkNamespaces {
  readonly #files: Files;
  readonly #workloads: () => readonly Workload[] | null;
  /** The first process of each pod, which holds the sandbox and outlasts the containers. Null if the pod has none. */
  #podPids = new Map<string, string | null>();

  constructor(files: Files, workloads: () => readonly Workload[] | null) {
    this.#files = files;
    this.#workloads = workloads;
  }

  /** Returns the running containers, the oldest first, or null if they are unknown. */
  ofContainers(): Namespace[] | null {
    const containers = this.#workloads()?.filter(({ pathName }) => isContainerUnit(pathName));
    if (containers === undefined) return null;
    return containers
      .sort((a, b) => a.createdMs - b.createdMs)
      .flatMap(({ name, directory }) =>
        processesIn(this.#files, directory)
          .slice(0, 1)
          .map((pid) => ({ owner: name, pid })),
      );
  }

  /** Returns the running pods under the names of their workloads, or null if they are unknown. */
  ofPods(): Namespace[] | null {
    const pods = this.#workloads()?.flatMap(({ name, podUid }) =>
      podUid !== undefined && name.includes('/') && !isCronJobPod(name) ? { name, podUid } : [],
    );
    if (pods === undefined) return null;
    const isKnown = (uid: string): boolean => {
      const pid = this.#podPids.get(uid);
      return pid === null || (pid !== undefined && this.#files.stat(`/proc/${pid}`) !== null);
    };
    if (!pods.every(({ podUid }) => isKnown(podUid))) this.#searchPods(pods.map(({ podUid }) => podUid));
    return pods.flatMap(({ name, podUid }) => {
      const pid = this.#podPids.get(podUid);
      return typeof pid === 'string' ? { owner: workloadOfPod(name), pid } : [];
    });
  }

  /** Inside a pod, `cgroup.procs` hides the other pods' processes, so /proc is searched. */
  #searchPods(uids: readonly string[]): void {
    const found = new Map<string | undefined, string>();
    const pids = this.#files.list('/proc').filter((name) => /^\d+$/.test(name));
    for (const pid of pids.slice(0, maxProcesses).sort((a, b) => Number(b) - Number(a))) {
      const path = /^.*pod[0-9a-f]{8}.*$/m.exec(this.#files.read(`/proc/${pid}/cgroup`))?.[0];
      if (path !== undefined) found.set(workloadInPath(path)?.podUid, pid);
    }
    this.#podPids = new Map(uids.map((uid) => [uid, found.get(uid) ?? null]));
  }
}

/**
 * Returns true if a process has a namespace that is neither the machine's nor this node's. The files of /proc/PID/net have
 * the same inode numbers for all processes of one namespace.
 */
export function hasSeparateNetwork(files: Files, pid: string): boolean {
  const inodeOf = (process: string): number | undefined => files.stat(`/proc/${process}/net/snmp`)?.ino;
  const inode = inodeOf(pid);
  // A hidden process counts as separate, so that its sockets are unknown instead of being looked for on the host.
  return inode === undefined || ![inodeOf('1'), inodeOf('self')].includes(inode);
}
