/**
 * Tells a slow node from a failed one. The kernel of a busy machine accepts a TCP connection at once although the node
 * answers late, and a machine that is off or unreachable accepts nothing.
 */
import { connect, type LookupFunction } from 'node:net';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { gatewayLimits } from './gateway-limits.ts';

/**
 * Returns whether `answered` resolves with true. Waits beyond `checkTimeoutMs` only if the machine accepts connections.
 * @param acceptsConnections gets the time that is left until `checkTimeoutMs`
 */
export async function waitWhileMachineRuns(
  answered: Promise<boolean>,
  acceptsConnections: (timeoutMs: number) => Promise<boolean>,
): Promise<boolean> {
  let timer: NodeJS.Timeout | undefined;
  const late = new Promise<null>((resolve) => (timer = setTimeout(() => resolve(null), gatewayLimits.lateAnswerMs)));
  const early = await Promise.race([answered, late]).finally(() => clearTimeout(timer));
  if (early !== null) return early;
  const accepted = acceptsConnections(gatewayLimits.checkTimeoutMs - gatewayLimits.lateAnswerMs);
  return Promise.race([answered, accepted.then((isAccepted) => isAccepted && answered)]);
}

/** Returns whether the host and port of the URL accept a TCP connection in time. */
export function acceptsConnections(
  { hostname, port }: URL,
  timeoutMs: number,
  lookup?: LookupFunction,
): Promise<boolean> {
  const socket = connect({ host: hostname.replaceAll(/^\[|\]$/g, ''), port: Number(port || 443), lookup });
  return new Promise<boolean>((resolve) => {
    socket.once('connect', () => resolve(true)).on('error', () => resolve(false));
    // A busy gateway runs its timers before it reads its sockets, so the socket gets one more turn of the event loop.
    socket.setTimeout(timeoutMs, () => void nextTurn().then(() => resolve(false)));
  }).finally(() => socket.destroy());
}
