/** A made-up node, which publishes the state of its machine like a real one: judged by the default rules, and signed. */
import { createHash, type KeyObject, sign } from 'node:crypto';
import {
  appendSignature,
  type BundleRecord,
  decodeBundle,
  type DecodedBundle,
  encodeBundle,
  encodeDescriptor,
  encodeSample,
  encodeSlowSample,
  kinds,
  metricId,
  type NodeId,
  seededRandom,
  signingInputOfBundle,
  toMultiple,
} from '@starling/gossip';
import { type Condition, conditionsKind, type RecordKind } from '@starling/telemetry/records';
import { encodeConditions } from '../../../services/telemetry/src/records/conditions.ts';
import { encodeRecap } from '../../../services/telemetry/src/past/format/recap.ts';
import { recapKind, recapSteps } from '@starling/telemetry/kinds';
import { isReplica, mainMetrics, replicaCpuMetric } from '@starling/contract';
import type { TlsCertificates } from '@starling/runtime/certificates';
import { clusterTagOf, makeCredential } from '../../../services/network/src/certificates/credential.ts';
import { ConditionMonitor } from '../../../services/monitor/src/core/rules/condition-monitor.ts';
import { defaultRules } from '../../../services/monitor/src/core/rules/rules.ts';
import { TimeLeft } from '../../../services/monitor/src/host/forecasts/time-left.ts';
import type { NodeProof } from '../../../services/telemetry/src/view/network-reader.ts';
import { gauge, rounding } from '../../../services/telemetry/src/measuring/reading.ts';
import { keyOfSeed } from '../../support/seeded-key.ts';
import { fastMetrics, Machine } from './made-up-machine.ts';
import type { Reading } from '../../../services/telemetry/src/feature/feature.ts';

/** Neighbours in this list are in different regions. */
export const zones = ['eu-west-1a', 'us-east-2a', 'eu-west-1b', 'us-east-2b'] as const;
const pools = ['postgres', 'api', 'checkout', 'search', 'ingest', 'redis', 'worker', 'edge'] as const;
export const newVersion = '0.2.0';
/** The descriptor is in the first bundle only. */
const descriptorSequence = 1;
const slowSampleInterval = 10;
const dayMs = 86_400_000;
const recapIntervalMs = 600_000;
/** Votes count only while they are fresh. */
const featureRecordIntervalMs = 120_000;

export interface MadeUpNodeOptions {
  /** Its position in the network, from which name, labels and version follow. */
  readonly index: number;
  /** Replaces the name, the labels and the version that follow from `index`. */
  readonly identity?:
    { readonly name: string; readonly zone: string; readonly labels?: MadeUpNode['labels'] } | undefined;
  readonly seed: number;
  readonly cluster: string;
  readonly certificates: TlsCertificates;
  readonly sampleIntervalMs: number;
  /** Unix time. The node was started some days before. */
  readonly nowMs: number;
}

