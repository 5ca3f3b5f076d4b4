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
import type { Finding } from '@starling/monitor/api';
import { isAbsence } from '../../core/findings/finding-kinds.ts';
import type { NoSettings } from '@starling/telemetry/feature';
import type { Provider } from '../../core/feature/feature.ts';
import { crashLoopFindings, withReasonOfReturn } from './findings.ts';
import { restartsKind } from '@starling/telemetry/records';
import { beginRun, type Boot, bootToleranceMs, runLogFile } from './run-log.ts';
import { derived } from '../../platform/derived.ts';

interface Offers {
  /** Adds to a resolved absence why the node was absent. Returns other findings unchanged. */
  readonly explainEnd: (finding: Finding) => Finding;
}

export const restartsFeature: Provider<NoSettings, unknown, Offers> = {
  fallbacks: { explainEnd: (finding) => finding },
  start: async ({ state, publish, clock, machine, network }) => {
    const saved = await state(runLogFile);
    const readBoot = (): Boot => ({ id: machine.bootId, atMs: Math.round(clock.now().wallMs - machine.uptimeMs()) });
    let run = beginRun(saved.loaded, readBoot(), clock.now().wallMs);
    saved.track(() => run);
    await saved.save();
    publish(restartsKind, run.restarts);
    return {
      findings: derived(crashLoopFindings),
      offers: {
        explainEnd: (finding) => {
          const node = isAbsence(finding) ? network.statuses().find(({ id }) => id === finding.node) : undefined;
          return withReasonOfReturn(finding, node, network.record(restartsKind, finding.node));
        },
      },
      onReadings: (_readings, isComplete) => {
        if (!isComplete || run.hasStopped) return;
        // Save the boot time again if the system clock has jumped. Otherwise the next start would mistake the shift for
        // a reboot.
        const boot = readBoot();
        if (Math.abs(boot.atMs - run.boot.atMs) <= bootToleranceMs / 2) return;
        run = { ...run, boot };
        void saved.save();
      },
      // Record a clean stop only if the exit code is zero. This hook also runs after a fatal error, which must count as
      // a crash.
      stop: () => {
        run = { ...run, hasStopped: !process.exitCode };
      },
    };
  },
};
