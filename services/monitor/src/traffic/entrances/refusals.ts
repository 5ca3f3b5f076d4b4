/**
 * Tells a site that keeps this machine out from a site that is down. A site that admits only its CDN answers the node with 403,
 * while all visitors are served. Such an entrance is barred: it is listed as not watched until it lets the node in again.
 */
import { isConclusive, isUnreached } from '../../platform/probes/outcomes.ts';
import { entranceTimeoutMs, isTimeout, type Send, type VisitResult } from './entrance-request.ts';
import type { OwnEntrance } from './own-entrance.ts';

/** A barred entrance is requested this rarely, since its server may log each refusal. The pause ends before a loss is confirmed. */
export const barredPauseMs = 4 * 60_000;

/** Returns true if the result of a visit says nothing about the visitors of a site. */
export async function isKeptOut(entrance: OwnEntrance, visit: VisitResult, probe: Send): Promise<boolean> {
  const { declaration, past, isBarred } = entrance;
  const { outcome, status } = visit;
  if (!isConclusive(outcome)) return isBarred;
  const hasFailed = past.failureOf(visit) !== null;
  const isRefusal =
    [400, 403].includes(status) ||
    (status === 404 && hasFailed) ||
    outcome === 'no-http' ||
    outcome === 'tls-client-certificate';
  // A rule that has left the files holds until the server loads them, so only an answer ends the bar.
  if (isBarred) return status < 500 && (isRefusal || hasFailed);
  if (declaration.mayBeRefused === true && isRefusal) return true;
  if (!entrance.isFromLoopback) return false;
  // An `entrances.json` up to 0.6.0 has the answers to the loopback address.
  // Rules that Starling does not read may treat the own address differently.
  if (isUnreached(outcome)) {
    const target = {
      protocol: 'tcp',
      host: '127.0.0.1',
      port: entrance.request.routeOf(declaration).port,
      path: '',
    } as const;
    return (await probe({ target, timeoutMs: entranceTimeoutMs })).outcome === 'passed';
  }
  entrance.isFromLoopback = false;
  return hasFailed && status < 500 && !isTimeout(visit);
}
