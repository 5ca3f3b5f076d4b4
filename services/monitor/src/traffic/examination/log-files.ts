/**
 * Finds and reads the log files of a service. A file counts only by proof: the service has it open, or it lies at the usual
 * place for the service's name and belongs to the service's user. No link is followed, because a service may own its folder
 * of logs, and the node can read files that the service cannot.
 *
 * The formats of times in files are countless, so the node notes the size of each file once a minute, and finds a time by
 * these marks.
 */
import { basename } from 'node:path/posix';
import { withoutAddresses } from '../../platform/foreign-text.ts';
import { type FileStatus, type OpenFile, type Unknown, unknown } from '@starling/telemetry/machine';
import { type Machine, scanIntervalMs } from '../../machine/machine.ts';
import { serviceNameOf } from '../../machine/unit-names.ts';
import type { Excerpt } from './log-patterns.ts';
import { describeClosedFile, textBetween } from './log-source.ts';

/** How far back the marks reach. */
export const logMemoryMs = 20 * 60_000;
const maxFiles = 8;
const maxProcesses = 4;
/** A program opens its logs early, so they have low descriptors. */
const maxDescriptor = 16;
const systemFolder = '/var/log';
/** Databases and queues also call their data files `.log`, so a file counts only in a folder of logs. */
const logPath = /(?:^\/var\/log\/.*|\/logs?\/[^/]*)(?:[._]log|\.err)$/;
const accessLog = /access[^/]*$/;
/** A syslog daemon writes the lines of many programs into the files of its facilities. */
const facilityLog =
  /^\/var\/log\/(?:auth|authpriv|cron|daemon|ftp|kern|lpr|mail|news|syslog|user|local\d)\.(?:log|err)$/;

/** Returns the paths behind the low descriptors of each process, from its standard output on. */
function openPathsOf(machine: Machine, processes: readonly string[]): string[][] {
  return processes
    .slice(0, maxProcesses)
    .map((id) => Array.from({ length: maxDescriptor }, (_, i) => machine.readLink(`/proc/${id}/fd/${i + 1}`)));
}

/** Returns the standard output, the standard error and the open log files of some processes. */
export function openLogsOf(machine: Machine, processes: readonly string[]): string[] {
  const paths = openPathsOf(machine, processes).flatMap((ofProcess) =>
    ofProcess.filter((path, i) => (i < 2 ? /^\/(?!dev\/|proc\/).*(?<! \(deleted\))$/.test(path) : logPath.test(path))),
  );
  return [...new Set(paths)].filter((path) => !accessLog.test(path)).slice(0, maxFiles);
}

/** Only root can see the open files of another user, so the files below /var/log count too, if their owner fits. */
export function ownedLogsOf(machine: Machine, unit: string, processes: readonly string[]): string[] {
  const userIds = processes
    .map((id) => Number(/^Uid:\s+\d+\s+(\d+)/m.exec(machine.read(`/proc/${id}/status`))?.[1]))
    .filter((userId) => userId > 0);
  const [fullName = '', instance = ''] = serviceNameOf(unit).split('@');
  const firstWord = /^[a-z]+\d?/i.exec(fullName)?.[0] ?? fullName;
  const userNames = Array.from(machine.read('/etc/passwd').matchAll(/^([\w.-]+):[^:]*:(\d+):/gm)).flatMap(
    ([, name = '', id]) => (userIds.includes(Number(id)) ? name : []),
  );
  // Services may share a user, as Redis and its sentinel do. A file with the name of another unit belongs to that unit.
  const units = machine.inventory(scanIntervalMs).workloads() ?? [];
  const otherLogs = new Set(units.flatMap(({ name }) => (name === unit ? [] : `${serviceNameOf(name)}.log`)));
  const files = [...new Set([fullName, firstWord, ...userNames])].flatMap((name) => {
    // An instance such as postgresql@15-main must not quote the log of another instance.
    const inFolder = machine.list(`${systemFolder}/${name}`).filter((file) => file.includes(instance));
    return [`${systemFolder}/${name}.log`, ...inFolder.map((file) => `${systemFolder}/${name}/${file}`)]
      .filter(
        (path) =>
          logPath.test(path) && !accessLog.test(path) && !facilityLog.test(path) && !otherLogs.has(basename(path)),
      )
      .flatMap((path) => {
        const status = machine.readLink(path) === '' ? machine.stat(path) : null;
        // Root owns the logs of many services, so such a file must bear the whole name of the unit.
        const isOwned = status?.uid === 0 ? name === fullName : userIds.includes(status?.uid ?? Number.NaN);
        return status !== null && isOwned ? { path, mtimeMs: status.mtimeMs } : [];
      });
  });
  // A service that names its files by the day leaves many old files behind.
  return files
    .sort((a, b) => b.mtimeMs - a.mtimeMs)
    .slice(0, maxFiles)
    .map(({ path }) => path);
}

