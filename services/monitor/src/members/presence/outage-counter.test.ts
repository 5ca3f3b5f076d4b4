import type { EngineEvent } from '@starling/gossip';
import { expect, it } from 'vitest';
import { OutageCounter } from './outage-counter.ts';

/** Loses the only peer for five seconds, and returns the published count of outages. */
function losePeer(counter: OutageCounter, atMs: number): number | undefined {
  const send = (event: object, afterMs: number) =>
    counter.onEvent(event as EngineEvent, { monotonicMs: atMs + afterMs, wallMs: atMs + afterMs });
  send({ type: 'peer-down', connection: 1, peer: 'peer' }, 0);
  send({ type: 'peer-up', connection: 1 }, 5_000);
  return send({ type: 'bundle-merged', origin: 'peer', bundle: { incarnation: 1 }, ageMs: 0 }, 5_100)?.count;
}

it('a node that loses its peers by its own stall counts no outage of its connection', () => {
  const counter = new OutageCounter(() => new Map([['peer', 1]]));
  counter.onStall(60_000);
  expect(losePeer(counter, 60_010)).toBeUndefined();
  expect(losePeer(counter, 120_000)).toBe(1);
});

it('an outage counts once although the first connection after the outage is replaced at once', () => {
  const counter = new OutageCounter(() => new Map([['peer', 1]]));
  const send = (event: object, atMs: number) =>
    counter.onEvent(event as EngineEvent, { monotonicMs: atMs, wallMs: atMs });
  const record = { type: 'bundle-merged', origin: 'peer', bundle: { incarnation: 1 }, ageMs: 0 };
  send({ type: 'peer-down', connection: 1, peer: 'peer' }, 1_000);
  send({ type: 'peer-up', connection: 2 }, 20_000);
  send({ type: 'peer-down', connection: 2, peer: 'peer' }, 20_002);
  send({ type: 'peer-up', connection: 3 }, 20_002);
  expect(send(record, 20_010)).toEqual({ count: 1, sinceMs: 1_000 });
  expect(send(record, 21_000)).toBeNull();
});
