import { encodeTopics, kinds, topicsKind } from '@starling/gossip';
import { expect, it } from 'vitest';
import { VirtualTime } from '../../../telemetry/src/feature/virtual-time.fixture.js';
import type { CurrentRecord } from '../members/member-list.js';
import type { Message } from './api.js';
import { Subscriptions } from './subscriptions.js';

function openSubscriptions() {
  const time = new VirtualTime();
  const records = new Map<string, CurrentRecord>();
  const undescribed = new Set<string>();
  const listeners = new Map<number, (id: string) => void>();
  const errors: string[] = [];
  const subscriptions = new Subscriptions({
    members: {
      get: (id) => (undescribed.has(id) ? null : { id, name: id, labels: {}, state: 'alive' }),
      onRecord: (kind, listener) => void listeners.set(kind, listener),
      recordOf: (id) => records.get(id) ?? null,
      states: () => [...records.keys()].map((id) => ({ id, state: 'alive' })),
    },
    scheduler: time.scheduler,
    onError: ({ message }) => errors.push(message),
  });
  const settle = () => time.advance(10);
  /** Each value is also its version. */
  const receive = (id: string, values: Record<string, number>, incarnation = 1) => {
    const topics = Object.entries(values).map(([topic, version]) => ({
      topic,
      version,
      value: Uint8Array.of(version),
    }));
    records.set(id, { incarnation, payload: encodeTopics(topics) });
    listeners.get(topicsKind)!(id);
    return settle();
  };
  const follow = (topic: string) => {
    const seen: string[] = [];
    const end = subscriptions.add(topic, ({ origin, value }) => seen.push(`${origin.name}:${value[0]}`));
    return { seen, end };
  };
  return { subscriptions, records, undescribed, listeners, errors, settle, receive, follow };
}

it('a new subscriber gets the present values, and then only the newer values of its topic', async () => {
  const { receive, follow, settle } = openSubscriptions();
  await receive('a', { heat: 1, wind: 2 });
  await receive('b', { heat: 3 });
  const { seen, end } = follow('heat');
  await settle();
  await receive('a', { heat: 1, wind: 4 });
  await receive('a', { heat: 5, wind: 4 });
  end();
  await receive('a', { heat: 6 });
  expect(seen).toEqual(['a:1', 'b:3', 'a:5']);
});

it('the first value after a restart of its member is delivered, although its version is known', async () => {
  const { receive, follow } = openSubscriptions();
  const { seen } = follow('heat');
  await receive('a', { heat: 1 });
  await receive('a', { heat: 1 }, 2);
  expect(seen).toEqual(['a:1', 'a:1']);
});

it('a value waits for the name of its member', async () => {
  const { receive, follow, undescribed, listeners, settle } = openSubscriptions();
  const { seen } = follow('heat');
  undescribed.add('a');
  await receive('a', { heat: 1 });
  expect(seen).toEqual([]);
  undescribed.clear();
  listeners.get(kinds.descriptor)!('a');
  await settle();
  expect(seen).toEqual(['a:1']);
});

it('a listener that throws, rejects or changes its value harms no other listener', async () => {
  const { subscriptions, receive, follow, errors } = openSubscriptions();
  subscriptions.add('heat', ({ value }: Message) => {
    value.fill(0);
    throw new Error('broken');
  });
  subscriptions.add('heat', () => Promise.reject(new Error('rejected')));
  const { seen } = follow('heat');
  await receive('a', { heat: 1 });
  expect(seen).toEqual(['a:1']);
  expect(errors).toEqual(['A listener of "heat" has failed: broken', 'A listener of "heat" has failed: rejected']);
});

it('an unreadable record delivers nothing, and does not hide the records of other members', async () => {
  const { records, receive, follow, settle } = openSubscriptions();
  records.set('a', { incarnation: 1, payload: Uint8Array.of(200, 1, 2) });
  await receive('b', { heat: 1 });
  const { seen } = follow('heat');
  await settle();
  expect(seen).toEqual(['b:1']);
});
