/**
 * What happened in the network, as an operator tells it: the events, and the problems that a plug-in has logged. Events of one
 * type are one entry if they follow each other closely. Problems of one kind share an entry only if they began and ended
 * together, so that no bar spans a time in which nothing was wrong.
 */
import { printable, type TimelineEvent } from '@starling/contract';
import { formatCount, formatSpan } from './format.ts';
import { type DatedEvent, eventSeverity, type Severity, severityRank } from './timeline.ts';
import type { AddressFields } from '../plug-in.ts';

export interface DatedProblem extends Pick<EntryItem, 'key' | 'node' | 'text' | 'severity'> {
  readonly kind: string;
  readonly fromMs: number;
  /** Null while the problem is open. */
  readonly untilMs: number | null;
  /** How the problem has ended. The timeline has words for `resolved` and `unknown`. */
  readonly outcome: string;
  /** The fields that open the page of the problem; null if the problem has no page. */
  readonly page: AddressFields | null;
}

export interface ProblemLog {
  readonly problems: readonly DatedProblem[];
  /** Returns one title for several problems of one kind. */
  readonly titleOf: (problems: readonly DatedProblem[]) => string;
}

const emptyLog: ProblemLog = { problems: [], titleOf: () => '' };

/** One event, or one problem. */
export interface EntryItem {
  readonly key: string;
  /** Page clock. */
  readonly atMs: number;
  /** Node id; null if the item is not about one node. */
  readonly node: string | null;
  readonly text: string;
  readonly severity: Severity;
  /** Null for an event. */
  readonly problem: DatedProblem | null;
}

export interface TimelineEntry {
  readonly key: string;
  readonly severity: Severity;
  readonly text: string;
  /** Page clock, like all times here. */
  readonly fromMs: number;
  /** The end of the last item; null while a problem is open. */
  readonly untilMs: number | null;
  readonly isProblem: boolean;
  /** True for events that happen in every network all the time. */
  readonly isRoutine: boolean;
  /** Oldest first. */
  readonly items: readonly EntryItem[];
}

interface Group {
  readonly kind: string;
  readonly items: [EntryItem, ...EntryItem[]];
}

/** A longer pause between two events of one type begins a new entry. */
const pauseMs = 5 * 60_000;
/** The nodes notice one fault of several machines within this time. */
const togetherMs = 15_000;

const plural = (count: number, one: string, several: string): string =>
  `${formatCount(count)} ${count === 1 ? one : several}`;
/** Texts of entries with several events, by kind. */
const summaries: Readonly<Record<string, (events: number, nodes: number, noun: string) => string>> = {
  joined: (_, nodes, noun) => `${plural(nodes, noun, `${noun}s`)} joined`,
  left: (_, nodes, noun) => `${plural(nodes, noun, `${noun}s`)} shut down`,
  forgotten: (_, nodes, noun) => `${plural(nodes, `${noun} was`, `${noun}s were`)} removed from the list`,
  recovered: (_, nodes, noun) => `${plural(nodes, noun, `${noun}s`)} recovered`,
  absence: (_, nodes, noun) => `Kubernetes gives the reason why ${plural(nodes, `${noun} is`, `${noun}s are`)} absent`,
  refused: (events) => `${formatCount(events)} reports of rejected records or connections`,
  certificate: (events) => `${formatCount(events)} events about certificates`,
  connection: (events) => `${plural(events, 'connection', 'connections')} opened or closed`,
};
const routineKinds: ReadonlySet<string> = new Set(['certificate', 'connection']);

/** Returns the entries, newest first. */
export function timelineEntries(
  events: readonly DatedEvent[],
  memberNoun = 'machine',
  log: ProblemLog = emptyLog,
): TimelineEntry[] {
  const items = [...events.map(groupOfEvent), ...log.problems.map(groupOfProblem)];
  const groups: Group[] = [];
  const newest = new Map<string, Group>();
  for (const next of items.sort((a, b) => a.items[0].atMs - b.items[0].atMs)) {
    const group = newest.get(next.kind);
    if (group !== undefined && belongsTo(group, next.items[0])) group.items.push(next.items[0]);
    else {
      newest.set(next.kind, next);
      groups.push(next);
    }
  }
  return groups.map((group) => entryOf(group, memberNoun, log)).reverse();
}

