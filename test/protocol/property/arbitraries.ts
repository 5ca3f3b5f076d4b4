/** Arbitraries of fast-check for messages, bundles and payloads. */
import * as fc from 'fast-check';
import {
  type BundleDraft,
  type Descriptor,
  encodeBundle,
  kinds,
  type MetricDefinition,
  metricId,
  type Sample,
  type SlowSample,
  appendSignature,
  toHex,
} from '@starling/gossip';
import { type Condition, severities } from '@starling/telemetry/records';
import type { Message } from '../../../services/gossip/src/format/message.ts';

export const bytes = (length: number) => fc.uint8Array({ minLength: length, maxLength: length });
const anyBytes = (maxLength: number) => fc.uint8Array({ maxLength });
/** Numbers of every length as a varint. */
export const varint = fc.oneof(
  fc.nat(300),
  fc.maxSafeNat(),
  fc.constantFrom(127, 128, 16_383, 16_384, 2 ** 32, Number.MAX_SAFE_INTEGER),
);
const positive = varint.map((value) => Math.max(1, value));
const prefix = bytes(8);
const announcement = fc.record({ prefix, incarnation: varint, sequence: varint });
const few = <T>(items: fc.Arbitrary<T>) => fc.array(items, { maxLength: 12 });
const utf8Text = (maxBytes: number) =>
  fc
    .string({ unit: 'grapheme', maxLength: maxBytes })
    .filter((text) => new TextEncoder().encode(text).length <= maxBytes);
const exchange = {
  asker: bytes(32),
  incarnation: varint,
  number: varint,
  payload: anyBytes(200),
  signature: bytes(64),
};

export const message: fc.Arbitrary<Message> = fc.oneof(
  fc.record({
    type: fc.constant('hello' as const),
    clusterTag: bytes(8),
    nodeId: bytes(32),
    incarnation: varint,
    nonce: bytes(32),
    peers: varint,
    credential: anyBytes(300),
  }),
  fc.record({ type: fc.constant('proof' as const), signature: bytes(64) }),
  fc.record({
    type: fc.constant('push' as const),
    path: fc.constantFrom('eager' as const, 'graft' as const, 'anti-entropy' as const),
    bundles: few(fc.record({ hops: fc.nat(255), ageMs: fc.nat(86_400_000), bytes: anyBytes(200) })),
  }),
  fc.record({
    type: fc.constant('ihave' as const),
    iHaves: few(fc.record({ prefix, incarnation: varint, sequence: varint, hops: fc.nat(255) })),
  }),
  fc.record({ type: fc.constant('graft' as const), wanted: few(announcement) }),
  fc.record({ type: fc.constant('prune' as const), prefixes: few(prefix) }),
  fc.record({
    type: fc.constant('digest' as const),
    from: prefix,
    to: prefix,
    entries: few(fc.record({ prefix, incarnation: varint, sequence: varint, fingerprint: fc.nat(0xffffffff) })),
  }),
  fc.record({
    type: fc.constant('digest-reply' as const),
    prefixes: few(prefix),
    continueAt: fc.option(prefix, { nil: null }),
  }),
  fc.record({ type: fc.constant('join' as const), steps: fc.nat(255), address: utf8Text(64) }),
  fc.record({ type: fc.constant('join' as const), steps: fc.nat(255), address: utf8Text(64), dialler: prefix }),
  fc.record({
    type: fc.constant('branch' as const),
    role: fc.constantFrom(...(['dependent', 'spare', 'reachable', 'served', 'stranded'] as const)),
    address: utf8Text(64),
    lanId: anyBytes(8),
  }),
  fc.record({
    type: fc.constant('live' as const),
    reader: prefix,
    bundle: fc.record({ hops: fc.nat(255), ageMs: fc.nat(86_400_000), bytes: anyBytes(200) }),
  }),
  fc.record({ type: fc.constant('question' as const), ...exchange, asked: few(prefix) }),
  fc.record({ type: fc.constant('answer' as const), ...exchange, origin: bytes(32) }),
  fc.record({
    type: fc.constant('runs' as const),
    runs: few(fc.record({ prefix, incarnation: fc.nat(), sequence: fc.nat(), ageMs: fc.nat(86_400_000) })),
  }),
  fc.record({ type: fc.constant('receipt-request' as const), prefix, incarnation: fc.nat(), sequences: few(fc.nat()) }),
  fc.record({ type: fc.constant('receipt' as const), prefix, incarnation: fc.nat(), sequences: few(fc.nat()) }),
);

const record = fc.record({ kind: fc.nat(kinds.end - 1), payload: anyBytes(60) });
const draft: fc.Arbitrary<BundleDraft> = fc.record({
  clusterTag: bytes(8),
  origin: bytes(32).map(toHex),
  incarnation: positive,
  sequence: positive,
  timeMs: varint,
  lifetimeMs: varint,
  records: fc
    .uniqueArray(record, { minLength: 1, maxLength: 8, selector: ({ kind }) => kind })
    .map((records) => records.sort((a, b) => a.kind - b.kind)),
});
export const bundle = fc
  .tuple(draft, bytes(64))
  .map(([of, signature]) => ({ draft: of, bytes: appendSignature(encodeBundle(of), signature) }));

const metricName = fc.stringMatching(/^[A-Za-z][A-Za-z0-9_.:/-]{0,79}$/);
const metric: fc.Arbitrary<MetricDefinition> = fc.record({
  name: metricName,
  attributes: fc.dictionary(metricName, utf8Text(100), { maxKeys: 8, noNullPrototype: true }),
  unit: utf8Text(24),
  type: fc.constantFrom('counter' as const, 'gauge' as const),
  exponent: fc.integer({ min: -9, max: 9 }),
});
/** Both groups of metrics: ids are unique over both. */
const metricGroups = fc
  .tuple(fc.uniqueArray(metric, { maxLength: 12, selector: metricId }), fc.nat(12))
  .map(([metrics, count]) => ({ metrics: metrics.slice(0, count), slowMetrics: metrics.slice(count) }));

const identity = fc.record({
  name: utf8Text(63).filter((text) => text !== ''),
  version: utf8Text(32),
  labels: fc.dictionary(
    utf8Text(63).filter((text) => text !== ''),
    utf8Text(100),
    { maxKeys: 8, noNullPrototype: true },
  ),
});
export const descriptor: fc.Arbitrary<Descriptor> = fc
  .tuple(identity, metricGroups)
  .map(([one, groups]) => ({ ...one, ...groups }));

const largest = 2 ** 52 - 1;
const values = {
  descriptorSequence: positive,
  multiples: fc.array(
    fc.option(fc.oneof(fc.integer({ min: -largest, max: largest }), fc.integer({ min: -200, max: 200 })), {
      nil: undefined,
    }),
    { maxLength: 128 },
  ),
};
export const sample: fc.Arbitrary<Sample> = fc.record({ ...values, viewDigest: bytes(8) });
export const slowSample: fc.Arbitrary<SlowSample> = fc.record(values);

const finite = fc.double({ noNaN: true, noDefaultInfinity: true });
const printableText = fc
  .string({ minLength: 1, maxLength: 300, unit: 'grapheme' })
  .filter((text) => !/\p{Cc}/u.test(text));
export const condition: fc.Arbitrary<Condition> = fc.record({
  id: printableText,
  severity: fc.constantFrom(...severities),
  sinceMs: fc.integer({ min: 0, max: 8.64e15 }),
  metric: printableText,
  value: finite,
  threshold: finite,
  text: printableText,
});
