import {
  type Absence,
  type CertificateInfo,
  type ConditionInfo,
  type NodeDetail,
  type NodeStatus,
  type NodeSummary,
  podOfCertificate,
} from '@starling/contract';
import type { Condition } from '../records/conditions.ts';
import { type Restart, restartsKind } from '../records/restarts.ts';
import {
  aliveForMs,
  type CredentialFacts,
  decodeTrust,
  type EngineEvent,
  isRetirement,
  kinds,
  limits,
  type MemberState,
  type NodeId,
  type Now,
  type StoredBundle,
  toHex,
} from '@starling/gossip';
import { FeatureRecords } from './feature-records.ts';
import { NodeMetrics } from './node-metrics.ts';
import type { NodeSources } from './node-sources.ts';
import { recapKind } from '../past/format/recap.ts';
import { maxCalmGapMs, maxIdleGapMs } from '../past/copies/resample.ts';

/** The metric that says how long a node's process has been running. */
const uptimeMetric = 'process.uptime';
/**
 * Tolerance when calculating a process's start from its uptime, which is published in whole seconds and arrives with a
 * delay.
 */
const startToleranceMs = 2_000;
/** Tolerance for clock differences when deciding whether a node vanished because its certificate expired. */
const expiryToleranceMs = 5_000;
/** A node whose name is not known yet is shown by this many digits of its id. */
const shortIdDigits = 8;

/**
 * What this node knows about one node of the network. The raw signed messages stay in the gossip engine; this class
 * adds derived state.
 */
export class NodeRecord {
  readonly id: NodeId;
  state: MemberState = 'alive';
  /** When the node entered its present state, on the monotonic clock. */
  stateSinceMs: number;
  facts: CredentialFacts | null = null;
  credential: Uint8Array | null = null;
  /** True while this node accepts no credential of the node, as after a replacement of the root. */
  isUntrusted = false;
  equivocation: { readonly first: Uint8Array; readonly second: Uint8Array } | null = null;
  /** The node's firing alerts. The list is empty after the node restarts, and while its alerts cannot be decoded. */
  conditions: readonly Condition[] = [];
  /**
   * The cached result of `status`. `NetworkState` reuses the result until the node changes, and updates only its
   * time-dependent fields.
   */
  cachedStatus: NodeStatus | null = null;
  readonly metrics: NodeMetrics;
  readonly records: FeatureRecords;
  readonly #sources: NodeSources;
  /**
   * The start counter (incarnation) and sequence number of the node's newest message, and the peer that delivered it.
   */
  #incarnation = 0;
  #sequence = 0;
  #via: NodeId | null = null;
  #createdAtMs = 0;
  #lifetimeMs = 0;
  #runSinceMs = Number.POSITIVE_INFINITY;
  #hasPublishedHistory = false;
  /** The node was alive until this time, although it published nothing: its peers would have reported its loss. */
  #aliveUntilMs = Number.NEGATIVE_INFINITY;
  /**
   * When the node published its last message before its latest restart, on the monotonic clock. An apparent restart may
   * really be a second process with the same key. This time is used once to check for that, and is then set to null.
   */
  #previousCreatedAtMs: number | null = null;
  #hasUntoldRestart = false;

  constructor(id: NodeId, nowMs: number, sources: NodeSources) {
    this.id = id;
    this.stateSinceMs = nowMs;
    this.#sources = sources;
    this.metrics = new NodeMetrics(id, sources);
    this.records = new FeatureRecords(id, sources.records);
  }

  /** Returns the node's current signed messages (bundles) from the gossip engine, newest first. */
  bundles(): readonly StoredBundle[] {
    return this.#sources.bundlesOf(this.id);
  }

  /** When the node's newest message was created, on this node's monotonic clock. */
  get createdAtMs(): number {
    return this.#createdAtMs;
  }

