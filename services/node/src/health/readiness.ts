export interface ReadinessFacts {
  /** Earliest expiry in the certificate chain of this node, Unix time; null without a certificate. */
  readonly notAfterMs: number | null;
  /** Why a request for a certificate waits; null if none does. */
  readonly requestWaitsFor: string | null;
  /** Current Unix time. */
  readonly wallMs: number;
  readonly isApiOpen: boolean;
  /** Sequence number of the latest own record; 0 if there is none. */
  readonly sequence: number;
  /** ISO 8601; null while this node is connected, or the only one. */
  readonly cutOffSince: string | null;
}

export interface Readiness {
  readonly ready: boolean;
  /** Why the node is not ready or, if it is ready, what else is wrong. Empty if all is well. */
  readonly reason: string;
}

/**
 * Whether this node can serve requests, for `/readyz`. A node that is cut off says so, but is ready: it still measures its
 * machine and serves its API. If it were not, Kubernetes would stop every upgrade that changes the wire version at the first
 * pod, and a network failure would remove all pods from the Service of the API at once.
 */
export function readinessOf(facts: ReadinessFacts): Readiness {
  const { notAfterMs, requestWaitsFor, wallMs, isApiOpen, sequence, cutOffSince } = facts;
  const cause = requestWaitsFor === null ? '' : `: ${requestWaitsFor}`;
  const obstacle = (() => {
    if (notAfterMs === null) return `this node has no certificate yet${cause}`;
    // Neither peers nor API clients accept its connections any longer.
    if (wallMs > notAfterMs)
      return `the certificate of this node expired at ${new Date(notAfterMs).toISOString()}${cause}`;
    if (!isApiOpen) return 'the API is not listening yet';
    return sequence > 0 ? '' : 'this node has not published its first record yet';
  })();
  if (obstacle !== '') return { ready: false, reason: obstacle };
  const notes = [
    ...(cutOffSince === null ? [] : [`cut off since ${cutOffSince}: no connection to any other node`]),
    ...(requestWaitsFor === null ? [] : [`the certificate cannot be renewed yet${cause}`]),
  ];
  return { ready: true, reason: notes.join('; ') };
}
