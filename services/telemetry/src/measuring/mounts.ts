/** Which mounts of a machine hold data, and which of them belong to one file system. */
import type { Host } from '../machine/host.ts';
import { type Mount, readRawMounts } from '../machine/mount-table.ts';
import { parseTypesWithoutDevice } from '../machine/proc.ts';

export interface FileSystem {
  /** `remote`: its space belongs to a server, or to the disks below a FUSE program. */
  readonly kind: 'local' | 'memory' | 'remote';
  /** In the order in which they were mounted. */
  readonly mounts: readonly Mount[];
}

const setOf = (names: string): ReadonlySet<string> => new Set(names.split(' '));
/** These store data although /proc/filesystems lists them without a device. */
const localTypes = setOf('zfs ubifs jffs2 yaffs2');
const remoteTypes = setOf('nfs nfs4 cifs smb3 ceph lustre beegfs gpfs afs 9p virtiofs vboxsf fuse');
/** Images cannot be written, and so they are always full. */
const imageTypes = setOf('squashfs erofs iso9660 cramfs romfs composefs');
/** Interfaces of the kernel that /proc/filesystems does not list, and FUSE programs that store nothing. */
const virtualTypes = setOf(
  'nsfs fuse.lxcfs fuse.portal fuse.gvfsd-fuse fuse.snapfuse fuse.squashfuse fuse.fuse-overlayfs',
);
/** Services, sessions and containers have many small file systems in memory, for secrets and sockets. */
const privateMemory =
  /^\/(?:dev(?!\/shm$)|proc|sys|snap|run(?=\/)|var\/(?:run|snap))(?:\/|$)|\/(?:kubelet|docker|containers|containerd|lxd|incus)\//;
/** So many mounts of one file system are tried, in case the first ones are closed to this user. */
const maxMounts = 4;
const kindsInOrder = ['local', 'memory', 'remote'] as const;

/** Returns the local file systems first. Each mount point is a `ByteString`. */
export function findFileSystems(read: Host['read']): readonly FileSystem[] {
  const mounts = readRawMounts(read);
  if (mounts.length === 0)
    return [
      {
        kind: 'local',
        mounts: [{ device: '', root: '/', mountpoint: '/', type: '', source: '', options: '', isReadOnly: undefined }],
      },
    ];
  const withoutDevice = parseTypesWithoutDevice(read('/proc/filesystems'));
  const byDevice = new Map<string, FileSystem>();
  // A later mount hides an earlier one at the same place.
  for (const mount of new Map(mounts.map((one) => [one.mountpoint, one])).values()) {
    const kind = kindOf(mount, withoutDevice);
    if (kind === null) continue;
    const known = byDevice.get(mount.device) ?? { kind, mounts: [] };
    byDevice.set(mount.device, { ...known, mounts: [...known.mounts, mount].slice(0, maxMounts) });
  }
  return kindsInOrder.flatMap((kind) => [...byDevice.values()].filter((fileSystem) => fileSystem.kind === kind));
}

/** Null for a mount that cannot fill up. */
function kindOf({ mountpoint, type, source }: Mount, withoutDevice: ReadonlySet<string>): FileSystem['kind'] | null {
  const [mainType = ''] = type.split('.');
  const isSnapshot = type === 'zfs' && source.includes('@');
  if (imageTypes.has(mainType) || virtualTypes.has(type) || isSnapshot) return null;
  // The root of a container, or of a machine without a disk, is all the space that it has.
  if (mountpoint === '/' || localTypes.has(mainType)) return 'local';
  if (remoteTypes.has(mainType)) return 'remote';
  if (mainType === 'tmpfs') return privateMemory.test(mountpoint) ? null : 'memory';
  return withoutDevice.has(mainType) ? null : 'local';
}
