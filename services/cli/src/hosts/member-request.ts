/** Requests to the API of a node, with the certificate of a member of the network. */
import { TLSSocket } from 'node:tls';
import type { Agent } from 'undici';

export interface MemberRequest {
  readonly method: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly signal: AbortSignal;
}

export interface MemberTls {
  readonly cert: string;
  readonly key: string;
  readonly ca: string | string[];
}

/**
 * Sends one request on a connection of its own, which `connection` describes or already is. It does not use `fetch`,
 * because `fetch` refuses the ports that browsers block.
 */
export async function requestMember(
  url: string,
  request: MemberRequest,
  connection: MemberTls | TLSSocket,
): Promise<Response> {
  const undici = await import('undici');
  const dispatcher = new undici.Agent({ connect: connectorOf(connection) });
  try {
    const { statusCode, body } = await undici.request(url, { ...request, dispatcher });
    return new Response(await body.text(), { status: statusCode });
  } finally {
    await dispatcher.destroy();
  }
}

function connectorOf(connection: MemberTls | TLSSocket): NonNullable<Agent.Options['connect']> {
  // undici never sends the request if a connector calls back before it has returned.
  if (connection instanceof TLSSocket) return (_, callback) => queueMicrotask(() => callback(null, connection));
  // Certificates name no hosts. Only a member of the network has a certificate under these roots.
  return { ...connection, checkServerIdentity: () => undefined };
}
