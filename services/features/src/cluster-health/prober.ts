/**
 * Probes cluster DNS, Services and the API server from this pod, and publishes and saves their states when they change.
 */
import { isDeepStrictEqual } from 'node:util';
import { emptyStrip } from '../shared/probes/strip.js';
import type { FeatureContext, Reading, StoredFile } from '../feature.js';
import { extendStrip } from './day-strip.js';
import { PartTracker } from './part-tracker.js';
import { type ProbeKnowledge, type Probes, runProbeRound } from './probe-round.js';
import { type ClusterHealth, clusterHealthKind, type ClusterPart, type PartHealth } from './record.js';
import type { SavedHealth } from './saved-health.js';

export interface ProberOptions extends Pick<FeatureContext, 'publish' | 'clock' | 'random'> {
  readonly network: Pick<FeatureContext['network'], 'nodeCount'> & { asOf(): { readonly cutOffSince?: string } };
  readonly probes: Probes;
  readonly windowMs: number;
  readonly file: Pick<StoredFile, 'write'>;
  readonly saved: SavedHealth;
}

/** Limits the load on cluster DNS and the API server: all nodes together probe at most this many times per second. */
export const maxRoundsPerSecond = 50;
const roundsPerWindow = { working: 2, failing: 6 } as const;

export class ClusterProber {
  readonly #options: ProberOptions;
  readonly #tracker: PartTracker;
  #known: ProbeKnowledge;
  #saved: SavedHealth;
  #published: ClusterHealth | null = null;

  constructor(options: ProberOptions) {
    const { failed, ...known } = options.saved;
    this.#options = options;
    this.#tracker = new PartTracker(failed);
    this.#known = known;
    this.#saved = options.saved;
    if (failed.length > 0) this.#publish(options.windowMs);
  }

  /** Probes DNS and the API server once, and returns the milliseconds until the next probe. */
  async runRound(): Promise<number> {
    const { probes, network, clock, random, file } = this.#options;
    const { result, known } = await runProbeRound(probes, this.#known);
    const minIntervalMs = (1_000 * network.nodeCount()) / maxRoundsPerSecond;
    // In a large Kubernetes cluster, each node probes less often. Wait longer before reporting a failure, so that all
    // nodes have probed by then. Otherwise a cluster-wide fault would look like a fault of the few machines that probed
    // first.
    const windowMs = Math.max(this.#options.windowMs, 60_000 * Math.floor(minIntervalMs / 20_000));
    this.#known = known;
    this.#tracker.update(result, clock.now(), windowMs, network.asOf().cutOffSince !== undefined);
    this.#publish(windowMs);
    const { parts } = this.#tracker;
    const saved = { ...known, failed: parts.filter(isFailed) };
    if (!isDeepStrictEqual(saved, this.#saved)) await file.write(`${JSON.stringify(saved)}\n`);
    this.#saved = saved;
    const rounds = roundsPerWindow[parts.every(({ state }) => state === 'working') ? 'working' : 'failing'];
    return Math.max(minIntervalMs, windowMs / rounds) * (1 + 0.1 * random());
  }

  readings(): Reading[] {
    return this.#tracker.parts.map(({ part, state }) => ({
      metric: { name: 'starling.kubernetes.probe.failing', attributes: { part }, unit: '', type: 'gauge', exponent: 0 },
      value: Number(state === 'failing' || state === 'failed'),
    }));
  }

  #publish(windowMs: number): void {
    const { parts } = this.#tracker;
    const before = this.#published;
    const partsBefore = before?.parts.map(({ strip: _strip, ...health }) => health) ?? [];
    if (windowMs === before?.windowMs && isDeepStrictEqual(parts, partsBefore)) return;
    const atMs = Math.round(this.#options.clock.now().wallMs);
    const stripOf = (part: ClusterPart): string => {
      const last = before?.parts.find((published) => published.part === part);
      return before === null || last === undefined ? emptyStrip : extendStrip(last.strip, last, before.atMs, atMs);
    };
    // Publish at once only when a lasting failure begins or ends. A single lost probe must not cause extra traffic.
    const isUrgent = !isDeepStrictEqual(parts.filter(isFailed), partsBefore.filter(isFailed));
    const withStrips = parts.map((health) => ({ ...health, strip: stripOf(health.part) }));
    this.#published = { atMs, windowMs, parts: withStrips };
    this.#options.publish(clusterHealthKind, this.#published, { isUrgent });
  }
}

function isFailed({ state }: PartHealth): boolean {
  return state === 'failed';
}
