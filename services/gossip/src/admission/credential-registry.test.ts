import { describe, expect, it } from 'vitest';
import {
  bundleOf,
  CoreRig,
  credentialRecord,
  retirementRecord,
  helloOf,
  firstBundleOf,
  sampleRecord,
  type ToyKey,
  toyKey,
} from '../../../../test/support/core-rig.ts';
import { toyCredentialFacts } from '../../../../test/protocol/simulator/src/toy-crypto.ts';
import { limits } from '../limits.ts';
import { peerCloseCodes } from '../membership/connection-manager.ts';
import type { CredentialFacts } from '../format/credential.ts';

const [first, second] = [toyKey(15, 1), toyKey(15, 2)];
const leaf = new Uint8Array(32).fill(3);

/** A core for which all present one leaf, each written in its own way. */
function rigWithSharedLeaf(binding: CredentialFacts['binding'], changes: Partial<CredentialFacts> = {}) {
  const rig = new CoreRig();
  const connection = rig.connect(toyKey(15, 3));
  const { credentialFacts } = rig;
  rig.credentialFacts = (bytes) => {
    const facts = credentialFacts(bytes);
    return facts === null ? null : { ...facts, binding, leafTbsFingerprint: leaf, ...changes };
  };
  const relay = (key: ToyKey) => rig.push(connection, [firstBundleOf(key)]);
  return { rig, connection, relay };
}

describe('a leaf with two node ids (PROTOCOL 3.4)', () => {
  it('belongs to the first, and the second is rejected', () => {
    const { rig, relay } = rigWithSharedLeaf('first-come');
    relay(first);
    relay(second);
    expect(rig.all('leaf-reused')).toMatchObject([{ first: first.id, second: second.id }]);
    expect(rig.rejectionReasons()).toEqual(['leaf-reused']);
    expect(rig.all('bundle-merged').map(({ origin }) => origin)).toEqual([first.id]);
  });

  it('costs one verification, however often the second is relayed', () => {
    const { rig, relay } = rigWithSharedLeaf('first-come');
    relay(first);
    relay(second);
    expect(relay(second).filter(({ type }) => type.startsWith('verify-'))).toEqual([]);
    expect(rig.rejectionReasons()).toEqual(['leaf-reused', 'leaf-reused']);
  });

  it('is refused at the handshake too', () => {
    const { rig, relay } = rigWithSharedLeaf('first-come');
    relay(first);
    rig.connect({ ...second, leaf });
    expect(rig.closed.map(({ code }) => code)).toEqual([peerCloseCodes.refused]);
  });

  it('is allowed if it is shared', () => {
    const { rig, relay } = rigWithSharedLeaf('shared');
    relay(first);
    relay(second);
    expect(rig.rejectionReasons()).toEqual([]);
    expect(rig.all('bundle-merged')).toHaveLength(2);
  });

  it('is available again when the first is forgotten', () => {
    const { rig, relay } = rigWithSharedLeaf('first-come');
    relay(first);
    const { credentialFacts } = rig;
    rig.credentialFacts = () => null;
    rig.feed({ type: 'trust-changed' });
    rig.credentialFacts = credentialFacts;
    relay(second);
    expect(rig.all('bundle-merged').map(({ origin }) => origin)).toEqual([first.id, second.id]);
  });
});

