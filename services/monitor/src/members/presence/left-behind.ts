/**
 * Tells a node that has joined under a new root of the machines that were left under the old root.
 *
 * Such a node cannot verify the records of these machines, and accepting unverified records would let a member invent nodes.
 * So each node that still expects such a machine publishes a report, and a node that does not know the machine derives its
 * finding from that report. The finding has the same key on all nodes, so the senders send one alert.
 * A member can invent a report, so the finding alerts only if two members agree, or if there is no second member to ask.
 */
import { groupBy, isExpected, type NodeStatus, printable } from '@starling/contract';
import type { Finding } from '@starling/monitor/api';
import { ephemeralKind } from '@starling/telemetry/records';
import type { KnownNetwork } from '@starling/telemetry/feature';
import { completeFinding, type FinderView } from '../../core/findings/finder.ts';
import type { NodeServices } from '../../core/feature/needs.ts';
import { withQuietIf } from '../../core/findings/quiet.ts';
import { untrustedDraftOf } from './findings.ts';
import { type LeftBehind, outagesKind } from './flapping.ts';

/** Returns the untrusted machines whose absence is an alert on this node. */
export function leftBehindOf(network: KnownNetwork, shutdownGraceMs: number): LeftBehind[] {
  return network.statuses().flatMap(({ id, name, isUntrusted, stopReason, ageSeconds, missingSince, leftSince }) => {
    const hasShutDown = stopReason === 'shut-down' && 1_000 * ageSeconds >= shutdownGraceMs;
    const since = hasShutDown ? leftSince : missingSince;
    if (!isUntrusted || since === undefined || network.record(ephemeralKind, id)) return [];
    return { node: id, name, hasShutDown, sinceMs: Date.parse(since) };
  });
}

/** The report of an absent node counts too, so that a restart of the only reporter ends no alert. */
export function leftBehindFindings(view: FinderView, removalOf: NodeServices['removalOf']): Finding[] {
  const members = view.nodes.filter((node) => isExpected(node) && !node.isUntrusted);
  const reportsOf = ({ id }: NodeStatus): readonly LeftBehind[] => view.record(outagesKind, id)?.leftBehind ?? [];
  const known = new Set(view.nodes.map(({ id }) => id));
  const reports = members.flatMap((by) => reportsOf(by).map((report) => ({ ...report, by })));
  return [...groupBy(reports, ({ node }) => node).values()].flatMap((group) => {
    const agreed = group.find(({ name, by }) => group.some((other) => other.name === name && other.by !== by));
    const { node, name, hasShutDown, sinceMs, by } = agreed ?? group[0];
    if (known.has(node) || removalOf(node) !== undefined) return [];
    const since = new Date(view.localTime(by.id, sinceMs)).toISOString();
    const clause = `; ${view.nameOf(by.id)} lists it, and can forget it`;
    const draft = { ...untrustedDraftOf(node, name, clause), since, ...(hasShutDown && { id: 'shut-down' }) };
    const finding = completeFinding(draft, { nameOf: () => printable(name) });
    return withQuietIf(finding, { 'one-reporter': agreed === undefined && members.length > 2 });
  });
}
