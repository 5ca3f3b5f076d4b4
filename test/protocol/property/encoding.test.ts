/** Valid bytes survive a round trip, other bytes are rejected without an exception, and each value has one encoding,
 * apart from further bytes after a payload or a hello (PROTOCOL 4.13). */
import * as fc from 'fast-check';
import {
  type Descriptor,
  decodeBundle,
  decodeCredential,
  decodeDescriptor,
  decodeBundleReferences,
  decodeNodeIds,
  decodeSample,
  decodeSlowSample,
  decodeTrust,
  descriptorError,
  encodeBundle,
  encodeCredential,
  encodeDescriptor,
  encodeBundleReferences,
  encodeNodeIds,
  encodeSample,
  encodeSlowSample,
  encodeTrust,
  limits,
  peekBundle,
  Reader,
  appendSignature,
  seededRandom,
  signatureOfBundle,
  toHex,
} from '@starling/gossip';
import { decodeConditions, encodeConditions } from '../../../services/telemetry/src/records/conditions.ts';
import { describe, expect, it } from 'vitest';
import { decodeMessage, encodeMessage } from '../../../services/gossip/src/format/codec.ts';
import { mutate } from '../fuzz/mutation.ts';
import * as arbitrary from './arbitraries.ts';
import { repetitions } from '../../support/repetitions.ts';

type Reencode = (bytes: Uint8Array) => Uint8Array | null;

/** `reencode` decodes and encodes again; null for rejected bytes. */
const formats: Readonly<
  Record<string, { readonly validBytes: fc.Arbitrary<Uint8Array>; readonly reencode: Reencode }>
> = {
  message: {
    validBytes: arbitrary.message.map(encodeMessage),
    reencode: (bytes) => {
      const message = decodeMessage(bytes);
      return message === null ? null : encodeMessage(message);
    },
  },
  bundle: {
    validBytes: arbitrary.bundle.map(({ bytes }) => bytes),
    reencode: (bytes) => {
      const decoding = decodeBundle(bytes);
      return decoding.ok
        ? appendSignature(
            encodeBundle({
              ...decoding.value,
              records: decoding.value.records,
              clusterTag: peekBundle(bytes)?.clusterTag ?? new Uint8Array(0),
            }),
            signatureOfBundle(bytes),
          )
        : null;
    },
  },
  descriptor: {
    validBytes: arbitrary.descriptor.map(encodeDescriptor),
    reencode: (bytes) => {
      const descriptor = decodeDescriptor(bytes);
      return descriptor === null ? null : encodeDescriptor(descriptor);
    },
  },
  sample: {
    validBytes: arbitrary.sample.map(encodeSample),
    reencode: (bytes) => {
      const sample = decodeSample(bytes);
      return sample === null ? null : encodeSample(sample);
    },
  },
  'slow sample': {
    validBytes: arbitrary.slowSample.map(encodeSlowSample),
    reencode: (bytes) => {
      const sample = decodeSlowSample(bytes);
      return sample === null ? null : encodeSlowSample(sample);
    },
  },
  trust: {
    validBytes: fc.array(arbitrary.bytes(32), { maxLength: 16 }).map(encodeTrust),
    reencode: (bytes) => {
      const trust = decodeTrust(bytes);
      return trust === null ? null : encodeTrust(trust);
    },
  },
  conditions: {
    validBytes: fc.array(arbitrary.condition, { maxLength: 20 }).map(encodeConditions),
    reencode: (bytes) => {
      const conditions = decodeConditions(bytes);
      return conditions === null ? null : encodeConditions(conditions);
    },
  },
  'node ids': {
    validBytes: fc.uniqueArray(arbitrary.bytes(32).map(toHex), { maxLength: 16 }).map(encodeNodeIds),
    reencode: (bytes) => {
      const ids = decodeNodeIds(bytes);
      return ids === null ? null : encodeNodeIds(ids);
    },
  },
  dismissals: {
    validBytes: fc
      .uniqueArray(
        fc.record({
          nodeId: arbitrary.bytes(32).map(toHex),
          incarnation: arbitrary.varint,
          sequence: arbitrary.varint,
        }),
        { maxLength: 128, selector: ({ nodeId }) => nodeId },
      )
      .map(encodeBundleReferences),
    reencode: (bytes) => {
      const dismissals = decodeBundleReferences(bytes);
      return dismissals === null ? null : encodeBundleReferences(dismissals);
    },
  },
  credential: {
    validBytes: fc
      .record({
        clusterTag: arbitrary.bytes(8),
        nodeId: arbitrary.bytes(32).map(toHex),
        notBeforeS: arbitrary.varint,
        notAfterS: arbitrary.varint,
        chain: fc.array(fc.uint8Array({ maxLength: 100 }), { minLength: 1, maxLength: 4 }),
      })
      .map((credential) => appendSignature(encodeCredential(credential), new Uint8Array(64).fill(7))),
    reencode: (bytes) => {
      const credential = decodeCredential(bytes);
      return credential === null ? null : appendSignature(encodeCredential(credential), credential.leafSignature);
    },
  },
};

