/**
 * Says why a node whose certificate has expired is alone. Such a node reports no absence, because it cannot hear anybody:
 *
 *     the certificate of Starling on web-1 has expired: the node watches and notifies alone, and cannot see web-2
 */
import { isExpected, listOf } from '@starling/contract';
import type { Finding } from '@starling/monitor/api';
import type { FinderView, FindingDraft } from '../../core/findings/finder.ts';
import { ownExpiryOf } from '../../records/expired-certificates.ts';

/** After a renewal, the node dials again within a minute. Until this time has passed, it is not called cut off. */
export const reconnectMs = 120_000;

/** @param remedyOf returns what the owner should do, in lower case */
export function ownExpiryFindings(view: FinderView, remedyOf: () => string): FindingDraft[] {
  const since = ownExpiryOf(view);
  if (since === undefined) return [];
  const remedy = remedyOf();
  // A machine that is no sender cannot say that nobody hears it any more, so this finding names the other machines.
  const unseen = view.nodes.filter((node) => node.id !== view.asOf.node && isExpected(node));
  const names = listOf(unseen.map(({ id }) => view.nameOf(id)).sort());
  const detail = `the node watches and notifies alone${names && `, and cannot see ${names}`}`;
  return [
    {
      subject: view.asOf.node,
      cause: 'own-certificate-expired',
      severity: 'critical',
      text: `its certificate has expired, so ${detail}: ${remedy}`,
      statement: {
        subject: `the certificate of Starling on ${view.nameOf(view.asOf.node)}`,
        present: 'has expired',
        past: 'had expired',
        detail,
        remark: remedy,
        end: 'has been renewed',
      },
      since,
    },
  ];
}

/** Sets the warning "expires soon" aside once the certificate has expired. */
export function withoutOutdatedWarning(findings: readonly Finding[], view: FinderView): readonly Finding[] {
  if (ownExpiryOf(view) === undefined) return findings;
  return findings.filter(({ cause, node }) => cause !== 'certificate-expiring' || node !== view.asOf.node);
}
