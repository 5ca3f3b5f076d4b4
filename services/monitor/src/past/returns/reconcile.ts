/** Completes the incident log with what the peers saw in this node's absence. What this node saw itself stays as it is. */
import { groupBy } from '@starling/contract';
import { isAbsence } from '../../core/findings/finding-kinds.ts';
import { incidentLimits } from '../../core/incidents/incident-log.ts';
import type { LoggedIncident } from '../../core/incidents/incident.ts';
import { isDatedByReturn, type OwnAbsence } from '../../core/incidents/own-absence.ts';
import { type Acknowledgement, membershipOf } from './summaries.ts';

/** The incidents of one peer, with times on the clock of this node. */
export interface PeerLog {
  readonly presentSinceMs: number;
  readonly entries: readonly LoggedIncident[];
}

export interface Return {
  readonly absence: OwnAbsence;
  /** The absence began no earlier than this Unix time. */
  readonly earliestMs: number;
}

/** The entries that the peers have about one occurrence of a problem, by the number of the peer. */
type Claims = ReadonlyMap<number, LoggedIncident>;

/** Two nodes notice a start or an end up to this far apart. */
const noticeMs = 5_000;
/** If the only two ends of an occurrence lie further apart, nobody can tell which peer is right. */
const maxDisputeMs = 60_000;

/** Returns the entries that the log lacks, and the corrected versions of the entries that the absence has falsified. */
export function reconcile(
  logged: readonly LoggedIncident[],
  peers: readonly PeerLog[],
  ownReturn: Return,
): LoggedIncident[] {
  const ownByKey = groupBy(logged, ({ finding }) => finding.key);
  const cutOff = logged.filter(({ finding }) => finding.cause === 'cut-off');
  const changed = new Map<string, LoggedIncident>();
  /** This node's ids of the incidents, by the ids that the peers use. */
  const incidentIds = new Map<string, string>();
  const occurrences = occurrencesIn(peers).map((claims) => ({
    claims,
    told: withAcknowledgements(agreedOn(claims), confirmedAcknowledgementsOf(claims, peers)),
  }));
  const toldByKey = groupBy(
    occurrences.map(({ told }) => told),
    ({ finding }) => finding.key,
  );
  const toldOf = new Map(logged.map((entry) => [entry, bestMatchOf(entry, toldByKey.get(entry.finding.key) ?? [])]));
  const partlyEnded = new Set(
    occurrences.flatMap(({ told }) => (told.outcome === 'open' ? [] : (told.finding.incident ?? []))),
  );
  for (const { claims, told } of occurrences) {
    const alike = ownByKey.get(told.finding.key) ?? [];
    const own = alike.filter((entry) => toldOf.get(entry) === told);
    const ownId = own.find(({ finding }) => finding.incident !== undefined)?.finding.incident;
    if (ownId !== undefined && told.finding.incident !== undefined) incidentIds.set(told.finding.incident, ownId);
    for (const entry of correctionsOf(own, told, ownReturn.absence)) changed.set(entry.id, entry);
    // A node that was cut off has its own entry for what its peers call its absence.
    const isOwnCut =
      isAbsence(told.finding) && cutOff.some((cut) => cut.finding.node === told.finding.node && overlap(cut, told));
    // This node may have one entry for a time in which its peers saw the finding resolve and fire again.
    const middleMs = (told.startMs + told.lastMs) / 2;
    const isLogged = own.length > 0 || alike.some(({ startMs, lastMs }) => startMs <= middleMs && middleMs <= lastMs);
    // Adopt the open members of an incident together with its ended members, or the incident would seem to be over.
    const isWanted = told.outcome !== 'open' || partlyEnded.has(told.finding.incident ?? '');
    const isMissed = !isLogged && isWanted && told.startMs <= ownReturn.absence.untilMs;
    const isNewId = !changed.has(told.id) && !logged.some(({ id }) => id === told.id);
    if (isMissed && !isOwnCut && isNewId && isConfirmed(told, claims, peers, ownReturn))
      changed.set(told.id, told.outcome === 'open' ? { ...told, outcome: 'unknown' } : told);
  }
  return [...changed.values()].map((entry) => {
    const incident = incidentIds.get(entry.finding.incident ?? '');
    return incident === undefined ? entry : { ...entry, finding: { ...entry.finding, incident } };
  });
}

