import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import type { AskMounts } from '../../machine/host.ts';
import { parseStat } from '../../machine/statfs.ts';
import { Unmeasurable } from '../../machine/errors.ts';
import { Machine, publishedOf, readerAt, telemetryAt, valuesOf } from '../machine.fixture.ts';
import { MountProber } from '../mount-prober.ts';
import { findFileSystems } from '../mounts.ts';

let machine: Machine;
beforeEach(() => void (machine = new Machine()));
afterEach(() => {
  machine.remove();
  vi.useRealTimers();
});

const types = 'nodev\ttmpfs\nnodev\tproc\nnodev\toverlay\nnodev\tfuse\nnodev\tubifs\nnodev\tzfs\n\text4\n\tfuseblk\n';
/** Each is a mount point, a type, and optionally the options and the device. */
const mountinfo = (...mounts: string[]) =>
  mounts
    .map((mount) => mount.split(' '))
    .map(
      ([point, type, options = 'rw', device], i) =>
        `${i} 1 ${device ?? `8:${i}`} / ${point} rw - ${type} x ${options}\n`,
    )
    .join('');
const find = (...mounts: string[]) =>
  findFileSystems((path) => (path.endsWith('mountinfo') ? mountinfo(...mounts) : types));
const utilization = (point: string) => `system.filesystem.utilization{system.filesystem.mountpoint="${point}"}`;
const mount = (...mounts: string[]) => {
  machine.write('proc/filesystems', types);
  machine.write('proc/self/mountinfo', mountinfo(...mounts));
};

it.each([
  ['/ overlay', 'local'],
  ['/windows fuseblk', 'local'],
  ['/flash ubifs', 'local'],
  ['/run tmpfs', 'memory'],
  ['/dev/shm tmpfs', 'memory'],
  ['/tmp tmpfs', 'memory'],
  ['/var/log tmpfs', 'memory'],
  ['/share fuse.sshfs', 'remote'],
  ['/share nfs4', 'remote'],
  ['/dev tmpfs', undefined],
  ['/run/user/1000 tmpfs', undefined],
  ['/var/lib/kubelet/pods/1/secret tmpfs', undefined],
  ['/run/netns/a nsfs', undefined],
  ['/var/lib/lxcfs fuse.lxcfs', undefined],
  ['/usr erofs ro', undefined],
  ['/snap/core/1 squashfs ro', undefined],
  ['/proc proc', undefined],
])('the mount %s is of the kind %s', (line, kind) => {
  expect(find(line)[0]?.kind).toBe(kind);
});

describe('a file system', () => {
  it('that has always been read-only cannot be full, but one that became read-only can', async () => {
    machine.write('data/file', '');
    mount('/ overlay ro', '/data ext4');
    const telemetry = telemetryAt(machine.root);
    await telemetry.readSlow();
    mount('/ overlay ro', '/data ext4 ro');
    await telemetry.readSlow();
    const values = valuesOf(publishedOf(await telemetry.readSlow()));
    expect(values).not.toHaveProperty([utilization('/')]);
    expect(values[utilization('/data')]).toBeGreaterThan(0);
    expect(telemetry.sources()).toContainEqual(expect.objectContaining({ name: '/', state: 'unmeasured' }));
  });

  it('is measured at another of its mounts if the first is out of reach, and otherwise listed', async () => {
    machine.write('open/file', '');
    machine.write('hosts', '');
    const pods = [1, 2].map((pod) => `/var/lib/kubelet/pods/${pod}/volume ext4`);
    mount('/closed ext4 rw 9:1', '/open ext4 rw 9:1', '/hosts ext4', ...pods);
    const telemetry = telemetryAt(machine.root);
    const ids = Object.keys(valuesOf(publishedOf(await telemetry.readSlow())));
    expect(ids.filter((id) => /^system.filesystem.utilization|kind="mount"/.test(id))).toEqual([
      utilization('/open'),
      'starling.source.unmeasured{kind="mount",reason="its mount point is not visible to this process",source="/var/lib/kubelet/*"}',
    ]);
  });

  it('that is out of reach still shows whether it is read-only', async () => {
    mount('/closed ext4 ro');
    const values = valuesOf(await telemetryAt(machine.root).readSlow());
    expect(values['starling.filesystem.read_only{system.filesystem.mountpoint="/closed"}']).toBe(1);
  });

  it.each([
    ['is out of reach', '/data ext4', new Unmeasurable('permission denied'), '/data'],
    [
      'is read-only',
      '/data ext4 ro',
      { blockBytes: 1, blocks: 9, free: 0, available: 0, inodes: 9, freeInodes: 0 },
      '/data',
    ],
    ['fails', '/data ext4', new Error('input/output error'), '/data'],
    [
      'is a volume out of reach',
      `/var/lib/kubelet/pods/${'0'.repeat(32)}/volumes/kubernetes.io~csi/pvc-1/mount ext4`,
      new Unmeasurable('permission denied'),
      'volume pvc-1',
    ],
  ])('that %s at the start keeps its series for rules, without values', async (_, line, answer, point) => {
    mount(line);
    const ask: AskMounts = async (paths) => paths.map(() => answer);
    const values = valuesOf(await telemetryAt(machine.root, { mounts: { ask } }).readSlow());
    expect(values).toHaveProperty([utilization(point)], undefined);
    expect(values).toHaveProperty(
      [`starling.filesystem.inode.utilization{system.filesystem.mountpoint="${point}"}`],
      undefined,
    );
  });

  it('is measured after 200 others', async () => {
    const points = [...Array.from({ length: 200 }, (_, i) => `/tank/${i}`), '/backup'];
    for (const point of points) machine.write(`${point}/file`, '');
    mount(...points.map((point) => `${point} zfs`));
    expect(valuesOf(await telemetryAt(machine.root).readSlow())[utilization('/backup')]).toBeGreaterThan(0);
  });
});

