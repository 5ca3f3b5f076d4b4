/**
 * Chooses which recent changes, such as an upgrade, are shown with a finding as its possible cause. The choice depends
 * only on the published journals, so all nodes agree.
 */
import type { Finding } from '@starling/contract';
import type { FinderView } from '../finder.js';
import { type PlacedChange, toListedChange, typeDefinitions } from './change-types.js';
import { NetworkChanges } from './network-journal.js';
import { findSharedFact, type SharedFact, sharedWindowMs } from './shared-facts.js';

/** A finding mentions only changes that happened at most this long before the finding began. */
export const precedingWindowMs = 15 * 60_000;
/** Maximum number of possible causes, such as a recent upgrade, that one finding mentions. */
const maxNamed = 2;
/**
 * Some timestamps are rounded to whole seconds. A change therefore still counts as preceding a finding if the change's
 * timestamp is at most this much later than the finding's start.
 */
const toleranceMs = 1_000;
/**
 * A package name must be this long to be matched against a finding's text. Names such as `at` would match by chance.
 */
const minRelatedLength = 3;

/**
 * Adds to each finding the changes that preceded it (`changes`), and what only the affected machines have in common
 * (`shared`).
 */
export function withPrecedingChanges(findings: readonly Finding[], view: FinderView): readonly Finding[] {
  const startsMs = findings.flatMap(({ since }) => (since === null ? [] : Date.parse(since)));
  if (startsMs.length === 0) return findings;
  const firstStartMs = startsMs.reduce((a, b) => Math.min(a, b));
  const byNode = new NetworkChanges(view, firstStartMs - sharedWindowMs, Date.parse(view.asOf.time) + toleranceMs);
  const changes = changesBeforeNetworkFindings(findings, byNode);
  const machineFindings = findings.filter(({ node }) => node !== '');
  const sharedByCause = new Map<string, SharedFact | null>();
  for (const [cause, group] of groupBy(machineFindings, (finding) => finding.cause))
    sharedByCause.set(cause, findSharedFact(group, byNode, view));

  return findings.map((finding) => {
    const shared = finding.node === '' ? null : (sharedByCause.get(finding.cause) ?? null);
    const named = chooseChanges(finding, candidatesFor(finding, changes, byNode, view))
      .filter(({ type, subject }) => type !== shared?.type || subject !== shared.subject)
      .slice(0, shared === null ? maxNamed : maxNamed - 1)
      .sort((a, b) => b.atMs - a.atMs);
    if (named.length === 0 && shared === null) return finding;
    return {
      ...finding,
      ...(named.length > 0 && { changes: named.map((change) => toListedChange(change, view.nameOf)) }),
      ...(shared !== null && { shared }),
    };
  });
}

/**
 * Some findings, such as a failed service check, are not about a single machine. Returns the changes of all machines from
 * shortly before the first such finding until the last.
 */
function changesBeforeNetworkFindings(findings: readonly Finding[], changes: NetworkChanges): PlacedChange[] {
  const startsMs = findings.flatMap(({ node, since }) => (node === '' && since !== null ? Date.parse(since) : []));
  if (startsMs.length === 0) return [];
  const firstStartMs = startsMs.reduce((a, b) => Math.min(a, b));
  const lastStartMs = startsMs.reduce((a, b) => Math.max(a, b));
  return changes.between(firstStartMs - precedingWindowMs, lastStartMs + toleranceMs);
}

/**
 * Returns the recent changes that may have caused a finding: changes on the affected machines, and notes that users
 * added for the whole network. If the finding is not about a single machine, the result also has changes to any package
 * or service that the finding's text mentions.
 */
