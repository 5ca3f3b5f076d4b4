import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { Machine, publishedOf, telemetryAt, valuesOf } from '../machine.fixture.ts';

let machine: Machine;
beforeEach(() => void (machine = new Machine()));
afterEach(() => machine.remove());

describe('disk errors', () => {
  const ofDevice = (name: string, device: string) => `${name}{system.device="${device}"}`;
  const errorsOf = async (telemetry = telemetryAt(machine.root)) => {
    const values = valuesOf(publishedOf(await telemetry.readSlow()));
    return Object.fromEntries(Object.entries(values).filter(([id]) => id.includes('system.device')));
  };

  it('are those that file systems have recorded', async () => {
    machine.write('sys/fs/ext4/features/verity', 'supported\n');
    machine.write('sys/fs/ext4/sda1/errors_count', '3\n');
    machine.write('sys/fs/ext4/sda2/errors_count', '0\n');
    const btrfs = 'sys/fs/btrfs/25ece2e2-e968-402a-b916-bb6dcb505f21';
    for (const [i, disk] of ['sdb', 'sdc'].entries()) {
      machine.link(`${btrfs}/devices/${disk}`, `../../../../devices/${disk}`);
      const counts = `write_errs 0\nread_errs ${i}\nflush_errs 0\ncorruption_errs 2\ngeneration_errs 0\n`;
      machine.write(`${btrfs}/devinfo/${i + 1}/error_stats`, counts);
    }
    expect(await errorsOf()).toEqual({
      [ofDevice('starling.filesystem.errors', 'sda1')]: 3,
      [ofDevice('starling.filesystem.errors', 'sdb sdc')]: 5,
    });
  });

  it('include a btrfs mirror and a stripe set that have lost a disk', async () => {
    machine.write('sys/fs/btrfs/features/raid56', '0\n');
    machine.write('sys/fs/btrfs/1234/devices/sdb/size', '7\n');
    for (const disk of [1, 2]) machine.write(`sys/fs/btrfs/1234/devinfo/${disk}/missing`, `${disk - 1}\n`);
    machine.write('sys/block/md0/md/array_state', 'broken\n');
    expect(await errorsOf()).toEqual({
      [ofDevice('starling.raid.degraded', 'sdb')]: 1,
      [ofDevice('starling.raid.degraded', 'md0')]: 1,
    });
  });

  it('tell an array that was never active from one that has stopped, and leave out a container', async () => {
    for (const [i, metadata] of ['1.2', 'external:/md2/0', 'external:imsm', 'external:ddf'].entries()) {
      machine.write(`sys/block/md${i}/md/array_state`, 'inactive\n');
      machine.write(`sys/block/md${i}/md/metadata_version`, `${metadata}\n`);
    }
    const telemetry = telemetryAt(machine.root);
    expect(await errorsOf(telemetry)).toEqual({});
    expect(await errorsOf(telemetry)).toEqual({
      [ofDevice('starling.raid.inactive', 'md0')]: 1,
      [ofDevice('starling.raid.inactive', 'md1')]: 1,
    });
    for (const state of ['clean', 'inactive']) {
      machine.write('sys/block/md0/md/array_state', `${state}\n`);
      expect(await errorsOf(telemetry)).toEqual({ [ofDevice('starling.raid.inactive', 'md1')]: 1 });
    }
    expect(await errorsOf(telemetry)).toHaveProperty([ofDevice('starling.raid.degraded', 'md0')], 1);
  });

  it('include an array of mdadm.conf that has not been assembled at the boot', async () => {
    machine.write(
      'etc/mdadm/mdadm.conf',
      '# ARRAY /dev/md1\nARRAY /dev/md/0  metadata=1.2 name=db-1:0\nARRAY /dev/md12\n',
    );
    for (const array of ['md0', 'md1']) machine.write(`sys/block/${array}/md/array_state`, 'inactive\n');
    const telemetry = telemetryAt(machine.root);
    await errorsOf(telemetry);
    expect(await errorsOf(telemetry)).toEqual({
      [ofDevice('starling.raid.degraded', 'md0')]: 1,
      [ofDevice('starling.raid.inactive', 'md1')]: 1,
    });
  });

  it('do not include a new RAID 5 while it is built, but an array that recovers from a lost disk', async () => {
    const recover = (array: string) => {
      machine.write(`sys/block/${array}/md/degraded`, '1\n');
      machine.write(`sys/block/${array}/md/sync_action`, 'recover\n');
    };
    const degradedArrays = async () => Object.keys(await errorsOf(telemetry)).map((id) => /md\d/.exec(id)?.[0]);
    const telemetry = telemetryAt(machine.root);
    recover('md0');
    machine.write('sys/block/md1/md/degraded', '0\n');
    expect(await degradedArrays()).toEqual(['md0']);
    recover('md1');
    recover('md2');
    expect([await degradedArrays(), await degradedArrays()]).toEqual(Array(2).fill(['md0', 'md1']));
    machine.write('sys/block/md2/md/sync_action', 'idle\n');
    expect(await degradedArrays()).toEqual(['md0', 'md1', 'md2']);
  });

  it('do not include a mirror that grows, unless it has fewer working disks than before, or a faulty disk', async () => {
    const telemetry = telemetryAt(machine.root);
    machine.write('sys/block/md0/md/level', 'raid1\n');
    const isDegradedWith = async (slots: number, missing: number) => {
      machine.write('sys/block/md0/md/raid_disks', `${slots}\n`);
      machine.write('sys/block/md0/md/degraded', `${missing}\n`);
      return ofDevice('starling.raid.degraded', 'md0') in (await errorsOf(telemetry));
    };
    expect(await isDegradedWith(2, 0)).toBe(false);
    expect(await isDegradedWith(3, 1)).toBe(false);
    machine.write('sys/block/md0/md/dev-sdc/state', 'faulty,write_error\n');
    expect(await isDegradedWith(3, 1)).toBe(true);
    machine.write('sys/block/md0/md/dev-sdc/state', 'spare\n');
    expect(await isDegradedWith(3, 2)).toBe(true);
    expect(await isDegradedWith(3, 0)).toBe(false);
    expect(await isDegradedWith(3, 1)).toBe(true);
  });

  it('include a RAID or ZFS pool that has lost a disk', async () => {
    machine.write('sys/block/md0/md/degraded', '1\n');
    machine.write('sys/block/md1/md/degraded', '0\n');
    machine.write('sys/block/sda/size', '7\n');
    machine.write('proc/spl/kstat/zfs/arcstats', '13 1 0x01\n');
    machine.write('proc/spl/kstat/zfs/tank/state', 'DEGRADED\n');
    machine.write('proc/spl/kstat/zfs/rpool/state', 'ONLINE\n');
    machine.write('proc/spl/kstat/zfs/imported/state', 'TRANSITIONING\n');
    expect(await errorsOf()).toEqual({
      [ofDevice('starling.raid.degraded', 'md0')]: 1,
      [ofDevice('starling.raid.degraded', 'tank')]: 1,
    });
  });
});
