/**
 * Finds the files, links and reloads that have changed on this machine. The file system keeps the time of each change
 * (`ctime`), also for a file that this user may not read, so one scan after a fault needs no earlier state.
 *
 * A scan covers /etc, the paths that the services name (service-paths.ts), and the links in the usual folders of releases.
 */
import { posix } from 'node:path';
import type { Machine } from '../../machine/machine.ts';
import { isContainerUnit, publicUnitName } from '../../machine/unit-names.ts';
import {
  type ChangedFile,
  describeChangedFiles,
  describeChangedFolders,
  isWithin,
  pathQuoterOf,
  type QuotePath,
} from './file-changes.ts';
import { describeSwap } from './link-changes.ts';
import { type FileEntry, LocalFiles } from './local-files.ts';
import { type JournalEntry, makeChange } from './record.ts';
import { ReleaseLinks } from './release-links.ts';
import { RoutineFiles } from './routine-files.ts';
import { isScanned, readServicePaths, type ServicePaths } from './service-paths.ts';
import { ServiceRuns } from './service-runs.ts';
import { fitsTransition, transitionLimits } from './transition.ts';

export interface ScanResult {
  readonly changes: readonly JournalEntry[];
  /** Why some files were left out, or null. */
  readonly gap: string | null;
}

/** A file or folder that a service names, after its links have been followed. */
interface Root {
  readonly service: ServicePaths;
  /** The path as the service names it. */
  readonly named: string;
  readonly entry: FileEntry | null;
  readonly links: readonly FileEntry[];
}

/** A finding names the changes of 15 minutes, and the scan follows the start of the finding by a few minutes. */
const lookBackMs = 20 * 60_000;
const maxEntries = { etc: 8_000, ofService: 1_000, ofReleaseFolder: 500, generated: 50 } as const;
const maxChangesOfScan = 10;
const maxExplainedFolders = 20;
/** A new file and its folder get their times at most this far apart. */
const sameWriteMs = 1_000;
/** A web server names the link to a release only in its configuration, which the scan does not read. */
const releaseFolders = ['/srv', '/var/www', '/opt'];
/** Programs write files and folders with these names themselves, or keep copies there that they never read. */
const generatedName =
  /(?:^|\.)(?:logs?|cache|tmp|temp|lock|pid|sock|sw[op]|bak|old|orig|db|sqlite3?|pyc|git|dpkg-\w+|rpm\w+)$|[~-]$|\.log\.|-(?:wal|shm|journal)$|^(?:sessions|uploads|node_modules|__pycache__)$/;

export class FileScan {
  readonly #machine: Machine;
  /** A job that only renews the owner of a file must not make an edit of that file routine, so both are followed apart. */
  readonly #edits = new RoutineFiles();
  readonly #touches = new RoutineFiles();
  /** The links in /etc as the previous scan has seen them. */
  #linksOfEtc: ReadonlyMap<string, FileEntry> = new Map();
  readonly #links: ReleaseLinks;
  readonly #runs: ServiceRuns;

  /** @param onSwap called when a known link has been swapped */
  constructor(machine: Machine, onSwap: () => void = () => undefined) {
    this.#machine = machine;
    this.#links = new ReleaseLinks(machine, onSwap);
    this.#runs = new ServiceRuns(machine);
  }

  get constantPaths(): ReadonlySet<string> {
    return this.#edits.constantPaths;
  }

  get hasYoungFiles(): boolean {
    return this.#edits.youngPaths(this.#machine.clock.now().wallMs).length > 0;
  }

