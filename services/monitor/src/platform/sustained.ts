/** Delays the start and the end of a fault, like `for` and `keep_firing_for` of a Prometheus rule. */

export interface Delays {
  /** How long the fault must last before it fires. */
  readonly forMs: number;
  /** How long the fault must be gone before it resolves. The default is 0. */
  readonly keepMs?: number;
}

export class Sustained {
  #isFiring: boolean;
  #faultySinceMs: number | null = null;
  #goodSinceMs: number | null = null;

  /** @param isFiring true for a fault that was firing before a restart */
  constructor(isFiring = false) {
    this.#isFiring = isFiring;
  }

  get isFiring(): boolean {
    return this.#isFiring;
  }

  /** The time of the first evidence of the present fault, whether the fault is pending or firing; otherwise null. */
  get sinceMs(): number | null {
    return this.#faultySinceMs;
  }

  /**
   * Adds an observation, and returns true if the fault is firing.
   * @param isFaulty undefined if the state is unknown, which neither fires nor resolves the fault and restarts both delays
   */
  update(isFaulty: boolean | undefined, nowMs: number, { forMs, keepMs = 0 }: Delays): boolean {
    if (isFaulty !== false) this.#goodSinceMs = null;
    if (isFaulty === true) {
      this.#faultySinceMs ??= nowMs;
      this.#isFiring ||= nowMs - this.#faultySinceMs >= forMs;
      return this.#isFiring;
    }
    if (isFaulty === false && this.#isFiring) {
      this.#goodSinceMs ??= nowMs;
      this.#isFiring = nowMs - this.#goodSinceMs < keepMs;
    }
    if (!this.#isFiring) this.#faultySinceMs = null;
    return this.#isFiring;
  }
}

/** Applies the same delays to the faults of many objects, such as pods. */
export class SustainedSet<Key> {
  readonly #faults = new Map<Key, Sustained>();

  /**
   * Adds an observation of all objects, and returns the objects whose faults are firing.
   * @param faulty the objects that are faulty now; all other objects count as good
   */
  update(faulty: Iterable<Key>, nowMs: number, delays: Delays): Key[] {
    const faultyKeys = new Set(faulty);
    for (const key of faultyKeys) if (!this.#faults.has(key)) this.#faults.set(key, new Sustained());
    const firing: Key[] = [];
    for (const [key, fault] of this.#faults) {
      if (fault.update(faultyKeys.has(key), nowMs, delays)) firing.push(key);
      else if (fault.sinceMs === null) this.#faults.delete(key);
    }
    return firing;
  }

  /** Returns the time of the first evidence of an object's pending or firing fault, or null. */
  sinceMs(key: Key): number | null {
    return this.#faults.get(key)?.sinceMs ?? null;
  }
}
