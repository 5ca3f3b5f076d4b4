/**
 * Reads the histograms of programs from their snapshots. Every node has all snapshots, but only one node keeps the buckets of
 * a service, so that they take their room once and the services spread over the nodes. That node follows from the service's
 * name. While two nodes disagree, both count the same events, which changes no quantile of the service.
 */
import { hash } from 'node:crypto';
import { bucketSuffix, isProgram, type NodeStatus, replicaOfProgram } from '@starling/contract';
import { BoundedMap, mayLackMetric, type NodeId, runsMonitor } from '@starling/gossip';
import type { KnownNetwork, ReceivedSnapshot } from '@starling/telemetry/feature';
import { singleBucketsOf } from '@starling/telemetry/machine';
import { isPresent, keeperRestartMs, type SeriesReading } from '@starling/telemetry/records';
import { type BucketIncrease, type HistogramReading, increasesBetween, readingOf } from './bucket-increases.ts';
import { heldMs } from './combined-series.ts';
import { Histograms } from './histograms.ts';
import { defineProgramSeries } from './series-names.ts';
import type { Obstacle } from './target.ts';

/** A snapshot may arrive this late, and still continue the snapshot before it. */
const lateMs = 15_000;
const maxCachedKeepers = 4_096;

type Network = Pick<KnownNetwork, 'statuses' | 'publishesSnapshots'>;

/**
 * The events of the snapshots that have arrived in one round. They are handed out evenly over the time that they cover, so
 * that each step has events of all replicas, at any pace of the snapshots.
 */
interface Batch {
  readonly increases: Map<string, BucketIncrease>;
  spanMs: number;
  handedOutMs: number;
}

interface KeptService {
  /** The newest batch comes last. */
  batches: Batch[];
  isInterrupted: boolean;
  seenAtMs: number;
}

export class ProgramHistograms {
  readonly #self: NodeId;
  readonly #network: Network;
  readonly #histograms = new Histograms((service, { name, labels }) =>
    defineProgramSeries({ name, attributes: labels, unit: '1', type: 'counter', exponent: 0 }, service),
  );
  /** The newest snapshot of each program. It stays compressed, and lets this node take a service over without a gap. */
  readonly #newest = new Map<NodeId, { readonly snapshot: ReceivedSnapshot; readonly service: string }>();
  readonly #kept = new Map<string, KeptService>();
  #candidates: readonly NodeId[] = [];
  #keepers = new BoundedMap<string, NodeId | undefined>(maxCachedKeepers);
  #roundAtMs: number | undefined;

  constructor(self: NodeId, network: Network) {
    this.#self = self;
    this.#network = network;
  }

  get obstacles(): ReadonlyMap<string, Obstacle> {
    return this.#histograms.obstacles;
  }

  onSnapshot(snapshot: ReceivedSnapshot): void {
    const member = snapshot.member();
    if (member === null || !isProgram(member)) return;
    const { service } = replicaOfProgram(member);
    const previous = this.#newest.get(member.id)?.snapshot;
    this.#newest.set(member.id, { snapshot, service });
    if (!this.#keeps(service)) return;
    const kept = this.#kept.getOrInsert(service, { batches: [], isInterrupted: false, seenAtMs: 0 });
    kept.seenAtMs = Math.max(kept.seenAtMs, snapshot.readAtMs);
    if (previous?.incarnation === snapshot.incarnation) addToBatch(kept.batches, previous, snapshot);
    else kept.isInterrupted = true;
  }

  /** Runs one round, and returns the series for the recorder. */
  series(now: { readonly wallMs: number; readonly monotonicMs: number }): SeriesReading[] {
    const atMs = now.monotonicMs;
    const elapsedMs = atMs - (this.#roundAtMs ?? atMs);
    this.#roundAtMs = atMs;
    if (this.#newest.size > 0) this.#reviewCandidates(now.wallMs);
    this.#forgetEnded(atMs);
    for (const [service, kept] of this.#kept) {
      const increases = kept.batches.flatMap((batch) => handOut(batch, elapsedMs));
      this.#histograms.take(service, { increases, unread: [], isInterrupted: kept.isInterrupted, atMs });
      kept.batches = kept.batches.filter(({ spanMs, handedOutMs }) => handedOutMs < spanMs);
      kept.isInterrupted = false;
    }
    this.#histograms.keepOnly(new Set(this.#kept.keys()));
    return this.#histograms.series();
  }

  #keeps(service: string): boolean {
    if (!this.#keepers.has(service)) this.#keepers.set(service, keeperOf(service, this.#candidates));
    return this.#keepers.get(service) === this.#self;
  }

  #reviewCandidates(wallMs: number): void {
    const isRestarting = ({ leftSince }: NodeStatus): boolean =>
      leftSince !== undefined && wallMs - Date.parse(leftSince) < keeperRestartMs;
    const candidates = this.#network
      .statuses()
      .filter((node) => runsMonitor(node) && this.#network.publishesSnapshots(node.id))
      .flatMap((node) => (isPresent(node) || isRestarting(node) ? node.id : []));
    if (candidates.join() !== this.#candidates.join()) this.#keepers = new BoundedMap(maxCachedKeepers);
    this.#candidates = candidates;
  }

  #forgetEnded(nowMs: number): void {
    for (const [id, { snapshot, service }] of this.#newest) {
      if (nowMs < snapshot.validUntilMs + lateMs) continue;
      this.#newest.delete(id);
      const kept = this.#kept.get(service);
      if (kept !== undefined && !snapshot.isLast) kept.isInterrupted = true;
    }
    for (const [service, { batches, seenAtMs }] of this.#kept)
      if (batches.length === 0 && nowMs - seenAtMs > heldMs) this.#kept.delete(service);
  }
}

/** Rendezvous hashing: a node that joins or leaves moves only its own services. */
function keeperOf(service: string, candidates: readonly NodeId[]): NodeId | undefined {
  const ranked = candidates.map((id) => ({ id, rank: hash('sha256', `${id} ${service}`) }));
  return ranked.sort((a, b) => (a.rank < b.rank ? -1 : 1))[0]?.id;
}

function addToBatch(batches: Batch[], previous: ReceivedSnapshot, snapshot: ReceivedSnapshot): void {
  const read = (one: ReceivedSnapshot): HistogramReading => readingOf(singleBucketsOf(one.metrics()));
  const isNew = (name: string): boolean => !mayLackMetric(previous, name.slice(0, -bucketSuffix.length));
  if (batches.at(-1)?.handedOutMs !== 0) batches.push({ increases: new Map(), spanMs: 1, handedOutMs: 0 });
  const batch = batches.at(-1) as Batch;
  batch.spanMs = Math.max(batch.spanMs, snapshot.readAtMs - previous.readAtMs);
  for (const increase of increasesBetween(read(previous), read(snapshot), isNew)) {
    const count = increase.count + (batch.increases.get(increase.key)?.count ?? 0);
    batch.increases.set(increase.key, { ...increase, count });
  }
}

function handOut(batch: Batch, elapsedMs: number): BucketIncrease[] {
  const ms = Math.min(elapsedMs, batch.spanMs - batch.handedOutMs);
  batch.handedOutMs += ms;
  return Array.from(batch.increases.values(), (one) => ({ ...one, count: (one.count * ms) / batch.spanMs }));
}
