import type { EngineEvent } from '@starling/gossip';
import { expect, it } from 'vitest';
import { watchNetworkFaults } from './network-faults.ts';

const failed = { type: 'dial-failed', address: '192.0.2.1:9740', reason: 'no answer' } as const;
const up = (connection: number): EngineEvent => ({
  type: 'peer-up',
  connection,
  peer: 'a',
  direction: 'dialled',
  address: '',
});
const down = (connection: number): EngineEvent => ({ type: 'peer-down', connection, peer: 'a', reason: '' });

/** Returns the seconds at which an error was reported, with its message. */
function play(...events: [seconds: number, event: EngineEvent][]): string[] {
  const errors: string[] = [];
  let present = 0;
  const onEvent = watchNetworkFaults({ monotonicMs: 0, wallMs: 0 }, ({ message }) =>
    errors.push(`${present} ${message}`),
  );
  for (const [seconds, event] of events) onEvent(event, { monotonicMs: 1_000 * (present = seconds), wallMs: 0 });
  return errors;
}

it('a member with a wrong seed reports the address and the reason once, after ten seconds', () => {
  expect(play([5, failed], [11, failed], [20, failed])).toEqual([
    '11 This member reaches no other member, and keeps trying. 192.0.2.1:9740: no answer',
  ]);
});

it('a dead seed is no fault while a peer is connected, but each loss of the last peer is reported', () => {
  const errors = play(
    [1, up(1)],
    [2, up(2)],
    [20, down(1)],
    [40, failed],
    [50, down(2)],
    [55, failed],
    [61, failed],
    [70, up(3)],
    [80, down(3)],
    [95, failed],
  );
  expect(errors.map((error) => Number.parseInt(error))).toEqual([61, 95]);
});

it('replicas that share a certificate are told that each pod needs its own, among themselves and beside a node', () => {
  const advice = expect.stringContaining('Each pod or process needs a certificate of its own');
  expect(play([11, { ...failed, reason: 'certificate refused: ourselves' }])).toEqual([advice]);
  const reason = 'closed by the other side: its certificate belongs to another node';
  const refused: EngineEvent = { type: 'peer-down', connection: 1, peer: 'a', reason };
  expect(play([1, up(1)], [1, refused], [2, up(1)], [2, refused])).toEqual([advice]);
});
