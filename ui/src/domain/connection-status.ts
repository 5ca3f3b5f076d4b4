/** How current the data on the page is, and what the operator can do when the connection to the gateway or its node is lost. */
import type { UpstreamStatus } from '@starling/contract';
import { formatSince, formatSpan } from './format.ts';

/**
 * State of the WebSocket. In the last four, a new connection is being made. `refused`: the last one did not open.
 * `evicted`: the gateway closed it because too many pages are open. `protocol-error`: it was closed because of an invalid message.
 */
export type StreamState = 'connecting' | 'open' | 'reconnecting' | 'refused' | 'evicted' | 'protocol-error';

export interface ConnectionFacts {
  readonly stream: StreamState;
  /** Why the last request to the gateway failed; null if the gateway answered it. */
  readonly gatewayError: string | null;
  /** True if the gateway has refused the last request because nobody is signed in. */
  readonly isSignedOut?: boolean;
  /** Whether the gateway has answered a request since the open stream fell silent. */
  readonly hasGatewayAnswered: boolean;
  readonly upstream: UpstreamStatus | null;
  /** Name of the node whose view is shown. */
  readonly from: string;
  /** False when the gateway has no such target. */
  readonly isTarget: boolean;
  /** Page clock, milliseconds; null before the first update. */
  readonly lastUpdateMs: number | null;
  readonly sampleIntervalSeconds: number;
  readonly nowMs: number;
  /** Since when that node has had no connection to any other machine, page clock; null while it has one, or is the only node. */
  readonly cutOffSinceMs: number | null;
  /** True if that node is alone because of an expired certificate, and not because of a broken line. */
  readonly isCertificateExpired?: boolean;
}

export interface ConnectionStatus {
  readonly state: 'connecting' | 'live' | 'stale' | 'cut-off' | 'reconnecting' | 'unreachable' | 'signed-out';
  /** The problem and the next step; null while there is no problem. */
  readonly detail: string | null;
  /** True if the view of another node would not help. */
  readonly isGatewaySilent?: boolean;
}

/** Every node publishes once per sample interval, so two updates may be missing before the data counts as stale. */
const staleIntervals = 2.5;
/** A node sends its connections every two seconds, however rarely nodes publish, seconds. */
const maxStaleSeconds = 10;

const refusedText =
  'The gateway answers, but the WebSocket to it does not open. If there is a proxy in front of the gateway, configure it to pass on the headers Upgrade, Connection and Host.';

/** A frozen gateway is silent too, so the node is named only if the gateway answers. */
function describeSilence({ hasGatewayAnswered, gatewayError, from }: ConnectionFacts): string {
  if (hasGatewayAnswered) return `The gateway answers, but no updates of ${from} arrive.`;
  return gatewayError ?? 'No updates arrive from the gateway.';
}

function describeCutOff({ from, nowMs, isCertificateExpired }: ConnectionFacts, sinceMs: number): string {
  const since = formatSince(sinceMs, nowMs);
  const state =
    isCertificateExpired === true
      ? `alone since ${since}, because a certificate has expired`
      : `cut off since ${since}`;
  return `${from} has been ${state}: it has no connection to the others, so it shows their last known state.`;
}

export function connectionStatus(facts: ConnectionFacts): ConnectionStatus {
  const { stream, upstream, from, lastUpdateMs, nowMs } = facts;
  const ageSeconds = lastUpdateMs === null ? null : (nowMs - lastUpdateMs) / 1_000;
  const staleSeconds = Math.min(maxStaleSeconds, staleIntervals * Math.max(1, facts.sampleIntervalSeconds));
  const isStale = ageSeconds === null || ageSeconds > staleSeconds;
  const problem = (state: ConnectionStatus['state'], text: string): ConnectionStatus => ({
    state,
    detail: ageSeconds === null ? text : `${text} The data shown is ${formatSpan(ageSeconds)} old.`,
  });
  if (stream !== 'open' && facts.isSignedOut === true) return problem('signed-out', 'Sign in to see the network.');
  if (stream !== 'open' && !facts.isTarget)
    return problem('unreachable', `The gateway has no target named ${from}. Choose another view.`);
  if (stream === 'protocol-error')
    return problem(
      'reconnecting',
      `${from} sent data that this page cannot read. Reconnecting; if this continues, reload the page to get its current version.`,
    );
  if (stream === 'evicted')
    return problem(
      'reconnecting',
      'Too many pages are open, so the gateway disconnected this one. Close unused pages. This page reconnects within a minute.',
    );
  if (stream === 'reconnecting' || stream === 'refused') {
    const reason =
      facts.gatewayError ?? (stream === 'refused' ? refusedText : 'The connection to the gateway was lost.');
    // Without data, the page has the title "Reconnecting".
    const text = ageSeconds === null ? reason : `${reason} Reconnecting.`;
    return isStale ? problem('reconnecting', text) : { state: 'reconnecting', detail: null };
  }
  if (upstream?.state === 'unreachable')
    return problem('unreachable', `${from} has not answered since ${formatSince(Date.parse(upstream.since), nowMs)}.`);
  if (ageSeconds === null) return { state: 'connecting', detail: `Waiting for the first update from ${from}.` };
  if (isStale) return { ...problem('stale', describeSilence(facts)), isGatewaySilent: !facts.hasGatewayAnswered };
  if (facts.cutOffSinceMs === null) return { state: 'live', detail: null };
  return { state: 'cut-off', detail: describeCutOff(facts, facts.cutOffSinceMs) };
}
