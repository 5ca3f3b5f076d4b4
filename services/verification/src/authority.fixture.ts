/** A certificate authority, and signed records of nodes under it, for tests. */
import 'reflect-metadata';
import { getPublicKeyAsync, signAsync } from '@noble/ed25519';
import {
  BasicConstraintsExtension,
  ExtendedKeyUsageExtension,
  SubjectAlternativeNameExtension,
  X509Certificate,
  X509CertificateGenerator,
} from '@peculiar/x509';
import type { MetricInfo, NodeSummary, RecordResponse, TrustResponse } from '@starling/contract';
import {
  encodeBundle,
  encodeCredential,
  encodeDescriptor,
  encodeSample,
  encodeSlowSample,
  fromMultiple,
  kinds,
  metricId,
  signingInputOfUnsignedBundle,
  signingInputOfUnsignedCredential,
  appendSignature,
  toHex,
  type BundleRecord,
} from '@starling/gossip';
import { encodeRecap } from '../../telemetry/src/past/format/recap.ts';
import { incrementKind, type Recap, recapKind, telemetryKinds } from '@starling/telemetry/kinds';
import type { Increment } from '../../telemetry/src/past/format/increment.ts';
import type { RecordCheckInput } from './record-check.ts';
import { webClusterTagOf } from './signature-check.ts';

export const cluster = 'test';
export const nowMs = Date.parse('2026-11-24T12:00:00Z');
const hour = 3_600_000;
const p256 = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' } as const;
const serverAuth = '1.3.6.1.5.5.7.3.1';
const clientAuth = '1.3.6.1.5.5.7.3.2';

export interface FixtureAuthority {
  readonly certificate: X509Certificate;
  readonly keys: CryptoKeyPair;
}

/** Deviations from a sound credential. */
export interface CredentialOverrides {
  readonly uris?: readonly string[];
  readonly usages?: readonly string[];
  readonly isAuthority?: boolean;
  readonly leafUntilMs?: number;
  readonly credentialUntilMs?: number;
  readonly credentialCluster?: string;
  readonly vouchesFor?: string;
  readonly algorithm?: 'P-256' | 'Ed25519';
  readonly intermediates?: readonly X509Certificate[];
}

const generateKeys = (algorithm: 'P-256' | 'Ed25519' = 'P-256') =>
  crypto.subtle.generateKey(algorithm === 'P-256' ? p256 : { name: 'Ed25519' }, true, [
    'sign',
    'verify',
  ]) as Promise<CryptoKeyPair>;

/** Self-signed, or issued by `parent`. An `impostor` has the certificate of a leaf, and issues nevertheless. */
export async function makeAuthority(
  subject: string,
  parent?: FixtureAuthority,
  kind: 'authority' | 'impostor' = 'authority',
): Promise<FixtureAuthority> {
  const keys = await generateKeys();
  const common = {
    serialNumber: '01',
    notBefore: new Date(nowMs - hour),
    notAfter: new Date(nowMs + 24 * hour),
    signingAlgorithm: p256,
    extensions: [new BasicConstraintsExtension(kind === 'authority', undefined, true)],
  };
  const certificate = await (parent === undefined
    ? X509CertificateGenerator.createSelfSigned({ ...common, name: subject, keys })
    : X509CertificateGenerator.create({
        ...common,
        subject,
        issuer: parent.certificate.subject,
        publicKey: keys.publicKey,
        signingKey: parent.keys.privateKey,
      }));
  return { certificate, keys };
}

export interface CheckFixture extends RecordCheckInput {
  /** The node and its metrics, as an honest gateway describes them. */
  readonly status: NodeSummary;
  readonly metrics: ReadonlyMap<string, MetricInfo>;
  /** Signs another bundle of the node. */
  readonly signBundle: (
    sequence: number,
    timeMs: number,
    records: readonly BundleRecord[],
  ) => Promise<RecordResponse['bundles'][number]>;
}

