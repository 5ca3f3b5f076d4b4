import { generateKeyPairSync, sign } from 'node:crypto';
import type { ReplicatedEntry } from '@starling/gossip/format';
import { type Revocation, revocationsIn, revocationsKind } from '@starling/telemetry/kinds';
import { EntrySet, isEntrySignature } from '@starling/network/replicated';
import { describe, expect, it } from 'vitest';
import { operatorIdOf } from './keys.ts';
import { checkNameIsNotReused, findTargets, formatProgress, planEntries } from './revocation-plan.ts';

const idOf = (n: number) => n.toString(16).padStart(8, '0').repeat(8);
const keyOf = (n: number) => `f${idOf(n).slice(1, 32)}`;
const revocation = (n: number): Revocation => ({
  name: `host-${n}`.padEnd(12, 'x'),
  node: idOf(n),
  key: keyOf(n),
  atMs: 1.8e12 + n * 1_000,
});
const node = (name: string, n: number, key: string | null = keyOf(n)) => ({
  id: idOf(n),
  name,
  state: 'alive' as const,
  key,
});
const invitation = (name: string, n: number, pageKey: string | null = null) => ({
  name,
  key: keyOf(n),
  pageKey,
  issuedAt: '',
  expiresAt: '',
});

function newSigner() {
  const { privateKey } = generateKeyPairSync('ed25519');
  return { id: operatorIdOf(privateKey), sign: (message: Uint8Array) => sign(null, message, privateKey) };
}

describe('The targets of a revocation', () => {
  const known = {
    invitations: [invitation('web', 1, keyOf(2)), invitation('web', 3)],
    nodes: [node('renamed', 1), node('web', 4), node('pod', 5), node('twin', 6), node('twin', 7, null)],
    revoked: [],
  };

  it('are all keys of the invitations with that name, not a node that has taken the name', () => {
    expect(findTargets('web', known)).toEqual([
      { name: 'web', node: idOf(1), key: keyOf(1) },
      { name: 'web (page)', node: null, key: keyOf(2) },
      { name: 'web', node: null, key: keyOf(3) },
    ]);
  });

  it('may be one invitation, or a node of another authority', () => {
    expect(findTargets(keyOf(3).slice(0, 16), known)).toEqual([{ name: 'web', node: null, key: keyOf(3) }]);
    expect(findTargets('pod', known)).toEqual([{ name: 'pod', node: idOf(5), key: keyOf(5) }]);
    expect(findTargets(idOf(7).slice(0, 8), known)).toEqual([{ name: 'twin', node: idOf(7), key: null }]);
  });

  it('may be the key of an earlier revocation without an invitation', () => {
    expect(findTargets(keyOf(9).slice(0, 16), { ...known, revoked: [revocation(9)] })).toEqual([revocation(9)]);
  });

  it.each([keyOf(5), null])('do not include a new node with a revoked name and the key %s', (key) => {
    const revoked = [{ ...revocation(9), name: 'pod', key: key && keyOf(9) }];
    const check = (text: string) => () => checkNameIsNotReused(text, [{ name: 'pod', node: idOf(5), key }], revoked);
    expect(check('pod')).toThrow('was revoked before');
    expect(check(idOf(5).slice(0, 8))).not.toThrow();
  });

  it('may be a new identity with a revoked key', () => {
    const target = { ...revocation(9), node: idOf(5) };
    expect(() => checkNameIsNotReused(target.name, [target], [revocation(9)])).not.toThrow();
  });

  it('are never guessed', () => {
    expect(() => findTargets('twin', known)).toThrow('Several nodes match');
    expect(() => findTargets('f', known)).toThrow('No node and no invitation');
  });
});

describe('The list of revocations', () => {
  const signer = newSigner();
  const newSet = (maySign = (_: string) => true) =>
    new EntrySet({ cluster: 'c', kind: revocationsKind, maySign, verify: isEntrySignature });
  const plan = (wanted: Revocation[], present: readonly ReplicatedEntry[], listId = 'aaaaaaaa', by = signer) =>
    planEntries(wanted, { cluster: 'c', signer: by, listId, present, nowMs: 1.8e12 });

  it('is signed again by the spare key when it is nearly full', () => {
    const set = newSet();
    const spare = newSigner();
    const all = Array.from({ length: 180 }, (_, n) => revocation(n));
    for (const entry of plan(all, [])) set.add(entry, 0);
    for (const entry of plan(all, set.current(0), 'bbbbbbbb', spare)) expect(set.add(entry, 0)).toBeNull();
    expect(revocationsIn(set.current(0).filter((entry) => entry.signer === spare.id))).toEqual(all);
  });

  it('takes nothing from an entry that another key has signed under the name of this folder', () => {
    const planted = plan([revocation(1)], [], 'aaaaaaaa', newSigner());
    expect(revocationsIn(plan([revocation(2)], planted))).toEqual([revocation(2)]);
  });

  it('holds 190 hosts that were revoked one by one, in entries that fit in a URL', () => {
    const set = newSet();
    const all = Array.from({ length: 190 }, (_, n) => revocation(n));
    for (const one of all)
      for (const entry of plan([one], set.current(0))) {
        expect(Buffer.from(revocationsKind.encode([entry])).toString('base64url').length).toBeLessThan(4_500);
        expect(set.add(entry, 0)).toBeNull();
      }
    expect(revocationsIn(set.current(0))).toEqual(all);
    expect(plan(all, set.current(0))).toEqual([]);
  });

  it('merges what two copies of the folder signed on both sides of a partition', () => {
    const set = newSet();
    set.merge([...plan([revocation(1)], []), ...plan([revocation(2)], [], 'bbbbbbbb')], 0);
    expect(revocationsIn(set.current(0))).toEqual([revocation(1), revocation(2)]);
  });

  it('outlasts the first operator key once the spare has signed', () => {
    const spare = newSigner();
    const first = plan([revocation(1)], []);
    const set = newSet((id) => id === spare.id);
    set.merge([...first, ...plan([revocation(1)], first, 'bbbbbbbb', spare)], 0);
    expect(revocationsIn(set.current(0))).toEqual([revocation(1)]);
  });
});

it('The last line of revoke names the nodes that are absent', () => {
  const pending = ['b', 'a'].map((name) => ({ id: name, name, reason: 'absent' as const }));
  expect(formatProgress({ appliedBy: 48, pending })).toBe(
    'applied by 48 of 50; absent (they apply it when they return): a, b',
  );
});
