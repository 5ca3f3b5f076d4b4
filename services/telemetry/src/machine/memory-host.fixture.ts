/** A made-up machine in memory, for the tests of one feature. Directories exist as long as they have an entry. */
import type { NetworkInterfaceInfo } from 'node:os';
import { VirtualTime } from '../feature/virtual-time.fixture.ts';
import type { FileStatus, Host, OpenFile, ReadOptions, SpaceAnswer, SystemInfo } from './host.ts';
import { type Files, openFiles } from './files.ts';

/** The error has no stack trace, which would take most of the time of a long test. */
export function systemError(code: string): Error {
  return Object.assign(Object.create(Error.prototype) as Error, { code, message: code });
}

export function openText(text: string, status: FileStatus): OpenFile {
  return {
    stat: async () => ({ ...status, isFile: () => true }),
    createReadStream: async function* ({ start = 0, end = Infinity }) {
      yield Buffer.from(text).subarray(start, end + 1);
    },
    close: async () => undefined,
  };
}

export class MemoryHost implements Host {
  system: SystemInfo = { type: 'Linux', release: '6.12.0', architecture: 'x86_64', container: null };
  readonly files = new Map<string, string>();
  readonly links = new Map<string, string>();
  /** What `stat` says about a path, where it differs from the default. */
  readonly statuses = new Map<string, Partial<FileStatus>>();
  /** The error code with which every access to a path fails. */
  readonly failures = new Map<string, string>();
  readonly programs = new Map<string, (args: readonly string[]) => string | Promise<string>>();
  readonly watchers = new Map<string, (name: string) => void>();
  networkInterfaces: NodeJS.Dict<readonly NetworkInterfaceInfo[]> = {};

  readonly time: VirtualTime;

  constructor(time = new VirtualTime()) {
    this.time = time;
  }

  /** Returns a new reader of this machine, as a node opens at each start. */
  open(root = ''): Files {
    return openFiles({ host: this, root, clock: this.time, scheduler: this.time.scheduler });
  }

  read(path: string, { encoding, start = 0 }: ReadOptions = {}): string {
    const text = this.#require(path, this.files.get(path)).slice(start);
    return encoding === undefined ? text : Buffer.from(text).toString(encoding);
  }

  async readAsync(path: string): Promise<string> {
    return this.read(path);
  }

  async loadText(path: string): Promise<string> {
    return this.read(path);
  }

  list(path: string): string[] {
    const names = new Set(this.#below(path).map(([name = '']) => name));
    return this.#require(path, names.size === 0 ? undefined : [...names]);
  }

  async listAsync(path: string): Promise<string[]> {
    return this.list(path);
  }

  async openFile(path: string, trustedFolder?: string): Promise<OpenFile> {
    const isOnPath = (link: string): boolean => `${path}/`.startsWith(`${link}/`) && link !== trustedFolder;
    if (trustedFolder !== undefined && [...this.links.keys()].some(isOnPath)) throw systemError('ELOOP');
    return openText(this.read(path), this.stat(path));
  }

  listDirectories(path: string): string[] {
    const directories = new Set(this.#below(path).flatMap((parts) => (parts.length > 1 ? parts[0] : [])));
    return this.list(path).filter((name) => directories.has(name));
  }

  readLink(path: string): string {
    return this.#require(path, this.links.get(path));
  }

  stat(path: string): FileStatus {
    const exists =
      this.files.has(path) || this.links.has(path) || this.statuses.has(path) || this.#below(path).length > 0;
    const status = { ino: 1, size: this.files.get(path)?.length ?? 0, mtimeMs: 0, ...this.statuses.get(path) };
    return this.#require(path, exists ? status : undefined);
  }

  async statAsync(path: string): Promise<FileStatus> {
    return this.stat(path);
  }

  statfs = async (paths: readonly string[]): Promise<SpaceAnswer[]> => paths.map(() => null);

  watch(path: string, onChange: (name: string) => void): void {
    this.watchers.set(path, onChange);
  }

  async run(program: string, args: readonly string[]): Promise<string> {
    return this.#require(program, this.programs.get(program))(args);
  }

  interfaces(): NodeJS.Dict<readonly NetworkInterfaceInfo[]> {
    return this.networkInterfaces;
  }

  uptimeMs(): number {
    return this.time.monotonicMs;
  }

  monotonicMs(): number {
    return this.time.monotonicMs;
  }

  #below(path: string): string[][] {
    const paths = [...this.files.keys(), ...this.links.keys()].filter((other) => other.startsWith(`${path}/`));
    return paths.map((other) => other.slice(path.length + 1).split('/'));
  }

  #require<Value>(path: string, value: Value | undefined): Value {
    if (value === undefined || this.failures.has(path)) throw systemError(this.failures.get(path) ?? 'ENOENT');
    return value;
  }
}
