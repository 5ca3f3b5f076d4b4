import { clone, partitionNetwork, diskFates, healNetwork, restart } from '../faults.ts';
import { attackNames } from '../attacks.ts';
import type { LinkFaults } from '../link-faults.ts';
import type { Plan } from '../plan.ts';
import type { Run } from '../run.ts';
import { isHonest } from '../views.ts';

/** All nodes must agree within so many rounds after the faults have ended. */
const healingRounds = 60;

/** Each fault starts at a random moment. It may return a function that undoes what `healNetwork` does not. */
const faults: Readonly<Record<string, (run: Run) => (() => void) | undefined>> = {
  latency: (run) => changeLinks(run, { minLatencyMs: 20, tailLatencyMs: 40 }),
  loss: (run) => changeLinks(run, { loss: 0.1 }),
  duplication: (run) => changeLinks(run, { duplication: 0.1 }),
  reordering: (run) => changeLinks(run, { reordering: 0.2 }),
  bandwidth: (run) => void run.some(run.honest(), few(run)).forEach((node) => (node.bytesPerSecond = 60_000)),
  crashes: (run) =>
    void restart(
      run,
      run.some(run.honest(), few(run)),
      3 + 20 * run.random(),
      diskFates[Math.floor(run.random() * diskFates.length)] ?? 'kept',
    ),
  deaths: (run) => void run.some(run.honest(), few(run)).forEach((node) => run.world.crash(node)),
  farewells: (run) => void run.some(run.honest(), few(run)).forEach((node) => run.world.leave(node)),
  copies: (run) => {
    const [node] = run.some(run.honest(), 1);
    if (node === undefined) return undefined;
    const copy = clone(run, node);
    return () => run.world.crash(copy);
  },
  jumps: (run) =>
    void run.some(run.honest(), few(run)).forEach((node) => (node.wallOffsetMs = (run.random() - 0.5) * 172_800_000)),
  drift: (run) =>
    void run.some(run.honest(), few(run)).forEach((node) => node.drift(run.world.nowMs, 0.95 + 0.1 * run.random())),
  pauses: (run) =>
    void run.some(run.honest(), few(run)).forEach((node) => run.world.pause(node, 500 + 7_000 * run.random())),
  slowness: (run) => void run.some(run.honest(), few(run)).forEach((node) => (node.messageCostMs = 2)),
  verification: (run) => void run.some(run.honest(), few(run)).forEach((node) => (node.verificationMs = 200)),
  partition: (run) => void partitionNetwork(run, (node) => node.index % 2, 'both-ways'),
  oneWay: (run) => void partitionNetwork(run, (node) => Number(node.index % 4 !== 0), 'one-way'),
};

function changeLinks(run: Run, changes: Partial<LinkFaults>): undefined {
  Object.assign(run.world.transport.faults, changes);
}

function few(run: Run): number {
  return 1 + Math.floor((run.random() * run.options.nodes) / 5);
}

export const swarm: Plan = {
  name: 'swarm',
  about: 'faults chosen by the seed; after they end all nodes must agree',
  nodes: 40,
  seconds: 60,
  nightly: { nodes: 60, seeds: 40 },
  run(run) {
    const { nodes, seconds } = run.options;
    const chosen = Object.values(faults).filter(() => run.random() < 0.4);
    const all = run.populate(nodes, 5);
    if (run.random() < 0.3)
      run.makeMalicious(run.some(all, Math.max(1, Math.floor(nodes / 10))), run.some(attackNames, 4));
    run.invariants.longestFalseDeathMs = Number.POSITIVE_INFINITY;
    run.advance(10);
    run.measure();
    const undoSteps: (() => void)[] = [];
    for (const fault of chosen) {
      const startFault = () => {
        const undo = fault(run);
        if (undo !== undefined) undoSteps.push(undo);
      };
      run.world.schedule(run.world.nowMs + run.random() * (seconds - 20) * 1_000, startFault);
    }
    run.advance(seconds - 10);
    healNetwork(run);
    for (const undo of undoSteps) undo();
    run.invariants.longestFalseDeathMs = 30_000;
    // Crashed nodes restart within this time.
    run.advance(25);
    run.figures['faults'] = chosen.length;
    run.figures['agreement after healing, s'] = run.waitForAgreement(healingRounds);
    run.figures['nodes left'] = run.world.nodes.filter(isHonest).length;
  },
};
