import { expect, it } from 'vitest';
import { CoreRig, messagesOfType, toyKey } from '../../../../test/support/core-rig.ts';
import { connectPeer, introductionOf } from './peer.fixture.ts';

it('a member whose only peer was the restarted sender asks its next peer for the end of the earlier run', () => {
  const rig = new CoreRig();
  const [senderKey, relayKey] = [toyKey(2, 1), toyKey(1, 1)];
  rig.feed({ type: 'sampled', values: [1] });
  const sender = connectPeer(rig, senderKey, 'program');
  rig.push(sender, [introductionOf(relayKey, 'node'), introductionOf(toyKey(1, 2), 'node')]);
  rig.push(sender, [introductionOf(senderKey, 'program', 2)]);
  rig.advance(1_500);
  const relay = connectPeer(rig, relayKey);
  rig.advance(3_000);
  const prefix = senderKey.publicKey.subarray(0, 8);
  const wanted = messagesOfType(rig, relay, 'graft').flatMap((graft) => graft.wanted);
  expect(wanted).toContainEqual({ prefix, incarnation: 1, sequence: 1 });
});
