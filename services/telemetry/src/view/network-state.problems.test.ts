import type { Descriptor, EngineEvent } from '@starling/gossip';
import { beforeEach, describe, expect, it } from 'vitest';
import { createView, other, third, type ViewFixture } from '../../../../test/support/network-view.ts';
import { isolationGraceMs } from './isolation.ts';
import { keyConflictWindowMs, raiseTimeoutMs } from './shared-keys.ts';

const descriptor: Descriptor = {
  name: 'plover',
  version: '1.2.3',
  labels: {},
  metrics: [{ name: 'process.uptime', attributes: {}, unit: 's', type: 'gauge', exponent: 0 }],
  slowMetrics: [],
};

let { now, core, view, apply }: ViewFixture = createView();
let keyUses: string[];

beforeEach(() => {
  keyUses = [];
  ({ now, core, view, apply } = createView({
    onKeyUseChanged: (id, use) => keyUses.push(`${id.slice(0, 2)} ${use}`),
  }));
});

const viewsCompared: EngineEvent = { type: 'views-compared', agreeing: 1, total: 1, views: 1 };
const timelineTexts = () => view.timeline().map(({ text }) => text);

describe('the key of a node', () => {
  /**
   * Simulates a restart of the other node: after `seconds`, its first message arrives with a new start counter and this
   * uptime.
   */
  const rise = (incarnation: number, uptimeSeconds: number, seconds = 5) => {
    now.monotonicMs += seconds * 1_000;
    const sample = { descriptorSequence: 1, multiples: [uptimeSeconds] };
    apply(core.merge({ origin: other, via: third, incarnation, sequence: 1, descriptor, sample }, now.monotonicMs));
  };

  it('is reported once when two processes use it, and once when they no longer do', () => {
    apply({ type: 'peer-up', connection: 7, peer: third, direction: 'accepted', address: '127.0.0.1:1' });
    rise(1, 100);
    for (let i = 0; i < 9; i++) {
      rise(2 * i + 2, 3 + 10 * i);
      rise(2 * i + 3, 110 + 10 * i);
      if (i > 0) apply({ type: 'peer-down', connection: 8, peer: other, reason: 'replaced' });
      if (i > 0) apply({ type: 'peer-up', connection: 8, peer: other, direction: 'accepted', address: '127.0.0.1:1' });
      apply(viewsCompared);
    }
    expect([view.node(other)?.isKeyShared, view.detail(other)?.isKeyShared]).toEqual([true, true]);
    now.monotonicMs += keyConflictWindowMs;
    apply(viewsCompared, viewsCompared);
    expect(view.node(other)).not.toHaveProperty('isKeyShared');
    expect(keyUses).toEqual(['bb shared', 'bb single']);
  });

  it('is not reported when the node keeps restarting, or takes a higher incarnation after a restore', () => {
    rise(1, 100);
    for (let i = 2; i < 9; i++) rise(i, 2);
    rise(20, 7);
    expect(keyUses).toEqual([]);
  });

  const proof = {
    type: 'equivocation-proven',
    origin: other,
    first: new Uint8Array(1),
    second: new Uint8Array(1),
  } as const;

  it('is reported once when the node signed two records with one number, and keeps its incarnation', () => {
    rise(1, 100);
    apply(
      proof,
      { ...proof },
      { type: 'bundle-rejected', origin: other, via: third, verdict: 'reject', reason: 'equivocation' },
    );
    now.monotonicMs += raiseTimeoutMs;
    apply(viewsCompared, viewsCompared);
    expect(keyUses).toEqual(['bb shared']);
  });

  it.each([100, 1])('is not reported for an equivocation that one raise ends at an uptime of %i s', (uptimeSeconds) => {
    rise(1, 100);
    apply(proof);
    rise(2, uptimeSeconds);
    now.monotonicMs += raiseTimeoutMs;
    apply(viewsCompared);
    expect(keyUses).toEqual([]);
    rise(3, 200);
    expect(keyUses).toEqual(['bb shared']);
  });

  it('is unclear to the node itself after one conflict, which a restored data directory causes too', () => {
    const conflict = { type: 'own-identity-conflict', incarnation: 9, sequence: 1, repeated: false } as const;
    apply(conflict);
    expect(view.self()).not.toHaveProperty('isKeyShared');
    for (let i = 0; i < 5; i++) apply({ ...conflict, repeated: true });
    expect(keyUses).toEqual(['aa unclear', 'aa shared']);
    expect(timelineTexts()).toEqual([expect.stringContaining('was restored')]);
  });
});

describe('a node without peers', () => {
  const connected = {
    type: 'peer-up',
    connection: 7,
    peer: other,
    direction: 'dialled',
    address: '127.0.0.1:1',
  } as const;
  const lost = { type: 'peer-down', connection: 7, peer: other, reason: 'no answer' } as const;
  const dialFailed = { type: 'dial-failed', address: '127.0.0.1:1', reason: 'no answer' } as const;
  const member = (state: 'alive' | 'left') =>
    ({ type: 'member-changed', origin: other, state, previous: null, incarnation: 1 }) as const;
  /** Lets the grace period pass, and returns since when the node reports itself as cut off. */
  const cutOffSince = () => {
    now.monotonicMs += isolationGraceMs;
    now.wallMs += isolationGraceMs;
    apply(viewsCompared);
    return view.asOf().cutOffSince;
  };

  it('has been cut off since it lost the last one, until it has a peer again', () => {
    apply(connected, member('alive'));
    expect(cutOffSince()).toBeUndefined();
    apply(lost, viewsCompared);
    expect(view.asOf()).not.toHaveProperty('cutOffSince');
    expect(cutOffSince()).toBe('2026-06-01T00:00:10.000Z');
    apply(connected, viewsCompared);
    expect(view.asOf()).not.toHaveProperty('cutOffSince');
    expect(timelineTexts().filter((text) => text.includes('cut off'))).toEqual([
      'aaaaaaaa is cut off: it has no connection to any other node.',
      'aaaaaaaa is no longer cut off.',
    ]);
  });

  it('has been waiting since its start when no seed answers', () => {
    apply(dialFailed);
    expect(cutOffSince()).toBeUndefined();
    expect(view.asOf().waitingSince).toBe('2026-06-01T00:00:00.000Z');
  });

  it('is not cut off when it is the only node, or all others have left gracefully', () => {
    expect(cutOffSince()).toBeUndefined();
    apply(connected, member('alive'), member('left'), lost, dialFailed);
    expect(cutOffSince()).toBeUndefined();
  });
});

it('shows the conditions that a node reports, and none of its previous life', () => {
  const full = {
    id: 'filesystem-full:/data',
    severity: 'critical' as const,
    sinceMs: Date.UTC(2026, 0, 1),
    metric: 'system.filesystem.utilization',
    value: 0.98,
    threshold: 0.97,
    text: '/data is 98.0 % full',
  };
  const report = (sequence: number, conditions: (typeof full)[], incarnation = 1) =>
    apply(core.merge({ origin: other, via: third, incarnation, sequence, descriptor, conditions }, now.monotonicMs));
  report(1, [full]);
  const { sinceMs, ...shown } = full;
  expect(view.node(other)?.conditions).toEqual([{ ...shown, since: new Date(sinceMs).toISOString() }]);
  report(2, []);
  expect(view.node(other)).not.toHaveProperty('conditions');
  report(3, [full]);
  apply(core.merge({ origin: other, via: third, incarnation: 2, sequence: 1, descriptor }, now.monotonicMs));
  expect(view.node(other)).not.toHaveProperty('conditions');
});
