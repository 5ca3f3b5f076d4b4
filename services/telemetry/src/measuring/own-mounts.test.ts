import { expect, it } from 'vitest';
import { askPath } from '../machine/statfs.ts';
import type { Space } from '../machine/host.ts';
import { Unmeasurable } from '../machine/errors.ts';
import { askOwnMounts } from './own-mounts.ts';

const tableOf = (mounts: Readonly<Record<string, string>>): string =>
  Object.entries(mounts)
    .map(
      ([mountpoint, device]) =>
        `1 1 ${device} / ${mountpoint} rw - ext4 source rw,upperdir=/var/lib/containers/storage/diff`,
    )
    .join('\n');
const ofPod = { '/': '0:90', '/host/etc/os-release': '8:1', '/etc/hosts': '8:16', '/etc/resolv.conf': '8:32' };
const ofMachine = { '/': '8:1', '/var/lib/kubelet': '8:16', '/var/lib/containerd': '8:32', '/boot/efi': '8:2' };
const volume = '/var/lib/kubelet/pods/5f1c0a9e-3b7d-2c48-5f1c-0a9e3b7d2c48/volumes/kubernetes.io~csi/pvc-1/mount';

async function measure(mounts: Readonly<Record<string, string>>): Promise<unknown[]> {
  const told: unknown[] = [];
  const read = (path: string): string => (path.endsWith('mountinfo') ? tableOf(mounts) : '');
  const machine = { root: '/host', read, host: { read: () => tableOf(ofPod) } };
  const ask = askOwnMounts(
    machine,
    (_what, reason) => told.push(reason),
    async (path) => new Error(path),
  );
  const paths = Object.keys(mounts).map((mountpoint) => `/host${mountpoint}`);
  const answers = await ask(paths, new AbortController().signal);
  return [...answers.map((answer) => (answer instanceof Unmeasurable ? 'unseen' : (answer as Error).message)), ...told];
}

it('the disks of the system, the kubelet and the images are asked at files of the pod', async () => {
  expect(await measure(ofMachine)).toEqual(['/host/etc/os-release', '/etc/hosts', '/etc/resolv.conf', 'unseen', null]);
});

it('the disk of the images of CRI-O is asked at the root of the container', async () => {
  expect((await measure({ ...ofMachine, '/var/lib/containers': '8:48' })).slice(-2)).toEqual(['/', null]);
});

it.each([volume, '/mnt/data'])('the mount %s is not measured, and the node says so', async (mountpoint) => {
  const answers = await measure({ ...ofMachine, [mountpoint]: '8:48' });
  expect(answers.slice(-2)).toEqual(['unseen', 'they need node.access=full']);
});

it('a file tells the size of its file system', async () => {
  const [ofFile, ofFolder] = [await askPath(import.meta.filename), await askPath(import.meta.dirname)];
  expect((ofFile as Space).blocks).toBe((ofFolder as Space).blocks);
  expect((ofFile as Space).blocks).toBeGreaterThan(0);
});
