/** A plain HTTP server that is the webhook of nodes. */
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { Finding } from '@starling/monitor/api';

export interface ReceivedNotification {
  readonly text: string;
  readonly status: 'begun' | 'ended';
  readonly sender: string;
  readonly findings: readonly Finding[];
}

export class NotificationServer {
  /** In the order in which they arrived. */
  readonly messages: ReceivedNotification[] = [];
  /** Called before the message is added. */
  onMessage: (message: ReceivedNotification) => void = () => undefined;
  readonly #server: Server;

  private constructor() {
    this.#server = createServer((request, response) => {
      let body = '';
      request.setEncoding('utf8').on('data', (part: string) => (body += part));
      request.on('end', () => {
        const message = JSON.parse(body) as ReceivedNotification;
        this.onMessage(message);
        this.messages.push(message);
        response.end();
      });
    });
  }

  static async open(): Promise<NotificationServer> {
    const opened = new NotificationServer();
    await new Promise<void>((resolve) => opened.#server.listen(0, resolve));
    return opened;
  }

  get port(): number {
    return (this.#server.address() as AddressInfo).port;
  }

  get texts(): string[] {
    return this.messages.map(({ text }) => text);
  }

  /** Messages about a node. `cause` is that of the finding, such as `missing`. */
  about(name: string, cause: string, status: ReceivedNotification['status'] = 'begun'): ReceivedNotification[] {
    return this.messages.filter(
      (message) =>
        message.status === status &&
        message.findings.some((finding) => finding.name === name && finding.cause === cause),
    );
  }

  close(): void {
    this.#server.close();
    this.#server.closeAllConnections();
  }
}