const closedFormats = ['bundle', 'credential'];
const payloads = Object.keys(formats).filter((name) => name !== 'message' && !closedFormats.includes(name));

/** The bytes that the decoder must have understood, if it accepts them and their value encodes as `encoded`. */
function knownPart(name: string, bytes: Uint8Array, encoded: Uint8Array): Uint8Array {
  const isExtensible = payloads.includes(name) || (name === 'message' && decodeMessage(bytes)?.type === 'hello');
  const known = isExtensible ? bytes.slice(0, encoded.length) : bytes;
  if (name !== 'conditions') return known;
  // An unknown severity is read as critical.
  const reader = new Reader(known);
  for (let left = reader.u8(); left > 0; left--) {
    reader.blob(known.length);
    known[reader.offset] = Math.min(1, reader.u8());
    reader.varint();
    reader.blob(known.length);
    reader.skip(16);
    reader.blob(known.length);
  }
  return known;
}

describe.each(Object.entries(formats))('a %s', (name, { validBytes, reencode }) => {
  it('survives a round trip', async () => {
    await fc.assert(
      fc.property(validBytes, (bytes) => {
        expect(reencode(bytes)).toEqual(bytes);
      }),
    );
  });

  it('is rejected when damaged, or is the only encoding of another value', async () => {
    await fc.assert(
      fc.property(validBytes, fc.noBias(fc.nat()), (bytes, seed) => {
        const damaged = mutate(seededRandom(seed), bytes, []);
        const encoded = reencode(damaged);
        if (encoded !== null) expect(encoded).toEqual(knownPart(name, damaged, encoded));
      }),
      { numRuns: repetitions(1_000) },
    );
  });

  it('is the only encoding of its value, if arbitrary bytes are accepted', async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 200 }), fc.nat(9), (rest, first) => {
        const bytes = Uint8Array.from([first, ...rest]);
        const encoded = reencode(bytes);
        if (encoded !== null) expect(encoded).toEqual(knownPart(name, bytes, encoded));
      }),
      { numRuns: repetitions(1_000) },
    );
  });
});

it.each(payloads)('a %s is rejected when truncated, and keeps its value when followed by more bytes', async (name) => {
  const { validBytes, reencode } = formats[name] as (typeof formats)[string];
  await fc.assert(
    fc.property(validBytes, fc.nat(), fc.uint8Array({ minLength: 1 }), (bytes, place, more) => {
      expect(reencode(bytes.slice(0, place % bytes.length))).toBeNull();
      expect(reencode(Uint8Array.from([...bytes, ...more]))).toEqual(bytes);
    }),
  );
});

