import { type EngineEvent, topicLimits } from '@starling/gossip';
import { expect, it } from 'vitest';
import { VirtualTime } from '../../../telemetry/src/feature/virtual-time.fixture.ts';
import { DeliveryWatch, handoverMs } from './delivery-watch.ts';
import { Joining } from './joining.ts';

/** Returns a member that is no seed, and that has sent something to a peer without getting a receipt. */
function setUp(unconfirmed: { events: number; hasValues: boolean }) {
  const time = new VirtualTime();
  const states = [{ state: 'alive' }];
  const engine = {
    unconfirmed: () => ({ ...unconfirmed, wasAlone: false, expiredEvents: 0 }),
    knowsAllMembers: () => false,
    hasRunningSeed: () => false,
  };
  const member = { engine, members: { states: () => states }, hasSeeds: () => true };
  const joining = new Joining(member as never, time.scheduler, false);
  const emit = (type: EngineEvent['type']): void => joining.onEvent({ type } as EngineEvent);
  const watch = new DeliveryWatch({
    engine,
    feed: () => undefined,
    joining,
    hasUnsentValues: () => false,
    scheduler: time.scheduler,
    onError: (error) => expect.unreachable(error.message),
  });
  const stop = async (): Promise<string | undefined> => {
    const loss = watch.finish(Promise.resolve());
    await time.advance(handoverMs + 100);
    return (await loss)?.message;
  };
  emit('peer-up');
  return { states, emit, watch, stop };
}

it('an event is reported as lost if its only peer has gone before that peer was even listed', async () => {
  const { emit, stop } = setUp({ events: 1, hasValues: false });
  emit('peer-down');
  expect(await stop()).toContain('may have lost 1 event');
});

it('nothing is lost if the only other member has left, and is forgotten', async () => {
  const { states, emit, stop } = setUp({ events: 1, hasValues: false });
  states.push({ state: 'alive' });
  emit('member-changed');
  states.pop();
  emit('peer-down');
  expect(await stop()).toBeUndefined();
});

it('a program that keeps changing its topics remembers only as many topics as a member can have', async () => {
  const { watch, stop } = setUp({ events: 0, hasValues: true });
  for (let job = 1; job <= 1_000; job++) watch.onPublished(`job-${job}`);
  const topics = (await stop())?.match(/job-\d+/g);
  expect([topics?.length, topics?.at(-1)]).toEqual([topicLimits.topics, 'job-1000']);
});
