/**
 * What the kernel tells everybody about failing disks. SMART needs privileges, and the error count of a SCSI disk includes
 * commands that it merely does not know. The files are read one after another, so that a driver that hangs holds one thread.
 */
import type { Files } from '../../machine/files.ts';
import { orUnknown } from '../../machine/errors.ts';
import type { Collector } from '../collector.ts';
import { sum } from '../counters.ts';
import { parseNumber, words } from '../../machine/proc.ts';
import { gauge, type Measurement, rounding } from '../reading.ts';

export const diskErrors: Collector = {
  name: 'disk-errors',
  description: 'Errors that ext4 and btrfs have recorded, and arrays of md, btrfs and ZFS that lack a disk',
  speed: 'slow',
  open: (files) => {
    const arrays = new MdArrays(files);
    return async () => [
      ...readExt4(files),
      ...(await readBtrfs(files)),
      ...(await arrays.read()),
      ...(await readZfs(files)),
    ];
  },
};

/** A machine may have hundreds of file systems, so only rules see the healthy ones. */
function ofDevice(name: string, unit: string): (device: string, value: number | undefined) => Measurement[] {
  return (device, value) => {
    const metric = gauge(name, unit, rounding.whole, { 'system.device': device });
    return value === undefined ? [] : [{ metric, value, rank: value === 0 ? 'local' : 'machine' }];
  };
}

const errors = ofDevice('starling.filesystem.errors', '{error}');
const degraded = ofDevice('starling.raid.degraded', '');
const inactive = ofDevice('starling.raid.inactive', '');

function readExt4({ list, read }: Files): Measurement[] {
  const measurements: Measurement[] = [];
  for (const device of list('/sys/fs/ext4'))
    measurements.push(...errors(device, parseNumber(read(`/sys/fs/ext4/${device}/errors_count`))));
  return measurements;
}

async function readBtrfs({ list, readAsync }: Files): Promise<Measurement[]> {
  const measurements: Measurement[] = [];
  for (const id of list('/sys/fs/btrfs')) {
    const folder = `/sys/fs/btrfs/${id}`;
    const disks = list(`${folder}/devinfo`);
    if (disks.length === 0) continue;
    let [errorCount, isDegraded] = [0, false];
    for (const disk of disks) {
      const counts = words(await readAsync(`${folder}/devinfo/${disk}/error_stats`));
      errorCount += sum(counts.map((word) => parseNumber(word) ?? 0));
      isDegraded ||= (await readAsync(`${folder}/devinfo/${disk}/missing`)) === '1';
    }
    const devices = list(`${folder}/devices`);
    // The names of all disks of a large array do not fit in an attribute.
    const name = devices.join(' ').replace(/^(.{100}\S*) .{60,}/, '$1 …') || id;
    measurements.push(...errors(name, errorCount), ...degraded(name, Number(isDegraded)));
  }
  return measurements;
}

/**
 * `starting`: inactive for one reading. `inactive`: never seen active, as the remains of an old array on a used disk are.
 * `building`: a new array or a grown mirror that still lacks its last disk.
 */
type ArrayState = 'starting' | 'inactive' | 'building' | 'whole' | 'degraded';

const mdadmFiles = ['/etc/mdadm/mdadm.conf', '/etc/mdadm.conf'];

class MdArrays {
  readonly #machine: Files;
  /** The state of each array at the previous reading. Null before the first reading. */
  #states: ReadonlyMap<string, ArrayState> | null = null;
  /** The number of disks that each array had when it was last whole. */
  readonly #wholeDisks = new Map<string, number>();

  /** The arrays that have been active at some reading. */
  readonly #everActive = new Set<string>();

  constructor(machine: Files) {
    this.#machine = machine;
  }

  async read(): Promise<Measurement[]> {
    const states = new Map<string, ArrayState>();
    for (const device of this.#machine.list('/sys/block').filter((name) => name.startsWith('md')))
      states.set(device, await this.#stateOf(device));
    this.#states = states;
    return [...states].flatMap(([device, state]) => {
      if (state === 'starting') return [];
      return state === 'inactive' ? inactive(device, 1) : degraded(device, Number(state === 'degraded'));
    });
  }

  /** An array that mdadm.conf lists is meant to be assembled at every boot, so it is no remnant of an old array. */
  #isConfigured(device: string): boolean {
    const configuration = mdadmFiles.map((file) => orUnknown(() => this.#machine.read(file)) ?? '').join('\n');
    const numbers = [...configuration.matchAll(/^ARRAY[ \t]+\/dev\/md\/?(\d+)(?!\S)/gim)].map(([, number]) => number);
    return numbers.includes(device.slice('md'.length));
  }

  // oxlint-disable-next-line complexity
  async #stateOf(device: string): Promise<ArrayState> {
    const read = (file: string): Promise<string> => this.#machine.readAsync(`/sys/block/${device}/md/${file}`);
    const before = this.#states?.get(device);
    const state = await read('array_state');
    // A container only holds the metadata of other arrays, and is always inactive.
    const isActive = state !== 'inactive' || /^external:(?:imsm|ddf)$/.test(await read('metadata_version'));
    if (isActive) this.#everActive.add(device);
    // A faulty disk counts even if a spare has replaced it, or if it was the new disk of a grown mirror.
    for (const disk of this.#machine.list(`/sys/block/${device}/md`).filter((name) => name.startsWith('dev-')))
      if ((await read(`${disk}/state`)).split(',').includes('faulty')) return 'degraded';
    // A healthy array is inactive while its disks appear one by one, so that counts only from the second reading on.
    if (!isActive && (before === undefined || before === 'whole' || before === 'building')) return 'starting';
    if (!isActive) return this.#everActive.has(device) || this.#isConfigured(device) ? 'degraded' : 'inactive';
    if (state === 'broken') return 'degraded';
    // An array without redundancy has no count of missing disks.
    const missingDisks = parseNumber(await read('degraded')) ?? 0;
    const workingDisks = Number.parseInt(await read('raid_disks')) - missingDisks;
    if (missingDisks === 0) {
      this.#wholeDisks.set(device, workingDisks);
      return 'whole';
    }
    // `mdadm --grow` adds an empty slot to a mirror, which has lost no disk.
    if (workingDisks >= (this.#wholeDisks.get(device) ?? Infinity) && (await read('level')) === 'raid1')
      return 'building';
    // `mdadm --create` builds a RAID 5 as a degraded array that recovers onto its last disk.
    const isNew = this.#states !== null && before !== 'whole' && before !== 'degraded';
    return isNew && (await read('sync_action')) === 'recover' ? 'building' : 'degraded';
  }
}

async function readZfs({ list, readAsync }: Files): Promise<Measurement[]> {
  const measurements: Measurement[] = [];
  for (const pool of list('/proc/spl/kstat/zfs')) {
    const state = await readAsync(`/proc/spl/kstat/zfs/${pool}/state`);
    // A healthy pool is in transition during its import and export.
    if (state !== '' && state !== 'TRANSITIONING') measurements.push(...degraded(pool, Number(state !== 'ONLINE')));
  }
  return measurements;
}
