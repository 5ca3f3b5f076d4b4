/** Collects the evidence of each incident while the network still has it, and saves the evidence. */
import { type Change, type ExaminedService, factsOf, type Finding, startMsOf } from '@starling/monitor/api';
import { blindSpotsKind, type State } from '@starling/telemetry/records';
import { scanBlindSpots } from '../../records/gap-subjects.ts';
import { parseSubject } from '../../core/causes/subject.ts';
import type { Graph } from '../../core/causes/graph.ts';
import { endOf } from '../../core/incidents/incident.ts';
import type { Needs } from '../../core/feature/needs.ts';
import { currentViewOf, type FinderView } from '../../core/findings/finder.ts';
import { kindOf } from '../../core/findings/finding-kinds.ts';
import { chainOf } from './chain.ts';
import { type ChartSources, readCharts, trailMs } from './charts.ts';
import { type IncidentEntries, incidentsIn, periodOf } from './entries.ts';
import { eventOfChange, isSameChange } from './events.ts';
import { mainHarmOf } from './headline.ts';
import {
  type ChainLink,
  type KeptEvidence,
  type KeptMessage,
  leastNeededEvidence,
  type Onset,
  reportLimits,
} from './kept.ts';

/** The evidence of an incident is final this long after its end. By then, the message about the end has been sent. */
const settlingMs = trailMs + 4 * 60_000;
const roundMs = 10_000;
/** The chain, the changes and the charts are read at pauses that grow with the incident, and for few incidents at once. */
const minReadPauseMs = 60_000;
const maxReadPauseMs = 20 * 60_000;
const maxReadsPerRound = 4;
/** Incidents that do not change take turns at this interval, so that many open incidents cost no more than two. */
const refreshIntervalMs = minReadPauseMs / 2;
/** The changes that end an incident, such as a start, are noticed up to this much later than the end. */
const changeLagMs = 60_000;
/** The receivers accept one message within this time. */
const sameMessageMs = 3_000;
/** The file is written at most at this rate, so that a flapping finding does not wear out a memory card. */
const writtenBytesPerMs = 5;

/** The functions of other features from which the evidence comes. */
export interface EvidenceSources {
  /** Returns the changes of a period that can concern a finding. */
  readonly changesOf: (finding: Finding, view: FinderView, graph: Graph, fromMs: number, toMs: number) => Change[];
  /** Returns the messages about a finding that this process has learned of in time. */
  readonly messagesOf: (finding: Finding) => readonly KeptMessage[];
}

export type CollectorContext = ChartSources & Needs<'clock' | 'loggedIncidents' | 'lastGraph'>;

export class EvidenceCollector {
  readonly #context: CollectorContext;
  readonly #sources: EvidenceSources;
  readonly #state: State<{ readonly incidents: readonly KeptEvidence[] }>;
  readonly #byId: Map<string, KeptEvidence>;
  /** When the costly sources were last read for each incident that is not final, and what the incident was like then. */
  readonly #reads = new Map<string, { readonly atMs: number; readonly stage: string }>();
  /** The ids of the incidents whose evidence is not final. */
  #activeIds: ReadonlySet<string> = new Set();
  #hasUnsavedChange = false;
  /** The times of the next round, refresh and save are on the monotonic clock. */
  #nextRoundAtMs = 0;
  #nextRefreshAtMs = 0;
  #maySaveAtMs = 0;

  constructor(
    context: CollectorContext,
    sources: EvidenceSources,
    state: State<{ readonly incidents: readonly KeptEvidence[] }>,
  ) {
    this.#context = context;
    this.#sources = sources;
    this.#state = state;
    this.#byId = new Map(state.loaded?.incidents.map((evidence) => [evidence.id, evidence]));
  }

