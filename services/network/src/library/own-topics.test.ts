import {
  currentTopics,
  decodeTopics,
  encodeTopics,
  limits,
  snapshotLimits,
  submissionLimits,
  topicChangesKind,
  topicLimits,
  topicsKind,
} from '@starling/gossip';
import { expect, it } from 'vitest';
import { OwnTopics } from './own-topics.ts';

function openTopics() {
  const topics = new OwnTopics();
  /** The current records by kind, as another member stores them. */
  const records = new Map<number, Uint8Array>();
  /** Uses a turn, and returns the bytes that were sent. */
  const send = (): number => {
    const input = topics.take();
    const sent = input.type === 'values-submitted' ? input.records : [];
    for (const { kind, payload } of sent) records.set(kind, payload);
    return sent.reduce((sum, { payload }) => sum + payload.length, 0);
  };
  const describe = (values: ReturnType<typeof decodeTopics>) =>
    values
      ?.map(({ topic, value }) => `${topic}=${value[0]}`)
      .sort()
      .join();
  const read = () => describe(currentTopics(records.get(topicsKind), records.get(topicChangesKind)));
  return { topics, records, send, read };
}

function openLargeTopics() {
  const opened = openTopics();
  opened.topics.set('large', new Uint8Array(8_000));
  opened.topics.set('small', new Uint8Array(8));
  opened.send();
  return opened;
}

it('a turn sends the newest value of every topic, as it was at the call', () => {
  const { topics, send, read } = openTopics();
  const buffer = Buffer.of(0);
  topics.set('a', buffer);
  topics.set('a', buffer.fill(1));
  topics.set('b', buffer.fill(2));
  buffer.fill(3);
  send();
  expect([read(), topics.hasNews]).toEqual(['a=1,b=2', false]);
});

it('a change of one value does not send the other values again', () => {
  const { topics, send, read } = openLargeTopics();
  for (let step = 1; step <= 2_000; step++) {
    topics.set('small', new Uint8Array(8).fill(step));
    expect(send()).toBeLessThan(24);
  }
  expect(read()).toBe(`large=0,small=${2_000 % 256}`);
});

it('a change does not repeat the first values, although they were published in several turns', () => {
  const { topics, send } = openLargeTopics();
  topics.set('medium', new Uint8Array(1_000));
  send();
  topics.set('small', Uint8Array.of(1));
  expect(send()).toBeLessThan(24);
});

it('an earlier change is repeated only until a whole record is cheaper', () => {
  const { topics, send, read } = openLargeTopics();
  topics.set('small', Uint8Array.of(1));
  topics.set('medium', new Uint8Array(1_000).fill(5));
  const sizes = Array.from({ length: 100 }, (_, step) => {
    topics.set('small', Uint8Array.of(step));
    return send();
  });
  expect(sizes.reduce((sum, bytes) => sum + bytes)).toBeLessThan(2 * 9_000 + 100 * 24);
  expect(sizes.at(-1)).toBeLessThan(24);
  expect(read()).toBe('large=0,medium=5,small=99');
});

it('a reader that has missed a whole record waits for it, and shows no outdated value', () => {
  const { topics, records, send, read } = openLargeTopics();
  const first = records.get(topicsKind)!;
  topics.set('large', new Uint8Array(8_000).fill(1));
  send();
  topics.set('small', Uint8Array.of(2));
  send();
  expect(read()).toBe('large=1,small=2');
  records.set(topicsKind, first);
  expect(read()).toBeUndefined();
});

it('a value stays deleted after its place was given to other topics', () => {
  const { topics, send, read } = openLargeTopics();
  topics.set('small', new Uint8Array());
  for (let job = 0; job < 100; job++) {
    for (const value of [Uint8Array.of(1), new Uint8Array()]) {
      topics.set(`job-${job}`, value);
      send();
      expect(read()?.match(/[\w-]+=\d/g)).toEqual(value.length > 0 ? [`job-${job}=1`, 'large=0'] : ['large=0']);
    }
  }
});

