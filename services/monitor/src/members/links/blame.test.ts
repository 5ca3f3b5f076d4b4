import type { NodeStatus } from '@starling/contract';
import { type Finding, headlineOf } from '@starling/monitor/api';
import { describe, expect, it } from 'vitest';
import { finderViewOf, runFinders } from '../../core/findings/finder.ts';
import { findingsOf } from '../../status-findings.ts';
import { blame, type Reporter } from './blame.ts';
import { mergeLostPlaces } from '../presence/lost-places.ts';
import { meshFindings } from './findings.ts';
import { overviewOf } from './overview.ts';
import { type LinkFault, noLinks } from './record.ts';
import { Verdicts } from './verdicts.ts';

const asOf = { node: 'host-1', name: 'host-1', time: '2027-01-01T00:00:00.000Z' } as Parameters<
  typeof findingsOf
>[0]['asOf'];
const numbers = [1, 2, 3, 4, 5, 6];
const zoneOf = (number: number) => (number <= 3 ? 'zone-a' : 'zone-b');
const loss = (sentLossRatio: number, receivedLossRatio = sentLossRatio): LinkFault => ({
  fault: 'loss',
  sentLossRatio,
  receivedLossRatio,
});
const delay: LinkFault = { fault: 'delay', roundTripMs: 201.3, usualRoundTripMs: 0.4 };

type FaultOf = (from: number, to: number) => LinkFault | false;

/** Six hosts in two zones, each linked to all others. */
function membersOf(faultOf: FaultOf, lagMs = 0): Reporter[] {
  const totals = (links: number) => ({ links, lossLinks: links, lossRatio: 0.01 * links, roundTripMs: links });
  return numbers.map((from) => {
    const peers = numbers.filter((to) => to !== from);
    peers.sort((a, b) => Number(zoneOf(a) !== zoneOf(from)) - Number(zoneOf(b) !== zoneOf(from)));
    const bad = peers.flatMap((to) => {
      const fault = faultOf(from, to);
      return fault === false ? [] : { ...fault, peer: `host-${to}` };
    });
    const zones = ['zone-a', 'zone-b'].map((zone) => ({ zone, ...totals(zone === zoneOf(from) ? 2 : 3) }));
    return { id: `host-${from}`, zone: zoneOf(from), report: { ...totals(5), lagMs, zones, bad: bad.slice(0, 4) } };
  });
}

function statusesOf(states: Record<number, NodeStatus['state']> = {}): NodeStatus[] {
  return numbers.map((number) => {
    const [id, state] = [`host-${number}`, states[number] ?? 'alive'];
    const missing = state === 'failed' && { missingSince: asOf.time };
    return { id, name: id, state, version: '', ageSeconds: 5, labels: { zone: zoneOf(number) }, ...missing };
  }) as unknown as NodeStatus[];
}

function sentencesOf(faultOf: FaultOf, { lagMs = 0, nodes = statusesOf() } = {}): string[] {
  const verdicts = blame(membersOf(faultOf, lagMs)).map((verdict) => ({ ...verdict, id: '', sinceMs: 0 }));
  const findings = runFinders([(view) => meshFindings(verdicts, view)], finderViewOf({ asOf, nodes }));
  return findings.map(({ sentence }) => sentence);
}

const at =
  (host: number, fault: LinkFault): FaultOf =>
  (from, to) =>
    (from === host || to === host) && fault;
const pair =
  (a: number, b: number, fault: LinkFault): FaultOf =>
  (from, to) =>
    [a, b].every((end) => end === from || end === to) && fault;
const across =
  (fault: LinkFault): FaultOf =>
  (from, to) =>
    zoneOf(from) !== zoneOf(to) && fault;

