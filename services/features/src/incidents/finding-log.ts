/**
 * The incident log: it opens and closes incidents by comparing successive lists of findings. The caller passes the
 * time.
 */
import { type Finding, incidentIdOf } from '@starling/contract';
import type { Now } from '@starling/gossip';
import { causeOf, isAbsence } from '../causes.js';
import { ClockSteps } from '../clock-steps.js';
import type { FinderView } from '../finder.js';
import { type IncidentStep, type LoggedIncident, withWorstOf } from './incident.js';
import { outcomesIn } from './outcome.js';

export const incidentLimits = {
  /**
   * Maximum number of closed incidents. Transient incidents are dropped first, then the incidents that ended earliest.
   */
  maxClosed: 2_000,
  /**
   * A full log drops a node's incidents beyond this number first, so that one noisy node cannot erase the others' past.
   */
  closedSharePerNode: 200,
  /**
   * Maximum number of a node's incidents that stay open without a finding. Further incidents end with an unknown
   * outcome.
   */
  maxHiddenPerNode: 100,
  /** Maximum number of open incidents. Further findings get an incident only after other incidents have closed. */
  maxOpen: 5_000,
  maxSteps: 12,
  /** Minimum time between two steps of one severity. */
  stepIntervalMs: 30_000,
  /**
   * Open incidents are saved at least this often. After a crash, an incident is assumed to have lasted up to this much
   * longer.
   */
  saveIntervalMs: 10 * 60_000,
} as const;

/** Start times this close together are the same start. They differ through rounding and the travel time of records. */
const sameStartMs = 5_000;
/** A finding that starts this long after its incident was last seen is a new occurrence. */
const newOccurrenceMs = 120_000;
/** After its start, a node considers all remembered nodes silent until it has connected. */
const startupMs = 30_000;

/**
 * Returns the start of a node's condition by the clock of this node, from the age of the record; undefined if unknown.
 */
export type ConditionStart = (node: string, id: string) => number | undefined;

export class FindingLog {
  /** Called when an incident has opened or closed. */
  onChange: (incident: LoggedIncident) => void = () => undefined;
  /** Tells whether a finding has vanished only because nothing watches its subject any more. */
  isWithdrawn: (vanished: Finding) => boolean = () => false;
  readonly #conditionStartMs: ConditionStart;
  readonly #clockSteps: ClockSteps;
  /** Unix time at which this process started. */
  #runStartMs: number;
  readonly #byId = new Map<string, LoggedIncident>();
  /** The id of the newest incident of each finding key. */
  readonly #newestIds = new Map<string, string>();
  readonly #openIds = new Set<string>();
  /**
   * The incidents whose times come from this process's clock: `startMs` and `lastMs` (`both`), or only `lastMs`
   * (`last`).
   */
  readonly #datedHere = new Map<string, 'both' | 'last'>();

  constructor(start: Now, conditionStartMs: ConditionStart) {
    this.#runStartMs = start.wallMs;
    this.#clockSteps = new ClockSteps(start);
    this.#conditionStartMs = conditionStartMs;
  }

