import type { NodeStatus } from '@starling/contract';
import type { Finding } from '@starling/monitor/api';
import { expect, it } from 'vitest';
import { findingOf } from '../../../../../test/support/findings.ts';
import { kindOf } from '../findings/finding-kinds.ts';
import { findingAbout } from '../causes/graph.fixture.ts';
import { withFaultsOfMostMachines } from '../causes/most-machines.ts';
import { verdictsIn } from './outcome.ts';

it('a machine that recovers is resolved while most machines still have its fault', () => {
  const fullOn = (node: string) => findingAbout(`disk/${node}//`, 'filesystem-full');
  const findings = withFaultsOfMostMachines(['a', 'b', 'c'].map(fullOn), {
    kindOf,
    machines: 4,
    wasListed: () => false,
  });
  const observation = { findings, nodes: [], asOf: { node: 'a', name: 'a', time: '' } };
  const verdictOf = verdictsIn(observation, (id) => ({ id, state: 'alive' }) as NodeStatus);

  expect([findings.length, verdictOf(fullOn('d'))]).toEqual([4, { state: 'ended', outcome: 'resolved' }]);
});

it.each([
  ['failed', 'inhibited'],
  ['alive', 'ended'],
])('the absence of an overloaded machine whose node is %s counts as %s', (state, verdict) => {
  const findings = [findingOf('a', 'overloaded')];
  const observation = { findings, nodes: [], asOf: { node: 'b', name: 'b', time: '' } };
  const verdictOf = verdictsIn(observation, (id) => ({ id, state }) as NodeStatus);

  expect(verdictOf(findingOf('a', 'missing')).state).toBe(verdict);
});

/** Returns the loss at a location such as `zone a,b` or `pair a1,b1`. The first letter of a node is its zone. */
function lossAt(location: string): Finding {
  const [type, names = ''] = location.split(' ');
  const nodes = type === 'node' || type === 'pair' ? names.split(',') : [];
  return findingOf(type === 'node' ? names : '', `network-loss:${location}`, {
    cause: 'network-loss',
    subject: { type: type as Finding['subject']['type'], nodes, name: names },
    evidence: type === 'zone' ? { zones: names } : {},
  });
}

it.each([
  ['pair a1,b1', 'zone a,b', 'inhibited'],
  ['pair a1,a2', 'zone a', 'inhibited'],
  ['node a1', 'zone a', 'inhibited'],
  ['node b1', 'zone a,b', 'inhibited'],
  ['zone a', 'zone a,b', 'inhibited'],
  ['node a1', 'network', 'inhibited'],
  ['pair a1,a2', 'zone a,b', 'ended'],
  ['node c1', 'zone a,b', 'ended'],
  ['zone a,c', 'zone a,b', 'ended'],
  ['zone a', 'zone b', 'ended'],
  ['node a1', 'node a2', 'ended'],
])('of the losses at %s and at %s, the loss that vanishes first is %s', (first, second, state) => {
  const nodeOf = (id: string) => ({ id, state: 'alive', labels: { zone: id.charAt(0) } }) as unknown as NodeStatus;
  const stateOf = (vanished: string, present: string): string => {
    const observation = { findings: [lossAt(present)], nodes: [], asOf: { node: 'a1', name: 'a1', time: '' } };
    return verdictsIn(observation, nodeOf)(lossAt(vanished)).state;
  };

  expect([stateOf(first, second), stateOf(second, first)]).toEqual([state, state]);
});
