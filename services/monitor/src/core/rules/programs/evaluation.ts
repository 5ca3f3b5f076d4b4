/** Evaluates the rules of the policy against the numbers of one program. */
import { type NodeStatus, readFilter, splitMetricId } from '@starling/contract';
import { type MetricDefinition, type Now, reservedName } from '@starling/gossip';
import type { Condition } from '@starling/telemetry/records';
import type { Needs } from '../../feature/needs.ts';
import { type ConditionChanges, ConditionMonitor, definitionOf, type SavedConditions } from '../condition-monitor.ts';
import { factsOf, namedFactsOf } from '../facts.ts';
import { ruleOf } from '../overflow.ts';
import { recordedSources } from '../recorded-readings.ts';
import type { Rules } from '../rules.ts';
import type { SavedSeries } from '../watched-rule.ts';
import { RecentWithdrawals } from '../withdrawals.ts';
import type { ProgramSources } from './program-reader.ts';
import { type Program, ProgramReadings } from './program-readings.ts';
import type { ProgramEntry } from './record.ts';

type Policy = NonNullable<ReturnType<Needs<'policy'>['policy']>>;

/** Returns the rules that can apply to a program. `on` selects a program by its own name and labels. */
export function rulesOfProgram(policy: Policy | null, program: Pick<Program, 'name' | 'labels'>): Rules {
  const rules = policy === null ? [] : Object.entries(policy.ruleSetOf(program).rules);
  return Object.fromEntries(rules.filter(([, { metric }]) => !reservedName.test(metric)));
}

export class ProgramEvaluation {
  /** What this node publishes about the program. */
  entry: ProgramEntry;
  /** The series that the rules have seen last. */
  series: readonly MetricDefinition[] = [];
  readonly #withdrawals = new RecentWithdrawals();
  #run: { readonly incarnation: number; readonly monitor: ConditionMonitor } | null = null;
  #rules: Rules = {};
  #rulesKey = '';
  #readings: ProgramReadings | null = null;
  #sampledAtMs = Number.NEGATIVE_INFINITY;

  /** @param entry has the conditions that fire so far, by the evaluation of another node or before a restart */
  constructor(entry: ProgramEntry) {
    this.entry = entry;
  }

  /** True if a new counter needs a second evaluation of the same numbers. */
  get holdsFirstTotals(): boolean {
    return this.#readings?.holdsFirstTotals === true;
  }

  /**
   * Returns how the conditions have changed, or null if `entry` is unchanged.
   * @param sampledAt when the program sent the sample or snapshot, by this node's clocks
   */
  onSample(
    program: Program & Pick<NodeStatus, 'ageSeconds'>,
    policy: Policy | null,
    network: ProgramSources,
    sampledAt: Now,
  ): ConditionChanges | null {
    // A relay can understate the age of a sample, and a time window needs rising times.
    if (sampledAt.monotonicMs <= this.#sampledAtMs) return null;
    this.#sampledAtMs = sampledAt.monotonicMs;
    const monitor = this.#monitorFor(program, policy);
    this.#readings ??= new ProgramReadings(network, program, this.#rules);
    const readings = this.#readings.read(sampledAt.monotonicMs + 1_000 * program.ageSeconds);
    this.series = readings.map(({ metric }) => metric);
    const changes = monitor.update(readings, true, sampledAt);
    if (changes === null) return null;
    this.entry = {
      ...this.entry,
      conditions: changes.current,
      facts: factsOf(changes.current),
      withdrawals: this.#withdrawals.update(changes.withdrawn, changes.begun) ?? this.entry.withdrawals,
    };
    return changes;
  }

  /** A restarted program gets a restored monitor, which gives the program time to add its metrics again. */
  #monitorFor(program: Program, policy: Policy | null): ConditionMonitor {
    const { name, labels, incarnation } = program;
    const rulesKey = JSON.stringify([policy?.version, name, labels]);
    if (rulesKey !== this.#rulesKey) {
      this.#rulesKey = rulesKey;
      this.#rules = rulesOfProgram(policy, program);
      this.#run?.monitor.setRules(this.#rules);
      this.#readings = null;
    }
    if (this.#run?.incarnation !== incarnation) {
      const monitor = new ConditionMonitor(this.#rules, { saved: savedConditionsOf(this.entry, this.#rules) });
      this.#run = { incarnation, monitor };
      this.#readings = null;
    }
    return this.#run.monitor;
  }
}

/** Turns published conditions into the state of a monitor, in which each condition fires until its value is good. */
function savedConditionsOf({ conditions, facts }: ProgramEntry, rules: Rules): SavedConditions {
  const current = conditions.map((condition): Condition => {
    const named = namedFactsOf(facts, condition.id);
    return Object.keys(named).length === 0 ? condition : { ...condition, facts: named };
  });
  const seriesOf = (name: string): SavedSeries[] => {
    const firing = current.filter((condition) => ruleOf(condition) === name);
    const missing = current.find(({ id }) => id === `no-data:${name}`);
    const ids = new Set([...firing.map(({ metric }) => metric), ...(missing === undefined ? [] : [missing.metric])]);
    return [...ids].map((id) => ({
      metric: definitionOfId(id),
      condition: firing.find(({ metric }) => metric === id) ?? null,
      baseline: null,
      missingSinceMs: missing?.metric === id ? missing.sinceMs : null,
      sources: recordedSources,
    }));
  };
  return {
    current,
    rules: Object.entries(rules).map(([name, rule]) => ({
      name,
      definition: definitionOf(rule),
      series: seriesOf(name),
    })),
  };
}

/** The first reading of the series replaces the unit and the type. */
function definitionOfId(id: string): MetricDefinition {
  const { name, filter } = splitMetricId(id);
  const labels = readFilter(filter);
  const attributes = Object.fromEntries(labels.ok ? labels.value.map(({ label, value }) => [label, value]) : []);
  return { name, attributes, unit: '', type: 'gauge', exponent: 0 };
}
