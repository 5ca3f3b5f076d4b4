/** The overlay behind routers at the sizes that the manual promises. */
import { limits } from '@starling/gossip';
import { expect, it } from 'vitest';
import { BranchNetwork, waysOutOf } from '../simulator/src/branch-network.ts';
import { Run } from '../simulator/src/run.ts';
import { simulate } from '../simulator/src/simulate.ts';
import { planOf } from './plan-of.ts';

it.each([
  ['branches', 32, 360],
  ['branches-of-three', 62, 360],
  ['branches', 202, 240],
  ['eclipse-routers', 20, 120],
  ['collector-routers', 100, 600],
])('%s holds with %i nodes', (name, nodes, seconds) => {
  const report = simulate({ plan: planOf(name), nodes, seconds, seed: 1 });
  expect(report.failures, report.command).toEqual([]);
});

it('three seeds serve more branches than one seed can keep', () => {
  const run = new Run({ plan: { ...planOf('branches'), metrics: 1 }, seed: 1, nodes: 0, seconds: 0 });
  const network = new BranchNetwork(run, 3);
  for (let i = 0; i < limits.maxDependentPeers + 16; i++) network.addBranch({ hosts: 1 });
  network.start(120);
  expect(network.observe(60)).toMatchObject({ newConnections: 0, falseSuspicions: 0 });
  expect(network.branches.filter((branch) => waysOutOf(branch).size !== 2)).toEqual([]);
  for (const seed of network.seeds) expect(seed.engine?.statistics().dependentPeers).toBeLessThan(190);
});
