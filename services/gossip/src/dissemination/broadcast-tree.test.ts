import { describe, expect, it } from 'vitest';
import {
  bundleOf,
  createTreeRig,
  farewellRecord,
  firstBundleOf,
  messagesOfType,
  origin,
  prefix,
  sampleOf,
  toyKey,
} from '../../../../test/support/core-rig.ts';
import { encodeBatch, eventsKind } from '../format/events.ts';
import { limits } from '../limits.ts';

describe('a bundle', () => {
  it('of an unknown origin is pushed to all peers but its sender', () => {
    const { rig, a, b, c } = createTreeRig();
    expect([a, b, c].map((connection) => rig.pushedTo(connection).length)).toEqual([0, 1, 1]);
  });

  it('is no longer pushed to a peer that sent a prune', () => {
    const { rig, a, b, c } = createTreeRig();
    rig.receive(b, { type: 'prune', prefixes: [prefix] });
    rig.clear();
    rig.push(a, [sampleOf(origin, 2)]);
    rig.advance(2 * limits.announceIntervalMs);
    expect([b, c].map((connection) => rig.pushedTo(connection).length)).toEqual([0, 1]);
    const iHaves = [a, b, c].map(
      (connection) => messagesOfType(rig, connection, 'ihave').flatMap((message) => message.iHaves).length,
    );
    expect(iHaves[0]).toBe(0);
    expect(iHaves[2]).toBe(0);
  });

  it('is announced to lazy peers in turn', () => {
    const { rig, a, b, c } = createTreeRig();
    for (const connection of [b, c]) rig.receive(connection, { type: 'prune', prefixes: [prefix] });
    for (let sequence = 2; sequence < 8; sequence++) {
      rig.push(a, [sampleOf(origin, sequence)]);
      rig.advance(limits.announceIntervalMs + 10);
    }
    for (const connection of [b, c]) {
      const iHaves = messagesOfType(rig, connection, 'ihave').flatMap((message) => message.iHaves);
      expect(iHaves.length).toBeGreaterThanOrEqual(3);
      expect(iHaves[0]).toMatchObject({ incarnation: 1, hops: 1 });
    }
  });

  it('with events is announced soon after a pause, and once a second while events flow', () => {
    const { rig, a, b, c } = createTreeRig();
    for (const connection of [b, c]) rig.receive(connection, { type: 'prune', prefixes: [prefix] });
    const announcedAt: number[] = [];
    for (let number = 1; number <= 25; number++) {
      const records = [{ kind: eventsKind, payload: encodeBatch({ number, sinceFirstMs: 0 }, []) }];
      rig.push(a, [bundleOf(origin, { sequence: 1 + number, records })]);
      rig.clear();
      rig.advance(100);
      if ([b, c].some((peer) => messagesOfType(rig, peer, 'ihave').length > 0)) announcedAt.push(100 * number);
    }
    expect(announcedAt).toEqual([300, 1_300, 2_300]);
  });

  it('is pushed again to a peer that sent a graft, with those that it lacks', () => {
    const { rig, a, b } = createTreeRig();
    rig.receive(b, { type: 'prune', prefixes: [prefix] });
    rig.push(a, [sampleOf(origin, 2)]);
    rig.clear();
    rig.receive(b, { type: 'graft', wanted: [{ prefix, incarnation: 1, sequence: 1 }] });
    expect(rig.pushedTo(b, 'graft')).toEqual([sampleOf(origin, 2)]);
    rig.push(a, [sampleOf(origin, 3)]);
    rig.advance(50);
    expect(rig.pushedTo(b)).toEqual([sampleOf(origin, 3)]);
  });
});

it('floods the bundles of an origin that had failed, even if they arrive by anti-entropy', () => {
  const { rig, a, b, c } = createTreeRig();
  for (const connection of [b, c]) rig.receive(connection, { type: 'prune', prefixes: [prefix] });
  rig.push(a, [sampleOf(origin, 2)]);
  rig.advance(30_000);
  expect(rig.all('member-changed').at(-1)).toMatchObject({ origin: origin.id, state: 'failed' });
  const other = rig.connect(toyKey(6, 4));
  rig.clear();
  rig.push(other, [sampleOf(origin, 3)], 'anti-entropy');
  expect([a, b, c, other].map((connection) => rig.pushedTo(connection).length)).toEqual([1, 1, 1, 0]);
});

it('floods the first bundle of an origin that returns after it had left', () => {
  const { rig, a, b, c } = createTreeRig();
  for (const connection of [b, c]) rig.receive(connection, { type: 'prune', prefixes: [prefix] });
  rig.push(a, [bundleOf(origin, { sequence: 2, records: [farewellRecord] })]);
  rig.clear();
  rig.push(a, [firstBundleOf(origin, 2)]);
  rig.advance(50);
  expect([a, b, c].map((connection) => rig.pushedTo(connection).length)).toEqual([0, 1, 1]);
});

