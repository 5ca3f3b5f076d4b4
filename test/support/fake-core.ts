import {
  type Descriptor,
  type EngineEvent,
  type NodeId,
  type SlowSample,
  type StoredBundle,
  appendSignature,
  decodeBundle,
  encodeBundle,
  encodeDescriptor,
  encodeSample,
  encodeSlowSample,
  encodeTrust,
  kinds,
} from '@starling/gossip';
import { type Condition, conditionsKind } from '@starling/telemetry/records';
import { encodeConditions } from '../../services/telemetry/src/records/conditions.ts';
import { encodeRecap } from '../../services/telemetry/src/past/format/recap.ts';
import { recapKind, type Recap } from '@starling/telemetry/kinds';

export interface MergedRecords {
  readonly origin: NodeId;
  readonly incarnation?: number;
  readonly sequence: number;
  readonly descriptor?: Descriptor;
  readonly sample?: { readonly descriptorSequence: number; readonly multiples: readonly (number | undefined)[] };
  readonly slowSample?: SlowSample;
  readonly roots?: readonly Uint8Array[];
  readonly conditions?: readonly Condition[];
  readonly recap?: Recap;
  /** Further records, of higher kinds than those above. */
  readonly records?: readonly { readonly kind: number; readonly payload: Uint8Array }[];
  /** By the clock of the origin. */
  readonly timeMs?: number;
  /** Null for records of the node itself. */
  readonly via: NodeId | null;
  readonly hops?: number;
  readonly ageMs?: number;
}

/** Stands in for the core in tests of the view: it holds bundles without verifying them. */
export class FakeCore {
  readonly #bundles = new Map<NodeId, readonly StoredBundle[]>();

  /** The current bundles of a node, newest first. */
  bundlesOf(origin: NodeId): readonly StoredBundle[] {
    return this.#bundles.get(origin) ?? [];
  }

  /** Merges a bundle with these records, and returns the event. */
  merge(options: MergedRecords, nowMs: number): Extract<EngineEvent, { type: 'bundle-merged' }> {
    const { origin, incarnation = 1, sequence, via, hops = 2, ageMs = 40, timeMs = 1 } = options;
    const records: { kind: number; payload: Uint8Array }[] = [];
    if (options.descriptor !== undefined)
      records.push({ kind: kinds.descriptor, payload: encodeDescriptor(options.descriptor) });
    if (options.sample !== undefined)
      records.push({
        kind: kinds.sample,
        payload: encodeSample({ ...options.sample, viewDigest: new Uint8Array(8).fill(0xab) }),
      });
    if (options.roots !== undefined) records.push({ kind: kinds.trust, payload: encodeTrust(options.roots) });
    if (options.slowSample !== undefined)
      records.push({ kind: kinds.slowSample, payload: encodeSlowSample(options.slowSample) });
    if (options.conditions !== undefined)
      records.push({ kind: conditionsKind.number, payload: encodeConditions(options.conditions) });
    if (options.recap !== undefined) records.push({ kind: recapKind.number, payload: encodeRecap(options.recap) });
    records.push(...(options.records ?? []));
    const draft = { clusterTag: new Uint8Array(8), origin, incarnation, sequence, timeMs, lifetimeMs: 30, records };
    const decoding = decodeBundle(appendSignature(encodeBundle(draft), new Uint8Array(64)));
    if (!decoding.ok) throw new Error(`the bundle of the test is ${decoding.reason}`);
    const { value: bundle } = decoding;
    const remaining = this.bundlesOf(origin)
      .filter((older) => older.bundle.incarnation === incarnation)
      .map((older) => ({ ...older, currentKinds: older.currentKinds.filter((kind) => !bundle.has(kind)) }))
      .filter(({ currentKinds }) => currentKinds.length > 0);
    const stored = { bundle, hops, createdAtMs: nowMs - ageMs, currentKinds: bundle.kinds };
    this.#bundles.set(
      origin,
      [...remaining, stored].sort((a, b) => b.bundle.sequence - a.bundle.sequence),
    );
    const path = via === null ? 'own' : 'eager';
    return { type: 'bundle-merged', origin, bundle, kinds: bundle.kinds, dropped: [], via, hops, ageMs, path };
  }
}
