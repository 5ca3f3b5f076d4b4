import { setImmediate } from 'node:timers/promises';
import { encodeBatch } from '@starling/gossip';
import { expect, it } from 'vitest';
import { VirtualTime } from '../../../telemetry/src/feature/virtual-time.fixture.ts';
import type { Broadcast } from './api.ts';
import { EventListeners } from './event-listeners.ts';

function openListeners() {
  const errors: string[] = [];
  const time = new VirtualTime();
  const listeners = new EventListeners((id) => ({ id, name: id, labels: {}, state: 'alive' }), {
    scheduler: time.scheduler,
    onError: ({ message }) => errors.push(message),
  });
  const receive = (topic: string, byte: number, bytes = 1, origin = 'a'): Promise<void> => {
    const batch = encodeBatch({ number: 1, sinceFirstMs: 0 }, [{ topic, value: new Uint8Array(bytes).fill(byte) }]);
    listeners.onEvent({ type: 'events-received', origin, batch });
    return setImmediate();
  };
  const follow = (topic: string, act: (event: Broadcast) => unknown = () => undefined) => {
    const seen: (number | string | undefined)[] = [];
    const end = listeners.add(
      topic,
      (event) => {
        seen.push(event.value[0]);
        return act(event);
      },
      ({ origin }) => seen.push(`gap of ${origin.name}`),
    );
    return { seen, end };
  };
  return { listeners, errors, receive, follow, time };
}

it('a listener gets the events of its topic and every gap in their order, until it is ended', async () => {
  const { listeners, receive, follow } = openListeners();
  const { seen, end } = follow('heat');
  void receive('heat', 1);
  void receive('wind', 2);
  listeners.onEvent({ type: 'events-missed', origin: 'a' });
  await receive('heat', 3);
  listeners.onEvent({ type: 'events-received', origin: 'b', batch: Uint8Array.of(1, 0, 9) });
  await setImmediate();
  const last = receive('heat', 4);
  end();
  await last;
  expect(seen).toEqual([1, 'gap of a', 3, 'gap of b']);
});

it('a slow listener gets what fits in its queue and then one gap, and delays no other listener', async () => {
  const { receive, follow } = openListeners();
  let release = (): void => undefined;
  const blocked = new Promise<void>((resolve) => (release = resolve));
  const slow = follow('heat', () => blocked);
  const fast = follow('heat');
  for (let index = 0; index < 2_000; index++) await receive('heat', 1, 8_192);
  expect([slow.seen.length, fast.seen.length]).toEqual([1, 2_000]);
  release();
  await setImmediate();
  await receive('heat', 2);
  expect(slow.seen).toEqual([...Array.from({ length: 1 + 512 }, () => 1), 'gap of a', 2]);
});

it('a sender that floods a slow listener displaces no event of another sender', async () => {
  const { receive, follow } = openListeners();
  let release = (): void => undefined;
  const blocked = new Promise<void>((resolve) => (release = resolve));
  const { seen } = follow('heat', () => blocked);
  for (let index = 0; index < 2_000; index++) await receive('heat', 1, 8_192);
  await receive('heat', 2, 8_192, 'b');
  release();
  await setImmediate();
  expect(seen.slice(-2)).toEqual(['gap of a', 2]);
});

it('a listener that throws, rejects or changes its value harms no other call', async () => {
  const { errors, receive, follow } = openListeners();
  const throwing = follow('heat', ({ value }) => {
    throw new Error(`at ${value.fill(9)[0]}`);
  });
  const rejecting = follow('heat', () => Promise.reject(new Error('later')));
  await Promise.all([receive('heat', 1), receive('heat', 2)]);
  expect([throwing.seen, rejecting.seen]).toEqual([
    [1, 2],
    [1, 2],
  ]);
  expect(new Set(errors)).toEqual(new Set(['at 9', 'later'].map((text) => `A listener of "heat" has failed: ${text}`)));
});

it('a listener that hangs is reported once, and so are its dropped events', async () => {
  const { errors, receive, follow, time } = openListeners();
  follow('heat', () => new Promise(() => undefined));
  follow('heat', () => Promise.resolve());
  await receive('heat', 1);
  await time.advance(9_000);
  expect(errors).toEqual([]);
  await time.advance(60_000);
  for (let index = 0; index < 600; index++) await receive('heat', 1, 8_192);
  expect(errors).toEqual([
    expect.stringContaining('"heat" has not finished after 10 s'),
    expect.stringContaining('events are dropped'),
  ]);
});

it('a stop gives a slow listener time for its waiting events, and reports the events that remain', async () => {
  const { listeners, errors, receive, follow, time } = openListeners();
  const sleep = (ms: number) => () => new Promise<void>((resolve) => void time.scheduler.after(ms, resolve));
  const [quick, slow] = [follow('heat', sleep(100)), follow('heat', sleep(2_000))];
  for (let index = 0; index < 20; index++) await receive('heat', index);
  const finished = listeners.finish(5_000);
  for (let step = 0; step < 100; step++) await time.advance(100);
  await finished;
  expect([quick.seen.length, slow.seen.length]).toEqual([20, 3]);
  expect(errors).toEqual([expect.stringContaining('"heat" had not got 17 of its events')]);
});

it('onBroadcast names a missing onGap', () => {
  const { listeners } = openListeners();
  expect(() => listeners.add('heat', () => undefined, undefined as never)).toThrow('needs a third argument');
});
