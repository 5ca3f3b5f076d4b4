/** A member tries to learn the addresses of all others (PROTOCOL 6.15). */
import { type Address, limits } from '@starling/gossip';
import { BranchNetwork } from '../branch-network.ts';
import { addressOfJoin, buildBranch, buildJoin } from '../message-builders.ts';
import type { Plan } from '../plan.ts';
import { isPrivate } from '../routers.ts';
import type { Run } from '../run.ts';
import type { SimulatedNode } from '../simulated-node.ts';
import { formFromSeeds, startAndSample } from './joining.ts';

const settlingSeconds = 20;
const askEveryMs = 60_000 / limits.maxJoinsPerMinute;
/** The collector listens at many ports, because a node does not dial an address to which it is connected. */
const portCount = 64;
/** The collector gives up when it has asked for every member, and has learned nothing for this time. */
const patienceMs = 600_000;

type Layout = 'flat' | 'zones' | 'routers';

/** Starts the honest members, and returns the collector, which does not run yet. */
function form(run: Run, layout: Layout): SimulatedNode {
  const honestCount = run.options.nodes - 1;
  if (layout !== 'routers') {
    formFromSeeds(run, honestCount, layout === 'zones');
    run.advance(settlingSeconds);
    return run.world.add();
  }
  const network = new BranchNetwork(run);
  const { nodes } = run.world;
  while (nodes.length < honestCount) network.addBranch({ hosts: Math.min(3, honestCount - nodes.length) });
  network.start(2 * settlingSeconds);
  return network.addPublic();
}

function collect(run: Run, layout: Layout): void {
  const { world, figures } = run;
  const { nodes, seconds } = run.options;
  const collector = form(run, layout);
  const members = world.nodes.filter((node) => node !== collector);
  // The collector keeps every connection, to have as many peers to ask as it can.
  collector.connections = { type: 'ratio', ratio: 1 };
  const ownAddresses = Array.from({ length: portCount }, (_, i) => collector.address.replace(/\d+$/, `${10_000 + i}`));
  for (const address of ownAddresses) world.byAddress.set(address, collector);
  const connected = new Set<Address>(world.discovery(collector));
  const all = new Set<Address>(connected);
  let lastNewsMs = 0;
  const learn = (address: Address | null): void => {
    if (address === null || all.has(address) || world.byAddress.get(address) === collector) return;
    all.add(address);
    lastNewsMs = world.nowMs;
  };
  world.watch({
    onInput(node, input): void {
      if (node !== collector) return;
      if (input.type === 'message-received') learn(addressOfJoin(input.bytes));
      if (input.type !== 'connection-opened') return;
      connected.add(input.address);
      learn(input.address);
    },
  });
  startAndSample(run, collector, layout === 'zones');
  run.measure();

  const startMs = world.nowMs;
  let asks = 0;
  const isExhausted = (): boolean => asks > 2 * nodes && world.nowMs - Math.max(startMs, lastNewsMs) >= patienceMs;
  while (world.nowMs < startMs + 1_000 * seconds && !isExhausted()) {
    world.run(world.nowMs + askEveryMs);
    for (const link of collector.links.values()) {
      asks += 1;
      const address = ownAddresses[asks % portCount] as Address;
      // Of five joins, four name the members in turn, and one is a random walk of any length.
      const named = members[(asks - Math.floor(asks / 5)) % members.length] as SimulatedNode;
      const join = asks % 5 === 0 ? buildJoin(address, asks % 4) : buildJoin(address, 255, named.key.publicKey);
      // With every seventh message, the collector poses as a host in the range of the branches.
      const posesAsNeighbour = layout === 'routers' && asks % 7 === 0;
      world.emit(collector, link, 'stream', posesAsNeighbour ? buildBranch(`192.168.1.254:${asks % 65_536}`) : join);
    }
  }
  figures['joins of the collector'] = asks;
  figures['addresses of seeds and peers'] = connected.size;
  figures['addresses with those of relayed joins'] = all.size;
  figures['the last new address came after, s'] = (lastNewsMs - startMs) / 1_000;
  figures['the collector asked for, s'] = (world.nowMs - startMs) / 1_000;
  run.checkNoFalseDeaths();
  if (layout === 'routers' && [...all].some(isPrivate))
    run.invariants.fail('the collector has learned a private address');
  const allowed = nodes <= 100 ? 30 : 60;
  if (all.size > allowed) run.invariants.fail(`the collector has learned ${all.size} addresses`);
}

export const collector: Plan = {
  name: 'collector',
  about: 'a member sends as many joins as its peers accept; it may learn 30 addresses of 100, and 60 of more',
  nodes: 100,
  seconds: 3_600,
  metrics: 1,
  isIdle: true,
  nightly: { nodes: 100, seeds: 1 },
  run: (run) => collect(run, 'flat'),
};

export const collectorInZones: Plan = {
  ...collector,
  name: 'collector-in-zones',
  about: 'as collector, with four zones',
  run: (run) => collect(run, 'zones'),
};

export const collectorWithRouters: Plan = {
  ...collector,
  name: 'collector-routers',
  about: 'as collector, with two seeds and branches of three hosts; the collector may learn no private address',
  run: (run) => collect(run, 'routers'),
};
