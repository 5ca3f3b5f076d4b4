/** Reconstructs the findings of a past moment from the incident log. */
import { groupByEach } from '@starling/contract';
import { type Finding, sortFindings } from '@starling/monitor/api';
import { finderViewOf, type NetworkSnapshot, withText } from './core/findings/finder.ts';
import { mergeLostPlaces } from './members/presence/lost-places.ts';
import { findingsOf } from './status-findings.ts';
import { endOf, type LoggedIncident } from './core/incidents/incident.ts';
import { isSameProblem } from './recorded-incidents.ts';

/**
 * Returns the findings that were active at a past moment: from this node's incident log, and from the other nodes'
 * published histories for anything that this node did not see.
 */
export function pastFindings(past: NetworkSnapshot, incidents: readonly LoggedIncident[]): Finding[] {
  const atMs = Date.parse(past.asOf.time);
  const open = incidents.filter((incident) => incident.startMs <= atMs && atMs < endOf(incident));
  const byKey = new Map(open.map((incident) => [incident.finding.key, findingAt(incident, atMs)]));
  const byNode = groupByEach(byKey.values(), ({ subject }) => subject.nodes);
  const isObserved = (finding: Finding): boolean =>
    finding.subject.nodes.some((node) => byNode.get(node)?.some((observed) => isSameProblem(observed, finding)));
  const recorded = mergeLostPlaces(findingsOf(past), finderViewOf(past));
  return sortFindings([...byKey.values(), ...recorded.filter((finding) => !isObserved(finding))]);
}

function findingAt({ finding: { causeSince: _, ...finding }, steps, startMs }: LoggedIncident, atMs: number): Finding {
  const { severity, text, statement, evidence } =
    steps.filter(({ afterMs }) => startMs + afterMs <= atMs).at(-1) ?? finding;
  return { ...withText(finding, text, statement), severity, evidence, since: new Date(startMs).toISOString() };
}