it.each([
  ['a', new Uint8Array(8_193), 'The value of "a" has 8193 bytes, but the limit is 8192.'],
  ['b', new Uint8Array(4_097), 'all values of this member would have 12289 bytes, but the limit is 12288.'],
  ['a', '21.5', 'must be a Uint8Array or a Buffer'],
  ['', new Uint8Array(), 'must have 1 to 64 bytes, but it has 0'],
  ['ä'.repeat(33), new Uint8Array(), 'must have 1 to 64 bytes, but it has 66'],
  ['a\n', new Uint8Array(), 'has a control character'],
  [undefined, new Uint8Array(), 'The topic must be a string'],
])('a refused value names its cause, and leaves the present values as they are (%#)', (topic, value, message) => {
  const { topics, send, read } = openTopics();
  topics.set('a', new Uint8Array(8_192).fill(7));
  expect(() => topics.set(topic as string, value as Uint8Array)).toThrow(message);
  send();
  expect(read()).toBe('a=7');
});

it('the largest allowed record fits in a bundle, and a further topic is refused', () => {
  const { topics, records, send } = openTopics();
  const value = new Uint8Array(topicLimits.totalValueBytes / topicLimits.topics);
  const nameOf = (index: number) => String(index).padStart(topicLimits.nameBytes, '-');
  for (let index = 0; index < topicLimits.topics; index++) topics.set(nameOf(index), value);
  topics.set(nameOf(0), value);
  expect(() => topics.set('more', Uint8Array.of(1))).toThrow('at most 32 topics');
  send();
  const longestVersionBytes = 8;
  expect(records.get(topicsKind)!.length + topicLimits.topics * longestVersionBytes).toBeLessThan(
    submissionLimits.payloadBytes,
  );
  expect(decodeTopics(records.get(topicsKind)!)).toHaveLength(topicLimits.topics);
});

it('an empty value frees the place of its topic, and stays in the record until that place is needed', () => {
  const { topics, records, send } = openTopics();
  topics.set('lasting', Uint8Array.of(1));
  for (let job = 0; job < 100; job++) {
    topics.set(`job-${job}`, Uint8Array.of(1));
    topics.set(`job-${job}`, new Uint8Array());
  }
  topics.set('never-published', new Uint8Array());
  send();
  const sizes = decodeTopics(records.get(topicsKind)!)!.map(({ topic, value }) => `${topic}:${value.length}`);
  expect(sizes).toEqual(['lasting:1', ...Array.from({ length: 31 }, (_, index) => `job-${69 + index}:0`)]);
});

it('a snapshot takes the room that the values leave, and yields to them up to their last byte', () => {
  const { topics, records, send } = openTopics();
  expect(topics.snapshotRoomBytes).toBe(snapshotLimits.bytes);
  const countsOfTopics = Array.from({ length: topicLimits.topics }, (_, index) => {
    topics.setSnapshot(new Uint8Array(topics.snapshotRoomBytes));
    topics.set(String(index).padEnd(64), new Uint8Array(topicLimits.totalValueBytes / topicLimits.topics));
    send();
    topics.setSnapshot(new Uint8Array(topics.snapshotRoomBytes));
    topics.repeatAll();
    expect(send()).toBeLessThan(limits.maxBundleBytes - 256);
    return decodeTopics(records.get(topicsKind)!)?.length;
  });
  expect([countsOfTopics[0], countsOfTopics.at(-1)]).toEqual([3, 33]);
  expect(topics.snapshotRoomBytes).toBeGreaterThan(1_000);
});

it('a program with 32 topics has a whole snapshot, and a reader of only 32 topics follows all its values', () => {
  const { topics, records, send } = openTopics();
  topics.setSnapshot(Uint8Array.of(1));
  for (let index = 0; index < topicLimits.topics; index++) topics.set(`t${index}`, Uint8Array.of(1));
  for (const step of [2, 3]) {
    topics.setSnapshot(new Uint8Array(snapshotLimits.bytes).fill(step));
    send();
    topics.set('t0', Uint8Array.of(step));
    send();
    const [whole, changes] = [records.get(topicsKind)!, records.get(topicChangesKind)];
    const sizes = currentTopics(whole, changes)?.flatMap(({ value }) => (value[0] === step ? value.length : []));
    expect(sizes).toEqual([1, 8_192, snapshotLimits.bytes - 8_192]);
    const firstList = encodeTopics(decodeTopics(whole)!.slice(0, topicLimits.topics));
    expect(whole.subarray(0, firstList.length)).toEqual(firstList);
    expect(currentTopics(firstList, changes)?.map(({ value }) => value[0])).toEqual([step, ...Array(31).fill(1)]);
  }
});
