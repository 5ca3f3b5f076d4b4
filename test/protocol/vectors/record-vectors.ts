/** records.json (spec/PROTOCOL.md 12.3). */
import {
  type BundleRecord,
  decodeBundle,
  type Descriptor,
  encodeBatch,
  encodeBundle,
  encodeCapabilities,
  encodeDescriptor,
  encodeBundleReferences,
  encodeFarewell,
  encodeNodeIds,
  encodeSample,
  encodeSlowSample,
  encodeTopicChanges,
  encodeTopics,
  encodeTrust,
  eventsKind,
  fromHex,
  kinds,
  signingInputOfBundle,
  signingInputOfUnsignedBundle,
  appendSignature,
  signingInput,
  toHex,
  topicChangesKind,
  topicsKind,
} from '@starling/gossip';
import { conditionsKind } from '@starling/telemetry/records';
import { encodeConditions } from '../../../services/telemetry/src/records/conditions.ts';
import { encodeRecap } from '../../../services/telemetry/src/past/format/recap.ts';
import { recapKind } from '@starling/telemetry/kinds';
import { clusterTagOf } from '../../../services/network/src/certificates/credential.ts';
import { nodeCredential } from './credential-vectors.ts';
import { keyOf, plain, type Plain, type SigningKey, signWith } from './keys.ts';
import { payloadCodecs } from './payload-vectors.ts';

const cluster = 'vectors';
const clusterTag = new Uint8Array(clusterTagOf(cluster));
const first = keyOf('first');
const second = keyOf('second');
const timeMs = Date.UTC(2026, 10, 24, 12);

const descriptor: Descriptor = {
  name: 'röntgen-1',
  version: '1.2.3',
  labels: { zone: 'a', 'app.kubernetes.io/name': 'starling', __proto__x: 'ü' },
  metrics: [
    { name: 'system.cpu.utilization', attributes: {}, unit: '1', type: 'gauge', exponent: -4 },
    {
      name: 'system.network.io',
      attributes: { 'network.io.direction': 'receive', 'network.interface.name': 'eth0' },
      unit: 'By',
      type: 'counter',
      exponent: 0,
    },
    ...Array.from({ length: 8 }, (_, i) => ({
      name: `m_${i}`,
      attributes: {},
      unit: 's',
      type: 'gauge' as const,
      exponent: i - 9,
    })),
  ],
  slowMetrics: ['/', '/größe "x"'].map((mountPoint) => ({
    name: 'system.filesystem.utilization',
    attributes: { 'system.filesystem.mountpoint': mountPoint },
    unit: '1',
    type: 'gauge',
    exponent: -4,
  })),
};
const viewDigest = fromHex('0102030405060708') as Uint8Array;
const largest = 2 ** 52 - 1;

function recordsOf(
  credential: Uint8Array,
): Record<
  | 'credential'
  | 'descriptor'
  | 'sample'
  | 'slowSample'
  | 'empty'
  | 'farewell'
  | 'trust'
  | 'conditions'
  | 'dismissals'
  | 'recap'
  | 'watched'
  | 'report'
  | 'last',
  BundleRecord
