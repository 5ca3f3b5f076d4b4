/**
 * Notices runs of the package manager: by name from the log of dpkg, and otherwise from the date of the package
 * database.
 */
import { closeSync, openSync, readSync, type Stats, statSync } from 'node:fs';
import { type JournalEntry, makeChange, maxSubjectBytes } from './record.js';

/** How far the packages have been read. The node stores it, and so also finds the runs during which it was stopped. */
export interface PackagePosition {
  readonly path: string;
  readonly inode: number;
  readonly size: number;
  readonly modifiedMs: number;
}

const dpkgLog = '/var/log/dpkg.log';
/** The databases of rpm (three places), apk and pacman. */
const databases = [
  '/usr/lib/sysimage/rpm/rpmdb.sqlite',
  '/var/lib/rpm/rpmdb.sqlite',
  '/var/lib/rpm/Packages',
  '/lib/apk/db/installed',
  '/var/lib/pacman/local',
];
/** Only the end of a longer piece of the log is read. An upgrade of one package writes about 700 bytes. */
const maxReadBytes = 262_144;
/** Actions that are less than this apart belong to one run. */
const runGapMs = 120_000;
const maxZoneMs = 14 * 3_600_000;
const maxNamedPackages = 2;
const actionPattern = /^(\S+) (\S+) (upgrade|install|remove) ([^\s:]+)\S* \S+ (\S+)\r?$/gm;
const typesOfActions = { upgrade: 'upgraded', install: 'installed', remove: 'removed' } as const;
/** Packages that come along with the package that people would name. */
const companionPattern =
  /^(?:lib|python3?-|fonts-|linux-(?:headers|modules|libc))|-(?:common|data|doc|dev|bin|utils|client)\b/;

interface PackageAction {
  readonly type: (typeof typesOfActions)[keyof typeof typesOfActions];
  readonly name: string;
  readonly version: string;
  readonly atMs: number;
}

export class PackageLog {
  readonly #root: string;
  #position: PackagePosition | null;
  /** The newest run, which may still go on. */
  #run: { readonly startMs: number; endMs: number; readonly actions: PackageAction[] } | null = null;

  constructor(root: string, position: PackagePosition | null) {
    this.#root = root;
    this.#position = position;
  }

  get position(): PackagePosition | null {
    return this.#position;
  }

  /**
   * Returns a change for each run that began or went on since the last call. `isRunning` tells which packages to name
   * first.
   */
  read(isRunning: (packageName: string) => boolean): JournalEntry[] {
    const before = this.#position;
    for (const path of new Set([before?.path ?? dpkgLog, dpkgLog, ...databases])) {
      const stats = statOrNull(this.#root + path);
      if (stats === null) continue;
      const { ino: inode, size, mtimeMs: modifiedMs } = stats;
      const isSameFile = before?.path === path && before.inode === inode;
      if (isSameFile && before.size === size && before.modifiedMs === modifiedMs) return [];
      this.#position = { path, inode, size, modifiedMs };
      if (path !== dpkgLog) return before?.path === path ? this.#onDatabaseChanged(modifiedMs) : [];
      // After logrotate has replaced or emptied the log, the whole file is new.
      const offset = isSameFile && before.size <= size ? before.size : 0;
      const text = readRange(this.#root + path, Math.max(offset, size - maxReadBytes), size);
      if (text === null) return isSameFile && before.size < size ? this.#onDatabaseChanged(modifiedMs) : [];
      return this.#onActions(parseActions(text, modifiedMs), isRunning);
    }
    return [];
  }

  #onDatabaseChanged(atMs: number): JournalEntry[] {
    return this.#continueRun(atMs).startMs === atMs ? [makeChange('packages', atMs)] : [];
  }

  #onActions(actions: readonly PackageAction[], isRunning: (packageName: string) => boolean): JournalEntry[] {
    const runs = new Set(
      actions.map((action) => {
        const run = this.#continueRun(action.atMs);
        run.actions.push(action);
        return run;
      }),
    );
    return [...runs].map((run) => summarizeRun(run.startMs, run.actions, isRunning));
  }

  #continueRun(atMs: number): { readonly startMs: number; readonly actions: PackageAction[] } {
    if (this.#run === null || Math.abs(atMs - this.#run.endMs) > runGapMs)
      this.#run = { startMs: atMs, endMs: atMs, actions: [] };
    this.#run.endMs = atMs;
    return this.#run;
  }
}

/**
 * The log has local times without a zone, and a container does not know the zone of its machine. The last line was
 * written at the modification time of the file, which gives the zone: it is a multiple of 15 minutes.
 */
function parseActions(text: string, modifiedMs: number): PackageAction[] {
  const timeOf = (dateAndTime: string): number => Date.parse(`${dateAndTime.replace(' ', 'T')}Z`);
  const lastMs = timeOf(text.match(/^\d{4}-\d\d-\d\d \d\d:\d\d:\d\d/gm)?.at(-1) ?? '');
  const offsetMs = 900_000 * Math.round((lastMs - modifiedMs) / 900_000);
  // A larger offset means that the file was copied or touched later. Old runs must not get the date of the copy.
  const zoneMs = Math.abs(offsetMs) <= maxZoneMs ? offsetMs : 0;
  return [...text.matchAll(actionPattern)].flatMap(([, date, time, action, name = '', version = '']) => {
    const atMs = timeOf(`${date} ${time}`) - zoneMs;
    const type = typesOfActions[action as keyof typeof typesOfActions];
    return Number.isFinite(atMs) ? { type, name, version: version === '<none>' ? '' : version, atMs } : [];
  });
}

/** One run is one change. It names the packages that people are most likely to look for, and counts the rest. */
function summarizeRun(
  startMs: number,
  actions: readonly PackageAction[],
  isRunning: (name: string) => boolean,
): JournalEntry {
  const rankOf = ({ name, type }: PackageAction): number =>
    4 * Number(companionPattern.test(name)) + 2 * Number(!isRunning(name)) + Number(type !== 'upgraded');
  const ranked = [...new Map(actions.map((action) => [action.name, action])).values()].sort(
    (a, b) => rankOf(a) - rankOf(b),
  );
  const [first] = ranked as [PackageAction];
  const alike = ranked.filter(({ type }) => type === first.type);
  const names = alike
    .filter(
      ({ name }) =>
        name === first.name || (!companionPattern.test(name) && name.length + first.name.length + 2 <= maxSubjectBytes),
    )
    .slice(0, maxNamedPackages)
    .map(({ name }) => name);
  return makeChange(first.type, startMs, names.join(', '), first.version, alike.length - names.length);
}

function statOrNull(path: string): Stats | null {
  try {
    return statSync(path, { throwIfNoEntry: false }) ?? null;
  } catch {
    return null;
  }
}

/** Returns null if the file cannot be read, as on a system that shows the log only to administrators. */
function readRange(path: string, start: number, end: number): string | null {
  try {
    const file = openSync(path, 'r');
    try {
      const buffer = Buffer.allocUnsafe(end - start);
      return buffer.toString('utf8', 0, readSync(file, buffer, 0, buffer.length, start));
    } finally {
      closeSync(file);
    }
  } catch {
    return null;
  }
}
