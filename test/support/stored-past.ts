/** Writes the long history of a machine that has run for a year into the data directory of a node. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type LongSpan, longSpans } from '../../services/telemetry/src/past/format/long-recap.ts';
import { recapOfSteps } from '../../services/telemetry/src/past/signed/long/excerpt.ts';
import { formatLongHistory, longHistoryFile } from '../../services/telemetry/src/past/signed/long/long-file.ts';

const dayMs = 86_400_000;
const memory = 'system.memory.utilization';

/** The memory was 40 % in use until 100 days ago, and 80 % since. One check has always passed. */
export function storeYear(dataDir: string, nowMs: number): void {
  const recapOf = (span: LongSpan) => {
    const endMs = nowMs - (nowMs % longSpans[span].stepMs);
    return recapOfSteps(span, endMs, [memory, 'starling.check.up{check="shop"}'], (metric) => (startMs) => {
      const value = metric !== memory ? 1 : startMs < nowMs - 100 * dayMs ? 0.4 : 0.8;
      return { mean: value, max: value };
    });
  };
  mkdirSync(dataDir, { recursive: true, mode: 0o700 });
  const text = formatLongHistory({ isShared: true, month: recapOf('month'), year: recapOf('year') });
  writeFileSync(join(dataDir, longHistoryFile.name), text);
}