describe('blame', () => {
  it.each<[string, FaultOf]>([
    ['host-4: loses about 10 % of its packets, as 5 peers see it', at(4, loss(0.104, 0.092))],
    [
      'host-4: loses about 5 % of its packets (outgoing only), as 5 peers see it',
      (from, to) => (from === 4 ? loss(0.05, 0) : to === 4 && loss(0, 0.05)),
    ],
    ['zone-a and zone-b: about 20 % of the packets are lost between zone-a and zone-b', across(loss(0.21))],
    ['host-2 and host-3: about 30 % of the packets are lost between host-2 and host-3', pair(2, 3, loss(0.3))],
    ['the network: about 10 % of the packets are lost in the network', () => loss(0.1)],
    ['host-2 and host-3: cannot reach each other; both run', pair(2, 3, { fault: 'cut' })],
    ['host-1 and host-2: cannot reach each other; both run', (from, to) => from === 2 && to === 1 && { fault: 'cut' }],
    ['zone-a and zone-b: cannot reach each other; their machines run', across({ fault: 'cut' })],
    ['host-5: the round trip to host-5 rose from 1 to 200 ms, as 5 peers see it', at(5, delay)],
    ['host-4: large packets to host-4 vanish: check the MTU', at(4, { fault: 'mtu' })],
  ])('says "%s"', (sentence, faultOf) => {
    expect(sentencesOf(faultOf)).toEqual([sentence]);
  });

  it('tells a bad host from a bad path between zones that it also has', () => {
    const both: FaultOf = (from, to) => at(4, loss(0.1))(from, to) || across(loss(0.1))(from, to);
    expect(sentencesOf(both).map((sentence) => sentence.split(':')[0])).toEqual(['host-4', 'zone-a and zone-b']);
  });

  it('convicts nobody else on the word of one witness', () => {
    expect(sentencesOf((from) => from === 6 && loss(0.5))).toEqual([]);
    expect(sentencesOf((from) => from === 6 && { fault: 'cut' })).toEqual([
      'host-6: cannot reach host-1, host-2, host-4 and 1 more; all of them run',
    ]);
  });

  it('does not let a liar turn two bad pairs into a bad host', () => {
    const faultOf: FaultOf = (from, to) =>
      (pair(1, 2, loss(0.1))(from, to) || pair(1, 3, loss(0.1))(from, to) || (from === 6 && to === 1)) && loss(0.1);
    expect(sentencesOf(faultOf).map((one) => one.split(':')[0])).toEqual(['host-1 and host-2', 'host-1 and host-3']);
  });

  it('finds no delay and no limit of size that slow processes explain', () => {
    expect(sentencesOf(at(5, delay), { lagMs: 40 })).toEqual([]);
    expect(sentencesOf(at(5, { fault: 'mtu' }), { lagMs: 200 })).toEqual([]);
  });

  it('says nothing about a host that is missing', () => {
    expect(sentencesOf(at(4, loss(0.1)), { nodes: statusesOf({ 4: 'failed' }) })).toEqual([]);
  });
});

describe('Verdicts', () => {
  /**
   * Applies each network state for five seconds, and returns the ids of the faults that are reported after each state.
   */
  function shownAfter(states: readonly FaultOf[]): string[] {
    const verdicts = new Verdicts(30_000);
    return states.map((faultOf, i) => {
      verdicts.update(blame(membersOf(faultOf)), { monotonicMs: 5_000 * i, wallMs: 0 });
      return verdicts.settled.map(({ id }) => id).join();
    });
  }
  const repeat = <T>(count: number, item: T) => Array.from({ length: count }, () => item);
  const [oneLink, allLinks] = [pair(4, 5, loss(0.1)), at(4, loss(0.1))];

  it('shows only the host, although its first and its last bad link look like a pair', () => {
    const shown = shownAfter([...repeat(5, oneLink), ...repeat(5, allLinks), ...repeat(10, oneLink), () => false]);
    expect(shown).toEqual([...repeat(7, ''), ...repeat(13, 'network-loss:node:host-4'), '']);
  });

  it('replaces a pair with its host, and the host with the pair, without a gap or an overlap', () => {
    const shown = shownAfter([...repeat(7, oneLink), ...repeat(5, allLinks), ...repeat(12, oneLink)]);
    const [ofPair, ofHost] = ['network-loss:pair:host-4:host-5', 'network-loss:node:host-4'];
    expect(shown).toEqual([...repeat(6, ''), ...repeat(3, ofPair), ...repeat(13, ofHost), ...repeat(2, ofPair)]);
  });

  it('shows a pair that lasts for a window', () => {
    expect(shownAfter(repeat(7, oneLink))).toEqual([...repeat(6, ''), 'network-loss:pair:host-4:host-5']);
  });
});

describe('a zone without any node that reports', () => {
  function review(states: Record<number, NodeStatus['state']>): readonly Finding[] {
    const snapshot = { asOf, nodes: statusesOf(states) };
    return mergeLostPlaces(findingsOf(snapshot), finderViewOf(snapshot));
  }

  it('is one finding, in the headline, as soon as its first node is missing', () => {
    const findings = review({ 4: 'failed', 5: 'suspect', 6: 'suspect' });
    expect(findings).toMatchObject([{ key: 'zone/zone-unreachable:zone-b', severity: 'critical' }]);
    expect(headlineOf(statusesOf(), findings, () => 'noon')).toBe('zone-b is cut off or down (since noon).');
  });

  it('is none while one of its nodes reports', () => {
    expect(review({ 4: 'failed', 5: 'failed' }).map(({ cause }) => cause)).toEqual(['missing', 'missing']);
  });
});

it('the overview has figures only of nodes that report them', () => {
  const reports = new Map(membersOf(pair(1, 2, loss(0.1, 0.2))).map(({ id, report }) => [id, report]));
  reports.delete('host-5');
  reports.set('host-6', noLinks);
  const { nodes, zones, badLinks } = overviewOf(statusesOf({ 4: 'failed' }), (id) => reports.get(id));
  expect(nodes.map(({ lossRatio }) => lossRatio)).toEqual([0.05, 0.05, 0.05, null, null, null]);
  expect(zones).toEqual([
    { zones: ['zone-a', 'zone-a'], links: 3, lossRatio: 0.02, roundTripSeconds: 0.002 },
    { zones: ['zone-a', 'zone-b'], links: 5, lossRatio: expect.closeTo(0.03), roundTripSeconds: 0.003 },
  ]);
  expect(badLinks[0]).toEqual({ from: 'host-1', to: 'host-2', fault: 'loss', lossRatio: 0.2 });
});
