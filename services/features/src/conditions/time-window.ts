/** Maximum number of points per window. More points would not change an evaluation over minutes or hours. */
const maxPoints = 60;
/** A shorter pause between two values never begins a new window. Slow readings are up to 100 s apart. */
const minPauseMs = 150_000;

interface Point {
  readonly atMs: number;
  value: number;
  /**
   * Sum of the values since the previous point, each weighted by the milliseconds since the preceding value, because a
   * node in idle mode measures less often. Each point has its own sum, since one huge value would permanently ruin the
   * precision of a running total.
   */
  readonly sum: number;
  /** Sum of the weights in `sum`. Weights are integers, so that the mean of a constant integer is exact. */
  readonly weight: number;
}

/**
 * A sliding window over one series. A pause longer than a tenth of the window and than `minPauseMs` empties the window.
 */
export class TimeWindow {
  readonly #lengthMs: number;
  /** The points, oldest first. In a full window, the first point is the last point at or before the window's start. */
  #points: Point[];
  #newest: Point;

  /** The length may be 0, for the newest value alone, or infinite. */
  constructor(lengthSeconds: number, value: number, atMs: number) {
    this.#lengthMs = lengthSeconds * 1_000;
    this.#newest = { atMs, value, sum: 0, weight: 0 };
    this.#points = [this.#newest];
  }

  add(value: number, atMs: number): void {
    const last = this.#newest;
    const weight = Math.round(atMs - last.atMs);
    const open = last === this.#points.at(-1) ? { sum: 0, weight: 0 } : last;
    this.#newest = { atMs, value, sum: open.sum + value * weight, weight: open.weight + weight };
    const isPause = atMs - last.atMs > Math.max(minPauseMs, this.#lengthMs / 10);
    if (isPause) this.#points = [this.#newest];
    else if (atMs - (this.#points.at(-1) as Point).atMs >= this.#lengthMs / maxPoints) this.#points.push(this.#newest);
    while (this.#points.length > 1 && (this.#points[1] as Point).atMs <= atMs - this.#lengthMs) this.#points.shift();
  }

  /** Handles a counter reset: subtracts the newest value from all stored values, which preserves their differences. */
  resetCounter(): void {
    const { value } = this.#newest;
    for (const point of this.#allPoints) point.value -= value;
  }

  /** Whether there are values for the whole length. */
  get isFull(): boolean {
    return this.#newest.atMs - this.#oldest.atMs >= this.#lengthMs;
  }

  get newest(): number {
    return this.#newest.value;
  }

  get mean(): number {
    return meanOf(this.#allPoints);
  }

  /**
   * The growth per second that lasted for the whole window: the flattest of the three slopes between the means of the
   * window's quarters. A single step changes at most two slopes, so a step is not a trend.
   */
  get trend(): number {
    const last = this.#points.length - 1;
    if (last < 4) return this.rate;
    const all = this.#allPoints;
    const bounds = [0, 1, 2, 3].map((quarter) => Math.round((quarter * last) / 4));
    const quarters = bounds.map((from, i) => {
      const points = all.slice(from, (bounds[i + 1] ?? all.length) + 1);
      return { mean: meanOf(points), seconds: ((points[0] as Point).atMs + (points.at(-1) as Point).atMs) / 2_000 };
    });
    const slopes = quarters.slice(1).map(({ mean, seconds }, i) => {
      const before = quarters[i] as (typeof quarters)[number];
      return (mean - before.mean) / (seconds - before.seconds);
    });
    return Math.max(0, Math.min(...slopes)) + Math.min(0, Math.max(...slopes));
  }

  /** The newest value minus the oldest value. */
  get increase(): number {
    return this.newest - this.#oldest.value;
  }

  /** Increase per second; 0 for a single value. */
  get rate(): number {
    const seconds = (this.#newest.atMs - this.#oldest.atMs) / 1_000;
    return seconds === 0 ? 0 : this.increase / seconds;
  }

  get #oldest(): Point {
    return this.#points[0] as Point;
  }

  get #allPoints(): readonly Point[] {
    return this.#newest === this.#points.at(-1) ? this.#points : [...this.#points, this.#newest];
  }
}

/** Returns the time-weighted mean of the values after the first point, up to the last point. */
function meanOf(points: readonly Point[]): number {
  let [sum, weight] = [0, 0];
  for (const point of points.slice(1)) {
    sum += point.sum;
    weight += point.weight;
  }
  return weight === 0 ? (points.at(-1) as Point).value : sum / weight;
}
