/** Joins the entries of the incident log into incidents for people: one cause, and its victims. */
import { describeAffected } from './incident-groups.js';
import type { IncidentInfo } from './routes/incidents.js';

/** The entry of a cause, with the id and the severity of its whole incident. */
export interface JoinedIncident extends IncidentInfo {
  /** The line that lists the victims; empty if there are none. */
  readonly affected: string;
}

/** Keeps the order of the causes. A victim whose cause is not among the entries stands alone. */
export function joinIncidents(entries: readonly IncidentInfo[]): JoinedIncident[] {
  const causes = new Map<string | undefined, IncidentInfo>();
  for (const entry of entries) if (entry.finding.role === 'cause') causes.set(entry.finding.incident, entry);
  const victimsOf = new Map([...causes.values()].map((cause) => [cause, [] as IncidentInfo[]]));
  const leading = entries.filter((entry) => {
    const cause = entry.finding.role === 'affected' ? causes.get(entry.finding.incident) : undefined;
    if (cause !== undefined) victimsOf.get(cause)?.push(entry);
    return cause === undefined;
  });
  return leading.map((entry) => joinIncident(entry, victimsOf.get(entry) ?? []));
}

export function joinIncident(cause: IncidentInfo, victims: readonly IncidentInfo[]): JoinedIncident {
  const { id, finding } = cause;
  // A replaced finding, such as `missing` before `crash-loop`, is an earlier name of the cause and no victim.
  const affected = victims.filter(({ outcome }) => outcome !== 'replaced').map((victim) => victim.finding);
  const isCritical = affected.some(({ severity, isQuiet }) => severity === 'critical' && isQuiet !== true);
  return {
    ...cause,
    id: (finding.role === 'affected' ? undefined : finding.incident) ?? id,
    finding: isCritical ? { ...finding, severity: 'critical' } : finding,
    affected: describeAffected(affected),
  };
}
