import type { NodeStatus } from '@starling/contract';
import type { EngineEvent } from '@starling/gossip';
import { expect, it } from 'vitest';
import { finderViewOf, runFinders } from '../../core/findings/finder.ts';
import { cutOffFindings } from './cut-off.ts';
import { OutageCounter } from './outage-counter.ts';

/** Returns the sentence of `vps` after it has lost peers in these zones and with these addresses. */
function sentenceAfterLosing(peers: readonly { zone?: string; address?: string }[], labels = {}): string | undefined {
  const counter = new OutageCounter(() => new Map());
  for (const type of ['peer-up', 'peer-down'])
    for (const [connection, { address = `10.0.0.${connection}` }] of peers.entries()) {
      const event = { type, connection, peer: `n${connection}`, address: `${address}:${40_000 + connection}` };
      counter.onEvent(event as EngineEvent, { monotonicMs: 0, wallMs: 0 });
    }
  const nodes = [
    { id: 'vps', name: 'vps', state: 'alive', labels: { zone: 'cloud' } },
    ...peers.map(({ zone }, i) => ({ id: `n${i}`, name: `n${i}`, state: 'suspect', labels: zone ? { zone } : labels })),
  ] as NodeStatus[];
  const time = '2027-01-01T00:00:00Z';
  const view = finderViewOf({ asOf: { node: 'vps', name: 'vps', time, cutOffSince: time }, nodes });
  const disconnection = { refusal: null, isOneAddress: counter.hasLostOneAddress };
  return runFinders([() => cutOffFindings(view, disconnection)], view)[0]?.sentence;
}

const five = (peer: { zone?: string; address?: string }) => Array.from({ length: 5 }, () => peer);

it.each([
  ['one machine', [{}], /^n0 is unreachable from vps$/],
  ['another zone', five({ zone: 'home' }), /^zone home is unreachable from vps: n0, n1/],
  ['the machines behind one router', five({ address: '203.0.113.7' }), /^n0, n1.* are unreachable from vps$/],
  ['its own zone', five({ zone: 'cloud' }), /^vps: cut off from all 5 other machines$/],
  ['several zones', [...five({ zone: 'home' }), { zone: 'office' }], /^vps: cut off from all 6/],
  ['a local demo cluster', five({ address: '127.0.0.1' }), /^vps: cut off from all 5/],
])('a node that loses %s names the side that can have the fault', (_, peers, sentence) => {
  expect(sentenceAfterLosing(peers)).toMatch(sentence);
});

it('a node that loses only pods does not call them machines', () => {
  expect(sentenceAfterLosing(five({}), { 'starling.replica': 'true' })).toBe('vps: cut off from all 5 other pods');
});
