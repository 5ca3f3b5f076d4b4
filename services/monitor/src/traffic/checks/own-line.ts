/** Decides whether the line of this node's side may have caused a failed probe (records/side.ts). */
import { isIP } from 'node:net';
import { isPrivateAddress } from '@starling/runtime/private-addresses';
import type { ServiceCheck } from '../../core/policy/check-definition.ts';
import { isUnreached } from '../../platform/probes/outcomes.ts';
import { noResult, type ProbeResult } from '../../platform/probes/probes.ts';
import { isLossProven, type Side } from '../../records/side.ts';
import type { CheckProberOptions, Prober } from './prober.ts';
import type { Vote } from './record.ts';

const privateName = /^[^.]*$|\.(?:local|localhost|localdomain|lan|home|internal|corp|arpa|svc)\.?$/;
/** After a loss, an idle node is missed, and its checks move to other probers, within this time. */
const takeoverMs = 120_000;
/** A side with a sender knows the state of its line within this time of a loss. */
export const lineTestMs = 60_000;

/** Returns true if the check's target has a public name or address. */
export function isOutside({ target: { host }, isOnEachNode, machine, entrance }: ServiceCheck): boolean {
  if (isOnEachNode || machine !== null || entrance !== undefined) return false;
  return isIP(host) === 0 ? !privateName.test(host) : !isPrivateAddress(host);
}

/** Returns true if a prober, or the prober whose check it has taken over, has seen a pass in the last day. */
export function hasPassed(vote: Vote | undefined): boolean {
  return /[13]/.test(vote?.strip ?? '');
}

/** Returns true if a side knows the state of its line, or has had the time to test that line. */
export function isLineTestOver(side: Side, wallMs: number): boolean {
  return side.line !== 'untested' || wallMs - side.lostAtMs > lineTestMs;
}

/** Returns true for a vote that proves nothing, because the probe may have failed at the line of this side. */
export function mayBeOfOwnLine(check: ServiceCheck, vote: Vote, side: Side | null): boolean {
  if (side === null || check.isOnEachNode || !isUnreached(vote.outcome) || vote.outcome === 'refused') return false;
  if (side.isExpired) return !hasPassed(vote);
  // A lone node may never have had a way to a private target.
  if (!isOutside(check)) return side.isAlone && !(isLossProven(side) && hasPassed(vote));
  // A line that has carried probes after the loss is not the cause of that loss.
  if (side.line === 'untested') return side.isAlone || vote.sinceMs < side.lostAtMs + check.intervalMs + takeoverMs;
  // Several nodes with a receiver in their LAN are believed, because no test will ever settle their line.
  return side.line === 'down' || (side.line === 'local' && side.isAlone);
}

/**
 * Runs a probe, and returns no result if the probe has failed behind a cut. The other side would otherwise count the failure
 * when the line returns. While the line is still being tested, the failure stays, so that a real outage is not delayed.
 */
export async function probeFromSide(
  check: ServiceCheck,
  side: Side,
  prober: Pick<Prober, 'results'>,
  { probe, clock }: Pick<CheckProberOptions, 'probe' | 'clock'>,
): Promise<ProbeResult> {
  const last = prober.results.find((task) => task.check.name === check.name)?.vote;
  const result = await probe(check);
  if (last === undefined || !isLineTestOver(side, clock.now().wallMs)) return result;
  return mayBeOfOwnLine(check, { ...last, outcome: result.outcome }, side) ? noResult : result;
}
