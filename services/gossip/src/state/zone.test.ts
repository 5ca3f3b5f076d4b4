/** What a node does because of its zone (PROTOCOL 6.10, 7.5.8). */
import { describe, expect, it } from 'vitest';
import {
  bundleOf,
  CoreRig,
  credentialRecord,
  descriptorRecord,
  firstBundleOf,
  messagesOfType,
  origin,
  prefix,
  sampleOf,
  sampleRecord,
  toyKey,
} from '../../../../test/support/core-rig.ts';
import { limits } from '../limits.ts';

const advertise = '10.3.0.9:9740';
const [near, far] = [{ zone: 'a' }, { zone: 'b' }];

/** Connects a peer that has published these labels. */
function connect(rig: CoreRig, index: number, labels: Readonly<Record<string, string>>): number {
  const key = toyKey(6, index);
  const connection = rig.connect(key);
  const records = [credentialRecord(key), descriptorRecord('peer', labels), sampleRecord()];
  rig.push(connection, [bundleOf(key, { sequence: 1, atMs: rig.nowMs, records })]);
  return connection;
}

function createRig(labels: Readonly<Record<string, string>> = near): CoreRig {
  const rig = new CoreRig({ labels, advertise });
  rig.feed({ type: 'sampled', values: [1] });
  return rig;
}

describe('a node with a zone', () => {
  it.each([
    ['by a label of Kubernetes', { 'topology.kubernetes.io/zone': 'a', zone: 'b' }, [0]],
    ['by the label "zone"', near, [0]],
    ['by no label', {}, []],
  ])('seeks peers in it by random walks: %s', (_, labels, sought) => {
    const rig = createRig(labels);
    const peers = [connect(rig, 1, near), ...Array.from({ length: 5 }, (__, i) => connect(rig, 2 + i, far))];
    for (let i = 0; i < 6; i++) {
      const key = toyKey(7, i);
      const records = [credentialRecord(key), descriptorRecord('member', near), sampleRecord()];
      rig.push(peers[0] as number, [bundleOf(key, { sequence: 1, atMs: rig.nowMs, records })]);
    }
    rig.advance(2 * limits.overlayIntervalMs);
    expect(peers.filter((peer) => messagesOfType(rig, peer, 'join').length > 0)).toEqual(sought.map((i) => peers[i]));
  });

  it('stops the search for members of its zone after some time', () => {
    const rig = createRig();
    const peer = connect(rig, 1, far);
    for (let i = 2; i < 8; i++) connect(rig, i, far);
    const members = [1, 2, 3].map((i) => toyKey(7, i));
    const joinsWithin = (seconds: number) => {
      rig.clear();
      for (let i = 0; i < seconds; i++) {
        for (const key of members) {
          sequence += 1;
          const records =
            sequence > 3 ? [sampleRecord()] : [credentialRecord(key), descriptorRecord('m', near), sampleRecord()];
          rig.push(peer, [bundleOf(key, { sequence, atMs: rig.nowMs, records })]);
        }
        rig.advance(1_000);
      }
      return rig.all('message-counted').filter(({ kind, direction }) => kind === 'join' && direction === 'sent').length;
    };
    let sequence = 0;
    expect(joinsWithin(100)).toBeGreaterThan(3);
    expect(joinsWithin(200)).toBe(0);
  });

  it('relays a random walk within the zone that it comes from', () => {
    const rig = createRig();
    const [from, other, same] = [far, { zone: 'c' }, far].map((labels, i) => connect(rig, i + 1, labels));
    for (let i = 0; i < 5; i++) rig.receive(from as number, { type: 'join', steps: 3, address: `10.3.1.${i}:9740` });
    expect([other, same].map((peer) => messagesOfType(rig, peer as number, 'join').length)).toEqual([0, 5]);
  });

  it.each([
    ['a node with a zone', near, 1],
    ['a node without one', {}, 0],
  ])('dials another address if no peer is in another zone: %s', (_, labels, dials) => {
    const rig = createRig(labels);
    const peers = Array.from({ length: 8 }, (__, i) => connect(rig, 1 + i, near));
    const others = Array.from({ length: 8 }, (__, i) => firstBundleOf(toyKey(7, i), 1, rig.nowMs));
    rig.push(peers[0] as number, others);
    rig.feed({ type: 'discovered', addresses: ['10.3.0.1:9740'] });
    expect(rig.dialled).toHaveLength(dials);
  });

  it('keeps peers of other zones, however many nodes claim its own', () => {
    const rig = createRig();
    const others = [1, 2, 3].map((i) => connect(rig, i, far));
    for (let i = 0; i < 20; i++) connect(rig, 10 + i, near);
    rig.advance(15_000);
    expect(rig.closed.length).toBeGreaterThan(5);
    expect(rig.closed.filter(({ connection }) => others.includes(connection))).toHaveLength(
      others.length - limits.farConnections,
    );
  });
});

describe('a bundle that came from another zone', () => {
  const receivedHops = 3;
  const createTree = () => {
    const rig = createRig();
    const [parent, peer] = [connect(rig, 1, far), connect(rig, 2, near)];
    rig.push(parent, [firstBundleOf(origin)], 'eager', { hops: receivedHops });
    rig.clear();
    return { rig, parent, peer };
  };

  it.each([
    ['if the peer had it over fewer connections', receivedHops, [1, 0]],
    ['but not if the peer may have it from this node', receivedHops + 2, [0, 1]],
  ])('is taken from a peer of the own zone from then on, %s', (_, hops, prunes) => {
    const { rig, parent, peer } = createTree();
    rig.push(peer, [firstBundleOf(origin)], 'eager', { hops });
    rig.advance(limits.pruneDelayMs);
    expect([parent, peer].map((connection) => messagesOfType(rig, connection, 'prune').length)).toEqual(prunes);
  });

  it('is requested from a peer of the own zone that announces it, and not the other way round', () => {
    const { rig, parent, peer } = createTree();
    const announce = (connection: number, sequence: number, hops: number) =>
      rig.receive(connection, { type: 'ihave', iHaves: [{ prefix, incarnation: 1, sequence, hops }] });
    const grafts = () => [parent, peer].map((connection) => messagesOfType(rig, connection, 'graft').length);
    announce(peer, 1, receivedHops - 1);
    expect(grafts()).toEqual([0, 1]);
    rig.push(peer, [sampleOf(origin, 2)], 'eager', { hops: 10 });
    announce(parent, 2, 0);
    expect(grafts()).toEqual([0, 1]);
  });
});
