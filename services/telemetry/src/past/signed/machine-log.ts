/** Records the last week of this machine's conditions, and of the periods in which its node did not run. */
import { withCrashDate } from '../format/crash-date.ts';
import { type Incident, maxIncidents } from '../format/recap.ts';
import type { Condition } from '../../records/conditions.ts';

const maxAgeMs = 7 * 86_400_000;
/** A condition that fires again within this time continues its previous incident. */
const pauseMs = 10 * 60_000;

export interface SavedIncidents {
  readonly incidents?: readonly Incident[];
  /** When the incidents were saved, Unix time. */
  readonly endMs: number;
}

/** The list of this machine's past conditions and downtimes. All times are Unix times by this node's clock. */
export class MachineLog {
  #incidents: readonly Incident[];
  /**
   * The incident timestamps that were loaded from disk at startup. If the system clock jumps, only newer timestamps are
   * corrected.
   */
  readonly #savedTimesMs: ReadonlySet<number | null | undefined>;

  /**
   * Restores the saved incidents, and records the time since they were saved as a downtime of this node. `saved` is
   * null at the node's first start.
   */
  constructor(saved: SavedIncidents | null, version: string, nowMs: number) {
    const incidents = saved?.incidents ?? [];
    const sinceMs = saved?.endMs ?? nowMs;
    this.#savedTimesMs = new Set([saved?.endMs, ...incidents.flatMap(({ sinceMs, untilMs }) => [sinceMs, untilMs])]);
    const last = incidents.at(-1);
    const wasStopped = last?.type === 'stopped' && last.untilMs === null;
    const stop: Incident = wasStopped
      ? last
      : { type: saved === null ? 'stopped' : 'lost', sinceMs, untilMs: null, id: '', text: '' };
    const before = (wasStopped ? incidents.slice(0, -1) : incidents).map((incident) => ended(incident, sinceMs));
    this.#incidents = [...before, { ...ended(stop, nowMs), text: version }];
  }

  /** The incidents, oldest first. */
  get incidents(): readonly Incident[] {
    return this.#incidents;
  }

  /**
   * Opens an incident for each new condition, and closes the incidents of ended conditions. Call this whenever the conditions
   * change.
   */
  update(conditions: readonly Condition[], nowMs: number): void {
    const current = new Map(conditions.map((condition) => [condition.id, condition]));
    const updated = this.#incidents.map((incident) => {
      const condition = current.get(incident.id);
      if (condition === undefined) return ended(incident, nowMs);
      // Start a new incident only if the condition began after the old incident ended. A condition that kept firing while this
      // node restarted has its original start time, and so continues the old incident.
      const isOver = incident.untilMs !== null && incident.untilMs < Math.min(nowMs - pauseMs, condition.sinceMs);
      if (isOver) return incident;
      current.delete(incident.id);
      const isWorse = incident.type === 'warning' && condition.severity === 'critical';
      return { ...incident, untilMs: null, ...(isWorse && { type: 'critical' as const, text: condition.text }) };
    });
    const begun = [...current.values()].map(({ id, severity, sinceMs, text }) => ({
      ...{ type: severity, sinceMs, untilMs: null, id, text },
    }));
    this.#incidents = [...updated, ...begun]
      .filter(({ untilMs }) => untilMs === null || untilMs > nowMs - maxAgeMs)
      .slice(-maxIncidents);
  }

  /**
   * Shifts the incident timestamps after the system clock has jumped by `stepMs`. Timestamps from before this process
   * started are left alone, because usually the clock was wrong only since the boot.
   */
  onClockStep(stepMs: number): void {
    const moved = (atMs: number): number => (this.#savedTimesMs.has(atMs) ? atMs : Math.max(0, atMs + stepMs));
    this.#incidents = this.#incidents.map((incident) => {
      const sinceMs = moved(incident.sinceMs);
      const untilMs = incident.untilMs === null ? null : Math.max(sinceMs, moved(incident.untilMs));
      return { ...incident, sinceMs, untilMs };
    });
  }

  /** A crash is first dated by the last save, which is too early. Moves the start to a later sign of life. */
  dateCrash(lastHeardMs: number): void {
    this.#incidents = this.#incidents.map((incident) => withCrashDate(incident, lastHeardMs));
  }

  /** Records a clean shutdown of the node. */
  stop(nowMs: number): void {
    this.update([], nowMs);
    this.#incidents = [...this.#incidents, { type: 'stopped', sinceMs: nowMs, untilMs: null, id: '', text: '' }];
  }
}

function ended(incident: Incident, atMs: number): Incident {
  // An incident must not end before it began, even if the system clock was set back.
  return incident.untilMs === null ? { ...incident, untilMs: Math.max(incident.sinceMs, atMs) } : incident;
}
