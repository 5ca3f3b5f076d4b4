/** One server with several chat channels, each under a path of its own, as Slack has them. */
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { onTestFinished } from 'vitest';
import { checksumOf } from '../../../services/monitor/src/alerting/notifications/address-checksum.ts';

export interface Channel {
  readonly address: string;
  /** The kind of each accepted message about a queue, such as `Warning` or `Resolved`. */
  readonly told: string[];
  isFailing: boolean;
}

/** The two channels have equal checksums if `collide` is set, and otherwise different checksums. */
export async function serveTwoChannels(finished = onTestFinished, collide = false): Promise<[Channel, Channel]> {
  const channels = new Map<string, Channel>();
  const server = createServer((request, response) => {
    void text(request).then((body) => {
      const channel = channels.get(request.url ?? '');
      if (channel?.isFailing !== false) return void response.writeHead(503).end();
      const kind = /(Warning|Resolved|Began and ended): [^"]*Queue/.exec(body)?.[1];
      if (kind !== undefined) channel.told.push(kind);
      response.end('ok');
    });
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  finished(() => server.close().closeAllConnections());
  const urlOf = (path: string): URL => new URL(path, `http://127.0.0.1:${(server.address() as AddressInfo).port}`);
  const paths = Array.from({ length: 10_000 }, (_, i) => `/b${i}`);
  const other = paths.find((path) => (checksumOf(urlOf(path)) === checksumOf(urlOf('/a'))) === collide) ?? '';
  for (const path of ['/a', other])
    channels.set(path, { address: `slack:${urlOf(path).href}`, told: [], isFailing: false });
  return [...channels.values()] as [Channel, Channel];
}
