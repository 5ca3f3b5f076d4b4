import { expect, it } from 'vitest';
import { toyCredential, toyCredentialFacts, toyKey } from '../../../../test/protocol/simulator/src/toy-crypto.ts';
import { limits } from '../limits.ts';
import { seededRandom } from './random.ts';
import { compareBytes, fromHex } from '../format/bytes.ts';
import type { CredentialFacts } from '../format/credential.ts';
import { OriginTable } from './origins.ts';

const bytes = toyCredential(toyKey(1, 1));
const credential = { bytes, facts: toyCredentialFacts(bytes) as CredentialFacts };
const bytesOf = (id: string) => fromHex(id) as Uint8Array;

/** Ids of which many share their first four and some their first eight bytes. */
function ids(count: number): string[] {
  const random = seededRandom(3);
  const digits = (length: number, most = 16) =>
    Array.from({ length }, () => Math.floor(random() * most).toString(16)).join('');
  return [...new Set(Array.from({ length: count }, () => `000000${digits(2, 3)}0000000${digits(1, 4)}${digits(48)}`))];
}

it('finds origins whose ids have the same first bytes', () => {
  const random = seededRandom(4);
  const table = new OriginTable('ff'.repeat(32));
  const pool = ids(60);
  const model = new Set<string>();
  for (let i = 0; i < 3_000; i++) {
    const id = pool[Math.floor(random() * pool.length)] as string;
    const origin = table.get(id);
    expect(origin !== undefined).toBe(model.has(id));
    if (origin === undefined) table.add(id, credential);
    else table.forget(origin);
    if (!model.delete(id)) model.add(id);
    const other = pool[i % pool.length] as string;
    expect(table.find(bytesOf(other), 0)?.id).toBe(model.has(other) ? other : undefined);
    const byPrefix = table.findByPrefix(bytesOf(other).subarray(0, 8));
    expect(byPrefix !== undefined).toBe([...model].some((known) => known.startsWith(other.slice(0, 16))));
    if (byPrefix !== undefined) expect(byPrefix.id.slice(0, 16)).toBe(other.slice(0, 16));
  }
  const prefixes = table.all().map(({ prefix }) => prefix);
  expect(table.size).toBe(model.size);
  for (let i = 1; i < prefixes.length; i++)
    expect(compareBytes(prefixes[i - 1] as Uint8Array, prefixes[i] as Uint8Array)).toBeLessThanOrEqual(0);
  for (const id of pool) {
    const at = table.lowerBound(bytesOf(id).subarray(0, 8));
    expect(at).toBe(prefixes.filter((prefix) => compareBytes(prefix, bytesOf(id).subarray(0, 8)) < 0).length);
  }
});

it('keeps the last number of a forgotten origin', () => {
  const table = new OriginTable('ff'.repeat(32));
  const id = 'ab'.repeat(32);
  const origin = table.add(id, credential);
  [origin.incarnation, origin.sequence] = [2, 7];
  table.forget(origin);
  const prefix = bytesOf(id).subarray(0, 8);
  expect(table.tombstone(id)).toMatchObject({ incarnation: 2, sequence: 7 });
  expect(
    [
      [1, 99],
      [2, 7],
      [2, 8],
      [3, 1],
    ].map(([incarnation, sequence]) =>
      table.isPrefixForgotten({ prefix, incarnation: incarnation as number, sequence: sequence as number }),
    ),
  ).toEqual([true, true, false, false]);
});

it('evicts the oldest tombstone, where an origin that is forgotten again counts as new', () => {
  const table = new OriginTable('ff'.repeat(32));
  const id = (i: number) => i.toString(16).padStart(64, '0').split('').reverse().join('');
  for (let i = 0; i < limits.maxTombstones; i++) table.forget(table.add(id(i), credential));
  table.forget(table.add(id(0), credential));
  table.forget(table.add(id(limits.maxTombstones), credential));
  expect(table.tombstoneCount).toBe(limits.maxTombstones);
  expect(table.tombstone(id(0))).toBeDefined();
  expect(table.tombstone(id(1))).toBeUndefined();
});
