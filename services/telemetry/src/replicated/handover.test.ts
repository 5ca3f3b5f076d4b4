import { createHash } from 'node:crypto';
import type { EngineEvent } from '@starling/gossip';
import type { Task } from '@starling/runtime';
import { expect, it, vi } from 'vitest';
import { type StateDeclaration, stored } from '../feature/state.ts';
import { Handover, type HandoverOptions } from './handover.ts';
import { unused } from '../feature/context.fixture.ts';

const file: StateDeclaration<unknown> = {
  name: 'words',
  maxBytes: 2e6,
  content: 'words',
  schema: stored.list(stored.text),
};
const hashes = (count: number): string[] =>
  Array.from({ length: count }, (_, i) => createHash('sha256').update(String(i)).digest('hex'));

const onAsked = vi.fn();

/** Resolves to the copies that a new node adopts in its first round, and to the warnings of all nodes. */
async function join(
  ...peers: { value: unknown; isFirstRun?: boolean }[]
): Promise<{ copies: unknown; warnings: number }> {
  const warn = vi.fn();
  const due: (() => unknown)[] = [];
  const after = (delayMs: number, work: () => unknown): Task => {
    if (delayMs === 0) work();
    else due.push(work);
    return { cancel: () => undefined };
  };
  const start = (isFirstRun: boolean, questions: Partial<HandoverOptions['questions']>): Handover =>
    new Handover({
      isFirstRun,
      questions: { ask: unused, answer: unused, ...questions },
      scheduler: { after },
      log: { warn },
    });
  const emit = (to: Handover | undefined, event: object): void => void to?.onEvent(event as EngineEvent);
  const joiner: Handover = start(true, {
    ask: ({ ticket, nodes, payload }) => {
      onAsked(nodes);
      for (const id of nodes) emit(others[Number(id)], { type: 'question-received', question: ticket, payload });
      setImmediate(() => emit(joiner, { type: 'question-ended', ticket }));
    },
  });
  const others = peers.map(({ value, isFirstRun = false }, index) => {
    const origin = String(index);
    const peer = start(isFirstRun, {
      answer: (ticket, payload) => emit(joiner, { type: 'answer-received', ticket, origin, payload }),
    });
    peer.add(file, { current: () => value, adopt: () => undefined });
    emit(joiner, { type: 'peer-up', connection: index, peer: origin });
    return peer;
  });
  let copies: unknown;
  joiner.add(file, { current: () => [], adopt: (adopted) => void (copies = adopted) });
  await due[0]?.();
  return { copies, warnings: warn.mock.calls.length };
}

it('a new node gets copies of many pages whole', async () => {
  expect(await join({ value: hashes(5_000) }, { value: ['a'] })).toEqual({
    copies: [hashes(5_000), ['a']],
    warnings: 0,
  });
});

it('a new node asks each peer alone, and no further peer once it has three settled copies', async () => {
  onAsked.mockClear();
  await join(...Array.from({ length: 6 }, () => ({ value: ['a'] })));
  expect(onAsked.mock.calls).toEqual([[['0']], [['1']], [['2']]]);
});

it('a new node asks further peers if its first peers are new', async () => {
  const newPeer = { value: [], isFirstRun: true };
  expect((await join(newPeer, newPeer, newPeer, { value: ['a'] })).copies).toEqual([['a']]);
});

it('the copy of a new peer counts only if all peers are new', async () => {
  expect((await join({ value: [], isFirstRun: true }, { value: ['a'] })).copies).toEqual([['a']]);
  expect((await join({ value: ['b'], isFirstRun: true })).copies).toEqual([['b']]);
});

it.for([
  ['violates the schema', [7]],
  ['inflates beyond the size of its file', ['a'.repeat(3e6)]],
  ['has too many pages', hashes(16_000)],
] as const)('a copy that %s is left out with a warning', async ([, value]) => {
  expect(await join({ value }, { value: ['a'] }, { value: ['b'] })).toEqual({ copies: [['a'], ['b']], warnings: 1 });
});

it('one copy is not believed alone because the other copy is unreadable', async () => {
  expect((await join({ value: [7] }, { value: ['a'] })).copies).toBeUndefined();
});
