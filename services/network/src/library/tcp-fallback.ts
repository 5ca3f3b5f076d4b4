/** Tells a program why its member gossips over TCP, unless the settings ask for TCP. */
import type { ConnectionId, EngineEvent } from '@starling/gossip';
import type { Scheduler } from '@starling/runtime';
import type { TcpReason } from '../transport/transport.ts';
import { transportLimits } from '../transport/transport-limits.ts';
import type { ErrorListener } from './error-listener.ts';

/** Under load, a connection may begin on TCP. The report therefore waits until a return to QUIC has failed too. */
const patienceMs = 2 * transportLimits.minQuicRetryMs;

export interface UdpWatchOptions {
  /** Returns null for a connection that uses QUIC or has ended. */
  readonly tcpReasonOf: (connection: ConnectionId) => TcpReason | null;
  readonly scheduler: Pick<Scheduler, 'after'>;
  readonly onError: ErrorListener;
}

export function tcpFallbackError(reason: string): Error {
  return new Error(`This member uses TCP instead of QUIC. ${reason}`);
}

/** Returns the listener for all events of the engine. Only the first connection that stays on TCP is reported. */
export function watchUnansweredUdp({ tcpReasonOf, scheduler, onError }: UdpWatchOptions): (event: EngineEvent) => void {
  let isReported = false;
  const needsReport = (connection: ConnectionId): boolean =>
    !isReported && tcpReasonOf(connection) === 'udp-unanswered';
  return (event) => {
    if (event.type !== 'peer-up' || !needsReport(event.connection)) return;
    scheduler.after(patienceMs, () => {
      if (!needsReport(event.connection)) return;
      isReported = true;
      onError(tcpFallbackError(`UDP gets no answer between this member and ${event.address}. Open the port for UDP.`));
    });
  };
}
