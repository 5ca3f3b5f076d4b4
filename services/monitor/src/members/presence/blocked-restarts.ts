/**
 * Makes one incident of the nodes that would not return from a restart for the same reason, such as a renewal that has
 * given each of them the wrong intermediate:
 *
 *     Starling on web-1 and web-2 would not return from a restart: for example, /etc/starling/certificate/tls.crt ...
 *
 * A node that is absent stays in the incident, because the restart may have happened. An untrusted node does not.
 */
import { groupBy } from '@starling/contract';
import type { Finding } from '@starling/monitor/api';
import { completeFinding, type FinderView, type FindingDraft } from '../../core/findings/finder.ts';
import { statementOfRule } from '../../core/rules/findings.ts';
import { namesOf, reportsOf, type RuleReport } from './rule-reports.ts';

const rule = 'restart-blocked';

/** Replaces the findings about single nodes. */
export function withBlockedRestarts(findings: readonly Finding[], view: FinderView): readonly Finding[] {
  const blocked = reportsOf(view, rule).filter(({ facts }) => facts['errorKind'] !== undefined);
  const others = findings.filter(({ cause, node }) => cause !== rule || !blocked.some((one) => one.node.id === node));
  const groups = [...groupBy(blocked, ({ facts }) => facts['errorKind']).values()];
  return [...others, ...groups.map((group) => completeFinding(draftOf(group, view), view))];
}

function draftOf(group: readonly RuleReport[], view: FinderView): FindingDraft {
  const { node, since, facts } = group[0] as RuleReport;
  const names = namesOf(group, view);
  const statement = statementOfRule(rule, names, facts);
  const detail = `${group.length > 1 ? `for example on ${view.nameOf(node.id)}, ` : ''}${statement?.detail ?? ''}`;
  return {
    subject: { type: 'network', nodes: group.map((one) => one.node.id), name: 'Starling' },
    cause: rule,
    id: `${rule}:${facts['errorKind']}`,
    severity: group.some(({ isCritical }) => isCritical) ? 'critical' : 'warning',
    text: `Starling on ${names} would not return from a restart: ${detail}`,
    statement: statement && { ...statement, detail },
    since,
    evidence: { affected: group.length },
  };
}
