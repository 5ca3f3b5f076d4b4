/** Probes the parts of the cluster from this pod, and publishes and saves their states when they change. */
import { isDeepStrictEqual } from 'node:util';
import { toHex } from '@starling/gossip/format';
import type { Task } from '@starling/runtime';
import type { FeatureContext } from '../../core/feature/feature.ts';
import type { Reading } from '@starling/telemetry/feature';
import { emptyStrip } from '../../platform/probes/strip.ts';
import type { State } from '@starling/telemetry/records';
import { OwnDelay, type ServiceTimeOf } from '../../core/verdicts/own-delay.ts';
import { extendStrip } from './day-strip.ts';
import { allParts, clusterDetailsKind, leaseParts, type Part, type PartDetails } from './details-record.ts';
import type { Leases } from './leases.ts';
import type { Quality } from '../../core/verdicts/quality.ts';
import { PartVote } from './part.ts';
import {
  type PartResult,
  type ProbeKnowledge,
  type RoundOptions,
  type RoundResult,
  runProbeRound,
} from './probe-round.ts';
import { type ClusterHealth, clusterHealthKind, type ClusterPart, clusterParts, type PartHealth } from './record.ts';
import { restoreVotes, type SavedHealth } from './saved-health.ts';

export interface ProberOptions extends RoundOptions, Pick<FeatureContext, 'publish' | 'random' | 'scheduler'> {
  readonly network: Pick<FeatureContext['network'], 'nodeCount'> & { asOf(): { readonly cutOffSince?: string } };
  readonly windowMs: number;
  readonly isNotifying: boolean;
  readonly saved: State<SavedHealth>;
  /** Returns the reader of the control plane's Leases if this node is one of the few that read them. */
  readonly leases: () => Leases | null;
  /** Returns what is usual for a part on the cluster's other machines, with which a new machine begins. */
  readonly usualQualityOf?: (part: Part) => Quality;
  /** Returns true if another machine of the cluster has seen an optional part. */
  readonly isSeenElsewhere?: (part: Part) => boolean;
  /** Lists the gap of a part that has given no answer of its own, or ends that gap. */
  readonly noteGap?: (subject: string, isUnseen: boolean) => void;
}

/** Limits the load on cluster DNS and the API server: all nodes together probe at most this many times per second. */
export const maxRoundsPerSecond = 50;
const roundsPerWindow = { working: 2, failing: 6, suspicious: 12 } as const;
/** The parts that a cluster may lack or hide, with the subjects of their gaps. */
const gapSubjects = [
  ['services', 'Service addresses'],
  ['upstream-dns', 'upstream DNS'],
  ['kube-proxy', 'kube-proxy'],
  ['scheduler', 'the scheduler'],
  ['controllers', 'the controller manager'],
] as const;

export class ClusterProber {
  /** True while this machine is too busy to measure durations. */
  readonly ownDelay: OwnDelay;
  readonly #options: ProberOptions;
  readonly #votes: Map<Part, PartVote>;
  /** The parts that only the previous run has seen. */
  readonly #unprobed: Set<Part>;
  #known: ProbeKnowledge;
  /** The next round; null while a round runs. */
  #next: Task | null;
  #isHurried = false;
  /** The rounds in a row in which the API server has answered, and this node has kept its task of reading the Leases or not. */
  #steadyRounds = { count: 0, readsLeases: false };
  #health: ClusterHealth | null = null;
  #levels: readonly string[] = [];
  #figures = '';
  /** The details as they were last published. The file thus changes as rarely as the record. */
  #savedDetails: string;

