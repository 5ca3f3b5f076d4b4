/** Questions and answers at a relay and at the asker (PROTOCOL 7.7 to 7.11). */
import { expect, it } from 'vitest';
import { toySign } from '../../../../test/protocol/simulator/src/toy-crypto.ts';
import {
  bundleOf,
  clusterTag,
  CoreRig,
  credentialRecord,
  firstBundleOf,
  messagesOfType,
  sampleRecord,
  type ToyKey,
  toyKey,
} from '../../../../test/support/core-rig.ts';
import { kinds } from '../format/bundle.ts';
import { encodeCapabilities } from '../format/capabilities.ts';
import type { Answer, Question } from '../format/message.ts';
import { signingInputOfExchange } from '../format/exchange.ts';
import { limits } from '../limits.ts';

const [left, right, earlier, far] = [1, 2, 3, 4].map((i) => toyKey(31, i)) as [ToyKey, ToyKey, ToyKey, ToyKey];
const payload = Uint8Array.of(7);

function signed<Message extends Question | Answer>(key: ToyKey, message: Message): Message {
  return { ...message, signature: toySign(key.publicKey, signingInputOfExchange(clusterTag, message)) };
}

const idOf = (asker: ToyKey, number: number) => ({
  asker: asker.publicKey,
  incarnation: 1,
  number,
  payload,
  signature: payload,
});
const questionOf = (asker: ToyKey, number: number, asked: readonly ToyKey[] = []): Question =>
  signed(asker, {
    type: 'question',
    ...idOf(asker, number),
    asked: asked.map(({ publicKey }) => publicKey.subarray(0, 8)),
  });
const answerOf = (origin: ToyKey, asker: ToyKey, number: number): Answer =>
  signed(origin, { type: 'answer', ...idOf(asker, number), origin: origin.publicKey });

/** A node with the peers `left`, `right` and `earlier`. The member `far` is no peer. */
function relayRig() {
  const rig = new CoreRig({ capabilities: ['asks'] });
  const [toLeft, toRight, toEarlier] = [rig.connect(left), rig.connect(right), rig.connect(earlier)];
  for (const key of [left, right, earlier, far]) {
    const names = key === earlier ? [] : ['asks'];
    const records = [sampleRecord(), { kind: kinds.capabilities, payload: encodeCapabilities({ kinds: [], names }) }];
    rig.push(toRight, [firstBundleOf(key)]);
    rig.push(toRight, [bundleOf(key, { sequence: 2, lifetimeMs: 600_000, records })]);
  }
  rig.feed({ type: 'sampled', values: [1] });
  rig.advance(100);
  rig.clear();
  const counts = (type: 'question' | 'answer') =>
    [toLeft, toRight, toEarlier].map((to) => messagesOfType(rig, to, type).length);
  return { rig, toLeft, toRight, counts };
}

it('a relay passes a question on once, never to a peer without asks, and sends each answer back once', () => {
  const { rig, toLeft, toRight, counts } = relayRig();
  for (const from of [toLeft, toRight, toLeft]) rig.receive(from, questionOf(far, 1));
  expect(counts('question')).toEqual([0, 1, 0]);
  const [received, ...copies] = rig.all('question-received');
  expect(copies).toEqual([]);
  rig.feed({ type: 'answer-submitted', question: received!.question, payload });
  for (const number of [1, 1, 2]) rig.receive(toRight, answerOf(right, far, number));
  expect(messagesOfType(rig, toLeft, 'answer')).toEqual([answerOf(rig.key, far, 1), answerOf(right, far, 1)]);
});

it('a node neither answers nor relays for a member that was not asked, and ignores a replay', () => {
  const { rig, toLeft, toRight, counts } = relayRig();
  rig.receive(toLeft, questionOf(left, 100, [far]));
  rig.receive(toRight, answerOf(right, left, 100));
  rig.advance(limits.questionLifetimeMs + 1);
  rig.receive(toRight, answerOf(far, left, 100));
  for (const number of [100, 3]) rig.receive(toLeft, questionOf(left, number));
  expect([rig.all('question-received'), counts('question'), counts('answer')]).toEqual([[], [0, 1, 0], [0, 0, 0]]);
});

it.each(['question', 'answer'] as const)(
  'a peer that alters a %s is refused, and the true message still passes',
  (type) => {
    const { rig, toLeft, toRight, counts } = relayRig();
    if (type === 'answer') rig.receive(toLeft, questionOf(left, 1));
    const message = type === 'answer' ? answerOf(far, left, 1) : questionOf(far, 1);
    rig.receive(toRight, { ...message, payload: Uint8Array.of(8) });
    expect([rig.closed.map(({ connection }) => connection), counts(type)[0]]).toEqual([[toRight], 0]);
    rig.receive(toLeft, message);
    expect([rig.all('question-received').length, counts('answer')[0]]).toEqual([1, Number(type === 'answer')]);
  },
);

