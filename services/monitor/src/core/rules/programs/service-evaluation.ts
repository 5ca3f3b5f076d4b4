/** Evaluates the rules with a quantile, a share or a sum against the numbers of all programs of one service. */
import { type NodeStatus, replicaOfProgram } from '@starling/contract';
import type { MetricDefinition, NodeId, Now } from '@starling/gossip';
import type { ReceivedSnapshot } from '@starling/telemetry/feature';
import { type ConditionChanges, ConditionMonitor } from '../condition-monitor.ts';
import type { Rules } from '../rules.ts';
import type { Origin } from '../services/service-values.ts';
import { type Policy, rulesOfProgram } from './evaluation.ts';
import type { ProgramSources } from './program-reader.ts';
import { ProgramReadings } from './program-readings.ts';
import { entryAfter, savedConditionsOf } from './published-entry.ts';
import type { ProgramEntry } from './record.ts';

/** Between two snapshots of a replica, its gauges are read this often. */
const gaugeIntervalMs = 10_000;
const lateSnapshot = 'the snapshot of the program is late';

/** One run of a program. */
interface Replica {
  readonly program: NodeStatus;
  readonly readings: ProgramReadings;
  series: readonly MetricDefinition[];
  snapshot: ReceivedSnapshot | undefined;
  readAtMs: number;
}

export class ServiceEvaluation {
  /** What this node publishes about the service. */
  entry: ProgramEntry;
  /** The monotonic time at which the service last had a replica or a condition. */
  neededAtMs = Number.NEGATIVE_INFINITY;
  readonly #network: ProgramSources;
  readonly #onChange: (changes: ConditionChanges) => void;
  readonly #replicas = new Map<NodeId, Replica>();
  #monitor: ConditionMonitor | null = null;
  #rules: Rules = {};
  #rulesKey = '';
  /** The last replicas, whose rules stay in force while the service has no replica. */
  #owners: readonly Pick<NodeStatus, 'name' | 'labels'>[] = [{ name: '', labels: {} }];

  /** @param entry has the conditions that fire so far, by the evaluation of another node or before a restart */
  constructor(entry: ProgramEntry, network: ProgramSources, onChange: (changes: ConditionChanges) => void) {
    this.entry = entry;
    this.#network = network;
    this.#onChange = onChange;
  }

  seriesOf(id: NodeId): readonly MetricDefinition[] {
    return this.#replicas.get(id)?.series ?? [];
  }

  /** Follows the running programs of the service and the policy, and reads the replicas that are due. */
  review(programs: readonly NodeStatus[], policy: Policy | null, now: Now): void {
    if (programs.length > 0) this.#owners = programs;
    this.#applyPolicy(policy);
    const byId = new Map(programs.map((program) => [program.id, program]));
    for (const [id, { program }] of this.#replicas)
      if (byId.get(id)?.incarnation !== program.incarnation) this.#replicas.delete(id);
    for (const program of programs)
      this.#replicas.getOrInsertComputed(program.id, () => ({
        program,
        readings: new ProgramReadings(this.#network, program, this.#rules),
        series: [],
        snapshot: undefined,
        readAtMs: Number.NEGATIVE_INFINITY,
      }));
    for (const replica of this.#replicas.values())
      if (now.monotonicMs - replica.readAtMs >= gaugeIntervalMs) this.#read(replica, now);
    if (programs.length === 0) this.#update([], { id: '', presentIds: new Set() }, now);
  }

  /** Reads a new snapshot at once, because a replica is gone soon after its last snapshot. */
  onBundle(id: NodeId, now: Now): void {
    const replica = this.#replicas.get(id);
    if (replica !== undefined && replica.snapshot !== this.#network.snapshotOf(id)) this.#read(replica, now);
  }

  /** A rule applies to the whole service if its `on` selects any replica. */
  #applyPolicy(policy: Policy | null): void {
    const rulesKey = JSON.stringify([policy?.version, this.#owners.map(({ name, labels }) => [name, labels])]);
    if (rulesKey === this.#rulesKey) return;
    this.#rulesKey = rulesKey;
    const entries = this.#owners.flatMap((owner) => Object.entries(rulesOfProgram(policy, owner).ofService));
    const rules = Object.fromEntries(entries);
    if (JSON.stringify(rules) !== JSON.stringify(this.#rules)) this.#replicas.clear();
    this.#rules = rules;
    this.#monitor ??= new ConditionMonitor(rules, { saved: savedConditionsOf(this.entry, rules) });
    this.#monitor.setRules(rules);
  }

  #read(replica: Replica, now: Now): void {
    const { id } = replica.program;
    replica.snapshot = this.#network.snapshotOf(id);
    replica.readAtMs = now.monotonicMs;
    // The first readings have a new counter at zero, and the second readings have its total.
    for (let round = 0; round === 0 || (round === 1 && replica.readings.holdsFirstTotals); round++) {
      const readings = replica.readings.read(now.monotonicMs);
      replica.series = readings.map(({ metric }) => metric);
      const unknown = { value: undefined, reason: lateSnapshot };
      const isLate = this.#isLate(id);
      this.#update(isLate ? readings.map((one) => ({ ...one, ...unknown })) : readings, this.#originOf(replica), now);
    }
  }

  #isLate(id: NodeId): boolean {
    return this.#network.publishesSnapshots(id) && this.#network.snapshotOf(id) === undefined;
  }

  #originOf({ program }: Replica): Origin {
    const times = [...this.#replicas].flatMap(([id, { readings }]) =>
      this.#isLate(id) ? [] : (readings.totalsAtMs ?? []),
    );
    return {
      id: runIdOf(program),
      presentIds: new Set(this.#replicas.values().map((replica) => runIdOf(replica.program))),
      service: replicaOfProgram(program).service,
      ...(times.length > 0 && { reportedUntilMs: Math.min(...times) }),
    };
  }

  #update(readings: Parameters<ConditionMonitor['update']>[0], origin: Origin, now: Now): void {
    const changes = this.#monitor?.update(readings, true, now, origin) ?? null;
    if (changes === null) return;
    this.entry = entryAfter(this.entry, changes);
    this.#onChange(changes);
  }
}

function runIdOf({ id, incarnation }: NodeStatus): string {
  return `${id} ${incarnation}`;
}
