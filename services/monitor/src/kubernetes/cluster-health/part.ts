/** What this pod knows about one part of the cluster: whether the part is down from here, and how well it works. */
import type { Now } from '@starling/gossip';
import { Sustained } from '../../platform/sustained.ts';
import { Attempts } from '../../core/verdicts/attempts.ts';
import type { Quality } from '../../core/verdicts/quality.ts';
import type { Part, PartDetails } from './details-record.ts';
import type { PartResult } from './probe-round.ts';
import type { PartHealth } from './record.ts';

/** A healthy cluster answers a DNS query or the read of one object in milliseconds. */
const plainlySlowMs = 1_000;

export class PartVote {
  readonly attempts: Attempts;
  readonly #part: Part;
  readonly #down: Sustained;
  /** Fires for half a window after a failure, so that a common fault does not end as a fault of the last machine. */
  readonly #recovering = new Sustained();
  #state: PartHealth['state'];
  #sinceMs: number;
  #reason: string;

  /** @param saved a failure from before a restart, whose finding must not resolve and fire again */
  constructor(part: Part, saved?: Pick<PartHealth, 'state' | 'sinceMs' | 'reason'>, quality?: Quality) {
    this.attempts = new Attempts({}, quality);
    this.#part = part;
    this.#down = new Sustained(saved !== undefined);
    this.#state = saved?.state ?? 'working';
    this.#sinceMs = saved?.sinceMs ?? 0;
    this.#reason = saved?.reason ?? '';
  }

  get details(): PartDetails {
    return { part: this.#part, state: this.#state, sinceMs: this.#sinceMs, quality: this.attempts.quality };
  }

  /** The first error of the present failure. A varying text would cause a publication with each probe. */
  get reason(): string {
    return this.#reason;
  }

  add({ failure, attempts = [] }: PartResult, now: Now, windowMs: number): void {
    this.attempts.limits = { plainlySlowMs, slowForMs: Math.max(windowMs, 60_000), unreliableForMs: 1.5 * windowMs };
    for (const attempt of attempts) this.attempts.add(attempt, now);
    // The upgrade of a single API server takes more than a minute. Any `keepMs` demands a second passing probe.
    const forMs = this.#part === 'api-server' ? 1.5 * windowMs : windowMs;
    const wasRecovering = this.#state === 'recovered';
    const isDown = this.#down.update(failure !== null, now.monotonicMs, {
      forMs: wasRecovering ? 0 : forMs,
      keepMs: 1,
    });
    const isRecovering = this.#recovering.update(isDown, now.monotonicMs, { forMs: 0, keepMs: windowMs / 2 });
    const state = isDown ? 'failed' : isRecovering ? 'recovered' : failure === null ? 'working' : 'failing';
    if ((state === 'working') !== (this.#state === 'working')) {
      this.#sinceMs = Math.round(now.wallMs);
      this.#reason = failure ?? '';
    }
    this.#state = state;
  }
}
