/** What a newcomer believes about members that it has not heard itself (PROTOCOL 8.22). */
import { decodeMessage, encodeMessage, type MemberState } from '@starling/gossip';
import { type Attack, createAttack } from '../attacks.ts';
import type { Plan } from '../plan.ts';
import type { Run } from '../run.ts';
import type { SimulatedNode } from '../simulated-node.ts';
import { startAndSample } from './joining.ts';

/** After this time without an event, the members promise their next sample only within 72 s. */
const calmSeconds = 130;
const verdictSeconds = 25;
/** A newcomer has a verdict on every member within this time, and a second more for each 50 members. */
const agreementSeconds = 7;
/** Ages that make a healthy member look overdue, failed, and long gone. */
const falseAgesMs = [80_000, 600_000, 3_600_000];

/** Reports all members as lost, and overstates the age of every bundle with which it repairs a peer's store. */
function slander(ageMs: number): Attack {
  const accusation = createAttack('accuse');
  return {
    ...accusation,
    tamper(world, node, link, original) {
      const message = decodeMessage(original.bytes);
      if (message?.type !== 'push' || message.path === 'eager') return accusation.tamper(world, node, link, original);
      const bundles = message.bundles.map((bundle) => ({ ...bundle, ageMs }));
      return [{ ...original, bytes: encodeMessage({ ...message, bundles }) }];
    },
  };
}

/** Starts a newcomer whose only seed is `seed`. Returns the states that it has reported for `observed`. */
function join(run: Run, seed: SimulatedNode, observed: SimulatedNode): MemberState[] {
  const { world, options } = run;
  const newcomer = world.add();
  const states: MemberState[] = [];
  world.discovery = () => [seed.address];
  world.watch({
    onEvent(node, event) {
      if (node === newcomer && event.type === 'member-changed' && event.origin === observed.key.id)
        states.push(event.state);
    },
  });
  startAndSample(run, newcomer, false);
  run.advance(agreementSeconds + options.nodes / 50);
  const { missing } = run.views.differences(newcomer);
  if (missing.length > 0) run.invariants.fail(`the newcomer ${newcomer.index} misses ${missing.length} members`);
  return [...states];
}

export const lateJoiner: Plan = {
  name: 'late-joiner',
  about: 'nodes join a calm network after a death, and then through a member that calls all others dead',
  nodes: 100,
  seconds: 600,
  isIdle: true,
  nightly: { nodes: 300, seeds: 2 },
  run(run) {
    const [seed, victim] = run.populate(run.options.nodes, 2) as [SimulatedNode, SimulatedNode];
    run.advance(calmSeconds);
    run.measure();
    run.world.crash(victim);
    run.advance(verdictSeconds);
    const states = join(run, seed, victim).join();
    if (states !== 'failed') run.invariants.fail(`a newcomer reports a dead member as: ${states}`);
    run.views.ignore(seed.key.id);
    for (const ageMs of falseAgesMs) {
      seed.attack = slander(ageMs);
      run.advance(verdictSeconds);
      join(run, seed, victim);
    }
    run.checkNoFalseDeaths();
  },
};
