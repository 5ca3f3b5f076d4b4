import { TokenBucket } from '@starling/gossip';
import { expect, it } from 'vitest';
import { VirtualTime } from '../../feature/virtual-time.fixture.ts';
import { Asker } from './asker.ts';
import { encodeRefusal } from './payloads.ts';
import { readListQuery } from './request.ts';

it('a question that still waits for its turn at the deadline has only pending machines', async () => {
  const time = new VirtualTime();
  const asker = new Asker({
    self: 'a',
    clock: time,
    scheduler: time.scheduler,
    questions: { ask: () => undefined, answer: () => undefined },
    ownAnswers: { answer: async () => new Uint8Array(0) },
  });
  let answered: unknown[] | undefined;
  void asker
    .ask(['b'], readListQuery({}, 1), { timeoutMs: 1_400, deadlineMs: 300 })
    .then((replies) => (answered = [...replies]));
  await time.advance(200);
  expect(answered).toBeUndefined();
  await time.advance(200);
  expect(answered).toEqual([['b', 'pending']]);
});

it('a deadline returns the answers that have arrived, and the repeated question adds the later answers', async () => {
  const time = new VirtualTime();
  const answer = Uint8Array.of(1);
  let sentQuestions = 0;
  const asker: Asker = new Asker({
    self: 'a',
    clock: time,
    scheduler: time.scheduler,
    questions: {
      ask: ({ ticket, timeoutMs }) => {
        sentQuestions += 1;
        for (const [origin, delayMs] of Object.entries({ quick: 100, late: 1_000 }))
          time.scheduler.after(delayMs, () =>
            asker.onEvent({ type: 'answer-received', ticket, origin, payload: answer }),
          );
        time.scheduler.after(timeoutMs, () => asker.onEvent({ type: 'question-ended', ticket, wasSent: true }));
      },
      answer: () => undefined,
    },
    ownAnswers: { answer: async () => answer },
  });
  const ask = async (deadlineMs?: number): Promise<object> =>
    Object.fromEntries(
      await asker.ask(['a', 'quick', 'late', 'mute'], readListQuery({}, 4), { timeoutMs: 2_800, deadlineMs }),
    );
  const early = ask(400);
  await time.advance(400);
  expect(await early).toEqual({ a: answer, quick: answer, late: 'pending', mute: 'pending' });
  const whole = ask();
  await time.advance(2_400);
  expect(await whole).toEqual({ a: answer, quick: answer, late: answer });
  expect(sentQuestions).toBe(1);
});

it.each([
  ['a script with eight parallel requests', 1, 0],
  ['three such scripts', 3, 0],
  ['a script whose questions are much work', 1, 0.5],
])('a person gets whole charts beside %s', async (_name, scripts, workOfScript) => {
  const time = new VirtualTime();
  const answer = Uint8Array.of(1, 2, 3);
  // The two buckets stand for the node's quotas of questions and of work.
  const questionQuota = new TokenBucket(4, 32, 0);
  const workQuota = new TokenBucket(1, 20, 0);
  const asker: Asker = new Asker({
    self: 'a',
    clock: time,
    scheduler: time.scheduler,
    questions: {
      ask: ({ ticket }) => {
        asker.onEvent({ type: 'answer-received', ticket, origin: 'b', payload: answer });
        asker.onEvent({ type: 'question-ended', ticket, wasSent: questionQuota.tryTake(1, time.monotonicMs) });
      },
      answer: () => undefined,
    },
    ownAnswers: {
      answer: async (_asker, payload) => {
        const work = Buffer.from(payload).includes('script') ? workOfScript : 0.2;
        return workQuota.tryTake(work, time.monotonicMs) ? answer : encodeRefusal('busy');
      },
    },
  });
  let count = 0;
  const whole: string[] = [];
  const read = async (reader: string): Promise<void> => {
    const question = readListQuery({ search: `${reader}-${count++}` }, 2);
    const payloads = await asker.ask(['a', 'b'], question, { reader, timeoutMs: 2_800 });
    if (payloads.get('a') === answer && payloads.get('b') === answer) whole.push(reader);
  };
  for (let loop = 0; loop < 8 * scripts; loop++) time.scheduler.every(250, () => read(`script-${loop % scripts}`));
  await time.advance(25_000);
  for (let chart = 0; chart < 7; chart++) void read('person');
  await time.advance(100);
  expect(whole.filter((reader) => reader === 'person')).toHaveLength(7);
  expect(whole.length).toBeGreaterThan(50);
});
