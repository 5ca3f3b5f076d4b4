/** The services that get the notifications of the fleet: a chat for people, and a webhook for programs. */
import type { Finding } from '@starling/monitor/api';
import type { ReceiverTransport } from '../../../services/monitor/src/core/feature/receiver-transport.ts';
import { DeliveryError } from '../../../services/monitor/src/alerting/notifications/delivery-queue.ts';
import type { Machine } from './machine.ts';
import type { VirtualProcess } from './time.ts';

/** One request that a receiver has accepted. */
export interface Delivery {
  /** The time since the start of the fleet. */
  readonly atMs: number;
  readonly sender: string;
  /** The type of the receiver, such as `slack` or `webhook`; `heartbeat` for a heartbeat. */
  readonly type: string;
  readonly host: string;
  readonly body: string;
}

export interface WebhookBody {
  readonly text: string;
  readonly title: string;
  readonly status: string;
  readonly sender: string;
  readonly findings: readonly (Finding & {
    readonly note?: string;
    readonly endNote?: string;
    readonly durationSeconds?: number;
  })[];
  /** The findings that have the other status. */
  readonly missed: WebhookBody['findings'];
}

export class Receivers {
  readonly deliveries: Delivery[] = [];
  /** The hosts, such as `chat.example`, that answer with the status 503. */
  readonly failing = new Set<string>();
  /** The senders that reach no receiver. */
  readonly blockedSenders = new Set<string>();
  /** The senders that do not reach one host, such as `host-1>chat.example`. */
  readonly blockedPaths = new Set<string>();
  /** The hosts with a private address, which a sender reaches without its line. */
  readonly localHosts = new Set(['alerts.monitoring']);
  responseMs = 50;
  onDelivery: ((delivery: Delivery) => unknown) | undefined;

  /** Whether the receiver on this host would accept a request of the sender now. */
  accepts(sender: string, host: string): boolean {
    return !this.failing.has(host) && !this.blockedSenders.has(sender) && !this.blockedPaths.has(`${sender}>${host}`);
  }

  transportOf(machine: Machine, process: VirtualProcess): ReceiverTransport {
    const { name, timeline, network } = machine;
    const deliver = async (type: string, { hostname: host }: URL, body: string): Promise<void> => {
      const isFailing = !this.accepts(name, host) || !(network.hasLine(machine) || this.localHosts.has(host));
      const delivery = { atMs: timeline.nowMs, sender: name, type, host, body };
      if (!isFailing) this.deliveries.push(delivery);
      if (!isFailing) this.onDelivery?.(delivery);
      await process.sleep(this.responseMs);
      if (isFailing) throw new DeliveryError('HTTP status 503');
    };
    return {
      send: async (sink, request) => {
        for (let next: typeof request | undefined = request; next !== undefined; next = next.next)
          await deliver(sink.receiver.type, sink.url(), textOf(next));
      },
      reaches: async (sink) =>
        (network.hasLine(machine) || this.localHosts.has(sink.url().hostname)) &&
        !this.blockedSenders.has(name) &&
        !this.blockedPaths.has(`${name}>${sink.url().hostname}`),
      isLocal: (sink) => this.localHosts.has(sink.url().hostname),
      call: (address) => deliver('heartbeat', address.url(), ''),
    };
  }
}

/** ntfy gets its title in a header, and shows that title above the body. */
function textOf({
  headers,
  body,
}: {
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
}): string {
  return headers['title'] === undefined ? body : `${headers['title']}\n${body}`;
}
