import type { NodeStatus } from '@starling/contract';
import type { EngineEvent } from '@starling/gossip';
import type { Finding } from '@starling/monitor/api';
import { describe, expect, it } from 'vitest';
import { withoutInhibited } from '../../../../../test/support/findings.ts';
import type { RunningFeature } from '../../core/feature/feature.ts';
import { startMembership } from './node.fixture.ts';
import { finderViewOf, runFinders } from '../../core/findings/finder.ts';
import { Graph } from '../../core/causes/graph.ts';
import { groupFindings } from '../../core/causes/grouping.ts';
import type { Stall } from '../../records/stalls.ts';
import { membershipFindings } from './findings.ts';
import { kindOf } from '../../core/findings/finding-kinds.ts';
import { flappingFindings, flappingGraph, noOutages, type Outages, outagesKind } from './flapping.ts';

/** Starts the membership feature of a node `host` in virtual time. Its only peers are `a` and `b`. */
async function startHost() {
  const state = { nowMs: 0, outages: noOutages, incarnation: 1, nameOfA: 'a', stateOfA: 'alive' };
  const stallsOfPeers: Stall[] = [];
  const now = () => ({ monotonicMs: state.nowMs, wallMs: state.nowMs });
  const nodes = (host: Partial<NodeStatus> = {}) =>
    [
      { id: 'host', name: 'host', state: 'alive', ageSeconds: 0, ...host },
      { id: 'a', name: state.nameOfA, state: state.stateOfA, incarnation: state.incarnation },
      { id: 'b', name: 'b', state: 'alive', incarnation: state.incarnation },
    ].map((node) => ({ ...node, labels: {} }) as NodeStatus);
  const feature = (await startMembership({
    self: { id: 'host' },
    clock: { now },
    network: { statuses: nodes, record: <Value>() => stallsOfPeers as Value },
    publish: (_kind, outages) => void (state.outages = outages as Outages),
  })) as Required<RunningFeature>;
  const emit = (event: object) => feature.onEvent(event as EngineEvent, now());
  const connect = () => {
    ['a', 'b'].forEach((peer, connection) => emit({ type: 'peer-up', peer, connection }));
    emit({ type: 'bundle-merged', origin: 'a', via: 'a', ageMs: 0, bundle: { incarnation: state.incarnation } });
  };
  const pass = (seconds: number) => {
    state.nowMs += 1_000 * seconds;
    emit({ type: 'views-compared' });
  };
  const outage = (seconds: number, meanwhile: () => unknown = () => undefined) => {
    ['a', 'b'].forEach((peer, connection) => emit({ type: 'peer-down', peer, connection, reason: 'timed out' }));
    pass(seconds);
    meanwhile();
    connect();
  };
  const findings = (viewer: object, host?: Partial<NodeStatus>): readonly Finding[] => {
    const view = finderViewOf({
      asOf: { node: 'a', name: 'a', time: new Date(state.nowMs).toISOString(), ...viewer },
      nodes: nodes(host),
      record: <Value>(kind: unknown, node: string) =>
        kind === outagesKind && node === 'host' ? (state.outages as Value) : undefined,
    });
    return withoutInhibited(feature.review(runFinders([feature.findings], view), view));
  };
  const causesAtPeer = (host?: Partial<NodeStatus>) => findings({}, host).map(({ cause }) => cause);
  const whileCutOff = () => findings({ node: 'host', cutOffSince: new Date(state.nowMs - 10_000).toISOString() });
  connect();
  return { state, stallsOfPeers, feature, emit, connect, pass, outage, causesAtPeer, whileCutOff };
}

const missingFor = (ageSeconds: number) => ({ state: 'failed', ageSeconds }) as const;

