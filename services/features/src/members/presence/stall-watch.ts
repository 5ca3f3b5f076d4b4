/** Measures and publishes the stalls of this node's process. */
import { limits } from '@starling/gossip';
import type { FeatureContext } from '../../core/feature.js';
import { type StateDeclaration, stored } from '../../core/state.js';
import type { Task } from '../../platform/scheduler.js';
import { recentStalls, type Stall, stallLimits, stallsKind } from '../../records/stalls.js';

/**
 * The usual check shares the wake-ups of the keep-alives, and so can miss a stall of five seconds. After a first delay, a
 * faster check runs for a while, so that the peers learn of a starvation before they lose the node.
 */
const closeWatch = { minDelayMs: 1_000, intervalMs: 500, durationMs: 30_000 } as const;
const saveIntervalMs = 60_000;

/** A restart does not end a starvation, so the stalls outlast it. */
export const stallsFile: StateDeclaration<readonly Stall[]> = {
  name: 'stalls.json',
  maxBytes: 4_096,
  content: 'stalls of the process',
  schema: stored.list(
    stored.object({ atMs: stored.time, durationMs: { type: 'integer', minimum: 0, maximum: stallLimits.maxMs } }),
  ),
};

/** Publishes when a periodic task ran seconds too late. */
export async function watchStalls(
  { clock, scheduler, publish, state }: Pick<FeatureContext, 'clock' | 'scheduler' | 'publish' | 'state'>,
  onStall: (nowMs: number) => void,
): Promise<void> {
  const saved = await state(stallsFile);
  const isStarved = recentStalls(saved.loaded ?? [], clock.now().wallMs).length > 0;
  let stalls = isStarved ? (saved.loaded ?? []) : [];
  if (isStarved) publish(stallsKind, stalls);
  let isTracked = false;
  let previousRunMs: number | undefined;
  let delayedAtMs = Number.NEGATIVE_INFINITY;
  let closeCheck: Task | null = null;
  const check = (): void => {
    const { monotonicMs, wallMs } = clock.now();
    const intervalMs = closeCheck === null ? limits.tickMs : closeWatch.intervalMs;
    const durationMs = Math.round(monotonicMs - (previousRunMs ?? monotonicMs) - intervalMs);
    previousRunMs = monotonicMs;
    if (durationMs >= closeWatch.minDelayMs) delayedAtMs = monotonicMs;
    closeCheck?.cancel();
    closeCheck =
      monotonicMs - delayedAtMs < closeWatch.durationMs ? scheduler.after(closeWatch.intervalMs, check) : null;
    if (durationMs < stallLimits.minMs || durationMs > stallLimits.maxMs) return;
    onStall(monotonicMs);
    stalls = [...stalls, { atMs: Math.floor(wallMs), durationMs }].slice(-stallLimits.maxPublished);
    publish(stallsKind, stalls, { isUrgent: true });
    // A node that has never stalled has no file.
    if (!isTracked) saved.track(() => stalls, saveIntervalMs);
    isTracked = true;
  };
  scheduler.every(limits.tickMs, check);
}
