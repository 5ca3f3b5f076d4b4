import type { NodeStatus } from '@starling/contract';
import { expect, it } from 'vitest';
import { ephemeralKind } from '@starling/telemetry/records';
import { finderViewOf } from '../../core/findings/finder.ts';
import { notificationsKind, receiversKind } from '../../records/notification-records.ts';
import { noLosses } from './lost-senders-record.ts';
import { SenderMemory } from './sender-memory.ts';

type Other = Partial<NodeStatus> & { readonly sends?: boolean; readonly isEphemeral?: boolean };

const minuteMs = 60_000;

/** The sender `a` sees the sender `b`, and `c`, which sends nothing. Returns the senders that `a` calls lost. */
function lostAt(memory: SenderMemory, minutes: number, { sends = true, isEphemeral = false, ...b }: Other): string[] {
  const nodes = ['a', 'b', 'c'].map(
    (id) => ({ id, name: id, state: 'alive', stateSinceSeconds: 60, ...(id === 'b' && b) }) as NodeStatus,
  );
  const record = (kind: unknown, id: string): never => {
    if (kind === ephemeralKind) return (id === 'b' && isEphemeral) as never;
    return (kind === notificationsKind && (id === 'a' || (id === 'b' && sends)) ? [] : undefined) as never;
  };
  const asOf = { node: 'a', name: 'a', time: new Date(1.8e12 + minutes * minuteMs).toISOString() };
  return memory.update(finderViewOf({ asOf, nodes, record }), minutes * minuteMs).senders.map(({ name }) => name);
}

function memoryOfTwoSenders(b: Other = {}): SenderMemory {
  const memory = new SenderMemory({ senders: [], losses: noLosses }, 0);
  lostAt(memory, 0, b);
  return memory;
}

it.each<[string, Other, number]>([
  ['runs without receivers', { sends: false }, 5],
  ['is missing', { state: 'failed' }, 60],
  ['is shut down', { state: 'left', stopReason: 'shut-down' }, 24 * 60],
])('a sender that %s is lost only after its wait, and until it is back', (_, b, waitMinutes) => {
  const memory = memoryOfTwoSenders();
  const lost = [1, waitMinutes, waitMinutes + 1].map((minutes) => lostAt(memory, minutes, b));
  expect([...lost, lostAt(memory, waitMinutes + 2, {})]).toEqual([[], [], ['b'], []]);
});

it('the time in which this node did not run does not count against an absent sender', () => {
  const memory = memoryOfTwoSenders();
  lostAt(memory, 1, { state: 'failed' });
  expect(lostAt(new SenderMemory(memory.remembered, 600 * minuteMs), 603, { state: 'failed' })).toEqual([]);
});

it.each([
  [false, ['b']],
  [true, []],
])('a sender that leaves, and is ephemeral: %s, makes the shortage %j', (isEphemeral, lost) => {
  const b = { state: 'left', stopReason: 'retired', isEphemeral } as const;
  expect(lostAt(memoryOfTwoSenders({ isEphemeral }), 1, b)).toEqual(lost);
});

it.each([
  [['chat'], ['pager']],
  [['chat', 'pager'], []],
])('a sender that had %j and now has only another receiver calls %j lost with an absent sender', (before, lost) => {
  const memory = new SenderMemory({ senders: [], losses: noLosses }, 0);
  const lostReceivers = (own: string[], b: Partial<NodeStatus>): string[] => {
    const nodes = ['a', 'b'].map((id) => ({ id, name: id, state: 'alive', ...(id === 'b' && b) }) as NodeStatus);
    const record = (kind: unknown, id: string): never => {
      if (kind === receiversKind) return (id === 'a' ? own : ['chat', 'pager']) as never;
      return (kind === notificationsKind ? [] : undefined) as never;
    };
    const asOf = { node: 'a', name: 'a', time: new Date(1.8e12).toISOString() };
    return memory.update(finderViewOf({ asOf, nodes, record }), 0).receivers.map(({ name }) => name);
  };
  const retired = { state: 'left', stopReason: 'retired' } as const;
  lostReceivers(before, {});
  lostReceivers(before, retired);
  expect([lostReceivers(['mail'], retired), lostReceivers(['mail'], retired)]).toEqual([lost, lost]);
});
