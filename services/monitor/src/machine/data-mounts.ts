/** Lists the mounts that hold data, and decides which of them are meant to last. */
import { type Files, type Mount, parseFstab, parseMounts } from '@starling/telemetry/machine';

export interface DataMount extends Mount {
  /** Who keeps the mount: the system (`managed`), a person (`casual`), or nobody (`never`), as for an automount. */
  readonly lifetime: 'managed' | 'casual' | 'never';
}

export interface DataMounts {
  /** One mount for each mount point. */
  readonly mounts: readonly DataMount[];
  /** The options of each mount point in /etc/fstab. Null if that file is absent or closed. */
  readonly fstab: ReadonlyMap<string, string> | null;
  /** The directories at or below which the kernel mounts file systems on demand. */
  readonly automounts: readonly string[];
}

/**
 * The file system types that are safe to check with `stat`: they answer from memory, so a dead disk cannot block the
 * call.
 */
export const diskType = /^(?:xfs|ext[234]|btrfs|f2fs|bcachefs|jfs)$/;
const otherDataType =
  /^(?:zfs|tmpfs|vfat|exfat|ntfs3?|ubifs|nfs4?|cifs|smb3|ceph|lustre|beegfs|gpfs|gfs2|ocfs2|9p|virtiofs|fuse(?:blk|\..+)?)$/;
/**
 * Mounts under these paths are ignored, because desktops, sessions and container runtimes mount and unmount there all
 * the time.
 */
const transientPath =
  /^\/(?:dev|proc|sys|run|media|snap|tmp|var\/(?:run|tmp|snap))(?:\/|$)|\/(?:kubelet|docker|containers|containerd|lxc|lxd|incus|machines|rancher|schroot|\.zfs)\//;
/**
 * Matches mount paths that contain a generated id. Such mounts belong to a pod or a job, and are not expected to last.
 */
const generatedPath = /kubernetes\.io[~/]|[0-9a-f]{8}-[0-9a-f]{4}-|[0-9a-f]{32}/;

export function readDataMounts(files: Files): DataMounts | null {
  const all = parseMounts(files.read('/proc/self/mountinfo'));
  if (all.length === 0) return null;
  const text = files.read('/etc/fstab');
  const fstab = text === '' && files.stat('/etc/fstab')?.size !== 0 ? null : parseFstab(text);
  const automounts = all.filter(({ type }) => type === 'autofs').map(({ mountpoint }) => mountpoint);
  const mounts = new Map<string, DataMount>();
  for (const mount of all) {
    const { type, mountpoint } = mount;
    if (!diskType.test(type) && !otherDataType.test(type)) continue;
    const lifetime = isAutomount(mountpoint, automounts) ? 'never' : lifetimeOf(files, mount, fstab?.get(mountpoint));
    // Ignore a bind mount that Starling's own systemd sandbox has put on top of a real mount.
    if (lifetime !== 'never' || !mounts.has(mountpoint)) mounts.set(mountpoint, { ...mount, lifetime });
  }
  return { mounts: [...mounts.values()], fstab, automounts };
}

// oxlint-disable-next-line complexity
function lifetimeOf(files: Files, mount: Mount, configured: string | undefined): DataMount['lifetime'] {
  const { device, root, mountpoint: path, type, source, options } = mount;
  if (isOnDemand(configured ?? '')) return 'never';
  if (configured === undefined && path !== '/') {
    // Ignore bind mounts. Many belong to Starling's own systemd sandbox, and vanish when the node is started by hand.
    const isBindMount = root !== '/' && !options.split(',').includes(`subvol=${root}`);
    const isOfUser = /(?:^|,)user_id=[1-9]/.test(options);
    const isOfSnapshotOrGuest = type === 'zfs' && /@|\/subvol-/.test(source);
    // Ignore a tmpfs deep in the directory tree: services create such mounts temporarily for secrets and sockets.
    const isOfService = (type === 'tmpfs' && path.split('/').length > 3) || type === 'fuse.lxcfs';
    if (
      transientPath.test(path) ||
      generatedPath.test(path) ||
      isOfService ||
      isBindMount ||
      isOfUser ||
      isOfSnapshotOrGuest
    )
      return 'never';
  }
  // Do not alert when a USB disk is unplugged, unless the machine needs the disk to boot, as many single-board
  // computers do.
  const isRequired = path === '/' || (configured !== undefined && !/\bnofail\b/.test(configured));
  if (!isRequired && isOnUsb(files, device, source)) return 'never';
  return configured === undefined && type !== 'zfs' ? 'casual' : 'managed';
}

export function isAutomount(path: string, automounts: readonly string[]): boolean {
  return automounts.some((parent) => path === parent || path.startsWith(`${parent}/`));
}

/**
 * Returns true if the file system is on a USB disk, either directly or through an encrypted or logical volume. The
 * mount's `source` is checked too, because the device number of a Btrfs or FUSE mount does not identify its disk.
 */
function isOnUsb(machine: Files, device: string, source: string): boolean {
  const folders = [`/sys/dev/block/${device}`];
  if (source.startsWith('/dev/'))
    folders.push(`/sys/class/block/${(machine.readLink(source) || source).split('/').at(-1) ?? ''}`);
  const disks = folders.flatMap((folder) => [
    folder,
    ...machine.list(`${folder}/slaves`).map((disk) => `/sys/class/block/${disk}`),
  ]);
  return disks.some((disk) => /\/usb\d*\//.test(machine.readLink(disk)));
}

export function isOnDemand(fstabOptions: string): boolean {
  return /(?:^|,)(?:noauto|x-systemd\.automount)(?:,|$)/.test(fstabOptions);
}
