/**
 * Hands the series of the programs that this node has adopted to the recorder, as the series of an application: by service,
 * with numbered replicas and marked restarts.
 */
import { type NodeStatus, replicaOfProgram } from '@starling/contract';
import { flatSeriesOf, metricId, type NodeId } from '@starling/gossip';
import type { KnownNetwork } from '@starling/telemetry/feature';
import type { SeriesReading } from '@starling/telemetry/records';
import {
  ProgramReader,
  type ProgramSources,
  type ProgramTotals,
  type ProgramValue,
} from '../../core/rules/programs/program-reader.ts';
import { type ReplicaState, type Result, Services } from './application.ts';
import type { Sample } from './combined-series.ts';
import { type PageTotal, ReplicaCounters } from './replica-counters.ts';
import { defineProgramSeries, isStorableName } from './series-names.ts';
import type { Obstacle } from './target.ts';

/** An ended program stays for its last totals, and for one more round in which the recorder sees a counter that began there. */
const lastRounds = 2;

export class Programs {
  readonly #network: ProgramSources;
  readonly #services = new Services();
  /** By the id of the run, oldest first. */
  readonly #runs = new Map<string, ProgramRun>();

  constructor(network: ProgramSources) {
    this.#network = network;
  }

  get obstacles(): ReadonlyMap<string, Obstacle> {
    return this.#services.obstacles;
  }

  /** Runs one round, and returns the series for the recorder. */
  series(adopted: readonly NodeStatus[], nowMs: number): SeriesReading[] {
    const present = new Map(
      adopted.filter(({ state }) => state === 'alive' || state === 'suspect').map((one) => [runIdOf(one), one]),
    );
    for (const [id, program] of present)
      this.#runs.getOrInsertComputed(id, () => new ProgramRun(this.#network, program));
    for (const [id, run] of this.#runs) {
      run.roundsSinceEnd = present.has(id) ? 0 : run.roundsSinceEnd + 1;
      if (run.roundsSinceEnd > lastRounds) this.#runs.delete(id);
    }
    const byService = Map.groupBy(this.#runs, ([, run]) => run.service);
    for (const { application, share } of this.#services.beginRound([...byService.keys()], nowMs)) {
      const results = (byService.get(application.service) ?? []).map(([id, run]) => run.read(present.get(id), nowMs));
      application.take(results, share, nowMs);
    }
    return this.#services.series(nowMs);
  }
}

/** Returns a function that gives the names in the snapshot of a pod's program, or undefined if the pod has no snapshot. */
export function publishedNamesByPod(
  network: Pick<KnownNetwork, 'statuses' | 'snapshotOf'>,
): (pod: string) => ReadonlySet<string> | undefined {
  let ids: ReadonlyMap<string | undefined, NodeId> | undefined;
  return (pod) => {
    ids ??= new Map(network.statuses().map((member) => [member.pod, member.id]));
    const id = ids.get(pod);
    const metrics = id === undefined ? undefined : network.snapshotOf(id)?.metrics();
    return (
      metrics && new Set(metrics.flatMap((metric) => [metric.name, ...flatSeriesOf(metric).map(({ name }) => name)]))
    );
  };
}

function runIdOf(program: NodeStatus): string {
  return `${program.id} ${program.incarnation} ${replicaOfProgram(program).service}`;
}

/** One run of a program, as a replica of its service. */
class ProgramRun implements ReplicaState {
  readonly service: string;
  readonly hasAnswered = true;
  failingSinceMs: number | null = null;
  hasMissedRound = false;
  roundsSinceEnd = 0;
  readonly #id: string;
  readonly #reader: ProgramReader;
  readonly #counters = new ReplicaCounters();
  #totals: ProgramTotals | undefined;
  #increases: readonly Sample[] = [];
  /** Why counters of the newest totals are left out, by their names. */
  #counterFlaws = new Map<string, string>();

  constructor(network: ProgramSources, program: NodeStatus) {
    this.service = replicaOfProgram(program).service;
    this.#id = runIdOf(program);
    this.#reader = new ProgramReader(network, program);
  }

  /** @param program undefined once the program has ended, or another node has adopted it */
  read(program: NodeStatus | undefined, nowMs: number): Result {
    const { gauges, totals } = this.#reader.read(nowMs);
    // The store counts a series in whole rounds. If the last totals ended earlier, their rate would fill the rest.
    const toMs = totals === undefined || totals.isLast ? nowMs : totals.atMs;
    const period = { fromMs: this.#totals?.atMs ?? toMs, toMs };
    const isNew = totals !== undefined && totals !== this.#totals;
    // Until newer totals arrive, each counter stays as it is, and so keeps the number of its replica.
    this.#increases = isNew
      ? this.#takeTotals(totals)
      : this.#increases.map((sample) => ({ ...sample, value: Number.isNaN(sample.value) ? Number.NaN : 0, spanMs: 0 }));
    const flaws = new Map(this.#counterFlaws);
    const levels = this.#define(program === undefined ? [] : gauges, flaws).map(({ metric, value }) => ({
      metric,
      value: program?.state === 'alive' ? (value ?? Number.NaN) : Number.NaN,
    }));
    const [flaw] = flaws.values();
    return {
      target: { id: this.#id, name: this.#id, isReady: true, isRunning: true },
      replica: this,
      samples: [...levels, ...this.#increases],
      obstacle: flaw === undefined ? null : { reason: 'app-metrics-invalid', text: flaw },
      cutMetrics: [...flaws.keys()].filter(isStorableName),
      lacksEvents: isNew && this.#counters.lacksEvents,
      ...(totals && { period, hasLastTotals: totals.isLast }),
    };
  }

  #takeTotals(totals: ProgramTotals): Sample[] {
    this.#totals = totals;
    const byId = new Map<string, PageTotal>();
    this.#counterFlaws = new Map();
    const counters = this.#define(totals.counters, this.#counterFlaws);
    for (const { metric, value: total = Number.NaN, hasPast = false } of counters)
      if (Number.isFinite(total)) byId.set(metricId(metric), { metric, total, hasPast });
    return this.#counters.read(byId, { scope: '', isWhole: true, followsFailure: false, atMs: totals.atMs });
  }

  /** Returns the values under their stored names. `flaws` gets the reason for each metric that lacks a series. */
  #define(values: readonly ProgramValue[], flaws: Map<string, string>): ProgramValue[] {
    return values.flatMap((value) => {
      const metric = defineProgramSeries(value.metric, this.service);
      if (typeof metric !== 'string') return { ...value, metric };
      flaws.set(value.metric.name, metric);
      return [];
    });
  }
}
