/** The sample of the file `series-0`. The fixture lists the written blocks, each with its position and without its final zeros. */
import type { StoredFile } from '@starling/runtime';
import { MemoryBlocks } from '../../../services/telemetry/src/feature/block-storage.fixture.ts';
import { SeriesRecorder } from '../../../services/telemetry/src/past/store/series-recorder.ts';
import { SeriesStore } from '../../../services/telemetry/src/past/store/series-store.ts';

const midnightMs = Date.UTC(2027, 0, 15);
const minuteMs = 60_000;
const metric = { name: 'queue', attributes: { job: 'mail' }, unit: '1', type: 'gauge' } as const;

/** Measures on three days, so that the file has rows of minutes, of half hours and of a day. */
async function write(file: StoredFile): Promise<void> {
  const blocks = new MemoryBlocks();
  const store = new SeriesStore(blocks);
  await store.opened;
  const recorder = new SeriesRecorder();
  for (const day of [0, 1, 2]) {
    const wallMs = midnightMs + (1_440 * day + 1) * minuteMs;
    const values = recorder.measure([{ metric, value: 218 + day, source: 'app mail' }], wallMs);
    store.record(values, true, { wallMs, monotonicMs: wallMs });
  }
  await store.close();
  const lines = [...(blocks.files.get('series-0') ?? [])]
    .filter(([, bytes]) => bytes.some((byte) => byte > 0))
    .map(
      ([position, bytes]) =>
        `${position} ${Buffer.from(bytes)
          .toString('hex')
          .replace(/(?:00)+$/, '')}\n`,
    );
  await file.write(lines.join(''));
}

async function read(file: StoredFile): Promise<unknown> {
  const lines = (await file.read((text) => text.trim().split('\n'))) ?? [];
  const blocks = new MemoryBlocks();
  const blockOf = ([position, hex = '']: string[]) => [Number(position), Buffer.from(hex, 'hex')] as const;
  blocks.files.set('series-0', new Map(lines.map((line) => blockOf(line.split(' ')))));
  const store = new SeriesStore(blocks);
  await store.opened;
  const found: unknown[] = [];
  // The three steps read the rows of minutes, of half hours and of days.
  for (const minutes of [1_439, 1_470, 1_440]) {
    const range = { fromMs: midnightMs, stepMs: minutes * minuteMs, steps: 1 };
    await store.read([...store.series], range, 'max', ({ id }, { values }) => found.push([id, ...values]));
  }
  return found;
}

export const seriesSample = { write, read, expected: [218, 219, 218].map((value) => ['queue{job="mail"}', value]) };

export const seriesLosses = {
  cuts: [{ metric: 'table_rows', fromMs: 0, untilMs: 1_800_000_000_000 }],
  interruptions: [{ source: 'app shop/web', fromMs: 1_800_000_000_000, toMs: 1_800_000_060_000 }],
};
