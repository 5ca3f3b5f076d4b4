/** Counts the events of a service in a sliding time window, although each replica reports its events at its own times. */

/** The window begins at one of this many points, so it is longer than its length by at most one step. */
const maxCheckpoints = 60;

/** The events of one period, by their kind, such as their bucket. The times are monotonic. */
export interface Span {
  readonly fromMs: number;
  readonly toMs: number;
  readonly counts: ReadonlyMap<string, number>;
}

interface Checkpoint {
  readonly countedMs: number;
  readonly totals: ReadonlyMap<string, number>;
}

export class EventWindow {
  readonly #lengthMs: number;
  #endMs = Number.NEGATIVE_INFINITY;
  /** The time that has counted so far, and its events. */
  #countedMs = 0;
  readonly #totals = new Map<string, number>();
  /** Oldest first. Once the window is full, the first checkpoint is at least one length old. */
  readonly #checkpoints: [Checkpoint, ...Checkpoint[]] = [{ countedMs: 0, totals: new Map() }];
  /** The spans that reach beyond the end of the window, each with the part of it that the window has passed. */
  #pending: { readonly span: Span; passed: number }[] = [];

  constructor(lengthSeconds: number) {
    this.#lengthMs = 1_000 * lengthSeconds;
  }

  get seconds(): number {
    return (this.#countedMs - this.#checkpoints[0].countedMs) / 1_000;
  }

  get isFull(): boolean {
    return this.#countedMs - this.#checkpoints[0].countedMs >= this.#lengthMs;
  }

  /** The number of kinds that the window has counted since its beginning. */
  get kindCount(): number {
    return this.#totals.size;
  }

  get counts(): Map<string, number> {
    const [{ totals: before }] = this.#checkpoints;
    return new Map(this.#totals.entries().map(([kind, total]) => [kind, total - (before.get(kind) ?? 0)]));
  }

  /** Call it with the time of each replica's first totals, so that the window begins when all replicas are counted. */
  beginNoEarlierThan(atMs: number): void {
    if (this.#countedMs === 0) this.#moveTo(atMs, false);
  }

  add(span: Span): void {
    this.#pending.push({ span, passed: this.#countedMs === 0 ? partUntil(this.#endMs, span) : 0 });
  }

  /** Moves the end of the window. The events of a span count as spread evenly over that span. */
  countUntil(endMs: number): void {
    this.#moveTo(endMs, Number.isFinite(this.#endMs));
    const checkpoints = this.#checkpoints;
    const sinceLastMs = this.#countedMs - (checkpoints.at(-1) as Checkpoint).countedMs;
    if (sinceLastMs > this.#lengthMs / maxCheckpoints)
      checkpoints.push({ countedMs: this.#countedMs, totals: new Map(this.#totals) });
    while ((checkpoints[1]?.countedMs ?? Infinity) <= this.#countedMs - this.#lengthMs) checkpoints.shift();
  }

  /** Leaves out the time until then, with its events, as if that time had not passed. */
  skipUntil(endMs: number): void {
    this.#moveTo(endMs, false);
  }

  #moveTo(endMs: number, isCounted: boolean): void {
    if (endMs <= this.#endMs) return;
    if (isCounted) this.#countedMs += endMs - this.#endMs;
    this.#endMs = endMs;
    for (const entry of this.#pending) {
      const passed = partUntil(endMs, entry.span);
      for (const [kind, count] of isCounted ? entry.span.counts : [])
        this.#totals.set(kind, (this.#totals.get(kind) ?? 0) + count * (passed - entry.passed));
      entry.passed = passed;
    }
    this.#pending = this.#pending.filter(({ passed }) => passed < 1);
  }
}

function partUntil(atMs: number, { fromMs, toMs }: Span): number {
  if (atMs >= toMs) return 1;
  return atMs <= fromMs ? 0 : (atMs - fromMs) / (toMs - fromMs);
}
