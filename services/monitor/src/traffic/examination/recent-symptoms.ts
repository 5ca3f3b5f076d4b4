/** Remembers which units have lately been below a symptom, because their waits must not become usual (platform/learning.ts). */

interface Symptom {
  /** The Unix time at which the symptom began. */
  readonly sinceMs: number;
  readonly seenAtMs: number;
}

/** The requests of an outage wait until their timeouts, so their waits outlast the symptom by up to this time. */
const aftermathMs = 90_000;
/** The start of an open symptom may move by up to this time, as further probes fail. */
const datingToleranceMs = 10_000;

export class RecentSymptoms {
  readonly #byUnit = new Map<string, Symptom>();
  #ofAllUnits: Symptom | undefined;

  /** Notes that a unit is below a symptom now. */
  note(unit: string, sinceMs: number, nowMs: number): void {
    for (const [other, symptom] of this.#byUnit) if (!isRecent(symptom, nowMs)) this.#byUnit.delete(other);
    this.#byUnit.set(unit, { sinceMs, seenAtMs: nowMs });
  }

  /** Notes a symptom below which any unit may be, because the graph does not have its edges yet. */
  noteForAllUnits(sinceMs: number, nowMs: number): void {
    this.#ofAllUnits = { sinceMs, seenAtMs: nowMs };
  }

  /** Returns true if a unit was lately below a symptom that began clearly before a Unix time. */
  hadSymptomBefore(unit: string, timeMs: number, nowMs: number): boolean {
    const symptom = this.#byUnit.get(unit);
    return symptom !== undefined && isRecent(symptom, nowMs) && symptom.sinceMs + datingToleranceMs < timeMs;
  }

  /** Returns the Unix time at which the recent symptom above a unit began, or null if the unit has no such symptom. */
  startAbove(unit: string, nowMs: number): number | null {
    const symptoms = [this.#byUnit.get(unit), this.#ofAllUnits];
    return symptoms.find((symptom) => symptom !== undefined && isRecent(symptom, nowMs))?.sinceMs ?? null;
  }
}

function isRecent({ seenAtMs }: Symptom, nowMs: number): boolean {
  return nowMs - seenAtMs < aftermathMs;
}
