/** Writes a day of series into the data directory of a node that has not started yet. */
import { mkdirSync } from 'node:fs';
import { blockFilesIn } from '../../services/node/src/block-files.ts';
import { SeriesRecorder } from '../../services/telemetry/src/past/store/series-recorder.ts';
import { SeriesStore } from '../../services/telemetry/src/past/store/series-store.ts';

type Readings = Parameters<SeriesRecorder['measure']>[0];

const minuteMs = 60_000;

/** @param measure returns the readings of the next minute */
export async function storeDay(dataDir: string, measure: () => Readings): Promise<void> {
  mkdirSync(dataDir, { recursive: true, mode: 0o700 });
  const store = new SeriesStore(blockFilesIn(dataDir));
  await store.opened;
  const recorder = new SeriesRecorder();
  const endMs = Date.now();
  for (let wallMs = endMs - 1_440 * minuteMs; wallMs < endMs; wallMs += minuteMs) {
    store.record(recorder.measure(measure(), wallMs), true, { wallMs, monotonicMs: wallMs });
    if (wallMs % (100 * minuteMs) < minuteMs) await store.settled();
  }
  await store.close();
}
