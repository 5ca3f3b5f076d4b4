/** Decides what has become of a finding about the real requests of a site. Only good counts resolve such a finding. */
import type { NodeStatus } from '@starling/contract';
import { factsOf, type Finding, startMsOf } from '@starling/monitor/api';
import type { FinderView } from '../../records/finder-view.ts';
import { type CountedRequests, placedCounters } from '../../records/request-counts.ts';
import type { WithdrawalReason } from '../../core/rules/withdrawals.ts';
import type { KindEnds, Verdict } from '../../core/incidents/problem.ts';

export const requestEnds: KindEnds = {
  'requests-failing': { endOf: endOfRequests },
  'requests-rejected': { endOf: endOfRequests },
  'requests-slow': { endOf: endOfRequests },
};

/** A node that has just started may not have published its counts again. */
const startSeconds = 120;

function endOfRequests(vanished: Finding, view: FinderView): Verdict | undefined {
  const { nodes } = view;
  const { counted } = factsOf(vanished);
  if (counted === undefined) return undefined;
  const counters = placedCounters(view).filter(({ name }) => name === counted);
  const statesAt = ({ id, state }: NodeStatus): CountedRequests['state'][] =>
    counters.flatMap((counter) => (state === 'alive' && counter.node === id ? counter.state : []));
  const routers = nodes.filter(({ id }) => vanished.subject.nodes.includes(id));
  const mayReturn = routers.some((node) => node.state !== 'alive' || node.stateSinceSeconds < startSeconds);
  const unproven = mayReturn ? ({ state: 'unknown' } as const) : withdrawn('unmeasured');
  const isRise = vanished.cause === 'requests-rejected';
  // The harm has ended with the first good counts, and not when further counts had proven the recovery.
  const endsMs = counters.flatMap(({ node, rise, harmUntilMs }) => {
    const untilMs = isRise ? rise?.untilMs : harmUntilMs;
    return untilMs === undefined ? [] : view.localTime(node, untilMs);
  });
  const goodSinceMs = Math.max(...endsMs);
  const resolved: Verdict = {
    state: 'ended',
    outcome: 'resolved',
    ...(goodSinceMs > startMsOf(vanished) && { goodSinceMs }),
  };
  // The state of a counter says nothing about redirects, so only the counter that saw a rise can end that rise.
  if (isRise && goodSinceMs < startMsOf(vanished)) return unproven;
  if (isRise) return counters.some(({ rise }) => rise?.state === 'accepted') ? withdrawn('became-usual') : resolved;
  if (routers.some((node) => statesAt(node).includes('accepted'))) return withdrawn('became-usual');
  const isCounting = (node: NodeStatus): boolean =>
    statesAt(node).some((state) => state !== 'missing' && state !== 'learning');
  // The router's pod may have moved to another machine.
  return routers.every(isCounting) || nodes.some((node) => statesAt(node).includes('usual')) ? resolved : unproven;
}

function withdrawn(withdrawal: WithdrawalReason): Verdict {
  return { state: 'ended', outcome: 'withdrawn', withdrawal };
}
