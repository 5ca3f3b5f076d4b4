/** Measures and publishes the stalls of this node's process. */
import { limits } from '@starling/gossip';
import type { FeatureContext } from '../../core/feature.js';
import { type StateDeclaration, stored } from '../../core/state.js';
import { recentStalls, type Stall, stallLimits, stallsKind } from '../../records/stalls.js';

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

/** Publishes when a periodic task ran seconds too late. The task shares the wake-ups of the keep-alives. */
export async function watchStalls(
  { clock, scheduler, publish, state }: Pick<FeatureContext, 'clock' | 'scheduler' | 'publish' | 'state'>,
  onStall: (nowMs: number) => void,
  isSlowed: () => boolean,
): Promise<void> {
  const saved = await state(stallsFile);
  const isStarved = recentStalls(saved.loaded ?? [], clock.now().wallMs).length > 0;
  let stalls = isStarved ? (saved.loaded ?? []) : [];
  if (isStarved) publish(stallsKind, stalls);
  let isTracked = false;
  let previousRunMs: number | undefined;
  scheduler.every(limits.tickMs, () => {
    const { monotonicMs, wallMs } = clock.now();
    const durationMs = Math.round(monotonicMs - (previousRunMs ?? monotonicMs) - limits.tickMs);
    previousRunMs = monotonicMs;
    if (durationMs < stallLimits.minMs || durationMs > stallLimits.maxMs) return;
    onStall(monotonicMs);
    // The first stall has made the other nodes patient. If they are overloaded too, further urgent records stall them.
    const isUrgent = !isSlowed() || recentStalls(stalls, wallMs).length === 0;
    stalls = [...stalls, { atMs: Math.floor(wallMs), durationMs }].slice(-stallLimits.maxPublished);
    publish(stallsKind, stalls, { isUrgent });
    // A node that has never stalled has no file.
    if (!isTracked) saved.track(() => stalls, saveIntervalMs);
    isTracked = true;
  });
}
