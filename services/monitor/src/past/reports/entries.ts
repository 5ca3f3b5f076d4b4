/** The entries of the incident log as a report reads them, and the times at which each entry was really seen to fail. */
import { type Finding, type IncidentInfo, type Lead, wholeIncidentsOf } from '@starling/monitor/api';
import { describeIncident, type IncidentStep, type LoggedIncident } from '../../core/incidents/incident.ts';
import { isTurn } from '../../core/incidents/steps.ts';
import { withText } from '../../core/findings/finder.ts';

/** An entry of the incident log. The API lists entries without their steps. */
export interface ReportEntry extends IncidentInfo {
  readonly steps?: readonly IncidentStep[];
  readonly seenLeads?: readonly Lead[] | undefined;
}

export interface IncidentEntries {
  readonly cause: ReportEntry;
  readonly victims: readonly ReportEntry[];
}

/** A part of an entry in which its finding had one severity and one cause. */
export interface Phase {
  readonly finding: Finding;
  readonly fromMs: number;
  readonly untilMs: number;
}

/**
 * Returns the phases of an entry. A check that was slow for an hour and then down for a minute has two phases, and so has
 * a database that first hung and then logged errors.
 */
export function phasesOf({ start, durationSeconds, finding, steps = [] }: ReportEntry): Phase[] {
  const startMs = Date.parse(start);
  const endMs = startMs + 1_000 * durationSeconds;
  const turns = steps.filter((step, i) => isTurn(step, steps[i - 1]));
  if (turns.length < 2) return [{ finding, fromMs: startMs, untilMs: endMs }];
  return turns.map((turn, i) => {
    const nextMs = turns[i + 1]?.afterMs ?? Number.POSITIVE_INFINITY;
    const { severity, cause = finding.cause } = turn;
    const { text, statement } =
      steps.filter(({ afterMs }) => afterMs >= turn.afterMs && afterMs < nextMs).at(-1) ?? turn;
    const isWorst = severity === finding.severity && cause === finding.cause;
    return {
      finding: isWorst ? finding : withText({ ...finding, severity, cause }, text, statement),
      fromMs: Math.min(endMs, startMs + turn.afterMs),
      untilMs: Math.min(endMs, startMs + nextMs),
    };
  });
}

/** Returns a version of the entry's finding for each cause that it had at its worst severity, in the order of time. */
export function causesOf(entry: ReportEntry): Finding[] {
  const versions = phasesOf(entry).map(({ finding }) => finding);
  const worst = versions.filter(({ severity }) => severity === entry.finding.severity);
  const causes = worst.filter(({ cause }, i) => worst.slice(i + 1).every((later) => later.cause !== cause));
  return causes.length > 0 ? causes : [entry.finding];
}

/** Returns the latest leads of an entry by their rank, followed by the leads that have gone since. */
export function leadsOf({ finding: { leads = [] }, seenLeads = [] }: ReportEntry): Lead[] {
  const latest = leads.map((lead) => seenLeads.find(({ title }) => title === lead.title) ?? lead);
  return [...new Set([...latest, ...seenLeads])];
}

/** Returns the total time in which the entries had the severity of their findings. */
export function worstSecondsOf(entries: readonly ReportEntry[]): number {
  const phases = entries.flatMap((entry) =>
    phasesOf(entry).filter(({ finding }) => finding.severity === entry.finding.severity),
  );
  return phases.reduce((sum, { fromMs, untilMs }) => sum + (untilMs - fromMs) / 1_000, 0);
}

/** Joins the entries of the log into incidents, the critical incidents first. */
export function incidentsIn(
  logged: readonly LoggedIncident[],
  nowMs: number,
): (IncidentEntries & { readonly id: string })[] {
  const entries: ReportEntry[] = logged.map((entry) => ({
    ...describeIncident(entry, nowMs),
    steps: entry.steps,
    seenLeads: entry.seenLeads,
  }));
  return wholeIncidentsOf(entries).sort(
    (a, b) => Number(b.severity === 'critical') - Number(a.severity === 'critical'),
  );
}

/** Returns the first start and the last end of an incident. The end is infinite while any entry is open. */
export function periodOf({ cause, victims }: IncidentEntries): { readonly startMs: number; readonly endMs: number } {
  const members = [cause, ...victims];
  return {
    startMs: Math.min(...members.map(({ start }) => Date.parse(start))),
    endMs: Math.max(...members.map(({ end }) => (end === null ? Number.POSITIVE_INFINITY : Date.parse(end)))),
  };
}
