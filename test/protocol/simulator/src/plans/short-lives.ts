/**
 * Short jobs, rollouts and crashes of programs during stalls, cuts, loss, restarts of relays and rotations of the root
 * (PROTOCOL 7.16 to 7.21). Every member must get each accepted event. A gap may replace an event only if its sender has
 * crashed, if the member stayed cut off from the sender until the event's life had ended, or if a later run of the sender
 * has overtaken the event.
 */
import { EventLedger } from '../event-ledger.ts';
import { changeRoots, partitionNetwork, restart } from '../faults.ts';
import { faultFreeLinks } from '../link-faults.ts';
import type { Plan } from '../plan.ts';
import type { Run } from '../run.ts';
import type { Roots, SimulatedNode } from '../simulated-node.ts';

const episodeSeconds = 25;
const longCutSeconds = 50;

class Story {
  readonly ledger: EventLedger;
  readonly #run: Run;
  readonly #relays: readonly SimulatedNode[];
  /** The programs that only listen. */
  readonly #caches: readonly SimulatedNode[];
  /** A program with a folder of its own, which runs again and again. */
  readonly #cronJob: SimulatedNode;
  /** In half of the runs, the programs advertise no address, so they meet only through the relays. */
  readonly #isStar: boolean;
  #replica: SimulatedNode;
  #roots: Roots = { signer: 0, trusted: [0] };

  constructor(run: Run) {
    this.#run = run;
    this.ledger = new EventLedger(run);
    this.#isStar = run.random() < 0.5;
    this.#relays = run.populate(1 + Math.floor(run.random() * Math.max(1, run.options.nodes - 3)), 1);
    run.world.discovery = () => run.some(this.#relays, 8).map(({ address }) => address);
    this.#caches = [this.#add(false), this.#add(true)];
    this.#cronJob = this.#add(false);
    this.#replica = this.#add(true);
    for (const program of [...this.#caches, this.#replica]) run.world.start(program);
  }

  /** Plays one fault. Meanwhile the replica sends steadily, and other programs come and go. */
  playEpisode(): void {
    const { world, random } = this.#run;
    world.transport.faults = {
      ...faultFreeLinks,
      ...(random() < 0.4 && { loss: 0.1, duplication: 0.02, reordering: 0.1 }),
    };
    const faults = [this.#stall, this.#cut, this.#cut, this.#restartRelay, this.#crashReplica, this.#cutForLong];
    const seconds = this.#one(faults).call(this);
    for (let count = 0; count < 30; count++) this.#within(12, () => this.ledger.broadcast(this.#replica));
    this.#within(8, () => this.#runJob(this.#add(true)));
    if (random() < 0.5) this.#within(6, () => this.#runJob(this.#cronJob, () => this.#runJob(this.#cronJob)));
    if (random() < 0.5) this.#within(10, () => this.#rollOut());
    if (random() < 0.8) this.#within(12, () => this.#rotateRoot());
    this.#run.advance(seconds);
  }

  /** Takes the next of the three steps: trust a new root, sign with the new root, and remove the old root. */
  #rotateRoot(): void {
    const { signer, trusted } = this.#roots;
    if (trusted?.length === 1) this.#roots = { signer, trusted: [signer, signer + 1] };
    else if (trusted?.[0] === signer) this.#roots = { signer: signer + 1, trusted };
    else this.#roots = { signer, trusted: [signer] };
    for (const node of this.#run.world.nodes) this.#within(3, () => changeRoots(this.#run, node, this.#roots));
  }

  // Each fault returns the length of its episode in seconds.

  #stall(): number {
    this.#within(2, () => this.#run.world.pause(this.#one([...this.#caches, ...this.#relays]), this.#outageMs()));
    return episodeSeconds;
  }

  #cut(): number {
    this.#isolate(this.#one([...this.#caches, this.#replica]), this.#outageMs());
    return episodeSeconds;
  }

  #cutForLong(): number {
    this.#isolate(this.#one(this.#caches), 1_000 * longCutSeconds);
    return longCutSeconds + episodeSeconds;
  }

  #restartRelay(): number {
    const { world, random } = this.#run;
    const relay = this.#one(this.#relays);
    if (random() < 0.5) this.#within(8, () => restart(this.#run, [relay], 3 * random(), 'kept'));
    else this.#within(8, () => this.ledger.stop(relay, () => world.start(relay)));
    return episodeSeconds;
  }

