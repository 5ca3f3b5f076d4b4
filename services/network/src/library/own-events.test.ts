import { encodeBatch, eventLimits, type Input, limits } from '@starling/gossip';
import { expect, it } from 'vitest';
import { VirtualTime } from '../../../telemetry/src/feature/virtual-time.fixture.ts';
import { OwnEvents } from './own-events.ts';
import { Sender } from './sender.ts';

function openEvents() {
  const time = new VirtualTime();
  const events = new OwnEvents(time.scheduler);
  const inputs: Input[] = [];
  const sender = new Sender((input) => inputs.push(input), [events]);
  const batches = () => inputs.flatMap((input) => (input.type === 'events-submitted' ? [input.events] : []));
  const outcomes: string[] = [];
  const add = (value: Uint8Array, topic = 'a') =>
    void events.add(topic, value).then(
      () => outcomes.push('accepted'),
      ({ message }: Error) => outcomes.push(message),
    );
  return { events, sender, batches, add, outcomes, time };
}

it('a burst shares one batch, and the events beyond that batch make their caller wait for a turn', async () => {
  const { sender, batches, add, outcomes, time } = openEvents();
  const buffer = Buffer.alloc(7_000);
  for (const byte of [1, 2, 3]) add(buffer.fill(byte));
  await time.advance(1);
  expect(outcomes).toEqual(['accepted', 'accepted']);
  sender.onTurn();
  await time.advance(1);
  expect(outcomes).toHaveLength(3);
  sender.onTurn();
  expect(batches().map((batch) => batch.map(({ value }) => value[0]))).toEqual([[1, 2], [3]]);
});

it('the largest batch fits in a bundle', () => {
  const { sender, batches, add } = openEvents();
  for (let index = 0; index < 200; index++) add(new Uint8Array(128), `ä${index}`);
  sender.onTurn();
  const payload = encodeBatch({ number: 2 ** 52, sinceFirstMs: 2 ** 52 }, batches()[0]!);
  expect(payload.length).toBeGreaterThan(eventLimits.batchBytes - 200);
  expect(payload.length + 160).toBeLessThan(limits.maxBundleBytes);
});

it.each([
  [8_192, 127],
  [0, 10_000],
])('a program that does not await events of %i bytes is refused after %i events', (bytes, count) => {
  const { events, add } = openEvents();
  for (let index = 0; index < count; index++) add(new Uint8Array(bytes));
  expect(() => events.add('a', new Uint8Array(bytes))).toThrow(`because ${count} events of`);
});

it('an event that gets no room in a batch is rejected after 30 s, and is never sent', async () => {
  const { sender, batches, add, outcomes, time } = openEvents();
  for (const byte of [1, 2, 3]) add(Buffer.alloc(7_000, byte));
  await time.advance(29_000);
  add(Buffer.alloc(7_000, 4));
  expect(outcomes).toHaveLength(2);
  await time.advance(2_000);
  for (let turn = 0; turn < 2; turn++) sender.onTurn();
  await time.advance(60_000);
  expect(outcomes.slice(2)).toEqual([expect.stringContaining('has waited for 30 s'), 'accepted']);
  expect(batches().map((batch) => batch.map(({ value }) => value[0]))).toEqual([[1, 2], [4]]);
});

it('a stop without a turn sends every accepted event, and rejects the other events', async () => {
  const { sender, batches, add, outcomes, time } = openEvents();
  for (let index = 0; index < 3; index++) add(new Uint8Array(7_000));
  const finished = sender.finish(time.scheduler);
  await time.advance(2_000);
  await finished;
  expect(batches().map((batch) => batch.length)).toEqual([2]);
  expect(outcomes).toEqual(['accepted', 'accepted', 'The network has stopped before this event could be sent.']);
});
