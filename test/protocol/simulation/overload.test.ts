/** An idle network whose nodes keep falling behind (PROTOCOL 8.19), in virtual time. */
import { type EngineConfig, type EngineEvent, kinds, limits } from '@starling/gossip';
import { expect, it } from 'vitest';
import { faultFreeLinks } from '../simulator/src/link-faults.ts';
import type { SimulatedNode } from '../simulator/src/simulated-node.ts';
import { World } from '../simulator/src/world.ts';

const size = 24;

/** The nodes start one by one. All nodes from the index `firstSlowed` on lag once a second. */
function startNetwork(firstSlowed: number, connections: EngineConfig['connections'] = { type: 'logarithmic' }) {
  const options = {
    seed: 1,
    sampleIntervalMs: 1_000,
    metrics: 4,
    tickMs: 1,
    isIdleEnabled: true,
    hasSteadyValues: true,
  };
  const world = new World({ ...options, connections });
  const nodes = Array.from({ length: size }, () => world.add());
  world.discovery = () => nodes.slice(0, 3).map(({ address }) => address);
  const slowed = nodes.slice(firstSlowed);
  const events: (EngineEvent & { node: SimulatedNode })[] = [];
  world.watch({ onEvent: (node, event) => void events.push({ ...event, node }) });
  const run = (seconds: number, action = (): unknown => undefined) => {
    world.schedule(world.nowMs, action);
    for (let second = 0; second < seconds; second++) {
      for (const node of slowed)
        world.schedule(world.nowMs, () => node.isRunning && world.give(node, { type: 'lagged' }));
      world.run(world.nowMs + 1_000);
    }
    return events.splice(0);
  };
  const startEvents = [...nodes.flatMap((node) => run(2, () => world.start(node))), ...run(60)];
  return { world, nodes, slowed, run, startEvents };
}

type Events = ReturnType<typeof startNetwork>['startEvents'];

function countSamples(events: Events, { key }: SimulatedNode): number {
  return events.filter(
    (event) =>
      event.type === 'bundle-merged' &&
      event.path === 'own' &&
      event.origin === key.id &&
      event.kinds.includes(kinds.sample),
  ).length;
}

function originsIn(state: string, events: Events): string[] {
  return events.flatMap((event) => (event.type === 'member-changed' && event.state === state ? event.origin : []));
}

function countJoins(events: Events): number {
  return events.filter((event) => event.type === 'member-changed' && event.previous === null).length;
}

function countLinks(events: Events): number {
  return events.reduce((ends, { type }) => ends + Number(type === 'peer-up') - Number(type === 'peer-down'), 0) / 2;
}

it('a slowed node answers a series of roll calls rarely, and no node at full speed takes it for dead', () => {
  const { world, nodes, run } = startNetwork(size / 2);
  world.transport.faults = { ...faultFreeLinks, loss: 0.05 };
  const dead = nodes.slice(3, 11);
  const events = dead.flatMap((node) => run(6, () => world.crash(node)));
  const maxAnswers = Math.ceil((6_000 * dead.length) / limits.slowedAnswerIntervalMs) + 1;
  expect(countSamples(events, nodes[0] as SimulatedNode)).toBeGreaterThan(maxAnswers);
  for (const node of nodes.slice(size / 2)) expect(countSamples(events, node)).toBeLessThanOrEqual(maxAnswers);
  expect(new Set(originsIn('failed', [...events, ...run(100)]))).toEqual(new Set(dead.map(({ key }) => key.id)));
});

it('slowed nodes report a lost peer later, and still all find a dead node within 35 s', () => {
  const { world, nodes, run } = startNetwork(0);
  const dead = nodes[5] as SimulatedNode;
  const early = run(7, () => world.crash(dead));
  expect(early.filter((event) => event.type === 'bundle-merged' && event.kinds.includes(kinds.lostPeers))).toEqual([]);
  expect(originsIn('failed', run(28))).toEqual(Array(size - 1).fill(dead.key.id));
});

it('slowed nodes find within 45 s that two thirds of the network have died at once', () => {
  const { world, nodes, run } = startNetwork(0);
  const dead = nodes.slice(size / 3);
  const events = run(45, () => dead.forEach((node) => world.crash(node))).filter(({ node }) => node === nodes[0]);
  expect(originsIn('failed', events).sort()).toEqual(dead.map(({ key }) => key.id).sort());
});

it('slowed nodes learn all members over fewer connections than their ratio asks for, and add the rest when they recover', () => {
  const { slowed, run, startEvents } = startNetwork(0, { type: 'ratio', ratio: 0.7 });
  const wantedLinks = (0.7 * size * (size - 1)) / 2;
  expect(countJoins(startEvents)).toBe(size * size);
  expect(countLinks(startEvents)).toBeLessThan(0.8 * wantedLinks);
  slowed.length = 0;
  expect(countLinks([...startEvents, ...run(300)])).toBeGreaterThan(0.9 * wantedLinks);
});

it('a slowed node that is read measures itself less often than a node at full speed', () => {
  const { world, nodes, run } = startNetwork(size / 2);
  for (let second = 0; second < 20; second++)
    run(1, () => world.give(nodes[0] as SimulatedNode, { type: 'network-watched' }));
  expect(nodes[1]?.engine?.measurementIntervalMs()).toBe(limits.liveIntervalMs);
  expect(nodes.at(-1)?.engine?.measurementIntervalMs()).toBe(limits.maxSlowdown * limits.liveIntervalMs);
});

it('a node that joins for the first time asks no member for a sample', () => {
  const { startEvents } = startNetwork(size);
  expect(countJoins(startEvents)).toBe(size * size);
  expect(startEvents.some((event) => event.type === 'bundle-merged' && event.kinds.includes(kinds.watched))).toBe(
    false,
  );
});
