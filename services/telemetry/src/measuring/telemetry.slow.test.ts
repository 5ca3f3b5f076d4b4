import { join } from 'node:path';
import { limits, metricError } from '@starling/gossip';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { Machine, publishedOf, readerAt, telemetryAt, valuesOf } from './machine.fixture.ts';
import { openTelemetry } from './telemetry.ts';

let machine: Machine;
beforeEach(() => void (machine = new Machine()));
afterEach(() => machine.remove());

const received = 'system.network.io{network.io.direction="receive"}';
const diskRead = 'system.disk.io{disk.io.direction="read"}';

/** Starts the collectors while the devices have a long past, lets the devices count so much more, and returns the values. */
function afterCounting(
  write: 'writeDisks' | 'writeInterfaces',
  counts: Readonly<Record<string, number>>,
): ReturnType<typeof valuesOf> {
  const past = 1_000_000;
  machine[write](Object.fromEntries(Object.keys(counts).map((name) => [name, past])));
  const telemetry = telemetryAt(machine.root);
  machine[write](Object.fromEntries(Object.entries(counts).map(([name, count]) => [name, past + count])));
  return valuesOf(telemetry.read());
}

describe('CPU metrics', () => {
  it('count neither idle time nor waiting for disks as utilization', () => {
    machine.write('proc/stat', 'cpu  100 0 0 100 0 0 0 0 0 0\n');
    const telemetry = telemetryAt(machine.root);
    machine.write('proc/stat', 'cpu  120 10 10 150 10 0 0 0 0 0\n');
    expect(valuesOf(telemetry.read())).toMatchObject({
      'system.cpu.utilization': 0.4,
      'system.cpu.time{cpu.mode="user"}': expect.closeTo(0.3),
      'system.cpu.time{cpu.mode="iowait"}': 0.1,
    });
  });

  it('cover the whole time since the last measurement, although a scrape has read the counters meanwhile', () => {
    machine.write('proc/stat', 'cpu  100 0 0 100 0 0 0 0 0 0\n');
    const telemetry = telemetryAt(machine.root);
    machine.write('proc/stat', 'cpu  190 0 0 100 0 0 0 0 0 0\n');
    expect(valuesOf(telemetry.peek())['system.cpu.time{cpu.mode="user"}']).toBeCloseTo(0.9);
    machine.write('proc/stat', 'cpu  190 0 0 110 0 0 0 0 0 0\n');
    expect(valuesOf(telemetry.read())['system.cpu.utilization']).toBeCloseTo(0.9);
  });

  it('have no value for a scrape that cannot read them, because an older value would look like a reset', () => {
    machine.write('proc/stat', 'cpu  100 0 0 100 0 0 0 0 0 0\n');
    const telemetry = telemetryAt(machine.root);
    machine.write('proc/stat', 'damaged\n');
    expect(valuesOf(telemetry.peek())).toHaveProperty(['system.cpu.time{cpu.mode="user"}'], undefined);
  });

  it('stay correct when one of the counters decreases', () => {
    machine.write('proc/stat', 'cpu  100 0 100 900 50 0 0 0 0 0\n');
    const telemetry = telemetryAt(machine.root);
    machine.write('proc/stat', 'cpu  110 0 110 980 48 0 0 0 0 0\n');
    const values = valuesOf(telemetry.read());
    expect(values['system.cpu.utilization']).toBeCloseTo(0.2);
    expect(values['system.cpu.time{cpu.mode="iowait"}']).toBe(0);
  });

  it('omit only the mode that cannot be read', () => {
    machine.write('proc/stat', 'cpu  100 0 100 900 ? 0 0 0 0 0\n');
    const telemetry = telemetryAt(machine.root);
    machine.write('proc/stat', 'cpu  100 0 100 900 ? 0 0 7 0 0\n');
    const values = valuesOf(telemetry.read());
    expect(values['system.cpu.time{cpu.mode="steal"}']).toBe(0.07);
    expect(values).not.toHaveProperty('system.cpu.time{cpu.mode="iowait"}');
  });
});

