/**
 * Finds stalled disks, and relates mount points to their devices through partitions, LVM, encryption and RAID.
 *
 * A device is stalled if it has completed no request between two readings although requests waited, or if it is a suspended
 * volume of the device mapper. Everything on top of a stalled disk stalls too, so only the lowest device is reported.
 */
import { type MetricDefinition, truncateText } from '@starling/gossip/format';
import type { Reading } from '@starling/telemetry/feature';
import {
  type DiskCounts,
  fieldOf,
  type Files,
  type Mount,
  orUnknown,
  parseDisks,
  parseMounts,
} from '@starling/telemetry/machine';

const stalledMetric = 'starling.disk.stalled';
const maxStalled = 8;
/** Maximum number of mount points or disks that one text names. */
const maxNamed = 3;
const maxTextBytes = 96;

export class Disks {
  readonly #files: Files;
  /** The devices at the last reading, by the kernel's name. */
  #devices: ReadonlyMap<string, DiskCounts> = new Map();
  #stalled: readonly string[] = [];
  /** The devices that were busy between the last two readings, the busiest first. */
  #busy: readonly string[] = [];
  /** The explanations since the last reading. A firing rule asks for its explanation with each sample. */
  readonly #explanations = new Map<string, string | undefined>();

  constructor(files: Files) {
    this.#files = files;
  }

  readings(): Reading[] {
    orUnknown(() => this.#update());
    return this.#stalled.map((name) => ({
      metric: { name: stalledMetric, attributes: { 'system.device': name }, unit: '', type: 'gauge', exponent: 0 },
      value: 1,
    }));
  }

  /** Returns the device of a finding about a mount point, or the mount points of a finding about a device. */
  explain(rule: string, { attributes }: MetricDefinition): string | undefined {
    const describe = (): string | undefined => {
      if (rule === 'io-pressure') return this.#describeBusiest();
      if (['disk-stalled', 'filesystem-errors', 'raid-degraded'].includes(rule))
        return this.#describeContent(attributes['system.device']?.split(' ')[0] ?? '');
      const mountpoint = attributes['system.filesystem.mountpoint'] ?? attributes['mountpoint'] ?? attributes['source'];
      const isOfMount = ['filesystem-read-only', 'mount-failing', 'mount-unusable'].includes(rule);
      return isOfMount ? this.#describeDevice(mountpoint ?? '') : undefined;
    };
    const key = [rule, ...Object.values(attributes)].join(':');
    if (!this.#explanations.has(key)) this.#explanations.set(key, orUnknown(describe) ?? undefined);
    return this.#explanations.get(key);
  }

  #update(): void {
    const { read } = this.#files;
    const before = this.#devices;
    const devices = parseDisks(read('/proc/diskstats'));
    const stuck = [...devices].flatMap(([name, { completed, inFlight }]) => {
      const previous = before.get(name);
      if (previous?.completed !== completed) return [];
      if (name.startsWith('dm-') && read(`/sys/block/${name}/dm/suspended`).trim() === '1') return name;
      // Some drivers miscount the requests in flight of an idle disk, so a process must also be waiting.
      return inFlight > 0 && previous.inFlight > 0 && fieldOf(read('/proc/stat'), 'procs_blocked') > 0 ? name : [];
    });
    const busySecondsOf = (name: string): number =>
      (devices.get(name)?.busySeconds ?? 0) - (before.get(name)?.busySeconds ?? 0);
    this.#devices = devices;
    this.#busy = [...devices.keys()]
      .filter((name) => busySecondsOf(name) > 0)
      .sort((a, b) => busySecondsOf(b) - busySecondsOf(a));
    this.#explanations.clear();
    // A disk without a mount may rightly take minutes for one request, as when `mkfs` discards all its blocks.
    this.#stalled = stuck
      .filter((name) => !this.#stackOf(name).some((lower) => lower !== name && stuck.includes(lower)))
      .filter((name) => this.#mountpointsOn(name).length > 0)
      .slice(0, maxStalled);
  }

  #describeBusiest(): string | undefined {
    const disk = this.#busy.find((name) => this.#stackOf(name).length === 1);
    if (disk === undefined) return undefined;
    const mountpoints = this.#mountpointsOn(disk);
    return `busiest disk: ${disk}${mountpoints.length > 0 ? `, with ${listOf(mountpoints)}` : ''}`;
  }

  #describeContent(device: string): string | undefined {
    const mountpoints = this.#mountpointsOn(device);
    return mountpoints.length === 0 ? undefined : `${this.#labelOf(device)} holds ${listOf(mountpoints)}`;
  }

  /** The source of a network mount is left out, because the source contains the address of the server. */
  #describeDevice(mountpoint: string): string | undefined {
    const mount = this.#mounts().find((candidate) => candidate.mountpoint === mountpoint);
    if (mount === undefined) return undefined;
    const device = this.#deviceOf(mount);
    return device === undefined ? `type: ${mount.type}` : `device: ${this.#labelOf(device)}`;
  }

  /** Returns the name that an administrator knows, with the disks below, such as `vg-data on sda, sdb`. */
  #labelOf(device: string): string {
    const disks = this.#stackOf(device).filter((name) => name !== device && this.#stackOf(name).length === 1);
    // The name of a partition already tells its disk.
    const isShown = disks.some((disk) => !device.startsWith(disk));
    return (this.#volumeNameOf(device) || device) + (isShown ? ` on ${listOf(disks)}` : '');
  }

  #volumeNameOf(device: string): string {
    return device.startsWith('dm-') ? this.#files.read(`/sys/block/${device}/dm/name`).trim() : '';
  }

  /** Returns the first mount point of each file system that needs the device. */
  #mountpointsOn(device: string): string[] {
    const firstMounts = new Map(this.#mounts().map((mount) => [mount.device, mount]));
    return [...firstMounts.values()]
      .filter((mount) => this.#stackOf(this.#deviceOf(mount)).includes(device))
      .map(({ mountpoint }) => mountpoint)
      .sort();
  }

  /** Returns the mounts, newest first. */
  #mounts(): Mount[] {
    return [...parseMounts(this.#files.read('/proc/self/mountinfo'))].reverse();
  }

  /** The device number of a btrfs mount belongs to no disk, so the mount's source is compared too. */
  #deviceOf({ device, source }: Mount): string | undefined {
    if (!source.startsWith('/dev/')) return undefined;
    const names = [...this.#devices.keys()];
    return (
      names.find((name) => this.#devices.get(name)?.number === device) ??
      names.find((name) => source === `/dev/${name}` || source === `/dev/mapper/${this.#volumeNameOf(name)}`)
    );
  }

  /** Returns a device and all devices below it. */
  #stackOf(device: string | undefined): string[] {
    const { list, readLink } = this.#files;
    const stack = new Set(device === undefined ? [] : [device]);
    for (const name of stack) {
      // The directory of a partition lies in the directory of its disk.
      const parent = readLink(`/sys/class/block/${name}`).split('/').at(-2) ?? '';
      for (const lower of this.#devices.has(parent) ? [parent] : list(`/sys/block/${name}/slaves`)) stack.add(lower);
    }
    return [...stack];
  }
}

function listOf(names: readonly string[]): string {
  const more = names.length > maxNamed ? ` and ${names.length - maxNamed} more` : '';
  return truncateText(names.slice(0, maxNamed).join(', '), maxTextBytes) + more;
}
