/**
 * The calls of the operating system through which a node observes its machine. A test replaces them by a made-up machine.
 * Collectors and features use `Machine` (machine.ts), which is built on these calls.
 *
 * Paths are absolute, as this process sees them. A call that fails throws or rejects as Node.js does, with a `code` such as
 * `ENOENT`.
 */
import type { NetworkInterfaceInfo } from 'node:os';

export interface Host {
  readonly system: SystemInfo;
  /** Blocks the node, so use it only for small local files and for files that the kernel answers from memory. */
  read(path: string, options?: ReadOptions): string;
  /** Reads a large file, or a file behind which a driver may wait for a lock or a device. */
  readAsync(path: string): Promise<string>;
  /** Reads a text file that a person wrote, as `readTextFile` does. Rejects with `EFBIG` above `maxBytes` (1 MiB). */
  loadText(path: string, maxBytes?: number): Promise<string>;
  list(path: string): readonly string[];
  /** Use this for a directory whose file system may hang. */
  listAsync(path: string): Promise<readonly string[]>;
  /**
   * Opens a file that may be huge, a named pipe, or on a file system that hangs. With `trustedFolder`, it rejects with `ELOOP`
   * if the path leads through a symbolic link below that folder.
   */
  openFile(path: string, trustedFolder?: string): Promise<OpenFile>;
  listDirectories(path: string): readonly string[];
  readLink(path: string): string;
  /** Follows symbolic links. */
  stat(path: string): FileStatus;
  /** Use this for a path whose file system may hang. */
  statAsync(path: string): Promise<FileStatus>;
  /** Does not follow a symbolic link, and needs no right to read the file. A made-up machine may omit this function. */
  inspect?(path: string): Promise<PathStatus>;
  readonly statfs: AskMounts;
  /** Calls `onChange` with the name of each entry that appears in a directory or leaves the directory. */
  watch(path: string, onChange: (name: string) => void): void;
  /**
   * Runs a program and resolves to its output. Rejects with the code `ENOENT` if the program is missing, and with the first
   * line of its error output if it fails. Settles within 10 s. With `keptBytes`, a program that writes more or takes too long
   * is ended, and the result is its output so far, without the last line end.
   */
  run(program: string, args: readonly string[], keptBytes?: number): Promise<string>;
  /**
   * Calls `onAttempt` for each TCP connection that this process tries to open, and `onRefusal` if the attempt
   * fails with an error. A made-up machine on which the node opens no sockets omits this function.
   */
  watchOwnConnections?(
    onAttempt: (address: string, port: number) => void,
    onRefusal: (address: string, port: number) => void,
  ): void;
  /**
   * Sends a GET request to a container engine at `unix://PATH` or `tcp://HOST:PORT`, and resolves to the body. Settles within
   * 10 s, unless `onLine` is given: that function then gets the lines of an endless body.
   */
  askEngine?(address: string, path: string, onLine?: (line: string) => void): Promise<Buffer>;
  interfaces(): NodeJS.Dict<readonly NetworkInterfaceInfo[]>;
  /** Returns the time since the boot, including the time in which the machine was suspended. */
  uptimeMs(): number;
  /** Returns the time since the boot without suspended time, which is the clock of systemd's timestamps. */
  monotonicMs(): number;
}

export interface SystemInfo {
  /** The kernel's name, such as `Linux` or `Darwin`. */
  readonly type: string;
  readonly release: string;
  readonly architecture: string;
  /** What this process runs in: a Kubernetes pod, another container, or neither. */
  readonly container: 'pod' | 'container' | null;
  /** Present if this node shares the machine with other nodes, and owns only this loopback address (own-address.ts). */
  readonly ownAddress?: string;
}

/** One character for each byte. A path of the kernel has no encoding, so decoding the path could lose its bytes. */
export type ByteString = string;

export interface ReadOptions {
  /** With `latin1`, the result is a `ByteString`. The default is UTF-8, in which invalid bytes become U+FFFD. */
  readonly encoding?: 'latin1';
  /** The offset of the first byte to read. */
  readonly start?: number;
  /** Called with each chunk of the file. The read ends early if this function returns true. */
  readonly isEnough?: (chunk: string) => boolean;
}

export interface FileStatus {
  readonly ino: number;
  readonly size: number;
  readonly mtimeMs: number;
  readonly uid?: number;
  /** The number of hard links. */
  readonly nlink?: number;
}

export interface PathStatus {
  /** `file` also stands for devices, pipes and sockets. */
  readonly type: 'file' | 'folder' | 'link';
  /** The Unix time of the latest change of the content, the owner or the mode. No program can backdate this time. */
  readonly ctimeMs: number;
  /** The Unix time of the latest change of the content. A copy can keep this time. A made-up machine may omit it. */
  readonly mtimeMs?: number;
  readonly size: number;
  /** Present for a link. */
  readonly target?: string;
}

export interface OpenFile {
  stat(): Promise<FileStatus & { isFile(): boolean }>;
  /** `start` and `end` are the offsets of the first and the last byte. */
  createReadStream(options: {
    autoClose: false;
    signal: AbortSignal;
    start?: number;
    end?: number;
    highWaterMark?: number;
  }): AsyncIterable<Uint8Array>;
  /** Reads into a buffer that the caller reuses. A made-up machine may omit this function. */
  read?(buffer: Uint8Array, offset: number, length: number, position: number): Promise<{ readonly bytesRead: number }>;
  close(): Promise<void>;
}

export interface Space {
  readonly blockBytes: number;
  readonly blocks: number;
  readonly free: number;
  /** Free blocks that are not reserved for root. */
  readonly available: number;
  readonly inodes: number;
  readonly freeInodes: number;
}

/** The space of a mount; null for a mount that is no directory. */
export type SpaceAnswer = Space | null | Error;

/** Returns one answer for each path. The promise stays pending while a file system hangs, even after the cancellation. */
export type AskMounts = (paths: readonly ByteString[], cancelled: AbortSignal) => Promise<readonly SpaceAnswer[]>;