describe('memory', () => {
  it('counts the cache of ZFS above its minimum as free', () => {
    machine.write('proc/meminfo', 'MemTotal: 1000 kB\nMemAvailable: 100 kB\n');
    machine.write('proc/spl/kstat/zfs/arcstats', '13 1 0x01\nname type data\nc_min 4 102400\nsize 4 614400\n');
    expect(valuesOf(telemetryAt(machine.root).read())['system.memory.utilization']).toBeCloseTo(0.4);
  });

  it.each([
    ['LXCFS provides /proc/meminfo', 500_000, '9 1 0:9 / /proc/meminfo rw - fuse.lxcfs lxcfs rw\n'],
    ['the cache is larger than the memory', 7_000_000, ''],
  ])('of a guest does not count the ZFS cache of its host if %s', (_, size, mounts) => {
    machine.write('proc/self/mountinfo', mounts);
    machine.write('proc/meminfo', 'MemTotal: 1000 kB\nMemAvailable: 20 kB\n');
    machine.write('proc/spl/kstat/zfs/arcstats', `name type data\nc_min 4 1000\nsize 4 ${size}\n`);
    expect(valuesOf(telemetryAt(machine.root).read())['system.memory.utilization']).toBeCloseTo(0.98);
  });

  it('of a container does not include the page cache', async () => {
    machine.write('proc/self/cgroup', '0::/\n');
    machine.write('sys/fs/cgroup/memory.current', '900\n');
    machine.write('sys/fs/cgroup/memory.max', '1000\n');
    machine.write('sys/fs/cgroup/memory.stat', 'anon 100\nfile 800\ninactive_file 700\n');
    const telemetry = telemetryAt(machine.root);
    expect(valuesOf(telemetry.read())).toMatchObject({
      'container.memory.working_set': 200,
      'container.memory.utilization': 0.2,
    });
    expect(valuesOf(await telemetry.readSlow())['starling.container.memory.limit']).toBe(1_000);
  });
});

