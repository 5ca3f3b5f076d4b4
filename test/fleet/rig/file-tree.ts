/** The files of a made-up machine. A file's content may be a function, which is called at each read. */
import type { FileStatus } from '@starling/telemetry/machine';
import type { Host } from '../../../services/telemetry/src/machine/host.ts';

export type Content = string | (() => string);

interface Entry {
  content?: Content;
  target?: string;
  children?: Set<string>;
  readonly ino: number;
  mtimeMs: number;
}

const errors = new Map<string, Error>();

/** Returns an error as Node.js throws it. The errors are reused, because a stack trace costs more than a read. */
export function systemError(code: string): Error {
  const error = errors.get(code) ?? Object.assign(new Error(code), { code });
  errors.set(code, error);
  return error;
}

export class FileTree {
  /** The error code with which every access to a path fails. A mount with the code `no-answer` hangs. */
  readonly failures = new Map<string, string>();
  /** The listeners for the entries of a directory. The end of the node's process clears them. */
  readonly watchers = new Map<string, ((name: string) => void)[]>();
  readonly #entries = new Map<string, Entry>();
  readonly #wallMs: () => number;
  #lastInode = 0;

  constructor(wallMs: () => number) {
    this.#wallMs = wallMs;
  }

  write(path: string, content: Content): void {
    Object.assign(this.#create(path), { content, mtimeMs: this.#wallMs() });
    this.#notify(path);
  }

  append(path: string, text: string): void {
    this.write(path, (this.has(path) ? this.read(path) : '') + text);
  }

  link(path: string, target: string): void {
    Object.assign(this.#create(path), { target, mtimeMs: this.#wallMs() });
    this.#notify(path);
  }

  makeDirectory(path: string): void {
    this.#create(path).children ??= new Set();
  }

  /** Removes a file, or a directory with its content. */
  remove(path: string): void {
    const entry = this.#entries.get(path);
    if (entry === undefined) return;
    for (const name of [...(entry.children ?? [])]) this.remove(`${path}/${name}`);
    this.#entries.delete(path);
    const [directory, name] = split(path);
    const parent = this.#require(directory);
    parent.children?.delete(name);
    parent.mtimeMs = this.#wallMs();
    this.#notify(path);
  }

  /** Renames a file, which keeps its inode. */
  rename(path: string, newPath: string): void {
    const entry = this.#require(path);
    this.remove(path);
    this.#create(newPath);
    this.#entries.set(newPath, entry);
  }

  has(path: string): boolean {
    return this.#entries.has(path);
  }

  read(path: string): string {
    const { content } = this.#require(path);
    if (content === undefined) throw systemError('EISDIR');
    return typeof content === 'string' ? content : content();
  }

  list(path: string): string[] {
    const { children, content } = this.#require(path);
    if (content !== undefined) throw systemError('ENOTDIR');
    return [...(children ?? [])];
  }

  listDirectories(path: string): string[] {
    return this.list(path).filter((name) => this.#entries.get(`${path}/${name}`)?.children !== undefined);
  }

  readLink(path: string): string {
    const { target } = this.#require(path);
    if (target === undefined) throw systemError('EINVAL');
    return target;
  }

  stat(path: string): FileStatus {
    const { ino, mtimeMs, content, children } = this.#require(path);
    return { ino, mtimeMs, size: typeof content === 'string' ? Buffer.byteLength(content) : (children?.size ?? 0) };
  }

  inspect(path: string): Awaited<ReturnType<NonNullable<Host['inspect']>>> {
    const { mtimeMs: ctimeMs, children, target } = this.#require(path);
    const { size } = this.stat(path);
    if (target !== undefined) return { type: 'link', ctimeMs, size, target };
    return { type: children === undefined ? 'file' : 'folder', ctimeMs, size };
  }

  /** Makes the configuration and the programs as old as on a machine that was set up long before its node. */
  backdate(ageMs: number): void {
    for (const [path, entry] of this.#entries)
      if (/^\/(?:etc|lib|srv|opt|usr|home)(?:\/|$)/.test(path)) entry.mtimeMs -= ageMs;
  }

  #require(path: string): Entry {
    const entry = this.#entries.get(path.endsWith('/') ? path.slice(0, -1) : path);
    if (entry === undefined || this.failures.has(path)) throw systemError(this.failures.get(path) ?? 'ENOENT');
    return entry;
  }

  #create(path: string): Entry {
    const existing = this.#entries.get(path);
    if (existing !== undefined) return existing;
    const entry = { ino: ++this.#lastInode, mtimeMs: this.#wallMs() };
    this.#entries.set(path, entry);
    if (path === '') return entry;
    const [directory, name] = split(path);
    const parent = this.#create(directory);
    (parent.children ??= new Set()).add(name);
    parent.mtimeMs = entry.mtimeMs;
    return entry;
  }

  #notify(path: string): void {
    const [directory, name] = split(path);
    for (const watcher of this.watchers.get(directory) ?? []) watcher(name);
  }
}

function split(path: string): [directory: string, name: string] {
  const index = path.lastIndexOf('/');
  return [path.slice(0, index), path.slice(index + 1)];
}
