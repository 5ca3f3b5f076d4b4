/** What a node keeps on disk to tell at its next start how this run ended. */
import { maxRestarts, type Restart, type StateDeclaration, stored } from '@starling/telemetry/records';

export interface Boot {
  /** The kernel's boot id; empty if the system has none. */
  readonly id: string;
  /** The time of the boot, Unix time. */
  readonly atMs: number;
}

/** The content of `restarts.json`: the current boot, whether the node stopped cleanly, and its recent restarts. */
export interface RunLog {
  readonly boot: Boot;
  readonly hasStopped: boolean;
  readonly restarts: readonly Restart[];
}

export const runLogFile: StateDeclaration<RunLog> = {
  name: 'restarts.json',
  maxBytes: 16_384,
  content: 'restarts of this node',
  schema: stored.object({
    boot: stored.object({ id: stored.text, atMs: stored.number }),
    hasStopped: stored.boolean,
    restarts: stored.list(stored.object({ atMs: stored.time })),
  }),
};

/** Tolerance for comparing boot times, which are inexact because they are computed from the clock and the uptime. */
export const bootToleranceMs = 5_000;

/**
 * Records a new start of the node, and works out how the previous run ended. `previous` is null at the very first
 * start.
 */
export function beginRun(previous: RunLog | null, boot: Boot, nowMs: number): RunLog {
  if (previous === null) return { boot, hasStopped: false, restarts: [] };
  // Detect a reboot by the boot time too, because some systems and containers have no boot id of their own.
  const isAfterBoot = boot.id !== previous.boot.id || boot.atMs > previous.boot.atMs + bootToleranceMs;
  const restart = { atMs: Math.max(0, Math.round(nowMs)), isAfterCrash: !previous.hasStopped, isAfterBoot };
  return { boot, hasStopped: false, restarts: [...previous.restarts, restart].slice(-maxRestarts) };
}
