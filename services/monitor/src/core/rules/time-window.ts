/** Maximum number of points that a rule's sliding window stores. More points would hardly change the result. */
const maxPoints = 60;
/**
 * A gap between two values must be at least this long to empty the sliding window, because some metrics are read only
 * every 100 s.
 */
const minPauseMs = 150_000;

interface Point {
  readonly atMs: number;
  readonly value: number;
  /**
   * The time-weighted sum of the values since the previous data point. Each point stores its own sum instead of a
   * running total, because one huge value would ruin the precision of a running total for ever.
   */
  readonly sum: number;
  /**
   * The duration that this data point covers, in milliseconds. It is an integer, because a fractional duration would
   * cause rounding errors in the time-weighted mean.
   */
  readonly weight: number;
}

/** A sliding time window over one metric series. A long gap between two values empties the window. */
export class TimeWindow {
  readonly #lengthMs: number;
  /**
   * The sliding window's data points, oldest first. Once the window is full, the oldest point is at least one window
   * length old.
   */
  #points: Point[];
  #newest: Point;

  /**
   * Starts a sliding window with its first value. A length of 0 keeps only the newest value; the length may be
   * infinite.
   */
  constructor(lengthSeconds: number, value: number, atMs: number) {
    this.#lengthMs = lengthSeconds * 1_000;
    this.#newest = { atMs, value, sum: 0, weight: 0 };
    this.#points = [this.#newest];
  }

  add(value: number, atMs: number): void {
    const last = this.#newest;
    const weight = Math.round(atMs - last.atMs);
    const open = last === this.#points.at(-1) ? { sum: 0, weight: 0 } : last;
    this.#newest = { atMs, value, sum: open.sum + (weight === 0 ? 0 : value * weight), weight: open.weight + weight };
    const isPause = atMs - last.atMs > Math.max(minPauseMs, this.#lengthMs / 10);
    if (isPause) this.#points = [this.#newest];
    else if (atMs - (this.#points.at(-1) as Point).atMs >= this.#lengthMs / maxPoints) this.#points.push(this.#newest);
    while (this.#points.length > 1 && (this.#points[1] as Point).atMs <= atMs - this.#lengthMs) this.#points.shift();
  }

  /** Continues with a total after a time without values. That time and its increase do not count, as if it had not passed. */
  resume(total: number, atMs: number): void {
    const last = this.#newest;
    if (atMs - last.atMs > minPauseMs) return this.add(total, atMs);
    const shift = (point: Point): Point => ({
      ...point,
      atMs: point.atMs + atMs - last.atMs,
      value: point.value + total - last.value,
    });
    const isNewestKept = last === this.#points.at(-1);
    this.#points = this.#points.map(shift);
    this.#newest = isNewestKept ? (this.#points.at(-1) as Point) : shift(last);
  }

  /** True once the collected values span the whole length of the sliding window. */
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
   * The steady growth per second, used for forecasts. The window is split into quarters, and the smallest growth from
   * one quarter to the next is returned. A single jump is therefore not mistaken for a trend.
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

  /** The increase over the sliding window: its newest value minus its oldest value. */
  get increase(): number {
    return this.newest - this.#oldest.value;
  }

  /** The increase per second over the sliding window; 0 if it has a single value. */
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

/** Returns the time-weighted mean over the period from the first to the last of the data points. */
function meanOf(points: readonly Point[]): number {
  let [sum, weight] = [0, 0];
  for (const point of points.slice(1)) {
    sum += point.sum;
    weight += point.weight;
  }
  return weight === 0 ? (points.at(-1) as Point).value : sum / weight;
}