export class MadeUpNode {
  readonly id: NodeId;
  readonly name: string;
  readonly version: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly machine: Machine;
  /** Between 0 and 1, so that not all nodes do the same at once. */
  readonly phase: number;
  /** From when on the machine has its present load. */
  changedAtMs = Number.POSITIVE_INFINITY;
  /** Since when its records arrive late, or not at all. */
  troubledAtMs = Number.POSITIVE_INFINITY;
  hasFailed = false;
  /** Of the packets on its connections. */
  lossRatio = 0;
  /** Changes the machine before each reading. */
  develop: (atMs: number) => void = () => undefined;
  /** Returns the value of a metric at a past time, by metric id. Other metrics have always had about their present value. */
  readonly pastValues = new Map<string, (atMs: number) => number>();
  /** Follows the text of each condition. */
  explanation: string | null = null;
  /** Nodes on different sides of a partition do not reach each other. */
  side = 0;
  publishedAtMs = 0;
  readonly #options: MadeUpNodeOptions;
  readonly #clusterTag: Uint8Array;
  readonly #key: KeyObject;
  readonly #clockOffsetMs: number;
  readonly #monitor = new ConditionMonitor(defaultRules, {
    explain: () => (this.explanation === null ? [] : [this.explanation]),
  });
  readonly #timeLeft = new TimeLeft();
  readonly #featureRecords: ((atMs: number) => BundleRecord)[] = [];
  readonly #receiverReadings: Reading[] = [];
  #featureRecordsAtMs = Number.NEGATIVE_INFINITY;
  #sequence = 0;
  #recapAtMs = Number.NEGATIVE_INFINITY;
  #readings: readonly Reading[] = [];
  /** Null if they are published already. */
  #newConditions: readonly Condition[] | null = null;

  constructor(options: MadeUpNodeOptions) {
    const { index, identity, seed, cluster, nowMs } = options;
    const random = seededRandom(seed * 65_537 + index);
    const row = Math.floor(index / zones.length);
    const zone = zones[index % zones.length] as string;
    const pool = pools[(row + index) % pools.length] as string;
    this.#options = options;
    this.#clusterTag = clusterTagOf(cluster);
    const secret = createHash('sha256').update(`${seed} ${index}`).digest();
    this.#key = keyOfSeed(secret);
    this.id = Buffer.from(this.#key.export({ format: 'jwk' }).x ?? '', 'base64url').toString('hex');
    this.name = identity?.name ?? `${pool}-${zone}-${String(Math.floor(row / pools.length) + 1).padStart(2, '0')}`;
    this.version = identity !== undefined || row % 5 === 0 ? newVersion : '0.1.0';
    const kernel = random() < 0.7 ? '6.8.0-45' : '6.1.0-28';
    this.labels =
      identity === undefined
        ? { region: zone.slice(0, -1), zone, pool, kernel }
        : (identity.labels ?? { zone: `zone-${identity.zone}` });
    this.machine = new Machine(random, Math.round(nowMs - dayMs * (1 + 20 * random())));
    this.phase = random();
    this.#clockOffsetMs = Math.round(20 * (random() - 0.5));
  }

  /** Publishes a record of a feature from now on. */
  addRecord<Value>(kind: RecordKind<Value>, valueAt: (atMs: number) => Value): void {
    this.#featureRecords.push((atMs) => ({ kind: kind.number, payload: kind.encode(valueAt(Math.round(atMs))) }));
  }

  /** Makes the node a sender of notifications. The checksum stands for the address of the receiver. */
  addReceiver(sink: string, checksum: number): void {
    for (const [name, value] of Object.entries({ failing: 0, checksum }))
      this.#receiverReadings.push({
        metric: gauge(`starling.notifications.${name}`, '', rounding.whole, { sink }),
        value,
      });
  }

  /** Reads and judges the machine. Returns whether it has a new condition. */
  measure(atMs: number): boolean {
    this.develop(atMs);
    const ownCpu = { metric: gauge(replicaCpuMetric, '1', rounding.thousandth), value: 0.02 * this.machine.noise };
    this.#readings = [...this.machine.read(atMs), ...this.#receiverReadings, ...(isReplica(this) ? [ownCpu] : [])];
    // The others have no conditions, and judging them would take a third of the time.
    if (atMs < this.changedAtMs) return false;
    if (this.pastValues.size > 0) this.#timeLeft.update(this.#readings, atMs);
    const readings = [...this.#readings, ...this.#timeLeft.readings()];
    const changes = this.#monitor.update(readings, true, { monotonicMs: atMs, wallMs: atMs });
    this.#newConditions = changes?.current ?? this.#newConditions;
    return changes !== null && changes.begun.length > 0;
  }

  /** `isPartitioned`: its view is that of its side. `isComplete`: with the slow metrics. */
  publish(atMs: number, isPartitioned: boolean, isComplete = this.#sequence % slowSampleInterval === 0): DecodedBundle {
    const viewDigest = new Uint8Array(8).fill(isPartitioned ? this.side + 1 : 0);
    const { sampleIntervalMs } = this.#options;
    const { name, version, labels, machine } = this;
    this.measure(atMs);
    const values = this.#readings.map(({ metric, value }) => toMultiple(value, metric));
    const fast = values.slice(0, fastMetrics.length);
    const slow = values.slice(fastMetrics.length);
    const slowMetrics = this.#readings.slice(fastMetrics.length).map(({ metric }) => metric);
    const descriptor = { name, version, labels, metrics: fastMetrics, slowMetrics };
    const records: BundleRecord[] = [
      ...(this.#sequence === 0 ? [{ kind: kinds.descriptor, payload: encodeDescriptor(descriptor) }] : []),
      { kind: kinds.sample, payload: encodeSample({ descriptorSequence, viewDigest, multiples: fast }) },
    ];
    if (isComplete)
      records.push({ kind: kinds.slowSample, payload: encodeSlowSample({ descriptorSequence, multiples: slow }) });
    const recap = this.#recapAt(atMs);
    if (this.#newConditions !== null)
      records.push({ kind: conditionsKind.number, payload: encodeConditions(this.#newConditions) });
    if (recap !== null) records.push({ kind: recapKind.number, payload: recap });
    if (atMs - this.#featureRecordsAtMs >= featureRecordIntervalMs) {
      this.#featureRecordsAtMs = atMs;
      records.push(...this.#featureRecords.map((recordAt) => recordAt(atMs)));
    }
    this.#newConditions = null;
    this.#sequence = Math.max(this.#sequence + 1, Math.round((atMs - machine.startedAtMs) / sampleIntervalMs));
    this.publishedAtMs = atMs;
    const unsigned = encodeBundle({
      ...{ origin: this.id, incarnation: 1, sequence: this.#sequence, lifetimeMs: 1.2 * sampleIntervalMs },
      clusterTag: this.#clusterTag,
      timeMs: Math.round(atMs) + this.#clockOffsetMs,
      records: records.sort((a, b) => a.kind - b.kind),
    });
    const bundle = decodeBundle(appendSignature(unsigned, new Uint8Array(64)), this.id);
    if (!bundle.ok) throw new Error(`The bundle of a made-up node is ${bundle.reason}.`);
    return bundle.value;
  }

  /** Every ten minutes, the last day: quiet until the present load began. */
  #recapAt(atMs: number): Uint8Array | null {
    if (atMs - this.#recapAtMs < recapIntervalMs) return null;
    this.#recapAtMs = atMs;
    const { hour, day } = recapSteps;
    const series = this.#readings.flatMap(({ metric, value }) => {
      const id = metricId(metric);
      const now = id === 'starling.pressure.io.some' ? this.machine.diskWait : value;
      const isKnown = metric.type === 'gauge' || now !== value;
      if (!mainMetrics.some((main) => main === id) || !isKnown || now === undefined) return [];
      const before = metric.type === 'gauge' ? now : 0.1 * now;
      const valuesOf = (step: { readonly seconds: number; readonly max: number }) =>
        Array.from({ length: step.max }, (_, i) => {
          const thenMs = atMs - 1_000 * step.seconds * (step.max - i);
          const swing = id === 'system.cpu.utilization' ? 0.1 : 0.005;
          const wave = 1 + swing * Math.sin((2 * Math.PI * thenMs) / dayMs + 0.7 * i);
          const usual = wave * (thenMs < this.changedAtMs && this.changedAtMs < atMs ? before : now);
          return this.pastValues.get(id)?.(thenMs) ?? usual;
        });
      const ofDay = valuesOf(day);
      return { metric: id, hour: valuesOf(hour), day: ofDay, dayMaxima: ofDay.map((mean) => 1.1 * mean) };
    });
    return encodeRecap({ endMs: Math.round(atMs), lag: 0, series });
  }

  /** Signs its bundles and its credential only when somebody verifies them, because that takes most of the time. */
  sign(proof: NodeProof): NodeProof {
    const { certificates } = this.#options;
    const credential = makeCredential({ ...certificates, clusterTag: this.#clusterTag, nodeId: this.id });
    const bundles = proof.bundles.map((bundle) => {
      const bytes = Buffer.from(bundle.bytes, 'base64');
      bytes.set(sign(null, signingInputOfBundle(bytes), this.#key), bytes.length - 64);
      return { ...bundle, bytes: bytes.toString('base64') };
    });
    return { ...proof, bundles, credential: Buffer.from(credential).toString('base64') };
  }
}
