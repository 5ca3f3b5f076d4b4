/** Names the consumer whose growth explains why the memory is running out. The largest consumer often is not that one. */
import { type Consumer, maxConsumers } from './record.js';

interface Snapshot {
  readonly usedBytes: number;
  readonly consumers: readonly Consumer[];
}

/** A snapshot is kept for each further hundredth of the memory that is used. */
const stepShare = 0.01;
/** The present is compared with the last time at which this much less of the memory was used. */
const lookBackShare = 0.08;
/** The consumer must explain this share of the growth. */
const minExplained = 0.5;

export class MemoryGrowth {
  /** In the order of time, and so of rising usage: a snapshot is dropped when the usage falls below it. */
  #snapshots: Snapshot[] = [];
  #newest: (Snapshot & { readonly totalBytes: number }) | null = null;

  /** `consumers` are the largest consumers, in descending order. */
  add(consumers: readonly Consumer[], usedBytes: number, totalBytes: number): void {
    this.#newest = { consumers, usedBytes, totalBytes };
    this.#snapshots = this.#snapshots.filter((snapshot) => snapshot.usedBytes <= usedBytes);
    const lastBytes = this.#snapshots.at(-1)?.usedBytes ?? Number.NEGATIVE_INFINITY;
    if (usedBytes - lastBytes >= stepShare * totalBytes) this.#snapshots.push({ consumers, usedBytes });
  }

  /** Such as `growing: shop.service`; undefined if no consumer explains the growth. */
  describe(): string | undefined {
    const now = this.#newest;
    if (now === null) return undefined;
    const before =
      this.#snapshots.filter(({ usedBytes }) => now.usedBytes - usedBytes >= lookBackShare * now.totalBytes).at(-1) ??
      this.#snapshots[0];
    if (before === undefined || before.usedBytes >= now.usedBytes) return undefined;
    // A consumer that was not listed used at most as much as the smallest listed consumer.
    const unlistedBytes = before.consumers.length < maxConsumers ? 0 : (before.consumers.at(-1)?.value ?? 0);
    const growths = now.consumers.map(({ name, value }) => ({
      name,
      bytes: value - (before.consumers.find((earlier) => earlier.name === name)?.value ?? unlistedBytes),
    }));
    const [largest] = growths.sort((a, b) => b.bytes - a.bytes);
    return largest !== undefined && largest.bytes >= minExplained * (now.usedBytes - before.usedBytes)
      ? `growing: ${largest.name}`
      : undefined;
  }
}
