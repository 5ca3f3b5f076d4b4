/** A run of a plan: the world, its statistics and checks, and time in rounds of a second. */
import { type Address, pickMany, limits, type Random, seededRandom } from '@starling/gossip';
import { Invariants } from './invariants.ts';
import { DetectorStatistics } from './detector-statistics.ts';
import { type AttackName, createAttack } from './attacks.ts';
import { faultFreeLinks } from './link-faults.ts';
import type { Plan } from './plan.ts';
import type { OtherCore } from './process.ts';
import { DeliveryStatistics } from './delivery-statistics.ts';
import { AccusationCheck } from './accusation-check.ts';
import type { SimulatedNode } from './simulated-node.ts';
import { isHonest, Views } from './views.ts';
import { World } from './world.ts';

/** One anti-entropy round of every node, milliseconds. Checks run once a round. */
const roundMs = limits.antiEntropyIntervalMs;
/** From this size on links have a latency of at least 5 ms, and ticks are longer. */
const largeNetwork = 500;
const largeTickMs = 10;
/** Samples of the last seconds are not counted, because they may not have arrived. */
const tailSeconds = 3;
/** Number of addresses that discovery returns by default. */
const discoveredAddresses = 8;

export interface RunOptions {
  readonly plan: Plan;
  readonly seed: number;
  readonly nodes: number;
  readonly seconds: number;
  /** Runs the plan with steady values and idle mode, as a small network runs by default. */
  readonly isIdle?: boolean;
  readonly otherCore?: OtherCore | undefined;
  /** Called after each round, with the virtual time. */
  readonly onRound?: (nowMs: number) => void;
}

export class Run {
  readonly options: RunOptions;
  readonly world: World;
  readonly views: Views;
  readonly deliveryStatistics: DeliveryStatistics;
  readonly detectorStatistics: DetectorStatistics;
  readonly invariants: Invariants;
  readonly accusationCheck: AccusationCheck;
  /** For the choices of the plan; the network has its own generator. */
  readonly random: Random;
  /** Seconds of virtual time, and the share of honest nodes whose view is correct. */
  readonly agreement: [number, number][] = [];
  /** Figures that only this plan measures. */
  readonly figures: Record<string, number | null> = {};

  constructor(options: RunOptions) {
    this.options = options;
    this.random = seededRandom(options.seed ^ 0x5eed);
    const isIdle = options.isIdle === true || (options.plan.isIdle === true && options.nodes <= limits.maxIdleMembers);
    this.world = new World({
      seed: options.seed,
      connections: { type: 'logarithmic' },
      // A real node becomes idle only with the default interval, since it could not answer a roll call after a longer one.
      sampleIntervalMs: Math.min(options.plan.sampleIntervalMs ?? 1_000, isIdle ? 1_000 : Number.POSITIVE_INFINITY),
      metrics: options.plan.metrics ?? 30,
      isIdleEnabled: isIdle,
      hasSteadyValues: isIdle,
      otherCore: options.otherCore,
      tickMs: options.nodes < largeNetwork ? 1 : largeTickMs,
    });
    if (options.nodes >= largeNetwork)
      this.world.transport.faults = { ...faultFreeLinks, minLatencyMs: 5, tailLatencyMs: 5 };
    this.views = new Views(this.world);
    this.deliveryStatistics = new DeliveryStatistics(this.world, this.views);
    this.detectorStatistics = new DetectorStatistics(this.world);
    this.invariants = new Invariants(this.world, this.views, this.detectorStatistics);
    this.accusationCheck = new AccusationCheck(this.world, this.invariants);
    for (const watcher of [
      this.views,
      this.deliveryStatistics,
      this.detectorStatistics,
      this.invariants,
      this.accusationCheck,
    ])
      this.world.watch(watcher);
    this.world.discovery = (node) => this.someAddresses(node, discoveredAddresses);
  }

  /** Addresses of random nodes, as from a name service with many entries. */
  someAddresses(node: SimulatedNode, count: number): Address[] {
    const { nodes } = this.world;
    const found = new Set<Address>();
    for (let i = 0; i < 3 * count && found.size < count; i++) {
      const other = nodes[Math.floor(this.random() * nodes.length)] as SimulatedNode;
      if (other !== node) found.add(other.address);
    }
    return [...found];
  }

