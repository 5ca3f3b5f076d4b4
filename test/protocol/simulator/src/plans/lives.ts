/**
 * The life of a network whose seeds are fixed addresses (PROTOCOL 6.11). The random seed of the run composes the acts. After
 * each act, the network has a moment to mend itself, but often too little before the next act begins.
 */
import { type Address, limits } from '@starling/gossip';
import { healNetwork, partitionNetwork } from '../faults.ts';
import type { Plan } from '../plan.ts';
import type { Run } from '../run.ts';
import type { SimulatedNode } from '../simulated-node.ts';

/** A node with enough peers dials one absent peer a minute, so the parts of a network may need minutes to meet. */
const healingRounds = 600;
const minNodes = 3;
const yearMs = 365 * 86_400_000;

class Life {
  readonly #run: Run;
  /** The seeds in the settings of each machine. */
  readonly seeds = new Map<SimulatedNode, readonly Address[]>();
  #moves = 0;

  constructor(run: Run) {
    this.#run = run;
  }

  readonly acts: Readonly<Record<string, () => void>> = {
    death: () => {
      if (this.#run.honest().length > minNodes) this.#run.world.crash(this.#anyNode());
    },
    replacement: () => this.#replace(this.#anyNode()),
    'replacement of all': () => this.#run.honest().forEach((node) => this.#replace(node)),
    'rolling restart': () => this.#run.honest().forEach((node) => this.#restart([node], 'clean')),
    'power cut': () => this.#restart(this.#run.honest(), 'crash'),
    'shutdown of all': () => this.#restart(this.#run.honest(), 'clean'),
    'new address': () => this.#move(this.#anyNode()),
    'new address at a boot': () => {
      const node = this.#anyNode();
      this.#restart([node], 'clean', () => this.#run.world.move(node, this.#unusedAddress()));
      this.#settle();
    },
    'swap of addresses': () => {
      const [first, second] = this.#run.some(this.#run.honest(), 2) as [SimulatedNode, SimulatedNode];
      const { address } = first;
      this.#run.world.move(first, second.address);
      this.#run.world.move(second, address);
      this.#run.advance(10);
      this.#settle();
    },
    partition: () => {
      const { random } = this.#run;
      const sides = new Map(this.#run.honest().map((node) => [node, Number(random() < 0.5)]));
      partitionNetwork(this.#run, (node) => sides.get(node) ?? 0, 'both-ways');
      this.#run.advance(20 + 60 * random());
      if (random() < 0.5) this.#restart(this.#run.honest(), 'crash');
      this.#run.advance(10);
      this.#run.world.transport.reaches = null;
    },
    'clock step': () => {
      const [offsetMs = 0] = this.#run.some([-1_200_000, 1_200_000, -yearMs, yearMs], 1);
      const node = this.#anyNode();
      node.wallOffsetMs = offsetMs;
      this.#run.advance(20);
      node.wallOffsetMs = 0;
    },
  };

  #anyNode(): SimulatedNode {
    return this.#run.some(this.#run.honest(), 1)[0] as SimulatedNode;
  }

  #unusedAddress(): Address {
    this.#moves += 1;
    return `172.16.${this.#moves >> 8}.${this.#moves & 255}:9740`;
  }

  /**
   * An operator waits for a whole network before a step that destroys an address. Otherwise a node could lose the last
   * address that it knows, which no protocol can mend.
   */
  #settle(): void {
    this.#run.waitForAgreement(healingRounds);
    this.#run.advance(5);
  }

  #move(node: SimulatedNode): void {
    this.#run.world.move(node, this.#unusedAddress());
    this.#run.advance(10);
    this.#settle();
  }

  /** The invitation of the new machine names a few running machines, as `starling invite` does while no seed runs. */
  #replace(old: SimulatedNode): void {
    const { world } = this.#run;
    this.#settle();
    const node = world.add();
    const standIns = this.#run.some(this.#run.honest(), 3).map(({ address }) => address);
    const seeds = this.seeds.get(world.nodes[0] as SimulatedNode) ?? [];
    const hasRunningSeed = seeds.some((address) => world.byAddress.get(address)?.isRunning === true);
    this.seeds.set(node, hasRunningSeed ? seeds : [...seeds, ...standIns]);
    world.start(node);
    this.#settle();
    if (this.#run.random() < 0.5) world.leave(old);
    else world.crash(old);
  }

  #restart(nodes: readonly SimulatedNode[], end: 'clean' | 'crash', whileOff?: () => void): void {
    const { world, random } = this.#run;
    for (const node of nodes)
      if (end === 'clean') world.leave(node, false);
      else world.crash(node);
    this.#run.advance(3);
    whileOff?.();
    for (const node of nodes) world.schedule(world.nowMs + 5_000 * random(), () => world.start(node));
    this.#run.advance(6);
  }
}

export const lives: Plan = {
  name: 'lives',
  about:
    'deaths, replacements of the seeds, restarts, new addresses, partitions and clock steps; then one network remains',
  nodes: 8,
  seconds: 600,
  nightly: { nodes: 24, seeds: 40 },
  metrics: 2,
  run(run) {
    const life = new Life(run);
    const nodes = run.populate(run.options.nodes, 5);
    const seeds = nodes.slice(0, 1 + Math.floor(2 * run.random())).map(({ address }) => address);
    for (const node of nodes) life.seeds.set(node, seeds);
    run.world.discovery = (node) => life.seeds.get(node) ?? [];
    run.invariants.longestFalseDeathMs = Number.POSITIVE_INFINITY;
    run.advance(20);
    run.measure();
    while (run.world.nowMs < 1_000 * run.options.seconds && run.invariants.failures.length === 0) {
      const [[name, act]] = run.some(Object.entries(life.acts), 1) as [[string, () => void]];
      run.figures[`acts: ${name}`] = (run.figures[`acts: ${name}`] ?? 0) + 1;
      act();
      run.advance(20 * run.random());
    }
    healNetwork(run);
    run.figures['agreement after the last act, s'] = run.waitForAgreement(healingRounds);
    if (run.honest().some(({ engine }) => (engine?.rememberedPeers().length ?? 0) > limits.maxRememberedPeers))
      run.invariants.fail('a node remembers too many addresses');
  },
};