function candidatesFor(
  finding: Finding,
  all: readonly PlacedChange[],
  byNode: NetworkChanges,
  { nameOf }: FinderView,
): PlacedChange[] {
  const startMs = Date.parse(finding.since ?? '');
  // A leak is found long after it began, so a forecast also gets older changes of the service that the forecast names.
  const windowMsOf = (change: PlacedChange): number =>
    finding.cause === 'running-out' && isRelated(change, finding.text.toLowerCase())
      ? sharedWindowMs
      : precedingWindowMs;
  const isInWindow = (change: PlacedChange): boolean =>
    change.atMs >= startMs - windowMsOf(change) && change.atMs <= startMs + toleranceMs;
  const places = new Set([null, ...finding.subject.nodes]);
  if (finding.node !== '') return [...places].flatMap((node) => byNode.get(node)).filter(isInWindow);
  const words = wordsOf([finding.sentence, ...Object.values(finding.evidence)].join(' '));
  const isMentioned = ({ node, subject }: PlacedChange): boolean =>
    (subject.includes('/') && words.has(subject.toLowerCase())) ||
    (node !== null && words.has(nameOf(node).toLowerCase()));
  return all.filter((change) => isInWindow(change) && (places.has(change.node) || isMentioned(change)));
}

/**
 * Sorts the changes that may have caused a finding, most likely first. If a package or service changed several times,
 * only one of its changes is kept.
 */
function chooseChanges(finding: Finding, candidates: readonly PlacedChange[]): PlacedChange[] {
  if (candidates.length === 0) return [];
  const text = `${finding.id} ${finding.node === '' ? finding.sentence : finding.text}`.toLowerCase();
  const scoreOf = (change: PlacedChange): number =>
    typeDefinitions[change.type].weight + (isRelated(change, text) ? 3 : 0);
  const ranked = candidates
    .filter((change) => !restatesFinding(change, text))
    .sort((a, b) => scoreOf(b) - scoreOf(a) || b.atMs - a.atMs || a.signer.localeCompare(b.signer));
  const bySubject = groupBy(ranked, ({ type, subject }) => subject || type);
  return [...bySubject.values()].map(([best]) => best);
}

/**
 * Returns true if a finding's text mentions what was changed. The match is loose: `postgresql-16` matches "postgres".
 */
function isRelated({ type, subject }: PlacedChange, text: string): boolean {
  if (type === 'mark') return false;
  return subject.split(', ').some((name) => {
    const [stem = ''] = name.replace(/^(?:container|guest) /, '').split(/[-.@]/);
    const start = stem.toLowerCase().slice(0, stem.includes('/') ? undefined : 8);
    return start.length >= minRelatedLength && text.split(/[^a-z0-9/_]+/).some((word) => word.startsWith(start));
  });
}

/** Returns true if a change merely restates the finding, such as "port 5432 stopped listening" for that closed port. */
function restatesFinding({ type, subject }: PlacedChange, text: string): boolean {
  if (type === 'port-closed') return text.includes(' stopped listening') && text.split(/[ ,]/).includes(subject);
  return type === 'stopped' && subject !== '' && text.startsWith(`unit-failed:${subject.toLowerCase()}`);
}

/**
 * Splits a text into the names that it may mention: `tcp://db-1:5432` yields `db-1`, and `shop/web` is also kept whole.
 */
function wordsOf(text: string): ReadonlySet<string> {
  const lowerCase = text.toLowerCase();
  const withPaths = lowerCase.match(/[a-z0-9][\w.-]*\/[\w.-]*[a-z0-9]/g) ?? [];
  return new Set([...withPaths, ...(lowerCase.match(/[a-z0-9](?:[\w.-]*[a-z0-9])?/g) ?? [])]);
}

function groupBy<Item, Key>(items: readonly Item[], keyOf: (item: Item) => Key): Map<Key, [Item, ...Item[]]> {
  const groups = new Map<Key, [Item, ...Item[]]>();
  for (const item of items) {
    const group = groups.get(keyOf(item));
    if (group === undefined) groups.set(keyOf(item), [item]);
    else group.push(item);
  }
  return groups;
}
