/** Makes up the spreading of a record over the connections of a made-up network. */
import type { TraceResponse } from '@starling/contract';
import { isReporter, maxReporters, traceIntervalMs } from '../../../services/network/src/traces/sample.ts';
import type { MadeUpNode } from './made-up-node.ts';
import type { MadeUpOverlay } from './made-up-overlay.ts';
import type { MadeUpView } from './made-up-view.ts';

/** The machines take turns unless `wantedOrigin` is given. The record takes the fastest way to each machine. */
export function madeUpTrace({ state, self }: MadeUpView, overlay: MadeUpOverlay, wantedOrigin?: string): TraceResponse {
  const reachable = new Set([self]);
  for (const node of reachable) for (const peer of overlay.peersOf(node)) reachable.add(peer);
  const count = state.statuses().length;
  const intervalSeconds = traceIntervalMs(count) / 1_000;
  const id = Math.floor(Date.now() / 1_000 / intervalSeconds);
  const nodes = [...reachable];
  const origin = nodes.find((node) => node.id === wantedOrigin) ?? (nodes[id % nodes.length] as MadeUpNode);
  const best = new Map([[origin, { via: origin.id, delayMs: 0, hops: 0 }]]);
  const pending = [origin];
  for (const node of pending) {
    const { delayMs = 0, hops = 0 } = best.get(node) ?? {};
    for (const peer of overlay.peersOf(node)) {
      const arrivalMs = delayMs + Math.round(overlay.roundTripMs(node, peer) / 2 + 3 + 6 * peer.phase);
      if (arrivalMs >= (best.get(peer)?.delayMs ?? Number.POSITIVE_INFINITY)) continue;
      best.set(peer, { via: node.id, delayMs: arrivalMs, hops: hops + 1 });
      pending.push(peer);
    }
  }
  const arrivals = [...best]
    .filter(([node]) => node !== origin && isReporter(node.id, id, count))
    .map(([node, { via, delayMs, hops }]) => ({ node: node.id, via, hops, delaySeconds: delayMs / 1_000 }))
    .sort((a, b) => a.delaySeconds - b.delaySeconds);
  const time = new Date().toISOString();
  const trace = { id, origin: origin.id, time, isSampled: count > maxReporters, arrivals, unreported: [] };
  return { asOf: state.asOf(), state: 'waiting', intervalSeconds, trace };
}
