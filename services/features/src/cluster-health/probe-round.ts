/** Probes cluster DNS and the Kubernetes API server once, and works out from the answers which component is broken. */
import type { HostPort } from '@starling/runtime';
import type { DnsResult } from '../shared/probes/dns.js';
import type { ApiServerProbe } from '../shared/kubernetes/api-server.js';
import type { ClusterPart } from './record.js';

/**
 * For each of cluster DNS, Services and the API server: why the probe failed, or null if it passed. A component is
 * absent if the probes could not tell.
 */
export type RoundResult = Partial<Record<ClusterPart, string | null>>;

/** What earlier probes have learned about the Kubernetes cluster, and what later probes need for their diagnosis. */
export interface ProbeKnowledge {
  /** The direct addresses of the Kubernetes API servers, behind their Service. */
  readonly endpoints: readonly HostPort[];
  readonly hasNameResolved: boolean;
}

export interface Probes {
  readonly queryDns: () => Promise<DnsResult>;
  /** Returns true if a TCP connection to the endpoint opens. */
  readonly connectsTo: (endpoint: HostPort) => Promise<boolean>;
  /** Probes the Kubernetes API server. Null if the pod has no service account token. */
  readonly apiServer: ApiServerProbe | null;
}

export const maxEndpoints = 3;

export async function runProbeRound(
  { queryDns, connectsTo, apiServer }: Probes,
  known: ProbeKnowledge,
): Promise<{ readonly result: RoundResult; readonly known: ProbeKnowledge }> {
  const [dnsAnswer, apiAnswer] = await Promise.all([queryDns(), apiServer?.request()]);
  // If DNS answers "no such name" and the test name has never resolved, DNS itself works. The Kubernetes cluster domain
  // is just configured wrongly, so report no DNS failure.
  const dns = dnsAnswer.ok || (dnsAnswer.isAnswered && !known.hasNameResolved) ? null : dnsAnswer.reason;
  const learned: ProbeKnowledge = {
    endpoints: apiAnswer?.ok === true ? apiAnswer.endpoints.slice(0, maxEndpoints) : known.endpoints,
    hasNameResolved: known.hasNameResolved || dnsAnswer.ok,
  };
  if (apiServer === null || apiAnswer === undefined || (!apiAnswer.ok && apiAnswer.stage === 'resolve'))
    return { result: { dns }, known: learned };
  const result: RoundResult = { dns, 'api-server': apiAnswer.ok ? null : apiAnswer.reason };
  if (!apiServer.usesServiceAddress) return { result, known: learned };
  if (apiAnswer.ok || apiAnswer.stage === 'answer') return { result: { ...result, services: null }, known: learned };
  const connections = await Promise.all(known.endpoints.map((endpoint) => connectsTo(endpoint)));
  // The Kubernetes API server answers at its direct address but not at its Service address, so Service routing is
  // broken. Cluster DNS is reached through a Service too, so do not report its failure as a second fault.
  if (connections.includes(true)) return { result: { services: apiAnswer.reason }, known: learned };
  return { result, known: learned };
}
