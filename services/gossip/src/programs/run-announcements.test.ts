import { expect, it, vi } from 'vitest';
import { bundleOf, CoreRig, messagesOfType, toyKey } from '../../../../test/support/core-rig.ts';
import { toyCredentialFacts } from '../../../../test/protocol/simulator/src/toy-crypto.ts';
import { kinds } from '../format/bundle.ts';
import { encodeFarewell } from '../format/farewell.ts';
import { limits } from '../limits.ts';
import { connectPeer, firstBatchOf, introductionOf } from './peer.fixture.ts';

const job = toyKey(2, 1);
const run = { prefix: job.publicKey.subarray(0, 8), incarnation: 1, sequence: 3 };

function setUp() {
  const rig = new CoreRig();
  const relay = connectPeer(rig, toyKey(1, 1));
  rig.advance(1_000);
  const playJob = (key = job, batchCount = 1): void => {
    const records = [{ kind: kinds.farewell, payload: encodeFarewell(true, batchCount) }];
    const batches = batchCount === 0 ? [] : [firstBatchOf(key)];
    rig.push(relay, [introductionOf(key, 'program')]);
    rig.push(relay, [...batches, bundleOf(key, { sequence: 3, records })]);
    rig.forget(key);
  };
  /** Connects a member that has missed the job, and returns what that member learns. */
  const askAsLatecomer = () => {
    const peer = connectPeer(rig, toyKey(1, 2));
    rig.receive(peer, { type: 'graft', wanted: [{ ...run, sequence: 0 }] });
    rig.advance(100);
    const announced = messagesOfType(rig, peer, 'runs').flatMap(({ runs }) => runs);
    return { announced, bundles: rig.pushedTo(peer, 'graft').length };
  };
  const gaps = () => rig.all('events-missed').map(({ origin }) => origin);
  return { rig, relay, playJob, askAsLatecomer, gaps };
}

it.each([
  ['still sends its events if its root stays', true, 3],
  ['only announces its run if its root is gone', false, 0],
])('after a change of the roots, a member that knows a departed job %s', (_, isTrusted, bundles) => {
  const { rig, playJob, askAsLatecomer, gaps } = setUp();
  playJob();
  rig.credentialFacts = (bytes) => {
    const facts = toyCredentialFacts(bytes);
    return isTrusted || facts?.nodeId !== job.id ? facts : null;
  };
  rig.feed({ type: 'trust-changed' });
  expect(askAsLatecomer()).toMatchObject({ announced: [run], bundles });
  expect(gaps()).toEqual([]);
});

it('a member announces a departed job whose records it has had no room for', () => {
  const capacity = vi.spyOn(limits, 'maxForgottenSenders', 'get').mockReturnValue(1 as never);
  const { playJob, askAsLatecomer } = setUp();
  capacity.mockRestore();
  playJob();
  playJob(toyKey(2, 2));
  expect(askAsLatecomer()).toMatchObject({ announced: [run, {}], bundles: 0 });
});

it('an announced run that no peer sends is one gap, and the member announces the run in turn', () => {
  const { rig, relay, askAsLatecomer, gaps } = setUp();
  for (const ageMs of [0, 12_000]) {
    rig.receive(relay, { type: 'runs', runs: [{ ...run, ageMs }] });
    rig.advance(12_000);
  }
  expect(gaps()).toEqual([rig.key.id]);
  expect(messagesOfType(rig, relay, 'runs')).toMatchObject([{ runs: [run] }]);
  expect(askAsLatecomer().announced).toMatchObject([run]);
});

it('a member asks its other peers for a run whose announcer has gone', () => {
  const { rig, relay } = setUp();
  const announcer = connectPeer(rig, toyKey(1, 2));
  rig.receive(announcer, { type: 'runs', runs: [{ ...run, ageMs: 0 }] });
  rig.feed({ type: 'connection-closed', connection: announcer, reason: 'leaving' });
  rig.advance(3_000);
  expect(messagesOfType(rig, relay, 'graft').flatMap(({ wanted }) => wanted)).toContainEqual({ ...run, sequence: 0 });
});

it('a run from before the start of a member is no gap, and neither is the crash of a job that the member saw leave', () => {
  const { rig, relay, playJob, gaps } = setUp();
  rig.receive(relay, { type: 'runs', runs: [{ ...run, prefix: new Uint8Array(8), ageMs: 5_000 }] });
  playJob(job, 0);
  rig.receive(relay, { type: 'runs', runs: [{ ...run, sequence: 1, ageMs: 0 }] });
  rig.advance(12_000);
  expect(gaps()).toEqual([]);
});

it('a wrong announcement does not hide the later batches of its run', () => {
  const { rig, relay, gaps } = setUp();
  for (const sequence of [1_000_000, run.sequence]) {
    rig.receive(relay, { type: 'runs', runs: [{ ...run, sequence, ageMs: 0 }] });
    rig.advance(12_000);
  }
  expect(gaps()).toEqual([rig.key.id, rig.key.id]);
});

it('a peer cannot put off a gap by repeating its announcement', () => {
  const { rig, relay, gaps } = setUp();
  for (let second = 0; second < 10; second++) {
    rig.receive(relay, { type: 'runs', runs: [{ ...run, sequence: run.sequence + second, ageMs: 0 }] });
    rig.advance(1_000);
  }
  expect(gaps()).toEqual([rig.key.id]);
});

it('a member asks a peer for many runs in one graft', () => {
  const { rig, relay } = setUp();
  const runs = Array.from({ length: 500 }, (_, index) => ({ ...run, incarnation: index + 1, ageMs: 0 }));
  rig.receive(relay, { type: 'runs', runs });
  rig.advance(limits.eventReorderMs);
  expect(messagesOfType(rig, relay, 'graft').map(({ wanted }) => wanted.length)).toEqual([500]);
});
