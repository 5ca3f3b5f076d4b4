/**
 * Publishes the records of this node: sample (its heartbeat), descriptor, credential, application reports and farewell. All that
 * is pending goes into one bundle, which is numbered, encoded, signed and then passes the same admission as bundles of others
 * (docs/develop/architecture.md, "The path of a record").
 */
import type { KindRole } from '../config.ts';
import { type BundleRecord, isVolatileKind, kinds } from '../format/bundle.ts';
import { encodeCapabilities, protocolCapabilities } from '../format/capabilities.ts';
import { type Descriptor, encodeDescriptor, type MetricDefinition } from '../format/descriptor.ts';
import { encodeSample, encodeSlowSample, toMultiple } from '../format/sample.ts';
import type { SubmittedRecord } from '../input.ts';
import { limits, republishIntervalMs } from '../limits.ts';
import { ownCapabilities } from '../state/capabilities.ts';
import type { Context } from '../state/context.ts';
import { totalBytes } from '../state/stored-bundle.ts';
import { AnswerPlanner } from './answer-planner.ts';
import { BundleSigner } from './bundle-signer.ts';
import { type MeasuredValues, SampleChanges } from './notable-change.ts';
import type { Outbox } from './outbox.ts';
import type { WatchedNodes } from './watched-nodes.ts';

/** Room for the header of a bundle, its signature, and kind and length of each record. */
const bundleOverheadBytes = 512;
/** Kinds that the driver submits, beside application reports. */
const submittedKinds: ReadonlySet<number> = new Set([kinds.trust, kinds.dismissals]);
/** The budget for all reports of one origin (PROTOCOL 8.8). */
const maxReportBytes = limits.maxOriginBytes - 2 * limits.maxBundleBytes;
/** Kinds of an origin that applications cannot use. */
const reservedKinds = 11;
/** The driver samples up to a tenth later than the interval says, and measuring takes a moment. */
const maxSampleDelay = 1.2;
/** Measurements between two slow samples (PROTOCOL 4.7). */
const slowSampleEvery = 10;
/** A sample in which every metric takes the most bytes. */
const maxSampleBytes = 8 + 8 + 2 + limits.maxMetrics / 8 + limits.maxMetrics * 8;

/** What the application may submit, after room has been set aside for the trust record and the dismissals. */
export const submissionLimits = {
  totalBytes: maxReportBytes - (1 + limits.maxRoots * 32) - (1 + limits.maxDismissals * 48),
  /** A larger payload could not share a bundle with a sample, and would stay pending forever. */
  payloadBytes: limits.maxBundleBytes - maxSampleBytes - bundleOverheadBytes,
  kinds: limits.maxKindsPerOrigin - reservedKinds - 2,
} as const;

function toMultiples(values: MeasuredValues, metrics: readonly MetricDefinition[]): MeasuredValues {
  return metrics.map((metric, i) => toMultiple(values[i], metric));
}

export interface PublisherListener {
  /** Takes a signed bundle to admission. */
  onPublished(bytes: Uint8Array): void;
  /** Takes a signed live sample or live record to the readers (PROTOCOL 8.17). */
  onLiveBundle(bytes: Uint8Array): void;
  canSendLiveRecords(): boolean;
  /** A condition of this node has begun, has ended or has another severity. */
  onConditionsChanged(): void;
}

export class Publisher {
  readonly #context: Context;
  readonly #outbox: Outbox;
  readonly #watchedNodes: WatchedNodes;
  readonly #listener: PublisherListener;
  readonly #answers: AnswerPlanner;
  readonly #signer: BundleSigner;
  #descriptor: Descriptor;
  /** Payloads by kind for the next bundle, in the order in which they became pending. */
  readonly #pending = new Map<number, Uint8Array>();
  /** The newest submitted records by kind, for republishing. */
  readonly #latestRecords = new Map<number, Uint8Array>();
  /** The pending kinds that may wait for a sample that has another reason. */
  readonly #routineKinds = new Set<number>();
  #changes: SampleChanges;
  /** Reports that a fragmented origin has yet to repeat. Starting again before the set is empty might never finish. */
  readonly #uncompactedKinds = new Set<number>();
  #descriptorSequence = 0;
  #lastConflictAtMs = Number.NEGATIVE_INFINITY;
  /** Negative infinity after a renewal of the credential. */
  #republishedAtMs = 0;
  #sampledAtMs = Number.NEGATIVE_INFINITY;
  /** When this node last published a sample, or skipped a sample because it rests. */
  #turnAtMs = Number.NEGATIVE_INFINITY;
  #slowSampledAtMs = Number.NEGATIVE_INFINITY;
  /** The newest ones that were not published. */
  #slowValues: MeasuredValues | undefined;
  #slowMeasuredAtMs = 0;
  #phase: 'running' | 'leaving' | 'left' = 'running';
  #farewell: Uint8Array = new Uint8Array(0);
  /** Whether the next measurement answers a roll call or a scrape, and must therefore be published. */
  #isAnswerDue = false;

