/**
 * Selects and ranks the changes before a finding by their time.
 *
 * A change is _fresh_ if it has happened, or taken effect, between the last good probe and the first bad one. A probe that
 * has passed since a change shows that the change did no immediate harm, so such a change ranks after all fresh changes.
 */
import { groupBy } from '@starling/contract';
import { factsOf, fileChangeTypes, type Finding, startMsOf } from '@starling/monitor/api';
import type { Graph } from '../../core/causes/graph.ts';
import { kindOf } from '../../core/findings/finding-kinds.ts';
import { type PlacedChange, typeDefinitions } from './change-types.ts';
import type { NetworkChanges } from './network-journal.ts';
import type { Relevance } from './relevance.ts';
import { sharedWindowMs } from './shared-facts.ts';

export interface SelectedChange {
  readonly change: PlacedChange;
  readonly isFresh: boolean;
  /** Absent if no probe watches the finding or its victims. */
  readonly isAfterLastGoodProbe?: boolean;
  /** True if a message should name the change. */
  readonly isTelling: boolean;
}

export interface SelectionInput {
  readonly finding: Finding;
  /** The Unix time of the last good probe, if it is known. */
  readonly lastGoodMs: number | undefined;
  readonly candidates: readonly PlacedChange[];
  readonly relevance: Relevance;
  readonly changes: NetworkChanges;
}

/** A finding mentions only changes that happened at most this long before the finding began. */
export const precedingWindowMs = 15 * 60_000;
/** Some timestamps are rounded to whole seconds, so a change may be dated this much after the fault that it caused. */
export const toleranceMs = 1_000;
/** Without a probe, a change of this time before a fault is fresh. */
const unprobedMs = 2 * 60_000;
/** A service that stops gracefully fails its clients this long before its restart is seen. */
const stopMs = 15_000;
const maxRestartMs = 60_000;
/** For each type of change by which something begins, the type by which it ends. */
const endTypes: Readonly<Partial<Record<PlacedChange['type'], PlacedChange['type']>>> = {
  started: 'stopped',
  'port-opened': 'port-closed',
  mounted: 'unmounted',
  'address-added': 'address-removed',
};

/** Returns the time at which a probe of the finding or of its victims last passed before the finding began. */
export function lastGoodProbeMs(
  finding: Finding,
  victims: readonly Finding[],
  graph: Graph | undefined,
): number | undefined {
  const passesMs = [finding, ...victims]
    // A rate limit lets some requests through, so a passed probe does not clear the change that has set the limit.
    .filter((member) => factsOf(member).attempts !== 'rate-limited')
    .flatMap(({ about }) => (about?.startsWith('check/') === true ? (graph?.workedAtMs(about) ?? []) : []))
    .filter((passMs) => passMs <= startMsOf(finding));
  return passesMs.length === 0 ? undefined : passesMs.reduce((a, b) => Math.max(a, b));
}

/** Returns the changes that may concern a finding, the most telling first. Each changed thing appears once. */
export function selectChanges({
  finding,
  lastGoodMs,
  candidates,
  relevance,
  changes,
}: SelectionInput): SelectedChange[] {
  const startMs = startMsOf(finding);
  const freshFromMs = lastGoodMs === undefined ? startMs - unprobedMs : lastGoodMs - toleranceMs;
  const selected = candidates.flatMap((change): Omit<SelectedChange, 'isTelling'> | [] => {
    // A leak is found long after it began, so a forecast also gets older changes of the service that the forecast names.
    const windowMs = finding.cause === 'running-out' && relevance.isOwn(change) ? sharedWindowMs : precedingWindowMs;
    const endMs = endOf(change, startMs);
    if (change.atMs > startMs + toleranceMs || endMs < startMs - windowMs) return [];
    if (!relevance.concerns(change) || restatesFinding(change, finding) || isRecovery(change, changes)) return [];
    const isFresh = endMs >= freshFromMs;
    return { change, isFresh, ...(lastGoodMs !== undefined && { isAfterLastGoodProbe: isFresh }) };
  });
  // Among changes of one weight, a release of 09:00 comes before an edit of 08:00 that only took effect at 09:00.
  const scoreOf = ({ change, isFresh }: (typeof selected)[number]): number =>
    10 * Number(isFresh) +
    typeDefinitions[change.type].weight +
    0.5 * Number(change.atMs >= freshFromMs) +
    0.25 * Number(relevance.isOnPath(change)) -
    // A touched file comes after every edited file, and before a restart.
    0.8 * Number(change.type === 'touched');
  selected.sort(
    (a, b) =>
      scoreOf(b) - scoreOf(a) ||
      latestStartOf(b.change) - latestStartOf(a.change) ||
      a.change.signer.localeCompare(b.change.signer),
  );
  const distinct = [...groupBy(selected, ({ change }) => identityOf(change)).values()].map(([first]) => first);
  const hasFresh = distinct.some(({ change, isFresh }) => isFresh && change.type !== 'touched');
  return distinct.map((item) => ({
    ...item,
    isTelling:
      item.isFresh || (!hasFresh && actsSlowly(item.change, finding, relevance)) || item.change.type === 'mark',
  }));
}

/** Docker dates a container in whole seconds, so a rollout may seem older than the edit of the Compose file before it. */
function latestStartOf({ type, node, atMs }: PlacedChange): number {
  return type === 'rollout' && node !== null ? atMs + toleranceMs : atMs;
}

/** A restart after the start of a fault is an attempt at a repair, and does not make an earlier edit fresh. */
function endOf({ type, atMs, endMs = atMs }: PlacedChange, startMs: number): number {
  return fileChangeTypes.includes(type) && endMs > startMs + stopMs ? atMs : endMs;
}

/** A change that several machines have had counts once. A workload may share its name with a Service and an Ingress. */
function identityOf({ type, subject, declared }: PlacedChange): string {
  return `${declared?.type === 'reconfigured' ? declared.kind : ''} ${subject || type}`;
}

/**
 * Returns true for a change that is worth naming although it is not fresh: a release can leak memory for minutes before its
 * service dies. A failing site has no such changes, because its probe has passed since.
 */
function actsSlowly(change: PlacedChange, finding: Finding, relevance: Relevance): boolean {
  if (kindOf(finding.cause).isHarm === true && finding.about?.startsWith('check/') === true) return false;
  return relevance.isOwn(change) || ['boot', 'kernel', 'version', 'cordoned', 'clock-step'].includes(change.type);
}

/** Returns true if a change merely restates the finding, such as "port 5432 stopped listening" for that closed port. */
function restatesFinding({ type, node, declared }: PlacedChange, finding: Finding): boolean {
  if (finding.cause === 'service-unserved') return type === 'stopped' && (declared?.undo ?? '') === '';
  const isEnd = type === 'port-closed' || type === 'stopped' || type === 'unmounted';
  return isEnd && node === finding.node && /^(?:port|unit|mount)\//.test(finding.about ?? '');
}

/** Returns true if a change ends an absence of its subject. A start right after a stop is a deployment instead. */
function isRecovery({ type, subject, node, atMs }: PlacedChange, changes: NetworkChanges): boolean {
  const endsMs = changes
    .get(node)
    .flatMap((other) =>
      other.type === endTypes[type] && other.subject === subject && other.atMs <= atMs ? other.atMs : [],
    );
  return endsMs.length > 0 && atMs - Math.max(...endsMs) > maxRestartMs;
}
