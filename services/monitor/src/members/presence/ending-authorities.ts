/**
 * Makes one incident of an authority that ends, for all nodes below it:
 *
 *     the intermediate certificate "CN=issuing" of Starling expires soon: it is valid until 2027-03-01 12:00 UTC, ...
 *
 * As in failed-renewals.ts, the incident keeps its key after the expiry, when each node notifies alone.
 */
import { formatTimestamp, groupBy } from '@starling/contract';
import type { Finding } from '@starling/monitor/api';
import { completeFinding, type FinderView, type FindingDraft } from '../../core/findings/finder.ts';
import type { ExpiryFacts } from '../../core/rules/certificates.ts';
import { expiryRule, withoutOwnExpiries } from './failed-renewals.ts';
import { namesOf, reportsOf, type RuleReport } from './rule-reports.ts';

export function withEndingAuthorities(
  findings: readonly Finding[],
  view: FinderView,
  own: () => ExpiryFacts,
): readonly Finding[] {
  const dependents = reportsOf(view, expiryRule, own).filter((report) => !Number.isNaN(endMsOf(report)));
  if (dependents.length === 0) return findings;
  const replaced = dependents.filter((report) => isOnlyAuthorityDue(report, view));
  const groups = [...groupBy(dependents, ({ facts }) => facts['authority']).values()];
  return [
    ...withoutOwnExpiries(findings, replaced),
    ...groups.map((group) => completeFinding(draftOf(group, view), view)),
  ];
}

function endMsOf({ facts }: RuleReport): number {
  return Date.parse(facts['authorityEnd'] ?? '');
}

/** Returns false if the node's own certificate is due as well, so that the node keeps its own finding. */
function isOnlyAuthorityDue(report: RuleReport, view: FinderView): boolean {
  const hasExpiredEarlier = report.node.certificateExpiredAt !== undefined && !view.isReached(endMsOf(report));
  return report.facts['remedy'] === undefined && !hasExpiredEarlier;
}

function draftOf(group: readonly RuleReport[], view: FinderView): FindingDraft {
  const first = group.reduce((earliest, report) => (endMsOf(report) < endMsOf(earliest) ? report : earliest));
  const { authority, authorityRemedy: remark = '' } = first.facts;
  const endMs = endMsOf(first);
  const hasExpired = view.isReached(endMs);
  const affected = hasExpired ? group.filter((report) => view.isReached(endMsOf(report))) : group;
  const isAlone = hasExpired && affected.some(({ node }) => node.id === view.asOf.node);
  const isCritical = hasExpired || group.some((report) => report.isCritical && isOnlyAuthorityDue(report, view));
  const names = namesOf(affected, view);
  const subject = `${authority} of Starling`;
  const present = hasExpired ? 'has expired' : 'expires soon';
  const detail = hasExpired
    ? `the nodes below it, such as ${names}, are rejected, and watch and notify alone`
    : `it is valid until ${formatTimestamp(endMs / 1_000)}, and then the nodes below it are rejected, such as ${names}`;
  return {
    subject: { type: 'network', nodes: [], name: subject },
    cause: isAlone ? 'own-certificate-expired' : expiryRule,
    id: `${expiryRule}:${authority}`,
    severity: isCritical ? 'critical' : 'warning',
    text: `${subject} ${present}: ${detail}; ${remark}`,
    phrases: [present, present],
    statement: {
      subject,
      present,
      past: hasExpired ? 'had expired' : 'was about to expire',
      detail,
      remark,
      end: 'no longer endangers a node',
      timing: 'outlook',
    },
    since: group[0]?.since,
    evidence: { affected: group.length },
  };
}
