/**
 * Reads the machine's files, and runs its programs.
 *
 * What is absent or closed to this user gives an empty result, because processes, control groups and devices come and go.
 * Any other failure throws a `ReadError`. A feature wraps its reads in `orUnknown`, and keeps what it knew if the result is
 * null.
 *
 * A reader whose empty result would pass for "no fault" returns a `Result` instead: its data, or the reason why it has none.
 */
import type { Now } from '@starling/gossip';
import type { Scheduler } from '@starling/runtime';
import { isAbsence, orUnknown, ReadError, reasonOf, Unmeasurable } from './errors.ts';
import type { FileStatus, Host, ReadOptions } from './host.ts';

/** The data of a source, or the reason why there is none, in words for people: "ss is not installed". */
export type Result<Value> = { readonly ok: true; readonly value: Value } | Unknown;

export interface Unknown {
  readonly ok: false;
  readonly reason: string;
  /** True if the source is missing or forbidden, so that another attempt will not help. */
  readonly isAbsent?: boolean;
}

/** Listing 500 interfaces takes 20 ms, so the features of one scan share a list of more than this many. */
const manyInterfaces = 50;
const slowListingKeptMs = 25_000;

export function known<Value>(value: Value): Result<Value> {
  return { ok: true, value };
}

export function unknown(reason: string): Unknown {
  return { ok: false, reason };
}

/** Turns a `ReadError` into its reason: `promise.catch(unknownIfUnread)`. */
export function unknownIfUnread(error: unknown): Unknown {
  if (error instanceof ReadError) return unknown(error.message);
  throw error;
}

export interface Files {
  /**
   * The path at which the host's file system is mounted in this container; empty outside of containers. The functions below
   * prepend this path themselves.
   */
  readonly root: string;
  /** The underlying calls, for the files of this process itself, which are not below `root`. */
  readonly host: Host;
  /** The clock and the scheduler that limit the duration of reads. */
  readonly clock: { now(): Now };
  readonly scheduler: Scheduler;
  /** Blocks the node, so use it only for small local files and for files that the kernel answers from memory. */
  readonly read: (path: string, options?: ReadOptions) => string;
  /** Reads like `read`, but throws `Unmeasurable` if the file is absent or closed. */
  readonly readRequired: (path: string) => string;
  /** Returns true if a file or folder exists, but is closed to this user. Blocks the node as `read` does. */
  readonly isClosed: (path: string) => boolean;
  /** Reads a large file, or a file behind which a driver may wait for a lock or a device. The text is trimmed. */
  readonly readAsync: (path: string) => Promise<string>;
  readonly list: (path: string) => readonly string[];
  readonly listDirectories: (path: string) => readonly string[];
  readonly readLink: (path: string) => string;
  readonly stat: (path: string) => FileStatus | null;
  /** Calls `onChange` with the name of each entry that appears in a directory or leaves it, if the kernel allows that. */
  readonly watch: (path: string, onChange: (name: string) => void) => void;
  /** Runs a program, and resolves to its output or to the reason why there is none. */
  readonly runProgram: (program: string, args: readonly string[]) => Promise<Result<string>>;
  /** Returns the network interfaces of this process, or null if a sandbox forbids listing them. */
  readonly interfaces: () => ReturnType<Host['interfaces']> | null;
  /** Returns the time since the boot, including the time in which the machine was suspended. */
  readonly uptimeMs: () => number;
  /** The random id of this boot; empty if the kernel has none. */
  readonly bootId: string;
}

export type MachineOptions = Pick<Files, 'host' | 'root' | 'clock' | 'scheduler'>;

