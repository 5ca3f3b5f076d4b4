/** Files of a fixed size in the data directory. Each access opens its file, so that the node holds no descriptors. */
import { constants } from 'node:fs';
import { type FileHandle, open, statfs, unlink } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type { BlockFile, BlockStorage, BlockWrite } from '@starling/telemetry/feature';

/** Without O_NONBLOCK, a FIFO in the place of a file would block forever. */
const safely = constants.O_NONBLOCK | constants.O_NOFOLLOW;
const zerosPerWrite = 131_072;
const sectorBytes = 4_096;

export function blockFilesIn(dataDir: string): BlockStorage {
  return {
    open: async (name, bytes) => {
      const path = join(dataDir, name);
      const status = await withFile(path, constants.O_RDONLY, (file) => file.stat()).catch(unlessCode('ENOENT'));
      if (status === null) return null;
      if (!status.isFile()) throw Object.assign(new Error(`${path} is no regular file`), { code: 'EFTYPE' });
      // The values of a short file stay readable, even if the disk has no room for its end.
      if (status.size < bytes)
        await withFile(path, constants.O_WRONLY, (file) => fillWithZeros(file, status.size, bytes)).catch(
          () => undefined,
        );
      return blockFileAt(path);
    },
    create: async (name, bytes) => {
      const path = join(dataDir, name);
      await withFile(path, constants.O_WRONLY | constants.O_CREAT | constants.O_EXCL, (file) =>
        fillWithZeros(file, 0, bytes).catch(async (error: unknown) => {
          await unlink(path);
          throw error;
        }),
      );
      // A new file survives a power cut only when its directory is on the disk. Some file systems cannot sync a directory.
      await withFile(dirname(path), constants.O_RDONLY, (directory) => directory.sync()).catch(() => undefined);
      return blockFileAt(path);
    },
    freeBytes: async () => {
      const { bavail, bsize } = await statfs(dataDir);
      return bavail * bsize;
    },
  };
}

function blockFileAt(path: string): BlockFile {
  return {
    read: (position, target) => withFile(path, constants.O_RDONLY, (file) => readAroundDamage(file, position, target)),
    write: (writes) =>
      withFile(path, constants.O_WRONLY, async (file) => {
        for (const write of joinAdjacent(writes)) await writeWhole(file, write);
        await file.datasync();
      }),
  };
}

async function withFile<Result>(
  path: string,
  flags: number,
  use: (file: FileHandle) => Promise<Result>,
): Promise<Result> {
  const file = await open(path, flags | safely, 0o600);
  try {
    return await use(file);
  } finally {
    await file.close();
  }
}

/** Returns a handler of rejections that turns the error with this code into null. */
function unlessCode(code: string): (error: NodeJS.ErrnoException) => null {
  return (error) => {
    if (error.code !== code) throw error;
    return null;
  };
}

/** After an I/O error, reads sector by sector, so that a bad sector costs only its own bytes. */
async function readAroundDamage(file: FileHandle, position: number, target: Uint8Array): Promise<void> {
  const result = await file.read(target, 0, target.length, position).catch(unlessCode('EIO'));
  const readBytes = result?.bytesRead ?? 0;
  target.fill(0, readBytes);
  if (target.length <= sectorBytes) return;
  for (let offset = readBytes; offset < target.length; offset += sectorBytes)
    await readAroundDamage(file, position + offset, target.subarray(offset, offset + sectorBytes));
}

async function writeWhole(file: FileHandle, { position, bytes }: BlockWrite): Promise<void> {
  for (let offset = 0; offset < bytes.length;)
    offset += (await file.write(bytes, offset, bytes.length - offset, position + offset)).bytesWritten;
}

async function fillWithZeros(file: FileHandle, from: number, to: number): Promise<void> {
  const zeros = new Uint8Array(zerosPerWrite);
  for (let position = from; position < to; position += zeros.length)
    await writeWhole(file, { position, bytes: zeros.subarray(0, to - position) });
  await file.datasync();
}

function joinAdjacent(writes: readonly BlockWrite[]): BlockWrite[] {
  const runs: { readonly position: number; end: number; readonly parts: Uint8Array[] }[] = [];
  for (const { position, bytes } of writes) {
    const last = runs.at(-1);
    if (last?.end !== position) runs.push({ position, end: position + bytes.length, parts: [bytes] });
    else {
      last.parts.push(bytes);
      last.end += bytes.length;
    }
  }
  return runs.map(({ position, parts }) => ({ position, bytes: Buffer.concat(parts) }));
}
