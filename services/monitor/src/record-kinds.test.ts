/** These tests check the rules that every type of record must follow. */
import { submissionLimits } from '@starling/gossip';
import { kinds } from '@starling/gossip/format';
import { describe, expect, it } from 'vitest';
import { rulesKind } from './core/rules/rules-record.ts';
import { type Condition, conditionsKind, encodeWithin } from '@starling/telemetry/records';
import { notificationsKind } from './records/notification-records.ts';
import { recapKind } from '@starling/telemetry/kinds';
import { recordKinds } from './record-kind-list.ts';
import { entrancesKind } from './records/entrances/record.ts';

const extendedKinds = [
  'blind-spots',
  'condition-facts',
  'journal',
  'last-passes',
  'workloads',
  'suspicions',
  'services',
  'pod-edges',
  'service-reports',
  'pod-reports',
  'container-links',
  'container-states',
  'client-traits',
  'reached-ports',
  'outages',
  'receipts',
  'served-ports',
];
/** Returns how many lists a kind has gained since its first release. */
const additionsOf = (name: string): number =>
  ['journal', 'request-counts'].includes(name) ? 2 : Number(extendedKinds.includes(name));

describe.each(recordKinds.map((kind) => [kind.name, kind] as const))('the kind %s', (name, kind) => {
  it('has a name for a path, and a number that the engine publishes', () => {
    expect(name).toMatch(/^[a-z]+(-[a-z]+)*$/);
    const isReport = kind.number >= kinds.firstReport && kind.number < kinds.end;
    expect(isReport || kind.role !== undefined).toBe(true);
  });

  it('fits in a bundle at its largest', () => {
    expect(kind.maxBytes).toBeLessThanOrEqual(submissionLimits.payloadBytes);
  });

  if (kind.shrinks !== undefined)
    it('keeps all items while it has room, and can shrink to none', () => {
      const countIn = (payload: Uint8Array): number => kind.shrinks!.count(kind.decode(payload));
      for (const example of kind.examples) {
        expect(encodeWithin(kind, example, kind.maxBytes)).toEqual(kind.encode(example));
        expect(countIn(encodeWithin(kind, example, 0))).toBe(0);
      }
    });

  it('reads its examples, also with further bytes, and rejects them when truncated', () => {
    expect(kind.examples.length).toBeGreaterThan(0);
    for (const example of kind.examples) {
      const payload = kind.encode(example);
      expect(payload.length).toBeLessThanOrEqual(kind.maxBytes);
      expect(kind.decode(payload)).toEqual(example);
      expect(kind.decode(Uint8Array.of(...payload, 255, 0, 1))).toEqual(example);
      // Without its empty lists of additions, an extended record is the record of an earlier release.
      const decodeWithout = (bytes: number) => kind.decode(payload.subarray(0, -bytes));
      let missingBytes = 1;
      for (; missingBytes <= additionsOf(name) && decodeWithout(missingBytes) !== null; missingBytes++)
        expect(decodeWithout(missingBytes)).toEqual(example);
      expect(decodeWithout(missingBytes)).toBeNull();
    }
  });
});

it('no name and no number is listed twice', () => {
  expect(new Set(recordKinds.flatMap(({ name, number }) => [name, number])).size).toBe(2 * recordKinds.length);
});

it('no kind reuses the number 53, which stored bundles hold', () => {
  expect(recordKinds.map(({ number }) => number)).not.toContain(53);
});

it('a node whose records are full counts the rules that it leaves out', () => {
  const summaries = rulesKind.examples[1]!;
  const payload = encodeWithin(rulesKind, summaries, rulesKind.encode(summaries).length - 1);
  expect(rulesKind.decode(payload)).toEqual({ rules: summaries.rules.slice(0, 1), omitted: 3 });
});

it('a full list of entrances drops its notes and then its last entrances, and counts both', () => {
  const [first] = entrancesKind.examples[1]!.entrances;
  const entrances = ['c', 'a', 'b'].map((name) => ({ ...first!, name }));
  const list = { ...entrancesKind.examples[2]!, entrances };
  const payload = encodeWithin(entrancesKind, list, entrancesKind.encode(list).length - 60);
  expect(entrancesKind.decode(payload)).toMatchObject({
    entrances: [{ name: 'a' }, { name: 'c' }],
    omitted: 1,
    notes: { unwatched: [], omitted: 4 },
  });
});

it('the largest conditions and notifications take their stated size', () => {
  const text = 'x'.repeat(300);
  const condition = { severity: 'warning', sinceMs: 8.64e15, metric: text, value: 0, threshold: 0, text } as const;
  const conditions = Array.from({ length: 20 }, (_, i) => ({ ...condition, id: `${i}${text}` }));
  expect(conditionsKind.encode(conditions)).toHaveLength(conditionsKind.maxBytes);
  const notified = Array.from({ length: 300 }, () => ({ key: new Uint8Array(8), count: Number.MAX_SAFE_INTEGER }));
  expect(notificationsKind.encode(notified)).toHaveLength(notificationsKind.maxBytes);
});

it('a condition of an unknown severity is critical', () => {
  const warning = conditionsKind.examples[1]?.[0] as Condition;
  const payload = conditionsKind.encode([warning]);
  payload[2 + warning.id.length] = 2;
  expect(conditionsKind.decode(payload)).toEqual([{ ...warning, severity: 'critical' }]);
});

it('an incident of an unknown type is skipped', () => {
  const incidents = recapKind.examples[1]?.incidents ?? [];
  const empty = { endMs: 1, lag: 0, series: [] };
  const payload = recapKind.encode({ ...empty, incidents });
  payload[recapKind.encode(empty).length] = 200;
  expect(recapKind.decode(payload)).toEqual({ ...empty, incidents: incidents.slice(1) });
});

it('the kinds have the roles with which released nodes publish them', () => {
  const numbersOf = (role: string) => recordKinds.flatMap((kind) => (kind.role === role ? kind.number : []));
  expect(numbersOf('faults')).toEqual([6]);
  const steady = [9, 54, 56, 1_036];
  expect(new Set(numbersOf('steady'))).toEqual(new Set(steady));
  expect(new Set(numbersOf('archive'))).toEqual(new Set([64, 65, 66, 67]));
});
