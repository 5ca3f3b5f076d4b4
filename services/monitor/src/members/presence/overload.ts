/**
 * Reports a starved machine, which gives its node too little CPU time or memory to keep up. Such a node misses its deadlines: its
 * collectors time out, and its peers lose it again and again. Each node publishes when its process has stalled, and one
 * finding about the overload inhibits these symptoms.
 */
import { formatSpan } from '@starling/contract';
import { factsOf, type Finding, inState } from '@starling/monitor/api';
import { type GraphSource, subjectId } from '../../core/causes/subject.ts';
import type { FinderView, FindingDraft } from '../../core/findings/finder.ts';
import { patienceMsWith, type Stall, stallLimits, stallsKind } from '../../records/stalls.ts';
import { flappingLimits } from './flapping.ts';
import { quietIf, withQuietIf } from '../../core/findings/quiet.ts';

const overload = {
  /** Two stalls are no overload, because a hypervisor pauses a machine to take a snapshot, and again to delete it. */
  count: 3,
  windowMs: 5 * 60_000,
  /** Starvation comes in waves, so an overload ends only after this long without a stall. */
  holdMs: 15 * 60_000,
  /** After this long without a stall, an overload whose cause has ended counts as recovering. */
  pauseMs: 90_000,
  /** The first message waits this long after the first stall, so that machines which starve together share it. */
  gatherMs: 75_000,
} as const;

export function overloadFindings(view: FinderView): FindingDraft[] {
  const { asOf, nodes, record, ageMs } = view;
  const nowMs = Date.parse(asOf.time);
  const drafts = nodes.flatMap(({ id, state, ageSeconds }) => {
    const published = record(stallsKind, id) ?? [];
    // A node that stays away is missing, whatever preceded its absence.
    const isGone = state === 'left' || (state === 'failed' && 1_000 * ageSeconds >= flappingLimits.maxOutageMs);
    if (published.length < overload.count || isGone) return [];
    const all = published.map(({ atMs, durationMs }) => ({ atMs: nowMs - ageMs(id, atMs), durationMs }));
    const stalls = stallsOfOverload(all, nowMs);
    if (stalls.length === 0) return [];
    const longestMs = Math.max(...stalls.map(({ durationMs }) => durationMs));
    const isPaused = state === 'alive' && nowMs - (stalls.at(-1)?.atMs ?? 0) >= overload.pauseMs;
    const absence = state === 'failed' ? ', and does not answer now' : '';
    const longest = `for up to ${formatSpan(longestMs / 1_000)}`;
    return {
      subject: id,
      cause: 'overloaded',
      severity: 'warning' as const,
      text: `overloaded: the Starling process keeps stalling, ${longest}${absence}`,
      statement: {
        subject: view.nameOf(id),
        ...inState('overloaded'),
        detail: `the Starling process keeps stalling, ${longest}${absence}`,
        pastDetail: `the Starling process kept stalling, ${longest}`,
        end: 'is no longer overloaded',
      },
      since: new Date(Math.min(nowMs, ...stalls.map(({ atMs }) => atMs))).toISOString(),
      evidence: { value: longestMs / 1_000, ...(isPaused && { course: 'paused' }) },
      // A full record has lost its first stalls, so the overload is older than it seems.
      isNew: stalls.length < stallLimits.maxPublished && nowMs - (stalls[0]?.atMs ?? 0) < overload.gatherMs,
    };
  });
  const quiet = quietIf({ 'awaits-other-overloads': drafts.every(({ isNew }) => isNew) });
  return drafts.map(({ isNew: _, ...draft }) => ({ ...draft, ...quiet }));
}

/** Returns the stalls from the start of an overload that still lasts, or no stalls. */
function stallsOfOverload(stalls: readonly Stall[], nowMs: number): readonly Stall[] {
  const endsMs = [...stalls.map(({ atMs }) => atMs), nowMs];
  // A stall in the far future comes from a wrong clock, and must not hold the overload open for ever.
  const isPause = (index: number): boolean =>
    Math.abs((endsMs[index + 1] ?? 0) - (endsMs[index] ?? 0)) >= overload.holdMs;
  const series = stalls.slice(stalls.map((_stall, index) => isPause(index)).lastIndexOf(true) + 1);
  // A full record may have lost the stalls that began the overload.
  if (series.length >= stallLimits.maxPublished) return series;
  const start = series.findIndex(
    ({ atMs }, index) => (series[index + overload.count - 1]?.atMs ?? Infinity) - atMs <= overload.windowMs,
  );
  return start < 0 ? [] : series.slice(start);
}

/** Returns true if a flapping connection belongs to an overloaded node, whose stalls make it lose its peers. */
export function isExplainedByOverload({ subject }: FindingDraft, overloads: readonly FindingDraft[]): boolean {
  const nodes: readonly unknown[] = typeof subject === 'string' ? [subject] : subject.nodes;
  return overloads.some((overload) => nodes.includes(overload.subject));
}

/** Makes the overload of a machine inhibit the sources of metrics that time out on that machine. */
export function withOverloadSymptoms(findings: readonly Finding[], view: FinderView): readonly Finding[] {
  const overloaded = new Set(findings.flatMap(({ cause, node }) => (cause === 'overloaded' ? node : [])));
  return findings.map((finding) => {
    const { failure, clockOffsetSeconds = Number.POSITIVE_INFINITY } = factsOf(finding);
    // A record that has waited for the end of a stall looks like the record of a wrong clock. The finding stays listed as a
    // note, because its end would be announced as a recovery.
    if (finding.cause === 'clock' && 1_000 * Math.abs(clockOffsetSeconds) < patienceMsWith(finding.node, view))
      return withQuietIf(finding, { 'explained-by-stalls': true });
    const isOfSource = finding.cause === 'source-failed' || finding.cause === 'mount-unusable';
    const isSymptom = isOfSource && failure === 'timeout' && overloaded.has(finding.node);
    return isSymptom ? { ...finding, about: subjectId('machine', finding.node) } : finding;
  });
}

/** A machine whose node stalls is short of CPU time or memory, so a finding about either is the cause of the overload. */
export const overloadGraph: GraphSource = (view) => {
  let overloaded: ReadonlySet<unknown> | undefined;
  return {
    needsOf: ({ type, node }) => {
      if (type !== 'machine') return [];
      overloaded ??= new Set(overloadFindings(view).map(({ subject }) => subject));
      return overloaded.has(node) ? [{ subject: subjectId('cpu', node) }, { subject: subjectId('memory', node) }] : [];
    },
  };
};
