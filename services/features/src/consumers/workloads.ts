/** Finds the control groups that stand for a pod, a container or a systemd service, and names them. */
import type { SystemFiles } from './system-files.js';

export interface Workload {
  /** The cgroup's path, relative to the root of the cgroup hierarchy. */
  readonly path: string;
  readonly name: string;
  readonly podUid?: string;
}

const maxDepth = 8;
const maxDirectories = 4_096;
const shortIdDigits = 12;
/**
 * Matches a pod's group under the cgroup drivers `cgroupfs` and `systemd`. A static pod's uid is a hash without
 * hyphens.
 */
const podPattern = /(?:^|-)pod([0-9a-f]{8}(?:[-_]?[0-9a-f]{4}){3}[-_]?[0-9a-f]{12})(?:\.slice)?$/;
const containerPattern = /^(?:(?:docker|libpod|crio|cri-containerd|nerdctl)-)?([0-9a-f]{64})(?:\.scope)?$/;
const guestPattern = /^lxc\.payload\.(.+)$|^machine-(.+)\.scope$/;
/**
 * Matches the cgroup of a Proxmox container or virtual machine. The path contains the guest's number but not its name.
 */
const proxmoxPattern = /(?:^|\/)(?:lxc\/(\d+)|qemu\.slice\/(\d+)\.scope)$/;
/** Matches systemd services, except `user@.service`, which only contains the units of one user. */
const servicePattern = /^(?!user@).+\.service$/;

/**
 * Identifies the pod, container, guest or service of a cgroup. Returns null for a slice, a login session and the like.
 */
export function workloadOf(directory: string, parent = ''): Omit<Workload, 'path'> | null {
  const proxmoxGuest = proxmoxPattern.exec(`${parent}/${directory}`);
  if (proxmoxGuest !== null) return { name: `guest ${proxmoxGuest[1] ?? proxmoxGuest[2] ?? ''}` };
  const podUid = podPattern.exec(directory)?.[1]?.replaceAll('_', '-');
  if (podUid !== undefined) return { name: `pod ${podUid}`, podUid };
  const container = containerPattern.exec(directory)?.[1];
  if (container !== undefined) return { name: `container ${container.slice(0, shortIdDigits)}` };
  const guest = guestPattern.exec(directory);
  if (guest !== null) return { name: `guest ${(guest[1] ?? guest[2] ?? '').replaceAll('\\x2d', '-')}` };
  return servicePattern.test(directory) ? { name: directory } : null;
}

/**
 * Returns the pod, container or service that a cgroup path belongs to, or null. If they are nested, the outermost wins.
 */
export function workloadInPath(path: string): Omit<Workload, 'path'> | null {
  const directories = path.split('/');
  for (const [index, directory] of directories.entries()) {
    const workload = workloadOf(directory, directories[index - 1]);
    if (workload !== null) return workload;
  }
  return null;
}

export function findWorkloads(files: SystemFiles, hierarchy: string): Workload[] {
  const workloads: Workload[] = [];
  let budget = maxDirectories;
  const visit = (parent: string, depth: number): void => {
    for (const directory of files.listDirectories(hierarchy + parent)) {
      if (--budget < 0) return;
      const path = `${parent}/${directory}`;
      const workload = workloadOf(directory, parent);
      if (workload !== null) workloads.push({ ...workload, path });
      else if (depth < maxDepth && !/\.(?:mount|socket|swap)$/.test(directory)) visit(path, depth + 1);
    }
  };
  visit('', 1);
  return workloads;
}

const containerLogs = '/var/log/containers';

/**
 * Maps pod uids to pod names, by reading the kubelet's symlinks in /var/log/containers. The logs themselves are not
 * read.
 */
export class PodNames {
  readonly #files: SystemFiles;
  /** Caches which pod each symlink in /var/log/containers belongs to. */
  #pods = new Map<string, readonly [uid: string, name: string] | null>();

  constructor(files: SystemFiles) {
    this.#files = files;
  }

  read(): ReadonlyMap<string, string> {
    const known = this.#pods;
    this.#pods = new Map(this.#files.list(containerLogs).map((link) => [link, known.get(link) ?? this.#podOf(link)]));
    return new Map([...this.#pods.values()].filter((pod) => pod !== null));
  }

  /**
   * Extracts a pod's uid and name from a log symlink, which points to
   * `/var/log/pods/<namespace>_<pod>_<uid>/<container>/0.log`.
   */
  #podOf(link: string): readonly [uid: string, name: string] | null {
    const target = this.#files.readLink(`${containerLogs}/${link}`);
    const [, namespace, pod, uid] = /\/([^/_]+)_([^/_]+)_([0-9a-f-]+)\/[^/]+\/[^/]+$/.exec(target) ?? [];
    return uid === undefined ? null : [uid, `${namespace}/${pod}`];
  }
}