/** Says that the problems of an entry have ended, since its text does not show that. Only a good value counts as resolved. */
export function describeEnd({ items }: TimelineEntry): string {
  const ended = items.flatMap(({ problem }) => (problem === null || problem.untilMs === null ? [] : problem));
  if (ended.length === 0) return '';
  if (ended.some(({ outcome }) => outcome === 'unknown')) return 'end not seen';
  const verb = ended.every(({ outcome }) => outcome === 'resolved') ? 'resolved' : 'ended';
  const seconds = ended.map(({ fromMs, untilMs }) => Math.round(((untilMs ?? fromMs) - fromMs) / 1_000));
  const spans = new Set([Math.min(...seconds), Math.max(...seconds)].map((duration) => formatSpan(duration)));
  return `${verb} after ${[...spans].join(' to ')}`;
}

function belongsTo({ kind, items }: Group, { atMs, problem }: EntryItem): boolean {
  const first = items[0].problem;
  if (first === null || problem === null) return routineKinds.has(kind) || atMs - (items.at(-1)?.atMs ?? 0) <= pauseMs;
  const hasBegunTogether = atMs - first.fromMs <= togetherMs;
  if (first.untilMs === null || problem.untilMs === null) return hasBegunTogether;
  return hasBegunTogether && atMs < first.untilMs && Math.abs(problem.untilMs - first.untilMs) <= togetherMs;
}

function kindOf({ type }: TimelineEvent): string {
  return type === 'peer-up' || type === 'peer-down' ? 'connection' : type;
}

function groupOfEvent({ event, atMs, key }: DatedEvent): Group {
  const { node, text } = event;
  return {
    kind: kindOf(event),
    items: [{ key: String(key), atMs, node, text, severity: eventSeverity(event), problem: null }],
  };
}

function groupOfProblem(problem: DatedProblem): Group {
  const { key, kind, fromMs: atMs, untilMs, node, text, severity } = problem;
  return {
    // Problems that have ended must not add to the number of open problems.
    kind: `${untilMs === null ? 'open' : 'ended'} ${kind}`,
    items: [{ key, atMs, node, text, severity, problem }],
  };
}

function entryOf(group: Group, memberNoun: string, log: ProblemLog): TimelineEntry {
  const { kind, items } = group;
  const [first] = items;
  const ends = items.map(({ problem, atMs }) => (problem === null ? atMs : (problem.untilMs ?? Infinity)));
  const untilMs = Math.max(...ends);
  return {
    key: `${kind} ${first.key}`,
    severity: items.reduce(
      (worst, { severity }) => (severityRank[severity] > severityRank[worst] ? severity : worst),
      first.severity,
    ),
    text: textOf(group, memberNoun, log),
    fromMs: first.atMs,
    untilMs: Number.isFinite(untilMs) ? untilMs : null,
    isProblem: first.problem !== null,
    isRoutine: routineKinds.has(kind),
    items,
  };
}

function textOf({ kind, items }: Group, memberNoun: string, log: ProblemLog): string {
  const [first, ...others] = items;
  if (others.length === 0) return first.text;
  const nodes = new Set(items.map(({ node }) => node)).size;
  // The phrases of a cause are about several nodes, and not about one node, a pair, a zone or a service.
  if (first.problem === null || first.node === null || nodes === 1)
    return (
      summaries[kind]?.(items.length, nodes, memberNoun) ??
      `${first.text} (and ${formatCount(others.length)} more like it)`
    );
  return printable(log.titleOf(items.flatMap(({ problem }) => problem ?? [])));
}
