/**
 * What happened in the network, as an operator tells it: events of one kind within a short time are one entry, and a problem
 * is one entry from its start to its end, whether its events are known or only its state.
 */
import { type Finding, printable, titleOf } from '@starling/contract';
import type { TimelineEvent } from '@starling/contract';
import { phrasesOfCause } from '@starling/features';
import { formatCount } from './format.js';
import { type NetworkView, stateSeconds } from './network-view.js';
import { type DatedEvent, eventSeverity, pageTimeOf, type Severity, severityRank } from './timeline.js';

/** One event, or the start of one problem. */
export interface EntryItem {
  readonly key: string;
  /** Page clock. */
  readonly atMs: number;
  /** Node id; null if the event is about none. */
  readonly node: string | null;
  readonly text: string;
}

export interface TimelineEntry {
  readonly key: string;
  readonly severity: Severity;
  readonly text: string;
  /** Page clock, like all times here. */
  readonly fromMs: number;
  /** When all of it was over; null while it lasts. The same as `fromMs` if that is unknown, or if it does not last. */
  readonly untilMs: number | null;
  readonly isProblem: boolean;
  /** What happens in every network all the time. */
  readonly isRoutine: boolean;
  /** Oldest first. */
  readonly items: readonly EntryItem[];
}

/** A problem that a node has now. */
export interface OngoingProblem extends Finding {
  /** Page clock; null if unknown. */
  readonly sinceMs: number | null;
}

interface Change extends EntryItem {
  /** Changes of one kind can be one entry. */
  readonly kind: string;
  readonly severity: Severity;
  readonly name: string;
  /** The cause, for `titleOf`; null if it is no problem, nor the end of one. */
  readonly cause: string | null;
  /** Of the finding, if it is a problem. */
  readonly id?: string;
  /** The wording of the cause, if a finding gives it. */
  readonly phrases?: readonly [string, string];
  readonly isProblem: boolean;
  readonly untilMs: number | null;
}

/** A pause between two changes of one kind that is longer than this begins a new entry. */
const pauseMs = 5 * 60_000;

/** The ids of the findings that begin with these events. */
const begun: Partial<Record<TimelineEvent['type'], string>> = {
  failed: 'missing',
  suspect: 'silent',
  'cut-off': 'cut-off',
  equivocation: 'key-shared',
  clock: 'clock',
};
/** Findings that end when a node is back. */
const endedByReturn = ['missing', 'silent', 'cut-off'];
/** After these events, no earlier problem of the node is left. */
const isFreshStart = (type: TimelineEvent['type']) => type === 'joined' || type === 'left' || type === 'forgotten';

const plural = (count: number, one: string, several: string) => `${formatCount(count)} ${count === 1 ? one : several}`;
/** Texts of entries with several changes, by kind. */
const summaries: Readonly<Record<string, (changes: number, nodes: number) => string>> = {
  joined: (_, nodes) => `${plural(nodes, 'node', 'nodes')} joined`,
  left: (_, nodes) => `${plural(nodes, 'node', 'nodes')} shut down`,
  forgotten: (_, nodes) => `${plural(nodes, 'node was', 'nodes were')} removed from the list`,
  recovered: (_, nodes) => `${plural(nodes, 'node', 'nodes')} recovered`,
  absence: (_, nodes) => `Kubernetes gives the reason why ${plural(nodes, 'node is', 'nodes are')} absent`,
  refused: (changes) => `${formatCount(changes)} reports of rejected records or connections`,
  certificate: (changes) => `${formatCount(changes)} events about certificates`,
  connection: (changes) => `${plural(changes, 'connection', 'connections')} opened or closed`,
};
const routineKinds: ReadonlySet<string> = new Set(['certificate', 'connection']);

