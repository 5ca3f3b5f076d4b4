import type { Finding } from '@starling/monitor/api';
import { kindOf } from '@starling/monitor/core/findings/finding-kinds';
import { completeFinding, type FindingDraft } from '@starling/monitor/core/findings/finder';
import { Graph } from '@starling/monitor/core/causes/graph';
import { groupFindings } from '@starling/monitor/core/causes/grouping';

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
