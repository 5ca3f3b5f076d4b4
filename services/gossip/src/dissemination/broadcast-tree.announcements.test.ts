/** What an announcement leads to (PROTOCOL 7.5, 4 and 5). */
import { describe, expect, it } from 'vitest';
import {
  CoreRig,
  createTreeRig,
  firstBundleOf,
  messagesOfType,
  origin,
  prefix,
  sampleOf,
  toyKey,
} from '../../../../test/support/core-rig.ts';
import { limits } from '../limits.ts';

describe('an IHAVE', () => {
  const iHave = (sequence: number, hops = 1) => ({ prefix, incarnation: 1, sequence, hops });

  it('of a bundle that does not arrive is followed by a graft', () => {
    const { rig, b } = createTreeRig();
    rig.receive(b, { type: 'ihave', iHaves: [iHave(2)] });
    rig.advance(limits.graftDelayMs - 1);
    expect(messagesOfType(rig, b, 'graft')).toEqual([]);
    rig.advance(2);
    expect(messagesOfType(rig, b, 'graft')).toMatchObject([{ wanted: [{ incarnation: 1, sequence: 1 }] }]);
  });

  it('of a bundle that is stored or arrives in time is not followed by a graft', () => {
    const { rig, a, b, c } = createTreeRig();
    rig.receive(b, { type: 'ihave', iHaves: [iHave(1)] });
    rig.receive(c, { type: 'ihave', iHaves: [iHave(2)] });
    rig.push(a, [sampleOf(origin, 2)]);
    rig.advance(2 * limits.graftDelayMs);
    expect([b, c].flatMap((connection) => messagesOfType(rig, connection, 'graft'))).toEqual([]);
  });

  it('of a route that is shorter by treeOptimizationHops changes the parent', () => {
    const rig = new CoreRig();
    const [a, b] = [rig.connect(toyKey(6, 1)), rig.connect(toyKey(6, 2))];
    rig.push(a, [firstBundleOf(origin)], 'eager', { hops: 2 + limits.treeOptimizationHops });
    rig.receive(b, { type: 'ihave', iHaves: [iHave(1, 2)] });
    rig.advance(limits.pruneDelayMs);
    expect(
      [a, b].map((connection) => [
        messagesOfType(rig, connection, 'graft').length,
        messagesOfType(rig, connection, 'prune').length,
      ]),
    ).toEqual([
      [0, 0],
      [0, 0],
    ]);
    rig.receive(b, { type: 'ihave', iHaves: [iHave(1, 1)] });
    rig.advance(limits.pruneDelayMs);
    const graftsAndPrunes = () =>
      [a, b].map((connection) => [
        messagesOfType(rig, connection, 'graft').length,
        messagesOfType(rig, connection, 'prune').length,
      ]);
    expect(graftsAndPrunes()).toEqual([
      [0, 0],
      [1, 0],
    ]);
    // The old way is cut when the new one was first, not for its word.
    rig.push(b, [sampleOf(origin, 2)]);
    rig.push(a, [sampleOf(origin, 2)]);
    rig.advance(limits.pruneDelayMs);
    expect(graftsAndPrunes()).toEqual([
      [0, 1],
      [1, 0],
    ]);
  });

  it('of a shorter route that delivers nothing prunes no link', () => {
    const rig = new CoreRig();
    const [a, b] = [rig.connect(toyKey(6, 1)), rig.connect(toyKey(6, 2))];
    rig.push(a, [firstBundleOf(origin)], 'eager', { hops: 2 + limits.treeOptimizationHops });
    for (let sequence = 1; sequence < 5; sequence++) {
      rig.receive(b, { type: 'ihave', iHaves: [iHave(sequence, 0)] });
      rig.push(a, [sampleOf(origin, sequence + 1)], 'eager', { hops: 2 + limits.treeOptimizationHops });
      rig.advance(limits.pruneDelayMs);
    }
    expect(messagesOfType(rig, a, 'prune')).toEqual([]);
  });

  it('of the parent itself does not change the parent', () => {
    const { rig, a, b } = createTreeRig();
    rig.push(b, [sampleOf(origin, 2)], 'anti-entropy', { hops: 2 + limits.treeOptimizationHops });
    rig.clear();
    rig.receive(a, { type: 'ihave', iHaves: [iHave(2, 1)] });
    rig.advance(limits.pruneDelayMs);
    expect(rig.messagesTo(a).filter(({ type }) => type === 'graft' || type === 'prune')).toEqual([]);
  });

  it('of many shorter routes is answered by several grafts within the limit of a message', () => {
    const rig = new CoreRig();
    const [a, b] = [rig.connect(toyKey(6, 1)), rig.connect(toyKey(6, 2))];
    const origins = Array.from({ length: limits.maxRequestedOrigins + 1 }, (_, i) => toyKey(8, i));
    for (let i = 0; i < origins.length; i += 50)
      rig.push(
        a,
        origins.slice(i, i + 50).map((key) => firstBundleOf(key)),
        'eager',
        { hops: 2 + limits.treeOptimizationHops },
      );
    rig.clear();
    rig.receive(b, {
      type: 'ihave',
      iHaves: origins.map((key) => ({ ...iHave(1), prefix: key.publicKey.subarray(0, 8) })),
    });
    expect(messagesOfType(rig, b, 'graft').map(({ wanted }) => wanted.length)).toEqual([limits.maxRequestedOrigins, 1]);
  });

  it('is followed by a graft even if another peer keeps announcing bundles that it does not have', () => {
    const { rig, b, c } = createTreeRig();
    for (let round = 0; round < 8; round++) {
      rig.receive(b, { type: 'ihave', iHaves: [iHave(1_000_000 + round)] });
      rig.advance(10);
      rig.receive(c, { type: 'ihave', iHaves: [iHave(2 + round)] });
      rig.advance(limits.graftDelayMs - 10);
    }
    expect(messagesOfType(rig, c, 'graft').length).toBeGreaterThanOrEqual(3);
    rig.clear();
    rig.receive(c, { type: 'ihave', iHaves: [iHave(20)] });
    rig.advance(limits.maxAnnouncers * limits.graftDelayMs);
    expect(messagesOfType(rig, c, 'graft')).toHaveLength(1);
  });

  it('is followed by grafts to up to maxAnnouncers peers, one after the other, until the bundle arrives', () => {
    const rig = new CoreRig();
    const peers = Array.from({ length: limits.maxAnnouncers + 1 }, (_, i) => rig.connect(toyKey(6, 1 + i)));
    for (const peer of peers) rig.receive(peer, { type: 'ihave', iHaves: [iHave(1)] });
    const grafts = () => peers.map((peer) => messagesOfType(rig, peer, 'graft').length);
    rig.advance(limits.graftDelayMs);
    expect(grafts()).toEqual([1, 0, 0, 0, 0]);
    rig.feed({ type: 'connection-closed', connection: peers[1] as number, reason: 'gone' });
    rig.advance(limits.graftDelayMs);
    expect(grafts()).toEqual([1, 0, 1, 0, 0]);
    rig.push(peers[2] as number, [firstBundleOf(origin)], 'graft');
    rig.advance(limits.maxAnnouncers * limits.graftDelayMs);
    expect(grafts()).toEqual([1, 0, 1, 0, 0]);
    expect(rig.all('limit-reached')).toEqual([]);
  });

  it('replaces an earlier one of the same peer', () => {
    const { rig, a, b, c } = createTreeRig();
    for (const peer of [b, c]) rig.receive(peer, { type: 'ihave', iHaves: [iHave(2)] });
    const grafts = () => [b, c].map((peer) => messagesOfType(rig, peer, 'graft').length);
    rig.advance(limits.graftDelayMs);
    expect(grafts()).toEqual([1, 0]);
    rig.push(a, [sampleOf(origin, 2)]);
    rig.receive(c, { type: 'ihave', iHaves: [iHave(3)] });
    rig.advance(limits.graftDelayMs);
    expect(grafts()).toEqual([1, 1]);
  });

  it('beyond maxAnnouncers counts only in place of a peer that has disconnected', () => {
    const rig = new CoreRig();
    const peers = Array.from({ length: limits.maxAnnouncers + 2 }, (_, i) => rig.connect(toyKey(6, 1 + i)));
    const [gone = 0] = peers;
    const late = peers.at(-1) as number;
    for (const peer of peers.slice(0, -1))
      for (const sequence of [1, 2]) rig.receive(peer, { type: 'ihave', iHaves: [iHave(sequence)] });
    rig.feed({ type: 'connection-closed', connection: gone, reason: 'gone' });
    rig.receive(late, { type: 'ihave', iHaves: [iHave(1)] });
    rig.advance(2 * limits.maxAnnouncers * limits.graftDelayMs);
    expect(peers.map((peer) => messagesOfType(rig, peer, 'graft').length)).toEqual([0, 1, 1, 1, 0, 1]);
  });

  it('is ignored beyond the limits of missing bundles, for one peer and for all', () => {
    const rig = new CoreRig();
    const iHavesOf = (round: number) =>
      Array.from({ length: limits.maxIHaves }, (_, j) => ({
        ...iHave(1),
        prefix: Uint8Array.from([9, round, j >> 8, j & 255, 0, 0, 0, 0]),
      }));
    const peers = Array.from({ length: limits.maxMissing / limits.maxPeerMissing + 1 }, (_, i) =>
      rig.connect(toyKey(6, i)),
    );
    const reached = () => rig.all('limit-reached').map(({ limit }) => limit);
    const [first = 0, second = 0] = peers;
    rig.receive(first, { type: 'ihave', iHaves: iHavesOf(0) });
    rig.receive(first, { type: 'ihave', iHaves: iHavesOf(1) });
    expect(reached()).toEqual(['maxPeerMissing']);
    rig.receive(second, { type: 'ihave', iHaves: iHavesOf(1) });
    expect(reached()).toEqual(['maxPeerMissing']);
    peers.slice(2).forEach((peer, i) => rig.receive(peer, { type: 'ihave', iHaves: iHavesOf(2 + i) }));
    expect(reached()).toEqual(['maxPeerMissing', 'maxMissing']);
    rig.advance(limits.graftDelayMs);
    rig.clear();
    rig.receive(first, { type: 'ihave', iHaves: iHavesOf(1) });
    expect(reached()).toEqual([]);
  });
});

it('drops the announcements of a peer that disconnects (PROTOCOL 7.5.4)', () => {
  const rig = new CoreRig();
  const iHavesOf = (round: number) =>
    Array.from({ length: limits.maxPeerMissing }, (_, i) => ({
      prefix: Uint8Array.from([9, round, i >> 8, i & 255, 0, 0, 0, 0]),
      incarnation: 1,
      sequence: 1,
      hops: 1,
    }));
  for (let round = 0; round < limits.maxMissing / limits.maxPeerMissing; round++) {
    const connection = rig.connect(toyKey(6, 1), 'accepted', { incarnation: round + 1 });
    rig.receive(connection, { type: 'ihave', iHaves: iHavesOf(round) });
    rig.feed({ type: 'connection-closed', connection, reason: 'gone' });
  }
  const honest = rig.connect(toyKey(6, 2));
  rig.receive(honest, { type: 'ihave', iHaves: iHavesOf(9) });
  rig.advance(limits.graftDelayMs);
  expect(messagesOfType(rig, honest, 'graft').flatMap(({ wanted }) => wanted)).toHaveLength(limits.maxPeerMissing);
});
