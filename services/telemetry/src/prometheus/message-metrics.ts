/** Counts the messages between peers. Labelled counters of prom-client are slow, so they get the totals at each scrape. */
import type { EngineEvent } from '@starling/gossip';
import type { Registry } from '@starling/http';
import { Counter } from 'prom-client';

type MessageEvent = Extract<EngineEvent, { type: 'message-counted' }>;
type Totals = Record<'messages' | 'bytes' | 'bundles', number>;

/** Returns the function that counts a message. */
export function addMessageMetrics(registry: Registry): (event: MessageEvent) => void {
  const totalsByKind = { sent: new Map<string, Totals>(), received: new Map<string, Totals>() };
  const addCounter = (name: string, help: string, field: keyof Totals): Counter =>
    new Counter({
      name,
      help,
      labelNames: ['direction', 'kind'],
      registers: [registry],
      collect(): void {
        this.reset();
        for (const [direction, byKind] of Object.entries(totalsByKind))
          for (const [kind, totals] of byKind) this.inc({ direction, kind }, totals[field]);
      },
    });
  addCounter('starling_messages_total', 'Messages between peers, by direction and kind', 'messages');
  addCounter('starling_message_bytes_total', 'Size of messages between peers, by direction and kind', 'bytes');
  addCounter('starling_message_records_total', 'Bundles in messages between peers, by direction and kind', 'bundles');
  return ({ direction, kind, bytes, bundles }) => {
    const byKind = totalsByKind[direction];
    let totals = byKind.get(kind);
    if (totals === undefined) byKind.set(kind, (totals = { messages: 0, bytes: 0, bundles: 0 }));
    totals.messages += 1;
    totals.bytes += bytes;
    totals.bundles += bundles;
  };
}
