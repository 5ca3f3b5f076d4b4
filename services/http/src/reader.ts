/** Tells the readers of an API apart, so that each reader can have a quota. */
import { createHmac, randomBytes } from 'node:crypto';
import type { IncomingHttpHeaders } from 'node:http';

/** A gateway passes the key of its own client on in this header. */
export const readerHeader = 'starling-reader';

/** The secret keeps a node from guessing the addresses of a gateway's clients. */
const secret = randomBytes(16);

/**
 * Returns a key for the address and the program of a client, so a script and a browser on one machine are two readers. A client
 * can change its key at will, so the key serves fairness and never access.
 */
export function readerKeyOf({ ip, headers }: { readonly ip: string; readonly headers: IncomingHttpHeaders }): string {
  const client = JSON.stringify([ip, headers['user-agent'], headers[readerHeader]]);
  return createHmac('sha256', secret).update(client).digest('hex').slice(0, 16);
}