export function openFiles({ host, root, clock, scheduler }: MachineOptions): Files {
  const attempt = <Value>(path: string, call: (fullPath: string) => Value, absent: Value): Value => {
    try {
      return call(root + path);
    } catch (error) {
      return ifAbsent(error, path, absent);
    }
  };
  // In a container, /proc/self has the network and the mounts of the container, and /proc/1 has the machine's.
  const ofFirstProcess = (path: string): string =>
    root === '' ? path : path.replace(/^\/proc\/(?:self\/(?=mountinfo)|(?=net\/))/, '/proc/1/');
  const read = (path: string, options?: ReadOptions): string => {
    const readFile = (file: string): string => attempt(file, (fullPath) => host.read(fullPath, options), '');
    const preferred = ofFirstProcess(path);
    return readFile(preferred) || (preferred === path ? '' : readFile(path));
  };
  let latestInterfaces: { readonly atMs: number; readonly value: ReturnType<Files['interfaces']> } | undefined;
  const interfaces: Files['interfaces'] = () => {
    const nowMs = clock.now().monotonicMs;
    if (latestInterfaces !== undefined && nowMs - latestInterfaces.atMs < slowListingKeptMs)
      return latestInterfaces.value;
    const value = orUnknown(() => attempt('', () => host.interfaces(), null));
    latestInterfaces = Object.keys(value ?? {}).length > manyInterfaces ? { atMs: nowMs, value } : undefined;
    return value;
  };
  return {
    root,
    host,
    clock,
    scheduler,
    read,
    readRequired: (path) => {
      try {
        return read(path) || host.read(root + path);
      } catch (error) {
        if (!isAbsence(error)) throw error;
        const isMissing = (error as NodeJS.ErrnoException).code === 'ENOENT';
        throw new Unmeasurable(isMissing ? `this machine has no ${path}` : `${path}: ${reasonOf(error)}`);
      }
    },
    isClosed: (path) => {
      try {
        host.read(root + path);
        return false;
      } catch (error) {
        return ['EACCES', 'EPERM'].includes((error as NodeJS.ErrnoException).code ?? '');
      }
    },
    readAsync: async (path) => {
      let text = '';
      for (const file of new Set([ofFirstProcess(path), path]))
        text ||= await host.readAsync(root + file).catch((error: unknown) => ifAbsent(error, file, ''));
      return text.trim();
    },
    list: (path) => attempt(path, host.list.bind(host), []),
    listDirectories: (path) => attempt(path, host.listDirectories.bind(host), []),
    readLink: (path) => attempt(path, host.readLink.bind(host), ''),
    stat: (path) => attempt<FileStatus | null>(path, host.stat.bind(host), null),
    watch: (path, onChange) => void orUnknown(() => attempt(path, (full) => host.watch(full, onChange), undefined)),
    runProgram: async (program, args) => {
      if (root !== '') return { ...unknown(`the node runs in a container, without ${program}`), isAbsent: true };
      return host.run(program, args).then(known, (error: unknown) => describeFailedRun(program, error));
    },
    interfaces,
    uptimeMs: () =>
      1_000 * Number.parseFloat(orUnknown(() => read('/proc/uptime')) ?? '') ||
      (orUnknown(() => attempt('', () => host.uptimeMs(), null)) ?? host.monotonicMs()),
    bootId: orUnknown(() => read('/proc/sys/kernel/random/boot_id').trim()) ?? '',
  };
}

function describeFailedRun(program: string, error: unknown): Unknown {
  const isMissing = (error as NodeJS.ErrnoException).code === 'ENOENT';
  const reason = isMissing ? `${program} is not installed` : reasonOf(error);
  return { ...unknown(reason.startsWith(program) ? reason : `${program}: ${reason}`), isAbsent: isAbsence(error) };
}

function ifAbsent<Value>(error: unknown, path: string, absent: Value): Value {
  if (isAbsence(error)) return absent;
  throw new ReadError(`${path}: ${reasonOf(error)}`);
}

/** Returns the number after `name` in a text with lines such as `anon 4096`; 0 if there is none. */
export function fieldOf(text: string, name: string): number {
  const start = text.startsWith(`${name} `) ? 0 : text.indexOf(`\n${name} `) + 1 || -1;
  return start < 0 ? 0 : Number.parseInt(text.slice(start + name.length, start + name.length + 24), 10) || 0;
}