interface Mark {
  readonly atMs: number;
  readonly size: number;
}

export class LogFile {
  readonly path: string;
  readonly #machine: Machine;
  #status: FileStatus | undefined;
  #marks: Mark[] = [];
  #isGone = false;
  #obstacle: Unknown | undefined;

  constructor(machine: Machine, path: string) {
    this.#machine = machine;
    this.path = path;
  }

  /** True if the file was absent at the latest mark, as it is for a moment during a rotation. */
  get isGone(): boolean {
    return this.#isGone;
  }

  get obstacle(): string | undefined {
    return this.#obstacle?.reason;
  }

  async mark(nowMs: number): Promise<void> {
    let status: FileStatus;
    try {
      const file = await this.#open();
      status = await file.stat().finally(() => file.close());
    } catch (error) {
      this.#isGone = (error as NodeJS.ErrnoException).code === 'ENOENT';
      this.#obstacle = this.#isGone
        ? undefined
        : describeClosedFile(withoutAddresses(basename(this.path)), error, 'let the group adm read it');
      return;
    }
    this.#obstacle = undefined;
    this.#isGone = false;
    // After a rotation, the new file begins where the old file was last seen.
    const last = this.#marks.at(-1);
    if (last !== undefined && (status.ino !== this.#status?.ino || status.size < last.size))
      this.#marks = [{ atMs: last.atMs, size: 0 }];
    this.#status = status;
    this.#marks = [
      ...this.#marks.filter(({ atMs }) => nowMs - atMs <= logMemoryMs),
      { atMs: nowMs, size: status.size },
    ];
  }

  /**
   * Makes the absence of the file an obstacle if a process still writes to the deleted file. Any other absent file is no
   * loss, because a service may create its log only with its next error.
   */
  checkDeletion(processes: readonly string[]): void {
    if (openPathsOf(this.#machine, processes).flat().includes(`${this.path} (deleted)`))
      this.#obstacle = unknown(`${withoutAddresses(basename(this.path))} was deleted; restart its service`);
  }

  /** The file is opened only when the text of the excerpt is read. */
  read(fromMs: number, untilMs: number, maxBytes: number): Excerpt | Unknown {
    if (this.#obstacle !== undefined) return this.#obstacle;
    const first = this.#marks.filter(({ atMs }) => atMs <= fromMs).at(-1) ?? this.#marks[0];
    const last = this.#marks.filter(({ atMs }) => atMs <= untilMs).at(-1);
    if (first === undefined || this.#isGone) return { ...unknown('its log file is gone'), isAbsent: true };
    if (last === undefined || last.atMs <= first.atMs) return { text: '', spanMs: 0 };
    const start = Math.max(first.size, last.size - maxBytes);
    const share = last.size === first.size ? 1 : (last.size - start) / (last.size - first.size);
    return { text: start < last.size ? this.#stream(start, last.size) : '', spanMs: share * (last.atMs - first.atMs) };
  }

  async *#stream(start: number, end: number): AsyncGenerator<string> {
    const file = await this.#open();
    try {
      if ((await file.stat()).ino === this.#status?.ino) yield* textBetween(file, start, end);
    } finally {
      await file.close();
    }
  }

  /** Root may have moved /var/log itself behind a link. The kernel gives the path of an open file without links. */
  async #open(): Promise<OpenFile> {
    const { host, root } = this.#machine;
    const trustedFolder = this.path.startsWith(`${systemFolder}/`) ? systemFolder : '/';
    const file = await host.openFile(root + this.path, root + trustedFolder);
    const status = await file.stat().catch(() => null);
    // A file with a second name may be a hard link to the file of another service.
    if (status?.isFile() === true && (status.nlink ?? 1) <= 1) return file;
    await file.close();
    throw Object.assign(new Error('it is no regular file'), { code: status?.isFile() === true ? 'ELOOP' : 'EINVAL' });
  }
}