  /** Looks again at the files that have changed lately, in order to learn which of them change all the time. */
  async followChangedFiles(which: 'all' | 'young' = 'all'): Promise<void> {
    const nowMs = this.#machine.clock.now().wallMs;
    const paths = new Set(
      which === 'young'
        ? this.#edits.youngPaths(nowMs)
        : [...this.#edits.followedPaths(nowMs), ...this.#touches.followedPaths(nowMs)],
    );
    if (paths.size === 0) return;
    const files = new LocalFiles(this.#machine);
    for (const path of paths) {
      // A folder on the path may have become a link since the scan.
      const folder = (await files.resolve(posix.dirname(path))).entry;
      const entry = folder?.path === posix.dirname(path) ? await files.inspect(path) : null;
      if (entry !== null) this.#noteVersion(entry, nowMs);
    }
  }

  /** @param suspectedUnits the services on the path of a fault, whose files are read first */
  async scan(suspectedUnits: readonly string[]): Promise<ScanResult> {
    const machine = this.#machine;
    const services = await readServicePaths(machine, [...suspectedUnits, ...this.#runs.recentUnits(lookBackMs)]);
    const nowMs = machine.clock.now().wallMs;
    const files = new LocalFiles(machine);
    const quote = pathQuoterOf((await files.resolve('/home')).entry?.path ?? '/home');
    const ofEtc = this.#withAgesOfLinks(await this.#walk(files, '/etc', maxEntries.etc));
    const roots: Root[] = [];
    for (const service of services ?? []) {
      this.#runs.noteStart(service);
      for (const path of service.paths) roots.push({ service, named: path, ...(await files.resolve(path)) });
    }
    const skipped = [...files.skippedMounts].filter(isScanned);
    const links = await this.#findSwappedLinks(files, roots, quote, nowMs);
    const seen = new Map(ofEtc.map((entry) => [entry.path, entry]));
    for (const { entry, links: onPath } of roots) {
      // All files of a new release are new, and the link stands for them.
      const isNewRelease = onPath.some(({ path }) => links.has(path));
      if (entry === null || isNewRelease || seen.has(entry.path) || !isScanned(entry.path) || isGenerated(entry.path))
        continue;
      for (const found of await this.#walk(files, entry.path, maxEntries.ofService)) seen.set(found.path, found);
    }
    for (const entry of seen.values()) this.#noteVersion(entry, nowMs);
    const changed = [...seen.values()].flatMap((entry) =>
      links.has(entry.path) ? [] : (this.#ifEditedOrTouched(entry, roots, nowMs) ?? []),
    );
    const generated = await generatedCausesOf(changed, files);
    const reloads = (services ?? []).flatMap(({ unit, reloadedAtMs }) =>
      // systemd cuts the time of a reload to whole seconds.
      isRecent(reloadedAtMs, nowMs)
        ? { ...makeChange('reloaded', reloadedAtMs, publicUnitName(unit)), endMs: reloadedAtMs + 1_000 }
        : [],
    );
    const changes = [
      ...[...links.values()].flat(),
      ...reloads,
      ...describeChangedFiles(changed, quote),
      ...describeChangedFolders(changed, [...seen.values(), ...generated], quote),
    ];
    const lastMsOf = ({ atMs, endMs = atMs }: JournalEntry): number => endMs;
    const rankOf = ({ type }: JournalEntry): number => Number(type === 'touched' || type === 'folder-changed');
    return {
      changes: changes.sort((a, b) => rankOf(a) - rankOf(b) || lastMsOf(b) - lastMsOf(a)).slice(0, maxChangesOfScan),
      gap:
        files.gap ?? gapOfEtc(ofEtc) ?? (services === null ? 'systemd does not answer' : gapOfMounts(skipped, quote)),
    };
  }

  #noteVersion(entry: FileEntry, nowMs: number): void {
    const editedAtMs = editedAtMsOf(entry);
    this.#edits.note({ ...entry, ctimeMs: editedAtMs }, nowMs);
    if (editedAtMs !== entry.ctimeMs) this.#touches.note(entry, nowMs);
  }

  /** Gives a link that was made anew with the same target, as by a switch of NixOS, the `mtime` of its predecessor. */
  #withAgesOfLinks(entries: readonly FileEntry[]): FileEntry[] {
    const aged = entries.map((entry) => {
      const known = this.#linksOfEtc.get(entry.path);
      return known !== undefined && known.target === entry.target ? { ...entry, mtimeMs: editedAtMsOf(known) } : entry;
    });
    this.#linksOfEtc = new Map(aged.flatMap((entry) => (entry.type === 'link' ? [[entry.path, entry]] : [])));
    return aged;
  }

  #ifEditedOrTouched(file: FileEntry, roots: readonly Root[], nowMs: number): ChangedFile | null {
    const editedAtMs = editedAtMsOf(file);
    const edit = this.#edits.isRoutine(file.path)
      ? null
      : this.#ifChanged({ ...file, ctimeMs: editedAtMs }, roots, nowMs);
    if (editedAtMs === file.ctimeMs || this.#touches.isRoutine(file.path) || this.constantPaths.has(file.path))
      return edit;
    const touch = this.#ifChanged(file, roots, nowMs);
    if (touch === null) return edit;
    // A file that was prepared elsewhere takes effect only when it is moved here.
    return edit === null ? { ...touch, isTouched: true } : { ...edit, ...touch };
  }

  /** Returns a file, or a folder with its entries. */
  async #walk(files: LocalFiles, path: string, limit: number): Promise<FileEntry[]> {
    const { entry } = await files.resolve(path);
    if (entry?.type !== 'folder') return entry === null ? [] : [entry];
    return [entry, ...(await files.walk(entry.path, { maxEntries: limit, skips: isGenerated }))];
  }

  /** Returns the changes of each link that was swapped lately, by the path of the link. */
  async #findSwappedLinks(
    files: LocalFiles,
    roots: readonly Root[],
    quote: QuotePath,
    nowMs: number,
  ): Promise<Map<string, JournalEntry[]>> {
    const links = roots.flatMap((root) => root.links);
    for (const folder of releaseFolders) {
      const { entry } = await files.resolve(folder);
      const options = { maxEntries: maxEntries.ofReleaseFolder, maxDepth: 3, skips: isGenerated };
      if (entry !== null) links.push(...(await files.walk(entry.path, options)).filter(({ type }) => type === 'link'));
    }
    const changes = new Map<string, JournalEntry[]>();
    for (const link of new Set(links)) {
      // The links of the system, such as /lib, are never swapped, and their folders are too busy to be watched.
      if (!/^\/(?:usr\/|etc\/|[^/]+$)/.test(link.path)) this.#links.note(link);
      for (const swap of this.#links.swapsOf(link)) {
        const changed = this.#ifChanged({ ...link, ctimeMs: swap.atMs }, roots, nowMs);
        if (changed === null) continue;
        // A way back restarts the users of a link, and must not run the migration of an old release.
        const services = new Set(
          rootsOf(link.path, roots).flatMap(({ service }) => (service.isJob === true ? [] : service)),
        );
        const users = [...services].map((service) => ({ unit: service.unit, timesMs: this.#runs.timesMsOf(service) }));
        const change = await describeSwap(changed, swap, users, files, quote);
        changes.set(link.path, [...(changes.get(link.path) ?? []), change]);
      }
    }
    return changes;
  }

  /** Returns a file that has changed lately, or that changed earlier and was read by a recent restart or reload. */
  #ifChanged(file: FileEntry, roots: readonly Root[], nowMs: number): ChangedFile | null {
    if (nowMs - file.ctimeMs > ServiceRuns.maxDelayMs) return null;
    const owners = rootsOf(file.path, roots);
    const applications = owners.flatMap(({ service }) => {
      const atMs = this.#runs.appliedAtMs(service, file.ctimeMs);
      return atMs !== undefined && isRecent(atMs, nowMs) ? { unit: service.unit, appliedAtMs: atMs } : [];
    });
    if (applications.length === 0 && !isRecent(file.ctimeMs, nowMs)) return null;
    const [owner] = owners;
    const root = /^\/etc\/[^/]+/.exec(file.path)?.[0] ?? owner?.entry?.path ?? file.path;
    return {
      ...file,
      root,
      unit: owner?.service.unit ?? '',
      units: owningUnitsOf(file.path, owners),
      ...applications[0],
    };
  }
}

/** Returns when the content of a file has last changed. That is `ctime`, unless the file has been touched since. */
function editedAtMsOf({ ctimeMs, mtimeMs = ctimeMs }: FileEntry): number {
  return ctimeMs - mtimeMs > sameWriteMs ? mtimeMs : ctimeMs;
}

/** Returns the roots that hold a file, or that lead through a link. */
function rootsOf(path: string, roots: readonly Root[]): Root[] {
  return roots.filter(
    ({ entry, links }) => (entry !== null && isWithin(path, entry.path)) || links.some((link) => link.path === path),
  );
}

/** The settings of the machine and of its units, such as a firewall or a resolver, can harm every service, and have no owner. */
function owningUnitsOf(path: string, roots: readonly Root[]): string[] {
  const isShared = ({ service, named }: Root): boolean =>
    isContainerUnit(service.unit) ? service.borrowedPaths?.includes(named) === true : /^\/(?:etc|usr|lib)\//.test(path);
  const units = [...new Set(roots.map(({ service }) => publicUnitName(service.unit)))];
  return roots.some(isShared) || units.length > transitionLimits.units || !units.every(fitsTransition) ? [] : units;
}

/** @param folders the mounts that hold files of /etc or of a service, and that the scan has left out */
function gapOfMounts([first, ...others]: readonly string[], quote: QuotePath): string | null {
  if (first === undefined) return null;
  return `${quote(first)}${others.length === 0 ? ' is' : ` and ${others.length} more are`} on a network or FUSE file system`;
}

/** Returns the generated files, such as a rotated log or a pid file, whose creation explains the change of their folder. */
async function generatedCausesOf(changed: readonly ChangedFile[], files: LocalFiles): Promise<FileEntry[]> {
  const causes: FileEntry[] = [];
  const options = { maxEntries: maxEntries.generated, maxDepth: 1, skips: (path: string) => !isGenerated(path) };
  for (const folder of changed.filter(({ type }) => type === 'folder').slice(0, maxExplainedFolders)) {
    const entries = await files.walk(folder.path, options);
    causes.push(...entries.filter(({ ctimeMs }) => Math.abs(ctimeMs - folder.ctimeMs) <= sameWriteMs));
  }
  return causes;
}

/** @param entries the folder /etc and its entries */
function gapOfEtc(entries: readonly FileEntry[]): string | null {
  if (entries.length <= 1) return '/etc cannot be listed, or is not on a local file system';
  return entries.length > maxEntries.etc ? `/etc has more than ${maxEntries.etc} files` : null;
}

function isGenerated(path: string): boolean {
  return generatedName.test(posix.basename(path));
}

/** A time in the future is from a clock that has been set back since. A file may also change during the scan. */
function isRecent(timeMs: number, nowMs: number): boolean {
  return nowMs - timeMs <= lookBackMs && timeMs - nowMs <= 60_000;
}
