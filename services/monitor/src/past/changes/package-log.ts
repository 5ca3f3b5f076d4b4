/**
 * Detects package manager runs. The log of dpkg names the packages; on other systems, only the modification time of the
 * package database shows a run.
 */
import type { Machine } from '../../machine/machine.ts';
import { type JournalEntry, makeChange, maxSubjectBytes } from './record.ts';

/**
 * How far the package log has been read. The position is saved, so that a restarted node finds the runs that it missed.
 */
export interface PackagePosition {
  readonly path: string;
  readonly inode: number;
  readonly size: number;
  readonly modifiedMs: number;
}

const dpkgLog = '/var/log/dpkg.log';
/** The paths of the package databases of rpm (four places), apk and pacman. */
const databases = [
  '/usr/lib/sysimage/rpm/rpmdb.sqlite',
  '/usr/lib/sysimage/rpm/Packages.db',
  '/var/lib/rpm/rpmdb.sqlite',
  '/var/lib/rpm/Packages',
  '/lib/apk/db/installed',
  '/var/lib/pacman/local',
];
/**
 * Maximum number of bytes read from the end of dpkg's log at a time. An upgrade of one package writes about 700 bytes.
 */
const maxReadBytes = 262_144;
/** A run that has exceeded `maxReadBytes` is a blind spot for this long, in which the run may explain a fault. */
const overflowNotedMs = 3_600_000;
const cutNames = 'the names of some changed packages';
/** Package installs and upgrades that are less than this far apart count as one run of the package manager. */
const runGapMs = 120_000;
const maxZoneMs = 14 * 3_600_000;
const maxNamedPackages = 2;
const actionPattern = /^(\S+) (\S+) (upgrade|install|remove) ([^\s:]+)\S* \S+ (\S+)\r?$/gm;
const typesOfActions = { upgrade: 'upgraded', install: 'installed', remove: 'removed' } as const;
/** Matches libraries and other support packages, which are less worth naming than the main package of an upgrade. */
const companionPattern =
  /^(?:lib|python3?-|fonts-|linux-(?:headers|modules|libc))|-(?:common|data|doc|dev|bin|utils|client)\b/;

interface PackageAction {
  readonly type: (typeof typesOfActions)[keyof typeof typesOfActions];
  readonly name: string;
  readonly version: string;
  readonly atMs: number;
}

export class PackageLog {
  readonly #machine: Machine;
  #position: PackagePosition | null;
  /** The latest run of the package manager, which may still be in progress. */
  #run: { readonly startMs: number; endMs: number; readonly actions: PackageAction[] } | null = null;

  constructor(machine: Machine, position: PackagePosition | null) {
    this.#machine = machine;
    this.#position = position;
  }

  get position(): PackagePosition | null {
    return this.#position;
  }

  /**
   * Returns the changes of each package manager run that began or continued since the last call. Packages for which
   * `isRunning` returns true are named first.
   */
  // oxlint-disable-next-line complexity
  read(isRunning: (packageName: string) => boolean): JournalEntry[] {
    const before = this.#position;
    for (const path of new Set([before?.path ?? dpkgLog, dpkgLog, ...databases])) {
      const stats = this.#machine.stat(path);
      if (stats === null) continue;
      const { ino: inode, size, mtimeMs: modifiedMs } = stats;
      const isSameFile = before?.path === path && before.inode === inode;
      if (isSameFile && before.size === size && before.modifiedMs === modifiedMs) {
        if (this.#machine.clock.now().wallMs - modifiedMs > overflowNotedMs) this.#machine.reads.note(cutNames, null);
        return [];
      }
      // If logrotate has replaced or emptied the log, read the file from its beginning.
      const unreadFrom = isSameFile && before.size <= size ? before.size : 0;
      const start = Math.max(unreadFrom, size - maxReadBytes);
      const tail = Buffer.from(path === dpkgLog ? this.#machine.read(path, { start }) : '');
      this.#position = { path, inode, size, modifiedMs };
      if (path !== dpkgLog) return before?.path === path ? this.#onDatabaseChanged(modifiedMs) : [];
      // Some systems show the log only to administrators.
      const isClosed = tail.length === 0 && size > start;
      const overflow = before !== null && start > unreadFrom ? 'the latest run has written more than 256 kB' : null;
      this.#machine.reads.note('the names of changed packages', isClosed ? `${dpkgLog} cannot be read` : null);
      this.#machine.reads.note(cutNames, overflow);
      if (tail.length === 0) return isSameFile && before.size < size ? this.#onDatabaseChanged(modifiedMs) : [];
      const text = tail.toString('utf8', 0, size - start);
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
    // Each type of action is a change of its own, because an upgrade in the same run would hide the other actions.
    return [...runs].flatMap(({ startMs, endMs, actions: all }) => {
      const latest = [...new Map(all.map((action) => [action.name, action])).values()];
      const parts = Object.values(typesOfActions).map((wanted) => latest.filter(({ type }) => type === wanted));
      const changes = parts.flatMap((part) => (part.length === 0 ? [] : summarizeRun(startMs, part, isRunning)));
      return changes.map((change) => (endMs > startMs ? { ...change, endMs } : change));
    });
  }

  #continueRun(atMs: number): { readonly startMs: number; readonly endMs: number; readonly actions: PackageAction[] } {
    if (this.#run === null || Math.abs(atMs - this.#run.endMs) > runGapMs)
      this.#run = { startMs: atMs, endMs: atMs, actions: [] };
    this.#run.endMs = atMs;
    return this.#run;
  }
}

/**
 * Parses dpkg's log. The log has local times without a time zone, and a container does not know the host's zone. The
 * zone is therefore derived by comparing the last line's time with the file's modification time.
 */
function parseActions(text: string, modifiedMs: number): PackageAction[] {
  const timeOf = (dateAndTime: string): number => Date.parse(`${dateAndTime.replace(' ', 'T')}Z`);
  const lastMs = timeOf(text.match(/^\d{4}-\d\d-\d\d \d\d:\d\d:\d\d/gm)?.at(-1) ?? '');
  const offsetMs = 900_000 * Math.round((lastMs - modifiedMs) / 900_000);
  // An offset beyond any real time zone means that the log was copied or touched later. Assume UTC in that case.
  const zoneMs = Math.abs(offsetMs) <= maxZoneMs ? offsetMs : 0;
  return [...text.matchAll(actionPattern)].flatMap(([, date, time, action, name = '', version = '']) => {
    const atMs = timeOf(`${date} ${time}`) - zoneMs;
    const type = typesOfActions[action as keyof typeof typesOfActions];
    // The action is copied, because a part of the text would keep the whole text in memory.
    return Number.isFinite(atMs)
      ? structuredClone({ type, name, version: version === '<none>' ? '' : version, atMs })
      : [];
  });
}

/** Summarizes a run's actions of one type as one change, which names the most relevant packages and counts the rest. */
function summarizeRun(
  startMs: number,
  actions: readonly PackageAction[],
  isRunning: (name: string) => boolean,
): JournalEntry {
  const rankOf = ({ name }: PackageAction): number =>
    2 * Number(companionPattern.test(name)) + Number(!isRunning(name));
  const ranked = [...actions].sort((a, b) => rankOf(a) - rankOf(b));
  const [first] = ranked as [PackageAction];
  const names = ranked
    .filter(
      ({ name }) =>
        name === first.name || (!companionPattern.test(name) && name.length + first.name.length + 2 <= maxSubjectBytes),
    )
    .slice(0, maxNamedPackages)
    .map(({ name }) => name);
  return makeChange(first.type, startMs, names.join(', '), first.version, ranked.length - names.length);
}