describe('a container', () => {
  it('that measures its host reads its own control group', () => {
    machine.write('proc/self/cgroup', '0::/\n');
    machine.write('sys/fs/cgroup/memory.current', '300\n');
    machine.write('sys/fs/cgroup/memory.max', '600\n');
    machine.write('sys/fs/cgroup/memory.stat', 'inactive_file 0\n');
    const telemetry = openTelemetry(readerAt(join(machine.root, 'host'), machine.root));
    expect(valuesOf(telemetry.read())).toMatchObject({ 'container.memory.utilization': 0.5 });
  });

  it('is measured in control groups of version 1, even if an empty version 2 is mounted too', () => {
    machine.write('proc/self/cgroup', '4:memory:/box\n2:cpuacct:/\n1:cpu:/box\n0::/\n');
    machine.write('sys/fs/cgroup/unified/cgroup.procs', '');
    machine.write('sys/fs/cgroup/memory/box/memory.usage_in_bytes', '100\n');
    machine.write('sys/fs/cgroup/memory/box/memory.limit_in_bytes', '200\n');
    machine.write('sys/fs/cgroup/memory/box/memory.stat', 'inactive_file 0\ntotal_inactive_file 40\n');
    machine.write('sys/fs/cgroup/cpu/box/cpu.cfs_quota_us', '200000\n');
    machine.write('sys/fs/cgroup/cpu/box/cpu.cfs_period_us', '100000\n');
    machine.write('sys/fs/cgroup/cpu/box/cpu.stat', 'nr_periods 9\nthrottled_time 1000000000\n');
    machine.write('sys/fs/cgroup/cpuacct/cpuacct.usage', '1000000000\n');
    const telemetry = telemetryAt(machine.root);
    machine.write('sys/fs/cgroup/cpu/box/cpu.stat', 'nr_periods 9\nthrottled_time 4000000000\n');
    machine.write('sys/fs/cgroup/cpuacct/cpuacct.usage', '6000000000\n');
    expect(valuesOf(telemetry.read())).toMatchObject({
      'container.memory.utilization': 0.3,
      'container.cpu.time': 5,
      'starling.container.cpu.throttled_time': 3,
    });
  });

  it('without limits has no metrics of its own', async () => {
    machine.write('proc/self/cgroup', '0::/\n');
    machine.write('sys/fs/cgroup/memory.current', '300\n');
    machine.write('sys/fs/cgroup/memory.max', 'max\n');
    machine.write('sys/fs/cgroup/cpu.max', 'max 100000\n');
    machine.write('sys/fs/cgroup/cpu.stat', 'usage_usec 1000000\n');
    const telemetry = telemetryAt(machine.root);
    const names = Object.keys(valuesOf([...telemetry.read(), ...(await telemetry.readSlow())]));
    expect(names.filter((name) => name.includes('container.'))).toEqual([]);
  });

  it('is measured in the parent group that has the smallest limit', async () => {
    machine.write('proc/self/cgroup', '0::/slice/service\n');
    const groups = { slice: ['1000', 900, '200000'], 'slice/service': ['5000', 100, '50000'] };
    for (const [group, [limit, usage, quota]] of Object.entries(groups)) {
      machine.write(`sys/fs/cgroup/${group}/memory.max`, `${limit}\n`);
      machine.write(`sys/fs/cgroup/${group}/memory.current`, `${usage}\n`);
      machine.write(`sys/fs/cgroup/${group}/memory.stat`, 'inactive_file 0\n');
      machine.write(`sys/fs/cgroup/${group}/cpu.max`, `${quota} 100000\n`);
    }
    const telemetry = telemetryAt(machine.root);
    expect(valuesOf([...telemetry.read(), ...(await telemetry.readSlow())])).toMatchObject({
      'container.memory.utilization': 0.9,
      'starling.container.memory.limit': 1_000,
      'starling.container.cpu.limit': 0.5,
    });
  });

  it('is measured as soon as it has a limit', () => {
    machine.write('proc/self/cgroup', '0::/\n');
    machine.write('sys/fs/cgroup/memory.current', '300\n');
    machine.write('sys/fs/cgroup/memory.max', 'max\n');
    machine.write('sys/fs/cgroup/memory.stat', 'inactive_file 0\n');
    const telemetry = telemetryAt(machine.root);
    expect(valuesOf(telemetry.read())).not.toHaveProperty('container.memory.utilization');
    machine.write('sys/fs/cgroup/memory.max', '600\n');
    expect(valuesOf(telemetry.read())['container.memory.utilization']).toBe(0.5);
  });
});

describe('disks', () => {
  it('are not counted again as partitions, RAID or NVMe multipath', () => {
    const sectors = { sda: 10, sda1: 10, md0: 10, nvme1c0n1: 5, nvme1n1: 5 };
    machine.addDisk('sda', 'pci0000:00/ata1/block');
    machine.addDisk('md0', 'virtual/block');
    machine.addDisk('nvme1c0n1', 'virtual/nvme-fabrics/ctl/nvme0');
    machine.addDisk('nvme1n1', 'virtual/nvme-subsystem/nvme-subsys1');
    expect(afterCounting('writeDisks', sectors)[diskRead]).toBe(15 * 512);
  });

  it('are counted without their partitions if there is no /sys', () => {
    expect(afterCounting('writeDisks', { sda: 10, sda1: 7, nvme0n1: 5, nvme0n1p1: 3, sdaa: 1 })[diskRead]).toBe(
      16 * 512,
    );
  });

  it('have the busy time of the busiest one', () => {
    machine.writeDisks({ sda: 1_000, sdb: 0 });
    const telemetry = telemetryAt(machine.root);
    expect(valuesOf(telemetry.read())['system.disk.io_time']).toBe(0);
    machine.writeDisks({ sda: 1_500, sdb: 700 });
    expect(valuesOf(telemetry.read())['system.disk.io_time']).toBeCloseTo(0.7);
  });

  it('are all read from a long file', () => {
    const names = Array.from({ length: 2_000 }, (_, i) => `disk${'abcdefghij'[i % 10]}${'x'.repeat(i / 10)}`);
    expect(afterCounting('writeDisks', Object.fromEntries(names.map((name) => [name, 1])))[diskRead]).toBe(2_000 * 512);
  });
});

