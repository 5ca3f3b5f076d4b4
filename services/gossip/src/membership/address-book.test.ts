import { expect, it, vi } from 'vitest';
import {
  bundleOf,
  clusterTag,
  CoreRig,
  farewellRecord,
  firstBundleOf,
  helloOf,
  toyKey,
} from '../../../../test/support/core-rig.ts';
import { Context } from '../state/context.ts';
import type { MemberState } from '../output.ts';
import type { Origin } from '../state/origin.ts';
import { limits } from '../limits.ts';
import { AddressBook } from './address-book.ts';

const address = (i: number) => `10.2.0.${i}:9740`;

function createContext(): Context {
  return new Context({
    clusterTag,
    self: toyKey(3, 0).id,
    incarnation: 1,
    credential: new Uint8Array(0),
    descriptor: { name: 'n', version: '1', labels: {}, metrics: [], slowMetrics: [] },
    advertise: null,
    sampleIntervalMs: 1_000,
    connections: { type: 'logarithmic' },
    random: () => 0.5,
  });
}

it('replaces discovered addresses by the new answer, unless it is empty', () => {
  const rig = new CoreRig();
  rig.feed({ type: 'discovered', addresses: [address(1), address(2)] });
  expect(rig.engine.statistics().addresses).toBe(2);
  rig.feed({ type: 'discovered', addresses: [] });
  expect(rig.engine.statistics().addresses).toBe(2);
  rig.feed({ type: 'discovered', addresses: [address(2)] });
  expect(rig.engine.statistics().addresses).toBe(1);
});

it('keeps maxLearnedAddresses addresses of former peers', () => {
  const rig = new CoreRig();
  for (let i = 0; i < 3 * limits.maxLearnedAddresses; i++) {
    const connection = rig.connect(toyKey(3, i + 1));
    rig.feed({ type: 'connection-closed', connection, reason: 'gone' });
  }
  expect(rig.engine.statistics().addresses).toBe(limits.maxLearnedAddresses);
});

it('keeps an address that discovery no longer returns while its node is alive', () => {
  const rig = new CoreRig();
  const key = toyKey(3, 1);
  rig.feed({ type: 'discovered', addresses: [address(1), address(2)] });
  const connection = rig.connect(key, 'dialled', { address: address(1) });
  rig.push(connection, [firstBundleOf(key, 1, rig.nowMs)]);
  rig.feed({ type: 'discovered', addresses: [address(3)] });
  expect(rig.engine.statistics().addresses).toBe(2);
});

it('ignores new addresses if discovery returns a few random ones each time, unless connections are missing', () => {
  const rig = new CoreRig();
  const [first, second] = [
    [1, 2, 3],
    [4, 5, 6],
  ].map((numbers) => numbers.map(address)) as [string[], string[]];
  rig.feed({ type: 'discovered', addresses: first });
  const connections = first.map((one, i) => rig.connect(toyKey(3, i + 1), 'dialled', { address: one }));
  connections.forEach((connection, i) => rig.push(connection, [firstBundleOf(toyKey(3, i + 1), 1, rig.nowMs)]));
  rig.feed({ type: 'discovered', addresses: second });
  expect(rig.engine.statistics().addresses).toBe(first.length);
  rig.feed({ type: 'connection-closed', connection: connections[0] as number, reason: 'gone' });
  rig.feed({ type: 'discovered', addresses: second });
  expect(rig.engine.statistics().addresses).toBe(first.length + second.length);
});

it('dials a second address of a connected node only once', () => {
  const rig = new CoreRig();
  const key = toyKey(3, 1);
  rig.connect(key);
  rig.feed({ type: 'discovered', addresses: [address(2)] });
  rig.advance(2 * limits.partitionDialIntervalMs);
  expect(rig.dialled).toEqual([address(2)]);
  const connection = rig.open(key, 'dialled', address(2));
  rig.receive(connection, helloOf(key));
  rig.feed({ type: 'connection-closed', connection, reason: 'another connection to this node is kept' });
  rig.advance(3 * limits.extraDialIntervalMs);
  expect(rig.dialled).toEqual([address(2)]);
});

it('forgets the address of a former peer that left, and after learnedAddressMs any other', () => {
  const rig = new CoreRig();
  const [leaving, crashing] = [toyKey(3, 1), toyKey(3, 2)];
  for (const key of [leaving, crashing]) {
    const connection = rig.connect(key);
    rig.push(connection, [firstBundleOf(key, 1, rig.nowMs)]);
    if (key === leaving) rig.push(connection, [bundleOf(key, { sequence: 2, records: [farewellRecord] })]);
    rig.feed({ type: 'connection-closed', connection, reason: 'gone' });
  }
  rig.advance(2 * limits.overlayIntervalMs);
  expect(rig.engine.statistics().addresses).toBe(1);
  rig.advance(limits.learnedAddressMs);
  expect(rig.engine.statistics().addresses).toBe(0);
});

