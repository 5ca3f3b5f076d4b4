/** Files that are complete at every moment, even if the process or the machine dies. */
import { constants } from 'node:fs';
import { open } from 'node:fs/promises';
import { replaceFile } from '@starling/runtime';
import { fileError, IdentityError } from './identity-error.ts';

/** A larger file of the identity was not written by a node, bytes. */
const maxIdentityFileBytes = 16_384;

export interface FileContent {
  readonly text: string;
  readonly ownerUid: number;
  readonly mode: number;
  /** Unix time. */
  readonly modifiedAtMs: number;
}

/** Null when the file does not exist. @throws IdentityError when it cannot be read, or is not a regular file. */
export async function readWhole(path: string, maxFileBytes = maxIdentityFileBytes): Promise<FileContent | null> {
  try {
    // Without O_NONBLOCK, a FIFO would block the start forever.
    const file = await open(path, constants.O_RDONLY | constants.O_NONBLOCK);
    try {
      const status = await file.stat();
      if (!status.isFile() || status.size > maxFileBytes)
        throw new IdentityError(
          'unreadable',
          `${path} was not written by a node (${status.isFile() ? `${status.size} bytes` : 'not a regular file'}). Move it away, or choose another directory with STARLING_DATA_DIR.`,
        );
      return {
        text: await file.readFile('utf8'),
        ownerUid: status.uid,
        mode: status.mode,
        modifiedAtMs: status.mtimeMs,
      };
    } finally {
      await file.close();
    }
  } catch (error) {
    if (error instanceof IdentityError) throw error;
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return null;
    throw fileError('unreadable', 'read', path, error);
  }
}

/**
 * Writes the bytes over a file of the same size, and waits for the disk. Resolves to false if there is no such file, or if the
 * write fails. A power failure during the write may damage the file.
 */
export async function overwrite(path: string, bytes: Uint8Array): Promise<boolean> {
  try {
    const file = await open(path, constants.O_WRONLY | constants.O_DSYNC | constants.O_NONBLOCK | constants.O_NOFOLLOW);
    try {
      return (await file.stat()).size === bytes.length && (await file.write(bytes)).bytesWritten === bytes.length;
    } finally {
      await file.close();
    }
  } catch {
    return false;
  }
}

/** Calls `replaceFile`, and words its error for a file of the data directory. @throws IdentityError */
export async function writeDurably(path: string, text: string): Promise<void> {
  try {
    await replaceFile(path, text);
  } catch (error) {
    throw fileError('unwritable', 'write', path, error);
  }
}