/** The problems of `view` with their times on the page clock. */
export function ongoingProblems(view: NetworkView, findings: readonly Finding[]): OngoingProblem[] {
  return findings.map((finding) => {
    const known = view.nodes.get(finding.node);
    const silentMs = finding.cause === 'silent' && known ? stateSeconds(known, view.readAtMs) * 1_000 : null;
    const sinceMs = finding.since === null ? null : pageTimeOf(finding.since, view.asOf, view.readAtMs);
    return { ...finding, sinceMs: sinceMs ?? (silentMs === null ? null : view.readAtMs - silentMs) };
  });
}

/** Newest first. */
export function timelineEntries(events: readonly DatedEvent[], ongoing: readonly OngoingProblem[]): TimelineEntry[] {
  const changes = [...changesOf(events, ongoing)].sort((a, b) => a.atMs - b.atMs);
  const groups: [Change, ...Change[]][] = [];
  const newest = new Map<string, [Change, ...Change[]]>();
  for (const change of changes) {
    // Problems that have ended must not add to the number of those that last.
    const kind = change.untilMs === null ? `present ${change.kind}` : change.kind;
    const group = newest.get(kind);
    const isNear = group !== undefined && change.atMs - (group.at(-1)?.atMs ?? 0) <= pauseMs;
    if (group !== undefined && (isNear || routineKinds.has(change.kind))) group.push(change);
    else {
      const next: [Change] = [change];
      newest.set(kind, next);
      groups.push(next);
    }
  }
  return groups.map(entryOf).reverse();
}

/** One problem of one node. */
export interface NodeIncident extends Pick<TimelineEntry, 'key' | 'severity' | 'text' | 'fromMs' | 'untilMs'> {
  /** The id and the cause of the finding. */
  readonly id: string;
  readonly cause: string;
}

/** The problems of one node, oldest first. `ongoing`: those that it has now. */
export function incidentsOf(
  node: string,
  events: readonly DatedEvent[],
  ongoing: readonly OngoingProblem[],
): NodeIncident[] {
  const own = events.filter(({ event }) => event.node === node);
  return [...changesOf(own, ongoing)]
    .flatMap(({ id, cause, key, severity, text, atMs, untilMs }) =>
      id === undefined || cause === null ? [] : { id, cause, key, severity, text, fromMs: atMs, untilMs },
    )
    .sort((a, b) => a.fromMs - b.fromMs);
}

function entryOf(group: readonly [Change, ...Change[]]): TimelineEntry {
  const [first] = group;
  const ends = group.map(({ untilMs }) => untilMs ?? Number.POSITIVE_INFINITY);
  const untilMs = Math.max(...ends);
  return {
    key: `${first.kind} ${first.key}`,
    severity: group.reduce(
      (worst, { severity }) => (severityRank[severity] > severityRank[worst] ? severity : worst),
      first.severity,
    ),
    text: textOf(group),
    fromMs: first.atMs,
    untilMs: Number.isFinite(untilMs) ? untilMs : null,
    isProblem: first.isProblem,
    isRoutine: routineKinds.has(first.kind),
    items: group,
  };
}

function textOf(group: readonly [Change, ...Change[]]): string {
  const [{ kind, cause, isProblem, text, phrases, node }, ...others] = group;
  const nodes = new Set(group.map((change) => change.node)).size;
  if (others.length === 0) return text;
  if (cause === null) return summaries[kind]?.(group.length, nodes) ?? text;
  // The phrases of a cause are about one node, not about a pair or a zone.
  if (node === null && phrases === undefined)
    return `${text.replace(/\.$/, '')}, and ${formatCount(others.length)} more like it`;
  const [phrase, pluralPhrase] = (phrases ?? phrasesOfCause(cause)).map(printable) as [string, string];
  const subjectOf = (change: Change): Parameters<typeof titleOf>[0][0] => ({
    node: change.node ?? '',
    name: change.name,
    phrase,
    pluralPhrase,
  });
  const title = titleOf([subjectOf(group[0]), ...others.map(subjectOf)]);
  return `${isProblem ? '' : 'Resolved: '}${title}${nodes === 1 && node !== null ? `, ${formatCount(group.length)} times` : ''}`;
}