/** The input of `checkRecord` for a new node. It is sound except for `overrides`. */
export async function createCheckInput(
  root: FixtureAuthority,
  issuer: FixtureAuthority = root,
  overrides: CredentialOverrides = {},
  predecessor?: Recap['predecessor'],
  increment?: Increment,
): Promise<CheckFixture> {
  const secret = crypto.getRandomValues(new Uint8Array(32));
  const publicKey = await getPublicKeyAsync(secret);
  const nodeId = toHex(publicKey);
  const credential = await makeCredential(issuer, nodeId, overrides);
  const metrics = [
    { name: 'system.cpu.utilization', attributes: {}, unit: '1', type: 'gauge' as const, exponent: -4 },
    { name: 'system.memory.usage', attributes: {}, unit: 'By', type: 'gauge' as const, exponent: 0 },
  ];
  const slowMetrics = [
    {
      name: 'system.filesystem.utilization',
      attributes: { 'system.filesystem.mountpoint': '/var' },
      unit: '1',
      type: 'gauge' as const,
      exponent: -2,
    },
  ];
  const signBundle = async (sequence: number, timeMs: number, records: readonly BundleRecord[]) => {
    const unsigned = encodeBundle({
      clusterTag: await webClusterTagOf(cluster),
      origin: nodeId,
      incarnation: 1,
      sequence,
      timeMs,
      lifetimeMs: 60,
      records,
    });
    const bytes = appendSignature(unsigned, await signAsync(signingInputOfUnsignedBundle(unsigned), secret));
    return { bytes: toBase64(bytes), incarnation: 1, sequence, kinds: records.map(({ kind }) => kind), ageSeconds: 0 };
  };
  const introduction = await signBundle(1, nowMs - 5_000, [
    { kind: kinds.credential, payload: credential },
    {
      kind: kinds.descriptor,
      payload: encodeDescriptor({ name: 'node-1', version: '0.1.0', labels: {}, metrics, slowMetrics }),
    },
    { kind: kinds.slowSample, payload: encodeSlowSample({ descriptorSequence: 1, multiples: [97] }) },
  ]);
  const series = { metric: 'system.cpu.utilization', hour: [0.25, undefined, 0.5], day: [], dayMaxima: [] };
  const history = await signBundle(8, nowMs - 1_000, [
    {
      kind: recapKind.number,
      payload: encodeRecap({ endMs: nowMs - 2_000, lag: 3, ...(predecessor && { predecessor }), series: [series] }),
    },
  ]);
  const sample = await signBundle(9, nowMs, [
    {
      kind: kinds.sample,
      payload: encodeSample({ descriptorSequence: 1, viewDigest: new Uint8Array(8), multiples: [1_234, undefined] }),
    },
    ...(increment === undefined ? [] : [{ kind: incrementKind.number, payload: incrementKind.encode(increment) }]),
  ]);
  const shown = shownAs(nodeId, {
    'system.cpu.utilization': fromMultiple(1_234, metrics[0] as (typeof metrics)[number]),
    'system.memory.usage': null,
    'system.filesystem.utilization{system.filesystem.mountpoint="/var"}': 0.97,
  });
  const definitions = [...metrics, ...slowMetrics].map(
    ({ name, attributes, unit, type }, i) =>
      [metricId({ name, attributes }), { name, attributes, unit, type, slow: i >= metrics.length }] as const,
  );
  const record: RecordResponse = {
    asOf: { node: '0'.repeat(64), name: 'node-0', time: new Date(nowMs).toISOString() },
    id: nodeId,
    cluster,
    bundles: [sample, history, introduction],
    credential: toBase64(credential),
    equivocation: null,
  };
  return {
    nodeId,
    cluster,
    record,
    trust: trustIn(root),
    status: shown,
    metrics: new Map(definitions),
    recordKinds: telemetryKinds,
    signBundle,
    nowMs,
  };
}

/** The node of `createCheckInput` as the page shows it. */
function shownAs(id: string, values: NodeSummary['values']): NodeSummary {
  return {
    id,
    name: 'node-1',
    version: '0.1.0',
    labels: {},
    state: 'alive',
    stateSinceSeconds: 60,
    ageSeconds: 0.5,
    incarnation: 1,
    sequence: 9,
    hops: 1,
    via: null,
    values,
    sampleTime: new Date(nowMs).toISOString(),
    slowSampleTime: new Date(nowMs - 5_000).toISOString(),
    view: '00',
  };
}

export function trustIn(...roots: readonly FixtureAuthority[]): TrustResponse {
  return { roots: roots.map(({ certificate }) => ({ fingerprint: '', pem: certificate.toString('pem') })) };
}

async function makeCredential(
  issuer: FixtureAuthority,
  nodeId: string,
  overrides: CredentialOverrides,
): Promise<Uint8Array> {
  const algorithm = overrides.algorithm ?? 'P-256';
  const keys = await generateKeys(algorithm);
  const uris = overrides.uris ?? [`spiffe://${cluster}/node/${nodeId}`];
  const untilMs = overrides.leafUntilMs ?? nowMs + hour;
  const leaf = await X509CertificateGenerator.create({
    serialNumber: '02',
    subject: 'CN=leaf',
    issuer: issuer.certificate.subject,
    notBefore: new Date(nowMs - hour),
    notAfter: new Date(untilMs),
    signingAlgorithm: p256,
    publicKey: keys.publicKey,
    signingKey: issuer.keys.privateKey,
    extensions: [
      new BasicConstraintsExtension(overrides.isAuthority ?? false),
      new ExtendedKeyUsageExtension([...(overrides.usages ?? [serverAuth, clientAuth])]),
      new SubjectAlternativeNameExtension(uris.map((value) => ({ type: 'url' as const, value }))),
    ],
  });
  const chain = [leaf, ...(overrides.intermediates ?? [])].map((certificate) => new Uint8Array(certificate.rawData));
  const unsigned = encodeCredential({
    clusterTag: await webClusterTagOf(overrides.credentialCluster ?? cluster),
    nodeId: overrides.vouchesFor ?? nodeId,
    notBeforeS: (nowMs - hour) / 1_000,
    notAfterS: (overrides.credentialUntilMs ?? untilMs) / 1_000,
    chain,
  });
  const message = signingInputOfUnsignedCredential(unsigned).slice();
  return appendSignature(
    unsigned,
    new Uint8Array(
      await crypto.subtle.sign(algorithm === 'P-256' ? p256 : { name: 'Ed25519' }, keys.privateKey, message),
    ),
  );
}

export function toBase64(bytes: Uint8Array): string {
  return btoa(String.fromCharCode(...bytes));
}
