/** Who sends a request to the API, and whether that client may change something. */
import type { Socket } from 'node:net';
import { TLSSocket } from 'node:tls';
import { type ApiClient, parsePerson, type Person, personHeader, ProblemError, soleUriOf } from '@starling/contract';
import { decodeCertificate } from '@starling/gossip';
import { keyIdOf } from '@starling/runtime/certificates';
import type { FastifyRequest } from 'fastify';
import { maySeeConnections } from './connection-privacy.ts';

/** Only a gateway stands behind a proxy, so another member cannot claim that a proxy has authenticated the name. */
export function senderOf({ raw, headers }: FastifyRequest): {
  readonly client: ApiClient | undefined;
  readonly person: Person | undefined;
} {
  const client = clientOf(raw.socket);
  const person = parsePerson(headers[personHeader]);
  return { client, person: person?.source === 'proxy' && !client?.name.startsWith('gateway/') ? undefined : person };
}

/** Returns the holder of the client certificate. Returns undefined without TLS, which only loopback allows. */
function clientOf(socket: Socket): ApiClient | undefined {
  const certificate = socket instanceof TLSSocket ? socket.getPeerX509Certificate() : undefined;
  const decoded = certificate && decodeCertificate(certificate.raw);
  if (!decoded) return undefined;
  const name = (soleUriOf(certificate) ?? '').replace(/^spiffe:\/\/[^/]*\//, '');
  return { name, key: keyIdOf(decoded) };
}

/** Lets only a gateway and the certificate of this node act. Another member could otherwise act in this node's name. */
export function requireTrustedClient(socket: Socket, ownChainPem: string | undefined): void {
  if (maySeeConnections(socket, ownChainPem)) return;
  throw new ProblemError(
    'certificate-refused',
    'Only a gateway and the certificate of this node may act here, because STARLING_API_ACTIONS_FOR_MEMBERS is false. Ask your own node.',
  );
}