> {
  return {
    credential: { kind: kinds.credential, payload: credential },
    descriptor: { kind: kinds.descriptor, payload: encodeDescriptor(descriptor) },
    sample: {
      kind: kinds.sample,
      payload: encodeSample({
        descriptorSequence: 1,
        viewDigest,
        multiples: [1_234, 987_654_321, undefined, -1, 0, largest, -largest, undefined, 63, -65],
      }),
    },
    slowSample: {
      kind: kinds.slowSample,
      payload: encodeSlowSample({ descriptorSequence: 1, multiples: [4_321, undefined] }),
    },
    empty: {
      kind: kinds.sample,
      payload: encodeSample({ descriptorSequence: 300, viewDigest: new Uint8Array(8), multiples: [] }),
    },
    farewell: { kind: kinds.farewell, payload: new Uint8Array(0) },
    trust: { kind: kinds.trust, payload: encodeTrust([new Uint8Array(32).fill(9), new Uint8Array(32).fill(1)]) },
    conditions: {
      kind: conditionsKind.number,
      payload: encodeConditions([
        {
          id: 'filesystem-full:/',
          severity: 'critical',
          sinceMs: timeMs,
          metric: 'system.filesystem.utilization{system.filesystem.mountpoint="/"}',
          value: 0.971,
          threshold: 0.9,
          text: '/ is 97.1 % full',
        },
      ]),
    },
    dismissals: {
      kind: kinds.dismissals,
      payload: encodeBundleReferences([
        { nodeId: 'ee'.repeat(32), incarnation: 1, sequence: 70_000 },
        { nodeId: '0e'.repeat(32), incarnation: 1_800_000_000_000, sequence: 1 },
      ]),
    },
    recap: {
      kind: recapKind.number,
      payload: encodeRecap({
        endMs: timeMs,
        lag: 3,
        predecessor: { nodeId: '0e'.repeat(32), ownSteps: 2 },
        series: [
          { metric: 'system.cpu.utilization', hour: [0, undefined, 0.508, 1.016], day: [0.254], dayMaxima: [0.762] },
          { metric: 'process.cpu.time', hour: [], day: [], dayMaxima: [] },
        ],
        incidents: [
          { type: 'lost', sinceMs: timeMs - 90_000, untilMs: timeMs - 60_000, id: '', text: '0.1.0' },
          { type: 'critical', sinceMs: timeMs, untilMs: null, id: 'filesystem-full:/', text: '/ is 97.1 % full' },
        ],
      }),
    },
    watched: { kind: kinds.watched, payload: encodeNodeIds(['ee'.repeat(32), '0e'.repeat(32)]) },
    report: { kind: kinds.firstReport, payload: Uint8Array.from([1, 2, 3]) },
    last: { kind: kinds.end - 1, payload: new Uint8Array(0) },
  };
}

function programRecords(): Record<string, readonly BundleRecord[]> {
  const heat = { topic: 'wärme', version: 300, value: Uint8Array.of(21) };
  const events = ['keys', 'keys', 'wärme'].map((topic, length) => ({ topic, value: new Uint8Array(length).fill(7) }));
  return {
    'all topics': [
      { kind: topicsKind, payload: encodeTopics([{ topic: 'ended', version: 2, value: new Uint8Array(0) }, heat]) },
      { kind: topicChangesKind, payload: encodeTopicChanges({ base: 300, changes: [] }) },
    ],
    'a changed topic': [
      { kind: topicChangesKind, payload: encodeTopicChanges({ base: 300, changes: [{ ...heat, version: 301 }] }) },
    ],
    'a batch of events': [{ kind: eventsKind, payload: encodeBatch({ number: 130, sinceFirstMs: 60_000 }, events) }],
    'a farewell after events': [{ kind: kinds.farewell, payload: encodeFarewell(false, 130) }],
  };
}

function bundle(key: SigningKey, incarnation: number, sequence: number, records: readonly BundleRecord[]): Uint8Array {
  const unsigned = encodeBundle({
    clusterTag,
    origin: toHex(key.publicKey),
    incarnation,
    sequence,
    timeMs,
    lifetimeMs: 600_000,
    records,
  });
  return appendSignature(unsigned, signWith(key, signingInputOfUnsignedBundle(unsigned)));
}

function valueOf({ kind, payload }: BundleRecord): Plain {
  return plain(payloadCodecs.find(({ number }) => number === kind)?.decode(payload) ?? null);
}

function described(name: string, bytes: Uint8Array): Plain {
  const decoding = decodeBundle(bytes);
  if (!decoding.ok) throw new Error(`${name} is ${decoding.reason}`);
  const { origin, incarnation, sequence, lifetimeMs, records } = decoding.value;
  return {
    name,
    nodeId: origin,
    bytes: plain(bytes),
    signed: plain(signingInputOfBundle(bytes)),
    incarnation,
    sequence,
    timeMs: decoding.value.timeMs,
    lifetimeMs,
    records: records.map((record) => ({ kind: record.kind, payload: plain(record.payload), value: valueOf(record) })),
  };
}

function proof(role: 0 | 1): Plain {
  const end = (key: SigningKey, byte: number) => ({
    fingerprint: new Uint8Array(32).fill(byte),
    nonce: new Uint8Array(32).fill(byte + 1),
    nodeId: key.publicKey,
  });
  const [dialler, acceptor] = [end(first, 0x10), end(second, 0x20)];
  const parts = [
    dialler.fingerprint,
    acceptor.fingerprint,
    dialler.nonce,
    acceptor.nonce,
    dialler.nodeId,
    acceptor.nodeId,
  ];
  const signed = signingInput('starling/proof/1', Uint8Array.from([role, ...parts.flatMap((part) => [...part])]));
  return {
    role,
    dialler: plain(dialler),
    acceptor: plain(acceptor),
    signed: plain(signed),
    signature: plain(signWith(role === 0 ? first : second, signed)),
  };
}

