/**
 * What the kernel tells everybody about failing disks. SMART needs privileges, and the error count of a SCSI disk includes
 * commands that it merely does not know. The files are read one after another, so that a driver that hangs holds one thread.
 */
import type { Machine } from '@starling/features/node';
import type { Collector } from '../collector.js';
import { sum } from '../counters.js';
import { parseNumber, words } from '../proc.js';
import { gauge, type Measurement, rounding } from '../reading.js';

export const diskErrors: Collector = {
  name: 'disk-errors',
  description: 'Errors that ext4 and btrfs have recorded, and arrays of md, btrfs and ZFS that lack a disk',
  speed: 'slow',
  open: (files) => {
    const inactiveArrays = new Set<string>();
    return async () => [
      ...readExt4(files),
      ...(await readBtrfs(files)),
      ...(await readMd(files, inactiveArrays)),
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

function readExt4({ list, read }: Machine): Measurement[] {
  const measurements: Measurement[] = [];
  for (const device of list('/sys/fs/ext4'))
    measurements.push(...errors(device, parseNumber(read(`/sys/fs/ext4/${device}/errors_count`))));
  return measurements;
}

async function readBtrfs({ list, readAsync }: Machine): Promise<Measurement[]> {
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

/** `inactiveArrays` has the arrays that were inactive at the previous reading, and is updated. */
async function readMd({ list, readAsync }: Machine, inactiveArrays: Set<string>): Promise<Measurement[]> {
  const measurements: Measurement[] = [];
  const inactiveBefore = new Set(inactiveArrays);
  inactiveArrays.clear();
  for (const device of list('/sys/block').filter((name) => name.startsWith('md'))) {
    const missing = parseNumber(await readAsync(`/sys/block/${device}/md/degraded`)) ?? 0;
    // An array that is inactive or without redundancy has no count of missing disks.
    const state = await readAsync(`/sys/block/${device}/md/array_state`);
    // A container only holds the metadata of other arrays, and is always inactive.
    const isDown =
      state === 'inactive' &&
      !/^external:(?:imsm|ddf)$/.test(await readAsync(`/sys/block/${device}/md/metadata_version`));
    if (isDown) inactiveArrays.add(device);
    // A healthy array is inactive too while its disks appear one by one, so only a second reading tells a fault.
    if (isDown && !inactiveBefore.has(device)) continue;
    measurements.push(...degraded(device, Number(missing > 0 || state === 'broken' || isDown)));
  }
  return measurements;
}

async function readZfs({ list, readAsync }: Machine): Promise<Measurement[]> {
  const measurements: Measurement[] = [];
  for (const pool of list('/proc/spl/kstat/zfs')) {
    const state = await readAsync(`/proc/spl/kstat/zfs/${pool}/state`);
    if (state !== '') measurements.push(...degraded(pool, Number(state !== 'ONLINE')));
  }
  return measurements;
}
