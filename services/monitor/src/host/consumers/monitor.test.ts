import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { MachineTree } from '../../machine/machine-tree.fixture.ts';
import { VirtualTime } from '../../../../telemetry/src/feature/virtual-time.fixture.ts';
import { ConsumerMonitor } from './monitor.ts';

const [MiB, GiB] = [2 ** 20, 2 ** 30];
const container = `/${'c'.repeat(64)}`;
const hourMs = 3_600_000;

describe.each([1, 2] as const)('with cgroups v%i', (version) => {
  let tree: MachineTree;
  let monitor: ConsumerMonitor;
  const time = new VirtualTime(1e12);
  const at = (seconds: number) => {
    time.monotonicMs = seconds * 1_000;
    return time.now();
  };
  const measure = (seconds: number, value = 0.23) => {
    const metric = {
      name: 'system.memory.utilization',
      attributes: {},
      unit: '1',
      type: 'gauge',
      exponent: -3,
    } as const;
    monitor.onReadings([{ metric, value }]);
    monitor.scan(at(seconds));
  };
  const kills = (seconds: number) =>
    monitor
      .readings(at(seconds), hourMs)
      .map(
        ({ metric, value, reason }) => `${metric.attributes['consumer'] ?? 'machine'} ${reason ?? 'ran out'}: ${value}`,
      );

  beforeEach(() => {
    tree = new MachineTree(version);
    monitor = new ConsumerMonitor(tree.open(time), true);
  });
  afterEach(() => tree.remove());

  it('lists pods, services, containers and other processes once each, without the page cache', () => {
    const pod = tree.addPod(1, 'shop/postgres-0');
    tree.setGroup(pod.replace(/\/[^/]+$/, ''), { anon: 12 * GiB });
    tree.setGroup(pod, { anon: 3 * GiB, shmem: 8 * GiB });
    tree.setGroup(pod + container, { anon: 3 * GiB, shmem: 8 * GiB });
    tree.setGroup('/system.slice', { anon: 20 * GiB });
    tree.setGroup('/system.slice/backup.service', { anon: 5 * MiB, cache: 40 * GiB });
    tree.setGroup(`/system.slice/docker-${'ab'.repeat(32)}.scope`, { anon: GiB });
    tree.setGroup('/user.slice/session-3.scope', { anon: 4 * GiB });
    tree.setProcess(10, 'postgres', `/../..${pod}${container}`, { anon: 3 * GiB });
    for (const id of [11, 12]) tree.setProcess(id, 'a) b', '/user.slice/session-3.scope', { anon: 2 * GiB });
    measure(0);
    expect(monitor.top?.memory).toEqual([
      { name: 'shop/postgres-0', value: 11 * GiB },
      { name: 'process a) b', value: 4 * GiB },
      { name: 'container abababababab', value: GiB },
      { name: 'backup.service', value: 5 * MiB },
    ]);
    expect(monitor.explain('system.memory.utilization', at(0))?.text).toBe('most: shop/postgres-0, 11.0 GiB');
    expect(monitor.explain('system.filesystem.utilization', at(0))?.text).toBeUndefined();
  });

  it('scans at once when a condition begins', () => {
    const pod = tree.addPod(1, 'shop/web-1');
    tree.setGroup('/system.slice/old.service', { cpuSeconds: 9_000, io: 80 * GiB });
    tree.setGroup(pod, { cpuSeconds: 10 });
    tree.setProcess(7, 'make', '/', { cpuSeconds: 4 });
    measure(0);
    measure(2);
    tree.setGroup(pod, { cpuSeconds: 25, io: 200 * MiB });
    tree.setProcess(7, 'make', '/', { cpuSeconds: 8 });
    expect(monitor.top?.cpu).toEqual([]);
    expect(monitor.explain('system.cpu.utilization', at(12), true)?.text).toBe('most: shop/web-1, 1.50 CPUs');
    expect(monitor.top?.cpu[1]).toEqual({ name: 'process make', value: 0.4 });
    expect(monitor.explain('starling.pressure.io.some', at(12))?.text).toBe('most: shop/web-1, 20.0 MiB/s');
    expect(monitor.explain('system.cpu.utilization', at(20))?.text).toBe('most: shop/web-1, 1.50 CPUs');
    measure(42);
    expect(monitor.top).toMatchObject({ measuredMs: 1e12 + 42_000, cpu: [] });
  });

  it('blames a kill at a limit on the pod and not on the machine, for an hour', () => {
    const [pod, reader] = [tree.addPod(1, 'shop/worker'), tree.addPod(2, 'shop/reader')];
    tree.setKills(5);
    tree.setGroup(pod, { limit: 32 * MiB });
    measure(0);
    // In cgroup v1, a container's OOM kill count disappears with the container. The second cgroup is a decoy: it
    // reaches its memory limit only through page cache, and is not killed.
    tree.setGroup(pod, { limit: 32 * MiB, limitHits: 1, kills: version - 1 });
    tree.setGroup(reader, { limit: GiB, cache: GiB, limitHits: version === 1 ? 900 : 0 });
    tree.setKills(6);
    const killed = version === 1 ? 'probably killed' : 'killed';
    expect(kills(10)).toEqual(['machine ran out: 0', `shop/worker was ${killed} at its memory limit of 32 MiB: 1`]);
    expect(kills(3_611)).toEqual(['machine ran out: 0']);
  });

  it('uses the last scan when the kill has removed the group', () => {
    const [pod, job] = [tree.addPod(1, 'shop/import'), tree.addPod(2, 'shop/job')];
    tree.setGroup(pod, { limit: 32 * MiB, anon: 30 * MiB });
    tree.setGroup(job, { limit: GiB, anon: 90 * MiB });
    measure(0);
    for (const path of [pod, job]) tree.removeGroup(path);
    tree.setKills(1);
    expect(kills(10)[1]).toBe('shop/import was probably killed at its memory limit of 32 MiB: 1');
  });

  it('does not give the sum of several limits as the limit', () => {
    const pod = tree.addPod(1, 'shop/web');
    measure(0);
    tree.setGroup(pod, { limit: 96 * MiB, limitHits: version - 1, kills: version - 1 });
    tree.setGroup(`${pod}/a`, { limit: 32 * MiB, kills: 1 });
    tree.setGroup(`${pod}/b`, { limit: 64 * MiB });
    tree.setKills(1);
    expect(kills(10)[1]).toBe('shop/web was killed at the memory limit of one of its containers: 1');
  });

  it('blames the machine if it had no memory left, and names the victim', () => {
    tree.setGroup('/system.slice/java.service', { limit: 64 * GiB });
    tree.setGroup('/system.slice/gone.service', { anon: GiB });
    measure(0, 0.97);
    measure(1, 0.3);
    tree.setGroup('/system.slice/java.service', { limit: 64 * GiB, kills: 1 });
    tree.setKills(1, 40);
    expect(kills(10)).toEqual(['machine ran out: 1']);
    expect(monitor.explain('starling.memory.machine_oom_kills', at(10))?.text).toBe('killed: java.service');
    measure(11, 0.99);
    tree.removeGroup('/system.slice/gone.service');
    tree.setKills(2, 80);
    expect(kills(20)).toEqual(['machine ran out: 2']);
    expect(monitor.explain('starling.memory.machine_oom_kills', at(20))?.text).toBe('probably killed: gone.service');
  });

  it('counts a kill during a memory spike between two samples as a machine OOM, not as a limit', () => {
    tree.setGroup('/system.slice/java.service', {});
    tree.setGroup('/system.slice/backup.service', { anon: MiB, limit: GiB });
    measure(0, 0.6);
    tree.removeGroup('/system.slice/backup.service');
    tree.setKills(1, 40);
    expect(kills(10)).toEqual(['machine ran out: 1']);
    tree.setGroup('/system.slice/java.service', { kills: 1 });
    tree.setKills(2, 80);
    expect(kills(20)).toEqual(['machine ran out: 2']);
  });

  it.each([0, 40])('blames a limit that was hit on a machine at 82 %%, after %i stalled allocations', (stalls) => {
    const pod = tree.addPod(1, 'shop/worker');
    tree.setGroup(pod, { limit: 32 * MiB });
    measure(0, 0.82);
    tree.setGroup(pod, { limit: 32 * MiB, limitHits: 1, kills: 1 });
    tree.setKills(1, stalls);
    expect(kills(10)).toEqual(['machine ran out: 0', 'shop/worker was killed at its memory limit of 32 MiB: 1']);
  });

  it.each([
    ['the machine', undefined, 40, 'probably killed: java.service'],
    ['its limit', 4 * GiB, 0, 'java.service was probably killed at its memory limit of 4 GiB: 1'],
  ])('names a service that was killed by %s and restarted, not a small one that ended', (_, limit, stalls, text) => {
    tree.write('/proc/meminfo', 'MemTotal: 4000000 kB\nMemAvailable: 40000 kB\n');
    const limits = limit === undefined ? {} : { limit };
    tree.setGroup('/system.slice/java.service', { ...limits, anon: 3 * GiB, cpuSeconds: 900 });
    tree.setGroup('/system.slice/logrotate.service', { anon: 2 * MiB });
    measure(0, 0.99);
    tree.setGroup('/system.slice/java.service', { ...limits, anon: 50 * MiB, cpuSeconds: 2 });
    tree.removeGroup('/system.slice/logrotate.service');
    tree.setKills(1, stalls);
    expect([...kills(10), monitor.explain('starling.memory.machine_oom_kills', at(10))?.text]).toContain(text);
  });

  it('names no victim if only a small service has ended', () => {
    tree.write('/proc/meminfo', 'MemTotal: 4000000 kB\nMemAvailable: 40000 kB\n');
    tree.setGroup('/system.slice/logrotate.service', { anon: 2 * MiB });
    tree.setGroup('/system.slice/survivor.service', { anon: GiB });
    measure(0, 0.99);
    tree.removeGroup('/system.slice/logrotate.service');
    tree.setKills(1, 40);
    expect(kills(10)).toEqual(['machine ran out: 1']);
    expect(monitor.explain('starling.memory.machine_oom_kills', at(10))?.text).toBeUndefined();
  });

  it('names no consumer that explains little of the usage', () => {
    tree.write('/proc/meminfo', 'MemTotal: 8000000 kB\nMemAvailable: 80000 kB\n');
    tree.setProcess(7, 'bash', '/', { anon: 4 * MiB });
    measure(0);
    expect(monitor.explain('system.memory.utilization', at(0))?.text).toBe('no known consumer explains it');
    tree.setProcess(7, 'bash', '/', { anon: 2 * GiB });
    measure(30);
    expect(monitor.explain('system.memory.utilization', at(30))?.text).toBe('most: process bash, 2.00 GiB');
  });

  it.each([
    [0, 'most: shop.service, 0.80 CPUs'],
    [1_200, 'the hypervisor withholds 60 % of that time'],
  ])('with %i stolen ticks, explains a busy CPU as: %s', (stolen, text) => {
    tree.write('/proc/stat', 'cpu  0 0 0 0 0 0 0 0 0 0\n');
    tree.setGroup('/system.slice/shop.service', {});
    measure(0);
    tree.write('/proc/stat', `cpu  700 0 100 0 0 0 0 ${stolen} 0 0\n`);
    tree.setGroup('/system.slice/shop.service', { cpuSeconds: 8 });
    measure(10);
    expect(monitor.explain('system.cpu.utilization', at(10))?.text).toBe(text);
  });

  it('tells the guests of Proxmox apart, and adds the program to the id of a container', () => {
    for (const guest of [101, 102]) tree.setGroup(`/lxc/${guest}`, { anon: guest * MiB });
    for (const guest of [101, 102]) tree.setGroup(`/lxc/${guest}/ns/system.slice/mariadb.service`, { anon: MiB });
    tree.setGroup('/qemu.slice/200.scope', { anon: GiB });
    tree.setProcess(5, 'kvm', '/qemu.slice/200.scope', { anon: GiB });
    const docker = `/system.slice/docker-${'5d'.repeat(32)}.scope`;
    tree.setGroup(docker, { anon: MiB });
    tree.write(`/sys/fs/cgroup${version === 1 ? '/memory' : ''}${docker}/cgroup.procs`, '6\n7\n');
    tree.setProcess(6, 'docker-init', docker, {});
    tree.setProcess(7, 'postgres', docker, { anon: MiB });
    measure(0);
    expect(monitor.top?.memory.map(({ name }) => name)).toEqual([
      'guest 200',
      'guest 102',
      'guest 101',
      'container 5d5d5d5d5d5d (postgres)',
    ]);
  });

  it('adds up the processes of a service whose memory the kernel does not account', () => {
    const service = '/system.slice/homebridge.service';
    tree.write(`/sys/fs/cgroup${version === 1 ? '/memory' : ''}${service}/cgroup.procs`, '5\n6\n');
    for (const id of [5, 6]) tree.setProcess(id, 'node', service, { anon: GiB });
    tree.setProcess(7, 'bash', '/user.slice/session-3.scope', { anon: 4 * MiB });
    measure(0);
    measure(30);
    expect(monitor.explain('system.memory.utilization', at(30))?.text).toBe('most: homebridge.service, 2.00 GiB');
  });

  it('leaves the pod of another machine on the same kernel to that machine', () => {
    tree.addPod(1, 'shop/own');
    measure(0);
    tree.setGroup(tree.addPod(2, null), { limit: 32 * MiB, limitHits: 1, kills: 1 });
    tree.setKills(1);
    expect(kills(10)).toEqual(['machine ran out: 0']);
  });

  it('names nothing when it is switched off, and counts every kill for the machine', () => {
    monitor = new ConsumerMonitor(tree.open(time), false);
    measure(0);
    tree.setGroup(tree.addPod(1, 'shop/worker'), { anon: MiB, limit: 32 * MiB, limitHits: 1, kills: 1 });
    tree.setKills(1);
    expect(kills(10)).toEqual(['machine ran out: 1']);
    expect(monitor.top).toBeNull();
    expect(monitor.explain('system.memory.utilization', at(20))?.text).toBeUndefined();
  });
});
