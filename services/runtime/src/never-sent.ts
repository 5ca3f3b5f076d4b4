/** The codes of Node.js, OpenSSL and undici for a connection that has failed before its handshake was complete. */
const handshakeErrors = /CERT|^UNABLE_TO_|WRONG_VERSION|PACKET_LENGTH|CONNECT_TIMEOUT/;

/** Returns true if a request has failed before it had a connection, so that no server can have acted on the request. */
export function wasNeverSent(error: unknown): boolean {
  if (!(error instanceof Error)) return false;
  if (error instanceof AggregateError) return error.errors.every(wasNeverSent);
  const { syscall, code = '' } = error as NodeJS.ErrnoException;
  return syscall === 'connect' || syscall === 'getaddrinfo' || handshakeErrors.test(code) || wasNeverSent(error.cause);
}
