import type { NodeStatus } from '@starling/contract';
import { describeFinding } from '@starling/monitor/api';
import { expect, it } from 'vitest';
import { findingOf } from '../../../../../test/support/findings.ts';
import { finderViewOf, type NetworkSnapshot } from '../../core/findings/finder.ts';
import type { Problem } from '../../core/incidents/problem.ts';
import type { UnheardFault } from '../../records/cut-record.ts';
import { keyOf, ToldCounts } from './told-counts.ts';
import { HandedInFaults, UnheardFaults } from './unheard-faults.ts';

const outage: UnheardFault = {
  node: '',
  id: 'check:till',
  cause: 'check-down',
  name: 'till',
  text: 'down',
  subject: 'till',
  predicate: 'was down',
  startMs: 0,
  durationMs: 65_000,
  messageCount: 0,
};

/** Returns what a sender would announce. Each key is the id and the name of a reporter. */
function sentencesOf(faults: Record<string, UnheardFault>, counts = new ToldCounts()): string[] {
  const view = finderViewOf({
    asOf: { node: 'vps', name: 'vps', time: '2027-01-04T10:00:00Z' },
    nodes: Object.keys(faults).map((id) => ({ id, name: id, labels: {}, state: 'alive' }) as NodeStatus),
    record: (_kind: unknown, id: string) => ({ line: 'untested', faults: [faults[id]] }),
  } as unknown as NetworkSnapshot);
  return [...new HandedInFaults(counts).problems(view, null, 0)].map(({ finding }) => describeFinding(finding, 'past'));
}

it('a member cannot hand in a fault of another machine, or a shared fault without a second reporter', () => {
  expect(sentencesOf({ liar: { ...outage, node: 'db' }, other: { ...outage, node: 'db' } })).toEqual([]);
  expect(sentencesOf({ liar: outage })).toEqual([]);
});

it('a message names the member that has chosen its words', () => {
  expect(sentencesOf({ liar: { ...outage, node: 'liar', subject: 'db' } })).toEqual(['db was down (reported by liar)']);
});

it('a member cannot repeat a shared fault with the help of a report that has been announced', () => {
  const counts = new ToldCounts();
  expect(sentencesOf({ liar: outage, shop: outage }, counts)).toHaveLength(1);
  counts.onDelivered({ [keyOf(outage)]: 2 }, 0);
  expect(sentencesOf({ liar: { ...outage, messageCount: 2 }, shop: outage }, counts)).toEqual([]);
});

/**
 * Returns how many faults a node hands in that starts at second 0. The node has last heard the sender at `lostAt`, and hears
 * the sender again at `joinedAt`. Its critical fault lasts from `faultAt` to second 70, and has had no message.
 */
function countHandedIn({ lostAt, joinedAt, faultAt }: Record<'lostAt' | 'joinedAt' | 'faultAt', number>): number {
  const finding = findingOf('shop', 'memory-used', { severity: 'critical' });
  const problem = {
    finding,
    worst: finding,
    start: { atMs: 1_000 * faultAt },
    durationMs: 1_000 * (70 - faultAt),
    end: { outcome: 'resolved' },
    cause: null,
  } as Problem;
  const unheard = new UnheardFaults(new ToldCounts(), (findings) => [...findings]);
  let faults: readonly UnheardFault[] = [];
  for (let second = 0; second <= 120; second++) {
    const sender =
      second < joinedAt ? { state: 'suspect', ageSeconds: second - lostAt } : { state: 'alive', ageSeconds: 0 };
    const view = finderViewOf({
      asOf: { node: 'shop', name: 'shop', time: '2027-01-04T10:00:00Z' },
      nodes: [{ id: 'vps', name: 'vps', labels: {}, ...sender }],
      record: () => ({}),
    } as unknown as NetworkSnapshot);
    faults = unheard.update(second < 70 ? [] : [problem], view, 1_000 * second);
  }
  return faults.length;
}

it('a node that joins soon after its start hands in no fault from the time before it has joined', () => {
  expect(countHandedIn({ lostAt: -10, joinedAt: 20, faultAt: 5 })).toBe(0);
});

it.each([45, 90])('a node that needs %i s to join hands in no fault that the sender has seen earlier', (joinedAt) => {
  expect(countHandedIn({ lostAt: -10, joinedAt, faultAt: -180 })).toBe(0);
});

it.each([5, -180])('a node that starts behind a cut hands in a fault that began there at second %i', (faultAt) => {
  expect(countHandedIn({ lostAt: -600, joinedAt: 90, faultAt })).toBe(1);
});
