/** Signed bundles as an origin would make them, for attacks, plans and tests. */
import {
  appendSignature,
  type BundleRecord,
  type Descriptor,
  encodeBundle,
  encodeDescriptor,
  encodeSample,
  type KindRole,
  kinds,
  signingInputOfUnsignedBundle,
} from '@starling/gossip';
import { clusterTag, toyCredential, type ToyKey, toySign } from './toy-crypto.ts';

export interface SignedBundleOptions {
  readonly incarnation?: number;
  readonly sequence: number;
  /** Wall time that the bundle states, milliseconds since 1970. */
  readonly timeMs: number;
  /** By default that of an origin that publishes a sample every second, or ten minutes without a sample. */
  readonly lifetimeMs?: number;
  readonly records: readonly BundleRecord[];
}

/** A bundle of this origin. `sign` replaces the origin's own signature. */
export function signedBundle(
  { id, publicKey }: Pick<ToyKey, 'id' | 'publicKey'>,
  { incarnation = 1, lifetimeMs, ...draft }: SignedBundleOptions,
  sign = (message: Uint8Array): Uint8Array => toySign(publicKey, message),
): Uint8Array {
  const hasSample = draft.records.some(({ kind }) => kind === kinds.sample);
  const unsigned = encodeBundle({
    clusterTag,
    origin: id,
    incarnation,
    lifetimeMs: lifetimeMs ?? (hasSample ? 1_200 : 600_000),
    ...draft,
  });
  return appendSignature(unsigned, sign(signingInputOfUnsignedBundle(unsigned)));
}

export const credentialRecord = (key: ToyKey): BundleRecord => ({
  kind: kinds.credential,
  payload: toyCredential(key),
});
export const descriptorRecord = (
  name: string,
  metrics: Descriptor['metrics'],
  labels: Descriptor['labels'] = {},
): BundleRecord => ({
  kind: kinds.descriptor,
  payload: encodeDescriptor({ name, version: 'sim', labels, metrics, slowMetrics: [] }),
});
/** A sample with one metric, as a multiple of its smallest unit. */
export const sampleRecord = (multiple: number): BundleRecord => ({
  kind: kinds.sample,
  payload: encodeSample({ descriptorSequence: 1, viewDigest: new Uint8Array(8), multiples: [multiple] }),
});

/** The metrics of simulated nodes: gauges that count in thousandths. */
export function gauges(count: number): Descriptor['metrics'] {
  return Array.from({ length: count }, (_, i) => ({
    name: `m${i}`,
    attributes: {},
    unit: '1',
    type: 'gauge' as const,
    exponent: -3,
  }));
}

/** The kinds of a made-up application, one for each role that the publisher treats specially. */
export const roleKinds = { faults: 6, steady: 9, archive: 64 } as const;

export const kindRoles: ReadonlyMap<number, KindRole> = new Map([
  [roleKinds.faults, 'faults'],
  [roleKinds.steady, 'steady'],
  [roleKinds.archive, 'archive'],
]);
