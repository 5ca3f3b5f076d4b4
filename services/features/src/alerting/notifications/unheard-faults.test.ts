import { describeFinding, type NodeStatus } from '@starling/contract';
import { expect, it } from 'vitest';
import { finderViewOf, type NetworkSnapshot } from '../../core/finder.js';
import type { UnheardFault } from '../../records/cut-record.js';
import { keyOf, ToldCounts } from './told-counts.js';
import { HandedInFaults } from './unheard-faults.js';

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
