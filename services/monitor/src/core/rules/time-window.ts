/** Maximum number of points that a rule's sliding window stores. More points would hardly change the result. */
const maxPoints = 60;
/**
 * A gap between two values must be at least this long to empty the sliding window, because some metrics are read only
 * every 100 s.
 */
const minPauseMs = 150_000;

/**
 * The positions of the numbers of one data point. A node may have 25,000 windows, and an object for each point would take
 * 130 MiB. A window stores only the numbers that its rule reads, and any other number reads as NaN.
 * - The time is an integer, because a fractional duration would cause rounding errors in the time-weighted mean.
 * - `sum` is the time-weighted sum of the values since the previous point. Each point stores its own sum instead of a running
 *   total, because one huge value would ruin the precision of a running total for ever.
 */
interface PointLayout {
  readonly size: number;
  readonly value?: number;
  readonly sum?: number;
}

const timeField = 0;

/** A mean needs the sums, a rate or an increase needs the values, and a trend needs both. */
export type WindowContent = 'sums' | 'values' | 'both';

const layouts: Readonly<Record<WindowContent, PointLayout>> = {
  sums: { size: 2, sum: 1 },
  values: { size: 2, value: 1 },
  both: { size: 3, value: 1, sum: 2 },
};

/** A sliding time window over one metric series. A long gap between two values empties the window. */
export class TimeWindow {
  readonly #lengthMs: number;
  readonly #layout: PointLayout;
  /**
   * The sliding window's data points, oldest first. Once the window is full, the oldest point is at least one window
   * length old.
   */
  #points: Float64Array;
  #newest = 0;
  /** The index of the newest point. */
  #last = 0;
  /** True if the newest point is so close to its predecessor that the next value joins the newest point. */
  #isLastOpen = false;

  /**
   * Starts a sliding window with its first value. A length of 0 keeps only the newest value; the length may be
   * infinite.
   */
  constructor(lengthSeconds: number, value: number, atMs: number, content: WindowContent = 'both') {
    this.#lengthMs = lengthSeconds * 1_000;
    this.#layout = layouts[content];
    this.#points = new Float64Array(2 * this.#layout.size);
    this.#begin(value, Math.round(atMs));
  }

  add(value: number, exactMs: number): void {
    const atMs = Math.round(exactMs);
    const weight = atMs - this.#timeOf(this.#last);
    if (weight > Math.max(minPauseMs, this.#lengthMs / 10)) return this.#begin(value, atMs);
    const earlierSum = this.#isLastOpen ? this.#read(this.#last, this.#layout.sum) : 0;
    if (!this.#isLastOpen) this.#append(weight);
    this.#writeLast(atMs, value, earlierSum + (weight === 0 ? 0 : value * weight));
    this.#isLastOpen = atMs - this.#timeOf(this.#last - 1) < this.#lengthMs / maxPoints;
    let expired = 0;
    while (expired < this.#last && this.#timeOf(expired + 1) <= atMs - this.#lengthMs) expired += 1;
    if (expired === 0) return;
    this.#points.copyWithin(0, expired * this.#layout.size);
    this.#last -= expired;
  }

  /** Continues with a total after a time without values. That time and its increase do not count, as if it had not passed. */
  resume(total: number, atMs: number): void {
    const gapMs = Math.round(atMs) - this.#timeOf(this.#last);
    if (gapMs > minPauseMs) return this.add(total, atMs);
    const increase = total - this.newest;
    for (let index = 0; index <= this.#last; index++) {
      this.#write(index, timeField, this.#timeOf(index) + gapMs);
      this.#write(index, this.#layout.value, this.#read(index, this.#layout.value) + increase);
    }
    this.#newest += increase;
  }

  /** True once the collected values span the whole length of the sliding window. */
  get isFull(): boolean {
    return this.#timeOf(this.#last) - this.#timeOf(0) >= this.#lengthMs;
  }

  get newest(): number {
    return this.#newest;
  }

  get mean(): number {
    return this.#meanBetween(0, this.#last);
  }

  /**
   * The steady growth per second, used for forecasts. The window is split into quarters, and the smallest growth from
   * one quarter to the next is returned. A single jump is therefore not mistaken for a trend.
   */
  get trend(): number {
    const last = this.#last - Number(this.#isLastOpen);
    if (last < 4) return this.rate;
    const bounds = [0, 1, 2, 3].map((quarter) => Math.round((quarter * last) / 4));
    const quarters = bounds.map((from, i) => {
      const to = bounds[i + 1] ?? this.#last;
      return { mean: this.#meanBetween(from, to), seconds: (this.#timeOf(from) + this.#timeOf(to)) / 2_000 };
    });
    const slopes = quarters.slice(1).map(({ mean, seconds }, i) => {
      const before = quarters[i] as (typeof quarters)[number];
      return (mean - before.mean) / (seconds - before.seconds);
    });
    return Math.max(0, Math.min(...slopes)) + Math.min(0, Math.max(...slopes));
  }

  /** The increase over the sliding window: its newest value minus its oldest value. */
  get increase(): number {
    return this.newest - this.#read(0, this.#layout.value);
  }

  /** The increase per second over the sliding window; 0 if it has a single value. */
  get rate(): number {
    const seconds = (this.#timeOf(this.#last) - this.#timeOf(0)) / 1_000;
    return seconds === 0 ? 0 : this.increase / seconds;
  }

  #begin(value: number, atMs: number): void {
    this.#last = 0;
    this.#isLastOpen = false;
    this.#writeLast(atMs, value, 0);
  }

  /**
   * Makes room for all points that the window will have at the present pace. Growing in steps would leave the smaller arrays
   * of 25,000 windows behind as holes in the process's memory.
   */
  #append(intervalMs: number): void {
    this.#last += 1;
    if (this.#last * this.#layout.size < this.#points.length) return;
    const expected = Math.max(2 * this.#last, Math.ceil(this.#lengthMs / Math.max(1, intervalMs)) + 3);
    // Beside the points within its length, a window has an older point, an open point and the point that replaces the oldest.
    const capacity = Math.min(expected, Math.max(maxPoints + 3, this.#last + 1));
    const points = new Float64Array(capacity * this.#layout.size);
    points.set(this.#points);
    this.#points = points;
  }

  #writeLast(atMs: number, value: number, sum: number): void {
    this.#newest = value;
    this.#write(this.#last, timeField, atMs);
    this.#write(this.#last, this.#layout.value, value);
    this.#write(this.#last, this.#layout.sum, sum);
  }

  #write(index: number, field: number | undefined, number: number): void {
    if (field !== undefined) this.#points[index * this.#layout.size + field] = number;
  }

  #read(index: number, field: number | undefined): number {
    return field === undefined ? Number.NaN : (this.#points[index * this.#layout.size + field] as number);
  }

  #timeOf(index: number): number {
    return this.#read(index, timeField);
  }

  /** Returns the time-weighted mean over the period between two points. */
  #meanBetween(from: number, to: number): number {
    let sum = 0;
    for (let index = from + 1; index <= to; index++) sum += this.#read(index, this.#layout.sum);
    const weight = this.#timeOf(to) - this.#timeOf(from);
    if (weight !== 0) return sum / weight;
    return to === this.#last ? this.#newest : this.#read(to, this.#layout.value);
  }
}