  /** When the node was last known to run, on this node's monotonic clock. */
  get lastSeenAtMs(): number {
    return this.state === 'suspect' || this.state === 'failed'
      ? Math.max(this.#createdAtMs, this.#aliveUntilMs)
      : this.#createdAtMs;
  }

  /** When the oldest known message of the node's present run was created, on this node's monotonic clock. */
  get runSinceMs(): number {
    return this.#runSinceMs;
  }

  /** False for a program, for a node with telemetry only, and in the first seconds of any other node. */
  get hasPublishedHistory(): boolean {
    return this.#hasPublishedHistory;
  }

  /** Returns when the node was last known to run, for a run that has just turned out to be over. */
  endOfRunMs(nowMs: number): number {
    return this.state === 'alive' ? Math.max(this.#createdAtMs, this.#lastSkippedAtMs(nowMs)) : this.lastSeenAtMs;
  }

  /**
   * A calm node publishes only once a minute, but its death is noticed within seconds. Its absence is therefore dated
   * from the last measurement that it has skipped, and not from its last record.
   */
  #lastSkippedAtMs(nowMs: number): number {
    const skippedMs = Math.min(this.#lifetimeMs, maxCalmGapMs) - maxIdleGapMs;
    return Math.min(this.#createdAtMs + skippedMs, nowMs - limits.idleIntervalMs);
  }

  setState(state: MemberState, nowMs: number): void {
    if (this.state === 'alive') this.#aliveUntilMs = this.#lastSkippedAtMs(nowMs);
    this.state = state;
    this.stateSinceMs = nowMs;
    this.cachedStatus = null;
  }

  get incarnation(): number {
    return this.#incarnation;
  }

  /** True if the node announced at its shutdown that it will not return. */
  get isRetired(): boolean {
    const newest = this.state === 'left' ? this.bundles()[0] : undefined;
    return newest !== undefined && isRetirement(newest.bundle);
  }

  get name(): string {
    return this.metrics.description?.name ?? this.id.slice(0, shortIdDigits);
  }

  get version(): string {
    return this.metrics.description?.version ?? '';
  }

  get labels(): Readonly<Record<string, string>> {
    return this.metrics.description?.labels ?? {};
  }

  /**
   * Applies a new gossip message from this node. Returns true if its version, labels or list of metrics have changed.
   */
  merge(event: Extract<EngineEvent, { type: 'bundle-merged' }>, nowMs: number): boolean {
    const { bundle, kinds: superseding, via, ageMs, path } = event;
    const { incarnation, sequence } = bundle;
    // If the first message received from a node is already too old for a live node, show the node as failed at once.
    // The gossip engine's failure detector would take longer to notice.
    const isOld = path !== 'own' && ageMs > aliveForMs(bundle, limits.maxProtocolPeriodMs);
    if (this.#incarnation === 0 && isOld) this.state = 'failed';
    if (this.#incarnation === 0 && path === 'restored') this.state = 'suspect';
    if (incarnation > this.#incarnation) {
      this.#previousCreatedAtMs = this.#incarnation === 0 ? null : this.#createdAtMs;
      [this.#incarnation, this.#sequence] = [incarnation, 0];
      this.#hasUntoldRestart = this.#previousCreatedAtMs !== null;
      this.#runSinceMs = Number.POSITIVE_INFINITY;
      this.conditions = [];
      this.metrics.onRestart();
      this.records.onRestart();
    }
    this.#hasPublishedHistory ||= superseding.includes(recapKind.number);
    this.#runSinceMs = Math.min(this.#runSinceMs, nowMs - ageMs);
    if (sequence > this.#sequence) {
      this.#sequence = sequence;
      this.#via = via;
      this.#createdAtMs = nowMs - ageMs;
      this.#lifetimeMs = bundle.lifetimeMs;
    }
    for (const kind of superseding) if (this.#sources.kinds.has(kind)) this.#sources.records.onRecord(this.id, kind);
    for (const kind of event.dropped) if (this.#sources.kinds.has(kind)) this.#sources.records.onRecord(this.id, kind);
    if (!superseding.includes(kinds.descriptor)) return false;
    const isChanged = this.metrics.describe(bundle);
    this.records.setReadable('descriptor', isChanged !== null);
    return isChanged ?? true;
  }

  /**
   * Returns true if what looked like a restart of the node is really a second process with the same key. That is the
   * case if the uptime of the "new" process shows that both ran at the same time.
   */
  isTakeover(): boolean {
    if (this.#previousCreatedAtMs === null) return false;
    const uptimeSeconds = this.metrics.values().values[uptimeMetric];
    if (typeof uptimeSeconds !== 'number') return false;
    const startedAtMs = this.#createdAtMs - uptimeSeconds * 1_000;
    const isTakeover = startedAtMs < this.#previousCreatedAtMs - startToleranceMs;
    this.#previousCreatedAtMs = null;
    return isTakeover;
  }

  /**
   * Returns the node's latest restart if it has not been added to the timeline yet. Later calls return undefined. A
   * restart that the local node did not observe is never returned.
   */
  takeRestart(): Restart | undefined {
    const restart = this.#hasUntoldRestart ? this.records.read(restartsKind)?.at(-1) : undefined;
    if (restart !== undefined) this.#hasUntoldRestart = false;
    return restart;
  }

  /**
   * Returns the node's status and its latest values. `absence` is Kubernetes' reason why the node is gone, if known.
   */
  summary(now: Now, absence: Absence | null): NodeSummary {
    return { ...this.status(now, absence), ...this.metrics.values() };
  }

  /** Returns the node's status without its metric values, which would be expensive to decode. */
  status(now: Now, absence: Absence | null): NodeStatus {
    const [newest] = this.bundles();
    const expiredAt = this.certificateExpiredAt(now);
    const pod = this.facts === null ? undefined : podOfCertificate(this.facts.uri, this.name);
    return {
      id: this.id,
      name: this.name,
      version: this.version,
      labels: this.labels,
      ...(pod !== undefined && { pod }),
      state: this.state,
      stateSinceSeconds: seconds(now.monotonicMs - this.stateSinceMs),
      ageSeconds: newest === undefined ? 0 : seconds(now.monotonicMs - Math.max(newest.createdAtMs, this.lastSeenAtMs)),
      incarnation: newest?.bundle.incarnation ?? 0,
      sequence: newest?.bundle.sequence ?? 0,
      hops: newest?.hops ?? 0,
      via: this.#via,
      ...(this.conditions.length > 0 && { conditions: this.conditions.map(infoOf) }),
      ...(this.records.unreadable.length > 0 && { unreadable: [...this.records.unreadable] }),
      ...(absence !== null && { absence }),
      ...this.#stopOf(newest, now),
      ...(this.isUntrusted && { isUntrusted: true }),
      ...(expiredAt !== undefined && { certificateExpiredAt: expiredAt }),
    };
  }

  /** Returns when the node's certificate expired, in ISO 8601, or undefined while the certificate is valid. */
  certificateExpiredAt({ wallMs }: Now): string | undefined {
    const notAfterMs = this.facts?.notAfterMs ?? wallMs;
    return notAfterMs < wallMs ? new Date(notAfterMs).toISOString() : undefined;
  }

  /** Brings the time-dependent fields of a cached node status up to date. */
  updateAges(status: { stateSinceSeconds: number; ageSeconds: number }, now: Now): void {
    status.stateSinceSeconds = seconds(now.monotonicMs - this.stateSinceMs);
    status.ageSeconds = seconds(now.monotonicMs - this.lastSeenAtMs);
  }

  #stopOf(newest: StoredBundle | undefined, now: Now): Pick<NodeStatus, 'stopReason' | 'missingSince' | 'leftSince'> {
    if (this.state !== 'failed' && this.state !== 'left') return {};
    const since = dateOf(now, this.lastSeenAtMs);
    if (this.state === 'left') return { stopReason: this.isRetired ? 'retired' : 'shut-down', leftSince: since };
    // Give an expired certificate as the reason for the node's absence only if it had already expired when the node
    // fell silent.
    const overdueMs = Date.parse(dateOf(now, this.#createdAtMs)) + (newest?.bundle.lifetimeMs ?? 0) + expiryToleranceMs;
    const isExpired = this.facts !== null && this.facts.notAfterMs <= Math.min(overdueMs, now.wallMs);
    if (isExpired) return { stopReason: 'certificate-expired', missingSince: since };
    return { stopReason: this.isUntrusted ? 'certificate-untrusted' : 'stopped-answering', missingSince: since };
  }

  detail(now: Now, absence: Absence | null): NodeDetail {
    const trust = this.storedWith(kinds.trust)?.bundle.payload(kinds.trust) ?? null;
    const unmeasured = this.metrics.unmeasured();
    return {
      ...this.summary(now, absence),
      ...(unmeasured.length > 0 && { unmeasured }),
      certificate: this.facts === null || this.isUntrusted ? null : certificateOf(this.facts),
      equivocated: this.equivocation !== null,
      roots: (trust === null ? null : decodeTrust(trust))?.map(toHex) ?? [],
    };
  }

  /** Returns the signed message that holds the node's current record of the given type. */
  storedWith(kind: number): StoredBundle | undefined {
    return this.#sources.storedWith(this.id, kind);
  }
}

function infoOf({ sinceMs, ...condition }: Condition): ConditionInfo {
  return { ...condition, since: new Date(sinceMs).toISOString() };
}

/** Converts a monotonic time to an ISO 8601 date, rounded to whole seconds. */
function dateOf({ monotonicMs, wallMs }: Now, atMs: number): string {
  return new Date(Math.round((wallMs - monotonicMs + atMs) / 1_000) * 1_000).toISOString();
}

function certificateOf(facts: CredentialFacts): CertificateInfo {
  return {
    fingerprint: toHex(facts.leafFingerprint),
    uri: facts.uri,
    binding: facts.binding,
    notBefore: new Date(facts.notBeforeMs).toISOString(),
    notAfter: new Date(facts.notAfterMs).toISOString(),
    rootFingerprint: toHex(facts.rootFingerprint),
  };
}

/** Converts milliseconds to seconds, rounded to three decimals and never negative. */
export function seconds(milliseconds: number): number {
  return Math.max(0, Math.round(milliseconds)) / 1_000;
}
