/** The incident log, which keeps an entry for each problem that the tracker has seen fire. */
import type { Now } from '@starling/gossip';
import { factsOf, type Finding, incidentIdOf, type Lead, startMsOf } from '@starling/monitor/api';
import { isAbsence, isHarm, isOutage, kindOf } from '../findings/finding-kinds.ts';
import { ClockSteps } from '@starling/telemetry/machine';
import { compareBadness, type LoggedIncident, withTextOf } from './incident.ts';
import { LiveIncidents } from './live-incidents.ts';
import { isDatedByReturn, type OwnAbsence } from './own-absence.ts';
import { type Problem, rootOf } from './problem.ts';
import { causeStartMsOf, stepLimits, stepOf, withStep } from './steps.ts';
import { KeptTitles } from './titles.ts';

export const incidentLimits = {
  /**
   * Maximum number of closed incidents that the log keeps. Incidents of brief and harmless findings, such as a node
   * that reports late, are dropped first. After that, the oldest incidents are dropped.
   */
  maxClosed: 2_000,
  /**
   * When the incident log is full, a node with more than this many closed incidents loses its old incidents first. One
   * noisy node thus cannot push the incidents of other nodes out of the log.
   */
  closedSharePerNode: 200,
  /** Maximum number of open incidents. Further findings get an incident only after other incidents have closed. */
  maxOpen: 5_000,
  ...stepLimits,
  /** Beyond this number, an incident keeps its first acknowledgements and the latest acknowledgement. */
  maxAcknowledgements: 20,
  /** An incident keeps its first leads. */
  maxLeads: 12,
  /**
   * Open incidents are saved at least this often. After a crash, a finding can continue an incident that was last saved
   * this long ago.
   */
  saveIntervalMs: 10 * 60_000,
} as const;

/**
 * Two start times of a finding count as equal if they differ by at most this much. Rounding and network delay cause
 * such differences.
 */
const sameStartMs = 5_000;
/**
 * If a finding returns more than this long after it was last seen, it opens a new incident instead of continuing its
 * previous incident.
 */
const newOccurrenceMs = 120_000;
/**
 * For this long after its start, this node logs no findings that its lack of peers can cause: the other nodes seem
 * unreachable or silent, and every check lacks its result. Such an entry would fix a wrong start for a check's outage.
 */
const startupMs = 30_000;
/** The previous run may not have announced the end of an incident that ended within this time before the start. */
const unsentEndMs = 300_000;
/** No sender announces a problem that is shorter than this. */
const minAnnouncedMs = 3_000;
/** The senders announce a replaced problem within this time. */
const replacementMs = 15_000;

/**
 * Returns when an alert of the given node began, or undefined if that is unknown. The time is calculated from the age
 * of the node's published record, so a wrong clock on that node has no effect.
 */
export type ConditionStart = (node: string, id: string) => number | undefined;

export class IncidentLog {
  /** Called when an incident has opened or closed. */
  onChange: (incident: LoggedIncident) => void = () => undefined;
  /** Called when an incident has got the title of a new message. */
  onTitleSent: () => void = () => undefined;
  /** The findings that were open when the previous run ended, or had just ended, by their keys. */
  readonly interrupted = new Map<string, Finding>();
  readonly #conditionStartMs: ConditionStart;
  readonly #clockSteps: ClockSteps;
  /** Unix time at which this process started. */
  #runStartMs: number;
  #lastStall: OwnAbsence | undefined;
  readonly #byId = new Map<string, LoggedIncident>();
  /** The id of the latest incident for each finding, by the finding's key. */
  readonly #newestIds = new Map<string, string>();
  readonly #openIds = new Set<string>();
  readonly #titles = new KeptTitles();
  readonly #live = new LiveIncidents();
  /**
   * The incidents with timestamps that were set since this process started, by id. These timestamps are corrected if
   * the system clock jumps. The value says which timestamps are meant: start and end (`both`), or only the end
   * (`last`).
   */
  readonly #datedHere = new Map<string, 'both' | 'last'>();