it.each(closedFormats)('a %s is rejected when truncated or followed by more bytes', async (name) => {
  const { validBytes, reencode } = formats[name] as (typeof formats)[string];
  await fc.assert(
    fc.property(validBytes, fc.nat(), fc.nat(255), (bytes, place, value) => {
      expect(reencode(bytes.slice(0, place % bytes.length))).toBeNull();
      expect(reencode(Uint8Array.from([...bytes, value]))).toBeNull();
    }),
  );
});

it('a valid descriptor keeps its values in a round trip', async () => {
  const sorted = (descriptor: Descriptor) => ({ ...descriptor, labels: Object.entries(descriptor.labels).sort() });
  await fc.assert(
    fc.property(arbitrary.descriptor, (descriptor) => {
      fc.pre(descriptorError(descriptor) === null);
      const decoded = decodeDescriptor(encodeDescriptor(descriptor));
      expect(decoded === null ? null : sorted(decoded)).toEqual(sorted(descriptor));
    }),
  );
});

it('a sample with a multiple beyond 2^52 - 1 in magnitude is rejected (PROTOCOL 4.7)', () => {
  const fine = encodeSample({ descriptorSequence: 1, viewDigest: new Uint8Array(8), multiples: [-(2 ** 52 - 1)] });
  expect(decodeSample(fine)?.multiples).toEqual([-(2 ** 52 - 1)]);
  // The next number in zigzag is -2^52.
  const beyond = fine.map((byte, i) => (i === fine.length - 8 ? byte + 2 : byte));
  expect(decodeSample(beyond)).toBe(null);
});

it('a descriptor is rejected if its metrics refer to more than 32,768 bytes of text (PROTOCOL 4.6)', () => {
  const describe = (metrics: number, value = 'x'.repeat(128)): Descriptor => {
    const attributes = Object.fromEntries(Array.from({ length: 8 }, (_, i) => [`k${i}`, value]));
    const define = (_: unknown, i: number) =>
      ({ name: `m${String(i).padStart(3, '0')}`, attributes, unit: '1', type: 'gauge', exponent: 0 }) as const;
    const all = Array.from({ length: metrics }, define);
    return { name: 'n', version: '', labels: {}, metrics: all.slice(0, 20), slowMetrics: all.slice(20) };
  };
  // Each metric has 4 + 8 * (2 + 128) = 1,044 bytes.
  expect(decodeDescriptor(encodeDescriptor(describe(31)))).toEqual(describe(31));
  expect(descriptorError(describe(31))).toBe(null);
  expect(decodeDescriptor(encodeDescriptor(describe(32)))).toBe(null);
  expect(descriptorError(describe(32))).toContain('together take 33408 bytes');
});

it('a descriptor is rejected if its name or an attribute contains a control character (PROTOCOL 4.6)', () => {
  const describe = (name: string, value: string): Descriptor => {
    const metric = { name: 'm', attributes: { key: value }, unit: '1', type: 'gauge', exponent: 0 } as const;
    return { name, version: '', labels: {}, metrics: [metric], slowMetrics: [] };
  };
  expect(decodeDescriptor(encodeDescriptor(describe('n', 'v')))).toEqual(describe('n', 'v'));
  for (const invalid of [describe('n\n', 'v'), describe('n', '\u0085')]) {
    expect(decodeDescriptor(encodeDescriptor(invalid))).toBe(null);
    expect(descriptorError(invalid)).toContain('control character');
  }
});

it('a descriptor of more than 8,192 bytes is rejected (PROTOCOL 4.6)', () => {
  const described = (metrics: number) =>
    encodeDescriptor({
      name: 'n',
      version: '',
      labels: {},
      slowMetrics: [],
      metrics: Array.from({ length: metrics }, (_, i) => ({
        name: `m${i}`.padEnd(80, 'x'),
        attributes: {},
        unit: 'u',
        type: 'gauge' as const,
        exponent: 0,
      })),
    });
  expect(decodeDescriptor(described(80))?.metrics).toHaveLength(80);
  expect(described(100).length).toBeGreaterThan(limits.maxDescriptorBytes);
  expect(decodeDescriptor(described(100))).toBe(null);
});
