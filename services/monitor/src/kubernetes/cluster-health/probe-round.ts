/** Probes the parts of the cluster once, and works out from the answers which part is broken. */
import type { HostPort } from '@starling/runtime';
import type { FeatureContext } from '../../core/feature/feature.ts';
import type { ApiServerProbe } from '../../platform/kubernetes/api-server.ts';
import type { ProbeResult, Probes } from '../../platform/probes/probes.ts';
import type { Attempt } from '../../core/verdicts/attempts.ts';
import type { Part } from './details-record.ts';

export interface PartResult {
  /** Why the part could not be used in this round; null if it could. */
  readonly failure: string | null;
  /**
   * What the failure of an optional part says about whether the cluster has that part. Without this field, the failure counts
   * only if this node has seen the part before.
   *
   * - `proven`: the part's own program has answered.
   * - `possible`: the failure also counts if another machine of the cluster has seen the part.
   * - `unlikely`: the part is absent unless this node has seen the part since its start.
   * - `disproven`: another program has answered.
   */
  readonly presence?: 'proven' | 'possible' | 'unlikely' | 'disproven';
  /** The single attempts of a part that can be slow or unreliable. */
  readonly attempts?: readonly Attempt[];
}

/** A part is absent if the probes could not tell. */
export type RoundResult = { readonly [Name in Part]?: PartResult | undefined };

/** What earlier probes have learned about the Kubernetes cluster, and what later probes need for their diagnosis. */
export interface ProbeKnowledge {
  /** The direct addresses of the Kubernetes API servers, behind their Service. */
  readonly endpoints: readonly HostPort[];
  readonly hasNameResolved: boolean;
}

export interface RoundOptions {
  readonly probes: Probes;
  readonly clock: FeatureContext['clock'];
  /** The DNS domain of the cluster. */
  readonly domain: string;
  /** The address of this pod's machine, at which kube-proxy answers. */
  readonly hostIp: string | null;
  /** Probes the Kubernetes API server. Null if the pod has no service account token. */
  readonly apiServer: ApiServerProbe | null;
}

export const maxEndpoints = 3;
/** One query in a round would notice a loss of packets only after minutes. */
const dnsQueries = 3;
/** A query is repeated after 2 s, so an answer that takes this long has needed a second try. */
const dnsRetryMs = 1_900;
/** Every working resolver denies this name (RFC 6761), so the probe depends on nobody's domain. */
const upstreamName = 'starling.invalid';
const kubeProxyPort = 10_256;

// oxlint-disable-next-line complexity
export async function runProbeRound(
  options: RoundOptions,
  known: ProbeKnowledge,
): Promise<{ readonly result: RoundResult; readonly known: ProbeKnowledge }> {
  const { probes, clock, apiServer, hostIp } = options;
  const [{ hasResolved, ...dns }, upstream, api, kubeProxy] = await Promise.all([
    probeDns(options, known),
    probes.queryDns({ name: upstreamName }),
    apiServer && timed(clock, apiServer.request()),
    // kube-proxy answers with 503 if its rules are outdated. Unlike /healthz, /livez ignores that a Node is being removed.
    hostIp === null
      ? null
      : probes.probe({
          target: { protocol: 'http', host: hostIp, port: kubeProxyPort, path: '/livez' },
          timeoutMs: 4_000,
          contains: 'lastUpdated',
        }),
  ]);
  const learned: ProbeKnowledge = {
    endpoints: api?.ok === true ? api.endpoints.slice(0, maxEndpoints) : known.endpoints,
    hasNameResolved: known.hasNameResolved || hasResolved,
  };
  // A lost query says nothing about the upstream servers, and kube-proxy cannot update its rules without the API server.
  const isDnsSound = dns.attempts?.every(({ hasFailed }) => !hasFailed) === true;
  const result: RoundResult = {
    dns,
    'upstream-dns': isDnsSound ? { failure: upstream.ok || upstream.isAnswered ? null : upstream.reason } : undefined,
    'kube-proxy': kubeProxy !== null && api?.ok !== false ? resultOfKubeProxy(kubeProxy) : undefined,
  };
  if (apiServer === null || api === null || (!api.ok && api.stage === 'resolve')) return { result, known: learned };
  const failure = api.ok ? null : api.reason;
  const withApi = {
    ...result,
    'api-server': { failure, attempts: [{ hasFailed: !api.ok, durationMs: api.durationMs }] },
  };
  if (!apiServer.usesServiceAddress) return { result: withApi, known: learned };
  if (api.ok || api.stage === 'answer') return { result: { ...withApi, services: { failure: null } }, known: learned };
  const connections = await Promise.all(
    known.endpoints.map(({ host, port }) =>
      probes.probe({ target: { protocol: 'tcp', host, port, path: '' }, timeoutMs: 2_500 }),
    ),
  );
  // The Kubernetes API server answers at its direct address but not at its Service address, so Service routing is
  // broken. Cluster DNS is reached through a Service too, so do not report its failure as a second fault.
  const isServiceBroken = connections.some(({ outcome }) => outcome === 'passed');
  return { result: isServiceBroken ? { services: { failure } } : withApi, known: learned };
}

/** kube-proxy answers with 200 or 503. Its replacements, such as Cilium and OVN, bind the same port and answer with 404. */
function resultOfKubeProxy({ outcome, status }: ProbeResult): PartResult {
  if (outcome === 'passed') return { failure: null };
  if (status === 503) return { failure: outcome, presence: 'proven' };
  if (outcome === 'wrong-status' || outcome === 'content-missing') return { failure: outcome, presence: 'disproven' };
  return { failure: outcome, presence: outcome === 'response-timeout' ? 'possible' : 'unlikely' };
}

async function probeDns(
  { probes, clock, domain }: RoundOptions,
  known: ProbeKnowledge,
): Promise<PartResult & { readonly hasResolved: boolean }> {
  const name = `kubernetes.default.svc.${domain}`;
  const answers = await Promise.all(Array.from({ length: dnsQueries }, () => timed(clock, probes.queryDns({ name }))));
  // If DNS answers "no such name" and the test name has never resolved, DNS itself works. The Kubernetes cluster domain
  // is just configured wrongly, so report no DNS failure.
  const failures = answers.map((answer) =>
    answer.ok || (answer.isAnswered && !known.hasNameResolved) ? null : answer.reason,
  );
  // A second try hides a lost query. But if every answer is late, the server is slow.
  const isAllLate = answers.every(({ durationMs }) => durationMs >= dnsRetryMs);
  return {
    failure: failures.includes(null) ? null : (failures[0] ?? null),
    attempts: answers.map(({ durationMs }, i) => ({
      hasFailed: failures[i] !== null || (durationMs >= dnsRetryMs && !isAllLate),
      durationMs,
    })),
    hasResolved: answers.some(({ ok }) => ok),
  };
}

async function timed<Answer>(
  clock: RoundOptions['clock'],
  request: Promise<Answer>,
): Promise<Answer & { readonly durationMs: number }> {
  const startMs = clock.now().monotonicMs;
  const answer = await request;
  return { ...answer, durationMs: clock.now().monotonicMs - startMs };
}
