/** Makes the terminal of a local cluster a receiver. The nodes send their real messages to it, in the plain format of ntfy. */
import { randomUUID } from 'node:crypto';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { printable } from '@starling/contract';

export interface TerminalReceiver {
  /** An item of STARLING_NOTIFY. Its path is random, so that other users of the machine cannot write to the terminal. */
  readonly address: string;
  readonly close: () => void;
}

/** A node sends at most 4,000 bytes to ntfy. */
const maxBodyLength = 8_192;

/** Listens on loopback, and passes the lines of each message to `show`. */
export async function openTerminalReceiver(show: (lines: readonly string[]) => void): Promise<TerminalReceiver> {
  const path = `/${randomUUID()}`;
  const server = createServer((request, response) => {
    if (request.method !== 'POST' || request.url !== path) return void response.writeHead(404).end();
    let body = '';
    request.setEncoding('utf8').on('data', (part: string) => (body = (body + part).slice(0, maxBodyLength)));
    request.on('end', () => {
      const { title = '', click } = request.headers;
      const links = click === undefined ? [] : [`Open: ${String(click)}`];
      show([decodeTitle(String(title)), ...body.split('\n'), ...links].map((line) => printable(line)));
      response.end();
    });
  });
  await new Promise<void>((resolve, reject) => server.once('error', reject).listen(0, '127.0.0.1', resolve));
  return {
    address: `terminal=ntfy:http://127.0.0.1:${(server.address() as AddressInfo).port}${path}`,
    close: () => server.close().closeAllConnections(),
  };
}

/** A title with other characters than ASCII is encoded by RFC 2047. */
function decodeTitle(header: string): string {
  const encoded = /^=\?UTF-8\?B\?(.*)\?=$/.exec(header)?.[1];
  return encoded === undefined ? header : Buffer.from(encoded, 'base64').toString();
}
