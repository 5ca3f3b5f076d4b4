/** What a node keeps on disk to tell at its next start how this run ended. */
import { maxRestarts, type Restart } from './record.js';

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

/** @throws Error if the file is damaged */
export function parseRunLog(text: string): RunLog {
  const { boot, hasStopped, restarts } = JSON.parse(text) as Partial<RunLog>;
  const isValid =
    typeof boot?.id === 'string' &&
    Number.isFinite(boot.atMs) &&
    typeof hasStopped === 'boolean' &&
    Array.isArray(restarts) &&
    restarts.every(({ atMs }: Restart) => Number.isSafeInteger(atMs) && atMs >= 0);
  if (!isValid) throw new Error('The file is damaged');
  return { boot, hasStopped, restarts };
}
