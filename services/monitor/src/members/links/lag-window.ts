/**
 * Measures this process's recent event loop lag. A slow process makes the network look slow, to itself and to its
 * peers.
 */
import { linkLimits } from './record.ts';
import { quantileOf } from '../../platform/statistics.ts';

/**
 * Above this event loop utilization, the process counts as overloaded: packets wait longer than its timer lag suggests.
 */
const maxUtilization = 0.8;

/** While no link is under suspicion, a smaller lag is not worth a report of its own. */
const minNotableLagMs = 56;

/**
 * Returns a number that changes when the lag should be published at once: whenever the lag has doubled or halved. The
 * lag only serves to explain slow links, so the small lag of a shared machine waits while `isCalm` is true.
 */
export function lagLevelOf(lagMs: number, isCalm: boolean): number {
  return isCalm && lagMs < minNotableLagMs ? 0 : Math.floor(Math.log2(1 + lagMs / 8));
}

export class LagWindow {
  readonly #spanMs: number;
  #ticks: readonly { readonly lateMs: number; readonly activeMs: number; readonly atMs: number }[] = [];

  /**
   * `windowMs` is the time window over which network delay is evaluated. The event loop lag uses half of that window,
   * so that peers learn that this process is slow before they blame the network.
   */
  constructor(windowMs: number) {
    this.#spanMs = windowMs / 2;
  }

  /**
   * Records a timer tick. `lateMs` is how late the timer fired, and `activeMs` is the event loop's total busy time so
   * far.
   */
  add(lateMs: number, activeMs: number, nowMs: number): void {
    // Always keep the previous timer tick, however old, because the event loop utilization is computed between two
    // ticks.
    const recent = this.#ticks.filter(({ atMs }, i, all) => atMs >= nowMs - this.#spanMs || i === all.length - 1);
    this.#ticks = [...recent, { lateMs: Math.max(0, lateMs), activeMs, atMs: nowMs }];
  }

  /** The process's typical event loop lag: the lower quartile of the recent values, which ignores occasional spikes. */
  get lagMs(): number {
    const [first, last] = [this.#ticks[0], this.#ticks.at(-1)];
    if (first === undefined || last === undefined) return 0;
    if (last.activeMs - first.activeMs > maxUtilization * (last.atMs - first.atMs)) return linkLimits.durationMs;
    return (
      quantileOf(
        this.#ticks.map(({ lateMs }) => lateMs),
        0.25,
      ) ?? 0
    );
  }
}
