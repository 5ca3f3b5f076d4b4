/**
 * Tells a node that has joined under a new root of the machines that were left under the old root.
 *
 * Such a node cannot verify the records of these machines, and accepting unverified records would let a member invent nodes.
 * So each node that still expects such a machine publishes a report, and a node that does not know the machine derives its
 * finding from that report. The finding has the same key on all nodes, so the senders send one alert.
 */
import { type Finding, isExpected, type NodeStatus, printable } from '@starling/contract';
import { ephemeralKind } from '../../core/ephemeral.js';
import type { KnownNetwork } from '../../core/feature.js';
import { completeFinding, type FinderView } from '../../core/finder.js';
import type { NodeServices } from '../../core/needs.js';
import { untrustedDraftOf } from './findings.js';
import { type LeftBehind, outagesKind } from './flapping.js';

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
  const reportsOf = (reporter: NodeStatus): readonly LeftBehind[] =>
    isExpected(reporter) && !reporter.isUntrusted ? (view.record(outagesKind, reporter.id)?.leftBehind ?? []) : [];
  const reports = new Map(view.nodes.flatMap((by) => reportsOf(by).map((report) => [report.node, { ...report, by }])));
  for (const { id } of view.nodes) reports.delete(id);
  return [...reports.values()].flatMap(({ node, name, hasShutDown, sinceMs, by }) => {
    if (removalOf(node) !== undefined) return [];
    const since = new Date(view.localTime(by.id, sinceMs)).toISOString();
    const clause = `; ${view.nameOf(by.id)} lists it, and can forget it`;
    const draft = { ...untrustedDraftOf(node, name, clause), since, ...(hasShutDown && { id: 'shut-down' }) };
    return completeFinding(draft, { nameOf: () => printable(name) });
  });
}
