/** Finds the highest rate that a contender sustains. */

export interface RateSearch {
  readonly start: number;
  /** The rate rises or falls by this factor, until one rate is sustained and another rate is not. */
  readonly factor: number;
  /** The default is far above what any contender reaches. */
  readonly max?: number;
}

/** The search ends when the lowest failed rate is at most this many times the highest sustained rate. */
const precision = 1.1;
const minRate = 30;

/** Returns 0 if no rate is sustained. */
export async function searchRate(
  isSustained: (rate: number) => Promise<boolean>,
  { start, factor, max = 2_000_000 }: RateSearch,
): Promise<number> {
  let low = 0;
  let high = Number.POSITIVE_INFINITY;
  for (let rate = start; high > precision * low && rate >= minRate && rate <= max;) {
    if (await isSustained(rate)) low = rate;
    else high = rate;
    if (low === 0) rate = high / factor;
    else rate = Number.isFinite(high) ? Math.sqrt(low * high) : low * factor;
  }
  return low;
}
