import { expect, it } from 'vitest';
import {
  bundleOf,
  CoreRig,
  firstBundleOf,
  lossReportOf,
  sampleOf,
  sampleRecord,
  type ToyKey,
  toyKey,
} from '../../../../test/support/core-rig.ts';
import { kinds } from '../format/bundle.ts';
import { decodeLostPeers, encodeLostPeers } from '../format/lost-peers.ts';
import { modeLabel } from '../format/member-mode.ts';
import { decodeBundleReferences } from '../format/node-lists.ts';
import { limits } from '../limits.ts';

/** The peers named by the newest record of the core. */
function lostPeersOf(rig: CoreRig): string[] {
  const own = rig.engine.bundlesOf(rig.key.id).find(({ currentKinds }) => currentKinds.includes(kinds.lostPeers));
  const payload = own?.bundle.payload(kinds.lostPeers) ?? null;
  return ((payload && decodeBundleReferences(payload)) ?? []).map(({ nodeId }) => nodeId);
}

it('names a lost peer until it returns, also after it failed', () => {
  const rig = new CoreRig();
  const keys = [toyKey(15, 1), toyKey(15, 2), toyKey(15, 3)];
  const connections = new Map(keys.map((key) => [key, rig.connect(key)]));
  for (const [key, connection] of connections) rig.push(connection, [firstBundleOf(key)]);
  const lose = (key: ToyKey) => {
    const connection = connections.get(key) as number;
    rig.feed({ type: 'connection-closed', connection, reason: 'no answer', cause: 'lost' });
    rig.advance(20_000);
  };
  const [first, second] = keys as [ToyKey, ToyKey];
  lose(first);
  expect(lostPeersOf(rig)).toEqual([first.id]);
  lose(second);
  expect(lostPeersOf(rig)).toEqual([first.id, second.id].sort());
});

it('does not name a lost peer again that has published since, because only the connection was lost', () => {
  const rig = new CoreRig();
  const [first, second, third] = [4, 5, 6].map((i) => toyKey(15, i)) as [ToyKey, ToyKey, ToyKey];
  const [toFirst, toSecond, toThird] = [first, second, third].map((key) => rig.connect(key)) as [
    number,
    number,
    number,
  ];
  rig.push(toFirst, [firstBundleOf(first)]);
  rig.push(toSecond, [firstBundleOf(second)]);
  rig.feed({ type: 'connection-closed', connection: toFirst, reason: 'no answer', cause: 'lost' });
  rig.advance(1_000);
  expect(lostPeersOf(rig)).toEqual([first.id]);
  rig.push(toThird, [sampleOf(first, 2)]);
  rig.feed({ type: 'connection-closed', connection: toSecond, reason: 'no answer', cause: 'lost' });
  rig.advance(10_000);
  expect(lostPeersOf(rig)).toEqual([second.id]);
});

it('names peers that were lost after the first in its next record, unless they have published meanwhile', () => {
  const rig = new CoreRig();
  const [first, dead, alive, other] = [7, 8, 9, 10].map((i) => toyKey(15, i)) as [ToyKey, ToyKey, ToyKey, ToyKey];
  const connections = [first, dead, alive].map((key) => rig.connect(key));
  const toOther = rig.connect(other);
  [first, dead, alive].forEach((key, i) => rig.push(connections[i] as number, [firstBundleOf(key)]));
  for (const connection of connections) {
    rig.feed({ type: 'connection-closed', connection, reason: 'no answer', cause: 'lost' });
    rig.advance(250);
  }
  rig.advance(100);
  rig.push(toOther, [sampleOf(alive, 2)]);
  rig.advance(5_000);
  expect(lostPeersOf(rig)).toEqual([first.id, dead.id].sort());
});

