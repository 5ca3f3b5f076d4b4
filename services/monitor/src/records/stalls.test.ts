import type { NodeStatus } from '@starling/contract';
import { expect, it } from 'vitest';
import { currentViewOf, type FinderView } from '../core/findings/finder.ts';

const nowMs = Date.UTC(2027, 0, 1);

/** Returns the view of the node `self`, whose only peer has the given status. Each stall has ended a minute ago. */
function viewOf(peer: Partial<NodeStatus>, stallSeconds: Record<string, number>, cutOffSeconds?: number): FinderView {
  const cutOff = cutOffSeconds !== undefined && { cutOffSince: new Date(nowMs - 1_000 * cutOffSeconds).toISOString() };
  const stallsOf = (_kind: unknown, node: string) => [
    { atMs: nowMs - 600_000, durationMs: 60_000 },
    { atMs: nowMs - 60_000, durationMs: 1_000 * (stallSeconds[node] ?? 0) },
  ];
  return currentViewOf({
    asOf: () => ({ node: 'self', name: 'self', time: new Date(nowMs).toISOString(), ...cutOff }),
    statuses: () =>
      [
        { id: 'self', state: 'alive' },
        { id: 'peer', state: 'alive', ...peer },
      ] as NodeStatus[],
    record: stallsOf as FinderView['record'],
  });
}

it.each([
  [20, {}, 'failed'],
  [20, { peer: 10 }, 'alive'],
  [20, { self: 10 }, 'alive'],
  [35, { self: 10 }, 'failed'],
  [50, { peer: 4 }, 'alive'],
  [10, { self: 1.5, peer: 1.5 }, 'failed'],
  [70, { peer: 10 }, 'failed'],
  [70, { peer: 30 }, 'alive'],
  [125, { self: 60, peer: 60 }, 'failed'],
])('a peer that has been away for %i s after the stalls %j counts as %s', (ageSeconds, stalls, state) => {
  expect(viewOf({ state: 'failed', ageSeconds }, stalls).nodes[1]?.state).toBe(state);
});

it('a peer that has said farewell is gone, whatever its stalls', () => {
  expect(viewOf({ state: 'left', ageSeconds: 1 }, { peer: 60 }).nodes[1]?.state).toBe('left');
});

it('a starved node is cut off only after more time than its stalls explain', () => {
  const isCutOff = (seconds: number) =>
    viewOf({ state: 'suspect', ageSeconds: seconds }, { self: 10 }, seconds).asOf.cutOffSince !== undefined;
  expect([isCutOff(25), isCutOff(35)]).toEqual([false, true]);
});
