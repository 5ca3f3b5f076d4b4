/** Observes the mounts that hold data, and whether their file systems still answer. */
import { truncateText } from '@starling/gossip/format';
import { withDeadline } from '@starling/runtime';
import { type DataMounts, diskType, isAutomount, isOnDemand } from '../../machine/data-mounts.ts';
import type { Inventory, Machine } from '../../machine/machine.ts';
import { earnMs, type Entry, type Sighting, type AbsenceVerdict } from './ledger.ts';
import type { Observer } from './observer.ts';
import { maxNameBytes } from './record.ts';

const statDeadlineMs = 5_000;

export class MountObserver implements Observer {
  readonly kind = 'mount';
  readonly #machine: Machine;
  /** The mount points that have been seen as ZFS datasets since this process started. */
  #datasets: ReadonlySet<string> = new Set();
  #latest: DataMounts = { mounts: [], fstab: null, automounts: [] };
  #isStatPending = false;

  constructor(machine: Machine) {
    this.#machine = machine;
  }

  async observe(known: readonly Readonly<Entry>[], _nowMs: number, inventory: Inventory): Promise<Sighting[] | null> {
    const latest = inventory.mounts();
    if (latest === null) return null;
    this.#latest = latest;
    this.#datasets = new Set([
      ...known.map(({ name }) => name).filter((name) => this.#datasets.has(name)),
      ...latest.mounts.filter(({ type }) => type === 'zfs').map(({ mountpoint }) => nameOf(mountpoint)),
    ]);
    const sightings: Sighting[] = [];
    for (const { mountpoint, type, lifetime } of latest.mounts) {
      const fault = lifetime !== 'never' && diskType.test(type) ? await this.#faultOf(mountpoint) : null;
      const traits = { isConfigured: latest.fstab?.has(mountpoint) === true };
      sightings.push({ name: nameOf(mountpoint), earnMs: earnMs[lifetime], traits, fault });
    }
    return sightings;
  }

  async explain(absent: readonly Readonly<Entry>[]): Promise<Map<string, AbsenceVerdict>> {
    const { fstab, automounts } = this.#latest;
    const configured = [...(fstab ?? [])].flatMap(([path, options]) => (isOnDemand(options) ? [] : nameOf(path)));
    const isRemoved = ({ name, traits }: Entry): boolean =>
      isAutomount(name, automounts) || (traits.isConfigured === true && fstab !== null && !configured.includes(name));
    const isInTransition = await this.#machine.systemd.mayBeInTransition();
    const verdictOf = (entry: Entry): AbsenceVerdict => {
      if (isRemoved(entry)) return 'removed';
      // An unmounted ZFS dataset may have been destroyed on purpose. ZFS does not use /etc/fstab, so the node cannot
      // tell.
      const isUnmountedDataset = entry.state === 'stopped' || (!isInTransition && this.#datasets.has(entry.name));
      if (isUnmountedDataset && entry.traits.isConfigured !== true) return 'ambiguous';
      // During a boot, treat a missing mount as still starting: a file system check or a file server can take minutes.
      return isInTransition ? 'starting' : 'unexplained';
    };
    return new Map(absent.map((entry) => [entry.name, verdictOf(entry)]));
  }

  /**
   * Checks a mount with `stat`. Unlike reading the free space, `stat` fails on an XFS that has shut down after errors.
   * Only one call is pending at a time.
   */
  async #faultOf(path: string): Promise<Sighting['fault']> {
    if (this.#isStatPending) return undefined;
    this.#isStatPending = true;
    const { host, root, scheduler } = this.#machine;
    const fault = host.statAsync(root + path).then(
      () => null,
      (error: unknown) => ((error as NodeJS.ErrnoException).code === 'EIO' ? 'answers with I/O errors' : null),
    );
    return withDeadline(
      scheduler,
      statDeadlineMs,
      fault.finally(() => (this.#isStatPending = false)),
    );
  }
}

function nameOf(path: string): string {
  return truncateText(path, maxNameBytes);
}
