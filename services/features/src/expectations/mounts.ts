/** Observes the mounts that hold data, and whether their file systems still answer. */
import { truncateText } from '@starling/gossip/format';
import { earnMs, type Entry, type Sighting, type AbsenceVerdict } from './ledger.js';
import type { MachineAccess } from './machine-access.js';
import type { Observer } from './observer.js';
import { maxNameBytes } from './record.js';
import type { Systemd } from './systemd.js';

interface Mount {
  /** The device number of the file system, as `major:minor`. */
  readonly device: string;
  /** Which directory of the file system is mounted; `/` unless this is a bind mount or a subvolume. */
  readonly root: string;
  readonly path: string;
  readonly type: string;
  readonly source: string;
  readonly options: string;
}

/**
 * The file system types that are safe to check with `stat`: they answer from memory, so a dead disk cannot block the
 * call.
 */
const diskType = /^(?:xfs|ext[234]|btrfs|f2fs|bcachefs|jfs)$/;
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
const statDeadlineMs = 5_000;

export class MountObserver implements Observer {
  readonly kind = 'mount';
  readonly #machine: MachineAccess;
  readonly #systemd: Systemd;
  /** The mount points that have been seen as ZFS datasets since this process started. */
  #datasets: ReadonlySet<string> = new Set();
  /** The options of each mount point in /etc/fstab. Null if that file cannot be read. */
  #fstab: ReadonlyMap<string, string> | null = null;
  #automounts: readonly string[] = [];
  #isStatPending = false;

  constructor(machine: MachineAccess, systemd: Systemd) {
    this.#machine = machine;
    this.#systemd = systemd;
  }

