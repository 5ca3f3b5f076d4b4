/** Evaluates the rules of the policy against the numbers of one program. */
import type { NodeStatus } from '@starling/contract';
import { type MetricDefinition, type Now, reservedName } from '@starling/gossip';
import type { Needs } from '../../feature/needs.ts';
import { type ConditionChanges, ConditionMonitor } from '../condition-monitor.ts';
import type { Rules } from '../rules.ts';
import { isServiceRule } from '../services/question.ts';
import type { ProgramSources } from './program-reader.ts';
import { type Program, ProgramReadings } from './program-readings.ts';
import { entryAfter, savedConditionsOf } from './published-entry.ts';
import type { ProgramEntry } from './record.ts';

export type Policy = NonNullable<ReturnType<Needs<'policy'>['policy']>>;

/** Returns the rules that can apply to a program alone, and to its service. `on` selects a program by its name and labels. */
export function rulesOfProgram(
  policy: Policy | null,
  program: Pick<Program, 'name' | 'labels'>,
): { readonly own: Rules; readonly ofService: Rules } {
  const all = policy === null ? [] : Object.entries(policy.ruleSetOf(program).rules);
  const rules = all.filter(([, { metric }]) => !reservedName.test(metric));
  const { own = [], ofService = [] } = Object.groupBy(rules, ([, rule]) => (isServiceRule(rule) ? 'ofService' : 'own'));
  return { own: Object.fromEntries(own), ofService: Object.fromEntries(ofService) };
}

export class ProgramEvaluation {
  /** What this node publishes about the program. */
  entry: ProgramEntry;
  /** The series that the rules have seen last. */
  series: readonly MetricDefinition[] = [];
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
    if (changes !== null) this.entry = entryAfter(this.entry, changes);
    return changes;
  }

  /** A restarted program gets a restored monitor, which gives the program time to add its metrics again. */
  #monitorFor(program: Program, policy: Policy | null): ConditionMonitor {
    const { name, labels, incarnation } = program;
    const rulesKey = JSON.stringify([policy?.version, name, labels]);
    if (rulesKey !== this.#rulesKey) {
      this.#rulesKey = rulesKey;
      this.#rules = rulesOfProgram(policy, program).own;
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
