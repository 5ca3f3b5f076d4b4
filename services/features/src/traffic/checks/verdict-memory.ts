/** Remembers how long this node has seen each check undecided, which the published votes do not tell. */
import type { CheckVerdict } from './verdicts.js';

/** After a new policy or a change of probers, the first votes arrive within this time plus the probes' timeouts. */
const firstVotesMs = 45_000;
/** After a check was unreliable, its probers see the recovery within this time of one another. */
const recoveryMs = 600_000;

interface Remembered {
  readonly phase: 'unknown' | 'disputed' | 'decided';
  readonly sinceMs: number;
  /** True if the last verdict other than `unknown` was a fault. Undefined until this node has seen a vote. */
  readonly wasFaulty: boolean | undefined;
  readonly unreliableAtMs: number;
}

export class VerdictMemory {
  #checks: ReadonlyMap<string, Remembered> = new Map();
  #nowMs = 0;

  update(verdicts: readonly CheckVerdict[], monotonicMs: number): void {
    this.#nowMs = monotonicMs;
    this.#checks = new Map(verdicts.map((verdict) => [verdict.check.name, this.#remember(verdict)]));
  }

  /** Returns how long a check has been unknown, or how long one node has disputed its outage. */
  undecidedForMs({ check }: CheckVerdict): number {
    return this.#nowMs - (this.#checks.get(check.name)?.sinceMs ?? this.#nowMs);
  }

  /**
   * Returns true if a check is unknown only because its probers have not voted yet. A check that had a fault is never
   * starting, because its finding must not resolve while votes are missing.
   */
  isStarting(verdict: CheckVerdict): boolean {
    const { check, state, places } = verdict;
    if (state !== 'unknown' || places.length === 0) return false;
    if (places.some(({ vote }) => vote?.outcome === 'secret-missing')) return false;
    const { wasFaulty, sinceMs } = this.#remember(verdict);
    return wasFaulty !== true && this.#nowMs - sinceMs < firstVotesMs + 3 * check.timeoutMs;
  }

  /** Returns true if a check was unreliable, and only some of its probers have not yet seen enough passing probes. */
  isRecovering({ check, state, failing }: CheckVerdict): boolean {
    if (state !== 'partial' || failing.length > 0) return false;
    return this.#nowMs - (this.#checks.get(check.name)?.unreliableAtMs ?? Number.NEGATIVE_INFINITY) < recoveryMs;
  }

  #remember({ check, state, isDisputed, places }: CheckVerdict): Remembered {
    const before = this.#checks.get(check.name);
    const phase = state === 'unknown' ? state : isDisputed ? 'disputed' : 'decided';
    const hadFault = before?.wasFaulty ?? hasFailedRecently(places);
    const wasFaulty = state === 'unknown' ? hadFault : state !== 'up' && state !== 'partial';
    const unreliableAtMs = state === 'unreliable' ? this.#nowMs : (before?.unreliableAtMs ?? Number.NEGATIVE_INFINITY);
    return { phase, wasFaulty, unreliableAtMs, sinceMs: before?.phase === phase ? before.sinceMs : this.#nowMs };
  }
}

/**
 * After a restart of this node, the last half hour of the probers' strips tells whether the check was failing. Returns
 * undefined if no prober's vote is known yet, as when all nodes start at once.
 */
function hasFailedRecently(places: CheckVerdict['places']): boolean | undefined {
  const strips = places.flatMap(({ vote }) => vote?.strip ?? []);
  return strips.length === 0 ? undefined : strips.some((strip) => /[23]0?$/.test(strip));
}