/** Validly signed, so that only the form is wrong. */
function malformedBundles(): Plain {
  const head = (incarnation: string, sequence: string) =>
    `01${toHex(clusterTag)}${toHex(first.publicKey)}${incarnation}${sequence}0001`;
  const seal = (text: string) => {
    const unsigned = fromHex(text.replaceAll(' ', '')) as Uint8Array;
    return toHex(appendSignature(unsigned, signWith(first, signingInputOfUnsignedBundle(unsigned))));
  };
  const good = `${head('01', '01')} 01 02 00`;
  const cases: readonly (readonly [string, string, string])[] = [
    ['no bytes', '', 'malformed'],
    ['version 2', seal(`02${good.slice(2)}`), 'unsupported-version'],
    ['incarnation 0', seal(`${head('00', '01')} 01 02 00`), 'malformed'],
    ['sequence 0', seal(`${head('01', '00')} 01 02 00`), 'malformed'],
    ['a sequence in more bytes than it needs', seal(`${head('01', '8100')} 01 02 00`), 'malformed'],
    ['no record', seal(`${head('01', '01')} 00`), 'malformed'],
    [
      '65 records',
      seal(`${head('01', '01')} 41 ${Array.from({ length: 65 }, (_, i) => `${(i + 16).toString(16)}00`).join('')}`),
      'malformed',
    ],
    ['a kind twice', seal(`${head('01', '01')} 02 02 00 02 00`), 'malformed'],
    ['kinds in decreasing order', seal(`${head('01', '01')} 02 02 00 01 00`), 'malformed'],
    ['kind 16,384', seal(`${head('01', '01')} 01 808001 00`), 'malformed'],
    ['a truncated payload', seal(`${head('01', '01')} 01 02 7f`), 'malformed'],
    ['a byte after the signature', `${seal(good)}00`, 'malformed'],
    ['a signature of 63 bytes', seal(good).slice(0, -2), 'malformed'],
  ];
  return cases.map(([name, bytes, reason]) => ({ name, bytes, reason }));
}

export async function recordVectors(): Promise<Plain> {
  const records = recordsOf(await nodeCredential('first'));
  const others = recordsOf(await nodeCredential('second'));
  return {
    cluster,
    clusterTag: plain(clusterTag),
    keys: [first, second].map(({ seed, publicKey }) => ({ seed: plain(seed), nodeId: plain(publicKey) })),
    bundles: [
      described(
        'the first bundle of an incarnation',
        bundle(first, 1, 1, [records.credential, records.descriptor, records.sample, records.slowSample]),
      ),
      described('a sample alone', bundle(first, 1, 2, [records.sample])),
      described('a sample of no metrics', bundle(first, 1, 301, [records.empty])),
      described('a farewell', bundle(first, 1, 302, [records.farewell])),
      described('trust', bundle(first, 2, 1, [records.trust])),
      described('a condition', bundle(first, 2, 2, [records.conditions])),
      described('dismissals', bundle(first, 2, 3, [records.dismissals])),
      described('a recap', bundle(first, 2, 4, [records.recap])),
      described('watched nodes', bundle(first, 2, 5, [records.watched])),
      described(
        'capabilities',
        bundle(first, 2, 6, [
          {
            kind: kinds.capabilities,
            payload: encodeCapabilities({ kinds: [0, 12, 1_024], names: ['skips-unknown'] }),
          },
        ]),
      ),
      ...Object.entries(programRecords()).map(([name, published], i) =>
        described(name, bundle(first, 3, 2 + i, published)),
      ),
      described(
        'reports, with the largest numbers',
        bundle(second, Number.MAX_SAFE_INTEGER, Number.MAX_SAFE_INTEGER, [records.report, records.last]),
      ),
      described(
        'records of every kind',
        bundle(second, 3, 128, [
          others.credential,
          others.descriptor,
          others.sample,
          others.trust,
          others.slowSample,
          others.conditions,
          others.report,
        ]),
      ),
    ],
    proofs: [proof(0), proof(1)],
    refused: malformedBundles(),
  };
}
