/** Reads the logs of a workload on this machine. The container runtime begins each line with its time. */
import { workloadOfPod } from '@starling/contract';
import type { OpenFile, Unknown } from '@starling/telemetry/machine';
import type { Machine } from '../../machine/machine.ts';
import { describeClosedFile, type Excerpts, type Log, textBetween } from './log-source.ts';

const maxFiles = 8;
/** The kubelet rotates a log at 10 MiB by default. */
const maxFileBytes = 16 * 1_024 * 1_024;
const probeBytes = 32 * 1_024;
const links = '/var/log/containers';
const podsFolder = '/var/log/pods';
const logPath = /^\/var\/log\/pods\/([^/_]+)_([^/_]+)_[0-9a-f-]+\/[^/.][^/]*\/\d+\.log$/;
/** A line has the tag `P` if the next line continues it. */
const runtimeLine = /^(\S+) std(?:out|err) ([FP]) (.*)\n/gm;

/** Returns the log files of each workload of this machine, the latest run of a container first. */
export function logFilesByWorkload(machine: Machine): Map<string, string[]> {
  const files = new Map<string, string[]>();
  const paths = machine.list(links).map((link) => machine.readLink(`${links}/${link}`));
  for (const path of paths.sort((a, b) => b.localeCompare(a, 'en', { numeric: true }))) {
    const [, namespace, pod] = logPath.exec(path) ?? [];
    const workload = workloadOfPod(`${namespace}/${pod}`);
    if (pod !== undefined) files.set(workload, [...(files.get(workload) ?? []), path].slice(0, maxFiles));
  }
  return files;
}

/** Returns why the logs of this machine's pods cannot be read, or null. One runtime writes all logs, so one file tells. */
export async function obstacleToPodLogs(machine: Machine): Promise<string | null> {
  const paths = [...logFilesByWorkload(machine).values()].flat();
  if (paths.length === 0) return `${links} is closed or empty; check the mounts of the pod`;
  try {
    await (await openLog(machine, paths[0] ?? '')).close();
    return null;
  } catch (error) {
    return isGone(error) ? null : describeClosedLog(error).reason;
  }
}

export class PodLog implements Log {
  readonly #machine: Machine;
  readonly #workload: string;

  constructor(machine: Machine, workload: string) {
    this.#machine = machine;
    this.#workload = workload;
  }

  /** The lines have times, so no sizes are noted. */
  async mark(): Promise<void> {}

  /** The folder of a container has one file for each run. */
  async read(fromMs: number, untilMs: number, maxBytes: number): Promise<Excerpts> {
    const runs = new Map<string, { text: string; spanMs: number }>();
    const closed = new Map<string, Unknown>();
    const current = logFilesByWorkload(this.#machine).get(this.#workload) ?? [];
    for (const path of current.flatMap((file) => [file, ...rotatedFileOf(this.#machine, file)])) {
      const folder = path.slice(0, path.lastIndexOf('/'));
      const source = folder.replace(/^.*_([^/_]+)_[^/_]+\//, '$1/');
      try {
        const { text, firstMs } = await this.#readSpan(path, fromMs, untilMs, Math.min(maxBytes, maxFileBytes));
        // The folder changes when a file is created in it, which dates a log without lines.
        const startMs = Math.max(fromMs, firstMs ?? this.#machine.stat(folder)?.mtimeMs ?? untilMs);
        const later = runs.get(source) ?? { text: '', spanMs: 0 };
        runs.set(source, { text: text + later.text, spanMs: Math.max(later.spanMs, untilMs - startMs) });
      } catch (error) {
        if (!isGone(error)) closed.set(source, describeClosedLog(error));
      }
    }
    return new Map<string, { text: string; spanMs: number } | Unknown>([...runs, ...closed]);
  }

  /** Returns the lines of a span, and the time of the first line that was read, which may lie before the span. */
  async #readSpan(
    path: string,
    fromMs: number,
    untilMs: number,
    maxBytes: number,
  ): Promise<{ text: string; firstMs: number | undefined }> {
    const file = await openLog(this.#machine, path);
    try {
      const { size } = await file.stat();
      const end = Math.min(size, (await offsetBefore(file, size, untilMs)) + 2 * probeBytes);
      const start = Math.max(end - maxBytes, await offsetBefore(file, size, fromMs));
      let raw = '';
      for await (const piece of textBetween(file, start, end)) raw += piece;
      // The first line may continue a line that was not read.
      let isInsideLine = start > 0;
      let text = '';
      let firstMs: number | undefined;
      for (const [, time = '', tag, line = ''] of raw.matchAll(runtimeLine)) {
        const atMs = Date.parse(time);
        firstMs ??= atMs;
        if (!isInsideLine && atMs >= fromMs && atMs < untilMs) text += tag === 'F' ? `${line}\n` : line;
        isInsideLine &&= tag === 'P';
      }
      return { text, firstMs };
    } finally {
      await file.close();
    }
  }
}

/** Bisects a log, and returns an offset at most `probeBytes` before its first line of a given time. */
async function offsetBefore(file: OpenFile, size: number, atMs: number): Promise<number> {
  let low = 0;
  for (let high = size; high - low > probeBytes;) {
    const middle = Math.floor((low + high) / 2);
    let probe = '';
    for await (const piece of textBetween(file, middle, Math.min(size, middle + probeBytes))) probe += piece;
    if (Date.parse(probe.slice(0, probe.indexOf(' '))) < atMs) low = middle;
    else high = middle;
  }
  return low;
}

/** The kubelet renames a full log, and leaves the newest such file uncompressed. */
function rotatedFileOf(machine: Machine, path: string): string[] {
  const folder = path.slice(0, path.lastIndexOf('/'));
  const files = machine.list(folder).map((name) => `${folder}/${name}`);
  return files
    .filter((file) => file.startsWith(`${path}.`) && /\.\d{8}-\d{6}$/.test(file))
    .sort()
    .slice(-1);
}

function openLog({ host, root }: Machine, path: string): Promise<OpenFile> {
  return host.openFile(root + path, root + podsFolder);
}

function isGone(error: unknown): boolean {
  return (error as NodeJS.ErrnoException).code === 'ENOENT';
}

function describeClosedLog(error: unknown): Unknown {
  const isLink = (error as NodeJS.ErrnoException).code === 'ELOOP';
  if (isLink) return { ok: false, reason: 'the logs are links, as with Docker; use containerd or CRI-O' };
  return describeClosedFile('a log', error, 'CRI-O needs conmon 2.1.13 or later');
}
