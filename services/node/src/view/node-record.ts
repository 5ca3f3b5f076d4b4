import type { Absence, CertificateInfo, ConditionInfo, NodeDetail, NodeStatus, NodeSummary } from '@starling/contract';
import { type Condition, type Restart, restartsKind } from '@starling/features';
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
import { featureKinds, FeatureRecords } from './feature-records.js';
import { NodeMetrics } from './node-metrics.js';
import type { NodeSources } from './node-sources.js';

/** How long the process of the node has been running. */
const uptimeMetric = 'process.uptime';
/** Tolerance for the whole seconds in which a node publishes its uptime, and for delays of its records. */
const startToleranceMs = 2_000;
/** How far the clock of a peer that ends a connection with an expired certificate may be ahead. */
const expiryToleranceMs = 5_000;
/** Length of the prefix of the node id that serves as its name until a descriptor arrives. */
const shortIdDigits = 8;

/** A node as this node sees it. The signed bundles stay in the engine; this class adds what they do not contain. */
export class NodeRecord {
  readonly id: NodeId;
  state: MemberState = 'alive';
  /** When the node entered its present state, on the monotonic clock. */
  stateSinceMs: number;
  facts: CredentialFacts | null = null;
  credential: Uint8Array | null = null;
  equivocation: { readonly first: Uint8Array; readonly second: Uint8Array } | null = null;
  /** The conditions of the node's present incarnation; empty while the conditions record is unreadable. */
  conditions: readonly Condition[] = [];
  /** The result of `status` while nothing but the time has changed; kept by `NetworkState`. */
  cachedStatus: NodeStatus | null = null;
  readonly metrics: NodeMetrics;
  readonly records: FeatureRecords;
  readonly #sources: NodeSources;
  /** Position of the newest bundle, and the peer that delivered it. */
  #incarnation = 0;
  #sequence = 0;
  #via: NodeId | null = null;
  #createdAtMs = 0;
  /**
   * When the previous incarnation's last bundle was created, on the monotonic clock; null once `isTakeover` has used
   * it.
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

  /** The current bundles of the node in the engine, newest first. */
  bundles(): readonly StoredBundle[] {
    return this.#sources.bundlesOf(this.id);
  }

  /** When the newest bundle was created, monotonic clock. */
  get createdAtMs(): number {
    return this.#createdAtMs;
  }

  get incarnation(): number {
    return this.#incarnation;
  }

  /** Whether the node left with a farewell which says that it will not return. */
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

