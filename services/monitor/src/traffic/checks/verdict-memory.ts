/** Remembers how long this node has seen each check undecided, which the published votes do not tell. */
import { type CheckVerdict, roundMsOf } from './verdicts.ts';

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
  /** When the check was last down, and the probers that had not noticed the outage then. */
  readonly outage: { readonly atMs: number; readonly passing: readonly string[] } | undefined;
}

export class VerdictMemory {
  #checks: ReadonlyMap<string, Remembered> = new Map();
  #nowMs = 0;
  #firstUpdateMs: number | undefined;

  update(verdicts: readonly CheckVerdict[], monotonicMs: number): void {
    this.#nowMs = monotonicMs;
    this.#firstUpdateMs ??= monotonicMs;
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
    if (state !== 'unknown' || places.every(({ isHostAbsent }) => isHostAbsent)) return false;
    if (places.some(({ vote }) => vote?.outcome === 'secret-missing')) return false;
    const { wasFaulty, sinceMs } = this.#remember(verdict);
    return wasFaulty !== true && this.#nowMs - sinceMs < firstVotesMs + 3 * check.timeoutMs;
  }

  /** Returns true if a check was unreliable, and only some of its probers have not yet seen enough passing probes. */
  isRecovering({ check, state, failing }: CheckVerdict): boolean {
    if (state !== 'partial' || failing.length > 0) return false;
    return this.#nowMs - (this.#checks.get(check.name)?.unreliableAtMs ?? Number.NEGATIVE_INFINITY) < recoveryMs;
  }

  /**
   * Returns true if an outage has only lost its majority, because a failing prober has gone. The remaining passes may be
   * older than the outage, so they prove no recovery until their probers have had the time to probe again.
   */
  isUnproven({ check, state, isDisputed, places }: CheckVerdict): boolean {
    const outage = this.#checks.get(check.name)?.outage;
    if (outage === undefined || state !== 'up' || isDisputed || check.isOnEachNode) return false;
    const hasNewPass = places.some(({ node, state: vote }) => vote === 'up' && !outage.passing.includes(node.id));
    return !hasNewPass && this.#nowMs - outage.atMs < roundMsOf(check);
  }

  #remember(verdict: CheckVerdict): Remembered {
    const { check, isDisputed, places } = verdict;
    const state = this.isUnproven(verdict) ? 'unknown' : verdict.state;
    const before = this.#checks.get(check.name);
    const phase = state === 'unknown' ? state : isDisputed ? 'disputed' : 'decided';
    const hadFault = this.#hadFault(before, places);
    const wasFaulty = state === 'unknown' ? hadFault : state !== 'up' && state !== 'partial';
    const unreliableAtMs = state === 'unreliable' ? this.#nowMs : (before?.unreliableAtMs ?? Number.NEGATIVE_INFINITY);
    const sinceMs = before?.phase === phase ? before.sinceMs : this.#nowMs;
    const outage = state === 'unknown' ? before?.outage : this.#outageOf(verdict);
    return { phase, wasFaulty, unreliableAtMs, sinceMs, outage };
  }

  /** The first verdict of a restarted node can rest on the old pass of a dead prober, so that verdict clears no fault. */
  #hadFault(before: Remembered | undefined, places: CheckVerdict['places']): boolean | undefined {
    const isStarting = this.#nowMs - (this.#firstUpdateMs ?? this.#nowMs) < firstVotesMs;
    if (before?.wasFaulty === undefined || (isStarting && !before.wasFaulty)) return hasFailedRecently(places);
    return before.wasFaulty;
  }

  #outageOf({ state, places }: CheckVerdict): Remembered['outage'] {
    if (state !== 'down') return undefined;
    return { atMs: this.#nowMs, passing: places.flatMap(({ node, state: vote }) => (vote === 'up' ? node.id : [])) };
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
