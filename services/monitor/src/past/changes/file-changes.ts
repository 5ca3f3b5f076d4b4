/** Turns the changed files of a scan into entries of the journal. A release of 500 files becomes one entry. */
import { posix } from 'node:path';
import { groupBy } from '@starling/contract';
import { quoteFilePath } from '../../platform/foreign-text.ts';
import { publicUnitName } from '../../machine/unit-names.ts';
import type { FileEntry } from './local-files.ts';
import { type JournalEntry, makeChange } from './record.ts';
import { transitionLimits } from './transition.ts';

export interface ChangedFile extends FileEntry {
  /** The scanned folder or file below which the file lies. Only files with the same root are joined. */
  readonly root: string;
  /** The service that names the file, or the empty text. */
  readonly unit: string;
  /** The services that own the file. Empty or absent if the file can concern every service. */
  readonly units?: readonly string[];
  /** True if the content is older than the change: the file got an owner, a mode or another name, or is a copy with its old date. */
  readonly isTouched?: boolean;
  /** The Unix time of the restart or reload at which the service read the changed file, if there was one. */
  readonly appliedAtMs?: number;
}

/** Returns a path as it may be published. */
export type QuotePath = (path: string) => string;

type Burst = readonly [ChangedFile, ...ChangedFile[]];

/** Files that are changed at most this far apart belong to one act. */
export const burstGapMs: number = 10_000;
/** A folder outside /etc with this many separate acts in one scan holds data, such as uploads. */
const burstsOfData = 4;
/** A folder outside /etc whose files are written without a pause for this long holds data too. */
const maxActMs = 5 * 60_000;
/** An act that changes more parts of /etc than this, as the installation of a package does, is one change of /etc. */
const maxRootsOfAct = 4;
/** A restart within this time belongs to the act that has changed the file. */
const restartAfterActMs = 60_000;
/** An editor removes its temporary file, and so changes the folder, up to this long after it has saved a file. */
const editorMs = 60_000;

/** @param homeFolder the folder to which /home leads. The scan follows links, so its paths begin with that folder. */
export function pathQuoterOf(homeFolder: string): QuotePath {
  return (path) => quoteFilePath(isWithin(path, homeFolder) ? `/home${path.slice(homeFolder.length)}` : path);
}

/** Returns the changes, newest first. */
export function describeChangedFiles(changed: readonly ChangedFile[], quote: QuotePath): JournalEntry[] {
  // `chown -R` touches a whole tree, and must not swallow the one file that was edited.
  const files = changed.filter(({ type }) => type !== 'folder');
  return [...groupBy(files, ({ isTouched }) => isTouched === true).values()]
    .flatMap((alike) => actsOf(withoutDataFolders(alike)))
    .map((burst) => describeBurst(burst, quote))
    .sort((a, b) => b.atMs - a.atMs);
}

function actsOf(files: readonly ChangedFile[]): Burst[] {
  // Split off a file that a much later restart has read, because that file would make its whole installation fresh.
  const isReadLater = ({ ctimeMs, appliedAtMs = 0 }: ChangedFile): boolean => appliedAtMs - ctimeMs > restartAfterActMs;
  const scattered = burstsOf(files.filter((file) => isWithin(file.path, '/etc') && !isReadLater(file))).filter(
    (burst) => new Set(burst.map(({ root }) => root)).size > maxRootsOfAct,
  );
  const joined = new Set(scattered.flat());
  const others = files.filter((file) => !joined.has(file));
  return [...scattered, ...[...groupBy(others, ({ root }) => root).values()].flatMap(burstsOf)];
}

/**
 * Returns the changes of folders that no file in them explains: a file was removed, or the folder got another owner or mode.
 * @param seen all entries of the scan, including the routine files
 */
export function describeChangedFolders(
  changed: readonly ChangedFile[],
  seen: readonly FileEntry[],
  quote: QuotePath,
): JournalEntry[] {
  const newestMs = new Map<string, number>();
  for (const { path, ctimeMs } of seen)
    newestMs.set(posix.dirname(path), Math.max(ctimeMs, newestMs.get(posix.dirname(path)) ?? 0));
  const folders = changed.filter(
    ({ type, path, ctimeMs }) => type === 'folder' && (newestMs.get(path) ?? 0) < ctimeMs - editorMs,
  );
  // A new release has many empty folders, which are part of its change.
  const isAlone = (folder: ChangedFile): boolean =>
    !changed.some(
      ({ type, root, ctimeMs }) =>
        type !== 'folder' && root === folder.root && Math.abs(ctimeMs - folder.ctimeMs) <= burstGapMs,
    );
  return [...groupBy(folders.slice(0, 100).filter(isAlone), ({ root }) => root).values()]
    .flatMap(burstsOf)
    .map((burst) => ({ ...describeBurst(burst, quote), type: 'folder-changed', others: 0 }));
}

function withoutDataFolders(files: readonly ChangedFile[]): ChangedFile[] {
  const isEndless = (burst: Burst): boolean => (burst.at(-1)?.ctimeMs ?? 0) - burst[0].ctimeMs > maxActMs;
  return [...groupBy(files, ({ path }) => posix.dirname(path))].flatMap(([folder, members]) => {
    const bursts = burstsOf(members);
    const holdsData = !isWithin(folder, '/etc') && (bursts.length >= burstsOfData || bursts.some(isEndless));
    return holdsData ? [] : members;
  });
}

function burstsOf(files: readonly ChangedFile[]): Burst[] {
  const bursts: [ChangedFile, ...ChangedFile[]][] = [];
  for (const file of [...files].sort((a, b) => a.ctimeMs - b.ctimeMs)) {
    const burst = bursts.at(-1);
    if (burst !== undefined && file.ctimeMs - (burst.at(-1)?.ctimeMs ?? 0) <= burstGapMs) burst.push(file);
    else bursts.push([file]);
  }
  return bursts;
}

function describeBurst(burst: Burst, quote: QuotePath): JournalEntry {
  const [first] = burst;
  const path = burst.reduce((common, file) => commonPathOf(common, file.path), first.path);
  const endMs = burst.reduce((last, { ctimeMs, appliedAtMs = 0 }) => Math.max(last, ctimeMs, appliedAtMs), 0);
  const isEdit = first.isTouched !== true && first.type !== 'folder';
  // A file that was edited before a fault, and touched since, keeps the time of its edit.
  const editedAtMs = burst.reduce((last, { ctimeMs, mtimeMs = ctimeMs }) => Math.max(last, mtimeMs), 0);
  const atMs = isEdit ? Math.min(first.ctimeMs, editedAtMs) : first.ctimeMs;
  const change = makeChange(
    isEdit ? 'edited' : 'touched',
    atMs,
    quote(path),
    publicUnitName(first.unit),
    burst.length - 1,
  );
  const units = [...new Set(burst.flatMap((file) => file.units ?? []))];
  const isOwned = burst.every((file) => (file.units ?? []).length > 0) && units.length <= transitionLimits.units;
  return {
    ...change,
    ...(Math.round(endMs) > change.atMs && { endMs: Math.round(endMs) }),
    ...(isOwned && { units }),
  };
}

function commonPathOf(first: string, second: string): string {
  let common = first;
  while (common !== '/' && !isWithin(second, common)) common = posix.dirname(common);
  return common;
}

export function isWithin(path: string, folder: string): boolean {
  return path === folder || path.startsWith(`${folder}/`);
}
