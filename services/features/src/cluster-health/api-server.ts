/** What this feature needs of the Kubernetes API. `services/node/src/kubernetes/api-server-probe.ts` provides it. */
import type { HostPort } from '@starling/runtime';

export type ApiServerAnswer =
  /** `endpoints` are the own addresses of the API servers; empty if the role does not permit reading them. */
  | { readonly ok: true; readonly endpoints: readonly HostPort[] }
  /** `stage` says how far the request got: to resolving the host name, to connecting, or to awaiting the answer. */
  | { readonly ok: false; readonly stage: 'resolve' | 'connect' | 'answer'; readonly reason: string };

/** Neither method rejects. */
export interface ApiServerProbe {
  /**
   * False if pods get a host name for the API server instead of the address of its Service, as on some managed
   * clusters.
   */
  readonly usesServiceAddress: boolean;
  /** Reads one small object over a new connection. An old connection would survive the loss of kube-proxy's rules. */
  request(): Promise<ApiServerAnswer>;
  /** Returns true if a TCP connection to the endpoint opens. */
  connectsTo(endpoint: HostPort): Promise<boolean>;
}
