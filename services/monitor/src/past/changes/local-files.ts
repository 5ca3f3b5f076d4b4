/**
 * Reads the times at which files were changed, and never their content.
 *
 * A call to a dead network mount may never return. This reader therefore checks every step of a path against the table of
 * mounts, follows symbolic links itself, and touches only local file systems. It makes one asynchronous call at a time, so a
 * local disk that hangs holds one thread of Node.js and does not stop the node.
 */
import { posix } from 'node:path';
import { type Files, parseMounts, type PathStatus } from '@starling/telemetry/machine';

export interface FileEntry extends PathStatus {
  /** The path on the machine. None of its folders is a link. */
  readonly path: string;
}

export interface WalkOptions {
  readonly maxEntries: number;
  readonly maxDepth?: number;
  /** Returns true for a path that is neither returned nor entered. */
  readonly skips?: (path: string) => boolean;
}

export const scanLimits = { calls: 15_000, durationMs: 8_000 } as const;

const localTypes = /^(?:ext[234]|xfs|btrfs|zfs|bcachefs|f2fs|ubifs|jffs2|vfat|squashfs|erofs|overlay|tmpfs|rootfs)$/;
const maxLinksInPath = 8;

/** One instance serves one scan, and holds the budget of that scan. */
export class LocalFiles {
  /** Why some files were left out, or null. */
  gap: string | null = null;
  /** The folders that were left out because other file systems than the known local types are mounted there. */
  readonly skippedMounts: Set<string> = new Set();
  readonly #files: Files;
  readonly #deadlineMs: number;
  /** The mount points that must not be touched, as this process sees them. Null if the table of mounts is unknown. */
  readonly #remoteMounts: ReadonlySet<string> | null;
  readonly #entries = new Map<string, FileEntry | null>();
  #callsLeft: number = scanLimits.calls;

  constructor(files: Files) {
    this.#files = files;
    this.#deadlineMs = files.clock.now().monotonicMs + scanLimits.durationMs;
    this.#remoteMounts = readRemoteMounts(files);
    if (this.#remoteMounts === null) this.gap = 'the table of mounts cannot be read';
  }

  /** Follows a path. Returns the links on the way, and the entry at the end, which is null if it cannot be reached. */
  async resolve(path: string): Promise<{ readonly links: FileEntry[]; readonly entry: FileEntry | null }> {
    const links: FileEntry[] = [];
    const remaining = path.split('/');
    let current = '/';
    for (let name = remaining.shift(); name !== undefined; name = remaining.shift()) {
      const next = posix.join(current, name);
      const entry = await this.inspect(next);
      if (entry === null || links.length > maxLinksInPath) return { links, entry: null };
      if (entry.target === undefined) {
        current = next;
        continue;
      }
      links.push(entry);
      remaining.unshift(...entry.target.split('/'));
      if (entry.target.startsWith('/')) current = '/';
    }
    return { links, entry: await this.inspect(current) };
  }

  /** Returns the entries below a folder, the shallow entries first. Links are returned, but not followed. */
  async walk(folder: string, { maxEntries, maxDepth = Infinity, skips }: WalkOptions): Promise<FileEntry[]> {
    const entries: FileEntry[] = [];
    // The iterator of an array also visits the items that the loop appends.
    const folders = [{ path: folder, depth: 1 }];
    for (const { path, depth } of folders)
      for (const name of await this.#list(path)) {
        const child = `${path}/${name}`;
        if (skips?.(child) === true) continue;
        if (entries.length >= maxEntries) return entries;
        const entry = await this.inspect(child);
        if (entry !== null) entries.push(entry);
        if (entry?.type === 'folder' && depth < maxDepth) folders.push({ path: child, depth: depth + 1 });
      }
    return entries;
  }

  /** Returns null for a path that is absent, closed to this user or not local. None of its folders may be a link. */
  async inspect(path: string): Promise<FileEntry | null> {
    const known = this.#entries.get(path);
    if (known !== undefined) return known;
    const { host, root } = this.#files;
    const status = this.#mayTouch(path) ? await host.inspect?.(root + path).catch(() => undefined) : undefined;
    const entry = status === undefined ? null : { ...status, path };
    this.#entries.set(path, entry);
    return entry;
  }

  async #list(path: string): Promise<readonly string[]> {
    const { host, root } = this.#files;
    return this.#mayTouch(path) ? host.listAsync(root + path).catch(() => []) : [];
  }

  #mayTouch(path: string): boolean {
    if (this.#remoteMounts === null) return false;
    const { root, clock } = this.#files;
    for (let folder = path; ; folder = posix.dirname(folder)) {
      if (this.#remoteMounts.has(folder === '/' ? root || '/' : root + folder)) {
        this.skippedMounts.add(folder);
        return false;
      }
      if (folder === '/') break;
    }
    if (this.#callsLeft-- <= 0) this.gap = `a scan reads at most ${scanLimits.calls} files`;
    else if (clock.now().monotonicMs > this.#deadlineMs) this.gap = 'the scan took too long';
    else return true;
    return false;
  }
}

/** An automount counts as remote even while a local file system is mounted on it, because that mount may expire. */
function readRemoteMounts({ host }: Files): ReadonlySet<string> | null {
  try {
    const mounts = parseMounts(host.read('/proc/self/mountinfo'));
    const remote = mounts.filter(({ type }) => !localTypes.test(type));
    return mounts.length === 0 ? null : new Set(remote.map(({ mountpoint }) => mountpoint));
  } catch {
    return null;
  }
}