describe('a connection that comes and goes', () => {
  it('is one finding from the second outage until five minutes after the last outage', async () => {
    const { pass, outage, causesAtPeer, whileCutOff } = await startHost();
    outage(15, () => expect(causesAtPeer(missingFor(15))).toEqual(['missing']));
    expect(causesAtPeer()).toEqual([]);
    for (let i = 0; i < 20; i++) {
      pass(15);
      outage(15, () => {
        expect(causesAtPeer(missingFor(15))).toEqual(['connection-flapping']);
        expect(whileCutOff()).toMatchObject([{ cause: 'connection-flapping', isQuiet: true }]);
      });
      expect(causesAtPeer()).toEqual(['connection-flapping']);
    }
    pass(299);
    expect(causesAtPeer()).toEqual(['connection-flapping']);
    pass(1);
    expect(causesAtPeer(missingFor(15))).toEqual(['missing']);
  });

  it('does not hide a host that stays away', async () => {
    const { outage, causesAtPeer } = await startHost();
    outage(15);
    outage(15);
    expect(causesAtPeer(missingFor(120))).toEqual(['missing']);
  });

  it('between the only two nodes is one finding about both, until the connection stays down', () => {
    const findingsAt = (node: string, cutOffSince?: string) =>
      runFinders(
        [flappingFindings],
        finderViewOf({
          asOf: { node, name: node, time: '2027-01-01T00:10:00Z', ...(cutOffSince && { cutOffSince }) },
          nodes: ['a', 'b'].map((id) => ({ id, name: id, state: 'alive' }) as NodeStatus),
          record: <Value>() => ({ count: 2, sinceMs: 0 }) as Value,
        }),
      );
    expect(findingsAt('a').map(({ sentence }) => sentence)).toEqual(['a and b: their connection is flapping']);
    expect(findingsAt('b')).toEqual(findingsAt('a'));
    expect(findingsAt('a', '2027-01-01T00:09:50Z')).toMatchObject([{ isQuiet: true }]);
    expect(findingsAt('a', '2027-01-01T00:08:00Z')).toEqual([]);
  });

  it('between the only two nodes inhibits the absence of either node', () => {
    const view = finderViewOf({
      asOf: { node: 'a', name: 'a', time: '2027-01-01T00:10:00Z' },
      nodes: [
        { id: 'a', state: 'alive' },
        { id: 'b', ...missingFor(15) },
      ].map((node) => ({ ...node, name: node.id, labels: {} }) as NodeStatus),
      record: <Value>() => ({ count: 2, sinceMs: 0 }) as Value,
    });
    const found = runFinders([flappingFindings, membershipFindings], view);
    const { findings, inhibited } = groupFindings(found, new Graph(view, [flappingGraph(view)]), { kindOf });
    expect([findings, inhibited]).toMatchObject([[{ cause: 'connection-flapping' }], [{ cause: 'missing' }]]);
  });

  it('is not reported while the peers themselves keep stalling', async () => {
    const { state, stallsOfPeers, outage } = await startHost();
    stallsOfPeers.push({ atMs: 0, durationMs: 15_000 });
    for (let i = 0; i < 3; i++) outage(15);
    expect(state.outages.count).toBe(0);
  });

  it('is not reported when the peers restart, or when the node reconnects at once', async () => {
    const { state, outage } = await startHost();
    for (let i = 0; i < 3; i++) outage(15, () => (state.incarnation += 1));
    for (let i = 0; i < 3; i++) outage(1);
    expect(state.outages.count).toBe(0);
  });
});

it('a node that its peers reject says why, in its own words, until it is admitted', async () => {
  const { emit, connect, whileCutOff } = await startHost();
  emit({ type: 'dial-failed', reason: 'closed by the other side: its certificate belongs to another node; buy pills' });
  emit({ type: 'dial-failed', reason: 'no answer' });
  expect(whileCutOff()[0]?.text).toMatch(/^cut off: its peers reject it, because its certificate belongs .* minutes$/);
  connect();
  expect(whileCutOff()[0]?.text).toBe('a and b are unreachable from host');
});

it('a node measures whether a node that runs has its name', async () => {
  const { state, feature } = await startHost();
  expect(feature.readings()).toEqual([]);
  state.nameOfA = 'host';
  expect(feature.readings()).toMatchObject([{ metric: { name: 'starling.name.shared' }, value: 1 }]);
  state.stateOfA = 'failed';
  expect(feature.readings()).toEqual([]);
});
