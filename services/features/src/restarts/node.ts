/**
 * Detects crash loops, and explains why a node was absent.
 *
 * Other nodes see only that a node vanished and returned. So each node stores its boot id and whether it stopped
 * cleanly (run-log.ts). At its next start, the node can tell a crash from a clean stop, and a reboot from a restart of
 * the process. It publishes its last 16 restarts as a record.
 *
 * For example, three crashes within 15 minutes become one `crash-loop` finding, which replaces the findings about each
 * absence. A resolved absence gets a reason such as "the machine rebooted without a shutdown" (findings.ts).
 */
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
        // Save the boot time again if the system clock has jumped. Otherwise the next start would mistake the shift for
        // a reboot.
        const boot = readBoot();
        if (Math.abs(boot.atMs - run.boot.atMs) > bootToleranceMs / 2) void save({ boot });
      },
      // Record a clean stop only if the exit code is zero. This hook also runs after a fatal error, which must count as
      // a crash.
      stop: () => save({ hasStopped: !process.exitCode }),
    };
  },
};