/** Joins the entries of different peers that have the same finding at the same time. */
function occurrencesIn(peers: readonly PeerLog[]): Claims[] {
  const all = peers.flatMap(({ entries }, peer) => entries.map((entry) => ({ peer, entry })));
  return [...groupBy(all, ({ entry }) => entry.finding.key).values()].flatMap((alike) => {
    const claimsOf = new Map<LoggedIncident, Map<number, LoggedIncident>>();
    for (const [peer, items] of groupBy(alike, (item) => item.peer)) {
      const earlier = [...claimsOf.keys()];
      const entries = items.map(({ entry }) => entry);
      for (const entry of entries) {
        const match = bestMatchOf(entry, earlier);
        const known = match !== undefined && bestMatchOf(match, entries) === entry ? claimsOf.get(match) : undefined;
        const claims = known === undefined || known.has(peer) ? new Map<number, LoggedIncident>() : known;
        claimsOf.set(entry, claims.set(peer, entry));
      }
    }
    return [...new Set(claimsOf.values())];
  });
}

/** Returns the candidate with the entry's id, or else with the largest overlap, or else with the nearest start. */
function bestMatchOf(entry: LoggedIncident, candidates: readonly LoggedIncident[]): LoggedIncident | undefined {
  const sharedMs = ({ startMs, lastMs }: LoggedIncident): number =>
    Math.min(lastMs, entry.lastMs) - Math.max(startMs, entry.startMs);
  const apartMs = ({ startMs }: LoggedIncident): number => Math.abs(startMs - entry.startMs);
  const near = candidates.filter((candidate) => overlap(candidate, entry));
  return (
    near.find(({ id }) => id === entry.id) ??
    near.sort((a, b) => sharedMs(b) - sharedMs(a) || apartMs(a) - apartMs(b))[0]
  );
}

/** Returns the entry with the median times. Only the peers that have seen the end decide about the end. */
function agreedOn(claims: Claims): LoggedIncident {
  const all = [...claims.values()];
  const open = all.filter(({ outcome }) => outcome === 'open');
  const ended = all.filter(({ outcome }) => outcome !== 'open' && outcome !== 'unknown');
  const deciding = [ended.length >= open.length ? ended : open, all].find(({ length }) => length > 0) ?? all;
  const startMs = medianOf(deciding.map((entry) => entry.startMs));
  const endsMs = deciding.map((entry) => entry.lastMs);
  const { acknowledgements: _, ...typical } = mostTypicalOf(deciding);
  const isDisputed =
    deciding === ended && ended.length === 2 && Math.max(...endsMs) - Math.min(...endsMs) > maxDisputeMs;
  return { ...typical, ...(isDisputed && { outcome: 'unknown' }), startMs, lastMs: medianOf(endsMs) };
}

/** Returns the entry that shares most with the other entries, so that one member cannot reword an incident. */
function mostTypicalOf(entries: readonly LoggedIncident[]): LoggedIncident {
  const factsOf = ({ outcome, finding, toldTitle }: LoggedIncident): unknown[] => [
    outcome,
    finding.severity,
    finding.text,
    toldTitle,
  ];
  const agreementOf = (entry: LoggedIncident): number =>
    entries.flatMap((other) => factsOf(other).filter((fact, i) => fact === factsOf(entry)[i])).length;
  return entries.reduce((best, entry) => (agreementOf(entry) > agreementOf(best) ? entry : best));
}

/**
 * One member must not be able to invent a past, so an entry needs two peers. A single peer suffices if it is the only peer,
 * or if this node and the other peers were all away.
 */
function isConfirmed(told: LoggedIncident, claims: Claims, peers: readonly PeerLog[], { earliestMs }: Return): boolean {
  if (claims.size >= Math.min(2, peers.length)) return true;
  const isContradicted = peers.some((peer, i) => !claims.has(i) && peer.presentSinceMs <= told.startMs);
  return !isContradicted && told.lastMs >= earliestMs;
}

/**
 * An acknowledgement needs two peers, as an entry does, and so does its withdrawal. A single peer suffices if all other
 * peers were away at that time.
 */
function confirmedAcknowledgementsOf(claims: Claims, peers: readonly PeerLog[]): Acknowledgement[] {
  const all = [...claims].flatMap(([peer, { acknowledgements = [] }]) =>
    acknowledgements.map((item) => ({ peer, item })),
  );
  const isBelieved = (reports: typeof all, time: string): boolean => {
    const tellers = new Set(reports.map(({ peer }) => peer));
    return tellers.size >= 2 || !peers.some((peer, i) => !tellers.has(i) && peer.presentSinceMs <= Date.parse(time));
  };
  return [...groupBy(all, ({ item }) => idOf(item)).values()].flatMap((alike) => {
    const { withdrawn: _, ...given } = alike[0].item;
    if (!isBelieved(alike, given.time)) return [];
    const withdrawals = alike.filter(({ item }) => item.withdrawn !== undefined);
    const withdrawn = withdrawals[0]?.item.withdrawn;
    return withdrawn !== undefined && isBelieved(withdrawals, withdrawn.time) ? { ...given, withdrawn } : given;
  });
}

