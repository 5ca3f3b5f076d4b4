import { readFile } from 'node:fs/promises';
import { uptime } from 'node:os';
import type { Feature } from '../feature.js';
import { crashLoopFindings } from './findings.js';
import { restartsKind } from './record.js';
import { beginRun, type Boot, bootToleranceMs, parseRunLog, type RunLog } from './run-log.js';

export const restartsFeature: Feature = {
  start: async ({ storage, publish, clock }) => {
    const file = storage({ name: 'restarts.json', maxBytes: 16_384, content: 'restarts of this node' });
    const bootId = (await readFile('/proc/sys/kernel/random/boot_id', 'utf8').catch(() => '')).trim();
    const readBoot = (): Boot => ({ id: bootId, atMs: Math.round(clock.now().wallMs - uptime() * 1_000) });
    let run = beginRun(await file.read(parseRunLog), readBoot(), clock.now().wallMs);
    const save = (changes: Partial<RunLog> = {}): Promise<void> => {
      run = { ...run, ...changes };
      return file.write(`${JSON.stringify(run)}\n`);
    };
    await save();
    publish(restartsKind, run.restarts);
    return {
      findings: crashLoopFindings,
      onReadings: (_readings, isComplete) => {
        if (!isComplete || run.hasStopped) return;
        // A clock that is set moves the time of boot, which the next start would take for a reboot.
        const boot = readBoot();
        if (Math.abs(boot.atMs - run.boot.atMs) > bootToleranceMs / 2) void save({ boot });
      },
      // The node also stops in order after a fatal error, but then with an exit code.
      stop: () => save({ hasStopped: !process.exitCode }),
    };
  },
};
