/** Finds the control groups that stand for a pod, a container or a systemd service, and names them. */
import { decodeContainer } from '@starling/monitor/api';
import type { ContainerEngine } from './container-engine.ts';
import { nameContainer } from './container-names.ts';
import { type Files, orUnknown } from '@starling/telemetry/machine';
import { publicUnitName } from './unit-names.ts';

interface Identity {
  readonly name: string;
  readonly podUid?: string;
}

export interface Workload extends Identity {
  /** The cgroup's path, relative to the root of the cgroup hierarchy. */
  readonly path: string;
  readonly directory: string;
  /** The name that the path alone gives, such as `pod <uid>`. Publish only `name`, which has no address. */
  readonly pathName: string;
  /** A cgroup that is created again under its old path, as at the restart of a service, gets a new inode number. */
  readonly inode: number;
  readonly createdMs: number;
  /**
   * True for a pod that belongs to another Kubernetes node. Such pods are visible when several Kubernetes nodes run on
   * one kernel, as in a kind cluster.
   */
  readonly isForeign: boolean;
}

const mountpoint = '/sys/fs/cgroup';
const maxDepth = 8;
const maxDirectories = 4_096;
/** Above this number of workloads, scans leave out what cannot have changed, and become rarer. */
export const manyWorkloads = 1_000;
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
function workloadOf(directory: string, parent = ''): Identity | null {
  // Services come first, because a large machine has thousands of them.
  if (servicePattern.test(directory) && !directory.startsWith('lxc.payload.')) return { name: directory };
  const proxmoxGuest = proxmoxPattern.exec(`${parent}/${directory}`);
  if (proxmoxGuest !== null) return { name: `guest ${proxmoxGuest[1] ?? proxmoxGuest[2] ?? ''}` };
  const podUid = podPattern.exec(directory)?.[1]?.replaceAll('_', '-');
  if (podUid !== undefined) return { name: `pod ${podUid}`, podUid };
  const container = containerPattern.exec(directory)?.[1];
  if (container !== undefined) return { name: `container ${container.slice(0, shortIdDigits)}` };
  const guest = guestPattern.exec(directory);
  return guest === null ? null : { name: `guest ${(guest[1] ?? guest[2] ?? '').replaceAll('\\x2d', '-')}` };
}

/**
 * Returns the pod, container or service that a cgroup path belongs to, or null. If they are nested, the outermost wins.
 */
export function workloadInPath(path: string): Identity | null {
  const directories = path.split('/');
  for (const [index, directory] of directories.entries()) {
    const workload = workloadOf(directory, directories[index - 1]);
    if (workload !== null) return workload;
  }
  return null;
}

/** Returns the directory below which the cgroups have the files of a controller, such as `cpu`. */
export function hierarchyOf(files: Files, controller: string): string {
  return files.stat(`${mountpoint}/cgroup.controllers`) === null ? `${mountpoint}/${controller}` : mountpoint;
}

export class WorkloadScanner {
  readonly #files: Files;
  readonly #engine: ContainerEngine;
  readonly #podNames: PodNames;
  #previous: ReadonlyMap<string, Workload> = new Map();
  readonly #unitsChangedAtMs: () => number | null;
  #scannedUnitsAtMs: number | null = null;
  #isCut = false;

  /** @param unitsChangedAtMs returns when a systemd unit last started or stopped */
  constructor(files: Files, engine: ContainerEngine, unitsChangedAtMs: () => number | null) {
    this.#unitsChangedAtMs = unitsChangedAtMs;
    this.#files = files;
    this.#engine = engine;
    this.#podNames = new PodNames(files);
  }

  /** Why the latest scan has left out some workloads, or null. */
  get overflow(): string | null {
    return this.#isCut ? `the limit is ${maxDirectories} control groups` : null;
  }

  /** The number of workloads at the latest scan. */
  get count(): number {
    return this.#previous.size;
  }

  scan(): Workload[] | null {
    const files = this.#files;
    // In cgroup v1, a workload has the same path below each controller.
    const hierarchy =
      ['memory', 'cpu', 'pids'].map((name) => hierarchyOf(files, name)).find((folder) => files.stat(folder) !== null) ??
      mountpoint;
    const { groups, isCut } = findGroups(files, hierarchy);
    this.#isCut = isCut;
    // The cgroup root always has files. So an empty listing is a failed read, and does not mean that all units stopped.
    if (groups.length === 0 && this.#previous.size > 0 && files.list(hierarchy).length === 0) return null;
    const podNames = groups.some(({ podUid }) => podUid) ? this.#podNames.read() : new Map<string, string>();
    // A service gets a new control group only when it starts.
    const changedAtMs = groups.length > manyWorkloads ? this.#unitsChangedAtMs() : Number.NaN;
    const areServicesKnown = changedAtMs === this.#scannedUnitsAtMs;
    this.#scannedUnitsAtMs = changedAtMs;
    const workloads = groups.flatMap((group): Workload[] => {
      const known = areServicesKnown && group.name.endsWith('.service') ? this.#previous.get(group.path) : undefined;
      if (known !== undefined) return [known];
      const directory = hierarchy + group.path;
      const status = files.stat(directory);
      if (status === null) return [];
      const podName = podNames.get(group.podUid ?? '');
      const name = podName ?? this.#nameOf(group, directory);
      const isForeign = group.podUid !== undefined && podNames.size > 0 && podName === undefined;
      return [
        { ...group, directory, name, pathName: group.name, inode: status.ino, createdMs: status.mtimeMs, isForeign },
      ];
    });
    this.#previous = new Map(workloads.map((workload) => [workload.path, workload]));
    return workloads;
  }

  #nameOf({ path, name }: Group, directory: string): string {
    const id = decodeContainer(name)?.id;
    if (id === undefined) return publicUnitName(name);
    const unit = this.#engine.unitOf(id);
    if (unit !== undefined) return unit;
    const knownName = this.#previous.get(path)?.name ?? name;
    return knownName === name ? (nameContainer(this.#files, directory, name) ?? name) : knownName;
  }
}

type Group = Identity & Pick<Workload, 'path'>;

function findGroups(files: Files, hierarchy: string): { groups: Group[]; isCut: boolean } {
  const workloads: Group[] = [];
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
  return { groups: workloads, isCut: budget < 0 };
}

const containerLogs = '/var/log/containers';

/** Returns true if `namespace/name` was a pod of this machine. The links to a pod's logs stay until the pod is deleted. */
export function isDeletedPod(files: Files, name: string): boolean {
  const [namespace, pod] = name.split('/');
  const links = pod === undefined ? [] : (orUnknown(() => files.list(containerLogs)) ?? []);
  return links.length > 0 && !links.some((link) => link.startsWith(`${pod}_${namespace}_`));
}

/**
 * Maps pod uids to pod names, by reading the kubelet's symlinks in /var/log/containers. The logs themselves are not
 * read.
 */
class PodNames {
  readonly #files: Files;
  /** Caches which pod each symlink in /var/log/containers belongs to. */
  #pods = new Map<string, readonly [uid: string, name: string] | null>();

  constructor(files: Files) {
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
