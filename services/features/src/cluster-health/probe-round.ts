/** One round of probes, and the diagnosis that follows from their answers. */
import type { HostPort } from '@starling/runtime';
import type { DnsResult } from '../probes/dns.js';
import type { ApiServerProbe } from './api-server.js';
import type { ClusterPart } from './record.js';

/** For each part, why it failed, or null if it works. A part about which the round says nothing is absent. */
export type RoundResult = Partial<Record<ClusterPart, string | null>>;

/** What earlier rounds have learned. */
export interface ProbeKnowledge {
  /** The own addresses of the API servers, behind their Service. */
  readonly endpoints: readonly HostPort[];
  readonly hasNameResolved: boolean;
}

export interface Probes {
  readonly queryDns: () => Promise<DnsResult>;
  /** Null for a pod without a token. */
  readonly apiServer: ApiServerProbe | null;
}

export const maxEndpoints = 3;

export async function runProbeRound(
  { queryDns, apiServer }: Probes,
  known: ProbeKnowledge,
): Promise<{ readonly result: RoundResult; readonly known: ProbeKnowledge }> {
  const [dnsAnswer, apiAnswer] = await Promise.all([queryDns(), apiServer?.request()]);
  // A name that has never existed points to a wrong cluster domain in the settings, and not to a fault of DNS.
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
  const connections = await Promise.all(known.endpoints.map((endpoint) => apiServer.connectsTo(endpoint)));
  // The API server accepts connections at its own address, so the Service path is broken. That also explains a DNS
  // failure.
  if (connections.includes(true)) return { result: { services: apiAnswer.reason }, known: learned };
  return { result, known: learned };
}