  #crashReplica(): number {
    const { world, random } = this.#run;
    if (random() < 0.5) this.#isolate(this.#one(this.#caches), this.#outageMs());
    this.#within(8, () => {
      const crashed = this.#replica;
      this.ledger.broadcast(crashed);
      if (random() < 0.5) return restart(this.#run, [crashed], 2 * random(), 'kept');
      world.crash(crashed);
      this.#rollOut();
    });
    return episodeSeconds;
  }

  /** A job sends one to three events, and stops. It does not wait until it has joined. */
  #runJob(job: SimulatedNode, onEnded?: () => void): void {
    const { world, random } = this.#run;
    if (job.isRunning) return;
    world.start(job);
    const lifeMs = random() < 0.5 ? 0 : 2_000 * random();
    for (let left = Math.floor(3 * random()); left > 0; left--)
      this.#within(lifeMs / 1_000, () => this.ledger.broadcast(job));
    world.schedule(world.nowMs + lifeMs + 1, () => {
      this.ledger.broadcast(job);
      this.ledger.stop(job, onEnded);
    });
  }

  #rollOut(): void {
    const previous = this.#replica;
    this.#replica = this.#add(true);
    this.#run.world.start(this.#replica);
    this.ledger.broadcast(previous);
    this.ledger.stop(previous);
  }

  #isolate(node: SimulatedNode, milliseconds: number): void {
    const { world } = this.#run;
    partitionNetwork(this.#run, (other) => Number(other === node), 'both-ways');
    world.schedule(world.nowMs + milliseconds, () => (world.transport.reaches = null));
  }

  #add(isReplica: boolean): SimulatedNode {
    const program = this.ledger.addProgram(isReplica);
    program.roots = this.#roots;
    program.isAdvertised = !this.#isStar;
    return program;
  }

  #outageMs(): number {
    return 2_000 + 16_000 * this.#run.random();
  }

  #one<T>(items: readonly T[]): T {
    return this.#run.some(items, 1)[0] as T;
  }

  #within(seconds: number, act: () => void): void {
    const { world, random } = this.#run;
    world.schedule(world.nowMs + 1_000 * seconds * random(), act);
  }
}

export const shortLives: Plan = {
  name: 'short-lives',
  about: 'short jobs, rollouts and crashes send events through stalls, cuts, loss, restarted relays and new roots',
  nodes: 7,
  seconds: 100,
  nightly: { nodes: 7, seeds: 300 },
  metrics: 1,
  isIdle: true,
  run(run) {
    const { world, figures, invariants, options } = run;
    invariants.longestFalseDeathMs = Number.POSITIVE_INFINITY;
    const story = new Story(run);
    // In half of the runs, the network has become calm, so that anti-entropy is rare.
    run.advance(run.random() < 0.5 ? 10 : 100);
    run.measure();
    for (const endMs = world.nowMs + 1_000 * options.seconds; world.nowMs < endMs && !invariants.hasTooManyFailures;)
      story.playEpisode();
    run.advance(50);
    const { ledger } = story;
    ledger.check();
    figures['accepted events'] = ledger.accepted.length;
    figures['events that a stop has reported as lost'] = ledger.accepted.filter(
      ({ fate }) => fate === 'reported',
    ).length;
    figures['delivered events'] = ledger.deliveries;
    figures['gaps'] = ledger.gaps;
    if (ledger.deliveries === 0) invariants.fail('the plan has caused no delivery');
  },
};
