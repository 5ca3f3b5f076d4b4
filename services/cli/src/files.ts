/** Writes the files of authorities and hosts. */
import {
  accessSync,
  chmodSync,
  chownSync,
  constants,
  existsSync,
  mkdirSync,
  readFileSync,
  renameSync,
  writeFileSync,
} from 'node:fs';
import { dirname } from 'node:path';

/**
 * Readers see the old content or the new one, never a part. The file has its mode before it has content. Returns whether the
 * content has changed.
 */
export function writeFileAtomically(path: string, text: string, mode: number, group: number | null = null): boolean {
  const isChanged = !existsSync(path) || readFileSync(path, 'utf8') !== text;
  const unfinished = `${path}.new`;
  writeFileSync(unfinished, text, { mode, flush: true });
  if (group !== null) chownSync(unfinished, -1, group);
  chmodSync(unfinished, mode);
  renameSync(unfinished, path);
  return isChanged;
}

/** Creates the folder and its parents with this mode, whatever the umask is. An existing folder keeps its mode. */
export function makeFolder(path: string, mode: number): void {
  if (existsSync(path)) return;
  makeFolder(dirname(path), mode);
  mkdirSync(path, { recursive: true });
  chmodSync(path, mode);
}

/** The message of such an error names the cause and the path. */
export function isFileError(error: unknown): error is NodeJS.ErrnoException {
  return error instanceof Error && 'syscall' in error && 'path' in error;
}

export function isReadable(path: string): boolean {
  try {
    accessSync(path, constants.R_OK);
    return true;
  } catch {
    return false;
  }
}