it('the answers of stat are matched with their paths', () => {
  const failure = (path: string, text: string) => `stat: cannot read file system information for '${path}': ${text}\n`;
  const errors =
    failure('/a/', 'Permission denied') + failure('/c/', 'Stale file handle') + failure('/d/', 'Not a directory');
  const answers = parseStat(['/a/', '/b\n c/', '/c/', '/d/'], '512 10 5 4 0 -1 /b\n c/\n', errors);
  expect(answers).toEqual([
    expect.any(Unmeasurable),
    { blockBytes: 512, blocks: 10, free: 5, available: 4, inodes: 0, freeInodes: -1 },
    new Error('stale file handle'),
    null,
  ]);
});

it('any number of mounts that hang stop no other, and each is asked once at a time', async () => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] });
  const hung = Array.from({ length: 100 }, (_, i) => `/share${i}`);
  const space = { blockBytes: 1, blocks: 1, free: 1, available: 1, inodes: 1, freeInodes: 1 };
  let waiting = 0;
  const ask: AskMounts = (paths) =>
    paths.some((path) => hung.includes(path)) ? new Promise(() => waiting++) : Promise.resolve(paths.map(() => space));
  const prober = new MountProber(readerAt(), new AbortController().signal, ask);
  const fileSystems = find(...hung.map((point) => `${point} nfs4`), '/data ext4');
  for (let round = 0; round < 3; round++) {
    let outcomes: Awaited<ReturnType<MountProber['probe']>> | undefined;
    void prober.probe(fileSystems).then((result) => (outcomes = result));
    while (outcomes === undefined) await vi.advanceTimersByTimeAsync(100);
    expect(outcomes.get('/data')).toMatchObject({ state: 'ok', value: space });
    expect(outcomes.get('/share0')).toEqual({ state: 'failed', reason: 'it does not answer', isTimeout: true });
    expect(outcomes.get('/share99')?.reason).toContain('64 other mounts do not answer');
  }
  expect(waiting).toBe(1 + 64);
});

it('measures the space of a remote mount that the user names, and reports a name that is not mounted', async () => {
  mount('/ ext4', '/share 9p', '/other nfs4');
  for (const folder of ['share', 'other']) machine.write(`${folder}/file`, '');
  const mounts = { measuredRemotes: ['/share/', '/gone'] };
  const telemetry = telemetryAt(machine.root, { mounts });
  const values = valuesOf(await telemetry.readSlow());
  expect(values[utilization('/share')]).toBeGreaterThan(0);
  expect(values).not.toHaveProperty([utilization('/other')]);
  expect(telemetry.sources().find(({ name }) => name === '/gone')?.reason).toContain('nothing is mounted there');
});
