import type { StoredFile } from '@starling/runtime';
import { expect, it } from 'vitest';
import { MemoryBlocks } from '../feature/block-storage.fixture.ts';
import { VirtualTime } from '../feature/virtual-time.fixture.ts';
import { Checkpoints } from './checkpoints.ts';

const minuteMs = 60_000;
const declaration = { name: 'example.json', maxBytes: 2 ** 20, content: 'example', hasMeasurements: true };
/** About 100 kB, of which each value changes one number and moves the rest. */
const textOf = (value: number): string =>
  `${JSON.stringify([value ** 3, ...Array.from({ length: 10_000 }, (_, i) => (i * 2_654_435_761) % 1e9)])}\n`;

/** One file and the checkpoints. A start without `close` is a power cut. */
class Directory {
  readonly blocks = new MemoryBlocks();
  time = new VirtualTime();
  onDisk: string | null = null;
  replacements = 0;
  value = 0;

  async start(): Promise<{ checkpoints: Checkpoints; file: StoredFile; loaded: string | null }> {
    this.time = new VirtualTime();
    const checkpoints = await Checkpoints.open(this.blocks, this.time.scheduler, expect.unreachable as () => void);
    const file = checkpoints.cover(() => ({
      read: async (parse) => (this.onDisk === null ? null : parse(this.onDisk)),
      write: async (text) => {
        this.onDisk = text;
        this.replacements += 1;
      },
    }))(declaration);
    const loaded = await file.read(String);
    file.keepSaved?.(() => textOf(this.value));
    return { checkpoints, file, loaded };
  }

  async measure(minutes: number): Promise<void> {
    for (let minute = 0; minute < minutes; minute++) {
      this.value += 1;
      await this.time.advance(minuteMs);
    }
  }
}

it('a power cut loses less than a minute, although the file is rarely replaced', async () => {
  const directory = new Directory();
  await directory.start();
  await directory.measure(30);
  expect((await directory.start()).loaded).toBe(textOf(30));
  expect((await directory.start()).loaded).toBe(textOf(30));
  await directory.measure(1);
  expect((await directory.start()).loaded).toBe(textOf(31));
  expect(directory.replacements).toBe(1);
});

it('a content that does not change is not written', async () => {
  const directory = new Directory();
  await directory.start();
  await directory.measure(2);
  await directory.time.advance(10 * minuteMs);
  expect([directory.replacements, directory.blocks.syncs]).toEqual([1, 1]);
});

it('a stop leaves the whole content in the file, for a release without checkpoints', async () => {
  const directory = new Directory();
  const { checkpoints } = await directory.start();
  await directory.measure(3);
  await checkpoints.close();
  expect(directory.onDisk).toBe(textOf(3));
});

it('a torn checkpoint gives way to the previous checkpoint', async () => {
  const directory = new Directory();
  await directory.start();
  await directory.measure(3);
  directory.blocks.files.get('checkpoint')?.get(0)?.fill(0, 100);
  expect((await directory.start()).loaded).toBe(textOf(2));
});

it('a checkpoint does not change a file that was replaced later', async () => {
  const directory = new Directory();
  const { file } = await directory.start();
  await directory.measure(2);
  await file.write(textOf(1));
  expect((await directory.start()).loaded).toBe(textOf(1));
  await directory.measure(1);
  directory.onDisk = 'restored from a backup';
  expect((await directory.start()).loaded).toBe('restored from a backup');
});

it('a file is replaced each minute while the checkpoint cannot be written', async () => {
  const directory = new Directory();
  directory.blocks.writeError = () => 'ENOSPC';
  await directory.start();
  await directory.measure(3);
  expect(directory.onDisk).toBe(textOf(3));
});
