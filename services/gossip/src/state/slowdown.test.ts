import { expect, it } from 'vitest';
import { CoreRig, firstBundleOf, messagesOfType, toyKey } from '../../../../test/support/core-rig.ts';
import { fromHex } from '../format/bytes.ts';
import { limits } from '../limits.ts';

function startLaggingNode(lags: number, members: number = limits.minSlowdownMembers) {
  const rig = new CoreRig();
  const connection = rig.connect(toyKey(11, 1));
  for (let i = 1; i < members; i++) rig.push(connection, [firstBundleOf(toyKey(11, i))]);
  for (let i = 0; i < lags; i++) rig.feed({ type: 'lagged' });
  return { rig, connection };
}

it.each([
  [1, 13, 1_000],
  [2, 13, 2_000],
  [20, 13, 8_000],
  [20, 12, 1_000],
])('after %d lags among %d members, a node measures itself every %d ms', (lags, members, intervalMs) => {
  expect(startLaggingNode(lags, members).rig.engine.measurementIntervalMs()).toBe(intervalMs);
});

it('a slowed node regains its speed in steps, and each sample outlives the interval that was planned', () => {
  const { rig } = startLaggingNode(4);
  const intervalsMs = new Set<number>();
  while (rig.nowMs < 4 * limits.slowdownRecoveryMs) {
    const plannedMs = rig.engine.measurementIntervalMs();
    intervalsMs.add(plannedMs);
    rig.feed({ type: 'sampled', values: [] });
    expect(rig.all('bundle-merged').at(-1)?.bundle.lifetimeMs).toBeGreaterThan(plannedMs);
    rig.advance(plannedMs);
  }
  expect([...intervalsMs]).toEqual([8_000, 4_000, 2_000, 1_000]);
});

it('the slowest node still finds a dead member, at most 14 s later', () => {
  const failedAtMs = (lags: number) => {
    const { rig } = startLaggingNode(lags);
    while (rig.nowMs < 60_000 && !rig.all('member-changed').some(({ state }) => state === 'failed')) rig.advance(500);
    return rig.nowMs;
  };
  const delayMs = failedAtMs(4) - failedAtMs(0);
  expect(delayMs).toBeGreaterThanOrEqual(7_000);
  expect(delayMs).toBeLessThanOrEqual(14_000);
});

it('a slowed node waits longer for an announced bundle before it grafts a link', () => {
  const { rig, connection } = startLaggingNode(4);
  const prefix = (fromHex(toyKey(11, 2).id) as Uint8Array).slice(0, 8);
  rig.receive(connection, { type: 'ihave', iHaves: [{ prefix, incarnation: 1, sequence: 9, hops: 1 }] });
  rig.advance(7 * limits.graftDelayMs);
  expect(messagesOfType(rig, connection, 'graft')).toHaveLength(0);
  rig.advance(limits.graftDelayMs);
  expect(messagesOfType(rig, connection, 'graft')).toHaveLength(1);
});

it('a node reports each change of its slowdown once', () => {
  const { rig } = startLaggingNode(20);
  expect(rig.all('slowdown-changed').map(({ factor }) => factor)).toEqual([2, 4, 8]);
});

it('a slowed node pushes a new member to a few peers, and announces that member later', () => {
  const { rig, connection } = startLaggingNode(4);
  const peers = Array.from({ length: 10 }, (_, i) => rig.connect(toyKey(11, i + 2)));
  rig.clear();
  rig.push(connection, [firstBundleOf(toyKey(11, 99))]);
  const countReceivers = (type: 'push' | 'ihave') =>
    peers.filter((peer) => messagesOfType(rig, peer, type).length > 0).length;
  rig.advance(7 * limits.announceIntervalMs);
  expect(countReceivers('push')).toBeOneOf([limits.slowedFloodPeers - 1, limits.slowedFloodPeers]);
  expect(countReceivers('ihave')).toBe(0);
  rig.advance(limits.announceIntervalMs);
  expect(countReceivers('ihave')).toBeGreaterThan(0);
});

it.each([
  [0, 1],
  [4, 0],
])('after %d lags, a node sends %d grafts for a shorter route', (lags, grafts) => {
  const { rig, connection } = startLaggingNode(lags);
  const far = toyKey(11, 99);
  rig.push(connection, [firstBundleOf(far)], 'eager', { hops: 9 });
  const near = rig.connect(toyKey(11, 2));
  rig.receive(near, {
    type: 'ihave',
    iHaves: [{ prefix: far.publicKey.slice(0, 8), incarnation: 1, sequence: 1, hops: 1 }],
  });
  expect(messagesOfType(rig, near, 'graft')).toHaveLength(grafts);
});
