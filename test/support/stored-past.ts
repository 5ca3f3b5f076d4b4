/** Writes the long history of a machine that has run for a year into the data directory of a node. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gaugeNamed } from '../../services/telemetry/src/past/signed/history.fixture.ts';
import { serializeHistory } from '../../services/telemetry/src/past/signed/history-store.ts';
import { longHistoryFile } from '../../services/telemetry/src/past/signed/long/long-history.ts';
import { LongRecorder } from '../../services/telemetry/src/past/signed/long/long-recorder.ts';

const stepMs = 2 * 3_600_000;
const dayMs = 86_400_000;

/** The memory was 40 % in use until 100 days ago, and 80 % since. One check has always passed. */
export function storeYear(dataDir: string, nowMs: number): void {
  const recorder = new LongRecorder();
  const memory = gaugeNamed('system.memory.utilization');
  const check = gaugeNamed('starling.check.up', { check: 'shop' });
  for (let wallMs = nowMs - 370 * dayMs; wallMs < nowMs; wallMs += stepMs) {
    const readings = [
      { metric: memory, value: wallMs < nowMs - 100 * dayMs ? 0.4 : 0.8, seconds: 60 },
      { metric: check, value: 1, seconds: 60 },
    ];
    recorder.update(readings, { wallMs, monotonicMs: wallMs });
  }
  mkdirSync(dataDir, { recursive: true, mode: 0o700 });
  const isShared = Uint8Array.of(1);
  writeFileSync(join(dataDir, longHistoryFile.name), serializeHistory(Buffer.concat([isShared, recorder.encode()])));
}
