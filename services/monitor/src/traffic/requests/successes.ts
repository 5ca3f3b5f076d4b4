/** Notices when the successes of a counter end abruptly, which confirms a dead end of a probe (entrances/dead-ends.ts). */
import type { Successes } from '../entrances/dead-ends.ts';
import { type Counts, stepMs } from './counts.ts';

/** Successes are steady if each of the last `steps` steps has had some, with this mean. Probes alone stay below the mean. */
const steady = { steps: 6, mean: 10 } as const;

export class SuccessWatch {
  #lastAtMs = 0;
  #countedAtMs = 0;
  /** The successes of the latest unbroken series of steps with successes. */
  #series: readonly number[] = [];

  step({ requests, failed, rejected, left, redirected = 0 }: Counts, nowMs: number): void {
    const successes = requests - failed - rejected - left - redirected;
    const isUnbroken = this.#lastAtMs === this.#countedAtMs;
    this.#countedAtMs = nowMs;
    if (successes <= 0) return;
    this.#series = [...(isUnbroken ? this.#series.slice(1 - steady.steps) : []), successes];
    this.#lastAtMs = nowMs;
  }

  at(nowMs: number): Successes {
    const sum = this.#series.reduce((total, successes) => total + successes, 0);
    const wasSteady = this.#series.length === steady.steps && sum >= steady.mean * steady.steps;
    const isCounting = nowMs - this.#countedAtMs < 2 * stepMs;
    return { lastAtMs: this.#lastAtMs, haveCeased: wasSteady && isCounting && this.#countedAtMs > this.#lastAtMs };
  }
}

/** Combines the counters of one site. The successes have not ceased if they have moved to another counter. */
export function combineSuccesses(counters: readonly Successes[]): Successes {
  const lastAtMs = Math.max(0, ...counters.map((counter) => counter.lastAtMs));
  return { lastAtMs, haveCeased: counters.some((counter) => counter.haveCeased && counter.lastAtMs === lastAtMs) };
}
