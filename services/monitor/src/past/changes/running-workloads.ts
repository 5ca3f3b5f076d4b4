/**
 * Lists the systemd units and containers that run on a machine. Scheduled jobs are left out, and so are pods, whose
 * changes the watchers of the cluster report (cluster-changes.ts).
 */
import type { Machine } from '../../machine/machine.ts';
import { purposeOf } from '../../machine/unit-names.ts';
import type { Workload } from '../../machine/workloads.ts';
import type { PresentThing } from './presence.ts';

const unitDirectories = [
  '/etc/systemd/system',
  '/run/systemd/transient',
  '/usr/lib/systemd/system',
  '/lib/systemd/system',
];
/** Matches short-lived systemd units, which serve one login, or start on demand and exit when idle. */
const passingUnitPattern =
  /^(?:user-runtime-dir@|(?:serial-|auto)?getty@|anacron\.|packagekit\.|fwupd\.|systemd-(?:hostnamed|timedated|localed)\.|starling-node\.)/;

type Identity = Pick<PresentThing, 'key' | 'isPermanent'>;

export class RunningWorkloads {
  readonly #machine: Machine;
  /** Caches which workload each cgroup belongs to, so that a unit's files are looked up only once after each start. */
  #identities = new Map<string, Identity | null>();
  #latest: { readonly workloads: readonly Workload[]; readonly things: PresentThing[] } = { workloads: [], things: [] };

  constructor(machine: Machine) {
    this.#machine = machine;
  }

  list(workloads: readonly Workload[]): PresentThing[] {
    // The scan of a large machine returns the same objects for its services until a unit starts or stops.
    const before = this.#latest.workloads;
    if (workloads.length === before.length && workloads.every((workload, i) => workload === before[i]))
      return this.#latest.things;
    const identities = new Map<string, Identity | null>();
    const things = new Map<string, PresentThing>();
    for (const { path, name, pathName, podUid, inode, createdMs } of workloads) {
      if (podUid !== undefined) continue;
      // A restarted workload gets a new cgroup with the same path and a new inode.
      const instance = `${path} ${inode}`;
      const known = this.#identities.get(instance);
      const own = known === undefined ? this.#identifyService(pathName, path) : known;
      identities.set(instance, own);
      const identity = this.#identifyContainer(name) ?? own;
      if (identity === null) continue;
      const sibling = things.get(identity.key);
      things.set(identity.key, {
        ...identity,
        subject: name,
        instances: [...(sibling?.instances ?? []), instance],
        createdMs: Math.max(sibling?.createdMs ?? 0, createdMs),
      });
    }
    this.#identities = identities;
    this.#latest = { workloads, things: [...things.values()] };
    return this.#latest.things;
  }

  /** Identifies a container by the name that its engine has told, so that its replacement counts as a restart. */
  #identifyContainer(name: string): Identity | undefined {
    const run = this.#machine.engine.runOf(name);
    return run && { key: name, isPermanent: run.isOfCompose };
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
