/** Damps the messages about a problem that comes and goes. All times are on the monotonic clock. */
import type { Finding } from '@starling/monitor/api';

export const flappingLimits = {
  /** A problem counts as flapping if it fires this often within `windowMs`. */
  count: 3,
  windowMs: 1_800_000,
  /** A flapping problem is announced as resolved only after it has stayed away for this long. */
  stableMs: 600_000,
  /** A flapping problem is announced again once it has lasted this long without a break. */
  lastingMs: { critical: 75_000, warning: 600_000 },
} as const;

export class Flapping {
  /** How long the latest occurrence fired without a break. */
  firedForMs = 0;
  /** The recent times at which any node announced the problem as firing. */
  #toldAtMs: readonly number[];
  #wasTold = false;

  constructor(wasFlapping: boolean, nowMs: number) {
    this.#toldAtMs = wasFlapping ? Array<number>(flappingLimits.count).fill(nowMs) : [];
  }

  get isActive(): boolean {
    return this.#toldAtMs.length >= flappingLimits.count;
  }

  get beginsWithNextMessage(): boolean {
    return !this.#wasTold && this.#toldAtMs.length === flappingLimits.count - 1;
  }

  get hasMemory(): boolean {
    return this.#toldAtMs.length > 0;
  }

  /** How long the "resolved" message waits. An outage that has lasted is no flap, so its end is sent at once. */
  get endDelayMs(): number {
    return this.isActive && this.firedForMs < flappingLimits.stableMs ? flappingLimits.stableMs : 0;
  }

  hasLasted(severity: Finding['severity']): boolean {
    return this.isActive && this.firedForMs >= flappingLimits.lastingMs[severity];
  }

  /** @param isTold true if the last message about the problem said "firing" */
  observe(isTold: boolean, nowMs: number): void {
    if (isTold && !this.#wasTold) this.#toldAtMs = [...this.#toldAtMs, nowMs];
    this.#wasTold = isTold;
    // Drop old times only after the "resolved" message was sent, so that the problem counts as flapping until then.
    if (!isTold)
      this.#toldAtMs = this.isActive ? [] : this.#toldAtMs.filter((atMs) => nowMs - atMs < flappingLimits.windowMs);
  }
}
