/** Names the consumer whose growth explains why memory is running out. This is often not the largest consumer. */
import { type Consumer, maxConsumers } from './record.js';

interface Snapshot {
  readonly usedBytes: number;
  readonly consumers: readonly Consumer[];
}

/** A new snapshot is kept each time memory usage has grown by this share of the total memory. */
const stepShare = 0.01;
/** Growth is measured from the last snapshot whose usage was lower by at least this share of the total memory. */
const lookBackShare = 0.08;
/** The consumer must explain this share of the growth. */
const minExplained = 0.5;

export class MemoryGrowth {
  /**
   * Snapshots, oldest first. Usage rises along the list, because a snapshot is dropped when usage falls below its
   * value.
   */
  #snapshots: Snapshot[] = [];
  #newest: (Snapshot & { readonly totalBytes: number }) | null = null;

  /** `consumers` are the largest consumers, in descending order. */
  add(consumers: readonly Consumer[], usedBytes: number, totalBytes: number): void {
    this.#newest = { consumers, usedBytes, totalBytes };
    this.#snapshots = this.#snapshots.filter((snapshot) => snapshot.usedBytes <= usedBytes);
    const lastBytes = this.#snapshots.at(-1)?.usedBytes ?? Number.NEGATIVE_INFINITY;
    if (usedBytes - lastBytes >= stepShare * totalBytes) this.#snapshots.push({ consumers, usedBytes });
  }

  /** Returns words such as `growing: shop.service`, or undefined if no consumer explains the growth. */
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
