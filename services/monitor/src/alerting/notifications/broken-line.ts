/**
 * Recognizes that the line of this sender was broken: another sender returns without having restarted, and no receiver could
 * be reached meanwhile. That other sender has told people of the lost site, so this sender has nothing to add.
 */
import type { NodeId } from '@starling/gossip';
import { type Finding, startMsOf } from '@starling/monitor/api';
import type { FinderView } from '../../core/findings/finder.ts';
import { kindOf } from '../../core/findings/finding-kinds.ts';
import { cutKind } from '../../records/cut-record.ts';
import { notificationsKind } from '../../records/notification-records.ts';
import type { MessageItem } from './message.ts';
import type { SenderView } from './sender-view.ts';
import { withQuietIf } from '../../core/findings/quiet.ts';

/** The built-in rule that fires when notifications cannot be delivered. */
export const failureRule = 'notifications-failing';
/** After a line has returned, a condition about failed deliveries ends within this time. */
const recoverySeconds = 90;

export class LostSenders {
  /** The incarnation that each absent sender had, and the Unix time at which this node first missed that sender. */
  readonly #absences = new Map<NodeId, { readonly incarnation: number; readonly sinceMs: number }>();

  /** Returns since when a sender was missed that has just returned without a restart, or null if there is none. */
  update({ senders, nodeOf }: SenderView, wallMs: number): number | null {
    let sinceMs: number | null = null;
    for (const id of this.#absences.keys()) if (!senders.has(id)) this.#absences.delete(id);
    for (const { id, state, incarnation } of [...senders].flatMap((sender) => nodeOf(sender) ?? [])) {
      const absence = this.#absences.get(id);
      if (state !== 'alive') this.#absences.set(id, absence ?? { incarnation, sinceMs: wallMs });
      else this.#absences.delete(id);
      if (state === 'alive' && absence?.incarnation === incarnation) sinceMs = absence.sinceMs;
    }
    return sinceMs;
  }
}

/** Returns true for a message that a broken line alone can cause. */
export function mayBeOfBrokenLine({ finding, incident }: MessageItem): boolean {
  const kind = incident?.kind ?? finding.cause;
  return kind === failureRule || ['absence', 'network'].includes(kindOf(kind).class);
}

/** Returns true for a fault of the name servers, which a machine without its line has too. */
export function needsLine({ cause }: Finding): boolean {
  return kindOf(cause).about?.[0] === 'resolver' || cause === 'cluster-upstream-dns';
}

/** Returns the other nodes that have just returned, each with the Unix time of its return. */
function recentReturns({ asOf, nodes }: FinderView): { readonly id: NodeId; readonly atMs: number }[] {
  return nodes
    .filter((node) => node.id !== asOf.node && node.state === 'alive' && node.stateSinceSeconds < recoverySeconds)
    .map(({ id, stateSinceSeconds }) => ({ id, atMs: Date.parse(asOf.time) - 1_000 * stateSinceSeconds }));
}

/** Mutes the faults of name servers while the line of this side is down, and until the servers can have answered again. */
export function withRecoveringResolvers(findings: readonly Finding[], view: FinderView): readonly Finding[] {
  if (!findings.some(needsLine)) return findings;
  const returns = recentReturns(view);
  // Each side of a cut sees the other side return. The sender that was itself behind the cut says so in its record.
  const wasBehindCut = view.record(cutKind, view.asOf.node)?.line === 'down';
  const isFromBefore = (finding: Finding): boolean =>
    returns.some(({ id, atMs }) => [finding.node, ...finding.subject.nodes].includes(id) && startMsOf(finding) < atMs);
  // The finding about most machines names no machine, and is muted together with the findings of the single machines.
  const arePartsFromBefore = (whole: Finding): boolean => {
    const parts = whole.node === '' ? findings.filter(({ cause, node }) => cause === whole.cause && node !== '') : [];
    return parts.length > 0 && parts.every(isFromBefore);
  };
  return findings.map((finding) =>
    withQuietIf(finding, {
      'line-down': needsLine(finding) && (wasBehindCut || isFromBefore(finding) || arePartsFromBefore(finding)),
    }),
  );
}

/** Mutes the failed deliveries from before the return of a sender, until these deliveries have had time to succeed. */
export function withRecoveringSenders(findings: readonly Finding[], view: FinderView): readonly Finding[] {
  if (!findings.some(({ cause }) => cause === failureRule)) return findings;
  const returns = recentReturns(view).filter(({ id }) => view.record(notificationsKind, id) !== undefined);
  return findings.map((finding) => {
    const isFromBefore = finding.cause === failureRule && returns.some(({ atMs }) => startMsOf(finding) < atMs);
    return withQuietIf(finding, { 'awaits-delivery': isFromBefore });
  });
}