describe('the leaf of a connection (PROTOCOL 3.4)', () => {
  const refused = (rig: CoreRig) =>
    rig.closed.filter(({ code }) => code === peerCloseCodes.refused).map(({ connection }) => connection);
  const merged = (rig: CoreRig) => rig.all('bundle-merged').map(({ origin }) => origin);

  it('belongs to its node even if the node has published nothing', () => {
    const { rig, relay } = rigWithSharedLeaf('first-come');
    rig.connect(first);
    relay(second);
    expect(rig.all('leaf-reused')).toMatchObject([{ first: first.id, second: second.id }]);
    expect(rig.rejectionReasons()).toEqual(['leaf-reused']);
    relay(first);
    expect(merged(rig)).toEqual([first.id]);
  });

  it('belongs to the first node whose credential is admitted, even before the handshake is complete', () => {
    const { rig } = rigWithSharedLeaf('first-come');
    const connections = [first, second].map((key) => rig.open(key));
    connections.forEach((connection, i) => rig.receive(connection, helloOf([first, second][i] as ToyKey)));
    expect(refused(rig)).toEqual([connections[1]]);
  });

  it('stays claimed while a connection is open, even if the origin is forgotten', () => {
    const { rig, connection, relay } = rigWithSharedLeaf('first-come');
    const greeted = [rig.connect(first, 'accepted'), rig.connect(first, 'accepted', { incarnation: 2 })];
    expect(rig.closed.map(({ connection: closed }) => closed)).toEqual([greeted[0]]);
    relay(first);
    rig.push(connection, [bundleOf(first, { sequence: 2, records: [retirementRecord] })]);
    rig.advance(limits.retentionMs + 2_000);
    expect(rig.all('member-forgotten')).toHaveLength(1);
    relay(second);
    expect(rig.rejectionReasons()).toEqual(['leaf-reused']);
  });

  it('stays claimed for retentionMs after the connection, and is then available', () => {
    const afterGone = (milliseconds: number) => {
      const { rig, relay } = rigWithSharedLeaf('first-come');
      rig.feed({ type: 'connection-closed', connection: rig.connect(first), reason: 'gone' });
      rig.advance(milliseconds);
      relay(second);
      return rig;
    };
    expect(afterGone(limits.retentionMs - 1).rejectionReasons()).toEqual(['leaf-reused']);
    const rig = afterGone(limits.retentionMs);
    expect(merged(rig)).toEqual([second.id]);
    rig.connect(first);
    expect(refused(rig)).toHaveLength(1);
  });

  it('stays claimed from the end of its last connection on, independently of other leaves', () => {
    const rig = new CoreRig();
    const comeAndGo = (key: ToyKey) =>
      rig.feed({ type: 'connection-closed', connection: rig.connect(key), reason: 'gone' });
    const asSomebodyElse = (key: ToyKey, index: number) => rig.connect({ ...toyKey(17, index), leaf: key.leaf });
    for (const key of [first, second, first]) {
      comeAndGo(key);
      rig.advance(1_000);
    }
    rig.advance(limits.retentionMs - 2_000);
    expect(refused(rig)).toEqual([]);
    asSomebodyElse(second, 1);
    expect(refused(rig)).toEqual([]);
    asSomebodyElse(first, 2);
    expect(refused(rig)).toHaveLength(1);
  });

  it('does not prevent its node from reconnecting with another incarnation or another leaf', () => {
    const { rig, relay } = rigWithSharedLeaf('first-come');
    for (const incarnation of [1, 2])
      rig.feed({
        type: 'connection-closed',
        connection: rig.connect(first, 'accepted', { incarnation }),
        reason: 'gone',
      });
    rig.credentialFacts = toyCredentialFacts;
    rig.connect({ ...first, leaf: toyKey(15, 4).leaf });
    relay(first);
    expect(refused(rig)).toEqual([]);
    expect(merged(rig)).toEqual([first.id]);
  });

  it('is not claimed if it is shared', () => {
    const { rig, relay } = rigWithSharedLeaf('shared');
    rig.feed({ type: 'connection-closed', connection: rig.connect(first), reason: 'gone' });
    rig.connect(second);
    relay(first);
    expect([...refused(rig), ...rig.rejectionReasons()]).toEqual([]);
  });

  it('cannot be claimed by a refused credential, nor by a node that does not hold its key', () => {
    const rig = new CoreRig();
    const thief = toyKey(15, 5);
    for (const presented of [thief.leaf, first.leaf]) {
      // In the first round the authority admits the credential, but TLS presented another leaf; in the second it does not.
      rig.credentialFacts = presented === thief.leaf ? toyCredentialFacts : () => null;
      const connection = rig.open({ ...thief, leaf: presented });
      rig.receive(connection, helloOf({ ...thief, leaf: first.leaf }));
      expect(refused(rig)).toContain(connection);
    }
    rig.credentialFacts = toyCredentialFacts;
    const honest = rig.connect(first);
    rig.push(honest, [firstBundleOf(first)]);
    expect(refused(rig)).not.toContain(honest);
    expect(merged(rig)).toEqual([first.id]);
  });

  it('stays claimed no longer than usual after a false proof', () => {
    const { rig, relay } = rigWithSharedLeaf('first-come');
    const connection = rig.open(first);
    rig.receive(connection, helloOf(first));
    rig.receive(connection, { type: 'proof', signature: new Uint8Array(64) });
    expect(refused(rig)).toEqual([connection]);
    relay(second);
    expect(rig.rejectionReasons()).toEqual(['leaf-reused']);
    rig.advance(limits.retentionMs);
    relay(second);
    expect(merged(rig)).toEqual([second.id]);
  });

  it('is evicted after maxRecentLeaves others', () => {
    const rig = new CoreRig();
    const comeAndGo = (i: number) =>
      rig.feed({ type: 'connection-closed', connection: rig.connect(toyKey(16, i)), reason: 'gone' });
    const asSomebodyElse = (i: number) => ({ ...toyKey(17, i), leaf: toyKey(16, i).leaf });
    for (let i = 0; i < limits.maxRecentLeaves; i++) comeAndGo(i);
    expect(rig.all('limit-reached')).toEqual([]);
    comeAndGo(limits.maxRecentLeaves);
    expect(rig.all('limit-reached')).toEqual([{ type: 'limit-reached', limit: 'maxRecentLeaves' }]);
    rig.connect(asSomebodyElse(0));
    expect(refused(rig)).toEqual([]);
    rig.connect(asSomebodyElse(1));
    expect(refused(rig)).toHaveLength(1);
  });
});

