/** Turns the events of the engine into the errors that a program must know of, since the library writes no log. */
import type { ConnectionId, EngineEvent, Now } from '@starling/gossip';

/** Members start in any order, so the first failed dials are no fault. */
const patienceMs = 10_000;

/** Returns the listener for all events of the engine. A time without any connection is reported once. */
export function watchNetworkFaults(
  start: Now,
  onError: (error: Error) => void,
): (event: EngineEvent, now: Now) => void {
  const connections = new Set<ConnectionId>();
  /** When a failed dial begins to count as a fault. Infinite while a peer is connected, and after the report. */
  let reportFromMs = start.monotonicMs + patienceMs;
  return (event, { monotonicMs }) => {
    if (event.type === 'peer-up') {
      connections.add(event.connection);
      reportFromMs = Number.POSITIVE_INFINITY;
    } else if (event.type === 'peer-down') {
      if (connections.delete(event.connection) && connections.size === 0) reportFromMs = monotonicMs + patienceMs;
    } else if (event.type === 'dial-failed' && monotonicMs >= reportFromMs) {
      reportFromMs = Number.POSITIVE_INFINITY;
      onError(new Error(`This member reaches no other member, and keeps trying. ${event.address}: ${event.reason}`));
    } else if (event.type === 'own-identity-conflict' && !event.repeated) {
      onError(
        new Error('Another process has used the key of this member. The folder was copied, or restored from a backup.'),
      );
    }
  };
}