  /** Adds nodes and starts them at random moments within this time. */
  populate(count: number, withinSeconds: number, role: 'sampling' | 'silent' = 'sampling'): SimulatedNode[] {
    const added = Array.from({ length: count }, () => this.world.add(role));
    for (const node of added)
      this.world.schedule(this.world.nowMs + this.random() * withinSeconds * 1_000, () => this.world.start(node));
    return added;
  }

  /** Advances virtual time round by round. */
  advance(seconds: number): void {
    const endMs = this.world.nowMs + seconds * 1_000;
    while (this.world.nowMs < endMs && !this.invariants.hasTooManyFailures) {
      this.world.run(Math.min(endMs, this.world.nowMs + roundMs));
      this.agreement.push([
        Math.round(this.world.nowMs / 100) / 10,
        Math.round(1_000 * this.views.agreement()) / 1_000,
      ]);
      this.invariants.round();
      this.options.onRound?.(this.world.nowMs);
    }
  }

  /** Assigns the attacks to the nodes in turn. Must be called before the nodes start. */
  makeMalicious(nodes: readonly SimulatedNode[], names: readonly AttackName[]): void {
    nodes.forEach((node, i) => {
      node.attack = createAttack(names[i % names.length] as AttackName);
      this.views.ignore(node.key.id);
    });
  }

  /** Starts the statistics. */
  measure(): void {
    this.deliveryStatistics.begin();
    this.detectorStatistics.begin();
  }

  /** Runs for the duration of the plan: warms up, then measures, and leaves the last samples time to arrive. */
  observe(warmUpSeconds: number): void {
    this.advance(warmUpSeconds);
    this.measure();
    this.advance(this.options.seconds - warmUpSeconds - tailSeconds);
    this.deliveryStatistics.stopCountingSamples();
    this.advance(tailSeconds);
  }

  /** Runs until all honest nodes agree. Returns the seconds; fails the run and returns null after this number of rounds. */
  waitForAgreement(rounds: number): number | null {
    const startMs = this.world.nowMs;
    for (let round = 0; round < rounds && !this.invariants.hasTooManyFailures; round++) {
      this.advance(roundMs / 1_000);
      if (this.views.agreement() === 1) return (this.world.nowMs - startMs) / 1_000;
    }
    this.invariants.fail(`not converged after ${rounds} rounds: ${this.#disagreement()}`);
    return null;
  }

  #disagreement(): string {
    this.views.refresh();
    const wrong = this.world.nodes.filter((node) => isHonest(node) && !this.views.agrees(node));
    const first = wrong[0];
    if (first === undefined) return 'no node';
    const { missing, surplus } = this.views.differences(first);
    const some = (ids: readonly string[]) =>
      `${ids.length}${
        ids.length > 0
          ? ` (${ids
              .slice(0, 3)
              .map((id) => this.#nameOf(id))
              .join(', ')})`
          : ''
      }`;
    return `${wrong.length} nodes disagree; node ${first.index} misses ${some(missing)} and wrongly lists ${some(surplus)}, peers ${first.engine?.statistics().peers ?? 0}`;
  }

  #nameOf(id: string): string {
    const node = this.world.nodes.find((other) => other.key.id === id);
    return node === undefined ? id.slice(0, 8) : `node ${node.index}`;
  }

  honest(): SimulatedNode[] {
    return this.world.nodes.filter(isHonest);
  }

  /** Random items. */
  some<T>(items: readonly T[], count: number): T[] {
    return pickMany(this.random, items, count);
  }

  /** Fails the run if a node judged a running one failed. */
  checkNoFalseDeaths(): void {
    const { falseDeaths } = this.detectorStatistics;
    if (falseDeaths > 0) this.invariants.fail(`${falseDeaths} false deaths`);
  }

  /** Fails the run if the newest record that a node has of another is older than this. */
  checkFreshness(maxAgeMs: number): void {
    const stale = this.deliveryStatistics.stale(maxAgeMs);
    if (stale > 0) this.invariants.fail(`in ${stale} pairs of nodes the newest record is older than ${maxAgeMs} ms`);
  }
}
