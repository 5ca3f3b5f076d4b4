/** The one part that turns the totals of counters into increases: for collectors, applications, charts and rules. */

/** A total that falls by less than this share was rounded, or has lost a part. It has not begun again at zero. */
const smallChange = 1 / 8;

/** Returns by how much one counter increased since the previous total. It remembers that total while the counter is absent. */
export class Increase {
  /** How the last total relates to the total before it. */
  change: 'rise' | 'dip' | 'reset' = 'rise';
  readonly #isOfProgram: boolean;
  #last: number | undefined;
  /** The total before the last total, if the last total was lower. */
  #beforeAnomaly: number | undefined;
  /** The largest increase between two totals so far, and at least one event. */
  #largestStep = 1;

  /**
   * @param owner decides what a reset means. A program counts from zero after a restart, so its new total is an
   * increase. A counter of the kernel falls only by a fault, so its new total is no increase.
   */
  constructor(owner: 'kernel' | 'program' = 'kernel') {
    this.#isOfProgram = owner === 'program';
  }

  /** Returns 0 for the first total, for a total that cannot be read, and for a jump beyond any real increase. */
  next(total: number | undefined): number {
    if (total === undefined) return 0;
    const last = this.#last ?? total;
    const start = this.#continuedTotal(total) ?? last;
    // Adding such a jump to a sum would round all later increases to 0.
    const isJump = Math.abs(total - start) > Number.MAX_SAFE_INTEGER;
    const isEachFallReset = this.#isOfProgram && this.#couldRecount(last, total);
    this.#beforeAnomaly = total < last && !isEachFallReset ? last : undefined;
    this.#last = total;
    this.change = changeOf(start, total, isEachFallReset);
    if (isJump) return 0;
    const increase = Math.max(0, this.change === 'reset' && this.#isOfProgram ? total : total - start);
    this.#largestStep = Math.max(this.#largestStep, increase);
    return increase;
  }

  /** Returns true for a count of events that a restarted program, at its known pace, would reach again within two reads. */
  #couldRecount(last: number, total: number): boolean {
    return Number.isInteger(last) && Number.isInteger(total) && last <= 2 * this.#largestStep;
  }

  /** A counter that was wrong once continues where it was. A young counter of a program soon passes that total anyway. */
  #continuedTotal(total: number): number | undefined {
    const before = this.#beforeAnomaly;
    if (before === undefined || total < before) return undefined;
    return !this.#isOfProgram || total <= before * (1 + smallChange) ? before : undefined;
  }
}

function changeOf(start: number, total: number, isEachFallReset: boolean): Increase['change'] {
  if (total >= start) return 'rise';
  return !isEachFallReset && total > start * (1 - smallChange) ? 'dip' : 'reset';
}

/**
 * Adds up the increases of a counter from zero, and never decreases. A start at the counter's own total would make the sum
 * fall a little at a restart of the node, and Prometheus would take the whole new sum for an increase.
 */
export class Total {
  readonly #increase: Increase;
  #total = 0;

  constructor(owner?: 'kernel' | 'program') {
    this.#increase = new Increase(owner);
  }

  next(value: number | undefined): number | undefined {
    this.#total += this.#increase.next(value);
    return value === undefined ? undefined : this.#total;
  }
}