describe('network interfaces', () => {
  it('are not counted again as bridges, bonds or tunnels', () => {
    machine.addInterface('uplink', 'pci0000:00');
    for (const name of ['lo', 'mybridge', 'guest7']) machine.addInterface(name, 'virtual');
    expect(afterCounting('writeInterfaces', { lo: 9, uplink: 100, mybridge: 100, guest7: 100 })[received]).toBe(100);
  });

  it('are counted once when both ends of a pair are hardware', () => {
    machine.addInterface('eth0', 'vmbus');
    machine.addInterface('fast0', 'pci0000:00');
    machine.link('sys/class/net/fast0/master', '../../../vmbus/net/eth0');
    machine.link('sys/class/net/eth0/lower_fast0', '../../../pci0000:00/net/fast0');
    expect(afterCounting('writeInterfaces', { eth0: 100, fast0: 100 })[received]).toBe(100);
    machine.addInterface('port1', 'mdio');
    machine.link('sys/class/net/port1/lower_eth0', '../../../vmbus/net/eth0');
    expect(afterCounting('writeInterfaces', { eth0: 100, fast0: 100, port1: 60 })[received]).toBe(100);
  });

  it('of a container are counted although they are virtual, but a bridge inside it is not', () => {
    for (const name of ['lo', 'eth0', 'docker0', 'inner1']) machine.addInterface(name, 'virtual');
    machine.write('sys/class/net/eth0/iflink', '44\n');
    machine.write('sys/class/net/eth0/ifindex', '2\n');
    machine.link('sys/class/net/inner1/master', '../docker0');
    expect(afterCounting('writeInterfaces', { lo: 9, eth0: 100, docker0: 50, inner1: 50 })[received]).toBe(100);
  });

  it('that appear later are counted from their second reading', () => {
    for (const name of ['eth0', 'eth1', 'eth2']) machine.addInterface(name, 'pci0000:00');
    machine.writeInterfaces({ lo: 1 });
    const telemetry = telemetryAt(machine.root);
    expect(valuesOf(telemetry.read())).not.toHaveProperty(received);
    machine.writeInterfaces({ lo: 1, eth1: 7e12 });
    expect(valuesOf(telemetry.read())[received]).toBe(0);
    machine.writeInterfaces({ lo: 1, eth1: 7e12 + 5, eth2: 7e12 });
    expect(valuesOf(telemetry.read())[received]).toBe(5);
  });

  it('may have a colon in their name', () => {
    expect(afterCounting('writeInterfaces', { 'eth0:1': 100 })[received]).toBe(100);
  });

  it('are counted without the values that cannot be read', () => {
    machine.writeInterfaces({ eth0: 0, eth1: 0 });
    const telemetry = telemetryAt(machine.root);
    machine.write('proc/net/dev', 'eth0: 100 1 18446744073709551615 0 0 0 0 0 50 1 0 0 0 0 0 0\neth1: x\n');
    expect(valuesOf(telemetry.read())).toMatchObject({
      [received]: 100,
      'system.network.io{network.io.direction="transmit"}': 50,
      'system.network.errors{network.io.direction="receive"}': 0,
    });
  });
});