it('only the empty answer of a program passes', () => {
  const { rig, toLeft, toRight } = relayRig();
  const program = toyKey(31, 5);
  const plain = rig.credentialFacts;
  rig.credentialFacts = (bytes) => {
    const facts = plain(bytes);
    return facts && { ...facts, uri: `spiffe://${facts.cluster}/program/shop.orders-1` };
  };
  const records = [credentialRecord(program), sampleRecord()];
  rig.push(toRight, [bundleOf(program, { sequence: 1, records })]);
  rig.receive(toLeft, questionOf(left, 1));
  const empty = signed(program, { ...answerOf(program, left, 1), payload: new Uint8Array() });
  for (const answer of [answerOf(program, left, 1), empty]) rig.receive(toRight, answer);
  expect(messagesOfType(rig, toLeft, 'answer')).toEqual([empty]);
});

it('a greedy member uses up only its own quota', () => {
  const { rig, toLeft } = relayRig();
  for (let number = 1; number <= 200; number++) rig.receive(toLeft, questionOf(far, number));
  rig.receive(toLeft, questionOf(left, 1));
  const askers = rig.all('question-received').map(({ question }) => question.asker);
  expect(askers).toEqual([...Array(limits.maxQuestionBurst).fill(far.id), left.id]);
});

it('an urgent record overtakes the questions that wait for a slow peer', () => {
  const { rig, toLeft, toRight, counts } = relayRig();
  rig.returnsCredit = false;
  for (let number = 1; number <= 40; number++) rig.receive(toLeft, questionOf(far, number));
  rig.feed({ type: 'records-submitted', records: [{ kind: 100, payload, isUrgent: true }] });
  rig.advance(50);
  expect([counts('question')[1], rig.pushedTo(toRight).length]).toEqual([limits.maxBackgroundOutstanding, 1]);
});

it('the answers for a modest asker overtake the backlog of a greedy asker', () => {
  const { rig, toLeft } = relayRig();
  for (let number = 1; number <= 30; number++) rig.receive(toLeft, questionOf(far, number));
  rig.receive(toLeft, questionOf(left, 1));
  for (const { question } of rig.all('question-received'))
    rig.feed({ type: 'answer-submitted', question, payload: new Uint8Array(limits.maxAnswerBytes) });
  rig.advance(200);
  const answers = messagesOfType(rig, toLeft, 'answer');
  expect(answers.length).toBeLessThan(8);
  expect(answers.map(({ asker }) => asker)).toContainEqual(left.publicKey);
});

it('the asker repeats its question for a silent member, takes a late answer, and then ends', () => {
  const { rig, toLeft, toRight, counts } = relayRig();
  rig.feed({ type: 'question-submitted', ticket: 9, nodes: [left.id, right.id], payload, timeoutMs: 3_000 });
  rig.receive(toLeft, answerOf(left, rig.key, 1));
  rig.advance(limits.questionRepeatMs + 1);
  expect([counts('question'), rig.all('question-ended')]).toEqual([[1, 2, 0], []]);
  for (const number of [1, 2]) rig.receive(toRight, answerOf(right, rig.key, number));
  expect(rig.all('answer-received').map(({ origin }) => origin)).toEqual([left.id, right.id]);
  expect(rig.all('question-ended')).toEqual([{ type: 'question-ended', ticket: 9, wasSent: true }]);
});

it('questions beyond the quota wait for their turn, up to a limit, and then have their whole timeout', () => {
  const { rig } = relayRig();
  const burst = 0.8 * limits.maxQuestionBurst;
  const ask = (ticket: number): void =>
    void rig.feed({ type: 'question-submitted', ticket, nodes: [left.id], payload, timeoutMs: 500 });
  const ended = (wasSent: boolean): number[] =>
    rig.all('question-ended').flatMap((event) => (event.wasSent === wasSent ? event.ticket : []));
  for (let ticket = 1; ticket <= burst + limits.maxWaitingQuestions + 1; ticket++) ask(ticket);
  expect(ended(false)).toEqual([burst + limits.maxWaitingQuestions + 1]);
  rig.advance(1_100);
  expect(ended(true).slice(burst)).toEqual([burst + 1, burst + 2]);
  ask(100);
  rig.advance(1_200);
  expect(ended(true).slice(burst)).toEqual([1, 2, 3, 4, 5, 6].map((place) => burst + place).concat(100));
});

it('a slow peer gets at most one large answer ahead of an urgent record', () => {
  const { rig, toLeft, counts } = relayRig();
  for (let number = 1; number <= 10; number++) rig.receive(toLeft, questionOf(far, number));
  rig.returnsCredit = false;
  for (const { question } of rig.all('question-received'))
    rig.feed({ type: 'answer-submitted', question, payload: new Uint8Array(limits.maxAnswerBytes) });
  rig.advance(500);
  expect(counts('answer')[0]).toBe(1);
});

it('a relay verifies no answer beyond the quota of its asker', () => {
  const { rig, toLeft, toRight } = relayRig();
  const large = new Uint8Array(limits.maxAnswerBytes);
  for (let number = 1; number <= limits.maxQuestionBurst; number++) rig.receive(toLeft, questionOf(left, number));
  rig.clear();
  for (let number = 1; number <= limits.maxQuestionBurst; number++)
    for (const origin of [right, far])
      rig.receive(toRight, signed(origin, { ...answerOf(origin, left, number), payload: large }));
  rig.defersAnswers = true;
  rig.receive(toRight, signed(earlier, { ...answerOf(earlier, left, 1), payload: large }));
  expect(rig.deferredAnswers).toEqual([]);
});
