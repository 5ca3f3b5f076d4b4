import { factsOf, type Finding, type NodeStatus, zoneOf } from '@starling/contract';

/** Returns true if a fault of one zone, two zones or the whole network covers links of the other fault. */
export function overlapsArea(a: Finding, b: Finding, nodeOf: (id: string) => NodeStatus | undefined): boolean {
  const zonesOf = (finding: Finding): unknown[] =>
    factsOf(finding).zones?.split(',') ?? finding.subject.nodes.map((id) => zoneOf(nodeOf(id)?.labels ?? {}));
  const fits = (ends: unknown[], others: unknown[]): boolean =>
    ends.length > others.length || ends.every((zone) => others.includes(zone));
  const hasArea = a.subject.nodes.length === 0 || b.subject.nodes.length === 0;
  return hasArea && fits(zonesOf(a), zonesOf(b)) && fits(zonesOf(b), zonesOf(a));
}