describe('processes and threads', () => {
  it('are counted separately', async () => {
    machine.write('proc/loadavg', '0.50 0.40 0.30 2/345 99\n');
    for (const name of ['1', '17', '4242', 'sys']) machine.write(`proc/${name}/comm`, 'x\n');
    expect(valuesOf(await telemetryAt(machine.root).readSlow())).toMatchObject({
      'system.cpu.load_average.1m': 0.5,
      'system.process.count': 3,
      'starling.thread.count': 345,
    });
  });

  it('have no count when this process cannot see those of others', async () => {
    machine.write('proc/self/mountinfo', '22 1 0:21 / /proc rw - proc proc rw,hidepid=invisible\n');
    machine.write('proc/4242/comm', 'x\n');
    expect(valuesOf(await telemetryAt(machine.root).readSlow())).not.toHaveProperty('system.process.count');
  });
});

describe('file systems', () => {
  const readOnly = (mountpoint: string) =>
    `starling.filesystem.read_only{system.filesystem.mountpoint="${mountpoint}"}`;

  it('are reported as read-only after an error, but not if only this service may not write', async () => {
    for (const folder of ['/', '/data', '/my disk', '/nfs']) machine.write(`${folder}/file`, '');
    machine.write('proc/filesystems', 'nodev\ttmpfs\nnodev\tnfs4\n\text4\n');
    machine.write(
      'proc/self/mountinfo',
      '28 1 8:1 / / ro,relatime shared:1 - ext4 /dev/sda1 rw,errors=remount-ro\n' +
        '29 28 8:2 / /data rw,relatime - ext4 /dev/sdb1 ro\n' +
        '30 28 8:3 / /my\\040disk rw - ext4 /dev/sdc1 rw,emergency_ro\n' +
        '31 28 8:2 /part /again rw - ext4 /dev/sdb1 ro\n' +
        '32 28 0:50 / /nfs rw - nfs4 server:/ rw\n',
    );
    const values = valuesOf(await telemetryAt(machine.root).readSlow());
    expect(Object.entries(values).filter(([id]) => id.startsWith('starling.filesystem.read_only'))).toEqual([
      [readOnly('/'), 0],
      [readOnly('/data'), 1],
      [readOnly('/my disk'), 1],
    ]);
  });
});

it('the mount point of a Kubernetes volume fits in a descriptor', async () => {
  const id = '8b0e7a52-5c0e-4f6e-9a55-0d6a3c1f2b7e';
  const mountpoint = `/var/lib/kubelet/pods/${id}/volumes/kubernetes.io~csi/pvc-${id}/mount`;
  machine.write(`${mountpoint}/file`, '');
  machine.write('proc/self/mountinfo', `30 1 8:1 / ${mountpoint} rw - ext4 /dev/sdb rw\n`);
  const readings = await telemetryAt(machine.root).readSlow();
  const utilization = readings.find(({ metric }) => metric.name === 'system.filesystem.utilization');
  expect(utilization?.metric.attributes).toEqual({ 'system.filesystem.mountpoint': `volume pvc-${id}` });
  expect(readings.map(({ metric }) => metricError(metric)).filter((error) => error !== null)).toEqual([]);
});

describe('a machine with many devices', () => {
  it('has the utilization of each file system among the metrics that fit in a descriptor', async () => {
    const names = Array.from({ length: 64 }, (_, i) => `disk${i}`);
    for (const name of names) machine.write(`${name}/file`, '');
    const mounts = names.map((name, i) => `${i} 1 8:${i} / /${name} rw - ext4 /dev/${name} rw\n`);
    machine.write('proc/self/mountinfo', mounts.join(''));
    const readings = await telemetryAt(machine.root).readSlow();
    expect(readings.length).toBeGreaterThan(limits.maxMetrics);
    const published = publishedOf(readings).map(({ metric }) => metric.name);
    expect(published.filter((name) => name === 'system.filesystem.utilization')).toHaveLength(64);
  });
});

