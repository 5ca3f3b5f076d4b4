import { expect, it } from 'vitest';
import { CoreRig, messagesOfType, toyKey } from '../../../../test/support/core-rig.ts';
import { limits } from '../limits.ts';
import { connectPeer, firstBatchOf, introductionOf } from './peer.fixture.ts';

const jobKey = toyKey(2, 1);
const listed = { prefix: jobKey.publicKey.subarray(0, 8), incarnation: 1, sequences: [2] };

/** Returns a relay that has just got a batch from a job. */
function setUp() {
  const rig = new CoreRig();
  const job = connectPeer(rig, jobKey, 'program');
  rig.push(job, [firstBatchOf(jobKey)]);
  const ask = (peer: number, sequences = [2]) => rig.receive(peer, { ...listed, type: 'receipt-request', sequences });
  const confirmedTo = (peer: number) => messagesOfType(rig, peer, 'receipt').map(({ sequences }) => sequences);
  return { rig, job, ask, confirmedTo };
}

it('a relay confirms a fresh batch only when another of its peers has the batch too', () => {
  const { rig, job, ask, confirmedTo } = setUp();
  const listener = connectPeer(rig, toyKey(1, 1));
  ask(job);
  expect(confirmedTo(job)).toEqual([]);
  expect(messagesOfType(rig, listener, 'receipt-request')).toMatchObject([listed]);
  rig.receive(listener, { ...listed, type: 'receipt', sequences: [2, 7] });
  expect(confirmedTo(job)).toEqual([[2]]);
});

it('a relay tells the job at once that it lacks a bundle, without confirming the fresh batch', () => {
  const { rig, job, ask, confirmedTo } = setUp();
  connectPeer(rig, toyKey(1, 1));
  ask(job, [2, 3]);
  expect(confirmedTo(job)).toEqual([[]]);
});

it('a relay confirms a batch alone if it has no other peer, or if that peer stays silent', () => {
  const { rig, job, ask, confirmedTo } = setUp();
  ask(job);
  connectPeer(rig, toyKey(1, 1));
  rig.advance(limits.freshBatchMs);
  ask(job);
  expect(confirmedTo(job)).toEqual([[2], [2]]);
});

it('a relay confirms no batch of a restarted job until it can pass on the credential of the new incarnation', () => {
  const { rig, job, confirmedTo } = setUp();
  for (const bundle of [firstBatchOf(jobKey, 2), introductionOf(jobKey, 'program', 2)]) {
    rig.push(job, [bundle]);
    rig.receive(job, { ...listed, type: 'receipt-request', incarnation: 2 });
  }
  expect(confirmedTo(job)).toEqual([[], [2]]);
});

it('a member answers a forwarded request only if it has all the bundles, and does not forward the request again', () => {
  const { rig, job, ask, confirmedTo } = setUp();
  const relay = connectPeer(rig, toyKey(1, 1));
  ask(relay, [2, 3]);
  ask(relay);
  expect(confirmedTo(relay)).toEqual([[2]]);
  expect(messagesOfType(rig, job, 'receipt-request')).toEqual([]);
});
