import type { NodeStatus } from '@starling/contract';
import { expect, it } from 'vitest';
import { completeFinding, type FinderView, finderViewOf } from '../../core/findings/finder.ts';
import { stallsKind } from '../../records/stalls.ts';
import { overloadFindings, withOverloadSymptoms } from './overload.ts';

const nowMs = Date.UTC(2027, 0, 1);

/** Returns a view of two nodes, in which the peer has stalled for 5 s at a time. */
function viewOf(minutesAgo: number, earlierMinutes = [2, 1, 0]): FinderView {
  const stalls = earlierMinutes.map((earlier) => ({
    atMs: nowMs - 60_000 * (minutesAgo + earlier),
    durationMs: 5_000,
  }));
  const record = (kind: unknown, node: string) => (kind === stallsKind && node === 'peer' ? stalls : []);
  return finderViewOf({
    asOf: { node: 'self', name: 'self', time: new Date(nowMs).toISOString() },
    nodes: [
      { id: 'self', name: 'self', state: 'alive' },
      { id: 'peer', name: 'peer', state: 'alive' },
    ] as NodeStatus[],
    record: record as FinderView['record'],
  });
}

it('an overload lasts for 15 minutes after its last stall', () => {
  const views = [viewOf(14), viewOf(16)];
  expect(views.map((view) => overloadFindings(view).length)).toEqual([1, 0]);
});

it('an overload lasts while rarer stalls push its first stalls out of the record', () => {
  expect(overloadFindings(viewOf(0, [21, 18, 15, 12, 9, 6, 3, 0]))).toHaveLength(1);
});

it('a clock that is wrong by no more than stalls explain is only a note', () => {
  const clocks = [-18, -90].map((clockOffsetSeconds) =>
    completeFinding(
      { subject: 'peer', cause: 'clock', severity: 'warning', text: '', evidence: { clockOffsetSeconds } },
      { nameOf: String },
    ),
  );
  expect(withOverloadSymptoms(clocks, viewOf(0)).map(({ isQuiet }) => isQuiet)).toEqual([true, undefined]);
});
