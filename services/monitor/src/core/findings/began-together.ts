/**
 * Two events began together if their starts differ by at most one of these times. Each time follows from how often the
 * events are observed.
 */
export const togetherMs = {
  /** The losses of several peers, which the failure detector notices within seconds. */
  lostPeers: 10_000,
  /** The failures of two parts of a Kubernetes cluster, which one round of probes tests. */
  clusterParts: 20_000,
  /** The failed attempts of several clients. A node with failed attempts scans its sockets every 15 s. */
  failedAttempts: 30_000,
  /** A cause and its victim, which allows for one round of probes. */
  causeAndVictim: 35_000,
  /** The restarts of a container and the closing of a port. */
  containerAndPort: 90_000,
  /** The readiness probes of the callers of one Kubernetes Service. */
  readinessProbes: 90_000,
  /** The failed probe of a site and its failed requests, for which a quiet site must first get visitors. */
  probeAndRequests: 15 * 60_000,
  /** A rollout reaches its machines one after the other, and spreads a fault over them within this time. */
  machines: 15 * 60_000,
} as const;
