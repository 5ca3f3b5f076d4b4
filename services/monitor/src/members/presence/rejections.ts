/** What each reason for rejecting a record means, and what to do: spec/PROTOCOL.md section 5, docs/reference/alerts.md. */
import type { RejectionReason } from '@starling/gossip/format';
import type { FindingDraft } from '../../core/findings/finder.ts';
import { quietIf } from '../../core/findings/quiet.ts';

export interface RejectionAdvice {
  /**
   * True if this rejection never happens in a healthy network. The web UI then keeps showing it, however long ago it
   * was.
   */
  readonly lasting: boolean;
  /** What is wrong with the rejected records, and what the operator should do. */
  readonly text: string;
}

const lasting = (text: string): RejectionAdvice => ({ lasting: true, text });
const transient = (text: string): RejectionAdvice => ({ lasting: false, text });

const stopPeer = 'A peer is faulty or compromised: find it in the log of this node and stop it';
const seeEvents = 'The timeline names the node';

/** The advice for each reason why a record can be rejected; null for rejections that are a normal part of gossip. */
const adviceByReason: Readonly<Record<RejectionReason, RejectionAdvice | null>> = {
  oversized: lasting(`record too large. ${stopPeer}`),
  malformed: lasting(`malformed record. ${stopPeer}`),
  'wrong-cluster': lasting(`made for another cluster. ${stopPeer}`),
  'signature-invalid': lasting(`invalid signature. ${stopPeer}`),
  equivocation: lasting(
    'two different records with the same sequence number. Two processes use the key of one node: stop one of them. If nobody copied the key, treat it as stolen',
  ),
  'leaf-reused': lasting(
    'their certificate already belongs to another node. Issue one certificate per node. If nobody copied it, treat its key as stolen',
  ),
  'own-identity': lasting(
    'signed with the key of this node, but not created by it. This is normal after a restore from a backup. Otherwise a copy of its data directory is in use: stop it',
  ),
  'not-for-programs': lasting(
    'a program has signed a record that only a node may publish, such as a silence. The library never does so: treat that program as compromised',
  ),
  'credential-malformed': lasting(`their credential cannot be read. Check the certificate of the sender. ${seeEvents}`),
  'credential-wrong-cluster': lasting(
    `their certificate belongs to another cluster. Correct the certificate or the seeds of the sender. ${seeEvents}`,
  ),
  'credential-untrusted-chain': lasting(
    `their certificate is not signed by a trusted root. Unless you are replacing roots, compare those of both nodes. ${seeEvents}`,
  ),
  'credential-not-yet-valid': lasting(
    `their certificate is not valid yet. Compare the clocks of both nodes and of the certificate authority. ${seeEvents}`,
  ),
  'credential-wrong-usage': lasting(
    `their certificate does not allow both server and client authentication. Issue a new one. ${seeEvents}`,
  ),
  'credential-wrong-uri': lasting(`their certificate needs exactly one valid node URI. Issue a new one. ${seeEvents}`),
  'credential-wrong-node': lasting(`their certificate names another node. Issue one for each node. ${seeEvents}`),
  'credential-bad-signature': lasting(
    `their credential is not signed by the key of its certificate. The sender uses a certificate of somebody else. ${seeEvents}`,
  ),

  'credential-missing': transient('their credential has not arrived yet and was requested. Normal while nodes join'),
  'credential-expired': transient(
    `their certificate has expired. If this continues, check why the sender does not renew it. ${seeEvents}`,
  ),
  'unsupported-version': transient(
    'they use another protocol version. Normal during an upgrade; otherwise run the same version on all nodes',
  ),
  'too-old': transient('more than 15 minutes old on arrival, from an unknown node. Normal after a node was suspended'),
  'too-many-origins': transient('the network has more nodes than this node can track'),
  'too-many-kinds': transient(`their node publishes more kinds of records than allowed. ${seeEvents}`),
  'too-many-bytes': transient(`their node publishes more data than allowed. ${seeEvents}`),
  'too-frequent': transient(`their node exceeds its rate limit. ${seeEvents}`),
  'too-many-rejected': transient('the peer that sent them had too many records rejected before'),
  overloaded: transient(
    'more arrived than could be verified. If this continues, this node needs more CPU, or a peer sends too much',
  ),
  superseded: null,
  departed: null,
  revoked: null,
  // The repair of an honest program may exceed its share too. The finding of this name reports a program that keeps doing so.
  'over-budget': null,
};

const byReason: ReadonlyMap<string, RejectionAdvice | null> = new Map(Object.entries(adviceByReason));

/**
 * Returns the advice for a reason why records were rejected, or null if no action is needed. A reason from a newer
 * release gets a generic text.
 */
export function rejectionAdvice(reason: string): RejectionAdvice | null {
  const advice = byReason.get(reason);
  return advice === undefined ? transient('unknown reason. Reload the page to get its current version') : advice;
}

/** Counts the records that were rejected for one reason, as long as the rejections keep coming. */
export interface RejectionSeries {
  readonly reason: RejectionReason;
  readonly count: number;
  /** Unix time of the first rejection. */
  readonly sinceMs: number;
}

/** A finding about rejected records lasts this long after the last rejection. */
export const rejectionMemoryMs = 10 * 60_000;

/**
 * The reasons for rejecting a record that indicate two processes with the same node key. They are skipped here, because
 * the finding `key-shared` reports that problem.
 */
const sharedKeyReasons: ReadonlySet<RejectionReason> = new Set<RejectionReason>(['equivocation', 'own-identity']);

/**
 * Returns findings about rejected records. They send no notification: only this node knows them, so the notifying nodes
 * could not deduplicate the messages.
 */
export function rejectionFindings(self: string, series: readonly RejectionSeries[], machine = self): FindingDraft[] {
  return series.flatMap(({ reason, count, sinceMs }) => {
    const advice = rejectionAdvice(reason);
    if (advice?.lasting !== true || sharedKeyReasons.has(reason)) return [];
    return {
      subject: self,
      id: `records-rejected:${reason}`,
      cause: 'records-rejected',
      severity: 'warning',
      phrases: ['rejects records', 'reject records'],
      text: `rejected ${count} ${count === 1 ? 'record' : 'records'}: ${advice.text}`,
      statement: {
        subject: `Starling on ${machine}`,
        present: 'rejects records',
        past: 'rejected records',
        figures: `${count} in total`,
        detail: advice.text,
        end: 'no longer rejects records',
      },
      since: new Date(sinceMs).toISOString(),
      evidence: { reason, count },
      ...quietIf({ 'loses-no-alert': true }),
    };
  });
}
