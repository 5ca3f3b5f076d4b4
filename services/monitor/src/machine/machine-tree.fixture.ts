/**
 * A fake machine for tests: a directory with /proc and cgroup files (v1 or v2), laid out as the kernel documents them.
 */
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { VirtualTime } from '../../../telemetry/src/feature/virtual-time.fixture.ts';
import { openFiles, openSystemHost } from '@starling/telemetry/machine';
import { type Machine, openMachine } from './machine.ts';

export interface GroupValues {
  readonly cpuSeconds?: number;
  readonly anon?: number;
  readonly shmem?: number;
  readonly cache?: number;
  readonly io?: number;
  readonly limit?: number;
  readonly kills?: number;
  readonly limitHits?: number;
}

export class MachineTree {
  readonly root = mkdtempSync(join(tmpdir(), 'starling-consumers-'));
  readonly #version: 1 | 2;

  constructor(version: 1 | 2) {
    this.#version = version;
    if (version === 2) this.write('/sys/fs/cgroup/cgroup.controllers', 'cpuset cpu io memory pids\n');
    this.setKills(0);
  }

  open(time = new VirtualTime()): Machine {
    return openMachine(openFiles({ host: openSystemHost(), root: this.root, clock: time, scheduler: time.scheduler }));
  }

  write(path: string, text: string): void {
    mkdirSync(dirname(this.root + path), { recursive: true });
    writeFileSync(this.root + path, text);
  }

  /**
   * Sets the OOM kill count in /proc/vmstat. `stalls` is how often an allocation had to wait for memory to be
   * reclaimed.
   */
  setKills(count: number, stalls = 0): void {
    const events = `allocstall_dma 0\nallocstall_normal ${stalls}\noom_kill ${count}\npgmigrate_success 0\n`;
    this.write('/proc/vmstat', 'nr_free_pages 5301\n'.repeat(300) + events);
  }

  setGroup(path: string, values: GroupValues): void {
    const files = this.#version === 2 ? filesOfVersion2(values) : filesOfVersion1(values);
    for (const [name, text] of Object.entries(files)) {
      const controller = this.#version === 2 ? '' : `/${name.split('.')[0]}`;
      this.write(`/sys/fs/cgroup${controller}${path}/${name}`, text);
    }
  }

  removeGroup(path: string): void {
    for (const controller of ['', '/memory', '/cpuacct', '/blkio'])
      rmSync(`${this.root}/sys/fs/cgroup${controller}${path}`, { recursive: true, force: true });
  }

  /**
   * Adds a pod, and returns its cgroup path as the kubelet's systemd driver (v2) or cgroupfs driver (v1) would name it.
   */
  addPod(number: number, name: string | null): string {
    const uid = `${String(number).padStart(8, '0')}-5717-4562-b3fc-2c963f66afa6`;
    const [namespace, pod] = name?.split('/') ?? [];
    mkdirSync(`${this.root}/var/log/containers`, { recursive: true });
    const link = `${this.root}/var/log/containers/${pod}_${namespace}_main-${'c'.repeat(64)}.log`;
    if (name !== null) symlinkSync(`/var/log/pods/${namespace}_${pod}_${uid}/main/0.log`, link);
    return this.#version === 2
      ? `/kubepods.slice/kubepods-burstable.slice/kubepods-burstable-pod${uid.replaceAll('-', '_')}.slice`
      : `/kubepods/burstable/pod${uid}`;
  }

  setProcess(id: number, program: string, group: string, { cpuSeconds = 0, anon = 0 }: GroupValues): void {
    const ticks = `${cpuSeconds * 75} ${cpuSeconds * 25}`;
    this.write(`/proc/${id}/stat`, `${id} (${program}) S 1 1 1 0 -1 4194304 9 0 0 0 ${ticks} 7 7 20 0 1 0 4711 9 9\n`);
    this.write(`/proc/${id}/comm`, `${program}\n`);
    this.write(`/proc/${id}/status`, `Name:\t${program}\nRssAnon:\t  ${anon / 1_024} kB\nRssFile:\t 9000000 kB\n`);
    this.write(`/proc/${id}/cgroup`, this.#version === 2 ? `0::${group}\n` : `5:pids:/\n4:memory:${group}\n0::/\n`);
  }

  remove(): void {
    rmSync(this.root, { recursive: true });
  }
}

/** Returns the files of a cgroup v2 group. Its I/O is listed twice, for a logical volume and for the disk below. */
function filesOfVersion2(values: GroupValues): Record<string, string> {
  const { cpuSeconds = 0, anon = 0, shmem = 0, cache = 0, io = 0, limit, kills = 0, limitHits = 0 } = values;
  const device = (number: string): string => `${number} rbytes=${io / 4} wbytes=${(io * 3) / 4} rios=1 wios=1\n`;
  return {
    'cpu.stat': `usage_usec ${cpuSeconds * 1e6}\nuser_usec 1\nsystem_usec 1\n`,
    'memory.stat': `anon ${anon}\nfile ${cache + shmem}\nkernel 8192\nshmem ${shmem}\nfile_mapped 0\ninactive_anon 7\n`,
    'memory.max': `${limit ?? 'max'}\n`,
    'memory.events': `low 0\nhigh 0\nmax 977\noom ${limitHits}\noom_kill ${kills}\noom_group_kill 0\n`,
    'io.stat': device('253:0') + device('8:0'),
  };
}

function filesOfVersion1(values: GroupValues): Record<string, string> {
  const { cpuSeconds = 0, anon = 0, shmem = 0, cache = 0, io = 0, limit, kills = 0, limitHits = 0 } = values;
  const device = (number: string): string =>
    `${number} Read ${io / 4}\n${number} Write ${(io * 3) / 4}\n${number} Sync ${io}\n${number} Total ${io}\n`;
  return {
    'cpuacct.usage': `${cpuSeconds * 1e9}\n`,
    'memory.stat': `cache 0\nrss 0\nshmem 0\ntotal_cache ${cache + shmem}\ntotal_rss ${anon}\ntotal_rss_huge 7\ntotal_shmem ${shmem}\n`,
    'memory.limit_in_bytes': `${limit ?? '9223372036854771712'}\n`,
    'memory.failcnt': `${limitHits}\n`,
    'memory.oom_control': `oom_kill_disable 0\nunder_oom 0\noom_kill ${kills}\n`,
    'blkio.throttle.io_service_bytes_recursive': `${device('253:0')}${device('8:0')}Total ${2 * io}\n`,
  };
}