  async observe(known: readonly Readonly<Entry>[]): Promise<Sighting[] | null> {
    const all = parseMounts(this.#machine.read('/proc/self/mountinfo') ?? '');
    if (all.length === 0) return null;
    this.#fstab = parseFstab(this.#machine.read('/etc/fstab'));
    this.#automounts = all.filter(({ type }) => type === 'autofs').map(({ path }) => path);
    this.#datasets = new Set([
      ...known.map(({ name }) => name).filter((name) => this.#datasets.has(name)),
      ...all.filter(({ type }) => type === 'zfs').map(({ path }) => nameOf(path)),
    ]);
    const sightings = new Map<string, Sighting>();
    for (const mount of all) {
      if (!diskType.test(mount.type) && !otherDataType.test(mount.type)) continue;
      const name = nameOf(mount.path);
      const neededMs = this.#earnMsOf(mount);
      // Ignore a bind mount that Starling's own systemd sandbox has put on top of a real mount.
      if (neededMs === earnMs.never && sightings.has(name)) continue;
      const isChecked = neededMs !== earnMs.never && diskType.test(mount.type);
      const traits = { isConfigured: this.#fstab?.has(mount.path) === true };
      sightings.set(name, { name, earnMs: neededMs, traits, fault: isChecked ? await this.#faultOf(mount) : null });
    }
    return [...sightings.values()];
  }

  async explain(absent: readonly Readonly<Entry>[]): Promise<Map<string, AbsenceVerdict>> {
    const configured = [...(this.#fstab ?? [])].flatMap(([path, options]) => (isOnDemand(options) ? [] : nameOf(path)));
    const isRemoved = ({ name, traits }: Entry): boolean =>
      this.#isAutomount(name) || (traits.isConfigured === true && this.#fstab !== null && !configured.includes(name));
    const isInTransition = await this.#systemd.isInTransition();
    const verdictOf = (entry: Entry): AbsenceVerdict => {
      if (isRemoved(entry)) return 'removed';
      // An unmounted ZFS dataset may have been destroyed on purpose. ZFS does not use /etc/fstab, so the node cannot
      // tell.
      const isUnmountedDataset = entry.state === 'stopped' || (!isInTransition && this.#datasets.has(entry.name));
      if (isUnmountedDataset && entry.traits.isConfigured !== true) return 'ambiguous';
      // During a boot, treat a missing mount as still starting: a file system check or a file server can take minutes.
      return isInTransition ? 'starting' : 'unexplained';
    };
    return new Map(absent.map((entry) => [entry.name, verdictOf(entry)]));
  }

  #earnMsOf({ device, root, path, type, source, options }: Mount): number {
    const configured = this.#fstab?.get(path);
    if (isOnDemand(configured ?? '') || this.#isAutomount(path)) return earnMs.never;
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
        return earnMs.never;
    }
    // Do not alert when a USB disk is unplugged, unless the machine needs the disk to boot, as many single-board
    // computers do.
    const isRequired = path === '/' || (configured !== undefined && !/\bnofail\b/.test(configured));
    if (!isRequired && this.#isOnUsb(device, source)) return earnMs.never;
    return configured === undefined && type !== 'zfs' ? earnMs.casual : earnMs.managed;
  }

  #isAutomount(path: string): boolean {
    return this.#automounts.some((parent) => path === parent || path.startsWith(`${parent}/`));
  }

  /**
   * Returns true if the file system is on a USB disk, either directly or through an encrypted or logical volume. The
   * mount's `source` is checked too, because the device number of a Btrfs or FUSE mount does not identify its disk.
   */
  #isOnUsb(device: string, source: string): boolean {
    const machine = this.#machine;
    const folders = [`/sys/dev/block/${device}`];
    if (source.startsWith('/dev/'))
      folders.push(`/sys/class/block/${(machine.readLink(source) || source).split('/').at(-1) ?? ''}`);
    const disks = folders.flatMap((folder) => [
      folder,
      ...machine.list(`${folder}/slaves`).map((disk) => `/sys/class/block/${disk}`),
    ]);
    return disks.some((disk) => /\/usb\d*\//.test(machine.readLink(disk)));
  }

  /**
   * Checks a mount with `stat`. Unlike reading the free space, `stat` fails on an XFS that has shut down after errors.
   * Only one call is pending at a time.
   */
  async #faultOf({ path }: Mount): Promise<Sighting['fault']> {
    if (this.#isStatPending) return undefined;
    this.#isStatPending = true;
    return new Promise((resolve) => {
      const deadline = setTimeout(() => resolve(undefined), statDeadlineMs).unref();
      void this.#machine.statError(path).then((code) => {
        this.#isStatPending = false;
        clearTimeout(deadline);
        resolve(code === 'EIO' ? 'answers with I/O errors' : null);
      });
    });
  }
}

function nameOf(path: string): string {
  return truncateText(path, maxNameBytes);
}

function isOnDemand(fstabOptions: string): boolean {
  return /(?:^|,)(?:noauto|x-systemd\.automount)(?:,|$)/.test(fstabOptions);
}

function parseMounts(mountinfo: string): Mount[] {
  return [...mountinfo.matchAll(/^\d+ \d+ (\S+) (\S+) (\S+) .*? - (\S+) (\S*) (\S+)/gm)].map(
    ([, device = '', root = '', path = '', type = '', source = '', options = '']) => ({
      device,
      root,
      path: unescapeOctal(path),
      type,
      source,
      options,
    }),
  );
}

function parseFstab(text: string | null): ReadonlyMap<string, string> | null {
  if (text === null) return null;
  const lines = [...text.matchAll(/^[ \t]*[^#\s]\S*[ \t]+(\/\S*)(?:[ \t]+\S+[ \t]+(\S+))?/gm)];
  return new Map(lines.map(([, path = '', options = '']) => [unescapeOctal(path).replace(/(?<=.)\/+$/, ''), options]));
}

/** Decodes a mount path, in which the kernel and /etc/fstab write white space and backslashes as octal escapes. */
function unescapeOctal(text: string): string {
  return text.replace(/\\([0-7]{3})/g, (_, code: string) => String.fromCharCode(Number.parseInt(code, 8)));
}