/** Adds the acknowledgements and the withdrawals that the entry lacks. Returns the same entry if it lacks nothing. */
function withAcknowledgements(entry: LoggedIncident, told: readonly Acknowledgement[]): LoggedIncident {
  const known = new Map(entry.acknowledgements?.map((item) => [idOf(item), item]));
  const news = told.flatMap((item) => {
    const own = known.get(idOf(item));
    if (own === undefined) return known.size < incidentLimits.maxAcknowledgements ? item : [];
    return item.withdrawn && !own.withdrawn ? { ...own, withdrawn: item.withdrawn } : [];
  });
  if (news.length === 0) return entry;
  for (const item of news) known.set(idOf(item), item);
  const acknowledgements = [...known.values()]
    .sort((a, b) => Date.parse(a.time) - Date.parse(b.time))
    .slice(0, incidentLimits.maxAcknowledgements);
  // The finding of an entry keeps its last acknowledgement, as in the log of a node that has seen the incident.
  const { withdrawn: _, ...acknowledged } = acknowledgements.at(-1) as Acknowledgement;
  return { ...entry, acknowledgements, finding: { ...entry.finding, acknowledged } };
}

function idOf({ time, by }: Acknowledgement): string {
  return `${time} ${by}`;
}

/** @param own this node's entries about the occurrence */
function correctionsOf(own: readonly LoggedIncident[], told: LoggedIncident, absence: OwnAbsence): LoggedIncident[] {
  const inOrder = [...own].sort((a, b) => a.startMs - b.startMs);
  return inOrder.flatMap((entry, i) => {
    const started = i === 0 ? withToldStart(entry, told, absence) : entry;
    // If this node has several entries for one occurrence, each entry lasts until the next entry begins.
    const nextMs = inOrder[i + 1]?.startMs;
    const isOfEntry = ({ time }: Acknowledgement): boolean =>
      (i === 0 || Date.parse(time) >= entry.startMs) && Date.parse(time) < (nextMs ?? Number.POSITIVE_INFINITY);
    const ended = withToldEnd(started, told, absence, nextMs);
    const corrected = withAcknowledgements(ended, told.acknowledgements?.filter(isOfEntry) ?? []);
    return corrected === entry ? [] : corrected;
  });
}

function withToldStart(entry: LoggedIncident, told: LoggedIncident, absence: OwnAbsence): LoggedIncident {
  const earlierMs = entry.startMs - told.startMs;
  const wasUnseen = isDatedByReturn(entry.startMs, absence) && told.startMs < absence.untilMs;
  if (!wasUnseen || earlierMs <= noticeMs) return entry;
  const steps = entry.steps.map((step, i) => (i === 0 ? step : { ...step, afterMs: step.afterMs + earlierMs }));
  return { ...entry, startMs: told.startMs, steps };
}

function withToldEnd(
  entry: LoggedIncident,
  told: LoggedIncident,
  absence: OwnAbsence,
  nextMs?: number,
): LoggedIncident {
  const { outcome, startMs, lastMs } = entry;
  if (told.outcome === 'open' || told.outcome === 'unknown') {
    // The problem has lasted at least as long as the peers saw it, so a finding that fires again continues the entry.
    const seenMs = Math.min(told.lastMs, nextMs ?? told.lastMs);
    return outcome === 'unknown' && seenMs > lastMs ? { ...entry, lastMs: seenMs } : entry;
  }
  if (nextMs !== undefined) return outcome === 'unknown' ? { ...entry, outcome: 'replaced', lastMs: nextMs } : entry;
  const isLate = isDatedByReturn(lastMs, absence) && lastMs - told.lastMs > noticeMs;
  const wasUnseen = outcome === 'unknown' || (outcome === 'open' ? lastMs <= absence.fromMs : isLate);
  if (!wasUnseen) return entry;
  // The peers may have found the cause after this node had left.
  const { role: _role, incident: _incident, causeKey: _causeKey, ...finding } = entry.finding;
  return {
    ...entry,
    outcome: told.outcome,
    lastMs: Math.max(startMs, told.lastMs),
    finding: { ...finding, ...membershipOf(told.finding) },
    ...(told.toldTitle !== undefined && { toldTitle: told.toldTitle }),
  };
}

function overlap(a: LoggedIncident, b: LoggedIncident): boolean {
  return a.id === b.id || (a.startMs <= b.lastMs + noticeMs && b.startMs <= a.lastMs + noticeMs);
}

/** Returns the lower of the two middle values, since a node can notice an event late but never early. */
function medianOf(values: readonly number[]): number {
  return [...values].sort((a, b) => a - b)[(values.length - 1) >> 1] ?? 0;
}