it('keeps only the newest address of a former peer', () => {
  const rig = new CoreRig();
  const leave = (i: number) =>
    rig.feed({ type: 'connection-closed', connection: rig.connect(toyKey(3, i)), reason: 'gone' });
  leave(1);
  for (let i = 0; i < limits.maxLearnedAddresses; i++) leave(2);
  expect(rig.engine.statistics().addresses).toBe(2);
  rig.clear();
  rig.advance(2_000);
  expect(rig.dialled.sort()).toEqual(['10.0.0.1:9740', `10.0.0.${limits.maxLearnedAddresses + 1}:9740`]);
});

it('doubles the back-off up to its maximum, and resets it after a success', () => {
  const context = createContext();
  const book = new AddressBook(context);
  book.onDiscovered([address(1)], true);
  const waits = Array.from({ length: 10 }, () => {
    book.dial(address(1));
    book.recordFailure(address(1));
    expect(book.pickCandidate(() => true, 'skip-alive')).toBe(address(1));
    expect(book.pickCandidate(() => true, 'skip-recent')).toBeUndefined();
    const failedAtMs = context.nowMs;
    while (book.pickCandidate(() => true, 'skip-backoff') === undefined)
      context.now = { monotonicMs: context.nowMs + 500, wallMs: 0 };
    return context.nowMs - failedAtMs;
  });
  expect(waits).toEqual([1, 2, 4, 8, 16, 32, 60, 60, 60, 60].map((seconds) => seconds * limits.dialBackoffMs));
  book.recordSuccess(address(1));
  expect(book.pickCandidate(() => true, 'skip-recent')).toBe(address(1));
  book.recordFailure(address(1));
  expect(book.pickCandidate(() => true, 'skip-recent')).toBeUndefined();
  context.now = { monotonicMs: context.nowMs + limits.dialBackoffMs, wallMs: 0 };
  expect(book.pickCandidate(() => true, 'skip-recent')).toBe(address(1));
});

it('skips recent peers unless there is no other connection', () => {
  const rig = new CoreRig();
  rig.feed({ type: 'connection-closed', connection: rig.connect(toyKey(3, 1)), reason: 'gone' });
  rig.advance(limits.overlayIntervalMs);
  expect(rig.dialled).toEqual(['10.0.0.1:9740']);
  rig.connect(toyKey(3, 2));
  rig.feed({ type: 'connection-closed', connection: rig.connect(toyKey(3, 3)), reason: 'gone' });
  rig.advance(limits.partitionDialIntervalMs / 2);
  expect(rig.dialled).toEqual(['10.0.0.1:9740']);
});

it('offers a recent peer that is missing if its connection was closed in good order, but not if it was lost', () => {
  const context = createContext();
  const book = new AddressBook(context);
  const { id } = toyKey(3, 1);
  const getOrigin = vi.spyOn(context.origins, 'get');
  const offered = (wasLost: boolean, state: MemberState) => {
    getOrigin.mockReturnValue({ state } as Origin);
    book.rememberPeer(address(1), id, 1, wasLost);
    return book.pickCandidate(() => true, 'skip-recent');
  };
  expect([offered(false, 'alive'), offered(false, 'suspect'), offered(false, 'failed')]).toEqual([
    undefined,
    address(1),
    address(1),
  ]);
  expect([offered(true, 'suspect'), offered(true, 'failed')]).toEqual([undefined, undefined]);
});

it('never dials the advertised address', () => {
  const rig = new CoreRig({ advertise: address(1) });
  rig.feed({ type: 'discovered', addresses: [address(1)] });
  rig.advance(5_000);
  expect(rig.dialled).toEqual([]);
});

it('a seed counts as running although it dialled itself in vain before it knew its address', () => {
  const rig = new CoreRig();
  rig.feed({ type: 'discovered', addresses: [address(1)] });
  expect(rig.dialled).toEqual([address(1)]);
  rig.feed({ type: 'address-changed', address: address(1) });
  rig.feed({ type: 'dial-failed', address: address(1), reason: 'no answer' });
  expect(rig.engine.hasRunningSeed()).toBe(true);
});

it('skips an address that claimed its own id for ownAddressMs only, since the claim may be false', () => {
  const rig = new CoreRig();
  rig.feed({ type: 'discovered', addresses: [address(1)] });
  expect(rig.dialled).toEqual([address(1)]);
  rig.receive(rig.open(rig.key, 'dialled', address(1)), helloOf(rig.key));
  rig.feed({ type: 'discovered', addresses: [address(1)] });
  rig.advance(limits.ownAddressMs - 1_000);
  expect(rig.dialled).toEqual([address(1)]);
  expect(rig.engine.statistics().addresses).toBe(0);
  rig.advance(3_000);
  expect(rig.dialled).toEqual([address(1), address(1)]);
});

it('keeps the latest own addresses, and always the advertised one', () => {
  const rig = new CoreRig({ advertise: address(0) });
  const many = Array.from({ length: limits.maxDiscoveredAddresses }, (_, i) => address(i + 1));
  for (const one of [address(0), ...many]) rig.receive(rig.open(rig.key, 'dialled', one), helloOf(rig.key));
  rig.clear();
  rig.feed({ type: 'discovered', addresses: [address(0), address(1), address(limits.maxDiscoveredAddresses)] });
  rig.advance(100);
  expect(rig.dialled).toEqual([address(1)]);
});