  /** Returns the evidence of an incident, which is brought up to date unless it is final. */
  async evidenceOf(incident: IncidentEntries): Promise<KeptEvidence | undefined> {
    if (periodOf(incident).endMs + settlingMs >= this.#nowMs && incident.cause.source === 'observed')
      await this.#collect(incident, true);
    return this.#byId.get(incident.cause.id);
  }

  /** Call it with each measurement of this node. */
  async tick(): Promise<void> {
    const { monotonicMs, wallMs: nowMs } = this.#context.clock.now();
    if (monotonicMs < this.#nextRoundAtMs) return;
    this.#nextRoundAtMs = monotonicMs + roundMs;
    const logged = this.#context.loggedIncidents();
    const recent = logged.filter((entry) => endOf(entry) + settlingMs >= nowMs);
    const ids = new Set(recent.map(({ id, finding }) => finding.incident ?? id));
    const members = ids.size === 0 ? [] : logged.filter(({ id, finding }) => ids.has(finding.incident ?? id));
    // An incident beyond the limit would push out the evidence of another incident in every round.
    const incidents = incidentsIn(members, nowMs)
      .filter(isWorthKeeping)
      .slice(0, reportLimits.maxIncidents / 5);
    this.#activeIds = new Set(incidents.map(({ cause }) => cause.id));
    for (const id of this.#reads.keys()) if (!this.#activeIds.has(id)) this.#reads.delete(id);
    const changed = incidents.filter((incident) => this.#hasNewStage(incident));
    const due = changed.length > 0 ? changed.slice(0, maxReadsPerRound) : this.#takeRefresh(incidents, monotonicMs);
    for (const incident of incidents) await this.#collect(incident, due.includes(incident));
    if (!this.#hasUnsavedChange || monotonicMs < this.#maySaveAtMs) return;
    this.#hasUnsavedChange = false;
    this.#maySaveAtMs = monotonicMs + JSON.stringify([...this.#byId.values()]).length / writtenBytesPerMs;
    void this.#state.save();
  }

  get #nowMs(): number {
    return this.#context.clock.now().wallMs;
  }

  /** Returns a text that changes when an incident gets a victim, when it ends, and when its charts are complete. */
  #stageOf(incident: IncidentEntries): string {
    const sinceEndMs = this.#nowMs - periodOf(incident).endMs;
    return `${incident.victims.length} ${sinceEndMs >= 0} ${sinceEndMs >= trailMs}`;
  }

  #hasNewStage(incident: IncidentEntries): boolean {
    return this.#reads.get(incident.cause.id)?.stage !== this.#stageOf(incident);
  }

  /** Returns the incident whose refresh is most overdue, or no incident if the last refresh was too recent. */
  #takeRefresh(incidents: readonly IncidentEntries[], monotonicMs: number): IncidentEntries[] {
    if (monotonicMs < this.#nextRefreshAtMs) return [];
    const due = incidents.filter((incident) => this.#refreshTimeOf(incident) <= this.#nowMs);
    if (due.length > 0) this.#nextRefreshAtMs = monotonicMs + refreshIntervalMs;
    return due.sort((a, b) => this.#refreshTimeOf(a) - this.#refreshTimeOf(b)).slice(0, 1);
  }

  #refreshTimeOf(incident: IncidentEntries): number {
    const readAtMs = this.#reads.get(incident.cause.id)?.atMs ?? 0;
    const { startMs, endMs } = periodOf(incident);
    // The charts end `trailMs` after their incident, so a later read would add nothing.
    if (readAtMs >= endMs + trailMs) return Number.POSITIVE_INFINITY;
    return readAtMs + Math.min(maxReadPauseMs, Math.max(minReadPauseMs, (readAtMs - startMs) / 4));
  }

  async #collect(incident: IncidentEntries, readsAll: boolean): Promise<void> {
    const { cause, victims } = incident;
    const members = [cause, ...victims];
    const { startMs, endMs } = periodOf(incident);
    const isNewStage = readsAll && this.#hasNewStage(incident);
    const read = readsAll ? await this.#read(incident) : {};
    const known = this.#byId.get(cause.id);
    // A victim has led the incident until its cause was found, and has the messages of that time.
    const sent = members.flatMap(({ id, finding, start, end }) => [
      ...(this.#byId.get(id)?.messages ?? []),
      ...this.#sources.messagesOf(finding).filter(({ atMs, type }) => {
        if (type === 'alert') return atMs >= Date.parse(start) && atMs <= endMs + changeLagMs;
        return finding.key === cause.finding.key && end !== null && atMs >= Date.parse(end);
      }),
    ]);
    const evidence: KeptEvidence = {
      chain: [],
      changes: [],
      charts: [],
      ...known,
      ...read,
      id: cause.id,
      startMs,
      isCritical: members.some(({ finding }) => finding.severity === 'critical'),
      examined: richerOf(known?.examined ?? [], cause.finding.examined ?? []),
      messages: distinctMessages(sent),
    };
    this.#byId.set(cause.id, evidence);
    // New values of a chart alone are saved with the next other change, or when the node stops.
    const countOf = ({ messages, changes, examined }: KeptEvidence): number =>
      messages.length + changes.length + signCountOf(examined);
    this.#hasUnsavedChange ||= isNewStage || known === undefined || countOf(known) !== countOf(evidence);
    if (known === undefined) this.#dropOldest();
    // The state is tracked only from the first incident on, so that a network without incidents has no file.
    this.#state.track(() => ({ incidents: [...this.#byId.values()] }));
  }

  async #read(
    incident: IncidentEntries,
  ): Promise<Pick<KeptEvidence, 'chain' | 'changes' | 'scanGaps' | 'onset' | 'charts'>> {
    const { cause, victims } = incident;
    const { startMs, endMs } = periodOf(incident);
    const nowMs = this.#nowMs;
    this.#reads.set(cause.id, { atMs: nowMs, stage: this.#stageOf(incident) });
    const view = currentViewOf(this.#context.network);
    const graph = this.#context.lastGraph();
    const known = this.#byId.get(cause.id);
    const found = chainOf(incident, graph, (node) => machineNameOf(node, incident, view));
    // The graph loses edges while a fault lasts, and after a restart.
    const chain = known === undefined || found.length >= known.chain.length ? found : known.chain;
    const seen = this.#sources.changesOf(
      cause.finding,
      view,
      graph,
      Date.parse(cause.start),
      Math.min(nowMs, endMs + changeLagMs),
    );
    const changes = [...(known?.changes ?? [])];
    for (const change of seen.map((listed) => eventOfChange(listed, view.nodes.length === 1)))
      if (!changes.some((other) => isSameChange(other, change))) changes.push(change);
    const [harm] = mainHarmOf(incident, chain[0]?.subjects[0]);
    const shown = (harm ?? cause).finding;
    const onset = known?.onset ?? onsetOf(shown, graph);
    const subjects = {
      onset,
      cause: cause.finding,
      check: factsOf(shown).check,
      requests: factsOf(shown).counted === undefined || shown.cause === 'requests-rejected' ? undefined : shown,
      startMs,
      untilMs: Math.min(nowMs, endMs + trailMs),
    };
    const earlier = [cause, ...victims].flatMap(({ id }) => this.#byId.get(id)?.charts ?? []);
    const scanGaps = scanGapsOf(chain, view);
    return {
      chain,
      ...(onset && { onset }),
      ...(scanGaps.length > 0 && { scanGaps }),
      changes: firstAndLast(changes.sort((a, b) => a.time.localeCompare(b.time))),
      charts: await readCharts(this.#context, subjects, earlier),
    };
  }

  #dropOldest(): void {
    if (this.#byId.size <= reportLimits.maxIncidents) return;
    const oldest = leastNeededEvidence([...this.#byId.values()], this.#activeIds, this.#nowMs);
    this.#byId.delete(oldest?.id ?? '');
  }
}

/**
 * Returns a sentence for each failed scan, which would otherwise look like a machine on which nothing has changed. The
 * report keeps the sentence after a later scan has worked, because a repair may have overwritten the evidence by then.
 */
function scanGapsOf(chain: readonly ChainLink[], { record, nameOf }: FinderView): string[] {
  const nodes = new Set(chain.flatMap(({ subjects }) => subjects.flatMap((id) => parseSubject(id).node || [])));
  return [...nodes].flatMap((node) =>
    (record(blindSpotsKind, node) ?? [])
      .filter(({ what }) => what === scanBlindSpots.partial || what === scanBlindSpots.whole)
      .map(({ what, reason }) => `The ${what} on ${nameOf(node)} were not read: ${reason}.`),
  );
}

/** The view no longer knows a forgotten machine, whereas the findings about that machine keep its name. */
function machineNameOf(node: string, { cause, victims }: IncidentEntries, { nodes, nameOf }: FinderView): string {
  if (nodes.some(({ id }) => id === node)) return nameOf(node);
  return [cause, ...victims].find(({ finding }) => finding.node === node)?.finding.name ?? nameOf(node);
}

function onsetOf(harm: Finding, graph: Graph): Onset | undefined {
  const passedAtMs = harm.cause === 'check-down' ? graph.workedAtMs(harm.about ?? '') : undefined;
  const failedAtMs = startMsOf(harm);
  return passedAtMs !== undefined && passedAtMs > 0 && passedAtMs <= failedAtMs
    ? { passedAtMs, failedAtMs }
    : undefined;
}

function isWorthKeeping({ cause, victims }: IncidentEntries): boolean {
  return victims.length > 0 || (cause.finding.isQuiet !== true && kindOf(cause.finding.cause).isTransient !== true);
}

function signCountOf(examined: readonly ExaminedService[]): number {
  return examined.reduce((sum, { signs, lines }) => sum + signs.length + lines.length, 0);
}

/** The signs fade while a service recovers, so a later result replaces an earlier result only if it has as many signs. */
function richerOf(earlier: readonly ExaminedService[], later: readonly ExaminedService[]): readonly ExaminedService[] {
  return later.length > 0 && signCountOf(later) >= signCountOf(earlier) ? later : earlier;
}

/** One message raises the counters of all findings that it names. */
function distinctMessages(messages: readonly KeptMessage[]): KeptMessage[] {
  const sorted = [...messages].sort((a, b) => a.atMs - b.atMs);
  const isRepetition = ({ atMs, type }: KeptMessage, i: number): boolean =>
    type === sorted[i - 1]?.type && (type === 'end' || atMs - (sorted[i - 1]?.atMs ?? 0) < sameMessageMs);
  return firstAndLast(sorted.filter((message, i) => !isRepetition(message, i)));
}

function firstAndLast<Item>(items: readonly Item[]): Item[] {
  return items.filter((_, i) => i < reportLimits.maxEvents - 1 || i === items.length - 1);
}
