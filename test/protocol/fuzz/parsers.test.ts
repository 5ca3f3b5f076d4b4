/** Fuzzes every parser of external bytes or text. They return a verdict and never throw. */
import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { clientErrorResponse, hostName, isLoopbackName, problemFromError, soleUri } from '@starling/contract';
import {
  decodeBundle,
  decodeCapabilities,
  decodeCertificate,
  decodeCredential,
  decodeDescriptor,
  decodeBundleReferences,
  decodeNodeIds,
  decodeSample,
  decodeSlowSample,
  decodeTrust,
  encodeCapabilities,
  encodeDescriptor,
  encodeBundleReferences,
  encodeNodeIds,
  encodeSample,
  encodeSlowSample,
  encodeTrust,
  fromHex,
  isClusterName,
  isNodeId,
  isSignatureWellFormed,
  parseSpiffeId,
  peekBundle,
} from '@starling/gossip';
import { recordKinds } from '@starling/monitor/record-kinds';
import { describe, expect, it } from 'vitest';
import { randomBytes } from '../../../services/gossip/src/state/random.ts';
import { decodeMessage } from '../../../services/gossip/src/format/codec.ts';
import { clusterTagOf, verifyCredential } from '../../../services/network/src/certificates/credential.ts';
import { TrustedRoots } from '../../../services/runtime/src/certificates/trusted-roots.ts';
import { createSignatureVerifier } from '../../../services/network/src/identity/verify-signature.ts';
import { parsePrometheusText } from '../../../services/telemetry/src/measuring/prometheus-text.ts';
import {
  decodeListAnswer,
  decodeQuestion,
  decodeValuesAnswer,
} from '../../../services/telemetry/src/past/query/payloads.ts';
import { readFilter } from '../../../services/telemetry/src/past/query/label-filter.ts';
import { valuesQuestion } from '../vectors/series-vectors.ts';
import { fuzzRandom, mutate, runCount } from './mutation.ts';

const vectors = <T>(name: string) =>
  JSON.parse(readFileSync(join(import.meta.dirname, '..', 'vectors', name), 'utf8')) as T;
const bytesOf = (hex: string) => fromHex(hex) as Uint8Array;
const credentialFile = vectors<{ cluster: string; nowMs: number; root: string; credentials: { bytes: string }[] }>(
  'credentials.json',
);
const roots = new TrustedRoots([new X509Certificate(bytesOf(credentialFile.root))]);
const context = {
  roots,
  cluster: credentialFile.cluster,
  clusterTag: clusterTagOf(credentialFile.cluster),
  acceptsShared: true,
  wallMs: credentialFile.nowMs,
};

const messages = vectors<{ bytes: string }[]>('messages.json').map(({ bytes }) => bytesOf(bytes));
const bundles = vectors<{ bundles: { bytes: string }[] }>('records.json').bundles.map(({ bytes }) => bytesOf(bytes));
const credentials = credentialFile.credentials.map(({ bytes }) => bytesOf(bytes));
const certificates = credentials.flatMap((bytes) => decodeCredential(bytes)?.chain ?? []);
const metric = { name: 'a.b', attributes: { c: 'd', e: 'By' }, unit: 'By', type: 'gauge' as const, exponent: -3 };
const bare = { ...metric, attributes: {} };
const seriesPayloads = vectors<{ payloads: { bytes: string }[] }>('series.json').payloads.map(({ bytes }) =>
  bytesOf(bytes),
);