describe('temperatures', () => {
  it('are the highest plausible one of each kind of sensor', async () => {
    machine.write('sys/class/hwmon/hwmon0/name', 'coretemp\n');
    machine.write('sys/class/hwmon/hwmon0/temp1_input', '41000\n');
    machine.write('sys/class/hwmon/hwmon0/temp2_input', '52000\n');
    machine.write('sys/class/hwmon/hwmon1/name', 'board\n');
    machine.write('sys/class/hwmon/hwmon1/temp1_input', '-128000\n');
    machine.write('sys/class/hwmon/hwmon1/temp2_input', '127500\n');
    const values = valuesOf(publishedOf(await telemetryAt(machine.root).readSlow()));
    expect(Object.entries(values).filter(([name]) => name.startsWith('hw.'))).toEqual([
      ['hw.temperature{hw.name="coretemp"}', 52],
    ]);
  });

  const writeChip = (files: Record<string, string | number>) => {
    for (const [file, text] of Object.entries(files)) machine.write(`sys/class/hwmon/hwmon0/${file}`, `${text}\n`);
  };
  const temperatureOf = async (telemetry = telemetryAt(machine.root)) =>
    (await telemetry.readSlow()).find(({ metric }) => metric.name === 'hw.temperature')?.value;

  it.each([
    ['an open auxiliary input', { name: 'nct6798', temp2_label: 'AUXTIN1' }, 34],
    ['an open input without a label', { name: 'it8728' }, 34],
    ['an input with a fault', { name: 'lm90', temp2_fault: 1 }, 34],
    ['an input that is switched off', { name: 'lm90', temp2_enable: 0 }, 34],
    ['the offset for fans', { name: 'k10temp', temp1_label: 'Tdie', temp2_label: 'Tctl' }, 34],
    ['a hot CPU on the chip of a board', { name: 'nct6798', temp2_label: 'CPUTIN' }, 111],
    ['a hot disk', { name: 'nvme' }, 111],
  ])('are judged correctly with %s', async (_, files, expected) => {
    writeChip({ temp1_input: 34_000, temp2_input: 111_000, ...files });
    expect(await temperatureOf()).toBe(expected);
  });

  it('include an input of a board that becomes hot', async () => {
    writeChip({ name: 'it8728', temp1_input: 40_000 });
    const telemetry = telemetryAt(machine.root);
    await telemetry.readSlow();
    writeChip({ temp1_input: 105_000 });
    expect(await temperatureOf(telemetry)).toBe(105);
  });

  it.each([
    ['leaves the plausible range', { temp1_input: 126_000 }],
    ['cannot be read', { temp1_input: '' }],
    ['has a fault', { temp1_fault: 1 }],
  ])('have no value while a hot input %s, also beside a cool one and after a restart', async (_, change) => {
    const id = 'hw.temperature{hw.name="nvme"}';
    writeChip({ name: 'nvme', temp1_input: 105_000, temp2_input: 40_000 });
    const telemetry = telemetryAt(machine.root);
    await telemetry.readSlow();
    writeChip(change);
    for (let i = 0; i < 2; i++) expect(valuesOf(await telemetry.readSlow())).toHaveProperty([id], undefined);
    expect(telemetry.sources()).toContainEqual(expect.objectContaining({ name: 'nvme', state: 'unmeasured' }));
    machine.remove('sys/class/hwmon/hwmon0/temp2_input');
    expect(valuesOf(await telemetryAt(machine.root).readSlow())).toHaveProperty([id], undefined);
    writeChip({ temp1_input: 50_000, temp1_fault: 0 });
    expect(await temperatureOf(telemetry)).toBe(50);
  });

  it('keep their value when a cool input is lost', async () => {
    writeChip({ name: 'amdgpu', temp1_input: 60_000, temp2_input: 40_000 });
    const telemetry = telemetryAt(machine.root);
    await telemetry.readSlow();
    writeChip({ temp1_input: '' });
    expect(await temperatureOf(telemetry)).toBe(40);
  });

  it('of a disk are read only while it is in use, so that it can spin down', async () => {
    writeChip({ name: 'drivetemp', temp1_input: 40_000, 'device/block/sda/stat': '5 0 0 0 7' });
    const telemetry = telemetryAt(machine.root);
    expect(await temperatureOf(telemetry)).toBeUndefined();
    writeChip({ 'device/block/sda/stat': '6 0 0 0 7' });
    expect(await temperatureOf(telemetry)).toBe(40);
  });
});

