/** Reconstructs the findings of a past moment from the incident log. */
import { groupByEach } from '@starling/contract';
import { type Finding, sortFindings } from '@starling/monitor/api';
import { finderViewOf, type NetworkSnapshot, withText } from './core/findings/finder.ts';
import { withoutQuietReason } from './core/findings/quiet.ts';
import { mergeLostPlaces } from './members/presence/lost-places.ts';
import { findingsOf } from './status-findings.ts';
import { endOf, type LoggedIncident } from './core/incidents/incident.ts';
import { isSameProblem } from './recorded-incidents.ts';

/**
 * Returns the findings that were active at a past moment: from this node's incident log, and from the other nodes'
 * published histories for anything that this node did not see.
 * @param withSilences attaches the silences that were in force at that moment
 */
export function pastFindings(
  past: NetworkSnapshot,
  incidents: readonly LoggedIncident[],
  withSilences: (findings: readonly Finding[]) => readonly Finding[] = (findings) => findings,
): Finding[] {
  const atMs = Date.parse(past.asOf.time);
  const open = incidents.filter((incident) => incident.startMs <= atMs && atMs < endOf(incident));
  const byKey = new Map(open.map((incident) => [incident.finding.key, findingAt(incident, atMs)]));
  const byNode = groupByEach(byKey.values(), ({ subject }) => subject.nodes);
  const isObserved = (finding: Finding): boolean =>
    finding.subject.nodes.some((node) => byNode.get(node)?.some((observed) => isSameProblem(observed, finding)));
  const recorded = mergeLostPlaces(findingsOf(past), finderViewOf(past));
  const findings = [...byKey.values(), ...recorded.filter((finding) => !isObserved(finding))];
  return sortFindings(withSilences(findings));
}

function findingAt(incident: LoggedIncident, atMs: number): Finding {
  const { steps, startMs, acknowledgements = [] } = incident;
  // The log has the silence and the acknowledgement of the incident's last moment.
  const {
    causeSince: _since,
    acknowledged: _acknowledged,
    unacknowledged: _withdrawn,
    silence: _silence,
    ...finding
  } = withoutQuietReason(incident.finding, 'muted');
  const isEarlier = ({ time }: { readonly time: string }): boolean => Date.parse(time) <= atMs;
  const [acknowledged] = acknowledgements
    .filter(isEarlier)
    .slice(-1)
    .flatMap(({ withdrawn, ...given }) => (withdrawn !== undefined && isEarlier(withdrawn) ? [] : given));
  const { severity, text, statement, evidence } =
    steps.filter(({ afterMs }) => startMs + afterMs <= atMs).at(-1) ?? finding;
  return {
    ...withText(finding, text, statement),
    severity,
    evidence,
    since: new Date(startMs).toISOString(),
    ...(acknowledged && { acknowledged }),
  };
}
