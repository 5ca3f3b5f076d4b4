import { describe, expect, it } from 'vitest';
import {
  bundleOf,
  CoreRig,
  credentialRecord,
  maxDatagramBytes,
  sampleOf,
  toyKey,
} from '../../../../test/support/core-rig.ts';
import { limits } from '../limits.ts';
import { PeerConnection, PeerTable } from './peers.ts';

const node = toyKey(3, 1);
const walker = '10.3.0.7:9740';
const prefixOf = (key: { readonly publicKey: Uint8Array }) => key.publicKey.subarray(0, 8);

/** The node comes, does this, and goes, again and again within one moment. */
function reconnectRepeatedly(rig: CoreRig, times: number, act: (connection: number) => void): number[] {
  return Array.from({ length: times }, (_, i) => {
    const connection = rig.connect(node, 'accepted', { incarnation: i + 1 });
    act(connection);
    rig.feed({ type: 'connection-closed', connection, reason: 'gone' });
    return connection;
  });
}

describe('a node that reconnects (PROTOCOL 11.3)', () => {
  it('keeps its rate limit of anti-entropy bytes, so that the global one is left for other peers', () => {
    const rig = new CoreRig();
    const feeder = rig.connect(toyKey(3, 2));
    const many = Array.from({ length: 20 }, (_, i) => toyKey(4, i));
    for (const key of many)
      rig.push(
        feeder,
        [
          bundleOf(key, {
            sequence: 1,
            records: [credentialRecord(key), { kind: 16, payload: new Uint8Array(15_000) }],
          }),
        ],
        'graft',
      );
    const wanted = many.map((key) => ({ prefix: prefixOf(key), incarnation: 0, sequence: 0 }));
    const bytesTo = (connection: number) =>
      rig.pushedTo(connection, 'graft').reduce((sum, bytes) => sum + bytes.length, 0);
    const connections = reconnectRepeatedly(rig, 20, (connection) =>
      rig.receive(connection, { type: 'graft', wanted }),
    );
    const sent = connections.reduce((sum, connection) => sum + bytesTo(connection), 0);
    expect(sent).toBeLessThanOrEqual(limits.antiEntropyPeerBytesPerSecond);
    expect(sent).toBeGreaterThan(limits.antiEntropyPeerBytesPerSecond / 2);
    rig.receive(feeder, { type: 'graft', wanted });
    expect(bytesTo(feeder)).toBeGreaterThan(0);
    rig.advance(1_000);
    expect(
      reconnectRepeatedly(rig, 1, (connection) => rig.receive(connection, { type: 'graft', wanted })).map(bytesTo),
    ).not.toEqual([0]);
  });

  it('keeps its rate limit of joins', () => {
    const rig = new CoreRig();
    const to = rig.connect(toyKey(3, 2));
    reconnectRepeatedly(rig, 4, (connection) => {
      for (let i = 0; i < limits.maxJoinsPerMinute; i++)
        rig.receive(connection, { type: 'join', steps: 3, address: walker });
    });
    expect(rig.messagesTo(to).filter(({ type }) => type === 'join')).toHaveLength(limits.maxJoinsPerMinute);
  });

  it('keeps its pending verifications', () => {
    const rig = new CoreRig();
    let sequence = 0;
    const half = () =>
      Array.from({ length: limits.maxPeerPendingVerifications / 2 }, () =>
        bundleOf(toyKey(3, 3), { sequence: ++sequence, records: [credentialRecord(toyKey(3, 3))] }),
      );
    reconnectRepeatedly(rig, 3, (connection) => {
      rig.defersAnswers = true;
      const bundles = half();
      for (let i = 0; i < bundles.length; i += 100) rig.push(connection, bundles.slice(i, i + 100));
      rig.defersAnswers = false;
    });
    expect(rig.engine.statistics().pendingVerifications).toBe(limits.maxPeerPendingVerifications);
    rig.release();
    expect(rig.engine.statistics().pendingVerifications).toBe(0);
  });

  it('is not asked for credentials more often', () => {
    const rig = new CoreRig();
    const connections = reconnectRepeatedly(rig, 3, (connection) => rig.push(connection, [sampleOf(toyKey(3, 3), 2)]));
    expect(
      connections.flatMap((connection) => rig.messagesTo(connection)).filter(({ type }) => type === 'graft'),
    ).toHaveLength(1);
  });

  it('finds its quota unless maxDisconnectedNodes others have disconnected since', () => {
    const peers = new PeerTable();
    const come = (i: number) => {
      const peer = new PeerConnection(
        {
          type: 'connection-opened',
          connection: i,
          direction: 'accepted',
          address: '',
          localFingerprint: node.leaf,
          peer: { fingerprint: node.leaf, uri: '' },
          maxDatagramBytes,
        },
        node.leaf,
        0,
      );
      peer.id = `${i}`;
      peers.add(peer);
      peers.markConnected(peer, peer.id);
      return peer;
    };
    const first = Array.from({ length: limits.maxDisconnectedNodes + 1 }, (_, i) => come(i));
    for (const peer of first) peers.remove(peer);
    expect(first.map(({ quota }, i) => come(i).quota === quota)).toEqual(first.map((_, i) => i !== 0));
  });
});
