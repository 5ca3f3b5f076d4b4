/** Turns the events of the engine into the errors that a program must know of, since the library writes no log. */
import { BoundedMap, type ConnectionId, type EngineEvent, type NodeId, type Now } from '@starling/gossip';
import type { Member } from './api.ts';

/** Members start in any order, so the first failed dials are no fault. */
const patienceMs = 10_000;
const maxReportedPrograms = 256;

/** A peer gives this reason if another member has shown it this member's certificate first (PROTOCOL 3.4). */
const takenCertificate = 'closed by the other side: its certificate belongs to another node';
/** The transport gives this reason if the other end has this member's certificate. */
const equalCertificate = 'certificate refused: ourselves';
const sharedCertificateAdvice =
  'Another process uses the certificate of this member. Each pod or process needs a certificate of its own; on Kubernetes, the option kubernetes requests one.';

/** Returns the listener for all events of the engine. A time without any connection is reported once. */
export function watchNetworkFaults(
  start: Now,
  onError: (error: Error) => void,
): (event: EngineEvent, now: Now) => void {
  const connections = new Set<ConnectionId>();
  /** When a failed dial begins to count as a fault. Infinite while a peer is connected, and after the report. */
  let reportFromMs = start.monotonicMs + patienceMs;
  let isTakenCertificateReported = false;
  return (event, { monotonicMs }) => {
    // Such a refusal may follow `peer-up`, so the member need never be alone for long enough.
    const isRefused = (event.type === 'peer-down' || event.type === 'dial-failed') && event.reason === takenCertificate;
    if (isRefused && !isTakenCertificateReported) onError(new Error(sharedCertificateAdvice));
    isTakenCertificateReported ||= isRefused;
    if (event.type === 'peer-up') {
      connections.add(event.connection);
      reportFromMs = Number.POSITIVE_INFINITY;
    } else if (event.type === 'peer-down') {
      if (connections.delete(event.connection) && connections.size === 0) reportFromMs = monotonicMs + patienceMs;
    } else if (event.type === 'dial-failed' && monotonicMs >= reportFromMs) {
      reportFromMs = Number.POSITIVE_INFINITY;
      const cause = `${event.address}: ${event.reason}`;
      const advice = event.reason.endsWith(equalCertificate) ? `. ${sharedCertificateAdvice}` : '';
      onError(new Error(`This member reaches no other member, and keeps trying. ${cause}${advice}`));
    } else if (event.type === 'own-identity-conflict' && !event.repeated) {
      onError(
        new Error('Another process has used the key of this member. The folder was copied, or restored from a backup.'),
      );
    }
  };
}

/** Returns the function that reports a program beyond its budget, once for each program. */
export function watchOverBudget(onError: (error: Error) => void): (program: Member) => void {
  const reported = new BoundedMap<NodeId, true>(maxReportedPrograms);
  return ({ id, name }) => {
    if (reported.has(id)) return;
    reported.set(id, true);
    onError(
      new Error(
        `The program ${name} (${id.slice(0, 8)}) sends more than its share of the network's budget, so its events and values are delayed or lost. The library never does so: stop or revoke that program.`,
      ),
    );
  };
}
