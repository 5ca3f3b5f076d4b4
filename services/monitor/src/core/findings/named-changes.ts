/**
 * Tells the publishers of changes which of their changes an open finding names. A record has room only for the latest
 * changes, and the attempts at a repair must not displace the state that worked.
 */
import type { Finding } from '@starling/monitor/api';

export interface NamedChange {
  readonly subject: string;
  readonly atMs: number;
}

/** The last good probe precedes a named change by less than this. */
const leadMs = 5 * 60_000;
/** The times of one change differ by less than this between nodes. */
const toleranceMs = 5_000;

/** @param node the node whose machine has changed, or the empty text for the objects of a Kubernetes cluster */
export function namedChangesOf(findings: readonly Finding[], node: string): NamedChange[] {
  return findings.flatMap(({ changes = [] }) =>
    changes.flatMap((change) =>
      change.node === node ? { subject: change.subject, atMs: Date.parse(change.time) } : [],
    ),
  );
}

/** Returns true if a change may have ended the last state that worked before a named change. */
export function isNeededForWayBack(subject: string, atMs: number, named: readonly NamedChange[]): boolean {
  return named.some(
    (change) => change.subject === subject && atMs <= change.atMs + toleranceMs && atMs >= change.atMs - leadMs,
  );
}
