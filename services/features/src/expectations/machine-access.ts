/** Access to the machine's files and programs. Files can vanish at any moment, so every error gives an empty result. */
import { execFile } from 'node:child_process';
import { closeSync, constants, openSync, readdirSync, readlinkSync, readSync, statSync, watch } from 'node:fs';
import { readFile, stat } from 'node:fs/promises';
import { StringDecoder } from 'node:string_decoder';

export interface MachineAccess {
  /**
   * Reads a file in chunks, stopping early if `isEnough` returns true. Returns null if the file is unreadable or over 4
   * MiB.
   */
  read(path: string, isEnough?: (chunk: string) => boolean): string | null;
  /**
   * Reads a file without blocking the event loop. Use this for large files, and for /sys files whose driver may be
   * slow.
   */
  readAsync(path: string): Promise<string | null>;
  list(path: string): readonly string[];
  readLink(path: string): string;
  modifiedMs(path: string): number | null;
  /** Calls `onChange` with the name of each entry that appears in a directory or leaves it, if the kernel allows that. */
  watch(path: string, onChange: (name: string) => void): void;
  /** Returns the error code of `stat`, or null if the call succeeds. */
  statError(path: string): Promise<string | null>;
  /**
   * Runs a program and returns its output. Returns null if the program is missing or fails, or if the node is in a
   * container.
   */
  run(program: string, args: readonly string[]): Promise<string | null>;
}

const buffer = Buffer.allocUnsafe(65_536);
const maxFileBytes = 4 * 1_024 * 1_024;
const programTimeoutMs = 5_000;

/** Returns access to the machine's files and programs. `root` is prepended to every path. */
export function openMachineAccess(root: string): MachineAccess {
  // Prefer /proc/1 to /proc/self. In a container that can see the host's processes, /proc/1 shows the host's network
  // and mounts, while /proc/self shows only the container's.
  const pathsOf = (path: string): string[] => {
    const ofFirstProcess = root === '' ? path : path.replace(/^\/proc\/(?:self\/(?=mountinfo)|(?=net\/))/, '/proc/1/');
    return [...new Set([root + ofFirstProcess, root + path])];
  };
  return {
    read: (path, isEnough) =>
      pathsOf(path).reduce<string | null>((text, file) => text ?? attempt(() => readUntil(file, isEnough), null), null),
    readAsync: async (path) => {
      let text: string | null = null;
      for (const file of pathsOf(path)) text ??= await readFile(file, 'utf8').catch(() => null);
      return text;
    },
    list: (path) => attempt(() => readdirSync(root + path), []),
    readLink: (path) => attempt(() => readlinkSync(root + path), ''),
    modifiedMs: (path) => attempt(() => statSync(root + path, { throwIfNoEntry: false })?.mtimeMs ?? null, null),
    watch: (path, onChange) => {
      const listener = (_event: string, name: string | null): void => onChange(name ?? '');
      attempt(() => watch(root + path, { persistent: false }, listener).on('error', () => undefined), null);
    },
    statError: (path) =>
      stat(root + path).then(
        () => null,
        (error: unknown) => (error as NodeJS.ErrnoException).code ?? 'unknown',
      ),
    run: (program, args) => (root === '' ? runProgram(program, args) : Promise.resolve(null)),
  };
}

function readUntil(path: string, isEnough?: (chunk: string) => boolean): string | null {
  const file = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
  try {
    const decoder = new StringDecoder('utf8');
    let text = '';
    while (text.length <= maxFileBytes) {
      const count = readSync(file, buffer, 0, buffer.length, null);
      const chunk = decoder.write(buffer.subarray(0, count));
      text += chunk;
      if (count === 0 || isEnough?.(chunk) === true) return text;
    }
    return null;
  } finally {
    closeSync(file);
  }
}

function runProgram(program: string, args: readonly string[]): Promise<string | null> {
  const env = { PATH: `${process.env['PATH'] ?? '/usr/bin'}:/usr/bin:/bin:/usr/sbin:/sbin`, LC_ALL: 'C' };
  return new Promise((resolve) => {
    // Give up after a deadline of our own, because a process in uninterruptible sleep does not exit even when it is
    // killed.
    const deadline = setTimeout(() => resolve(null), 2 * programTimeoutMs).unref();
    const options = { env, timeout: programTimeoutMs, maxBuffer: maxFileBytes };
    const finish = (output: string | null): void => {
      clearTimeout(deadline);
      resolve(output);
    };
    try {
      execFile(program, args, options, (error, output) => finish(error === null ? output : null));
    } catch {
      // Node.js throws at once if the machine lacks the memory for a new process.
      finish(null);
    }
  });
}

function attempt<T>(act: () => T, fallback: T): T {
  try {
    return act();
  } catch {
    return fallback;
  }
}
