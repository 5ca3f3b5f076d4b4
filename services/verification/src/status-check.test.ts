import type { ConditionInfo, NodeStatus } from '@starling/contract';
import { conditionsKind, type RecordKind } from '@starling/telemetry/records';
import { telemetryKinds } from '@starling/telemetry/kinds';
import { type Bundle, encodeDescriptor, kinds } from '@starling/gossip/format';
import { expect, it } from 'vitest';
import { createCheckInput, makeAuthority } from './authority.fixture.ts';
import { checkRecord } from './record-check.ts';
import { compareStatus, listRecords } from './status-check.ts';

const [, conditions = []] = conditionsKind.examples;
const labels = { zone: 'a' };
const bundle = (sequence: number, kind: number, payload: Uint8Array, incarnation = 2): Bundle => ({
  origin: '',
  timeMs: 0,
  lifetimeMs: 0,
  bytes: payload,
  incarnation,
  sequence,
  records: [{ kind, payload }],
});
const descriptor = bundle(
  1,
  kinds.descriptor,
  encodeDescriptor({ name: 'n', version: '', labels, metrics: [], slowMetrics: [] }),
);
const bundles = [
  bundle(3, conditionsKind.number, conditionsKind.encode(conditions)),
  bundle(2, conditionsKind.number, conditionsKind.encode([])),
  descriptor,
];
const node = {
  name: 'n',
  incarnation: 2,
  sequence: 3,
  labels,
  conditions: conditionsKind.toJson?.(conditions),
} as unknown as NodeStatus;
const outcomes = (change: object, signed = bundles, listed: readonly RecordKind[] = telemetryKinds) =>
  compareStatus(signed, { ...node, ...change }, listed)
    .map(({ outcome }) => outcome)
    .join(' ');
const [first, second] = node.conditions as [ConditionInfo, ConditionInfo];

it.each([
  ['what was signed', {}, 'passed passed'],
  ['a further field of a condition', { conditions: [first, { ...second, isSilenced: true }] }, 'passed passed'],
  ['another name', { name: 'm' }, 'failed passed'],
  ['another label', { labels: { zone: 'b' } }, 'failed passed'],
  ['a hidden label', { labels: {} }, 'failed passed'],
  ['an invented label', { labels: { ...labels, pool: 'x' } }, 'failed passed'],
  ['hidden conditions', { conditions: undefined }, 'passed failed'],
  ['an invented condition', { conditions: [first, second, first] }, 'passed failed'],
  ['a lower severity', { conditions: [first, { ...second, severity: 'warning' }] }, 'passed failed'],
  ['a difference at another moment', { sequence: 2, conditions: undefined }, 'passed skipped'],
])('a status with %s is judged accordingly', (_, change, expected) => {
  expect(outcomes(change)).toBe(expected);
});

it('conditions of an earlier life do not count', () => {
  const signed = [descriptor, bundle(9, conditionsKind.number, conditionsKind.encode(conditions), 1)];
  expect(outcomes({ sequence: 1 }, signed)).toBe('passed failed');
  expect(outcomes({ sequence: 1, conditions: undefined }, signed)).toBe('passed');
});

it('unreadable conditions are not verified as none', () => {
  const signed = [bundle(3, conditionsKind.number, Uint8Array.of(1)), descriptor];
  expect(outcomes({ conditions: undefined }, signed)).toBe('passed skipped');
  expect(listRecords(signed, telemetryKinds)[0]?.text).toBe('The signature covers conditions (2:3, unreadable).');
});

it('a new kind is verified as soon as it is listed', () => {
  const listed = [
    {
      ...conditionsKind,
      name: 'fans',
      number: 40,
      nodeField: 'fans',
      toJson: (value: unknown) => value,
      decode: ([count]: Uint8Array) => ({ count }),
    },
  ];
  const signed = [bundle(3, 40, Uint8Array.of(2)), descriptor];
  expect([2, 3].map((count) => outcomes({ fans: { count } }, signed, listed))).toEqual([
    'passed passed',
    'passed failed',
  ]);
});

it('an invented label or condition decides the verdict', async () => {
  const input = await createCheckInput(await makeAuthority('CN=root'));
  const verdicts = [];
  for (const change of [{}, { labels }, { conditions: [first] }])
    verdicts.push((await checkRecord({ ...input, status: { ...input.status, ...change } })).verdict);
  expect(verdicts).toEqual(['verified', 'refused', 'refused']);
});
