/**
 * Lists the systemd units, containers and pods that run on a machine, by reading its cgroups. Scheduled jobs are left
 * out.
 */
import { lstatSync, type Stats } from 'node:fs';
import { openCgroups } from '../consumers/cgroups.js';
import { openSystemFiles, type SystemFiles } from '../consumers/system-files.js';
import { findWorkloads, PodNames } from '../consumers/workloads.js';
import type { PresentThing } from './presence.js';

const unitDirectories = [
  '/etc/systemd/system',
  '/run/systemd/transient',
  '/usr/lib/systemd/system',
  '/lib/systemd/system',
];
/**
 * Matches short-lived systemd units, which serve one command, connection or login, or start on demand and exit when
 * idle.
 */
const passingUnitPattern =
  /^(?:run-[a-z]?[0-9a-f]+[-.]|.*@\d+-\d|user-runtime-dir@|(?:serial-|auto)?getty@|anacron\.|packagekit\.|fwupd\.|systemd-(?:hostnamed|timedated|localed)\.|starling-node\.)/;
/** Matches one character of the random suffix in a pod's name. Kubernetes uses no vowels there. */
const suffix = '[bcdfghjklmnpqrstvwxz2456789]';
/**
 * Matches the name of a Kubernetes CronJob's pod. That name contains the scheduled time in minutes since 1970, a number
 * that begins with 2 or 3. The hash in the name of a Deployment's pod cannot match, because it never has the digits 0
 * to 3.
 */
const cronJobPod = new RegExp(`-[23]\\d{7}(?:-\\d+)?-${suffix}{5}$`);
const deploymentPod = new RegExp(`^(.+)-(${suffix}{6,10})-${suffix}{5}$`);
/**
 * Matches the name of a Deployment's pod after Kubernetes has shortened it to 63 characters. Such a name lacks the end
 * of the template hash and the hyphen before the random suffix.
 */
const longDeploymentPod = new RegExp(`^(?=[^/]+/.{63}$)(.+)-([4-9bcdf]{3,10})${suffix}{5}$`);
const generatedPod = new RegExp(`^(.+)-${suffix}{5}$`);
const statefulPod = /-\d{1,4}$/;

type Identity = Pick<PresentThing, 'key' | 'detail' | 'revisions' | 'isPermanent'>;

export class RunningWorkloads {
  readonly #root: string;
  readonly #files: SystemFiles;
  readonly #hierarchy: string;
  readonly #podNames: PodNames;
  /** Caches which workload each cgroup belongs to, so that a unit's files are looked up only once after each start. */
  #identities = new Map<string, Identity | null>();

  constructor(root: string) {
    this.#root = root;
    this.#files = openSystemFiles(root);
    this.#hierarchy = openCgroups(this.#files).hierarchy;
    this.#podNames = new PodNames(this.#files);
  }

  /**
   * Lists the running workloads, with one entry for all pods of a Deployment or DaemonSet. Returns null while the
   * cgroups are unreadable.
   */
  list(): PresentThing[] | null {
    const workloads = findWorkloads(this.#files, this.#hierarchy);
    // The cgroup root always has files. So an empty listing is a failed read, and does not mean that all units stopped.
    if (workloads.length === 0 && this.#files.list(this.#hierarchy).length === 0) return null;
    const podNames = workloads.some(({ podUid }) => podUid) ? this.#podNames.read() : new Map<string, string>();
    const identities = new Map<string, Identity | null>();
    const things = new Map<string, PresentThing>();
    for (const { path, name, podUid } of workloads) {
      const stats = this.#stat(this.#hierarchy + path);
      if (stats === undefined) continue;
      // A restarted workload gets a new cgroup with the same path. Add the inode and the creation time to tell the new
      // cgroup from the old cgroup.
      const instance = `${path} ${stats.ino} ${stats.birthtimeMs}`;
      let identity = this.#identities.get(instance);
      if (identity === undefined)
        identity = podUid === undefined ? this.#identifyService(name, path) : identifyPod(podNames.get(podUid));
      if (identity !== undefined) identities.set(instance, identity);
      if (identity === undefined || identity === null) continue;
      const sibling = things.get(identity.key);
      const createdMs = stats.mtimeMs;
      things.set(identity.key, {
        ...(sibling !== undefined && (sibling.createdMs ?? 0) > createdMs ? sibling : identity),
        subject: identity.key,
        instances: [...(sibling?.instances ?? []), instance],
        revisions: [...(sibling?.revisions ?? []), ...(identity.revisions ?? [])],
        createdMs: Math.max(sibling?.createdMs ?? 0, createdMs),
      });
    }
    this.#identities = identities;
    return [...things.values()];
  }

  /**
   * Identifies a running service. Returns null for a unit that a timer starts or that belongs to a login, which are not
   * tracked.
   */
  #identifyService(name: string, path: string): Identity | null {
    if (!name.endsWith('.service')) return { key: name };
    if (passingUnitPattern.test(name) || path.includes('/user@')) return null;
    const timers = [name.replace(/\.service$/, '.timer'), name.replace(/@.*/, '@.timer')];
    const exists = (file: string): boolean => this.#stat(file) !== undefined;
    if (unitDirectories.some((directory) => timers.some((timer) => timer !== name && exists(`${directory}/${timer}`))))
      return null;
    return { key: name, isPermanent: exists(`/etc/systemd/system/multi-user.target.wants/${name}`) };
  }

  #stat(path: string): Stats | undefined {
    try {
      return lstatSync(this.#root + path, { throwIfNoEntry: false });
    } catch {
      return undefined;
    }
  }
}

/**
 * Derives the workload, such as a Deployment, from a pod's name. Returns null for a CronJob's pod, which is not
 * tracked. Returns undefined if the pod's name is not known.
 */
function identifyPod(name: string | undefined): Identity | null | undefined {
  if (name === undefined) return undefined;
  if (cronJobPod.test(name)) return null;
  const [, deployment, revision = ''] = deploymentPod.exec(name) ?? longDeploymentPod.exec(name) ?? [];
  if (deployment !== undefined) return { key: deployment, detail: revision, revisions: [revision], isPermanent: true };
  // A pod name such as `web-x7k2p` may belong to a DaemonSet, but also to a short Job. So do not mark the workload as
  // permanent.
  const [, owner] = generatedPod.exec(name) ?? [];
  return owner === undefined ? { key: name, isPermanent: statefulPod.test(name) } : { key: owner };
}