function changesOf(events: readonly DatedEvent[], ongoing: readonly OngoingProblem[]): Iterable<Change> {
  /** By key, so that a change can be replaced when its end becomes known. */
  const changes = new Map<string, Change>();
  /** By node and id of the finding: the changes that began the problems which have not ended. */
  const open = new Map<string, Map<string, Change>>();
  /** `last`: the severity at the end, since no event tells that a warning has become critical. */
  const end = (node: string, id: string, atMs: number, last?: Severity) => {
    const change = open.get(node)?.get(id);
    const severity = last === 'critical' ? last : change?.severity;
    if (change && severity) changes.set(change.key, { ...change, severity, untilMs: atMs });
    open.get(node)?.delete(id);
  };

  for (const { event, atMs, key } of events) {
    const { type, conditions, text } = event;
    const node = event.node ?? '';
    const common = { atMs, node: event.node, text, name: printable(event.name ?? '?'), severity: eventSeverity(event) };
    // The recorded start of an outage is earlier than the moment at which the silence was noticed.
    if (type === 'suspect' && open.get(node)?.has('missing')) continue;
    const problem = begun[type];
    const ids = type === 'condition' ? (conditions ?? [text]) : problem === undefined ? [] : [problem];
    for (const id of ids) {
      // A node is silent before it is missing: that is one problem.
      const silent = id === 'missing' ? open.get(node)?.get('silent') : undefined;
      if (silent !== undefined) {
        changes.delete(silent.key);
        open.get(node)?.delete('silent');
      }
      end(node, id, atMs);
      const cause = causeOf(id);
      const change: Change = {
        ...{ ...common, key: `${key} ${id}`, atMs: silent?.atMs ?? atMs },
        ...{ kind: cause, cause, id, isProblem: true, untilMs: null },
      };
      changes.set(change.key, change);
      open.set(node, (open.get(node) ?? new Map<string, Change>()).set(id, change));
    }
    if (ids.length > 0) continue;
    if (type === 'recovered') for (const id of conditions ?? endedByReturn) end(node, id, atMs, event.severity);
    if (isFreshStart(type)) for (const id of [...(open.get(node)?.keys() ?? [])]) end(node, id, atMs);
    const cause = conditions?.[0] === undefined ? null : causeOf(conditions[0]);
    const kind = type === 'peer-up' || type === 'peer-down' ? 'connection' : cause === null ? type : `over ${cause}`;
    changes.set(String(key), { ...common, key: String(key), kind, cause, isProblem: false, untilMs: atMs });
  }

  for (const { node, id, cause, name, severity, text, phrase, pluralPhrase, sinceMs } of ongoing) {
    const known = open.get(node)?.get(id);
    open.get(node)?.delete(id);
    const atMs = sinceMs ?? known?.atMs;
    if (atMs === undefined) continue;
    const key = known?.key ?? `${node || name} ${id}`;
    const sentence = known?.text ?? `${name}: ${text}.`;
    const common = { kind: cause, cause, phrases: [phrase, pluralPhrase] as const, isProblem: true, untilMs: null };
    changes.set(key, { ...common, key, id, atMs, node: node || null, name, severity, text: sentence });
  }
  // One finding stands for the outages of all nodes of a zone, which are not over.
  for (const { cause, subject } of ongoing)
    for (const node of cause === 'zone-unreachable' ? subject.nodes : [])
      for (const id of endedByReturn) {
        changes.delete(open.get(node)?.get(id)?.key ?? '');
        open.get(node)?.delete(id);
      }
  // The others are over, although no event says when: a node that restarts reports no end.
  for (const problems of open.values())
    for (const change of problems.values()) changes.set(change.key, { ...change, untilMs: change.atMs });
  return changes.values();
}

function causeOf(id: string): string {
  return id.split(':')[0] ?? id;
}
