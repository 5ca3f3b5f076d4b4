/**
 * Lets the owner of a host ask its node although the certificate has expired. TLS refuses an expired client certificate,
 * and `starling status` has no other one. So a node whose own certificate has expired accepts exactly that certificate,
 * and only from its own machine. The handshake still proves that the client has the key.
 */
import { X509Certificate } from 'node:crypto';
import type { Socket } from 'node:net';
import { TLSSocket } from 'node:tls';
import type { ApiOptions } from './api-types.ts';

type OwnCertificates = ReturnType<ApiOptions['tls']>;

/** Returns true if the node's certificate has expired, and the connection comes from the node's own address. */
export function mayBeExpiredOwner(socket: Socket, own: OwnCertificates, wallMs: number): boolean {
  const isLocal = socket.remoteAddress !== undefined && socket.remoteAddress === socket.localAddress;
  return isLocal && (own?.notAfterMs ?? wallMs) < wallMs;
}

export function isExpiredOwner(socket: Socket, own: OwnCertificates, wallMs: number): boolean {
  if (own === null || !(socket instanceof TLSSocket) || !mayBeExpiredOwner(socket, own, wallMs)) return false;
  return socket.getPeerX509Certificate()?.raw.equals(new X509Certificate(own.chainPem).raw) === true;
}