  /** An incident is replaced by a new object whenever it changes. */
  get incidents(): LoggedIncident[] {
    return [...this.#byId.values()];
  }

  get openCount(): number {
    return this.#openIds.size;
  }

  /**
   * Adds the incidents of earlier runs. An incident that was open gets the outcome `unknown`, unless its finding
   * returns.
   */
  restore(saved: readonly LoggedIncident[]): void {
    for (const incident of [...saved].sort((a, b) => a.startMs - b.startMs)) {
      const { outcome, lastMs } = incident;
      const endMs = Math.max(lastMs, Math.min(this.#runStartMs, lastMs + incidentLimits.saveIntervalMs));
      this.#put(outcome === 'open' ? { ...incident, outcome: 'unknown', lastMs: endMs } : incident);
    }
    this.#dropOldest();
  }

  /** Gives each finding the start of its incident, so that `since` does not move when a clock is set. */
  withFixedStarts(findings: readonly Finding[], now: Now): readonly Finding[] {
    this.#followClock(now);
    return findings.map((finding) => {
      if (finding.since === null) return finding;
      const startMs = this.#startOf(finding, now.wallMs);
      const since = new Date(this.#continued(finding, startMs)?.startMs ?? startMs).toISOString();
      return since === finding.since ? finding : { ...finding, since };
    });
  }

  /** Opens, updates and closes incidents. Call this method with each new list of findings, after `withFixedStarts`. */
  update(findings: readonly Finding[], view: Pick<FinderView, 'asOf' | 'nodes'>, { wallMs: nowMs }: Now): void {
    const vanishedIds = new Set(this.#openIds);
    const isStarting = nowMs - this.#runStartMs < startupMs;
    for (const finding of findings) {
      if (isStarting && finding.cause === 'silent') continue;
      const startMs = finding.since === null ? Math.floor(nowMs / 1_000) * 1_000 : Date.parse(finding.since);
      const known = this.#continued(finding, startMs);
      if (known === undefined) this.#open(finding, startMs, nowMs);
      else {
        vanishedIds.delete(known.id);
        this.#continue(known, finding, nowMs);
      }
    }
    if (vanishedIds.size === 0) return;
    const outcomeOf = outcomesIn(findings, view);
    const hiddenByNode = new Map<string, number>();
    for (const id of vanishedIds) {
      const incident = this.#byId.get(id);
      if (incident === undefined) continue;
      // If the same finding has a newer incident, the older incident ended while this node could not see it.
      if (this.#newestIds.get(incident.finding.key) !== id) this.#change({ ...incident, outcome: 'unknown' });
      else {
        const outcome = this.isWithdrawn(incident.finding) ? 'withdrawn' : outcomeOf(incident.finding);
        if (outcome !== 'open') this.#change({ ...incident, outcome, lastMs: Math.max(incident.startMs, nowMs) });
        // Ever new conditions behind `more-conditions` would otherwise fill `maxOpen`, and keep all nodes out of the
        // log.
        else if (incident.finding.isCondition) {
          const hidden = countUp(hiddenByNode, incident.finding.node);
          if (hidden > incidentLimits.maxHiddenPerNode) this.#change({ ...incident, outcome: 'unknown' });
        }
      }
    }
    this.#dropOldest();
  }

  /**
   * Moves the times that this process has dated, after the clock of this machine was set. Times of earlier runs stay,
   * since the usual step corrects a clock that was wrong since the boot.
   */
  #followClock(now: Now): void {
    const stepMs = this.#clockSteps.take(now);
    if (stepMs === 0) return;
    this.#runStartMs += stepMs;
    for (const [id, dated] of this.#datedHere) {
      const incident = this.#byId.get(id);
      if (incident === undefined) continue;
      const startMs = incident.startMs + (dated === 'both' ? stepMs : 0);
      this.#byId.set(id, { ...incident, startMs, lastMs: Math.max(startMs, incident.lastMs + stepMs) });
    }
  }

  /** The start that the finding claims, corrected for the clock of its node, and never in the future. */
  #startOf({ since, isCondition, node, id }: Finding, nowMs: number): number {
    const claimedMs = Date.parse(since ?? '');
    const measuredMs = (isCondition ? this.#conditionStartMs(node, id) : undefined) ?? claimedMs;
    const startMs = Math.abs(measuredMs - claimedMs) <= sameStartMs ? claimedMs : measuredMs;
    return startMs >= 0 && startMs <= nowMs ? startMs : nowMs;
  }

  /** The incident to which a finding with this start belongs, also if the incident was closed meanwhile. */
  #continued(finding: Finding, startMs: number): LoggedIncident | undefined {
    const newest = this.#byId.get(this.#newestIds.get(finding.key) ?? '');
    if (newest === undefined || startMs <= newest.startMs + sameStartMs) return newest;
    if (newest.outcome === 'open' && finding.since === null) return newest;
    // Conditions and absences keep their start time when this node restarts. Other findings get a new start time, and
    // may still belong to the old incident.
    const mayHaveLasted =
      newest.outcome === 'open' || (newest.outcome === 'unknown' && !finding.isCondition && !isAbsence(finding));
    return mayHaveLasted && startMs <= newest.lastMs + newOccurrenceMs ? newest : undefined;
  }

  #open(finding: Finding, startMs: number, nowMs: number): void {
    if (this.#openIds.size >= incidentLimits.maxOpen) return;
    let id = incidentIdOf(finding.key, startMs);
    // A clock that was set back can repeat the second of an earlier incident.
    for (let laterMs = 1_000; this.#byId.has(id); laterMs += 1_000) id = incidentIdOf(finding.key, startMs + laterMs);
    this.#datedHere.set(id, 'both');
    const steps = [stepOf(finding, 0)];
    this.#change({ id, startMs, lastMs: nowMs, outcome: 'open', source: 'observed', finding, steps });
  }

  #continue(known: LoggedIncident, finding: Finding, nowMs: number): void {
    // Keep the fields that other features added, even if the newer finding lacks them. Only `silence` and `isQuiet`
    // always come from the newer finding.
    const { silence: _silence, isQuiet: _isQuiet, ...kept } = known.finding;
    const incident: LoggedIncident = {
      ...known,
      outcome: 'open',
      lastMs: Math.max(known.startMs, nowMs),
      // A passing state under the same key, such as missing votes during an outage, must not hide the incident.
      finding:
        isTransient(finding) && !isTransient(known.finding)
          ? known.finding
          : withWorstOf(known.finding, { ...kept, ...finding }),
      steps: withStep(known.steps, stepOf(finding, nowMs - known.startMs)),
    };
    if (!this.#datedHere.has(known.id)) this.#datedHere.set(known.id, 'last');
    if (known.outcome === 'open') this.#byId.set(known.id, incident);
    else this.#change(incident);
  }

  #change(incident: LoggedIncident): void {
    this.#put(incident);
    this.onChange(incident);
  }

  #put(incident: LoggedIncident): void {
    const { id, finding, outcome } = incident;
    if (!this.#byId.has(id)) this.#newestIds.set(finding.key, id);
    this.#byId.set(id, incident);
    if (outcome === 'open') this.#openIds.add(id);
    else this.#openIds.delete(id);
  }

  #dropOldest(): void {
    const excess = this.#byId.size - this.#openIds.size - incidentLimits.maxClosed;
    if (excess <= 0) return;
    const newestFirst = this.incidents.filter(({ outcome }) => outcome !== 'open').sort((a, b) => b.lastMs - a.lastMs);
    const closedByNode = new Map<string, number>();
    const rankOf = ({ finding }: LoggedIncident): number => {
      if (isTransient(finding)) return 0;
      return countUp(closedByNode, finding.node) > incidentLimits.closedSharePerNode ? 1 : 2;
    };
    const ranked = newestFirst.map((incident) => ({ incident, rank: rankOf(incident) }));
    ranked.sort((a, b) => a.rank - b.rank || a.incident.lastMs - b.incident.lastMs);
    for (const { incident } of ranked.slice(0, excess)) {
      const { id, finding } = incident;
      this.#byId.delete(id);
      this.#datedHere.delete(id);
      if (this.#newestIds.get(finding.key) === id) this.#newestIds.delete(finding.key);
    }
  }
}

/** Adds one to the count of the node, and returns the new count. */
function countUp(counts: Map<string, number>, node: string): number {
  const count = (counts.get(node) ?? 0) + 1;
  counts.set(node, count);
  return count;
}

function isTransient({ cause }: Finding): boolean {
  return causeOf(cause).isTransient === true;
}

function stepOf({ severity, text, evidence }: Finding, afterMs: number): IncidentStep {
  return { afterMs, severity, text, evidence };
}

/** Appends the step if it says something new. A full list loses the step that follows its predecessor most closely. */
function withStep(steps: readonly IncidentStep[], step: IncidentStep): readonly IncidentStep[] {
  const last = steps.at(-1) ?? step;
  const isDue = step.text !== last.text && step.afterMs - last.afterMs >= incidentLimits.stepIntervalMs;
  if (!isDue && step.severity === last.severity) return steps;
  if (steps.length < incidentLimits.maxSteps) return [...steps, step];
  const gapsMs = steps.map(({ afterMs }, i) => afterMs - (steps[i - 1]?.afterMs ?? Number.NEGATIVE_INFINITY));
  const dropped = gapsMs.indexOf(Math.min(...gapsMs));
  return [...steps.filter((_, i) => i !== dropped), step];
}
