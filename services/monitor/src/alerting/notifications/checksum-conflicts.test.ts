import { expect, it } from 'vitest';
import { answerComparison, decodeComparisonQuestion, startComparison } from './address-comparison.ts';
import { readSinks } from './addresses.ts';
import { ChecksumConflicts } from './checksum-conflicts.ts';
import { emptyState } from './stored-state.ts';

const url = new URL('https://chat.example/ops');

/** Starts the sender `b`. The sender `a` has a destination with the same checksum. */
function startSender({ state = 'alive', wasRaised = false, prefix = '' } = {}) {
  const sinks = readSinks(`${prefix}slack:${url.href}`);
  const [sink] = sinks.ok ? sinks.value : [];
  if (sink === undefined) throw new Error('The address is invalid');
  const { name, checksum = 0 } = sink;
  const asked: { ticket: number; payload: Uint8Array }[] = [];
  const answers: Uint8Array[] = [];
  let monotonicMs = 0;
  const context = {
    self: { id: 'b' },
    clock: { now: () => ({ monotonicMs }) },
    questions: { ask: asked.push.bind(asked), answer: (_: unknown, answer: Uint8Array) => answers.push(answer) },
    network: {
      asOf: () => ({}),
      statuses: () => [{ id: 'a', state, incarnation: 1 }],
      record: () => ({ sinks: [{ name, type: 'slack', isNamed: false }], checksums: [checksum] }),
      onRecord: () => undefined,
    },
  };
  const raised = { checksums: { [name]: (checksum + 1) % 256 }, configuredChecksums: { [name]: checksum } };
  const conflicts = new ChecksumConflicts(context as never, [sink], { ...emptyState, ...(wasRaised && raised) });
  return {
    /** Lets time pass, and returns true if the checksum is raised then. */
    isRaisedAfter(seconds: number): boolean {
      for (let i = 0; i < seconds; i++, monotonicMs += 1_000) conflicts.update();
      return conflicts.sinks[0]?.checksum !== checksum;
    },
    answerWith(address: URL): void {
      const { ticket, payload } = asked.at(-1) as (typeof asked)[number];
      const answer = answerComparison(decodeComparisonQuestion(payload) as never, address);
      conflicts.onEvent({ type: 'answer-received', ticket, payload: answer } as never);
    },
    /** Returns the number of answers. */
    guess(count: number): number {
      const event = {
        type: 'question-received',
        question: { asker: 'a' },
        payload: startComparison(url, name).question,
      };
      for (let i = 0; i < count; i++) conflicts.onEvent(event as never);
      return answers.splice(0).length;
    },
  };
}

it('a raised checksum outlasts a restart while the other sender is missing', () => {
  expect(startSender({ state: 'failed', wasRaised: true }).isRaisedAfter(300)).toBe(true);
  expect(startSender({ state: 'failed' }).isRaisedAfter(300)).toBe(false);
});

it('the address of a sender that does not answer counts as different, until that sender proves it equal', () => {
  const sender = startSender();
  expect([sender.isRaisedAfter(150), sender.isRaisedAfter(10)]).toEqual([false, true]);
  sender.answerWith(url);
  expect(sender.isRaisedAfter(1)).toBe(false);
});

it('a member can test 32 guessed addresses, and then one per minute', () => {
  const sender = startSender();
  expect(sender.guess(40)).toBe(32);
  sender.isRaisedAfter(61);
  expect(sender.guess(40)).toBe(1);
});

it('a member cannot test a guess against an address with a name', () => {
  expect(startSender({ prefix: 'ops=' }).guess(1)).toBe(0);
});
