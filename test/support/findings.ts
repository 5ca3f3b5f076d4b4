import type { Finding } from '@starling/monitor/api';
import { kindOf } from '../../services/monitor/src/core/findings/finding-kinds.ts';
import { completeFinding, type FindingDraft } from '../../services/monitor/src/core/findings/finder.ts';
import { Graph } from '../../services/monitor/src/core/causes/graph.ts';
import { groupFindings } from '../../services/monitor/src/core/causes/grouping.ts';

/** A finding about one node. Its cause is the start of its id, as for a condition. */
export function findingOf(node: string, id: string, fields: Partial<FindingDraft> & { name?: string } = {}): Finding {
  const cause = id.split(':')[0] ?? id;
  const draft = { subject: node, id, cause, severity: 'critical', text: id, phrases: kindOf(cause).phrases } as const;
  return completeFinding({ ...draft, ...fields }, { nameOf: () => fields.name ?? node });
}

/** Drops the findings that a diagnosis among them inhibits, as the node does. */
export function withoutInhibited(findings: readonly Finding[]): readonly Finding[] {
  const { inhibited } = groupFindings(findings, new Graph({ nodes: [] }, []), { kindOf });
  return findings.filter(({ key }) => !inhibited.some((finding) => finding.key === key));
}
