/** What each side of a partition knows that another side may lack. */
import type { NodeStatus } from '@starling/contract';
import { type Finding, isLossOfAllSenders, type MonitorDisagreement, monitorSchemas } from '@starling/monitor/api';

export interface SideView {
  /** The name of the target. */
  readonly name: string;
  readonly nodes: readonly Pick<NodeStatus, 'id' | 'state'>[];
  /** The worst findings come first. A node with telemetry only omits them. */
  readonly findings?: readonly Finding[] | undefined;
}

/**
 * Returns, for each view, the nodes that do not report in all views but do in this view, and the findings about such nodes.
 * The findings also say if a side has no sender of notifications.
 */
export function sidesOf(views: readonly SideView[]): NonNullable<MonitorDisagreement['sides']> {
  const { maxItems } = monitorSchemas.disagreement.properties.sides.items.properties.findings;
  const alive = views.map(({ nodes }) => new Set(nodes.flatMap(({ id, state }) => (state === 'alive' ? id : []))));
  const isAliveEverywhere = (id: string): boolean => alive.every((ids) => ids.has(id));
  const isOfSide = ({ subject: { nodes } }: Finding): boolean => nodes.length > 0 && !nodes.some(isAliveEverywhere);
  return views.map(({ name, findings = [] }, i) => ({
    name,
    reporting: [...(alive[i] ?? [])].filter((id) => !isAliveEverywhere(id)),
    findings: [...findings.filter(isLossOfAllSenders), ...findings.filter(isOfSide)].slice(0, maxItems),
  }));
}