it('keeps the credential that expires later (PROTOCOL 5.8)', () => {
  const rig = new CoreRig();
  const connection = rig.connect(toyKey(15, 3));
  const { credentialFacts } = rig;
  let notAfterMs = 2_000_000_000_000;
  rig.credentialFacts = (bytes) => {
    const facts = credentialFacts(bytes);
    return facts === null ? null : { ...facts, notAfterMs };
  };
  // The signature of the simulator leaves room for another credential of the same content.
  const renewed = credentialRecord(first).payload.map((byte, i, all) => (i === all.length - 1 ? 1 : byte));
  rig.push(connection, [firstBundleOf(first)]);
  notAfterMs -= 1;
  rig.push(connection, [bundleOf(first, { sequence: 2, records: [{ kind: 0, payload: renewed }, sampleRecord(1)] })]);
  expect(rig.all('bundle-merged')).toHaveLength(2);
  expect(rig.all('credential-admitted')).toHaveLength(1);
  notAfterMs += 2;
  rig.push(connection, [bundleOf(first, { sequence: 3, records: [{ kind: 0, payload: renewed }, sampleRecord(2)] })]);
  expect(rig.all('credential-admitted').map(({ facts }) => facts.notAfterMs)).toEqual([
    2_000_000_000_000, 2_000_000_000_001,
  ]);
});

it('keeps the newer of two credentials that expire together (PROTOCOL 5.8)', () => {
  const rig = new CoreRig();
  const connection = rig.connect(toyKey(15, 3));
  const inOtherBytes = credentialRecord(first).payload.map((byte, i, all) => (i === all.length - 1 ? byte ^ 1 : byte));
  const { credentialFacts } = rig;
  rig.credentialFacts = (bytes) => credentialFacts(bytes) ?? credentialFacts(credentialRecord(first).payload);
  rig.push(connection, [firstBundleOf(first)]);
  rig.push(connection, [bundleOf(first, { sequence: 2, records: [{ kind: 0, payload: inOtherBytes }] })]);
  expect(rig.all('credential-admitted').map(({ credential }) => credential)).toEqual([
    credentialRecord(first).payload,
    inOtherBytes,
  ]);
});
