/** Two public seeds, and branches behind routers that all use the same private range (PROTOCOL 6.16 to 6.19). */
import { BranchNetwork, neighboursOf, waysOutOf } from '../branch-network.ts';
import type { Plan } from '../plan.ts';
import type { Run } from '../run.ts';

const seedCount = 2;
const maxCrossingsPerRecord = 1.25;

function measureAtRest(run: Run, hostsPerBranch: number): void {
  const { nodes, seconds } = run.options;
  // The figures count the false suspicions, so a long false death must not end the run.
  run.invariants.longestFalseDeathMs = Number.POSITIVE_INFINITY;
  const network = new BranchNetwork(run, seedCount);
  const branchCount = Math.max(1, Math.floor((nodes - seedCount) / hostsPerBranch));
  for (let i = 0; i < branchCount; i++) network.addBranch({ hosts: hostsPerBranch });
  network.start(seconds / 2);
  const rest = network.observe(seconds / 2);
  const faults = {
    'new connections at rest': rest.newConnections,
    'false suspicions at rest': rest.falseSuspicions,
    'dials of a private address of another branch': network.strayDials,
    'private addresses that reached another branch': network.leakedAddresses,
    'branches without two ways out': network.branches.filter((branch) => waysOutOf(branch).size < seedCount).length,
    'hosts that lack a neighbour': network.hosts.filter((host) => neighboursOf(host).length < hostsPerBranch - 1)
      .length,
  };
  Object.assign(run.figures, faults, {
    'payload of the busiest uplink, MB a day': rest.megabytesPerDay,
    'crossings of an uplink per record': rest.crossingsPerRecord,
  });
  for (const [name, count] of Object.entries(faults)) if (count > 0) run.invariants.fail(`${count} ${name}`);
  if (rest.crossingsPerRecord > maxCrossingsPerRecord)
    run.invariants.fail(`a record crosses an uplink ${rest.crossingsPerRecord.toFixed(2)} times`);
}

export const branches: Plan = {
  name: 'branches',
  about: 'two seeds, and each other node behind a router of its own; at rest, nothing changes and no packet strays',
  nodes: 32,
  seconds: 360,
  isIdle: true,
  nightly: { nodes: 202, seeds: 1 },
  run: (run) => measureAtRest(run, 1),
};

export const branchesOfThree: Plan = {
  ...branches,
  name: 'branches-of-three',
  about: 'as branches, with three hosts without labels behind each router',
  nodes: 62,
  nightly: { nodes: 62, seeds: 3 },
  run: (run) => measureAtRest(run, 3),
};
