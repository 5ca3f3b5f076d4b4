/** Tells whether files have changed, which is cheaper than reading them. */
import { stat } from 'node:fs/promises';

const timestampResolutionMs = 3_000;

/**
 * Returns a text that changes whenever the content, the owner or the mode of one of the files changes. Returns null if a
 * file is missing, or is so new that a further change could get the same timestamp.
 */
export async function stampOfFiles(paths: readonly string[]): Promise<string | null> {
  const stamps: unknown[] = [];
  // The requests run one after the other, so that a file system that hangs holds only one thread.
  for (const path of paths) {
    const status = await stat(path).catch(() => null);
    if (status === null || Date.now() - status.ctimeMs < timestampResolutionMs) return null;
    stamps.push(path, status.ino, status.size, status.mode, status.uid, status.ctimeMs);
  }
  return stamps.join();
}
