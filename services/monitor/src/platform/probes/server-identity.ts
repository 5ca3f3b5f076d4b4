/** Reads the certificate of a TLS server and the result of its verification, also from a handshake that fails later. */
import type { DetailedPeerCertificate, PeerCertificate, TLSSocket } from 'node:tls';

export interface ServerIdentity {
  readonly leaf: DetailedPeerCertificate;
  /** The code of the failed verification, such as `CERT_HAS_EXPIRED`; null for a valid certificate. */
  readonly errorCode: string | null;
}

/** Node.js verifies a chain with this undocumented method, but only after a complete handshake. */
interface SocketInternals {
  readonly ssl?: { readonly verifyError?: () => NodeJS.ErrnoException | null | undefined };
}

export function identityAfterHandshake(socket: TLSSocket): ServerIdentity {
  return {
    leaf: socket.getPeerCertificate(true),
    errorCode: socket.authorized ? null : String(socket.authorizationError),
  };
}

/** Returns null if the server has not shown its certificate yet, or if this Node.js cannot verify it this early. */
export function identityDuringHandshake(
  socket: TLSSocket,
  checkName: (leaf: PeerCertificate) => NodeJS.ErrnoException | undefined,
): ServerIdentity | null {
  const { ssl } = socket as SocketInternals;
  const leaf = socket.getPeerCertificate(true);
  if (ssl?.verifyError === undefined || !Object.hasOwn(leaf, 'raw')) return null;
  const error = ssl.verifyError() ?? checkName(leaf);
  return { leaf, errorCode: error === undefined ? null : (error.code ?? error.message) };
}