describe('telemetry', () => {
  it('contains pressure, swapping, OOM kills and retransmissions since its start', async () => {
    machine.write('proc/pressure/io', 'some avg10=1.00 avg60=0.00 total=1000000\nfull avg10=0.00 total=1000000\n');
    machine.write('proc/vmstat', 'pswpin 3\npswpout 1\noom_kill 1\n');
    machine.write('proc/net/snmp', 'Tcp: RtoMin RetransSegs InErrs\nTcp: 200 100 0\n');
    const telemetry = telemetryAt(machine.root);
    await telemetry.readSlow();
    machine.write('proc/pressure/io', 'some avg10=1.00 avg60=0.00 total=3500000\nfull avg10=0.00 total=2000000\n');
    machine.write('proc/vmstat', 'pswpin 3\npswpout 5\noom_kill 3\n');
    machine.write('proc/net/snmp', 'Tcp: RtoMin RetransSegs InErrs\nTcp: 200 142 0\n');
    expect(valuesOf([...telemetry.read(), ...(await telemetry.readSlow())])).toMatchObject({
      'starling.pressure.io.some': 2.5,
      'starling.pressure.io.full': 1,
      'system.paging.operations{system.paging.direction="out"}': 4,
      'starling.memory.oom_kills': 2,
      'starling.network.tcp.retransmissions': 42,
    });
  });

  it('counts I/O pressure as waiting for disks only while a disk is busy', () => {
    const telemetry = telemetryAt(machine.root);
    const read = (waitedSeconds: number, busySeconds: number) => {
      machine.write('proc/pressure/io', `some avg10=99.00 total=${waitedSeconds * 1e6}\n`);
      machine.writeDisks({ sda: busySeconds * 1_000 });
      return valuesOf(telemetry.read())['starling.pressure.disk'];
    };
    // An idle program waits in io_uring for a minute; then the disk is saturated; then nobody waits for the busy disk.
    expect([read(500, 7), read(560, 8), read(620, 68), read(620, 128)]).toEqual([0, 1, 61, 61]);
  });

  it('keeps a metric without a value while its file cannot be read', () => {
    machine.write('proc/pressure/cpu', 'some avg10=1.00 total=7000000\n');
    const telemetry = telemetryAt(machine.root);
    telemetry.read();
    machine.remove('proc/pressure');
    const values = valuesOf(telemetry.read());
    expect(values).toHaveProperty(['starling.pressure.cpu.some'], undefined);
  });

  it('comes from Node.js on a machine without /proc', async () => {
    const telemetry = telemetryAt(machine.root);
    const values = valuesOf([...telemetry.read(), ...(await telemetry.readSlow())]);
    for (const name of [
      'system.memory.utilization',
      'system.cpu.load_average.1m',
      'system.uptime',
      'system.memory.limit',
    ])
      expect(values[name], name).toBeGreaterThanOrEqual(0);
    expect(values).toHaveProperty(['system.cpu.utilization']);
    expect(values['system.filesystem.utilization{system.filesystem.mountpoint="/"}']).toBeGreaterThan(0);
  });

  it('contains each metric of this machine once', async () => {
    const telemetry = telemetryAt();
    const readings = [...telemetry.read(), ...(await telemetry.readSlow())];
    expect(Object.keys(valuesOf(readings))).toHaveLength(readings.length);
  });
});