  constructor(start: Now, conditionStartMs: ConditionStart) {
    this.#runStartMs = start.wallMs;
    this.#clockSteps = new ClockSteps(start);
    this.#conditionStartMs = conditionStartMs;
  }

  /** All incidents. A changed incident is a new object, so callers can compare by identity. */
  get incidents(): LoggedIncident[] {
    return [...this.#byId.values()];
  }

  /** The findings whose entries the previous run left open, and that this run has not seen since. */
  get unfinished(): Finding[] {
    return [...this.interrupted.values()].filter(({ key }) => this.#newestOf(key)?.outcome === 'unknown');
  }

  get openCount(): number {
    return this.#openIds.size;
  }

  /**
   * Restores the incidents that were saved before a restart. An incident that was still open ends at its last
   * sighting, with the outcome `unknown`. It is reopened if its finding appears again.
   */
  restore(saved: readonly LoggedIncident[]): void {
    for (const incident of [...saved].sort((a, b) => a.startMs - b.startMs)) {
      const { outcome, source, lastMs, finding } = incident;
      // An entry that was adopted from the peers had ended before this node learned of it, so this node has sent no alert.
      const mayLackEnd =
        source === 'observed' && lastMs > this.#runStartMs - unsentEndMs && lastMs - incident.startMs >= minAnnouncedMs;
      if ((outcome === 'open' || mayLackEnd) && !isTransient(finding)) this.interrupted.set(finding.key, finding);
      this.#put(outcome === 'open' ? { ...incident, outcome: 'unknown' } : incident);
    }
    this.#dropOldest();
  }

  /**
   * Replaces entries by their corrected versions, and adds the entries that this node has missed. A present finding continues
   * an added entry only if its end is unknown, and the log has no other entry of that finding.
   */
  adopt(incidents: readonly LoggedIncident[]): void {
    for (const incident of incidents) {
      const mayContinue = incident.outcome === 'unknown' && !this.#newestIds.has(incident.finding.key);
      if (this.#byId.has(incident.id) || mayContinue) this.#put(incident);
      else this.#byId.set(incident.id, incident);
      if (incident.outcome !== 'open') this.onChange(incident);
    }
    this.#dropOldest();
  }

  /** A problem that is gone right after the stall may have ended at any time during the stall. */
  onStall(stall: OwnAbsence): void {
    this.#lastStall = stall;
  }

  /**
   * Sets each finding's start time to the start of its entry, so that the time does not move when a clock is set. The
   * cause of an incident from before a restart also gets the id of that incident back.
   */
  withFixedStarts(findings: readonly Finding[], now: Now): readonly Finding[] {
    this.#followClock(now);
    const open = [...this.#openIds].flatMap((id) => this.#byId.get(id) ?? []);
    this.#live.update(open, now.monotonicMs);
    return findings.map((finding) => {
      if (finding.since === null) return finding;
      const startMs = this.#startOf(finding, now.wallMs);
      const known = this.#backdated(this.#continued(finding, startMs), startMs, now.wallMs);
      // An outage that follows a milder symptom, such as an unreliable check, has begun anew and may have another cause.
      const isNewOutage = known !== undefined && isOutage(finding) && known.steps[0]?.severity !== finding.severity;
      const since = new Date(
        isNewOutage ? Math.max(known.startMs, startMs) : known === undefined ? startMs : findingStartMsOf(known),
      ).toISOString();
      const wasCause = known?.finding.role === 'cause' && !this.#datedHere.has(known.id);
      const incident = wasCause && known.finding.incident;
      const causeStartMs = known && causeStartMsOf(known, finding, startMs, now.wallMs);
      if (since === finding.since && !incident && causeStartMs === undefined) return finding;
      const causeSince = causeStartMs === undefined ? {} : { causeSince: new Date(causeStartMs).toISOString() };
      return { ...finding, since, ...causeSince, ...(incident && { incident }) };
    });
  }

  /**
   * Returns true if a finding has returned with a start that lies within a final incident. For example, a stopped queue is
   * listed again when a client needs the queue again. The new entry and its id then date from the return.
   */
  hasReturned(key: string, startMs: number): boolean {
    const newest = this.#newestOf(key);
    return newest !== undefined && startMs < newest.lastMs - sameStartMs && this.#live.isFinal(newest);
  }

  /** Opens the entries of the previous run again whose machines are absent, since nobody has seen these problems end. */
  keepOpen(lastKnown: readonly Finding[]): void {
    for (const { key } of lastKnown) {
      const entry = this.#newestOf(key);
      if (entry?.outcome === 'unknown' && this.interrupted.has(key)) this.#change({ ...entry, outcome: 'open' });
    }
  }

  /** Opens, updates and closes entries. Call this method with each result of the tracker's `update`. */
  update(problems: readonly Problem[], { wallMs: nowMs }: Now): void {
    const isStarting = nowMs - this.#runStartMs < startupMs;
    let problemsByKey: ReadonlyMap<string, Problem> | undefined;
    const findFiring = (key: string): Problem | undefined => {
      const problem = (problemsByKey ??= new Map(problems.map((one) => [one.finding.key, one]))).get(key);
      return problem?.state === 'firing' ? problem : undefined;
    };
    for (const problem of problems) {
      const { state, finding, startMs, wasSeen } = problem;
      const newest = this.#newestOf(finding.key);
      if (state !== 'firing') {
        if (newest !== undefined && (wasSeen || newest.outcome === 'open')) this.#onVanished(newest, problem, nowMs);
      } else if (!isStarting || !(isTransient(finding) || factsOf(finding).isolatedNode !== undefined)) {
        const known = this.#continued(finding, startMs);
        // If the finding began later than its open entry, the problem has ended and returned unseen.
        if (known === undefined && newest?.outcome === 'open') this.#change({ ...newest, outcome: 'unknown' });
        if (known === undefined) this.#open(problem, nowMs);
        else this.#continue(known, problem, nowMs, findFiring);
      }
    }
    this.#dropOldest();
  }

  /** Moves the start of harm back while this node is starting, since the node may have known only some of the votes. */
  #backdated(entry: LoggedIncident | undefined, startMs: number, nowMs: number): LoggedIncident | undefined {
    if (entry?.outcome !== 'open' || !isHarm(entry.finding) || this.#datedHere.get(entry.id) !== 'both') return entry;
    if (startMs >= findingStartMsOf(entry) - sameStartMs || nowMs - this.#runStartMs > 2 * startupMs) return entry;
    const backdated = { ...entry, startMs };
    this.#byId.set(entry.id, backdated);
    return backdated;
  }

  #newestOf(key: string): LoggedIncident | undefined {
    return this.#byId.get(this.#newestIds.get(key) ?? '');
  }

  #onVanished(entry: LoggedIncident, problem: Problem, nowMs: number): void {
    if (this.#live.isFinal(entry)) return;
    // A problem that was never logged, such as a check without a result after a restart, must not take a past entry out of its incident.
    if (entry.outcome !== 'open' && problem.startMs > entry.lastMs + sameStartMs) return;
    const finding = problem.wasSeen ? withRoleOf(problem, entry.finding) : entry.finding;
    // A problem that is only set aside, such as a closed port without a victim, has no successor and may still be resolved.
    const isReplaced = problem.state === 'inhibited' && problem.cause !== null;
    // If a problem ends right after it was replaced, people hear of its end and not of its replacement.
    const wasJustReplaced =
      entry.outcome === 'replaced' && nowMs - entry.lastMs < replacementMs && !isTransient(finding);
    const isOpen = entry.outcome === 'open';
    if (problem.state === 'ended' ? isOpen || wasJustReplaced : isOpen && isReplaced) {
      const { outcome = 'replaced', atMs = nowMs } = problem.end ?? {};
      this.#change(
        withoutMissedEnd({ ...entry, finding, outcome, lastMs: Math.max(entry.startMs, atMs) }, this.#lastStall),
      );
    } else if (finding.causeKey !== entry.finding.causeKey) this.#put({ ...entry, finding });
  }

  /**
   * Shifts the incident timestamps if the system clock has jumped. Timestamps from before this process started are left
   * alone, because usually the clock was wrong only since the boot.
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

  /** Returns when a finding began, corrected for the clock of its node, and never in the future. */
  #startOf(finding: Finding, nowMs: number): number {
    const { isCondition, node, id } = finding;
    const claimedMs = startMsOf(finding);
    const measuredMs = (isCondition ? this.#conditionStartMs(node, id) : undefined) ?? claimedMs;
    const startMs = Math.abs(measuredMs - claimedMs) <= sameStartMs ? claimedMs : measuredMs;
    return startMs >= 0 && startMs <= nowMs ? startMs : nowMs;
  }

  /**
   * Returns the open or closed incident to which a finding belongs, or undefined if the finding needs a new incident.
   */
  #continued(finding: Finding, startMs: number): LoggedIncident | undefined {
    const newest = this.#newestOf(finding.key);
    if (newest === undefined || this.#live.isFinal(newest)) return undefined;
    if (startMs <= newest.startMs + sameStartMs) return newest;
    if (newest.outcome === 'open' && finding.since === null) return newest;
    const lastMs = this.#latestRunMsOf(newest);
    // An entry is dated at the suspicion that came before its finding, and a restart forgets that suspicion.
    if (newest.outcome === 'unknown' && startMs <= Math.min(lastMs, newest.startMs + newOccurrenceMs)) return newest;
    // The finding began later than its last incident. That does not prove a new problem, because most findings get a
    // new start time when this node restarts. Only rule alerts and missing nodes keep their start time across a
    // restart, so they get a new incident.
    const mayHaveLasted =
      newest.outcome === 'open' || (newest.outcome === 'unknown' && !finding.isCondition && !isAbsence(finding));
    return mayHaveLasted && startMs <= lastMs + newOccurrenceMs ? newest : undefined;
  }

  /** Returns the latest time at which this node may have seen the entry. A crash loses the sightings since the last save. */
  #latestRunMsOf({ outcome, lastMs, finding }: LoggedIncident): number {
    if (outcome !== 'unknown' || !this.interrupted.has(finding.key)) return lastMs;
    return Math.max(lastMs, Math.min(this.#runStartMs, lastMs + incidentLimits.saveIntervalMs));
  }

  #open(problem: Problem, nowMs: number): void {
    const finding = withRoleOf(problem, problem.finding);
    const hasReturned = this.hasReturned(finding.key, problem.startMs);
    const startMs = hasReturned ? nowMs : problem.startMs;
    if (this.#openIds.size >= incidentLimits.maxOpen) return;
    let id = incidentIdOf(finding.key, startMs);
    // An incident's id contains its start time in seconds, so the id may already exist if the clock was set back. In
    // that case, add seconds until the id is unique.
    for (let laterMs = 1_000; this.#byId.has(id); laterMs += 1_000) id = incidentIdOf(finding.key, startMs + laterMs);
    this.#datedHere.set(id, 'both');
    const steps = [stepOf(finding, 0)];
    const entry: LoggedIncident = { id, startMs, lastMs: nowMs, outcome: 'open', source: 'observed', finding, steps };
    this.#change(hasReturned ? { ...entry, findingAgeMs: startMs - problem.startMs } : entry);
  }

  #continue(
    known: LoggedIncident,
    problem: Problem,
    nowMs: number,
    findFiring: (key: string) => Problem | undefined,
  ): void {
    const { finding } = problem;
    // Carry over fields that only the entry's earlier finding has, such as the list of preceding changes. Do not carry
    // over the fields that describe the present moment.
    const { isQuiet: _isQuiet, quietReasons: _quietReasons, ...earlier } = known.finding;
    const {
      silence: _silence,
      suspicion: _suspicion,
      harm: _harm,
      unacknowledged: _unacknowledged,
      leads,
      ...kept
    } = earlier;
    // An entry from before a restart may have a worse text than the tracker knows.
    const worst = compareBadness(known.finding, problem.worst) > 0 ? known.finding : problem.worst;
    const isPaused = isTransient(finding) && !isTransient(worst);
    const latest = isPaused ? known.finding : { ...kept, ...finding };
    const toldTitle = isPaused ? known.toldTitle : this.#titles.titleOf(known, problem, findFiring, nowMs);
    if (toldTitle !== known.toldTitle && finding.notified !== undefined) this.onTitleSent();
    const incident: LoggedIncident = {
      ...known,
      outcome: 'open',
      lastMs: Math.max(known.startMs, nowMs),
      finding: withRoleOf(problem, withTextOf(latest, worst)),
      steps: withStep(known, finding, nowMs),
      ...((leads ?? finding.leads) && { seenLeads: mergeLeads(known.seenLeads, leads, finding.leads) }),
      ...(toldTitle !== undefined && { toldTitle }),
      ...((finding.acknowledged ?? known.acknowledgements) && {
        acknowledgements: acknowledgementsAfter(known.acknowledgements ?? [], finding),
      }),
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

/** Takes back a recovery that this node has noticed only because a stall was over. */
function withoutMissedEnd(ended: LoggedIncident, stall: OwnAbsence | undefined): LoggedIncident {
  const { outcome, startMs, lastMs } = ended;
  if (stall === undefined || outcome !== 'resolved' || startMs >= stall.fromMs || lastMs < stall.untilMs) return ended;
  return isDatedByReturn(lastMs, stall) ? { ...ended, outcome: 'unknown', lastMs: stall.fromMs } : ended;
}

function findingStartMsOf({ startMs, findingAgeMs = 0 }: LoggedIncident): number {
  return startMs - findingAgeMs;
}

/** Sets the role and the incident that the tracker remembers, which outlast the link between a victim and its cause. */
function withRoleOf(problem: Problem, finding: Finding): Finding {
  const { role: _role, causeKey: _key, incident: _id, awaitsCause: _awaits, certainty, ...rest } = finding;
  const root = rootOf(problem);
  const incident = root.incidentId;
  if (root !== problem)
    return { ...rest, role: 'affected', causeKey: root.finding.key, incident, ...(certainty && { certainty }) };
  if (problem.hasVictims) return { ...rest, role: 'cause', incident };
  return problem.hasOutlastedCause ? { ...rest, incident } : rest;
}

/** Keeps each lead once, with its first time and its latest words. */
function mergeLeads(...lists: readonly (readonly Lead[] | undefined)[]): Lead[] {
  const leads = new Map<string, Lead>();
  for (const lead of lists.flatMap((list = []) => list)) {
    const { time } = leads.get(lead.title) ?? lead;
    leads.set(lead.title, { ...lead, ...(time !== undefined && { time }) });
  }
  return [...leads.values()].slice(0, incidentLimits.maxLeads);
}

type Acknowledgements = NonNullable<LoggedIncident['acknowledgements']>;

/** The gossip holds only the latest acknowledgement of an incident, so the log collects them. */
function acknowledgementsAfter(known: Acknowledgements, { acknowledged, unacknowledged }: Finding): Acknowledgements {
  const last = known.at(-1);
  if (unacknowledged && last && !last.withdrawn) return [...known.slice(0, -1), { ...last, withdrawn: unacknowledged }];
  if (!acknowledged || known.some(({ time, by }) => time === acknowledged.time && by === acknowledged.by)) return known;
  return [...known.slice(0, incidentLimits.maxAcknowledgements - 1), acknowledged];
}

function countUp(counts: Map<string, number>, node: string): number {
  const count = (counts.get(node) ?? 0) + 1;
  counts.set(node, count);
  return count;
}

function isTransient({ cause }: Finding): boolean {
  return kindOf(cause).isTransient === true;
}
