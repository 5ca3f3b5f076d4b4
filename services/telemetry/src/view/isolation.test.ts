import type { EngineEvent } from '@starling/gossip';
import { expect, it } from 'vitest';
import { describeIsolation, Isolation, type Situation } from './isolation.ts';

const alone: Situation = {
  peers: 0,
  isOtherPresent: false,
  isOtherKnown: false,
  areSeedsUnresolved: false,
  lacksRunningSeed: false,
};

/**
 * Ends a new connection every three seconds with the given reason, and returns whether the node then counts as cut off.
 */
function isCutOffAfter(reason: string): boolean {
  const at = (second: number) => ({ monotonicMs: 1_000 * second, wallMs: 1_000 * second });
  const isolation = new Isolation(at(0));
  for (let second = 0; second <= 12; second += 3) {
    isolation.onEvent({ type: 'peer-up' } as EngineEvent, at(second));
    isolation.onEvent({ type: 'peer-down', reason } as EngineEvent, at(second));
    isolation.update(alone, at(second));
  }
  return isolation.cutOffSince !== null;
}

it('a node is cut off if its peers reject it just after its own end has completed the handshake', () => {
  expect(isCutOffAfter('closed by the other side: its certificate belongs to another node')).toBe(true);
  expect(isCutOffAfter('closed by the other side: shutting down')).toBe(false);
});

it('a pod is cut off while none of its seeds has been in DNS for 90 s', () => {
  const at = (second: number) => ({ monotonicMs: 1_000 * second, wallMs: 0 });
  const isolation = new Isolation(at(0), true);
  const isCutOff = (second: number, areSeedsUnresolved: boolean) => {
    isolation.update({ ...alone, areSeedsUnresolved }, at(second));
    return isolation.cutOffSince !== null;
  };
  expect([isCutOff(89, true), isCutOff(90, true), isCutOff(91, false)]).toEqual([false, true, false]);
});

it('a node that is rejected after a day with a peer is cut off since that rejection', () => {
  const at = (second: number) => ({ monotonicMs: 1_000 * second, wallMs: 1_000 * second });
  const isolation = new Isolation(at(0));
  const reason = 'closed by the other side: revoked';
  isolation.onEvent({ type: 'peer-up', connection: 1 } as EngineEvent, at(1));
  isolation.onEvent({ type: 'peer-down', connection: 1, reason } as EngineEvent, at(86_400));
  isolation.update({ ...alone, isOtherPresent: true }, at(86_400));
  expect(isolation.cutOffSince).toBeNull();
  isolation.update({ ...alone, isOtherPresent: true }, at(86_410));
  expect(isolation.cutOffSince).toEqual(at(86_400));
});

it.each([
  { title: 'a new host waits', isPod: false, situation: alone, state: 'waiting' },
  { title: 'a new pod is cut off', isPod: true, situation: alone, state: 'cut off' },
  { title: 'the last running host is neither', isPod: false, situation: { ...alone, isOtherKnown: true }, state: '' },
])('while no seed answers, $title', ({ isPod, situation, state }) => {
  const isolation = new Isolation({ monotonicMs: 0, wallMs: 0 }, isPod);
  const now = { monotonicMs: 60_000, wallMs: 60_000 };
  isolation.onEvent({ type: 'dial-failed', address: '192.0.2.1:9740', reason: 'no answer' }, now);
  isolation.update(situation, now);
  expect([isolation.waitingSince && 'waiting', isolation.cutOffSince && 'cut off'].join('')).toBe(state);
});

it.each([
  ['refused here: TLS alert 48, certificate of an unknown authority', true],
  ['certificate refused: wrong-cluster', true],
  ['certificate refused: ourselves', false],
])('a new host whose dial ends with "%s" is cut off: %s', (reason, isCutOff) => {
  const isolation = new Isolation({ monotonicMs: 0, wallMs: 0 });
  const now = { monotonicMs: 60_000, wallMs: 60_000 };
  isolation.onEvent({ type: 'dial-failed', address: '192.0.2.1:9740', reason }, now);
  isolation.update(alone, now);
  expect(isolation.cutOffSince !== null).toBe(isCutOff);
});

it.each([
  [[], /^is cut off/],
  [['b'], /^is cut off/],
  [['a'], /^has no connection.*its certificate has expired$/],
  [['b', 'c'], /^has no connection.*their certificates have expired$/],
])('a node without peers is worded rightly if the certificates of %j have expired', (expired: string[], start) => {
  const members = ['a', 'b', 'c'].map((id) => ({ id, isExpired: expired.includes(id) }));
  expect(describeIsolation('a', members).start).toMatch(start);
});
