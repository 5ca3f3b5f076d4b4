/**
 * Tells the slowness of a service from the delay that a busy machine adds to its own probes. A surge of traffic keeps the
 * probers busy just when the service is slow, so a busy prober must still report a slow service.
 */
import type { Scheduler, Task } from '@starling/runtime';

/** Returns the part of a probe's duration that the service took, or null if this process was stalled for most of it. */
export type ServiceTimeOf = (durationMs: number) => number | null;

const tickMs = 25;

export class OwnDelay {
  /** Only an overloaded machine pays for the measurement. */
  isOverloaded = false;
  readonly #scheduler: Scheduler;
  #probes = 0;
  #tick: Task | undefined;

  constructor({ scheduler }: { readonly scheduler: Scheduler }) {
    this.#scheduler = scheduler;
  }

  /**
   * Runs a probe, and measures how late a timer of this process fires meanwhile.
   * @param isWanted measures also on a machine that is not overloaded, where a quota may starve this process alone
   */
  async during<Result>(probe: () => Promise<Result>, isWanted = false): Promise<[Result, ServiceTimeOf]> {
    if (!this.isOverloaded && !isWanted) return [await probe(), (durationMs): number => durationMs];
    const { lostTime } = this.#scheduler;
    if (this.#probes++ === 0) this.#keepTicking();
    const beforeMs = lostTime.totalLagMs();
    try {
      const result = await probe();
      const delayMs = lostTime.totalLagMs() - beforeMs;
      return [result, (durationMs): number | null => (2 * delayMs > durationMs ? null : durationMs - delayMs)];
    } finally {
      if (--this.#probes === 0) this.#tick?.cancel();
    }
  }

  /** Keeps a task due at all times, because the scheduler sees a delay only if a task is due. */
  #keepTicking(): void {
    this.#tick = this.#scheduler.after(tickMs, () => this.#keepTicking());
  }
}
