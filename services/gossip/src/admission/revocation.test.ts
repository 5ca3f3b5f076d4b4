import { describe, expect, it } from 'vitest';
import { bundleOf, CoreRig, firstBundleOf } from '../../../../test/support/core-rig.ts';
import { toyKey } from '../../../../test/support/core-rig.ts';
import { kinds } from '../format/bundle.ts';
import { encodeBundleReferences } from '../format/node-lists.ts';

const [relay, stolen, other] = [1, 2, 3].map((n) => toyKey(1, n)) as [ToyKey, ToyKey, ToyKey];
type ToyKey = ReturnType<typeof toyKey>;

/** The key of each leaf has the id of its node. */
function setUp() {
  const rig = new CoreRig();
  const plain = rig.credentialFacts;
  rig.credentialFacts = (bytes) => {
    const facts = plain(bytes);
    return facts && { ...facts, leafKeyId: facts.nodeId };
  };
  const connection = rig.connect(relay);
  const push = (bytes: Uint8Array) =>
    rig.receive(connection, { type: 'push', path: 'eager', bundles: [{ bytes, hops: 1, ageMs: 0 }] });
  return { rig, push };
}

describe.each([
  ['id', (id: string) => ({ nodes: [id], keys: [] })],
  ['key', (id: string) => ({ nodes: [], keys: [id] })],
])('A node that is revoked by its %s', (_, revoke) => {
  it('loses its connection and its records, and cannot connect again', () => {
    const { rig, push } = setUp();
    const connection = rig.connect(stolen);
    push(firstBundleOf(stolen));
    rig.feed({ type: 'revocations-changed', revoked: revoke(stolen.id) });
    expect(rig.all('member-forgotten')).toMatchObject([{ origin: stolen.id, isRevoked: true }]);
    const again = rig.connect(stolen);
    expect(rig.closed).toMatchObject([connection, again].map((one) => ({ connection: one, reason: 'revoked' })));
  });

  it('is ignored without harm to the peer that relays it', () => {
    const { rig, push } = setUp();
    rig.feed({ type: 'revocations-changed', revoked: revoke(stolen.id) });
    push(firstBundleOf(stolen));
    expect(rig.all('bundle-rejected')).toMatchObject([{ verdict: 'ignore', reason: 'revoked' }]);
    expect([rig.closed, rig.engine.bundlesOf(stolen.id)]).toEqual([[], []]);
  });

  it.each([
    [false, 0],
    [true, 1],
  ])('has dismissed a node in advance; revoked: %s, the failed node keeps %i bundles', (isRevoked, count) => {
    const { rig, push } = setUp();
    push(firstBundleOf(stolen));
    push(firstBundleOf(other));
    const payload = encodeBundleReferences([{ nodeId: other.id, incarnation: 99, sequence: 1 }]);
    push(bundleOf(stolen, { sequence: 2, records: [{ kind: kinds.dismissals, payload }] }));
    if (isRevoked) rig.feed({ type: 'revocations-changed', revoked: revoke(stolen.id) });
    rig.advance(600_000);
    expect(rig.engine.bundlesOf(other.id)).toHaveLength(count);
  });

  it('keeps its own records', () => {
    const { rig } = setUp();
    rig.feed({ type: 'revocations-changed', revoked: revoke(rig.key.id) });
    rig.feed({ type: 'sampled', values: [1] });
    expect(rig.engine.bundlesOf(rig.key.id)).not.toHaveLength(0);
  });
});
