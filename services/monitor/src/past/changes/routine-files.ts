/**
 * Recognizes the files that change all the time, such as a file that configuration management writes every five minutes.
 *
 * A file system remembers only the latest change of a file. The node therefore keeps looking at each file that a scan has
 * found freshly changed, until that file has been unchanged for an hour. A calm machine has no such files.
 */
import type { FileEntry } from './local-files.ts';

type Version = Pick<FileEntry, 'ctimeMs' | 'size'>;

const maxFollowedFiles = 256;
/** A file that a job writes every hour stays followed. */
const followedMs = 65 * 60_000;
/** A file that has changed this many times within `followedMs` is routine, however irregular its changes are. */
const manyChanges = 8;
/** The pauses of a periodic job differ by less than this share. A person who edits a file three times is not as regular. */
const periodTolerance = 0.1;
/**
 * A file is rewritten constantly if the node has seen `count` versions in a row that are at most `pauseMs` apart. The file
 * stays so until it is written after a pause of `calmMs`, because its writer may stop during a fault.
 */
const constantWrites = { count: 6, pauseMs: 25_000, calmMs: 5 * 60_000 } as const;
/** Looks a minute apart cannot show a shorter period, so a file that is younger than this is looked at more often. */
const youngMs = 50_000;

export class RoutineFiles {
  /** The latest versions of each followed file, oldest first. */
  readonly #versions = new Map<string, readonly Version[]>();
  readonly #constant = new Set<string>();

  /** The files that are rewritten every few seconds, such as a file of metrics. */
  get constantPaths(): ReadonlySet<string> {
    return this.#constant;
  }

  /** Forgets the files that have calmed down, and returns the paths of the other files. */
  followedPaths(nowMs: number): string[] {
    for (const [path, versions] of this.#versions)
      if (nowMs - (versions.at(-1)?.ctimeMs ?? 0) > followedMs) {
        this.#versions.delete(path);
        this.#constant.delete(path);
      }
    return [...this.#versions.keys()];
  }

  /** Returns the files that have just changed, and that are not yet known to be rewritten constantly. */
  youngPaths(nowMs: number): string[] {
    return [...this.#versions].flatMap(([path, versions]) =>
      Math.abs(nowMs - (versions.at(-1)?.ctimeMs ?? 0)) < youngMs && !this.#constant.has(path) ? path : [],
    );
  }

  note({ path, ctimeMs, size }: FileEntry, nowMs: number): void {
    const known = this.#versions.get(path);
    if (nowMs - ctimeMs > followedMs || known?.at(-1)?.ctimeMs === ctimeMs) return;
    if (known === undefined && this.#versions.size >= maxFollowedFiles) return;
    const versions = [...(known ?? []), { ctimeMs, size }].slice(-manyChanges);
    this.#versions.set(path, versions);
    const pausesMs = pausesOf(versions.slice(-constantWrites.count));
    if ((pausesMs.at(-1) ?? 0) > constantWrites.calmMs) this.#constant.delete(path);
    if (pausesMs.filter((pauseMs) => pauseMs <= constantWrites.pauseMs).length === constantWrites.count - 1)
      this.#constant.add(path);
  }

  /** Returns true if the latest change of a file is routine. An edit between two runs of a job is not routine. */
  isRoutine(path: string): boolean {
    if (this.#constant.has(path)) return true;
    const versions = this.#versions.get(path) ?? [];
    const [first, second, latest] = versions.slice(-3);
    if (first === undefined || second === undefined || latest === undefined) return false;
    const pausesMs = pausesOf(versions);
    const earlierMs = pausesMs.slice(0, -1);
    const periodMs = Math.min(...earlierMs);
    // The node can miss a run that falls on the moment of its look, so a known period may also pass twice.
    const periodsMs = earlierMs.length > 1 ? [periodMs, 2 * periodMs] : [periodMs];
    const isOnSchedule = (pauseMs: number): boolean =>
      periodsMs.some((expectedMs) => Math.abs(pauseMs - expectedMs) <= periodTolerance * periodMs);
    const isFrequent = versions.length === manyChanges && latest.ctimeMs - (versions[0]?.ctimeMs ?? 0) <= followedMs;
    if (!earlierMs.every(isOnSchedule)) return isFrequent || isSamePause(latest, second, first);
    // A job that has always written the same size, and now writes another size, has delivered a real change.
    const hasNewSize = versions.slice(0, -1).every(({ size }) => size === second.size) && second.size !== latest.size;
    return isOnSchedule(latest.ctimeMs - second.ctimeMs) && !hasNewSize;
  }
}

function pausesOf(versions: readonly Version[]): number[] {
  return versions.slice(1).map(({ ctimeMs }, index) => ctimeMs - (versions[index]?.ctimeMs ?? 0));
}

/** Returns true if three versions, newest first, are equally far apart. */
function isSamePause(latest: Version, second: Version, first: Version): boolean {
  const periodMs = second.ctimeMs - first.ctimeMs;
  return Math.abs(latest.ctimeMs - second.ctimeMs - periodMs) <= periodTolerance * periodMs;
}
