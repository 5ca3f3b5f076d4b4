/** Collects the nodes on which a rule fires, so that one finding about their common cause can replace their own findings. */
import { isExpected, listOf, type NodeStatus } from '@starling/contract';
import { startMsOf } from '@starling/monitor/api';
import type { FinderView } from '../../core/findings/finder.ts';
import { conditionFactsKind, namedFactsOf } from '../../core/rules/facts.ts';
import type { NamedFacts } from '@starling/telemetry/records';
import { ownExpiryOf } from '../../records/expired-certificates.ts';

export interface RuleReport {
  readonly node: NodeStatus;
  readonly since: string;
  readonly isCritical: boolean;
  readonly facts: NamedFacts;
}

/**
 * Returns the oldest report first. An absent node counts too, unless its root has been replaced.
 * @param ownFacts replaces the report of this node once its certificate has expired, because a restart loses that report
 */
export function reportsOf(view: FinderView, rule: string, ownFacts?: () => NamedFacts): RuleReport[] {
  const reports = view.nodes.flatMap((node): RuleReport | [] => {
    const ownExpiry = ownFacts && node.id === view.asOf.node ? ownExpiryOf(view) : undefined;
    const condition = node.conditions?.find(({ id }) => id === rule);
    const since = condition?.since ?? ownExpiry;
    if (since === undefined || !isExpected(node) || node.isUntrusted) return [];
    const sinceMs = view.localTime(node.id, Date.parse(since));
    return {
      node,
      since: Number.isNaN(sinceMs) ? view.asOf.time : new Date(sinceMs).toISOString(),
      isCritical: condition?.severity === 'critical',
      facts: ownFacts && ownExpiry ? ownFacts() : namedFactsOf(view.record(conditionFactsKind, node.id), rule),
    };
  });
  return reports.sort((a, b) => startMsOf(a) - startMsOf(b) || a.node.id.localeCompare(b.node.id));
}

export function namesOf(reports: readonly RuleReport[], { nameOf }: FinderView): string {
  return listOf(reports.map(({ node }) => nameOf(node.id)).sort());
}
