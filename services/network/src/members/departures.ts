/**
 * The decisions that have taken members off the roster: farewells that retire a member, and dismissals (PROTOCOL 8.7, 8.10).
 * Every node keeps these decisions, because their author may be gone when the old records of such a member return.
 *
 * For example, db-1 dies and is forgotten through web-2, which then leaves. web-3 was off all that time, and still expects
 * db-1 when it boots. Its peers see the old records of db-1, and repeat the dismissal.
 */
import {
  BoundedMap,
  type BundleReference,
  decodeBundleReferences,
  type DecodedBundle,
  type EngineEvent,
  isLaterBundle,
  isRetirement,
  kinds,
  type NodeId,
} from '@starling/gossip';

/** The decision covers the bundles of the member up to this number. */
export interface Departure extends BundleReference {
  /** When the decision was published, Unix time. A nodes.json of a release up to 0.8.0 lacks it. */
  readonly atMs?: number;
  /** Absent if the member has retired itself. */
  readonly isDismissed?: true;
}

const maxDepartures = 512;
/** The age of a bundle omits its time in transit, so a bundle from just before a decision can seem to follow the decision. */
const ageToleranceMs = 10_000;
/** If the time of a decision is unknown, a younger bundle than this shows that its member runs again. */
const maxRunningAgeMs = 120_000;

/** The oldest decision comes first. */
export class Departures extends BoundedMap<NodeId, Departure> {
  /** No dismissal of a running member is kept, because the nodes would keep repeating that dismissal to each other. */
  readonly #running = new Set<NodeId>();
  readonly #newestOf: (id: NodeId) => DecodedBundle | undefined;

  /** @param newestOf returns the newest stored bundle of a member */
  constructor(newestOf: (id: NodeId) => DecodedBundle | undefined) {
    super(maxDepartures);
    this.#newestOf = newestOf;
  }

  setRunning(id: NodeId, isRunning: boolean): void {
    if (isRunning) this.#running.add(id);
    else this.#running.delete(id);
  }

  /** Notes the decisions in a merged bundle, and drops the decision about an origin that runs again. */
  onMerged(event: Extract<EngineEvent, { type: 'bundle-merged' }>, wallMs: number): void {
    const { origin: nodeId, bundle, kinds: merged, ageMs, path } = event;
    const atMs = Math.round(wallMs - ageMs);
    const known = this.get(nodeId);
    // A host that runs again from an old backup has a low incarnation, so only the time tells that its bundle is new.
    const decidedAtMs = known?.atMs === undefined ? wallMs - maxRunningAgeMs : known.atMs + ageToleranceMs;
    if (known !== undefined && (isLaterBundle(bundle, known) || atMs > decidedAtMs)) this.delete(nodeId);
    const farewell = merged.includes(kinds.farewell) ? this.#newestOf(nodeId) : undefined;
    if (farewell !== undefined && isRetirement(farewell))
      this.set(nodeId, { nodeId, incarnation: farewell.incarnation, sequence: farewell.sequence, atMs });
    // The file has the decisions of restored bundles already, and their authors may no longer be trusted.
    if (path === 'restored' || !merged.includes(kinds.dismissals)) return;
    const payload = bundle.records.find(({ kind }) => kind === kinds.dismissals)?.payload;
    for (const dismissal of (payload && decodeBundleReferences(payload)) ?? []) {
      const newest = this.#newestOf(dismissal.nodeId);
      const runs = newest !== undefined && (this.#running.has(dismissal.nodeId) || isLaterBundle(newest, dismissal));
      if (!runs && !this.has(dismissal.nodeId)) this.set(dismissal.nodeId, { ...dismissal, atMs, isDismissed: true });
    }
  }
}
