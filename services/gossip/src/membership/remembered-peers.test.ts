import { describe, expect, it } from 'vitest';
import { CoreRig, firstBundleOf, toyKey } from '../../../../test/support/core-rig.ts';
import { limits } from '../limits.ts';

const address = (i: number) => `10.2.0.${i}:9740`;
const rememberedBy = (rig: CoreRig) => rig.engine.rememberedPeers().map((peer) => peer.address);

function connectAlive(rig: CoreRig, i: number): number {
  const connection = rig.connect(toyKey(3, i), 'dialled', { address: address(i) });
  rig.push(connection, [firstBundleOf(toyKey(3, i), 1, rig.nowMs)]);
  return connection;
}

describe('remembered peers (PROTOCOL 6.11)', () => {
  it('are dialled only after the seeds have had their head start', () => {
    const rig = new CoreRig();
    rig.feed({ type: 'peers-restored', peers: [{ address: address(1), nodeId: toyKey(3, 1).id }] });
    rig.advance(limits.seedHeadStartMs - 1);
    expect(rig.dialled).toEqual([]);
    rig.advance(2 * limits.overlayIntervalMs);
    expect(rig.dialled).toEqual([address(1)]);
  });

  it('have one address each', () => {
    const rig = new CoreRig();
    for (const i of [1, 2]) rig.connect(toyKey(3, 1), 'dialled', { address: address(i) });
    expect(rememberedBy(rig)).toEqual([address(2)]);
  });

  it('are limited, and keep a few absent nodes however many running nodes come and go', () => {
    const rig = new CoreRig();
    const absent = Array.from({ length: limits.maxRememberedPeers }, (_, i) => ({
      address: address(100 + i),
      nodeId: toyKey(4, i).id,
    }));
    rig.feed({ type: 'peers-restored', peers: absent });
    for (let i = 1; i <= 3 * limits.maxRememberedPeers; i++)
      rig.feed({ type: 'connection-closed', connection: connectAlive(rig, i), reason: 'surplus' });
    expect(rememberedBy(rig)).toHaveLength(limits.maxRememberedPeers);
    expect(rig.engine.rememberedPeers().slice(0, 8)).toEqual(absent.slice(-8));
    expect(rememberedBy(rig)).toContain(address(3 * limits.maxRememberedPeers));
  });

  it('do not include a stranger once this node has been in the network for an hour', () => {
    const rig = new CoreRig();
    rig.feed({ type: 'peers-restored', peers: [{ address: address(9), nodeId: null }] });
    connectAlive(rig, 1);
    expect(rememberedBy(rig)).toContain(address(9));
    rig.advance(limits.learnedAddressMs + 60_000);
    expect(rememberedBy(rig)).toEqual([address(1)]);
  });

  it('do not include a revoked node', () => {
    const rig = new CoreRig();
    connectAlive(rig, 1);
    rig.feed({ type: 'revocations-changed', revoked: { nodes: [toyKey(3, 1).id], keys: [] } });
    expect(rememberedBy(rig)).toEqual([]);
  });
});

it('a seed that proves to be the node itself is running, and is no failed dial', () => {
  const rig = new CoreRig();
  rig.feed({ type: 'discovered', addresses: [address(1)] });
  expect(rig.engine.hasRunningSeed()).toBe(false);
  rig.feed({ type: 'dialled-self', address: address(1) });
  rig.advance(60_000);
  expect([rig.engine.hasRunningSeed(), rig.dialled]).toEqual([true, [address(1)]]);
});
