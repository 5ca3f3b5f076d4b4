/** When a member publishes its snapshots (PROTOCOL 8.25). */
import type { NodeId } from '@starling/gossip';

export const snapshotPace = {
  shortestMs: 15_000,
  unscrapedMs: 60_000,
  /** The snapshots of all members together. */
  budgetBytesPerSecond: 32_768,
  /** A smaller snapshot counts as this size, which limits the network to 16 snapshots a second. */
  leastBytes: 2_048,
  /** The snapshots of one slot share their wake-ups, acknowledgements and announcements. The budget fills it with 160 kB. */
  slotMs: 5_000,
  /** A snapshot stays valid for this long after the next snapshot is due, which has reached every node by then. */
  overlapMs: 3_000,
  /** The validity of the snapshot of a member that stops. */
  lastValidMs: 120_000,
} as const;

/**
 * Returns the time between two snapshots: the pace of the scrapes, or the multiple of it that the budget needs.
 * @param scrapePaceMs null while nobody scrapes
 * @param sizes the bytes of each present snapshot, including this member's snapshot
 */
export function snapshotIntervalMs(scrapePaceMs: number | null, sizes: readonly number[]): number {
  const paceMs = Math.max(snapshotPace.shortestMs, scrapePaceMs ?? snapshotPace.unscrapedMs);
  const totalBytes = sizes.reduce((sum, bytes) => sum + Math.max(snapshotPace.leastBytes, bytes), 0);
  return paceMs * Math.max(1, Math.ceil((1_000 * totalBytes) / snapshotPace.budgetBytesPerSecond / paceMs));
}

/**
 * Returns the time until the next snapshot. The id chooses a slot of the wall clock, so the snapshots of a member are
 * evenly spaced, and the snapshots of all members are spread over the slots of the interval.
 */
export function untilNextSnapshotMs(self: NodeId, wallMs: number, intervalMs: number): number {
  const { overlapMs, slotMs } = snapshotPace;
  const phaseMs = slotMs * Math.floor((Number.parseInt(self.slice(0, 8), 16) % intervalMs) / slotMs);
  return overlapMs + intervalMs - ((wallMs + overlapMs + intervalMs - phaseMs) % intervalMs);
}
