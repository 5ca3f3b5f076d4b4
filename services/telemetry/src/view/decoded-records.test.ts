import { restartsKind } from '../records/restarts.ts';
import { expect, it } from 'vitest';
import { DecodedRecords } from './decoded-records.ts';

it('shares the value of equal records, and follows each new, dropped or forgotten record', () => {
  const restarts = (atMs: number) => [{ atMs, isAfterCrash: true, isAfterBoot: false }];
  const payloads = new Map<string, Uint8Array | null>();
  const records = new DecodedRecords((node) => payloads.get(node) ?? null);
  const publish = (node: string, atMs: number | null) => {
    payloads.set(node, atMs === null ? null : restartsKind.encode(restarts(atMs)));
    records.onRecord(node, restartsKind.number);
    return records.read(restartsKind, node);
  };
  expect(publish('a', 1_000)).toBe(publish('b', 1_000));
  expect(publish('a', 2_000)).toEqual(restarts(2_000));
  expect(records.read(restartsKind, 'b')).toEqual(restarts(1_000));
  expect(publish('a', null)).toBeUndefined();
  records.forget('b');
  expect(records.read(restartsKind, 'b')).toBeUndefined();
});

it('gives a reader the value that was decoded when the record arrived', () => {
  const payload = restartsKind.encode([{ atMs: 1_000, isAfterCrash: true, isAfterBoot: false }]);
  const records = new DecodedRecords(() => payload);
  records.onRecord('a', restartsKind.number);
  expect(records.decode(restartsKind, payload)).toBe(records.read(restartsKind, 'a'));
});

it('a node of a small network keeps only the latest superseded record', () => {
  const records = new DecodedRecords(() => null);
  const decode = (atMs: number) =>
    records.decode(restartsKind, restartsKind.encode([{ atMs, isAfterCrash: true, isAfterBoot: false }]));
  records.onRecord('a', restartsKind.number);
  const [first, second] = [1_000, 2_000, 3_000].map(decode);
  expect(decode(2_000)).toBe(second);
  expect(decode(1_000)).not.toBe(first);
});