  /** Applies a merged bundle. Returns whether version, labels or metrics changed. */
  merge(event: Extract<EngineEvent, { type: 'bundle-merged' }>, nowMs: number): boolean {
    const { bundle, kinds: superseding, via, ageMs, path } = event;
    const { incarnation, sequence } = bundle;
    // Choose the initial state here, because the engine reports a state only later for a node of which it has only old
    // records.
    const isOld = path !== 'own' && ageMs > aliveForMs(bundle, limits.maxProtocolPeriodMs);
    if (this.#incarnation === 0 && isOld) this.state = 'failed';
    if (this.#incarnation === 0 && path === 'restored') this.state = 'suspect';
    if (incarnation > this.#incarnation) {
      this.#previousCreatedAtMs = this.#incarnation === 0 ? null : this.#createdAtMs;
      [this.#incarnation, this.#sequence] = [incarnation, 0];
      this.#hasUntoldRestart = this.#previousCreatedAtMs !== null;
      this.conditions = [];
      this.metrics.onRestart();
      this.records.onRestart();
    }
    if (sequence > this.#sequence) [this.#sequence, this.#via, this.#createdAtMs] = [sequence, via, nowMs - ageMs];
    for (const kind of superseding) if (featureKinds.has(kind)) this.#sources.records.onRecord(this.id, kind);
    for (const kind of event.dropped) if (featureKinds.has(kind)) this.#sources.records.onRecord(this.id, kind);
    if (!superseding.includes(kinds.descriptor)) return false;
    const isChanged = this.metrics.describe(bundle);
    this.records.setReadable('descriptor', isChanged !== null);
    return isChanged ?? true;
  }

  /**
   * Returns true if the newest incarnation's process was already running while the previous incarnation still
   * published. That is no restart, but two processes with one key. Returns true at most once per incarnation.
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
   * The restart that began the present incarnation. Returns it once, and only if this node knew an earlier incarnation.
   */
  takeRestart(): Restart | undefined {
    const restart = this.#hasUntoldRestart ? this.records.read(restartsKind)?.at(-1) : undefined;
    if (restart !== undefined) this.#hasUntoldRestart = false;
    return restart;
  }

  /** `absence`: why the node is absent, if that is known. */
  summary(now: Now, absence: Absence | null): NodeSummary {
    return { ...this.status(now, absence), ...this.metrics.values() };
  }

  /** The summary without the values, which would have to be decoded. */
  status(now: Now, absence: Absence | null): NodeStatus {
    const [newest] = this.bundles();
    return {
      id: this.id,
      name: this.name,
      version: this.version,
      labels: this.labels,
      state: this.state,
      stateSinceSeconds: seconds(now.monotonicMs - this.stateSinceMs),
      ageSeconds: newest === undefined ? 0 : seconds(now.monotonicMs - newest.createdAtMs),
      incarnation: newest?.bundle.incarnation ?? 0,
      sequence: newest?.bundle.sequence ?? 0,
      hops: newest?.hops ?? 0,
      via: this.#via,
      ...(this.conditions.length > 0 && { conditions: this.conditions.map(infoOf) }),
      ...(this.records.unreadable.length > 0 && { unreadable: [...this.records.unreadable] }),
      ...(absence !== null && { absence }),
      ...this.#stopOf(newest, now),
    };
  }

  /** Updates the ages in a cached result of `status`. */
  updateAges(status: { stateSinceSeconds: number; ageSeconds: number }, now: Now): void {
    status.stateSinceSeconds = seconds(now.monotonicMs - this.stateSinceMs);
    status.ageSeconds = seconds(now.monotonicMs - this.#createdAtMs);
  }

  #stopOf(newest: StoredBundle | undefined, now: Now): Pick<NodeStatus, 'stopReason' | 'missingSince' | 'leftSince'> {
    if (this.state !== 'failed' && this.state !== 'left') return {};
    const since = dateOf(now, this.#createdAtMs);
    if (this.state === 'left') return { stopReason: this.isRetired ? 'retired' : 'shut-down', leftSince: since };
    // A certificate that expired after the node fell silent is not the reason.
    const overdueMs = Date.parse(since) + (newest?.bundle.lifetimeMs ?? 0) + expiryToleranceMs;
    const isExpired = this.facts !== null && this.facts.notAfterMs <= Math.min(overdueMs, now.wallMs);
    return { stopReason: isExpired ? 'certificate-expired' : 'stopped-answering', missingSince: since };
  }

  detail(now: Now, absence: Absence | null): NodeDetail {
    const trust = this.storedWith(kinds.trust)?.bundle.payload(kinds.trust) ?? null;
    const unmeasured = this.metrics.unmeasured();
    return {
      ...this.summary(now, absence),
      ...(unmeasured.length > 0 && { unmeasured }),
      certificate: this.facts === null ? null : certificateOf(this.facts),
      equivocated: this.equivocation !== null,
      roots: (trust === null ? null : decodeTrust(trust))?.map(toHex) ?? [],
    };
  }

  /** The bundle whose record of this kind is current. */
  storedWith(kind: number): StoredBundle | undefined {
    return this.#sources.storedWith(this.id, kind);
  }
}

function infoOf({ sinceMs, ...condition }: Condition): ConditionInfo {
  return { ...condition, since: new Date(sinceMs).toISOString() };
}

/** `atMs` on the monotonic clock, as ISO 8601 in whole seconds. */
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

/** Rounded to milliseconds, never negative. */
export function seconds(milliseconds: number): number {
  return Math.max(0, Math.round(milliseconds)) / 1_000;
}
