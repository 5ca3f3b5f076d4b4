/**
 * Measures the file systems of a machine from a pod that does not mount the machine's root. Any path on a file system
 * tells its space, and every pod has such paths: the kubelet keeps the pod's /etc/hosts on its own disk, and the root of the
 * container is on the disk of the images. The device numbers show which file system each path is on.
 */
import type { AskMounts, SpaceAnswer } from '../machine/host.ts';
import { askPath } from '../machine/statfs.ts';
import type { Files } from '../machine/files.ts';
import { readRawMounts, toByteString } from '../machine/mount-table.ts';
import { Unmeasurable } from '../machine/errors.ts';
import { type FileSystem, findFileSystems } from './mounts.ts';
import { volumeOf } from './volumes.ts';

const reason = 'the pod does not mount it; set node.access=full';
const bootPartition = /^\/(?:boot|efi)(?:\/|$)/;

/** Is told after each attempt why a part of the machine cannot be read. The reason is null if the part has been read whole. */
export type NoteUnread = (what: string, reason: string | null) => void;

export function askOwnMounts(
  machine: Pick<Files, 'root' | 'read'> & { readonly host: Pick<Files['host'], 'read'> },
  noteUnread?: NoteUnread,
  ask: (path: string) => Promise<SpaceAnswer> = askPath,
): AskMounts {
  return async (paths) => {
    // A later mount hides an earlier mount at the same place.
    const visible = new Map(
      readRawMounts((path, options) => machine.host.read(path, options)).map((own) => [own.mountpoint, own]),
    );
    const ownPaths = new Map([...visible.values()].map(({ device, mountpoint }) => [device, mountpoint]));
    const fileSystems = findFileSystems(machine.read);
    // An overlay has a device number of its own, and tells the space of the file system of its upper directory.
    const imageDevice = deviceAt(/\bupperdir=([^,]+)/.exec(visible.get('/')?.options ?? '')?.[1], fileSystems);
    if (imageDevice !== undefined && !ownPaths.has(imageDevice)) ownPaths.set(imageDevice, '/');
    const isMissed = fileSystems.some((found) => holdsData(found) && !ownPaths.has(found.mounts[0]?.device ?? ''));
    noteUnread?.('PersistentVolumes and further disks', isMissed ? 'they need node.access=full' : null);
    const devices = new Map(
      fileSystems.flatMap(({ mounts }) =>
        mounts.map(({ mountpoint, device }) => [toByteString(machine.root) + mountpoint, device]),
      ),
    );
    const answers: SpaceAnswer[] = [];
    for (const path of paths) {
      const ownPath = ownPaths.get(devices.get(path) ?? '');
      answers.push(ownPath === undefined ? new Unmeasurable(reason) : await ask(ownPath));
    }
    return answers;
  };
}

function deviceAt(path: string | undefined, fileSystems: readonly FileSystem[]): string | undefined {
  const above = fileSystems
    .flatMap(({ mounts }) => mounts)
    .filter(({ mountpoint }) => path?.startsWith(mountpoint === '/' ? '/' : `${mountpoint}/`) === true);
  return above.sort((a, b) => b.mountpoint.length - a.mountpoint.length)[0]?.device;
}

function holdsData({ kind, mounts }: FileSystem): boolean {
  const isDisk = mounts.some(({ mountpoint, isReadOnly }) => isReadOnly !== true && !bootPartition.test(mountpoint));
  return volumeOf(mounts) !== null || (kind === 'local' && isDisk);
}