it('lets a node live whose loss is no longer reported', () => {
  const rig = new CoreRig();
  const connection = rig.connect(toyKey(16, 1));
  const [lost, ...reporters] = [2, 3, 4].map((i) => toyKey(16, i)) as [ToyKey, ToyKey, ToyKey];
  rig.push(
    connection,
    [lost, ...reporters].map((key) => firstBundleOf(key)),
  );
  const patient = { sequence: 2, lifetimeMs: 100_000, records: [sampleRecord()] };
  rig.push(connection, [bundleOf(lost, patient)]);
  const report = (named: Parameters<typeof lossReportOf>[1], sequence: number) =>
    rig.push(
      connection,
      reporters.map((key) => lossReportOf(key, named, sequence)),
    );
  const states = () => rig.all('member-changed').flatMap(({ origin, state }) => (origin === lost.id ? state : []));
  report([{ nodeId: lost.id, incarnation: 1, sequence: 2 }], 2);
  rig.advance(2_000);
  expect(states()).toEqual(['alive', 'suspect']);
  report([], 3);
  rig.advance(20_000);
  expect(states()).toEqual(['alive', 'suspect']);
});

it('says which peers have a closed port, in a record that a reader of plain references accepts', () => {
  const rig = new CoreRig();
  const [refusing, silent, other] = [1, 2, 3].map((i) => toyKey(17, i)) as [ToyKey, ToyKey, ToyKey];
  rig.connect(other);
  for (const [key, cause] of [
    [refusing, 'refused'],
    [silent, 'lost'],
  ] as const) {
    const connection = rig.connect(key);
    rig.push(connection, [firstBundleOf(key)]);
    rig.feed({ type: 'connection-closed', connection, reason: 'no answer', cause });
  }
  rig.advance(1_000);
  expect(lostPeersOf(rig)).toEqual([refusing.id, silent.id].sort());
  const payload = rig.engine.bundlesOf(rig.key.id)[0]?.bundle.payload(kinds.lostPeers) ?? new Uint8Array();
  expect(decodeLostPeers(payload)?.filter(({ isRefused }) => isRefused)).toMatchObject([{ nodeId: refusing.id }]);
});

/** Returns the state of a member in each second after two peers have reported its loss. */
function statesAfterReports(labels: Record<string, string>, refusals: readonly boolean[], refutesAfterSeconds = 100) {
  const rig = new CoreRig({ labels });
  const connection = rig.connect(toyKey(18, 1));
  const [lost, ...reporters] = [2, 3, 4].map((i) => toyKey(18, i)) as [ToyKey, ToyKey, ToyKey];
  const publish = (sequence: number) =>
    rig.push(connection, [bundleOf(lost, { sequence, lifetimeMs: 100_000, records: [sampleRecord()] })]);
  rig.push(
    connection,
    [lost, ...reporters].map((key) => firstBundleOf(key)),
  );
  publish(2);
  const named = { nodeId: lost.id, incarnation: 1, sequence: 2 };
  reporters.forEach((key, i) => {
    const payload = encodeLostPeers([{ ...named, isRefused: refusals[i] === true }]);
    const records = [{ kind: kinds.lostPeers, payload }];
    rig.push(connection, [bundleOf(key, { sequence: 2, lifetimeMs: 100_000, records })]);
  });
  return Array.from({ length: 9 }, (_, second) => {
    if (second === refutesAfterSeconds) publish(3);
    rig.advance(1_000);
    return rig.all('member-changed').findLast(({ origin }) => origin === lost.id)?.state;
  });
}

const program = { [modeLabel]: 'library' };

it.each([
  ['a program', 'two closed ports', 3, program, [true, true]],
  ['a program', 'one closed port', 5, program, [true, false]],
  ['a node', 'silence', 5, {}, [false, false]],
  ['a node', 'a closed port', 8, {}, [true, false]],
])('%s that gets reports of %s sees the failure after %d s', (_, __, seconds, labels, refusals) => {
  expect(statesAfterReports(labels, refusals).indexOf('failed') + 1).toBe(seconds);
});

it('a member refutes false reports of its closed port', () => {
  const states = statesAfterReports(program, [true, true], limits.refutationPauseMs / 1_000);
  expect(new Set(states)).toEqual(new Set(['suspect', 'alive']));
});
