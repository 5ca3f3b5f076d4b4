import { TimerScheduler } from '@starling/runtime';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { MemoryBlocks } from '../../telemetry/src/feature/block-storage.fixture.ts';
import { UnsavedFiles } from './unsaved-files.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

function openOnFullDisk(otherUnsavedNames: string[] = []) {
  const disk = { isFull: true, isHanging: false, resume: (): void => undefined, text: '', writes: 0 };
  const file = {
    hasWriteError: false,
    read: async () => null,
    write: async (text: string) => {
      disk.writes += 1;
      if (disk.isHanging) await new Promise<void>((resolve) => (disk.resume = resolve));
      file.hasWriteError = disk.isFull;
      if (!disk.isFull) disk.text = text;
    },
  };
  const clock = { now: () => ({ monotonicMs: Date.now(), wallMs: Date.now() }) };
  const scheduler = new TimerScheduler(clock, (delayMs, work) => {
    const timer = setTimeout(work, delayMs);
    return { cancel: () => clearTimeout(timer) };
  });
  const unsaved = new UnsavedFiles(scheduler, () => otherUnsavedNames);
  return { disk, unsaved, watched: unsaved.watch(() => file)({ name: 'a.json', maxBytes: 9, content: 'a' }) };
}

it('a file that cannot be written is a reading until its last text has been saved', async () => {
  const { disk, unsaved, watched } = openOnFullDisk();
  expect(await unsaved.readings()).toEqual([]);
  await Promise.all(['old', 'new'].map((text) => watched.write(text)));
  expect(await unsaved.readings()).toMatchObject([{ value: 1, reason: 'a.json' }]);

  disk.isFull = false;
  await vi.advanceTimersByTimeAsync(70_000);
  expect(disk.text).toBe('new');
  expect(await unsaved.readings()).toMatchObject([{ value: 0 }]);
});

it('a failed write is not reported if the disk has been freed since, even while a newer write is running', async () => {
  const { disk, unsaved, watched } = openOnFullDisk();
  await watched.write('old');
  disk.isFull = false;
  const readings = unsaved.readings();
  disk.isHanging = true;
  void watched.write('new');
  expect(await readings).toMatchObject([{ value: 0 }]);
  expect(disk.text).toBe('old');
});

it('a retry that hangs delays only two readings, and the second counts its file as unsaved', async () => {
  const { disk, unsaved, watched } = openOnFullDisk();
  await watched.write('text');
  disk.isHanging = true;
  for (const value of [0, 1]) {
    const readings = unsaved.readings();
    await vi.advanceTimersByTimeAsync(2_000);
    expect(await readings).toMatchObject([{ value }]);
  }
  expect(await unsaved.readings()).toMatchObject([{ value: 1 }]);
  expect(disk.writes).toBe(3);
});

it('a write that hangs is a reading after about 90 s, and until the disk answers', async () => {
  const { disk, unsaved, watched } = openOnFullDisk();
  Object.assign(disk, { isFull: false, isHanging: true });
  const write = watched.write('text');
  await vi.advanceTimersByTimeAsync(59_000);
  expect(await unsaved.readings()).toEqual([]);
  await vi.advanceTimersByTimeAsync(35_000);
  expect(await unsaved.readings()).toMatchObject([{ value: 1, reason: 'a.json (a write has lasted over a minute)' }]);
  disk.resume();
  await write;
  expect(await unsaved.readings()).toMatchObject([{ value: 0 }]);
});

it('a failed write of blocks rejects, and is a reading until a retry has saved the blocks', async () => {
  const { unsaved } = openOnFullDisk();
  const disk = new MemoryBlocks();
  const file = await unsaved.watchBlocks(disk).create('series-0', 512);
  disk.writeError = () => 'EIO';
  await expect(file.write([{ position: 0, bytes: new Uint8Array(512).fill(7) }])).rejects.toThrow('EIO');
  expect(await unsaved.readings()).toMatchObject([{ value: 1, reason: 'series-0' }]);
  disk.writeError = () => null;
  await vi.advanceTimersByTimeAsync(70_000);
  expect(await unsaved.readings()).toMatchObject([{ value: 0 }]);
  expect(disk.files.get('series-0')?.get(0)?.[0]).toBe(7);
});

it('a file that repeats its writes by itself is a reading too', async () => {
  expect(await openOnFullDisk(['incarnation']).unsaved.readings()).toMatchObject([{ value: 1, reason: 'incarnation' }]);
});

it('a request learns that its file is unsaved while the disk is full or hangs, and its repetition saves the file', async () => {
  const { disk, unsaved, watched } = openOnFullDisk();
  void watched.write('silence');
  expect(await unsaved.among(['a.json', 'b.json'])).toEqual(['a.json']);
  disk.isFull = false;
  expect(await unsaved.among(['a.json'])).toEqual([]);
  expect(disk.text).toBe('silence');

  disk.isHanging = true;
  void watched.write('note');
  const waiting = unsaved.among(['a.json']);
  await vi.advanceTimersByTimeAsync(8_000);
  expect(await waiting).toEqual(['a.json']);
});
