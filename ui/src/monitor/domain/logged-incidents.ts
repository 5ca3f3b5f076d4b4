/** The incidents of the node's log on the page clock, kept current between two requests by the findings of the stream. */
import {
  type Finding,
  incidentIdOf,
  incidentIdOfFinding as idAt,
  type IncidentInfo,
  type IncidentsResponse,
} from '@starling/monitor/api';
import { type NetworkView, stateSeconds } from '../../domain/network-view.ts';
import { pageTimeOf } from '../../domain/timeline.ts';

export interface DatedIncident extends Pick<IncidentInfo, 'id' | 'outcome' | 'finding'> {
  readonly fromMs: number;
  /** Null while the incident is open. */
  readonly untilMs: number | null;
}

export function datedIncidents({ asOf, incidents }: IncidentsResponse, readAtMs: number): DatedIncident[] {
  const pageMsOf = (time: string): number => pageTimeOf(time, asOf, readAtMs) ?? readAtMs;
  return incidents.map(({ id, outcome, finding, start, end }) => ({
    id,
    outcome,
    finding,
    fromMs: pageMsOf(start),
    untilMs: end === null ? null : pageMsOf(end),
  }));
}

/** Returns the id of the incident of a present finding. */
export function incidentIdOfFinding(finding: Finding, view: NetworkView | null): string {
  return idAt(finding, view?.asOf.time ?? '');
}

/** Returns the logged incidents, and an open incident for each present finding that the log lacks, oldest first. */
export function withPresentFindings(
  logged: readonly DatedIncident[],
  findings: readonly Finding[],
  view: NetworkView,
): DatedIncident[] {
  const openKeys = new Set(logged.flatMap(({ finding, untilMs }) => (untilMs === null ? finding.key : [])));
  const unlogged = findings.flatMap((finding): DatedIncident | [] => {
    const fromMs = openKeys.has(finding.key) ? null : startMsOf(finding, view);
    if (fromMs === null) return [];
    const id = incidentIdOf(finding.key, Date.parse(finding.since ?? '') || 0);
    return { id, outcome: 'open', finding, fromMs, untilMs: null };
  });
  return [...logged, ...unlogged].sort((a, b) => a.fromMs - b.fromMs);
}

/** Returns null if the start is unknown. A silence has no `since`, but the state of its node has an age. */
function startMsOf({ since, cause, node }: Finding, view: NetworkView): number | null {
  if (since !== null) return pageTimeOf(since, view.asOf, view.readAtMs);
  const known = cause === 'silent' ? view.nodes.get(node) : undefined;
  return known === undefined ? null : view.readAtMs - 1_000 * stateSeconds(known, view.readAtMs);
}
