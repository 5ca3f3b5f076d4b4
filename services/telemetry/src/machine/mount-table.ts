/** Parses the mounts of a machine (proc_pid_mountinfo(5)) and its /etc/fstab. */
import type { ByteString, Host } from './host.ts';

export interface Mount {
  /** The device number of the file system, as `major:minor`. */
  readonly device: string;
  /** Which directory of the file system is mounted; `/` unless this is a bind mount or a subvolume. */
  readonly root: string;
  readonly mountpoint: string;
  /** The type may have a subtype after a dot, as in `fuse.sshfs`. */
  readonly type: string;
  /** Such as `/dev/sda1` or `server:/export`. */
  readonly source: string;
  /** The options of the superblock, which all mounts of the file system share. */
  readonly options: string;
  /** Undefined where the machine does not say. */
  readonly isReadOnly: boolean | undefined;
}

/** Several collectors and features read the table, which rarely changes. */
let lastParsed: { readonly text: string; readonly mounts: readonly Mount[] } = { text: '', mounts: [] };

/** Parses /proc/self/mountinfo, which lists the mounts in the order in which they were mounted. */
export function parseMounts(text: string): readonly Mount[] {
  if (text !== lastParsed.text) lastParsed = { text, mounts: parseTable(text) };
  return lastParsed.mounts;
}

/** Reads the mounts for system calls: each path of the result is a `ByteString`. */
export function readRawMounts(read: Host['read']): readonly Mount[] {
  return parseMounts(read('/proc/self/mountinfo', { encoding: 'latin1' }));
}

export function toByteString(text: string): ByteString {
  return Buffer.from(text).toString('latin1');
}

function parseTable(text: string): readonly Mount[] {
  return text.split('\n').flatMap((line) => {
    const [mount = '', fileSystem] = line.split(' - ');
    const [, , device, root = '', mountpoint] = mount.split(' ');
    const [type, source = '', options = ''] = fileSystem?.split(' ') ?? [];
    if (device === undefined || mountpoint === undefined || type === undefined) return [];
    // Use the superblock options, not the mount options: systemd and containers mount writable file systems
    // read-only for a service.
    // Since Linux 6.15, ext4 has options of its own for a file system that an error made read-only.
    const isReadOnly = /(?:^|,)(?:ro|emergency_ro|shutdown)(?:,|$)/.test(options);
    return [{ device, root, mountpoint: unescapeOctal(mountpoint), type, source, options, isReadOnly }];
  });
}

/** Returns the options of each mount point in /etc/fstab. */
export function parseFstab(text: string): ReadonlyMap<string, string> {
  const lines = [...text.matchAll(/^[ \t]*[^#\s]\S*[ \t]+(\/\S*)(?:[ \t]+\S+[ \t]+(\S+))?/gm)];
  return new Map(lines.map(([, path = '', options = '']) => [unescapeOctal(path).replace(/(?<=.)\/+$/, ''), options]));
}

/** Decodes a mount path, in which the kernel and /etc/fstab write white space and backslashes as octal escapes. */
function unescapeOctal(text: string): string {
  return text.replace(/\\([0-7]{3})/g, (_, code: string) => String.fromCharCode(Number.parseInt(code, 8)));
}
