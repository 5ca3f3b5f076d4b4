import { constants } from 'node:fs';
import { open, rename, unlink, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';

/**
 * Replaces the file atomically, readable by the owner only. Once the call resolves, the new content survives a power
 * failure. A reader never sees a part of the content. Two calls for one path must not overlap.
 */
export async function replaceFile(path: string, text: string): Promise<void> {
  const unfinished = `${path}.new`;
  try {
    await unlink(unfinished).catch((error: NodeJS.ErrnoException) => {
      if (error.code !== 'ENOENT') throw error;
    });
    await writeFile(unfinished, text, { flag: 'wx', mode: 0o600, flush: true });
    await rename(unfinished, path);
    // The rename is durable only when the directory is.
    const directory = await open(dirname(path), constants.O_RDONLY | constants.O_DIRECTORY);
    await directory.sync().finally(() => directory.close());
  } catch (error) {
    await unlink(unfinished).catch(() => undefined);
    throw error;
  }
}