/** Parsers with valid inputs. */
const parsers: Readonly<Record<string, readonly [(bytes: Uint8Array) => unknown, readonly Uint8Array[]]>> = {
  message: [decodeMessage, messages],
  bundle: [(bytes) => [peekBundle(bytes), decodeBundle(bytes)], bundles],
  credential: [decodeCredential, credentials],
  certificate: [decodeCertificate, certificates],
  descriptor: [
    decodeDescriptor,
    [encodeDescriptor({ name: 'n', version: 'v', labels: { a: 'b', c: 'd' }, metrics: [metric], slowMetrics: [bare] })],
  ],
  sample: [
    decodeSample,
    [encodeSample({ descriptorSequence: 3, viewDigest: new Uint8Array(8), multiples: [1, undefined, -5, 2 ** 40] })],
  ],
  'slow sample': [decodeSlowSample, [encodeSlowSample({ descriptorSequence: 3, multiples: [1, undefined, -5] })]],
  'Prometheus text': [
    (bytes) => [...parsePrometheusText(Buffer.from(bytes).toString(), () => true)],
    [
      '# HELP t x\n# TYPE t histogram\nt_bucket{le="+Inf"} 2 17\nt_sum -1.5e-3\nt_count 2\n',
      '# TYPE a counter\na{b="\\"\\n\\\\",c="d",} NaN\na_total 3\n',
    ].map((text) => Buffer.from(text)),
  ],
  ...Object.fromEntries(
    recordKinds.map((kind) => {
      const parse = (bytes: Uint8Array) => {
        const value = kind.decode(bytes);
        return value === null ? null : JSON.stringify(kind.toJson?.(value) ?? value);
      };
      return [`${kind.name} record`, [parse, kind.examples.map((example) => kind.encode(example))] as const];
    }),
  ),
  'question about series': [decodeQuestion, seriesPayloads],
  'answer about series': [
    (bytes) => [decodeValuesAnswer(bytes, valuesQuestion), decodeListAnswer(bytes)],
    seriesPayloads,
  ],
  'filter of labels': [(bytes) => readFilter(Buffer.from(bytes).toString()), [Buffer.from('a=b*, c.d="e,\\"f"')]],
  'capability record': [decodeCapabilities, [encodeCapabilities({ kinds: [0, 1_024], names: ['a', 'b'] })]],
  trust: [decodeTrust, [encodeTrust([new Uint8Array(32), new Uint8Array(32).fill(4)])]],
  'list of dismissals': [
    decodeBundleReferences,
    [
      encodeBundleReferences(
        ['0a', 'b0'].map((byte) => ({ nodeId: byte.repeat(32), incarnation: 1, sequence: 2 ** 40 })),
      ),
    ],
  ],
  'list of node ids': [decodeNodeIds, [encodeNodeIds(['0a'.repeat(32), 'b0'.repeat(32)])]],
  signature: [
    (bytes) => isSignatureWellFormed(bytes.subarray(0, 32), bytes.subarray(32)),
    [randomBytes(fuzzRandom(1), 96)],
  ],
};

describe.each(Object.entries(parsers))('the parser of a %s', (name, [parse, corpus]) => {
  it('never throws', () => {
    const random = fuzzRandom(name.length * 31);
    for (let i = 0; i < runCount(4_000); i++) {
      const bytes =
        random() < 0.1
          ? randomBytes(random, Math.floor(random() * 300))
          : mutate(random, corpus[i % corpus.length] as Uint8Array, corpus);
      try {
        parse(bytes);
      } catch (error) {
        throw new Error(`${name} ${Buffer.from(bytes).toString('hex')}`, { cause: error });
      }
    }
  });
});

it('a damaged credential is never admitted', () => {
  const random = fuzzRandom(7);
  const sound = credentials.slice(0, 5);
  for (const bytes of sound) expect(verifyCredential(bytes, context).ok).toBe(true);
  for (let i = 0; i < runCount(800); i++) {
    const bytes = mutate(random, sound[i % sound.length] as Uint8Array, sound);
    const isSound = sound.some((one) => Buffer.compare(one, bytes) === 0);
    if (!isSound) expect(verifyCredential(bytes, context).ok, Buffer.from(bytes).toString('hex')).toBe(false);
  }
});

it('a damaged signature is never valid and never breaks the verifier', async () => {
  const random = fuzzRandom(8);
  const verify = createSignatureVerifier();
  const signatures =
    vectors<{ publicKey: string; message: string; signature: string; valid: boolean }[]>('signatures.json');
  for (let i = 0; i < runCount(600); i++) {
    const { publicKey, message, signature } = signatures[i % signatures.length] as (typeof signatures)[number];
    const damaged = mutate(random, bytesOf(signature), [randomBytes(random, 64)]);
    if (Buffer.from(damaged).toString('hex') !== signature)
      expect(await verify(bytesOf(publicKey), bytesOf(message), damaged)).toBe(false);
  }
});

/** Texts that often break parsers. */
const texts = [
  'URI:spiffe://a/node/b, DNS:x',
  'spiffe://cluster/leaf/name',
  'localhost:80',
  '[::1]:9',
  '127.0.0.1',
  '__proto__',
  'constructor',
  '\u0000',
  '😀',
  '"',
  ', ',
  '%',
  ':',
  '/',
  '',
  ' ',
  '\n',
  'ERR_HTTP_REQUEST_TIMEOUT',
];

it('names, URIs and problems of the contract accept any text', () => {
  const random = fuzzRandom(9);
  for (let i = 0; i < runCount(4_000); i++) {
    let text = '';
    for (let parts = Math.floor(random() * 5); parts >= 0; parts--) text += texts[Math.floor(random() * texts.length)];
    if (random() < 0.3) text = Buffer.from(randomBytes(random, 40)).toString('latin1');
    soleUri(text);
    parseSpiffeId(text);
    isClusterName(text);
    isNodeId(text);
    isLoopbackName(hostName(text) ?? text);
    expect(clientErrorResponse(text)).toMatch(/^HTTP\/1\.1 4\d\d [ -~]+\r\n/);
    for (const error of [
      text,
      new Error(text),
      Object.assign(new Error(text), { statusCode: text }),
      Object.assign(new Error(text), { statusCode: i % 700 }),
      null,
      undefined,
      i,
    ]) {
      const { status } = problemFromError(error, text);
      expect(status >= 400 && status < 600).toBe(true);
    }
  }
});
