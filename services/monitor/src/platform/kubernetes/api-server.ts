/**
 * The interface for probing the Kubernetes API server. `services/monitor/src/watchers/api-server-probe.ts` implements
 * it.
 */
import type { HostPort } from '@starling/runtime';

export type ApiServerAnswer =
  /** `endpoints` are the API servers' direct addresses, behind their Service; empty if RBAC forbids reading them. */
  | { readonly ok: true; readonly endpoints: readonly HostPort[] }
  /**
   * A failed request to the API server. `stage` says where it failed: resolving the name, connecting, or awaiting the
   * answer.
   */
  | { readonly ok: false; readonly stage: 'resolve' | 'connect' | 'answer'; readonly reason: string };

/** Probes the Kubernetes API server. Failures are returned as values, so the promises never reject. */
export interface ApiServerProbe {
  /**
   * False if pods get a host name for the API server instead of the address of its Service, as on some managed
   * clusters.
   */
  readonly usesServiceAddress: boolean;
  /**
   * Requests a small object from the API server over a new connection. An old connection would hide broken kube-proxy
   * rules.
   */
  request(): Promise<ApiServerAnswer>;
}