it('relays only bundles of known origins while the store of a new peer is compared', () => {
  const { rig, a, b, c } = createTreeRig();
  const other = rig.connect(toyKey(6, 4));
  rig.clear();
  rig.push(other, [firstBundleOf(toyKey(6, 8)), sampleOf(origin, 2)], 'anti-entropy');
  rig.advance(limits.batchMs);
  expect(rig.all('bundle-merged')).toHaveLength(2);
  expect([a, b, c, other].map((connection) => rig.pushedTo(connection))).toEqual([
    [],
    [sampleOf(origin, 2)],
    [sampleOf(origin, 2)],
    [],
  ]);
});

it('does not make a peer the parent that disconnected during the verification', () => {
  const { rig, a, b, c } = createTreeRig();
  rig.receive(c, { type: 'prune', prefixes: [prefix] });
  rig.defersAnswers = true;
  rig.push(a, [sampleOf(origin, 2)]);
  rig.feed({ type: 'connection-closed', connection: a, reason: 'gone' });
  rig.release();
  for (const connection of [b, c]) rig.push(connection, [sampleOf(origin, 2)]);
  rig.advance(2 * limits.announceIntervalMs);
  expect([b, c].map((connection) => messagesOfType(rig, connection, 'prune').length)).toEqual([0, 1]);
  expect(messagesOfType(rig, c, 'ihave')).toHaveLength(1);
});

describe('a duplicate', () => {
  it('prunes the link that delivered it, unless it leads to the parent', () => {
    const { rig, a, b } = createTreeRig();
    rig.clear();
    rig.push(b, [firstBundleOf(origin)]);
    rig.push(a, [firstBundleOf(origin)]);
    expect(rig.all('duplicate-received')).toHaveLength(2);
    rig.advance(limits.pruneDelayMs);
    expect(
      [a, b].map(
        (connection) => messagesOfType(rig, connection, 'prune').flatMap((message) => message.prefixes).length,
      ),
    ).toEqual([0, 1]);
    rig.clear();
    rig.push(a, [sampleOf(origin, 2)]);
    expect(rig.pushedTo(b)).toEqual([]);
  });

  it('makes its sender the parent if the origin has none', () => {
    const { rig, a, b, c } = createTreeRig();
    rig.feed({ type: 'connection-closed', connection: a, reason: 'gone' });
    rig.push(b, [firstBundleOf(origin)]);
    rig.push(c, [firstBundleOf(origin)]);
    rig.advance(limits.pruneDelayMs);
    expect([b, c].map((connection) => messagesOfType(rig, connection, 'prune').length)).toEqual([0, 1]);
  });

  it('prunes nothing if it arrived by anti-entropy', () => {
    const { rig, b } = createTreeRig();
    rig.push(b, [firstBundleOf(origin)], 'anti-entropy');
    rig.advance(limits.pruneDelayMs);
    expect(messagesOfType(rig, b, 'prune')).toEqual([]);
  });
});

describe('a new peer', () => {
  it('is eager for all origins if it has no other peers', () => {
    const { rig, a } = createTreeRig();
    const [alone, settled] = [
      rig.connect(toyKey(6, 4), 'accepted', { peers: 0 }),
      rig.connect(toyKey(6, 5), 'accepted', { peers: 3 }),
    ];
    rig.clear();
    rig.push(a, [sampleOf(origin, 2)]);
    expect([alone, settled].map((connection) => rig.pushedTo(connection).length)).toEqual([1, 0]);
  });
});

it('makes no link eager for a forgotten origin', () => {
  const { rig } = createTreeRig();
  expect(rig.engine.statistics().eagerPeers).toBe(2);
  rig.credentialFacts = () => null;
  rig.feed({ type: 'trust-changed' });
  expect(rig.engine.statistics().eagerPeers).toBe(0);
  expect(rig.all('peer-push-changed').filter(({ push }) => push === 'lazy').length).toBeGreaterThanOrEqual(2);
});

it('limits the rate at which it asks a peer for credentials', () => {
  const { rig, a } = createTreeRig();
  const unknown = toyKey(6, 20);
  for (let sequence = 2; sequence < 12; sequence++) rig.push(a, [sampleOf(unknown, sequence)]);
  expect(messagesOfType(rig, a, 'graft')).toHaveLength(1);
  rig.advance(limits.credentialRequestIntervalMs);
  rig.push(a, [sampleOf(unknown, 20)]);
  expect(messagesOfType(rig, a, 'graft')).toHaveLength(2);
});
