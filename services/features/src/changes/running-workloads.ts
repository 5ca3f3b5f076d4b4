/**
 * Lists the systemd units, containers and pods that run on a machine. Scheduled jobs are left
 * out.
 */
import type { Machine } from '../shared/machine/machine.js';
import { purposeOf } from '../shared/machine/unit-names.js';
import type { Workload } from '../shared/machine/workloads.js';
import type { PresentThing } from './presence.js';

const unitDirectories = [
  '/etc/systemd/system',
  '/run/systemd/transient',
  '/usr/lib/systemd/system',
  '/lib/systemd/system',
];
/** Matches short-lived systemd units, which serve one login, or start on demand and exit when idle. */
const passingUnitPattern =
  /^(?:user-runtime-dir@|(?:serial-|auto)?getty@|anacron\.|packagekit\.|fwupd\.|systemd-(?:hostnamed|timedated|localed)\.|starling-node\.)/;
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
  readonly #machine: Machine;
  /** Caches which workload each cgroup belongs to, so that a unit's files are looked up only once after each start. */
  #identities = new Map<string, Identity | null>();

  constructor(machine: Machine) {
    this.#machine = machine;
  }

  /** Lists the running workloads, with one entry for all pods of a Deployment or DaemonSet. */
  list(workloads: readonly Workload[]): PresentThing[] {
    const identities = new Map<string, Identity | null>();
    const things = new Map<string, PresentThing>();
    for (const { path, name, pathName, podUid, inode, createdMs } of workloads) {
      // A restarted workload gets a new cgroup with the same path and a new inode.
      const instance = `${path} ${inode}`;
      let identity = this.#identities.get(instance);
      if (identity === undefined)
        identity =
          podUid === undefined
            ? this.#identifyService(pathName, path)
            : identifyPod(name === pathName ? undefined : name);
      if (identity !== undefined) identities.set(instance, identity);
      if (identity === undefined || identity === null) continue;
      const sibling = things.get(identity.key);
      things.set(identity.key, {
        ...(sibling !== undefined && (sibling.createdMs ?? 0) > createdMs ? sibling : identity),
        subject: podUid === undefined ? name : identity.key,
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
    if (purposeOf(name) !== undefined || passingUnitPattern.test(name) || path.includes('/user@')) return null;
    const timers = [name.replace(/\.service$/, '.timer'), name.replace(/@.*/, '@.timer')];
    const exists = (file: string): boolean => this.#machine.readLink(file) !== '' || this.#machine.stat(file) !== null;
    if (unitDirectories.some((directory) => timers.some((timer) => timer !== name && exists(`${directory}/${timer}`))))
      return null;
    return { key: name, isPermanent: exists(`/etc/systemd/system/multi-user.target.wants/${name}`) };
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
