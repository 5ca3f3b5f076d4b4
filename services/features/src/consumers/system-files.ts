/**
 * Reads files in /proc and /sys. Cgroups and processes can vanish at any moment, so every error gives an empty result.
 */
import { closeSync, openSync, readdirSync, readlinkSync, readSync, statSync } from 'node:fs';

export interface SystemFiles {
  /** Returns the first 16 KiB of a file. */
  read(path: string): string;
  list(path: string): readonly string[];
  listDirectories(path: string): readonly string[];
  readLink(path: string): string;
  /** The inode number, or 0. A control group that is created again under its old path gets a new number. */
  inode(path: string): number;
}

const buffer = Buffer.allocUnsafe(16_384);

/** Returns a reader of the machine's system files. `root` is prepended to every path. */
export function openSystemFiles(root: string): SystemFiles {
  return {
    read: (path) => attempt(() => readStart(root + path), ''),
    list: (path) => attempt(() => readdirSync(root + path), []),
    listDirectories: (path) =>
      attempt(() => readdirSync(root + path, { withFileTypes: true }), []).flatMap((entry) =>
        entry.isDirectory() ? entry.name : [],
      ),
    readLink: (path) => attempt(() => readlinkSync(root + path), ''),
    inode: (path) => attempt(() => statSync(root + path).ino, 0),
  };
}

/** The number after `name` in a text with lines such as `anon 4096`; 0 if there is none. */
export function fieldOf(text: string, name: string): number {
  const start = text.startsWith(`${name} `) ? 0 : text.indexOf(`\n${name} `) + 1 || -1;
  return start < 0 ? 0 : Number.parseInt(text.slice(start + name.length, start + name.length + 24), 10) || 0;
}

function readStart(path: string): string {
  const file = openSync(path, 'r');
  try {
    let length = 0;
    // A short read does not prove the end of a /proc file, because the kernel returns at most one page per read. Read
    // on as long as the last chunk was large.
    for (let count = buffer.length; count > 3_072 && length < buffer.length; length += count)
      count = readSync(file, buffer, length, buffer.length - length, null);
    return buffer.toString('utf8', 0, length);
  } finally {
    closeSync(file);
  }
}

function attempt<T>(act: () => T, fallback: T): T {
  try {
    return act();
  } catch {
    return fallback;
  }
}
