import { mkdirSync, mkdtempSync, rmSync, statSync, truncateSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { blockFilesIn } from './block-files.ts';

it('a file keeps its size and its bytes, also after it was cut short, and a folder in its place is an error', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'starling-blocks-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const storage = blockFilesIn(folder);
  expect(await storage.open('a', 200_000)).toBeNull();
  const writes = [2, 3, 5, 150_000].map((position) => ({ position, bytes: Uint8Array.of(7) }));
  await (await storage.create('a', 200_000)).write(writes);
  truncateSync(join(folder, 'a'), 10_000);
  const bytes = new Uint8Array(7).fill(1);
  await (await storage.open('a', 200_000))?.read(0, bytes);
  expect([...bytes]).toEqual([0, 0, 7, 7, 0, 7, 0]);
  expect(statSync(join(folder, 'a'))).toMatchObject({ size: 200_000, mode: 0o100600 });
  mkdirSync(join(folder, 'b'));
  await expect(storage.open('b', 200_000)).rejects.toMatchObject({ code: 'EFTYPE' });
});
