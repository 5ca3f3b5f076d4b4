import { pickMany, type Random, seededRandom } from '@starling/gossip';
import { expect, it } from 'vitest';
import type { FaultyLink, Fault } from '../../../services/monitor/src/members/links/record.ts';
import { type Impairment, LinkSimulation, type SimulatedHost } from './link-simulation.ts';
import { isThorough, repetitions } from '../../support/repetitions.ts';

interface PlantedFault {
  /** Of the verdict that locates it. */
  readonly id: string;
  readonly fault: Fault;
  readonly culprit: SimulatedHost | null;
  readonly impairs: (from: SimulatedHost, to: SimulatedHost) => Impairment | null;
}

const pick = <T>(random: Random, items: readonly T[]) => pickMany(random, items, 1)[0] as T;

function impairmentOf(fault: Fault, random: Random): Impairment {
  if (fault === 'loss') return { lossRatio: pick(random, [0.05, 0.1, 0.2, 0.3]) };
  if (fault === 'delay') return { delayMs: pick(random, [60, 100, 250]) };
  return fault === 'cut' ? { isCut: true } : { dropsLarge: true };
}

/** A host that is cut from all its peers is missing, which is not the business of the mesh. */
function hostFault(culprit: SimulatedHost, random: Random): PlantedFault {
  const fault = pick(random, ['loss', 'loss', 'delay', 'mtu'] as const);
  const impairment = impairmentOf(fault, random);
  const way = fault === 'loss' ? pick(random, ['both', 'both', 'out', 'in']) : 'both';
  return {
    id: `network-${fault}:node:${culprit.id}`,
    fault,
    culprit,
    impairs: (from, to) =>
      (way !== 'in' && from === culprit) || (way !== 'out' && to === culprit) ? impairment : null,
  };
}

function zoneFault(random: Random): PlantedFault {
  const fault = pick(random, ['loss', 'loss', 'delay', 'cut', 'mtu'] as const);
  const impairment = impairmentOf(fault, random);
  return {
    id: `network-${fault}:zones:a:b`,
    fault,
    culprit: null,
    impairs: (from, to) => (from.zone !== to.zone && from.zone !== 'c' && to.zone !== 'c' ? impairment : null),
  };
}

/** The liar accuses four healthy nodes, first those that really have a bad link. */
function lie(liar: SimulatedHost, victims: readonly SimulatedHost[], fault: Fault): void {
  const figures = { sentLossRatio: 0.5, receivedLossRatio: 0.5, roundTripMs: 900, usualRoundTripMs: 1 };
  liar.lie = {
    ...liar.report,
    bad: victims.slice(0, 4).map(({ id }) => ({ peer: id, fault, ...figures }) as FaultyLink),
  };
}

/** Plants one or two faults, and returns what was said about them within two minutes. */
function plant(seed: number) {
  const random = seededRandom(seed);
  const size = seed % 50 === 1 && isThorough ? 300 : Math.round(6 * 50 ** (random() ** 3));
  const zones = pick(random, size < 15 ? [[null], ['a', 'b']] : [[null], ['a', 'b'], ['a', 'b', 'c']]);
  const simulation = new LinkSimulation(
    Array.from({ length: size }, (_, i) => zones[i % zones.length] ?? null),
    random,
  );
  const [first, second, liar] = pickMany(random, simulation.hosts, 3) as [SimulatedHost, SimulatedHost, SimulatedHost];
  const faults = [zones.length > 1 && random() < 0.35 ? zoneFault(random) : hostFault(first, random)];
  if (seed % 4 === 0 && size >= 10) faults.push(hostFault(second, random));
  const isAffected = (host: SimulatedHost) =>
    host.ends.some(({ peer }) => faults.some(({ impairs }) => impairs(host, peer) ?? impairs(peer, host)));
  const affected = simulation.hosts.filter(isAffected);
  simulation.watch(affected);
  simulation.advance(15);
  simulation.impair((from, to) => Object.assign({}, ...faults.map(({ impairs }) => impairs(from, to))) as Impairment);
  const hasLiar = seed % 3 === 0;
  const isHealthy = (host: SimulatedHost) => !(hasLiar && host === liar) && !faults.some((one) => one.culprit === host);
  if (hasLiar) lie(liar, [...new Set([...affected, ...simulation.hosts])].filter(isHealthy), faults[0]?.fault ?? 'cut');
  simulation.advance(120);
  const healthy = new Set(simulation.hosts.filter(isHealthy).map(({ id }) => id));
  const planted = faults.map(({ id }) => id);
  const accusations = simulation.shown.filter(({ id, place }) =>
    place.type === 'node' || place.type === 'pair'
      ? place.names.every((name) => healthy.has(name))
      : !planted.includes(id),
  );
  return { simulation, seed, size, planted, accusations };
}

it(`at least 95 % of ${repetitions(200)} faults are located within two minutes, and nothing healthy is blamed`, () => {
  const missed: string[] = [];
  const accused: string[] = [];
  let count = 0;
  for (let seed = 1; count < repetitions(200); seed++) {
    const { simulation, size, planted, accusations } = plant(seed);
    const standing = simulation.verdicts.settled.map(({ id }) => id);
    const describe = (id: string) => `seed ${seed}, ${size} nodes: ${id.replaceAll(/:0+/g, ':')}`;
    count += planted.length;
    missed.push(...planted.filter((id) => !standing.includes(id)).map(describe));
    accused.push(...accusations.map(({ id }) => describe(id)));
  }
  expect(accused).toEqual([]);
  expect(missed.length, missed.join('\n')).toBeLessThanOrEqual(0.05 * count);
});

it.each([0.05, 0.1, 0.3])('a host that loses %f is one verdict, which ends within three minutes', (lossRatio) => {
  for (let seed = 1; seed <= repetitions(10); seed++) {
    const simulation = new LinkSimulation(['a', 'a', 'a', 'b', 'b', 'b'], seededRandom(seed));
    const culprit = simulation.hosts[3] as SimulatedHost;
    simulation.watch(simulation.hosts);
    simulation.advance(15);
    simulation.impair((from, to) => (from === culprit || to === culprit ? { lossRatio } : {}));
    simulation.advance(300);
    simulation.impair(() => ({}));
    simulation.advance(150);
    expect(simulation.shown.map(({ id }) => id)).toEqual([`network-loss:node:${culprit.id}`]);
    expect(simulation.verdicts.settled).toEqual([]);
  }
});

it('two hours of 0.1 % loss, busy processes and distant zones cause no verdict', () => {
  const simulation = new LinkSimulation(['a', 'a', 'a', 'b', 'b', 'b'], seededRandom(1));
  simulation.watch(simulation.hosts);
  simulation.advance(2 * 3_600);
  expect(simulation.shown).toEqual([]);
});

it('loss on every link is a fault of the network, and of no node', () => {
  const simulation = new LinkSimulation(
    Array.from({ length: 20 }, () => null),
    seededRandom(1),
  );
  simulation.watch(simulation.hosts);
  simulation.impair(() => ({ lossRatio: 0.1 }));
  simulation.advance(150);
  expect(simulation.shown.map(({ id }) => id)).toEqual(['network-loss']);
});
