/** Three programs broadcast through faults that must cost no event, and then through faults that may cause gaps (PROTOCOL 7.16). */
import { partitionNetwork, restart } from '../faults.ts';
import type { Plan } from '../plan.ts';
import { Programs } from '../programs.ts';
import type { Run } from '../run.ts';
import type { SimulatedNode } from '../simulated-node.ts';

/** Every node gets every event, so the senders of a large network are slower, which shortens the run. */
const eventsPerSecondAmong = (nodes: number): number => (nodes > 500 ? 5 : 20);
const valueBytes = 130;

interface Cast {
  readonly programs: Programs;
  readonly senders: readonly [SimulatedNode, SimulatedNode, SimulatedNode];
  readonly relays: readonly SimulatedNode[];
}

/** Blocks up to three links of the node, and leaves at least one link. */
function cutLinks({ world }: Run, node: SimulatedNode): void {
  const peers = [...node.links.values()].map(({ ends }) => ends[ends[0] === node ? 1 : 0]);
  const cut = new Set(peers.slice(1, 4));
  world.transport.reaches = (from, to) => !(from === node && cut.has(to)) && !(to === node && cut.has(from));
}

function sufferRepairableFaults(run: Run, { programs, senders, relays }: Cast): void {
  const { world, figures, invariants } = run;
  const { faults } = world.transport;
  const tenth = Math.ceil(relays.length / 10);
  const suffer = (name: string, seconds: number, begin: () => void): void => {
    const { gaps } = programs;
    programs.longestDelayMs = 0;
    begin();
    programs.advance(seconds);
    figures[`longest delay with ${name}, milliseconds`] = Math.round(programs.longestDelayMs);
    if (programs.gaps > gaps) invariants.fail(`${programs.gaps - gaps} gaps with ${name}`);
  };
  suffer('10 % loss', 4, () => (world.transport.faults = { ...faults, loss: 0.1, duplication: 0.02, reordering: 0.1 }));
  suffer('stalls of 3 s', 6, () => run.some(relays, tenth).forEach((node) => world.pause(node, 3_000)));
  suffer('cut links', 8, () => cutLinks(run, senders[0]));
  world.transport.reaches = null;
  suffer('dying relays', 10, () => restart(run, run.some(relays, tenth), 8, 'kept'));
  suffer('a planned restart of a sender', 8, () => {
    programs.leave(senders[1]);
    world.schedule(world.nowMs + 3_000, () => world.start(senders[1]));
  });
}

/** The partition outlasts the log of events, and one sender crashes during the partition. */
function sufferLosses(run: Run, { programs, senders, relays }: Cast): void {
  const { world, invariants, options } = run;
  invariants.longestFalseDeathMs = Number.POSITIVE_INFINITY;
  restart(run, [senders[0]], 1, 'kept');
  programs.advance(4);
  const apart = new Set(run.some(relays, Math.ceil(relays.length / 10)));
  partitionNetwork(run, (node) => Number(apart.has(node)), 'both-ways');
  programs.advance(2);
  restart(run, [senders[1]], 1, 'kept');
  programs.advance(options.seconds);
  world.transport.reaches = null;
  programs.advance(10);
  world.crash(senders[2]);
  programs.advance(2);
}

export const events: Plan = {
  name: 'events',
  about: 'programs broadcast through loss, stalls, cut links, dying relays, restarts, and a partition of --seconds',
  nodes: 100,
  seconds: 40,
  nightly: { nodes: 1_000, seeds: 1 },
  metrics: 4,
  isIdle: true,
  // This interval applies only to a network that is too large to be idle.
  sampleIntervalMs: 30_000,
  run(run) {
    const { figures, invariants, options } = run;
    const programs = new Programs(run);
    const nodes = run.populate(options.nodes, 2);
    programs.advance(15);
    run.waitForAgreement(60);
    programs.advance(1);
    const senders = run.some(nodes, 3) as [SimulatedNode, SimulatedNode, SimulatedNode];
    const cast = { programs, senders, relays: nodes.filter((node) => !senders.includes(node)) };
    for (const sender of senders) programs.send(sender, eventsPerSecondAmong(nodes.length), valueBytes);
    run.measure();
    sufferRepairableFaults(run, cast);
    sufferLosses(run, cast);
    programs.stop();
    run.waitForAgreement(120);
    programs.advance(20);
    programs.checkComplete();
    Object.assign(figures, { 'delivered events': programs.deliveries, gaps: programs.gaps });
    if (programs.deliveries === 0 || programs.gaps === 0) invariants.fail('the plan has caused no delivery or no gap');
    if (programs.namedBy.size > 0) invariants.fail('an honest program was named as beyond its budget');
  },
};
