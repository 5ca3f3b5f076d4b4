import { BranchNetwork, peersOf } from '../branch-network.ts';
import type { Plan } from '../plan.ts';
import type { SimulatedNode } from '../simulated-node.ts';
import { isHonest } from '../views.ts';
import type { World } from '../world.ts';

const attackerCount = 16;
const settlingSeconds = 60;
/** Below the age at which a surplus connection may be closed. */
const reconnectMs = 1_000;
const minHonestPercent = 95;

export const eclipse: Plan = {
  name: 'eclipse',
  about: '16 nodes that relay nothing keep reconnecting to one node, to displace its honest peers',
  nodes: 20,
  seconds: 240,
  nightly: { nodes: 40, seeds: 3 },
  run(run) {
    const { nodes, seconds } = run.options;
    const [victim] = run.populate(nodes, 2) as [SimulatedNode];
    run.advance(settlingSeconds);
    const attackers = Array.from({ length: attackerCount }, () => run.world.add());
    run.makeMalicious(attackers, ['swallow']);
    for (const attacker of attackers) {
      run.world.start(attacker);
      reconnect(run.world, attacker, victim);
    }
    const attackedSeconds = seconds - settlingSeconds;
    let connectedSeconds = 0;
    for (let i = 0; i < attackedSeconds; i++) {
      run.advance(1);
      if ([...victim.links.values()].some(({ ends }) => ends.every(isHonest))) connectedSeconds += 1;
    }
    const percent = (100 * connectedSeconds) / attackedSeconds;
    run.figures['time with an honest peer, %'] = percent;
    if (percent < minHonestPercent)
      run.invariants.fail(`the node had an honest peer only ${percent.toFixed(0)} % of the time`);
  },
};

export const eclipseWithRouters: Plan = {
  ...eclipse,
  name: 'eclipse-routers',
  about: 'as eclipse, but the victim is a seed, and the honest nodes and the attackers are behind routers',
  run(run) {
    const { nodes, seconds } = run.options;
    const network = new BranchNetwork(run);
    while (run.world.nodes.length < nodes) network.addBranch({ hosts: 1 });
    network.start(settlingSeconds);
    const [victim, ...honest] = run.world.nodes as [SimulatedNode, ...SimulatedNode[]];
    const attackers = Array.from({ length: attackerCount }, () => network.addBranch({ hosts: 1 })).flat();
    run.makeMalicious(attackers, ['swallow']);
    for (const attacker of attackers) run.world.start(attacker);
    // Half of the attackers stay connected, so that the seed accepts them as dependent peers.
    for (const attacker of attackers.slice(attackerCount / 2)) reconnect(run.world, attacker, victim);
    const displaced = new Set<SimulatedNode>();
    for (let second = settlingSeconds; second < seconds; second++) {
      run.advance(1);
      const peers = peersOf(victim);
      for (const node of honest) if (!peers.includes(node)) displaced.add(node);
    }
    run.figures['honest nodes that lost their connection to the seed'] = displaced.size;
    if (displaced.size > 0) run.invariants.fail(`the seed has lost ${displaced.size} honest peers`);
  },
};

/** Ends the connections between the two nodes and dials again, every `reconnectMs`. */
function reconnect(world: World, attacker: SimulatedNode, victim: SimulatedNode): void {
  for (const link of [...attacker.links.values()]) {
    if (!link.ends.includes(victim)) continue;
    world.transport.drop(attacker, link, 'reconnecting');
    world.transport.drop(victim, link, 'reconnecting');
  }
  world.transport.dial(attacker, victim.address);
  world.schedule(world.nowMs + reconnectMs, () => reconnect(world, attacker, victim), attacker);
}