  constructor(options: ProberOptions) {
    const { details = '', endpoints = [], hasNameResolved = false } = options.saved.loaded ?? {};
    this.#options = options;
    this.ownDelay = new OwnDelay(options);
    this.#known = { endpoints, hasNameResolved };
    this.#savedDetails = details;
    this.#votes = restoreVotes(options.saved.loaded, options.clock.now().wallMs);
    this.#unprobed = new Set(this.#votes.keys());
    options.saved.track(() => ({
      ...this.#known,
      failed: this.#healths().filter(({ state }) => state === 'failed'),
      details: this.#savedDetails,
    }));
    if ([...this.#votes.values()].some((vote) => levelsOf(vote.details).length > 0)) this.#publish(options.windowMs);
    // Delay the first probe randomly, since the pods of a rollout all start together.
    this.#next = this.#schedule((options.windowMs / roundsPerWindow.suspicious) * (1 + options.random()));
  }

  /** Probes soon, and publishes a failure at once, because a finding awaits its cause. */
  hurry(): void {
    if (this.#isHurried) return;
    this.#isHurried = true;
    this.#options.scheduler.after(
      Math.max(this.#minIntervalMs(), this.#options.windowMs / 2),
      () => (this.#isHurried = false),
    );
    if (this.#next === null) return;
    this.#next.cancel();
    this.#next = this.#schedule(this.#minIntervalMs() * this.#options.random());
  }

  /** Raises the rate of the probes, because another node finds the part unreliable. */
  suspect(part: Part): void {
    if (this.#votes.get(part)?.attempts.suspect() === true) this.hurry();
  }

  readings(): Reading[] {
    return [...this.#votes].map(([part, { details }]) => ({
      metric: { name: 'starling.kubernetes.probe.failing', attributes: { part }, unit: '', type: 'gauge', exponent: 0 },
      value: Number(details.state === 'failing' || details.state === 'failed'),
    }));
  }

  #minIntervalMs(): number {
    return (1_000 * this.#options.network.nodeCount()) / maxRoundsPerSecond;
  }

  #schedule(delayMs: number): Task {
    return this.#options.scheduler.after(delayMs, async () => {
      this.#next = null;
      let intervalMs = this.#options.windowMs;
      try {
        intervalMs = await this.#runRound();
      } finally {
        this.#next = this.#schedule(Math.max(this.#minIntervalMs(), intervalMs) * (1 + 0.1 * this.#options.random()));
      }
    });
  }

  /** Returns the milliseconds until the next round. */
  async #runRound(): Promise<number> {
    const { clock, saved, scheduler } = this.#options;
    const lostBeforeMs = scheduler.lostTime.totalMs();
    const [{ result, known }, serviceTimeOf] = await this.ownDelay.during(() =>
      runProbeRound(this.#options, this.#known),
    );
    const wasStalled = scheduler.lostTime.totalMs() > lostBeforeMs;
    const leases = this.#options.leases();
    const ofLeases = result['api-server']?.failure === null ? await leases?.probe(clock.now()) : undefined;
    if (leases === null) for (const part of leaseParts) this.#votes.delete(part);
    // In a large Kubernetes cluster, each node probes less often. Wait longer before reporting a failure, so that all
    // nodes have probed by then. Otherwise a cluster-wide fault would look like a fault of the few machines that probed
    // first.
    const windowMs = Math.max(this.#options.windowMs, 60_000 * Math.floor(this.#minIntervalMs() / 20_000));
    this.#known = known;
    this.#vote({ ...result, ...ofLeases }, windowMs, serviceTimeOf, wasStalled);
    this.#noteGaps(result['api-server']?.failure === null, leases !== null);
    this.#publish(windowMs);
    await saved.save();
    const votes = [...this.#votes.values()];
    if (votes.some(({ attempts }) => attempts.takeExtraAttempt(clock.now())))
      return windowMs / roundsPerWindow.suspicious;
    return (
      windowMs / roundsPerWindow[votes.every(({ details }) => details.state === 'working') ? 'working' : 'failing']
    );
  }

  #vote(results: RoundResult, windowMs: number, serviceTimeOf: ServiceTimeOf, wasStalled: boolean): void {
    const { clock, network } = this.#options;
    // A node that reaches no other node has probably lost its whole network, so its new failures prove nothing.
    const isCutOff = network.asOf().cutOffSince !== undefined;
    for (const part of allParts) {
      const result = results[part];
      const isOptional = !(clusterParts as readonly Part[]).includes(part);
      const vote = this.#votes.get(part);
      if (result === undefined || (isCutOff && result.failure !== null && vote?.details.state !== 'failed')) {
        // An optional part keeps its vote, which is the only proof that the cluster has the part.
        if (!isOptional) this.#votes.delete(part);
        else if (vote?.details.state === 'failing') this.#votes.set(part, new PartVote(part));
      } else if (!isOptional || this.#isPresent(part, result)) {
        const attempts = (result.attempts ?? []).map((attempt) =>
          attempt.durationMs === null
            ? attempt
            : { ...attempt, wasStalled, durationMs: serviceTimeOf(attempt.durationMs) },
        );
        const current = vote ?? this.#newVote(part);
        current.add({ ...result, attempts }, clock.now(), windowMs);
        this.#votes.set(part, current);
        this.#unprobed.delete(part);
      } else this.#votes.delete(part);
    }
  }

  #newVote(part: Part): PartVote {
    return new PartVote(part, undefined, this.#options.usualQualityOf?.(part));
  }

  /** A part that is absent after a restart was removed, as kube-proxy is by some network plugins. */
  #isPresent(part: Part, { failure, presence }: PartResult): boolean {
    if (failure === null || presence === 'proven') return true;
    if (presence === 'disproven' || (presence === 'unlikely' && this.#unprobed.has(part))) return false;
    return this.#votes.has(part) || (presence === 'possible' && this.#options.isSeenElsewhere?.(part) === true);
  }

  /** A Lease shows its state only at a later read, so a part is listed as unseen from the third steady round on. */
  #noteGaps(hasApiServer: boolean, readsLeases: boolean): void {
    const isSteady = hasApiServer && readsLeases === this.#steadyRounds.readsLeases;
    this.#steadyRounds = { count: isSteady ? this.#steadyRounds.count + 1 : 0, readsLeases };
    for (const [part, subject] of gapSubjects) {
      const isProbed = readsLeases || !(leaseParts as readonly Part[]).includes(part);
      const isUnseen = isProbed && !this.#votes.has(part);
      if (!isUnseen || this.#steadyRounds.count >= 3) this.#options.noteGap?.(subject, isUnseen);
    }
  }

  #healths(): PartHealth[] {
    return clusterParts.flatMap((part) => {
      const vote = this.#votes.get(part);
      if (vote === undefined) return [];
      const { state, sinceMs } = vote.details;
      return { part, state, sinceMs: state === 'working' ? 0 : sinceMs, reason: vote.reason };
    });
  }

  #publish(windowMs: number): void {
    const { publish, clock, isNotifying } = this.#options;
    const details = allParts.flatMap((part) => this.#votes.get(part)?.details ?? []);
    // Publish at once only when a fault begins or ends. A single lost probe must not cause extra traffic.
    const levels = details.flatMap(levelsOf);
    const isUrgent =
      !isDeepStrictEqual(levels, this.#levels) || (this.#isHurried && details.some(({ state }) => state === 'failing'));
    const figures = JSON.stringify([levels, details.map(figuresOf)]);
    if (figures !== this.#figures) {
      const record = { isNotifying, parts: details };
      publish(clusterDetailsKind, record, { isUrgent });
      this.#savedDetails = toHex(clusterDetailsKind.encode(record));
    }
    this.#levels = levels;
    this.#figures = figures;

    const parts = this.#healths();
    const before = this.#health;
    if (
      windowMs === before?.windowMs &&
      isDeepStrictEqual(
        parts,
        before.parts.map(({ strip: _strip, ...health }) => health),
      )
    )
      return;
    const atMs = Math.round(clock.now().wallMs);
    const stripOf = (part: ClusterPart): string => {
      const last = before?.parts.find((published) => published.part === part);
      return before === null || last === undefined ? emptyStrip : extendStrip(last.strip, last, before.atMs, atMs);
    };
    this.#health = { atMs, windowMs, parts: parts.map((health) => ({ ...health, strip: stripOf(health.part) })) };
    publish(clusterHealthKind, this.#health, { isUrgent });
  }
}

function levelsOf({ part, state, quality: { slow, unreliable } }: PartDetails): string[] {
  const levels = [
    state === 'failed' && state,
    slow && `slow ${slow.isConfirmed}`,
    unreliable && `unreliable ${unreliable.isConfirmed}`,
  ];
  return levels.flatMap((level) => (level ? `${part} ${level}` : []));
}

/** Rounds the figures of a part coarsely, so that a node publishes only when they have changed clearly. */
function figuresOf({ part, state, quality: { usualMs, slow, unreliable } }: PartDetails): unknown[] {
  return [
    part,
    state,
    Math.ceil(usualMs / 50),
    slow && Math.round(2 * Math.log2(slow.typicalMs)),
    unreliable && Math.round(10 * unreliable.share),
  ];
}
