/** Writes the long history of a machine that has run for a year into the data directory of a node. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { longSpans } from '../../services/telemetry/src/past/format/long-recap.ts';
import { startsOf } from '../../services/telemetry/src/past/signed/long/excerpt.ts';
import { formatLongHistory, longHistoryFile } from '../../services/telemetry/src/past/signed/long/long-file.ts';
import { emptyRings } from '../../services/telemetry/src/past/signed/long/step-ring.ts';

const dayMs = 86_400_000;
const memory = 'system.memory.utilization';

/** The memory was 40 % in use until 100 days ago, and 80 % since. One check has always passed. */
export function storeYear(dataDir: string, nowMs: number): void {
  const series = new Map([memory, 'starling.check.up{check="shop"}'].map((metric) => [metric, emptyRings()]));
  for (const [metric, rings] of series)
    for (const span of ['month', 'year'] as const)
      for (const startMs of startsOf(span, nowMs - (nowMs % longSpans[span].stepMs))) {
        const value = metric !== memory ? 1 : startMs < nowMs - 100 * dayMs ? 0.4 : 0.8;
        rings[span].set(startMs, { mean: value, max: value });
      }
  mkdirSync(dataDir, { recursive: true, mode: 0o700 });
  const text = formatLongHistory({ isShared: true, series });
  writeFileSync(join(dataDir, longHistoryFile.name), text);
}
