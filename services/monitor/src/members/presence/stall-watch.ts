/** Publishes the stalls of this node's process. */
import { limits } from '@starling/gossip';
import type { LostTime } from '@starling/runtime';
import type { FeatureContext } from '../../core/feature/feature.ts';
import { type StateDeclaration, stored } from '@starling/telemetry/records';
import { recentStalls, type Stall, stallLimits, stallsKind } from '../../records/stalls.ts';

/**
 * Short stalls that add up to `minLostMs` within the window are published as one stall, with the length of the longest. An
 * idle node has few timers, and so measures only about a quarter of the time that it loses in short stalls.
 */
const shortStalls = { windowMs: 60_000, minLostMs: 6_000 } as const;

/** The stalls between two ticks. */
interface Loss {
  readonly atMs: number;
  readonly lostMs: number;
  readonly longestMs: number;
}

/** A restart does not end a starvation, so the stalls outlast it. */
export const stallsFile: StateDeclaration<readonly Stall[]> = {
  name: 'stalls.json',
  maxBytes: 4_096,
  content: 'stalls of the process',
  hasMeasurements: true,
  schema: stored.list(
    stored.object({ atMs: stored.time, durationMs: { type: 'integer', minimum: 0, maximum: stallLimits.maxMs } }),
  ),
};

/** Publishes each stall of seconds, and each series of shorter stalls. The task shares the wake-ups of the keep-alives. */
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
  const takeStall = stallReaderOf(scheduler.lostTime);
  scheduler.every(limits.tickMs, () => {
    const { monotonicMs, wallMs } = clock.now();
    const durationMs = takeStall(monotonicMs);
    if (durationMs === null) return;
    onStall(monotonicMs);
    // The first stall has made the other nodes patient. If they are overloaded too, further urgent records stall them.
    const isUrgent = !isSlowed() || recentStalls(stalls, wallMs).length === 0;
    stalls = [...stalls, { atMs: Math.floor(wallMs), durationMs }].slice(-stallLimits.maxPublished);
    publish(stallsKind, stalls, { isUrgent });
    // A node that has never stalled has no file.
    if (!isTracked) saved.track(() => stalls);
    isTracked = true;
  });
}

/** Returns a function that returns the length of the stall that is to be published now, or null. */
function stallReaderOf(lostTime: LostTime): (nowMs: number) => number | null {
  /** Undefined before the first tick, because the work of the node's start is no stall. */
  let previousTotalMs: number | undefined;
  let unpublished: readonly Loss[] = [];
  return (nowMs) => {
    const totalMs = lostTime.totalMs();
    const beforeMs = previousTotalMs ?? totalMs;
    previousTotalMs = totalMs;
    if (totalMs === beforeMs) return null;
    const loss = { atMs: nowMs, lostMs: totalMs - beforeMs, longestMs: lostTime.longestStallSince(beforeMs) };
    if (loss.longestMs > stallLimits.maxMs) return null;
    const losses = [...unpublished.filter(({ atMs }) => nowMs - atMs < shortStalls.windowMs), loss];
    const lostMs = losses.reduce((sum, recent) => sum + recent.lostMs, 0);
    const isNotable = loss.longestMs >= stallLimits.minMs || lostMs >= shortStalls.minLostMs;
    unpublished = isNotable ? [] : losses;
    return isNotable ? Math.max(...losses.map(({ longestMs }) => longestMs)) : null;
  };
}
