/** The words for what changed before a finding. They say "before" and never "because": Starling knows only the order. */
import { printable } from '@starling/runtime/basics';
import type { Finding } from './types.ts';

/** Returns `just before`, `4 min before` or `3 h before`. Both times are ISO 8601. */
export function describeTimeBefore(time: string, since: string | null): string {
  const minutes = Math.round((Date.parse(since ?? time) - Date.parse(time)) / 60_000);
  if (minutes >= 120) return `${Math.round(minutes / 60)} h before`;
  return minutes >= 1 ? `${minutes} min before` : 'just before';
}

/** Returns the changes before a finding, the most telling first. A finding with leads has its changes among these leads. */
export function rankedChangesOf({ changes = [], leads }: Finding): NonNullable<Finding['changes']> {
  return leads === undefined ? [...changes].sort((a, b) => (a.rank ?? 0) - (b.rank ?? 0)) : [];
}

/**
 * Returns clauses such as `4 min before: postgresql-16 was upgraded`, for findings of one cause that are shown together.
 * Describes the changes of the first finding that has any. A clause names its machine unless all findings are about it.
 */
export function describeChangesBefore(findings: readonly Finding[]): string[] {
  const finding = findings.find(({ changes }) => changes !== undefined) ?? findings[0];
  if (finding === undefined) return [];
  const { since, shared } = finding;
  const ranked = rankedChangesOf(finding);
  const clauses = ranked.map((change) => {
    const place = change.node !== '' && findings.some(({ node }) => node !== change.node) ? `, on ${change.name}` : '';
    return `${describeTimeBefore(change.time, since)}${place}: ${change.text}`;
  });
  // Undoing a less telling change may not help, so only the first change has its way back.
  const undo = ranked
    .slice(0, 1)
    .flatMap(({ wayBack, node, name }) =>
      wayBack === undefined
        ? []
        : `${wayBack.isHistory === true ? 'history' : 'way back'}${node && `, on ${name}`}: ${wayBack.command ?? wayBack.text}`,
    );
  return [...(shared === undefined ? [] : [shared.text]), ...clauses, ...undo].map(printable);
}
