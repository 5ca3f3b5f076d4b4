/**
 * Tells a file system that an error has made read-only from a file system that an administrator has remounted.
 *
 * The table of mounts cannot tell: Debian's Linux 6.1 keeps `rw` there after ext4 has stopped writing. So for ext4, the node
 * asks whether the kernel has recorded an error since the file system was mounted, and whether that error stops writes.
 */
import { basename } from 'node:path';
import type { Files } from '../machine/files.ts';
import type { Mount } from '../machine/mount-table.ts';

interface Ext4Mount {
  /** The kernel's name of the device, such as `dm-0`. */
  readonly name: string;
  /** The inode of the directory in /sys/fs/ext4, which is new after each mount. The kernel reuses the id of a mount. */
  readonly inode: number;
  /** A Unix time that is later than all errors of earlier mounts. The superblock keeps errors until the next `fsck`. */
  readonly sinceMs: number;
  /** The Unix time of the last reading at which the file system took writes. */
  writableAtMs: number;
  isForced: boolean;
}

/** The value `EXT4_ERR_EROFS` of `last_error_errcode`, with which an aborted journal rejects a write. */
const readOnlyErrorCode = '8';
/** An error after which a file system has taken writes for this long does not explain a later read-only state. */
const survivedMs = 30_000;

export class ForcedReadOnly {
  readonly #machine: Files;
  /** The mounted ext4 file systems by device number. Null before the first reading. */
  #known: ReadonlyMap<string, Ext4Mount> | null = null;

  constructor(machine: Files) {
    this.#machine = machine;
  }

  /** Returns the device numbers of the file systems that are read-only because of an error, or for an unknown reason. */
  find(mounts: readonly Mount[]): ReadonlySet<string> {
    const known = new Map<string, Ext4Mount>();
    const forced = mounts.filter((mount) => {
      // XFS shuts down after an error, and never becomes read-only by itself.
      if (mount.type === 'xfs') return false;
      const ext4 = mount.type.startsWith('ext') ? this.#identify(mount) : null;
      if (ext4 === null) return mount.isReadOnly === true;
      known.set(mount.device, ext4);
      ext4.isForced ||= this.#hasStoppedWriting(mount, ext4);
      if (!ext4.isForced && mount.isReadOnly !== true) ext4.writableAtMs = this.#machine.clock.now().wallMs;
      return ext4.isForced;
    });
    this.#known = known;
    return new Set(forced.map(({ device }) => device));
  }

  #identify({ device, source }: Mount): Ext4Mount | null {
    const { readLink, stat, clock, uptimeMs } = this.#machine;
    const before = this.#known?.get(device);
    // The link vanishes with a disk that is unplugged.
    const name = basename(readLink(`/sys/dev/block/${device}`)) || (before?.name ?? basename(source));
    const inode = stat(`/sys/fs/ext4/${name}`)?.ino;
    if (inode === undefined) return null;
    if (inode === before?.inode) return before;
    const sinceMs = clock.now().wallMs - (this.#known === null ? uptimeMs() : 0);
    return { name, inode, sinceMs, writableAtMs: sinceMs, isForced: false };
  }

  #hasStoppedWriting({ options, isReadOnly }: Mount, { name, sinceMs, writableAtMs }: Ext4Mount): boolean {
    const { read } = this.#machine;
    const lastError = (field: string): string => read(`/sys/fs/ext4/${name}/last_error_${field}`).trim();
    if (/\b(?:emergency_ro|shutdown)\b/.test(options)) return true;
    const errorAtMs = 1_000 * Number(lastError('time'));
    if (errorAtMs <= sinceMs) return false;
    if (isReadOnly === true && errorAtMs > writableAtMs - survivedMs) return true;
    // An aborted journal stops all writes even with `errors=continue`.
    const isJournalAborted =
      lastError('func') === 'ext4_journal_check_start' || lastError('errcode') === readOnlyErrorCode;
    return isJournalAborted || read(`/proc/fs/ext4/${name}/options`).includes('errors=remount-ro');
  }
}
