import { encodeTopics, type StoredBundle, topicsKind } from '@starling/gossip';
import { expect, it } from 'vitest';
import { VirtualTime } from '../../../telemetry/src/feature/virtual-time.fixture.ts';
import type { CurrentRecord, ListedMember } from '../members/member-list.ts';
import type { Message } from './api.ts';
import { Subscriptions } from './subscriptions.ts';

function openSubscriptions() {
  const time = new VirtualTime();
  const records = new Map<string, CurrentRecord>();
  const undescribed = new Set<string>();
  const details = new Map<string, Partial<ListedMember>>();
  let onChange: (id: string) => void;
  const errors: string[] = [];
  const subscriptions = new Subscriptions({
    members: {
      awaitsDescriptor: () => false,
      get: (id) => (undescribed.has(id) ? null : { id, name: id, labels: {}, state: 'alive', ...details.get(id) }),
      newestOf: (id) => ({ bundle: { incarnation: records.get(id)?.incarnation } }) as StoredBundle,
      onChange: (listener) => void (onChange = listener),
      onRecord: () => undefined,
      recordOf: (id, kind) => (kind === topicsKind ? (records.get(id) ?? null) : null),
      states: () => [...records.keys()].map((id) => ({ id, state: 'alive', sinceMs: 0 })),
    },
    scheduler: time.scheduler,
    onError: ({ message }) => errors.push(message),
  });
  const settle = () => time.advance(10);
  /** `null` takes the member off the list. */
  const change = (id: string, to: Partial<ListedMember> | null) => {
    if (to === null) undescribed.add(id);
    else undescribed.delete(id);
    details.set(id, to ?? {});
    onChange(id);
    return settle();
  };
  /** Each value is also its version, and 0 stands for an empty value. */
  const receive = (id: string, values: Record<string, number>, incarnation = 1) => {
    const topics = Object.entries(values).map(([topic, version]) => ({
      topic,
      version,
      value: version === 0 ? new Uint8Array() : Uint8Array.of(version),
    }));
    records.set(id, { incarnation, payload: encodeTopics(topics) });
    onChange(id);
    return settle();
  };
  const follow = (topic: string) => {
    const seen: string[] = [];
    const end = subscriptions.add(topic, ({ origin, value }) =>
      seen.push(`${origin.name}:${value[0] ?? `ended, ${origin.state}`}`),
    );
    return { seen, end };
  };
  return { subscriptions, records, change, errors, settle, receive, follow };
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
  const { receive, follow, change } = openSubscriptions();
  const { seen } = follow('heat');
  await change('a', null);
  await receive('a', { heat: 1 });
  expect(seen).toEqual([]);
  await change('a', {});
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

it('a value that is deleted, missing after a restart, or of a removed member ends once, as an empty value', async () => {
  const { receive, follow, change, settle } = openSubscriptions();
  const { seen } = follow('heat');
  for (const id of ['deleting', 'restarting', 'revoked', 'failing']) await receive(id, { heat: 1 });
  seen.length = 0;
  await receive('deleting', { heat: 0 });
  await receive('deleting', {});
  await receive('restarting', {}, 2);
  await change('revoked', null);
  await change('failing', { state: 'failed' });
  const late = follow('heat');
  await settle();
  await change('failing', null);
  expect(seen).toEqual([
    'deleting:ended, alive',
    'restarting:ended, alive',
    'revoked:ended, left',
    'failing:ended, failed',
  ]);
  expect(late.seen).toEqual(['failing:1', 'failing:ended, failed']);
});

it('a listener of members gets the present members, and then each difference once', async () => {
  const { subscriptions, receive, change } = openSubscriptions();
  await receive('a', {});
  const seen: string[] = [];
  subscriptions.addMemberListener(({ name, state, labels }, what) =>
    seen.push([name, what, state, ...Object.values(labels)].join(' ')),
  );
  await receive('b', {});
  await receive('b', { heat: 1 });
  await receive('b', {}, 2);
  await change('a', { labels: { role: 'primary' } });
  await change('a', { state: 'suspect' });
  await change('a', null);
  await change('a', null);
  expect(seen).toEqual([
    'a added alive',
    'b added alive',
    'b changed alive',
    'a changed alive primary',
    'a changed suspect',
    'a removed failed',
  ]);
});
