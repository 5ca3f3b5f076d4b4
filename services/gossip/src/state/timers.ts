/** The timers of the engine, by name. Each has at most one due time. */
const timerNames = [
  'flush',
  'announce',
  'prune',
  'graft',
  'anti-entropy',
  'overlay',
  'handshake',
  'detect',
  'lost-peers',
  'refute',
  'watched',
  'ask',
  'answer',
  'farewell',
  'questions',
  'turn',
  'events',
  'event-repair',
  'announce-runs',
  'fetch-runs',
  'isolation',
  'handover',
] as const;

export type EngineTimer = (typeof timerNames)[number];

/** They may run a little late. */
const periodicTimers: ReadonlySet<EngineTimer> = new Set<EngineTimer>([
  'announce',
  'anti-entropy',
  'overlay',
  'detect',
]);
const isPeriodic = timerNames.map((name) => periodicTimers.has(name));

interface NextTimer {
  readonly atMs: number;
  readonly timer: EngineTimer;
}

export class Timers {
  readonly #dueMs = new Float64Array(timerNames.length).fill(Number.POSITIVE_INFINITY);
  /** The earliest timer, for which the driver asks after every input. Undefined after a change of a timer. */
  #earliest: NextTimer | null | undefined = null;

  /** Starts the timer, or moves it. */
  set(name: EngineTimer, atMs: number): void {
    this.#dueMs[timerNames.indexOf(name)] = atMs;
    this.#earliest = undefined;
  }

  /** Starts the timer, or moves it to an earlier time. */
  setNoLaterThan(name: EngineTimer, atMs: number): void {
    if (atMs < (this.#dueMs[timerNames.indexOf(name)] as number)) this.set(name, atMs);
  }

  /** The earliest timer; null when none is started. Timers of periodic work count as due `toleranceMs` later. */
  next(toleranceMs = 0): NextTimer | null {
    if (toleranceMs > 0) return this.#findEarliest(toleranceMs);
    if (this.#earliest === undefined) this.#earliest = this.#findEarliest(0);
    return this.#earliest;
  }

  #findEarliest(toleranceMs: number): NextTimer | null {
    let earliest = 0;
    let atMs = Number.POSITIVE_INFINITY;
    for (let i = 0; i < timerNames.length; i++) {
      const dueMs = (this.#dueMs[i] as number) + (isPeriodic[i] === true ? toleranceMs : 0);
      if (dueMs >= atMs) continue;
      earliest = i;
      atMs = dueMs;
    }
    return atMs === Number.POSITIVE_INFINITY ? null : { atMs, timer: timerNames[earliest] as EngineTimer };
  }

  /** Stops the earliest timer and returns its name; null when none is due. */
  takeDue(nowMs: number): EngineTimer | null {
    const next = this.next();
    if (next === null || next.atMs > nowMs) return null;
    this.set(next.timer, Number.POSITIVE_INFINITY);
    return next.timer;
  }
}
