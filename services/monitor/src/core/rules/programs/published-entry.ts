/** Converts between the state of a monitor and the entry that a node publishes about a program or a service. */
import { readFilter, splitMetricId } from '@starling/contract';
import type { MetricDefinition } from '@starling/gossip';
import type { Condition } from '@starling/telemetry/records';
import { type ConditionChanges, definitionOf, type SavedConditions } from '../condition-monitor.ts';
import { factsOf, namedFactsOf } from '../facts.ts';
import { ruleOf } from '../overflow.ts';
import { recordedSources } from '../recorded-readings.ts';
import type { Rules } from '../rules.ts';
import type { SavedSeries } from '../watched-rule.ts';
import { withdrawalsAfter } from '../withdrawals.ts';
import type { ProgramEntry } from './record.ts';

export function entryAfter(entry: ProgramEntry, { current, withdrawn, begun }: ConditionChanges): ProgramEntry {
  const withdrawals = withdrawalsAfter(entry.withdrawals, withdrawn, begun);
  return { ...entry, conditions: current, facts: factsOf(current), withdrawals };
}

/** Turns published conditions into the state of a monitor, in which each condition fires until its value is good. */
export function savedConditionsOf({ conditions, facts }: ProgramEntry, rules: Rules): SavedConditions {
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
