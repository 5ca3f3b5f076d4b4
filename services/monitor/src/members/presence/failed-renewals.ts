/**
 * Makes one incident of the certificates that a program has failed to renew, from the first warning until the last renewal:
 *
 *     cert-manager has not renewed the certificates of Starling: they expire soon on node-1 and node-2
 *
 * Certificates expire at different times, and a node whose certificate has expired hears no other sender. So the incident
 * must be known as critical to all senders before the first expiry, and must keep its key afterwards. Otherwise each node
 * would send messages of its own.
 */
import type { NodeStatus } from '@starling/contract';
import type { Finding } from '@starling/monitor/api';
import { subjectId } from '../../core/causes/subject.ts';
import { completeFinding, type FinderView, type FindingDraft } from '../../core/findings/finder.ts';
import type { ExpiryFacts } from '../../core/rules/certificates.ts';
import { namesOf, reportsOf, type RuleReport } from './rule-reports.ts';

export const expiryRule = 'certificate-expiring';
const expiryCauses: ReadonlySet<string> = new Set([expiryRule, 'certificate-expired', 'own-certificate-expired']);
/** A node that is absent for another reason counts for this long, so that its restart does not end the incident. */
const restartSeconds = 300;

export function withFailedRenewals(
  findings: readonly Finding[],
  view: FinderView,
  own: () => ExpiryFacts,
): readonly Finding[] {
  const failures = reportsOf(view, expiryRule, own).filter(
    ({ node, facts }) => facts['renewer'] !== undefined && !isAway(node),
  );
  if (failures.length === 0) return findings;
  return [...withoutOwnExpiries(findings, failures), completeFinding(draftOf(failures, view), view)];
}

/** Drops the findings about the single certificates of these nodes. */
export function withoutOwnExpiries(findings: readonly Finding[], reports: readonly RuleReport[]): Finding[] {
  const nodes = new Set(reports.map(({ node }) => node.id));
  return findings.filter(({ cause, node }) => !(expiryCauses.has(cause) && nodes.has(node)));
}

/**
 * The pod of an expired node is not ready, so the DaemonSet looks dead, and the web UI loses the Service of the nodes.
 * @param daemonSet the DaemonSet of the nodes, as `namespace/name`
 */
export function withoutUnreadyNodes(findings: readonly Finding[], daemonSet: string): readonly Finding[] {
  const subjects = [subjectId('workload', '', daemonSet), subjectId('service', '', `${daemonSet}-api`)];
  return findings.filter(({ about = '' }) => !subjects.includes(about));
}

function isAway({ state, stopReason, ageSeconds }: NodeStatus): boolean {
  return state !== 'alive' && stopReason !== 'certificate-expired' && ageSeconds > restartSeconds;
}

function draftOf(failures: readonly RuleReport[], view: FinderView): FindingDraft {
  const { facts, since } = failures[0] as RuleReport;
  const { renewer = '' } = facts;
  const expired = failures.filter(({ node }) => node.certificateExpiredAt !== undefined);
  const detail =
    expired.length === 0
      ? `they expire soon on ${namesOf(failures, view)}`
      : `they have expired on ${namesOf(expired, view)}, where each node watches and notifies alone`;
  // Each remark has the time of one expiry, and the oldest warning has the first expiry. This node knows its own remedy.
  const remarkOf = ({ node, facts: { remark, remedy } }: RuleReport): string | undefined =>
    node.certificateExpiredAt === undefined ? remark : node.id === view.asOf.node ? remedy : undefined;
  const remark = failures.map(remarkOf).find((text) => text !== undefined);
  const present = 'has not renewed the certificates of Starling';
  return {
    subject: { type: 'network', nodes: [], name: renewer },
    cause: 'certificates-not-renewed',
    severity: expired.length > 0 || failures.some(({ isCritical }) => isCritical) ? 'critical' : 'warning',
    text: `${renewer} ${present}: ${detail}${remark === undefined ? '' : `; ${remark}`}`,
    statement: {
      subject: renewer,
      present,
      past: 'had not renewed the certificates of Starling',
      detail,
      remark: remark ?? '',
      end: 'has no overdue certificate of Starling any more',
    },
    since,
    evidence: { affected: failures.length, expired: expired.length },
  };
}