  constructor(context: Context, outbox: Outbox, watchedNodes: WatchedNodes, listener: PublisherListener) {
    this.#context = context;
    this.#outbox = outbox;
    this.#watchedNodes = watchedNodes;
    this.#listener = listener;
    this.#answers = new AnswerPlanner(context);
    this.#signer = new BundleSigner(context);
    this.#descriptor = context.config.descriptor;
    this.#changes = new SampleChanges(this.#descriptor);
    this.#republishAll();
  }

  setDescriptor(descriptor: Descriptor): void {
    this.#descriptor = descriptor;
    this.#changes = new SampleChanges(descriptor);
    this.#slowValues = undefined;
    this.#pending.set(kinds.descriptor, encodeDescriptor(descriptor));
  }

  renewCredential(credential: Uint8Array): void {
    this.#context.credential = credential;
    this.#pending.set(kinds.credential, credential);
    // A node that does not trust the old credential refuses its bundle, with all other records in it.
    this.#republishedAtMs = Number.NEGATIVE_INFINITY;
  }

  /** Publishes trust records, dismissals and application reports with the next sample, unless they are urgent. */
  submitRecords(records: readonly SubmittedRecord[]): void {
    for (const record of records) {
      if (record.isLive === true && this.#listener.canSendLiveRecords()) this.#publishLive(record);
      else this.#submit(record);
    }
  }

  #submit({ kind, payload, isUrgent = false, isRoutine = false }: SubmittedRecord): void {
    const role = this.#roleOf(kind);
    if (role === undefined) return;
    const isNew = !this.#latestRecords.has(kind);
    if (payload.length > submissionLimits.payloadBytes) {
      this.#context.reportLimitReached('maxBundleBytes');
    } else if (isNew && this.#latestRecords.size >= limits.maxKindsPerOrigin - reservedKinds) {
      this.#context.reportLimitReached('maxKindsPerOrigin');
    } else {
      if (!isRoutine) this.#routineKinds.delete(kind);
      else if (!this.#pending.has(kind)) this.#routineKinds.add(kind);
      this.#latestRecords.set(kind, payload);
      this.#pending.set(kind, payload);
      if (role === 'faults' && (isUrgent || !this.#context.maySaveWork)) this.#listener.onConditionsChanged();
      if (isUrgent) this.#publishUrgent(kind, payload);
    }
  }

  /** Returns undefined for a kind that the driver must not submit. */
  #roleOf(kind: number): KindRole | undefined {
    const isReport = submittedKinds.has(kind) || (kind >= kinds.firstReport && kind < kinds.end);
    return this.#context.config.kindRoles?.get(kind) ?? (isReport ? 'report' : undefined);
  }

  get #hasPendingFaults(): boolean {
    return [...this.#pending.keys()].some((kind) => this.#roleOf(kind) === 'faults');
  }

  /** The record stays pending until the first sample is admitted, which brings the node's descriptor and credential. */
  #publishUrgent(kind: number, payload: Uint8Array): void {
    const { origins, config } = this.#context;
    const hasAppeared = this.#sampledAtMs > Number.NEGATIVE_INFINITY && origins.get(config.self) !== undefined;
    if (this.#phase !== 'running' || !hasAppeared) return;
    this.#pending.delete(kind);
    if (!this.#publish(kind, payload)) this.#pending.set(kind, payload);
  }

  /** Unless this node is live, a whole number of measurements fits in a sample interval. */
  get measurementIntervalMs(): number {
    const { sampleIntervalMs } = this.#watchedNodes;
    const liveIntervalMs = this.#context.slowdown.factor * limits.liveIntervalMs;
    if (this.#context.isLive) return Math.max(liveIntervalMs, this.#watchedNodes.awakeIntervalMs);
    if (this.#context.isIdle) return sampleIntervalMs;
    return sampleIntervalMs / Math.max(1, Math.ceil(sampleIntervalMs / limits.maxMeasurementIntervalMs));
  }

  /** Publishes the values if a sample is due, or if conditions changed. `slowValues` are undefined when they were not read. */
  onSampled(viewDigest: Uint8Array, values: MeasuredValues, slowValues?: MeasuredValues): void {
    this.#slowValues = slowValues ?? this.#slowValues;
    const { nowMs, isCalm, isLive, scrapePace } = this.#context;
    if (slowValues !== undefined) this.#slowMeasuredAtMs = nowMs;
    if (scrapePace.update(nowMs)) this.#pending.set(kinds.capabilities, this.#capabilities());
    this.#changes.onMeasured({ viewDigest, values, slowValues }, nowMs);
    const paceMs = isCalm && !isLive ? scrapePace.ofNetwork(protocolCapabilities.sparse) : 0;
    const isSparse = paceMs > 0;
    if (this.#context.rest.isActive) this.#publishWhileResting(values, viewDigest);
    else if (isSparse ? this.#isSparseSampleDue(paceMs) : this.#isSampleDue || this.#hasNews)
      this.#publishSample(values, viewDigest, isSparse ? limits.calmIntervalMs : this.#watchedNodes.sampleIntervalMs);
    else if (isLive) this.#publishLiveSample(values, viewDigest);
    this.#context.slowdown.recover(nowMs);
  }

  /** Uses the first turn of each minute, the last turn within the pace, and any turn at which a record waits (PROTOCOL 8.20). */
  #publishWhileResting(values: MeasuredValues, viewDigest: Uint8Array): void {
    if (!this.#isSampleDue && !this.#hasNews) return;
    const { nowMs, scrapePace } = this.#context;
    this.#turnAtMs = nowMs;
    const paceMs = scrapePace.ofNetwork(protocolCapabilities.rests);
    const isPaced = paceMs < limits.calmIntervalMs;
    const isLastTurn = nowMs + this.#watchedNodes.sampleIntervalMs > this.#sampledAtMs + paceMs + limits.tickMs;
    if ((isPaced && isLastTurn) || this.#isSparseSampleDue(isPaced ? Number.POSITIVE_INFINITY : paceMs))
      this.#publishSample(values, viewDigest, limits.calmIntervalMs);
  }

  /** Announces how often Prometheus needs the samples of the other nodes (PROTOCOL 8.21). */
  onScraped(intervalMs = 0): void {
    const { nowMs, rest, scrapePace, isSmallEnoughForRest } = this.#context;
    scrapePace.onScraped(nowMs, intervalMs);
    if (!scrapePace.update(nowMs) || !isSmallEnoughForRest) return;
    if (scrapePace.ownMs === 0) rest.interrupt(nowMs);
    this.#pending.set(kinds.capabilities, this.#capabilities());
    this.#measureIfStale();
  }

  #capabilities(): Uint8Array {
    return encodeCapabilities(ownCapabilities(this.#context.config, this.#context.scrapePace.names));
  }

  /** Unchanged samples are published when a period of the wall clock begins, so that the nodes share their packets. */
  #isSparseSampleDue(periodMs: number): boolean {
    const { now, nowMs, isCalm } = this.#context;
    const periodOf = (wallMs: number): number => Math.floor((wallMs + limits.tickMs) / periodMs);
    if (this.#isAnswerDue || this.#isNextTooLate || (isCalm && this.#changes.isNotable)) return true;
    if (periodOf(now.wallMs) !== periodOf(now.wallMs - nowMs + this.#sampledAtMs)) return true;
    return [...this.#pending.keys()].some((kind) => !this.#routineKinds.has(kind));
  }

  /** Whether the next measurement would come after the time for which this node has promised a sample. */
  get #isNextTooLate(): boolean {
    return this.#context.nowMs + maxSampleDelay * this.measurementIntervalMs > this.#signer.sampleDueAtMs;
  }

  get isRunning(): boolean {
    return this.#phase === 'running';
  }

  /** Whether something waits that every node should get before the next sample is due (PROTOCOL 8.1, 8.17). */
  get #hasNews(): boolean {
    if (!this.#context.isLive) return this.#hasPendingFaults;
    const hasRecord = [...this.#pending.keys()].some((kind) => !isVolatileKind(kind));
    return hasRecord || this.#isAnswerDue || this.#slowValues !== undefined;
  }

  #publishLiveSample(values: MeasuredValues, viewDigest: Uint8Array): void {
    const multiples = toMultiples(values, this.#descriptor.metrics);
    const payload = encodeSample({ descriptorSequence: this.#descriptorSequence, viewDigest, multiples });
    this.#publishLive({ kind: kinds.sample, payload });
  }

  #publishLive({ kind, payload }: BundleRecord): void {
    if (this.#signer.isFull || !this.isRunning) return;
    this.#signer.sign([{ kind, payload }], (bytes) => this.#listener.onLiveBundle(bytes));
  }

  /** Plans one sample as the answer of an idle node to a roll call (PROTOCOL 8.16). */
  planAnswer(): void {
    this.#answers.onCalled(this.#sampledAtMs);
  }

  answer(): void {
    this.#isAnswerDue = true;
    this.#context.emit({ type: 'measure' });
  }

  get #isSampleDue(): boolean {
    const { nowMs } = this.#context;
    const { measurementIntervalMs } = this;
    const { sampleIntervalMs } = this.#watchedNodes;
    if (measurementIntervalMs === sampleIntervalMs) return true;
    // The interval may have grown since this node promised another sample.
    return this.#isNextTooLate || nowMs >= this.#turnAtMs + sampleIntervalMs - measurementIntervalMs / 2;
  }

  /** @param intervalMs the time within which this node promises another sample */
  #publishSample(values: MeasuredValues, viewDigest: Uint8Array, intervalMs: number): void {
    const { metrics, slowMetrics } = this.#descriptor;
    const { nowMs } = this.#context;
    const slowValues = this.#takeSlowValues();
    this.#isAnswerDue = false;
    // The current slow sample must name the current descriptor, or nodes that join later cannot read it.
    const canRepublish = slowValues !== undefined || slowMetrics.length === 0;
    const isFragmented = canRepublish && this.#uncompactedKinds.size === 0 && this.#isFragmented;
    if (isFragmented || (canRepublish && this.#isRepublishDue)) this.#republishAll();
    // The history is included, since any record that stays behind keeps its whole old bundle current.
    for (const [kind, payload] of isFragmented ? this.#latestRecords : []) {
      this.#pending.set(kind, payload);
      this.#uncompactedKinds.add(kind);
    }
    const descriptorSequence = this.#pending.has(kinds.descriptor)
      ? this.#context.sequence + 1
      : this.#descriptorSequence;
    if (slowValues !== undefined && slowMetrics.length > 0) {
      const multiples = toMultiples(slowValues, slowMetrics);
      const ageMs = Math.round(nowMs - this.#slowMeasuredAtMs);
      this.#pending.set(kinds.slowSample, encodeSlowSample({ descriptorSequence, multiples, ageMs }));
    }
    const { sampleDueAtMs } = this.#signer;
    this.#signer.sampleDueAtMs =
      nowMs + maxSampleDelay * (this.#answers.wantsRest ? limits.slowedAnswerIntervalMs : intervalMs);
    const sample = encodeSample({ descriptorSequence, viewDigest, multiples: toMultiples(values, metrics) });
    if (!this.#publish(kinds.sample, sample)) return void (this.#signer.sampleDueAtMs = sampleDueAtMs);
    this.#sampledAtMs = nowMs;
    this.#turnAtMs = nowMs;
    this.#answers.onSamplePublished();
    this.#changes.onPublished();
  }

  /** Where the size of the network lengthens the interval, every measurement has slow values, but not every sample. */
  #takeSlowValues(): MeasuredValues | undefined {
    const { config, nowMs, isIdle } = this.#context;
    const { sampleIntervalMs } = this.#watchedNodes;
    const isNeeded = this.#pending.has(kinds.descriptor) || this.#hasPendingFaults;
    const dueAtMs = this.#slowSampledAtMs + slowSampleEvery * this.measurementIntervalMs - sampleIntervalMs / 2;
    const isLengthened = Math.min(sampleIntervalMs, this.#context.sampleIntervalMs) > config.sampleIntervalMs;
    const waits = !isIdle && !isNeeded && isLengthened && nowMs < dueAtMs;
    const slowValues = this.#slowValues;
    if (waits || slowValues === undefined) return undefined;
    this.#slowValues = undefined;
    this.#slowSampledAtMs = nowMs;
    return slowValues;
  }

  /**
   * A bundle counts in full against `maxOriginBytes` while one small record in it is current. At that limit every node would
   * drop the oldest bundle, usually the one with credential and descriptor; republishing frees the bytes first (PROTOCOL 8.8).
   */
  get #isFragmented(): boolean {
    const { origins, config } = this.#context;
    const storedBytes = totalBytes(origins.get(config.self)?.bundles ?? []);
    if (storedBytes <= limits.maxOriginBytes - 2 * limits.maxBundleBytes) return false;
    // An origin with very large reports reaches the limit before two bundles are wasted, so it republishes earlier.
    const isNearLimit = storedBytes > limits.maxOriginBytes - limits.maxBundleBytes;
    return storedBytes - this.#reportBytes > (isNearLimit ? 1 : 2) * limits.maxBundleBytes;
  }

  get #reportBytes(): number {
    return [...this.#latestRecords.values()].reduce((sum, payload) => sum + payload.length, 0);
  }

  /**
   * Publishes dropped records again. A republication stores new bundles before it has superseded the old bundles, so a
   * large origin can exceed `maxOriginBytes` for a moment, and every node then drops the oldest bundles (PROTOCOL 8.8).
   */
  onRecordsDropped(droppedKinds: readonly number[]): void {
    // Reports beyond their budget may never fit together, and would be published without end.
    if (this.#phase !== 'running' || this.#reportBytes > maxReportBytes) return;
    for (const [kind, payload] of this.#latestRecords)
      if (droppedKinds.includes(kind)) this.#pending.set(kind, payload);
  }

  /** Publishes a record that cannot wait for the next sample. It is not published again. */
  publishNow(kind: number, payload: Uint8Array): void {
    if (this.#phase === 'running') this.#publish(kind, payload);
  }

  /** Publishes events or changed values. No other record shares their bundle, which has a low priority (PROTOCOL 7.14). */
  publishProgramData(records: readonly BundleRecord[]): void {
    this.#signer.sign(records, (bytes) => this.#listener.onPublished(bytes));
  }

  /** Asks for a measurement at once, unless the next one is near. */
  requestSample(): void {
    const { config, nowMs, sampleIntervalMs } = this.#context;
    const isRecent = nowMs < this.#sampledAtMs + this.#watchedNodes.sampleIntervalMs;
    if (sampleIntervalMs > config.sampleIntervalMs && !isRecent) this.#context.emit({ type: 'measure' });
  }

  /** Asks for a measurement if this node is idle, and would have published one by now if it were awake. */
  #measureIfStale(): void {
    const { isIdle, nowMs, sampleIntervalMs } = this.#context;
    if (!isIdle || nowMs < this.#sampledAtMs + sampleIntervalMs) return;
    this.#isAnswerDue ||= !this.#context.isLive;
    this.#context.emit({ type: 'measure' });
  }

  /** Publishes the farewell. `leave-completed` follows once all peers have it, or after `farewellDeadlineMs` (PROTOCOL 8.7). */
  leave(farewell: Uint8Array): void {
    this.#farewell = farewell;
    this.#phase = 'leaving';
    this.#context.timers.set('farewell', this.#context.nowMs + limits.farewellDeadlineMs);
    this.#publishFarewell();
  }

  #publishFarewell(): void {
    this.#pending.clear();
    this.#publish(kinds.farewell, this.#farewell);
  }

  /** Called after each step. */
  completeLeaveIfSent(): void {
    if (this.#phase !== 'leaving') return;
    const { config, origins, peers } = this.#context;
    const isPublished = origins.get(config.self)?.state === 'left';
    if (isPublished && peers.connected().every((peer) => this.#outbox.isEmpty(peer))) this.completeLeave();
  }

  completeLeave(): void {
    if (this.#phase !== 'leaving') return;
    this.#phase = 'left';
    this.#context.emit({ type: 'leave-completed' });
  }

  /** A peer has a bundle of our key that we did not issue: continue with an incarnation above it (PROTOCOL 8.5). */
  onIdentityConflict(incarnation: number, sequence: number): void {
    const { nowMs } = this.#context;
    const repeated = nowMs - this.#lastConflictAtMs < limits.conflictIntervalMs;
    this.#context.emit({ type: 'own-identity-conflict', incarnation, sequence, repeated });
    if (repeated) return;
    this.#lastConflictAtMs = nowMs;
    this.#context.incarnation = Math.max(incarnation, this.#context.incarnation) + 1;
    this.#context.sequence = 0;
    this.#context.emit({ type: 'persist-incarnation', incarnation: this.#context.incarnation });
    this.#signer.discard();
    // The pending slow sample names a descriptor of the old incarnation.
    this.#pending.delete(kinds.slowSample);
    if (this.#phase !== 'running') return this.#publishFarewell();
    this.#republishAll();
    // The new incarnation supersedes the history too.
    for (const [kind, payload] of this.#latestRecords) this.#pending.set(kind, payload);
    this.#sampledAtMs = Number.NEGATIVE_INFINITY;
    this.#turnAtMs = Number.NEGATIVE_INFINITY;
    this.requestSample();
  }

  get #isRepublishDue(): boolean {
    const { nowMs, selfBytes, presentCount } = this.#context;
    // Between half and all of the interval, by this node's id, so that nodes that started together do not republish together.
    const elapsedMs = (nowMs - this.#republishedAtMs) / (0.5 + (selfBytes[0] as number) / 512);
    return elapsedMs >= republishIntervalMs(presentCount);
  }

  /** Publishes all current records again with the next sample, for nodes that joined since (PROTOCOL 8.8). */
  #republishAll(): void {
    const isRenewed = this.#republishedAtMs === Number.NEGATIVE_INFINITY;
    this.#republishedAtMs = this.#context.nowMs;
    for (const [kind, payload] of this.#latestRecords) {
      const role = this.#roleOf(kind);
      if (role !== 'archive' && (isRenewed || role !== 'steady')) this.#pending.set(kind, payload);
    }
    this.#pending.set(kinds.capabilities, this.#capabilities());
    this.#pending.set(kinds.descriptor, encodeDescriptor(this.#descriptor));
    this.#pending.set(kinds.credential, this.#context.credential);
  }

  /** Publishes a record, and as many pending ones as fit beside it. Returns false when too many bundles await their signature. */
  #publish(kind: number, payload: Uint8Array): boolean {
    if (this.#signer.isFull) {
      this.#context.reportLimitReached('maxUnsigned');
      return false;
    }
    this.#uncompactedKinds.delete(kind);
    const records = [{ kind, payload }, ...this.#takePending(payload.length, kind === kinds.sample)];
    records.sort((a, b) => a.kind - b.kind);
    this.#signer.sign(records, (bytes) => this.#listener.onPublished(bytes));
    return true;
  }

  /**
   * Credential and descriptor first, since the rest is useless without them; then what has been pending longest. A
   * descriptor waits for a sample, since it supersedes the descriptor that the current samples refer to, and a slow
   * sample waits for both.
   */
  #takePending(usedBytes: number, hasSample: boolean): BundleRecord[] {
    const isPrerequisite = (kind: number) => Number(kind === kinds.credential || kind === kinds.descriptor);
    const records: BundleRecord[] = [];
    let bytes = bundleOverheadBytes + usedBytes;
    for (const [kind, payload] of [...this.#pending].sort(([a], [b]) => isPrerequisite(b) - isPrerequisite(a))) {
      if (bytes + payload.length > limits.maxBundleBytes || records.length + 1 >= limits.maxRecordsPerBundle) continue;
      if (!hasSample && (kind === kinds.descriptor || kind === kinds.slowSample)) continue;
      // An archive stays current for days, and must not keep an outdated credential in circulation for that long.
      if (this.#roleOf(kind) === 'archive' && records.some((record) => record.kind === kinds.credential)) continue;
      bytes += payload.length;
      records.push({ kind, payload });
      this.#uncompactedKinds.delete(kind);
      this.#pending.delete(kind);
      if (kind === kinds.descriptor) this.#descriptorSequence = this.#context.sequence + 1;
    }
    return records;
  }
}
