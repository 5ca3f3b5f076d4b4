import { expect, it } from 'vitest';
import {
  bundleOf,
  CoreRig,
  credentialRecord,
  descriptorRecord,
  messagesOfType,
  sampleRecord,
  toyKey,
} from '../../../../test/support/core-rig.ts';
import { kinds } from '../format/bundle.ts';
import { encodeCapabilities, protocolCapabilities } from '../format/capabilities.ts';
import { eventsKind } from '../format/events.ts';
import { modeLabel } from '../format/member-mode.ts';

/** Returns a program that has sent one batch of two events to its only peer, and is about to stop. */
function setUp(names: readonly string[]) {
  const rig = new CoreRig({ labels: { [modeLabel]: 'library' } });
  const key = toyKey(1, 1);
  const peer = rig.connect(key);
  const capabilities = {
    kind: kinds.capabilities,
    payload: encodeCapabilities({ kinds: [kinds.capabilities, eventsKind], names }),
  };
  rig.push(peer, [
    bundleOf(key, { sequence: 1, records: [credentialRecord(key), descriptorRecord(), sampleRecord(), capabilities] }),
  ]);
  const answerDigest = () => rig.receive(peer, { type: 'digest-reply', prefixes: [], continueAt: null });
  for (let half = 0; half < 2; half++) answerDigest();
  rig.feed({ type: 'sampled', values: [1] });
  const event = { topic: 'keys', value: Uint8Array.of(1) };
  rig.feed({ type: 'events-submitted', events: [event, event] });
  rig.feed({ type: 'handover-wanted' });
  return { rig, peer, answerDigest };
}

it('a program sends a batch again until a receipt lists it, and then waits for the receipt of its farewell', () => {
  const { rig, peer } = setUp([protocolCapabilities.keepsEvents]);
  const prefix = rig.key.publicKey.subarray(0, 8);
  const confirm = (sequences: number[]) => rig.receive(peer, { type: 'receipt', prefix, incarnation: 1, sequences });
  rig.advance(300);
  expect(messagesOfType(rig, peer, 'receipt-request').at(-1)?.sequences).toEqual([2]);
  confirm([]);
  // The peer may lack the first bundle too, which has the credential.
  expect([rig.pushedTo(peer, 'graft').length, rig.engine.unconfirmed().events]).toEqual([2, 2]);
  confirm([2]);
  expect(rig.engine.unconfirmed().events).toBe(0);
  rig.feed({ type: 'leaving' });
  rig.advance(300);
  expect(rig.departures).toBe(0);
  confirm([3]);
  expect(rig.departures).toBe(1);
});

it('a peer of an earlier release gets no new message, and confirms a batch by answering a digest', () => {
  const { rig, peer, answerDigest } = setUp([]);
  rig.advance(1_500);
  expect(rig.engine.unconfirmed().events).toBe(2);
  for (let round = 0; round < 2; round++) {
    answerDigest();
    rig.advance(300);
  }
  expect(rig.engine.unconfirmed().events).toBe(0);
  rig.advance(3_000);
  expect([...messagesOfType(rig, peer, 'receipt-request'), ...messagesOfType(rig, peer, 'runs')]).toEqual([]);
});
