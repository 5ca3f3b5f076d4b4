import { TimerScheduler } from '@starling/features/node';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { UnsavedFiles } from './unsaved-files.js';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

function openOnFullDisk() {
  const disk = { isFull: true, isHanging: false, text: '', writes: 0 };
  const file = {
    hasWriteError: false,
    read: async () => null,
    write: async (text: string) => {
      disk.writes += 1;
      if (disk.isHanging) await new Promise(() => undefined);
      file.hasWriteError = disk.isFull;
      if (!disk.isFull) disk.text = text;
    },
  };
  const clock = { now: () => ({ monotonicMs: Date.now(), wallMs: Date.now() }) };
  const scheduler = new TimerScheduler(clock, (delayMs, work) => {
    const timer = setTimeout(work, delayMs);
    return { cancel: () => clearTimeout(timer) };
  });
  const unsaved = new UnsavedFiles(scheduler);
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
