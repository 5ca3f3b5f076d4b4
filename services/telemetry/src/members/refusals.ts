/**
 * The only reader of the reasons with which connections were closed (PROTOCOL 7.3). A peer of any release sends its
 * reason as a text.
 */

export const foreignRootRefusal =
  'the nodes that answer have a root certificate that it does not trust. If the root was replaced, this machine needs a certificate of the new root';

/**
 * Maps the reason why a connection was closed to a message for users. The reason itself is never shown, because the
 * remote side chooses its text.
 */
const refusals: readonly (readonly [RegExp, string])[] = [
  [
    /^closed by the other side: its certificate belongs to another node/,
    'its peers reject it, because its certificate belongs to another node. Give this machine a certificate of its own, or wait until that node has been gone for 10 minutes',
  ],
  [
    /^closed by the other side: revoked/,
    'its peers reject it, because it was revoked. To return, it needs "starling leave" and a new invitation',
  ],
  [/^(closed by the other side: )?wrong cluster/, 'its seeds belong to a network with another name'],
  [
    /^closed by the other side: its certificate is not trusted here: unknown cross-signature/,
    'its peers reject its certificate, because they trust only the new root. Remove the cross-signature from its tls.crt: the certificate that has the name of the new root, and the old root as its issuer',
  ],
  [
    /^its certificate is not trusted here: unknown cross-signature/,
    'it rejects the certificates of its peers, because it trusts only the new root. Remove the cross-signature from their tls.crt: the certificate that has the name of the new root, and the old root as its issuer',
  ],
  [
    /^closed by the other side: (credential |TLS alert |ERR_SSL_|its certificate is not trusted)/,
    'its peers reject its certificate. Compare the root certificates and the clocks',
  ],
  // The first reason comes from QUIC, and the second from TCP.
  [/^(refused here: TLS alert 48|its certificate is not trusted here)/, foreignRootRefusal],
  [/^credential /, 'it rejects the certificates of its peers. Compare the root certificates and the clocks'],
];

/**
 * If a connection was closed because one end rejected the other, returns a message with the cause and the remedy.
 * Otherwise returns null.
 */
export function describeRefusal(closeReason: string): string | null {
  return refusals.find(([pattern]) => pattern.test(closeReason))?.[1] ?? null;
}

/**
 * Returns true if this node has rejected a certificate. The node's own certificate proves no fault, since address
 * translation may lead back to the node.
 */
export function isRefusedHere(closeReason: string): boolean {
  return /^(?:refused here: TLS alert|certificate refused: (?!ourselves))/.test(closeReason);
}

/** Removes text chosen by the remote side, which is logged at level debug only. Keeps the number of a TLS alert. */
export function withoutPeerText(reason: string): string {
  const closed = /^closed by the other side(: TLS alert \d{1,3})?/.exec(reason);
  if (closed === null) return reason;
  return closed[1] === undefined ? closed[0] : `${closed[0]} (it rejects the certificate of this node)`;
}
