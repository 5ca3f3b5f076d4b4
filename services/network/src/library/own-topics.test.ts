import { decodeTopics, submissionLimits, topicLimits } from '@starling/gossip';
import { expect, it } from 'vitest';
import { VirtualTime } from '../../../telemetry/src/feature/virtual-time.fixture.js';
import { OwnTopics } from './own-topics.js';

function openTopics() {
  const time = new VirtualTime();
  const payloads: Uint8Array[] = [];
  const topics = new OwnTopics({ clock: time, scheduler: time.scheduler, send: (payload) => payloads.push(payload) });
  const sent = () =>
    payloads.map((payload) =>
      decodeTopics(payload)!
        .map(({ topic, value }) => `${topic}=${value[0]}`)
        .join(),
    );
  return { time, topics, payloads, sent };
}

it('a program that publishes too often sends only its newest value, once a second', async () => {
  const { time, topics, sent } = openTopics();
  for (let step = 0; step < 25; step++) {
    topics.set('count', Uint8Array.of(step));
    await time.advance(100);
  }
  await time.advance(5_000);
  expect(sent()).toEqual(['count=0', 'count=9', 'count=19', 'count=24']);
});

it('a record has the newest value of every topic, as it was at the call', async () => {
  const { time, topics, sent } = openTopics();
  const buffer = Buffer.of(1);
  topics.set('a', buffer);
  topics.set('b', buffer.fill(2));
  buffer.fill(3);
  await time.advance(10);
  expect(sent()).toEqual(['a=1,b=2']);
});

it('a flush sends a waiting value at once, and nothing twice', async () => {
  const { time, topics, sent } = openTopics();
  topics.set('a', Uint8Array.of(1));
  await time.advance(10);
  topics.set('a', Uint8Array.of(2));
  topics.flush();
  expect(sent()).toEqual(['a=1', 'a=2']);
  topics.flush();
  await time.advance(5_000);
  expect(sent()).toHaveLength(2);
});

it.each([
  ['a', new Uint8Array(8_193), 'The value of "a" has 8193 bytes, but the limit is 8192.'],
  ['b', new Uint8Array(4_097), 'all values of this member would have 12289 bytes, but the limit is 12288.'],
  ['a', '21.5', 'must be a Uint8Array or a Buffer'],
  ['', new Uint8Array(), 'must have 1 to 64 bytes, but it has 0'],
  ['ä'.repeat(33), new Uint8Array(), 'must have 1 to 64 bytes, but it has 66'],
  ['a\n', new Uint8Array(), 'has a control character'],
  [undefined, new Uint8Array(), 'The topic must be a string'],
])('a refused value names its cause, and leaves the present values as they are (%#)', async (topic, value, message) => {
  const { time, topics, sent } = openTopics();
  topics.set('a', new Uint8Array(8_192).fill(7));
  expect(() => topics.set(topic as string, value as Uint8Array)).toThrow(message);
  await time.advance(10);
  expect(sent()).toEqual(['a=7']);
});

it('the largest allowed record fits in a bundle, and a further topic is refused', async () => {
  const { time, topics, payloads } = openTopics();
  const value = new Uint8Array(topicLimits.totalValueBytes / topicLimits.topics);
  const nameOf = (index: number) => String(index).padStart(topicLimits.nameBytes, '-');
  for (let index = 0; index < topicLimits.topics; index++) topics.set(nameOf(index), value);
  topics.set(nameOf(0), value);
  expect(() => topics.set('more', Uint8Array.of(1))).toThrow('at most 32 topics');
  await time.advance(10);
  const longestVersionBytes = 8;
  expect(payloads[0]!.length + topicLimits.topics * longestVersionBytes).toBeLessThan(submissionLimits.payloadBytes);
  expect(decodeTopics(payloads[0]!)).toHaveLength(topicLimits.topics);
});

it('an empty value frees the place of its topic, and stays in the record until that place is needed', async () => {
  const { time, topics, payloads } = openTopics();
  topics.set('lasting', Uint8Array.of(1));
  for (let job = 0; job < 100; job++) {
    topics.set(`job-${job}`, Uint8Array.of(1));
    topics.set(`job-${job}`, new Uint8Array());
  }
  topics.set('never-published', new Uint8Array());
  await time.advance(10);
  const sizes = decodeTopics(payloads[0]!)!.map(({ topic, value }) => `${topic}:${value.length}`);
  expect(sizes).toEqual(['lasting:1', ...Array.from({ length: 31 }, (_, index) => `job-${69 + index}:0`)]);
});
