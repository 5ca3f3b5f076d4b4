/** Joins the entries of the incident log into incidents for people: one cause, and its victims. */
import { describeAcknowledgementInFull } from './finding-text.ts';
import { describeAffected, describeAlsoAffected } from './incident-groups.ts';
import { isLedBy } from './released-texts.ts';
import { describeTitle } from './statement.ts';
import type { IncidentInfo, WholeIncident } from './routes/incidents.ts';

export const maxNoteBytes = 1_000;
const maxVictims = 1_000;

/** The entry of a cause, with the id, the severity and the period of its whole incident. */
export interface JoinedIncident extends IncidentInfo {
  /** The line that lists the victims beyond the title; empty if there are none. */
  readonly affected: string;
}

/** Keeps the order of the causes. A victim whose cause is not among the entries stands alone. */
export function joinIncidents(entries: readonly IncidentInfo[]): JoinedIncident[] {
  return groupEntries(entries).map(([cause, victims]) => joinIncident(cause, victims));
}

/** Returns the incidents as the route `listWholeIncidents` has them. An incident is open while any of its entries is. */
export function wholeIncidentsOf(entries: readonly IncidentInfo[]): WholeIncident[] {
  return groupEntries(entries).map(([cause, victims]) => {
    const { id, finding, start, end, outcome } = joinIncident(cause, victims);
    const members = [cause, ...victims];
    const timeline = members.flatMap(timelineOf).sort((a, b) => a.time.localeCompare(b.time));
    return {
      id,
      title: cause.title,
      severity: finding.severity,
      isQuiet: members.every((member) => member.finding.isQuiet === true),
      start,
      end,
      outcome,
      cause,
      victims: victims.slice(0, maxVictims),
      timeline: timeline.slice(0, 2 * maxVictims),
    };
  });
}

function timelineOf({
  start,
  end,
  outcome,
  finding,
  acknowledgements = [],
}: IncidentInfo): WholeIncident['timeline'][number][] {
  return [
    { time: start, type: 'begun', text: finding.sentence },
    ...acknowledgements.map((one) => ({
      time: one.time,
      type: 'acknowledged' as const,
      text: describeAcknowledgementInFull(one),
    })),
    ...(end === null ? [] : [{ time: end, type: 'ended' as const, text: `${outcome}: ${finding.sentence}` }]),
  ];
}

function groupEntries(entries: readonly IncidentInfo[]): (readonly [cause: IncidentInfo, victims: IncidentInfo[]])[] {
  const causes = new Map<string | undefined, IncidentInfo>();
  // After a restart, a victim that has outlasted its cause can lead a second incident with the same id.
  for (const entry of entries) {
    const { role, incident, key } = entry.finding;
    if (role === 'cause') causes.set(incident, entry).set(`${incident} ${key}`, entry);
  }
  const victimsOf = new Map([...causes.values()].map((cause) => [cause, [] as IncidentInfo[]]));
  const leading = entries.filter((entry) => {
    const { role, incident, causeKey } = entry.finding;
    const cause = role === 'affected' ? (causes.get(`${incident} ${causeKey}`) ?? causes.get(incident)) : undefined;
    if (cause !== undefined) victimsOf.get(cause)?.push(entry);
    return cause === undefined;
  });
  return leading.map((entry) => [entry, victimsOf.get(entry) ?? []]);
}

export function joinIncident(cause: IncidentInfo, victims: readonly IncidentInfo[]): JoinedIncident {
  const { id, finding } = cause;
  // A replaced finding, such as `missing` before `crash-loop`, is an earlier name of the cause and no victim.
  const affected = victims.filter(({ outcome }) => outcome !== 'replaced').map((victim) => victim.finding);
  const isCritical = affected.some(({ severity, isQuiet }) => severity === 'critical' && isQuiet !== true);
  // An entry forgets a harm that has recovered, but keeps the title that begins with that harm.
  const named = affected.find((victim) => isLedBy(cause.title, describeTitle(victim)));
  const harm = named && ({ ...named, link: 'lead' } as const);
  return {
    ...cause,
    ...periodOfIncident(cause, victims),
    id: (finding.role === 'affected' ? undefined : finding.incident) ?? id,
    finding: isCritical ? { ...finding, severity: 'critical' } : finding,
    affected: harm ? describeAlsoAffected(affected, { ...finding, harm }) : describeAffected(affected, finding),
  };
}

/** An incident lasts from the first start to the last end of its entries. */
function periodOfIncident(
  cause: IncidentInfo,
  victims: readonly IncidentInfo[],
): Pick<IncidentInfo, 'start' | 'end' | 'outcome' | 'durationSeconds'> {
  const members = [cause, ...victims];
  const [start = cause.start] = members.map((member) => member.start).sort();
  const ends = members.map(({ end }) => end);
  const end = ends.includes(null) ? null : (ends.map(String).sort().at(-1) ?? null);
  const secondsUntilEndOf = (member: IncidentInfo): number =>
    Math.round((Date.parse(member.start) - Date.parse(start)) / 1_000) + member.durationSeconds;
  const durationSeconds = Math.max(...members.map(secondsUntilEndOf));
  // A recovery of the cause does not show when the harm has ended.
  const isHarmUnseen = victims.some(
    ({ outcome, finding }) => outcome === 'unknown' && finding.severity === 'critical' && finding.isQuiet !== true,
  );
  const outcome = cause.outcome === 'resolved' && isHarmUnseen ? 'unknown' : cause.outcome;
  return { start, end, outcome: end === null ? 'open' : outcome, durationSeconds };
}
