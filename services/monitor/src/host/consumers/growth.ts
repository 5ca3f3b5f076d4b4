/**
 * Finds the process, container or service whose memory usage is growing. That is often not the largest user of memory.
 */
import { type Consumer, maxConsumers } from './record.ts';
import type { ExplainingFacts } from '@starling/telemetry/records';

interface Snapshot {
  readonly usedBytes: number;
  readonly consumers: readonly Consumer[];
}

/**
 * Each time the machine's memory utilization has risen by this much (0.01 is one percentage point), a snapshot of the
 * workloads' memory usage is taken.
 */
const stepShare = 0.01;
/**
 * Each workload's memory growth is measured against an earlier snapshot: the newest snapshot in which the machine's
 * memory utilization was at least this much lower than now.
 */
const lookBackShare = 0.08;
/** A workload is blamed only if it accounts for at least this fraction of the growth in memory usage. */
const minExplained = 0.5;

export class MemoryGrowth {
  /**
   * Snapshots of the workloads' memory usage, oldest first. When the machine's usage falls, the snapshots with a higher
   * usage are dropped. Each snapshot therefore has a higher total than the snapshot before it.
   */
  #snapshots: Snapshot[] = [];
  #newest: (Snapshot & { readonly totalBytes: number }) | null = null;

  /** Records the current memory usage. `consumers` lists the largest users of memory, largest first. */
  add(consumers: readonly Consumer[], usedBytes: number, totalBytes: number): void {
    this.#newest = { consumers, usedBytes, totalBytes };
    this.#snapshots = this.#snapshots.filter((snapshot) => snapshot.usedBytes <= usedBytes);
    const lastBytes = this.#snapshots.at(-1)?.usedBytes ?? Number.NEGATIVE_INFINITY;
    if (usedBytes - lastBytes >= stepShare * totalBytes) this.#snapshots.push({ consumers, usedBytes });
  }

  /**
   * Returns a phrase such as `growing: shop.service`, or undefined if no single workload explains the growth in memory
   * usage.
   */
  describe(): ExplainingFacts | undefined {
    const now = this.#newest;
    if (now === null) return undefined;
    const before =
      this.#snapshots.filter(({ usedBytes }) => now.usedBytes - usedBytes >= lookBackShare * now.totalBytes).at(-1) ??
      this.#snapshots[0];
    if (before === undefined || before.usedBytes >= now.usedBytes) return undefined;
    // A memory snapshot lists only the largest workloads. If a workload is missing from the earlier snapshot, assume
    // that it then used as much memory as the smallest workload in that snapshot.
    const unlistedBytes = before.consumers.length < maxConsumers ? 0 : (before.consumers.at(-1)?.value ?? 0);
    const growths = now.consumers.map(({ name, value }) => ({
      name,
      bytes: value - (before.consumers.find((earlier) => earlier.name === name)?.value ?? unlistedBytes),
    }));
    const [largest] = growths.sort((a, b) => b.bytes - a.bytes);
    return largest !== undefined && largest.bytes >= minExplained * (now.usedBytes - before.usedBytes)
      ? { text: `growing: ${largest.name}`, culprit: largest.name, facts: { remark: `${largest.name} is growing` } }
      : undefined;
  }
}
