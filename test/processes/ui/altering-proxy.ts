/** A proxy between a browser and the gateway of a test. It alters, refuses or withholds what the gateway sends. */
import http from 'node:http';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';
import type { ChangesMessage, SnapshotMessage, StreamMessage } from '@starling/contract';
import { WebSocket, WebSocketServer } from 'ws';

/** The members may be changed at any time. */
export interface ProxyFaults {
  /** Changes the body of a JSON answer in place. */
  alterAnswer?: ((path: string, body: never) => void) | undefined;
  /** Changes a message of the stream in place. */
  alterMessage?: ((message: SnapshotMessage | ChangesMessage) => void) | undefined;
  /** Requests for these paths get the status 502. */
  failing?: RegExp | undefined;
  /** The connections stay open, but the stream, or everything, is withheld. */
  frozen?: 'stream' | 'everything' | undefined;
}

export interface AlteringProxy {
  readonly url: string;
  readonly faults: ProxyFaults;
  /** Ends the open streams. They cannot open again while `failing` matches their path. */
  cutStreams(): void;
  close(): Promise<void>;
}

export async function startAlteringProxy(target: string, faults: ProxyFaults = {}): Promise<AlteringProxy> {
  const server = http.createServer((request, response) => {
    const url = new URL(request.url ?? '/', target);
    if (faults.frozen === 'everything') return;
    if (faults.failing?.test(url.pathname) === true) return void response.writeHead(502).end();
    const headers = { ...request.headers, 'accept-encoding': 'identity' };
    const relay = async (answer: http.IncomingMessage): Promise<void> => {
      let body = await buffer(answer);
      if (answer.statusCode === 200 && answer.headers['content-type']?.includes('json') === true) {
        const parsed: unknown = JSON.parse(body.toString());
        faults.alterAnswer?.(url.pathname, parsed as never);
        body = Buffer.from(JSON.stringify(parsed));
      }
      const { 'content-length': _length, 'transfer-encoding': _encoding, ...kept } = answer.headers;
      response.writeHead(answer.statusCode ?? 502, kept).end(body);
    };
    const fail = (): void => void response.destroy();
    http.get(url, { headers }, (answer) => void relay(answer).catch(fail)).on('error', fail);
  });
  const streams = new WebSocketServer({ server, verifyClient: () => faults.failing?.test('/v1/stream') !== true });
  streams.on('connection', (page, { url = '', headers: { host = '', origin = '' } }) => {
    const gateway = new WebSocket(new URL(url, target.replace('http', 'ws')), { headers: { host, origin } });
    gateway.on('message', (data: Buffer) => {
      if (faults.frozen !== undefined) return;
      const message = JSON.parse(data.toString()) as StreamMessage;
      if (message.type === 'snapshot' || message.type === 'changes') faults.alterMessage?.(message);
      page.send(JSON.stringify(message));
    });
    gateway.on('error', () => undefined).on('close', () => page.terminate());
    page.on('error', () => undefined).on('close', () => gateway.terminate());
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const cutStreams = (): void => streams.clients.forEach((page) => page.terminate());
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    faults,
    cutStreams,
    close: async () => {
      cutStreams();
      await new Promise((resolve) => server.close(resolve).closeAllConnections());
    },
  };
}
